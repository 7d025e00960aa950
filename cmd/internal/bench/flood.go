package bench

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/cluster"
	"mirnode/protocol"
)

const (
	floodSubdomains = 20
	floodEach       = 20     // claims of the flood for each calm client, more than it gets to send
	floodPadding    = 15_000 // spaces in every second claim
)

// flood is a spammer with one domain, who sends new claims of its subdomains.
type flood struct {
	claims [][]byte
	next   atomic.Int64
}

// newFlood publishes the spammer's key in the cluster that has a folder, and signs its claims.
func newFlood(dir string, claims int) (*flood, error) {
	seed := sha256.Sum256([]byte("mirnode benchmark flood"))
	key := ed25519.NewKeyFromSeed(seed[:])
	domain := func(i int) string { return fmt.Sprintf("host-%d.spam.test", i%floodSubdomains) }
	f := &flood{claims: make([][]byte, claims)}
	for i := range f.claims {
		draft := protocol.Draft{
			Type: "mir.transaction.completed", Domain: domain(i), Subject: protocol.Subject("spam.test", fmt.Sprint(i)),
			Timestamp: time.Now().UTC().Format(time.RFC3339),
		}
		claim, err := draft.Sign(key)
		if err != nil {
			return nil, err
		}
		f.claims[i] = claim.Raw()
	}
	return f, cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		for i := range floodSubdomains {
			p.Domain(domain(i)).SetKey(cluster.Key{
				Public:   protocol.EncodePublicKey(key.Public().(ed25519.PublicKey)),
				Channels: []protocol.Channel{protocol.DNS, protocol.WellKnown},
			})
		}
		return nil
	})
}

// request returns the flood's next submission. It is safe for concurrent use.
func (f *flood) request(int) []byte {
	i := int(f.next.Add(1))
	claim := f.claims[i%len(f.claims)]
	padding := bytes.Repeat([]byte{' '}, i%2*floodPadding)
	return post("/claims", slices.Concat(claim[:1], padding, claim[1:]))
}
