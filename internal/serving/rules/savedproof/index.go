package savedproof

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/protocol"
)

// maxIndexBytes bounds the proof from the index for one assertion. Strangers can add to it.
const maxIndexBytes = 256 << 10

// addIndex adds the proof from the index, if the reader will accept it. It shows whether an assertion was
// revoked, and when its issuer's moves and endorsements were logged. The saved proof is useful without
// it, so a failure is no error. It returns the number of bytes that it has added.
func (g *gathering) addIndex(ctx context.Context, a *client.Assertion, answer []byte) int {
	if g.Index == nil {
		return 0
	}
	index, err := g.Index.Prove(ctx, logindex.Query{Assertions: []string{a.ID}, Issuers: []string{a.Issuer.ID}})
	if err != nil {
		return 0
	}
	// The reader needs only the logs of the issuer's homes, which are those that have its records.
	homes := homesIn(index)
	kept := &client.IndexProof{Records: index.Records}
	for _, log := range index.Logs {
		if domain, _, _ := strings.Cut(log.Origin, "/"); homes[domain] {
			log.Checks = nil // the file need not have the keys of those nodes
			kept.Logs = append(kept.Logs, log)
			g.addSigners(log.Head)
		}
	}
	text, err := json.Marshal(kept)
	if err != nil || len(text) > maxIndexBytes {
		return 0
	}
	indexes := map[string]*client.IndexProof{a.ID: kept}
	keys := proof.DomainKeys(g.saved.KeysOf).Public
	options := proof.Options{Keys: keys, Network: g.Network, Indexes: indexes}
	if _, err := proof.VerifyProof(answer, options); err != nil {
		return 0
	}
	if g.saved.Indexes == nil {
		g.saved.Indexes = map[string]*client.IndexProof{}
	}
	g.saved.Indexes[a.ID] = kept
	return len(text)
}

// homesIn returns the domains of the logs that have a record of an issuer in a proof.
func homesIn(index *client.IndexProof) map[string]bool {
	homes := map[string]bool{}
	for _, log := range index.Logs {
		domain, _, _ := strings.Cut(log.Origin, "/")
		for _, key := range log.Keys {
			if slices.ContainsFunc(key.Items, func(item client.IndexItem) bool { return item.Kind == protocol.KindIssuer }) {
				homes[domain] = true
			}
		}
	}
	return homes
}
