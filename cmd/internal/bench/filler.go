package bench

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/protocol"
	"mirnode/store"
)

// filler makes claims that only fill a store. They resemble the corpus, but have random bytes in
// place of a signature: the store verifies nothing, and signing would take most of the time. Claim
// i is the same in every run.
type filler struct {
	corpus *corpus
	// subject returns the number of the subject of claim i, given a random number.
	subject func(i int, random uint64) uint64
	// plain gives claims no metadata and a short domain, so that they have 355 bytes on average.
	plain bool
}

// fillerSubject returns the subject with this number. It is a hash, as real subjects are.
func fillerSubject(number uint64) string {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(nil, number))
	return hex.EncodeToString(sum[:])
}

// fiveEach gives a subject five claims on average, however many there are. They lie scattered over
// a million claims.
func fiveEach(i int, random uint64) uint64 {
	return uint64(i/(5*corpusSubjects)*corpusSubjects) + random%corpusSubjects
}

// claim makes claim i.
func (f filler) claim(i int) (*protocol.Claim, error) {
	c, dice := f.corpus, rand.New(rand.NewPCG(uint64(i), 1)) //nolint:gosec // the same in every run
	var sig [64]byte
	for at := 0; at < len(sig); at += 8 {
		binary.LittleEndian.PutUint64(sig[at:], dice.Uint64())
	}
	d, typ := dice.IntN(corpusDomains), c.types[dice.IntN(len(c.types))]
	domain := c.domain(d)
	if f.plain {
		domain = fmt.Sprintf("s%02d.example", d)
	}
	document := fmt.Appendf(make([]byte, 0, 512),
		`{"mir":1,"type":"%s","domain":"%s","subject":"%s","timestamp":"%s","keyFingerprint":"%s","sig":"%s"`,
		typ, domain, fillerSubject(f.subject(i, dice.Uint64())),
		c.start.Add(time.Duration(dice.IntN(365*24*3600))*time.Second).Format(time.RFC3339),
		c.fingerprints[d], base64.RawURLEncoding.EncodeToString(sig[:]))
	if !f.plain {
		document = fmt.Appendf(document, `,"metadata":{"count":%d,"currency":"USD","order":"o-%x"}`, i%9+1,
			dice.Uint64())
	}
	return protocol.ParseClaim(append(document, '}'))
}

// fill appends the claims [from, to), and returns the sum of their lengths.
func (f filler) fill(ctx context.Context, s *store.Store, from, to int) (bytes int64, err error) {
	var sum atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(ingestClients)
	for at := from; at < to && ctx.Err() == nil; at += ingestBatch {
		group.Go(func() error {
			claims := make([]*protocol.Claim, min(ingestBatch, to-at))
			for i := range claims {
				claim, err := f.claim(at + i)
				if err != nil {
					return err
				}
				claims[i] = claim
				sum.Add(int64(len(claim.Raw())))
			}
			return appendClaims(ctx, s, claims)
		})
	}
	err = group.Wait()
	return sum.Load(), err
}
