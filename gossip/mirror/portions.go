package mirror

import (
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/internal/base/recent"
	"mirnode/internal/serving/peers"
	"mirnode/store"
)

// portionTime is how long a request for entries or bodies should take. Such an answer is never cut off
// as too slow, whatever the link's rate is.
const portionTime = peers.RateGrace

// portions remembers how many items each peer delivers in portionTime. It is safe for concurrent use.
type portions struct {
	first int // for a peer that has not been measured
	small int // only a time-out leads to less, because a long round trip is no reason to ask for less
	most  int
	sizes recent.Cache[string, int] // by domain
}

func newPortions(first, small, most int) *portions {
	sizes, _ := lru.New[string, int](store.MaxMirrors) // it fails only for a size below 1
	return &portions{first: first, small: small, most: most, sizes: sizes}
}

// of returns how many items to ask a peer for in one request, which is at least 1.
func (p *portions) of(domain string) int {
	if size, known := p.sizes.Get(domain); known {
		return size
	}
	return p.first
}

// isSlow reports whether a peer has turned out to deliver less than was first assumed.
func (p *portions) isSlow(domain string) bool { return p.of(domain) < p.first }

// measure notes how long a request for count items took, and how it ended. share is how many of them
// would have arrived in that time if the request had shared the link as usual.
func (p *portions) measure(domain string, count, share int, took time.Duration, err error) {
	size := p.of(domain)
	fitting := int(time.Duration(share) * portionTime / max(took, time.Millisecond))
	switch {
	case isInterruption(err) && took >= portionTime:
		size = max(count/4, 1)
	case err != nil:
	case took > portionTime && size < p.small:
		size = max(min(size, fitting), 1)
	case took > portionTime:
		size = min(size, max(fitting, p.small))
	case count < size: // a quick answer to a smaller request says little
	case size < p.first:
		// The last request of a pull has the link to itself, so a single answer can seem several times too fast.
		size = max(min(fitting, size+size/4, p.first), size+1)
	default:
		size = min(max(fitting, size+1), p.most)
	}
	p.sizes.Add(domain, size)
}
