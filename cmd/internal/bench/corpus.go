package bench

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/cluster"
	"mirnode/protocol"
	"mirnode/verifier"
)

const (
	corpusDomains  = 50      // the domains that sign in most benchmarks
	corpusSubjects = 200_000 // the subjects they write about
)

// corpus makes claims as real domains do: of equally active domains, about many subjects, with
// timestamps out of order over a year. Claim i is the same in every run. It is safe for concurrent
// use.
type corpus struct {
	keys         []ed25519.PrivateKey
	fingerprints []string // of the keys
	types        []string
	start        time.Time
}

func newCorpus(domains int) *corpus {
	c := &corpus{types: protocol.CoreTypes(), start: time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)}
	for d := range domains {
		seed := sha256.Sum256(fmt.Appendf(nil, "mirnode benchmark key %d", d))
		key := ed25519.NewKeyFromSeed(seed[:])
		c.keys = append(c.keys, key)
		c.fingerprints = append(c.fingerprints, protocol.Fingerprint(key.Public().(ed25519.PublicKey)))
	}
	return c
}

// domain names the domain of key d.
func (c *corpus) domain(d int) string { return fmt.Sprintf("shop-%02d.example.com", d) }

// spread returns a pseudo-random number for claim i, the same in every run.
func spread(i int, what string) uint64 {
	h := sha256.Sum256(fmt.Appendf(nil, "%s %d", what, i))
	return binary.BigEndian.Uint64(h[:])
}

// subject is the subject that claim i is about.
func (c *corpus) subject(i int) string {
	return protocol.Subject("example.com", fmt.Sprint(spread(i, "subject")%corpusSubjects))
}

// claim makes and signs claim i.
func (c *corpus) claim(i int) (*protocol.Claim, error) {
	d := int(spread(i, "domain") % uint64(len(c.keys)))
	draft := protocol.Draft{
		Type:      c.types[spread(i, "type")%uint64(len(c.types))],
		Domain:    c.domain(d),
		Subject:   c.subject(i),
		Timestamp: c.start.Add(time.Duration(spread(i, "time")%(365*24*3600)) * time.Second).Format(time.RFC3339),
		Metadata: json.RawMessage(fmt.Sprintf(`{"count":%d,"currency":"USD","order":"o-%x"}`, i%9+1,
			spread(i, "order"))),
	}
	return draft.Sign(c.keys[d])
}

// claims makes the claims [from, to) on all cores.
func (c *corpus) claims(ctx context.Context, from, to int) ([]*protocol.Claim, error) {
	made := make([]*protocol.Claim, to-from)
	group, ctx := errgroup.WithContext(ctx)
	workers := runtime.GOMAXPROCS(0)
	for w := range workers {
		group.Go(func() error {
			for i := w; i < len(made) && ctx.Err() == nil; i += workers {
				var err error
				if made[i], err = c.claim(from + i); err != nil {
					return err
				}
			}
			return ctx.Err()
		})
	}
	return made, group.Wait()
}

// documents returns the claims as they are submitted.
func documents(claims []*protocol.Claim) [][]byte {
	raw := make([][]byte, len(claims))
	for i, claim := range claims {
		raw[i] = claim.Raw()
	}
	return raw
}

// publicKeys returns the public keys by their fingerprints.
func (c *corpus) publicKeys() map[string]ed25519.PublicKey {
	keys := make(map[string]ed25519.PublicKey)
	for d, private := range c.keys {
		keys[c.fingerprints[d]] = private.Public().(ed25519.PublicKey)
	}
	return keys
}

// publish adds the domains and their keys to the names of a test network.
func (c *corpus) publish(p *cluster.Published) error {
	for d, key := range c.keys {
		publishKey(p, c.domain(d), key)
	}
	return nil
}

func publishKey(p *cluster.Published, domain string, key ed25519.PrivateKey) {
	p.Domain(domain).SetKey(cluster.Key{
		Public:   protocol.EncodePublicKey(key.Public().(ed25519.PublicKey)),
		Channels: []protocol.Channel{protocol.DNS, protocol.WellKnown},
	})
}

// verifier returns a verifier that knows all keys of the corpus.
func (c *corpus) verifier() *verifier.Verifier {
	var keys []protocol.DomainKey
	for _, private := range c.keys {
		public := private.Public().(ed25519.PublicKey)
		keys = append(keys, protocol.DomainKey{
			Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.File},
		})
	}
	return verifier.New(verifier.StaticKeys(keys...), verifier.Options{})
}
