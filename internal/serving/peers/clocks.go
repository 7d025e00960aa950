package peers

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/store"
)

// clockAgain is the Retry-After while the clock is wrong.
const clockAgain = 10 * time.Second

// Clocks compares this node's clock with those of the peers that the operator named, by the Date
// header of their answers. Other peers do not count, and all names below one registrable domain
// count as one. It is safe for concurrent use; nil compares nothing.
//
// A peer's clock is extrapolated from its last answer by elapsed time, so that a jump of this
// node's clock shows at once.
type Clocks struct {
	registrableDomain string // this node's own
	tolerance         time.Duration
	now               func() time.Time
	elapsed           func() time.Duration

	mu   sync.Mutex
	seen map[string]reading // by registrable domain; replaced by each answer
	// the peers whose certificates are not valid by this node's clock, by registrable domain
	expired map[string]string
}

// reading is a peer's clock in one answer: at the elapsed time at it was between early and late.
type reading struct {
	peer        string
	early, late time.Time
	at          time.Duration
}

// clockDifference is how far a peer's clock is ahead of this node's.
type clockDifference struct {
	peer  string
	ahead time.Duration
}

// NewClocks returns the Clocks of a domain's node. Differences up to the tolerance do not count.
// elapsed returns a monotonic time; nil means the system's.
func NewClocks(domain string, tolerance time.Duration, now func() time.Time, elapsed func() time.Duration) *Clocks {
	if elapsed == nil {
		began := time.Now()
		elapsed = func() time.Duration { return time.Since(began) }
	}
	return &Clocks{registrableDomain: RegistrableDomain(domain), tolerance: tolerance, now: now, elapsed: elapsed,
		seen: make(map[string]reading), expired: make(map[string]string)}
}

// Ask is called before a request to a peer. The returned function is called with the answer's
// header.
func (c *Clocks) Ask(p Peer) (answered func(http.Header)) {
	registrable := RegistrableDomain(p.Domain)
	if c == nil || !p.Configured || registrable == c.registrableDomain {
		return func(http.Header) {}
	}
	asked := c.elapsed()
	return func(h http.Header) {
		date, err := http.ParseTime(h.Get("Date"))
		if err != nil || h.Get("Age") != "" { // no date, or a cached answer's
			return
		}
		at := c.elapsed()
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.expired, registrable)
		c.seen[registrable] = reading{peer: p.Domain, early: date, late: date.Add(time.Second + at - asked), at: at}
	}
}

// Read reads the clock of a named peer's node at a URL. It is needed while this node's clock is far
// off, since descriptors then look expired or in the future and their peers are not admitted.
func (c *Clocks) Read(ctx context.Context, client HTTP, domain, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, url, nil)
	if err != nil {
		return err
	}
	p := Peer{Domain: domain, Configured: true}
	answered := c.Ask(p)
	answer, err := client.Do(request, maxClockAnswer)
	if err == nil {
		answered(answer.Header)
		return answer.Body.Close()
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired &&
		c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.expired[RegistrableDomain(domain)] = domain
	}
	return err
}

// maxClockAnswer bounds the answer, whose body is not read.
const maxClockAnswer = 64 << 10

// Ready returns a *store.StoppedError while nothing must be logged: more than half of this node and
// the named peers agree on another time.
func (c *Clocks) Ready() error {
	wrong, clocks := c.disagreeing()
	if 2*len(wrong) <= clocks {
		return nil
	}
	return &store.StoppedError{
		Why: "the clock of this node is " + differences(wrong), Do: "Correct the clock; the node will then resume " +
			"automatically",
		After: clockAgain, Kind: store.ErrNotConfirmed,
	}
}

// Compared reports whether any named peer has shown its clock.
func (c *Clocks) Compared() bool {
	_, clocks := c.disagreeing()
	return clocks > 1
}

// Disputed returns a *store.StoppedError while most of the named peers agree on another time. Unlike in
// Ready, this node has no vote, so a single peer is enough.
func (c *Clocks) Disputed() error {
	wrong, clocks := c.disagreeing()
	if len(wrong) == 0 || 2*len(wrong) < clocks {
		return nil
	}
	return &store.StoppedError{
		Why: "the clock of this node is " + differences(wrong) + ", so the node logs and deletes nothing by itself",
		Do:  "Correct the clock that is wrong", After: clockAgain, Kind: store.ErrNotConfirmed,
	}
}

