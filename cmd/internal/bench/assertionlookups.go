package bench

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"

	"mirnode/internal/serving/services/assertions"
)

const (
	batchHashes  = assertions.MaxBatch
	batchesShare = 20  // requests for one artifact to a request for a batch
	fewKnown     = 5   // files of a batch that have assertions, when a platform asks about its uploads
	zipfExponent = 1.1 // of the choice where few artifacts are asked for most often
)

// assertionNode is a node that holds a corpus of assertions.
type assertionNode struct {
	corpus  *assertionCorpus
	address string
	apiKey  string // for batches
}

// comparisons returns the comparisons, with so many requests a round.
func (d *assertionNode) comparisons(requests int) []comparison {
	held := fmt.Sprintf("%d assertions held", d.corpus.count)
	single := `"assertions":[{"id":"assertion_`
	size, batches := min(batchHashes, d.corpus.artifacts()), max(requests/batchesShare, 1)*lookupRounds
	queried := fmt.Sprintf(`"hashesQueried":%d`, size)
	return []comparison{
		{
			name: "GET /assertions?hash=, any artifact, " + held, address: d.address, whole: single,
			requests: d.lookups(requests*lookupRounds, d.uniform(1)),
		}, {
			name: "GET /assertions?hash=, some far more often than others, " + held, address: d.address,
			whole: single, requests: d.lookups(requests*lookupRounds, d.zipf(2)),
		}, {
			name: fmt.Sprintf("POST /assertions/lookup of %d, all known, %s", size, held), address: d.address,
			whole: queried, requests: d.batches(batches, size, d.uniform(3)),
		}, {
			name: fmt.Sprintf("POST /assertions/lookup of %d, %d known, %s", size, fewKnown, held), address: d.address,
			whole: single, requests: d.batches(batches, fewKnown, d.uniform(4)),
		},
	}
}

// uniform returns a choice of artifacts in which each is as likely as any other. The same seed
// gives the same choice.
func (d *assertionNode) uniform(seed uint64) func() int {
	dice := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // a choice that is the same in every run
	return func() int { return dice.IntN(d.corpus.artifacts()) }
}

// zipf returns a choice in which the k-th artifact has a share of 1/k^zipfExponent. Their order is
// not the log's.
func (d *assertionNode) zipf(seed uint64) func() int {
	count := d.corpus.artifacts()
	stride := coprime(count)
	choice := rand.NewZipf(rand.New(rand.NewPCG(seed, 0)), zipfExponent, 1, uint64(count-1)) //nolint:gosec // as above
	return func() int { return int(choice.Uint64()%uint64(count)) * stride % count }
}

// lookups makes requests for one artifact each.
func (d *assertionNode) lookups(count int, choose func() int) [][]byte {
	return gets(count, func(int) string { return fmt.Sprintf("/assertions?hash=%x", artifact(choose())) })
}

// batches makes requests for a hundred different artifacts each, or for all where there are fewer.
// So many of them are known, and nobody has asserted anything about the others.
func (d *assertionNode) batches(count, known int, choose func() int) [][]byte {
	requests := make([][]byte, count)
	for i := range requests {
		chosen, hashes := map[int]bool{}, []string{}
		for len(hashes) < min(batchHashes, d.corpus.artifacts()) {
			a := choose()
			if len(hashes) >= known {
				a += d.corpus.artifacts()
			}
			if !chosen[a] {
				hash := artifact(a)
				hashes = append(hashes, hex.EncodeToString(hash[:]))
			}
			chosen[a] = true
		}
		requests[i] = post("/assertions/lookup", []byte(`{"hashes":["`+strings.Join(hashes, `","`)+`"]}`),
			"x-api-key: "+d.apiKey)
	}
	return requests
}
