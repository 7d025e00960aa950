package cluster

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/protocol"
)

// proveAbsence has a node prove that nothing is on record about a file, and then shows that the
// same answer about the denied picture would be caught.
func (d *demo) proveAbsence(ctx context.Context) error {
	node := d.readerNode()
	other := sha256.Sum256([]byte("a file that nobody has said anything about, of " + d.claim.ID()))
	hash, denied := hex.EncodeToString(other[:]), hex.EncodeToString(d.fake.hash[:])
	options := proof.LookupOptions{Keys: d.nodeKeys(ctx), Network: protocol.Development}
	for _, member := range d.state.Nodes {
		options.Nodes = append(options.Nodes, member.Domain)
	}
	// prove waits until the node has every log's head, and the heads cover what it shows.
	prove := func(hash string) (answer *client.ProvedLookup, result *proof.Completeness, err error) {
		err = d.await(ctx, node.Domain+" does not prove its answer", func(ctx context.Context) (bool, error) {
			var err error
			if answer, err = d.at(node).LookUpProved(ctx, hash, client.Filter{}); err != nil {
				return false, err
			}
			if result = proof.VerifyLookup(answer, hash, options); len(result.Findings) > 0 {
				return false, errors.New(result.Findings[0].Text)
			}
			return len(result.Uncovered) == 0, nil
		})
		return answer, result, err
	}

	d.line("GET", node.URL+"/assertions?prove=true&hash="+hash)
	answer, result, err := prove(hash)
	if err != nil {
		return err
	}
	if len(answer.Assertions) > 0 {
		return errors.New("the node shows an assertion that nobody has made")
	}
	for _, log := range result.Logs {
		d.line("not in", fmt.Sprintf("%s, by the index that it signed at %s", log.Origin, log.AsOf.Format(time.RFC3339)))
	}
	d.line("verdict", d.paint.Green("nothing on record")+", proved for every log; verified here")

	if answer, _, err = prove(denied); err != nil {
		return err
	}
	answer.Assertions = nil
	if result = proof.VerifyLookup(answer, denied, options); result.Verdict != proof.Incomplete {
		return errors.New("an answer without the denial was not noticed")
	}
	d.line("if it lied", "and left the denial out of the previous step, the same check would say:")
	d.line("", result.Findings[0].Text)
	d.try("%s lookup %s --prove --domain %s", ownName(), hash, demoDomain)
	return nil
}

// nodeKeys returns the keys that the nodes' domains publish.
func (d *demo) nodeKeys(ctx context.Context) proof.Keys {
	return func(domain string) (keys []ed25519.PublicKey, err error) {
		report, err := d.discoverer.Keys(ctx, domain)
		if err != nil {
			return nil, err
		}
		for _, key := range report.Keys {
			keys = append(keys, key.Public)
		}
		return keys, nil
	}
}