// Retain forgets the clocks of all peers but those with these domains.
func (c *Clocks) Retain(domains []string) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.seen, func(_ string, r reading) bool { return !slices.Contains(domains, r.peer) })
	maps.DeleteFunc(c.expired, func(_, peer string) bool { return !slices.Contains(domains, peer) })
}

// Outvoted returns a sentence about each peer with another clock, if more than half of all clocks agree with
// this node's. Otherwise it returns nil.
func (c *Clocks) Outvoted() (sentences []string) {
	differ, clocks := c.differing()
	if 2*len(differ) >= clocks {
		return nil
	}
	for _, d := range differ {
		sentences = append(sentences, fmt.Sprintf("the clock of %s is %s that of this node", d.peer, offset(d.ahead)))
	}
	return sentences
}

// Doubt describes peers with other clocks that are too few to decide which clock is wrong. It returns "" if
// there are none, or if most clocks, and so at least one peer's, agree with this node's.
func (c *Clocks) Doubt() string {
	if differ, clocks := c.differing(); clocks > 1 && 2*len(differ) < clocks {
		return ""
	}
	wrong, clocks := c.disagreeing()
	if len(wrong) == 0 {
		return c.notValid()
	}
	if 2*len(wrong) > clocks {
		return ""
	}
	return "the clock of this node is " + differences(wrong) + ": one of them is wrong"
}

// notValid describes the peers whose certificates are not valid by this node's clock.
func (c *Clocks) notValid() string {
	if c == nil {
		return ""
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.expired) == 0 {
		return ""
	}
	return fmt.Sprintf("by the clock of this node, %s, the certificate of %s is not valid: one of them is wrong",
		c.now().UTC().Format(time.RFC3339), strings.Join(slices.Sorted(maps.Values(c.expired)), ", "))
}

// differing returns the peers that do not agree with this node, from the earliest clock to the latest.
// clocks is the number of clocks, this node's included.
func (c *Clocks) differing() (differ []clockDifference, clocks int) {
	if c == nil {
		return nil, 0
	}
	c.mu.Lock()
	elapsed, now := c.elapsed(), c.now().Round(0) // strips the monotonic time
	for _, r := range c.seen {
		gone := elapsed - r.at
		// the smallest difference within the reading
		ahead := max(r.early.Add(gone).Sub(now), min(r.late.Add(gone).Sub(now), 0))
		if ahead.Abs() > c.tolerance {
			differ = append(differ, clockDifference{r.peer, ahead})
		}
	}
	clocks = 1 + len(c.seen)
	c.mu.Unlock()
	slices.SortFunc(differ, func(a, b clockDifference) int {
		return cmp.Or(cmp.Compare(a.ahead, b.ahead), strings.Compare(a.peer, b.peer))
	})
	return differ, clocks
}

// disagreeing returns the largest group of peers that agree with each other and not with this node.
// clocks is the number of clocks, this node's included.
func (c *Clocks) disagreeing() (wrong []clockDifference, clocks int) {
	differ, clocks := c.differing()
	for i, first := range differ {
		end := i
		for end < len(differ) && differ[end].ahead-first.ahead <= c.tolerance {
			end++
		}
		if end-i > len(wrong) {
			wrong = differ[i:end]
		}
	}
	return wrong, clocks
}

// differences describes how far this node's clock is from those of peers that agree.
func differences(wrong []clockDifference) string {
	names := make([]string, len(wrong))
	for i, w := range wrong {
		names[i] = w.peer
	}
	slices.Sort(names)
	return offset(-wrong[0].ahead) + " that of " + strings.Join(names, ", ")
}

// offset describes how far one clock is ahead of another, as in "1h0m0s behind".
func offset(ahead time.Duration) string {
	if ahead < 0 {
		return ahead.Abs().Round(time.Minute).String() + " behind"
	}
	return ahead.Round(time.Minute).String() + " ahead of"
}
