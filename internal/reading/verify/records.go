package verify

import (
	"context"
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// maxFetched bounds the assertions, and separately the lists of endorsements, that one answer can make a
// reader fetch.
const maxFetched = 2 * maxStatements

// signature is an issuer's signature that has yet to be verified.
type signature struct {
	kind           protocol.Kind
	key            string // its fingerprint
	message, bytes []byte
	made           time.Time // as the answer dates it, or for a code, as early as its signer's clock allows
}

// fetched has the records of one assertion.
type fetched struct {
	assertion  *protocol.Assertion // it has the ID that was asked for
	revocation *client.ProvenRecord
	issuers    []string // all IDs of its issuer, according to the node
}

// get decodes a node's answer into a value, and leaves the value alone if the node refuses for good.
func (c *check) get(ctx context.Context, r client.Request, value any) error {
	r.Method = http.MethodGet
	answer, err := c.node.Do(ctx, r)
	if err == nil {
		err = answer.Err()
	}
	if refusal, refused := errors.AsType[*client.Error](err); refused && !refusal.Temporary() {
		return nil
	}
	if err == nil && client.Decode(answer.Body, value) != nil {
		return altered("its records are malformed")
	}
	return err
}

// recordsOf returns an assertion's records. If the node does not supply them, it notes that and returns nil.
func (c *check) recordsOf(ctx context.Context, id string, f *findings) (_ *fetched, err error) {
	records, asked := c.proofs[id]
	if !asked && len(c.proofs) < maxFetched {
		records, err = c.fetch(ctx, id)
		c.proofs[id] = records
	}
	if records == nil {
		f.lacks(position.UnverifiedNoRecord)
		return nil, err
	}
	f.issuers = append(f.issuers, records.issuers...)
	return records, nil
}

// proofOf asks for an assertion's proof, unless that came with the answer.
func (c *check) proofOf(ctx context.Context, id string) (*client.Proof, error) {
	if proof, supplied := c.supplied[id]; supplied {
		return &proof, nil
	}
	var answer struct {
		Proof client.Proof `json:"proof"`
	}
	return &answer.Proof, c.get(ctx, client.Request{Path: "/assertions/" + id}, &answer)
}

func (c *check) fetch(ctx context.Context, id string) (*fetched, error) {
	proof, err := c.proofOf(ctx, id)
	if err != nil || proof.Record == "" {
		return nil, err
	}
	assertion, err := protocol.ParseAssertion([]byte(proof.Record))
	if err != nil || assertion.ID() != id {
		return nil, altered("the node's record is not that of the assertion")
	}
	records := &fetched{assertion: assertion, revocation: proof.Revocation}
	issuers := []string{proof.Issuer}
	if proof.Migration != nil {
		issuers = append(issuers, proof.Migration.Issuers...)
	}
	for _, text := range issuers {
		issuer, err := protocol.ParseIssuer([]byte(text)) // it checks the keys' fingerprints
		if err != nil {
			continue // such as a record that is withheld
		}
		records.issuers = append(records.issuers, issuer.ID)
		for i, key := range issuer.Keys {
			c.keys[key.Fingerprint] = &issuer.Keys[i]
		}
	}
	return records, nil
}
