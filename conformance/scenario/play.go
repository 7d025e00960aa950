package scenario

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/conformance/cases"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
)

// Pauses between the tries of a step with "within".
const (
	firstPause = 20 * time.Millisecond
	maxPause   = 500 * time.Millisecond
)

// play is the state of a case that runs. One goroutine runs it; verbs that start others may use
// ask, exchanges and the World there, and nothing else.
type play struct {
	world     *World
	c         *cases.Case
	unique    string // hex digits of this run and this case
	vars      map[string]any
	domainKey map[string]string            // the name of the first key that each domain published
	answer    *answer                      // of the last verb that has one; nil before
	step0     common                       // what "choice" reported
	browsers  map[string]map[string]string // cookies of each, by name
	each      int                          // the node of "each"; 0: none
	choice    string
	exchanges exchanges
	broken    []broken                      // faults that are not ended yet
	cleanups  []func()                      // run when the case has ended, in reverse order
	sources   map[int]bool                  // where the case has put records: see noteSource
	hidden    []func(context.Context) error // each reveals entries to the reference nodes
	revokeBy  time.Time                     // the deadline for revoking its API keys; zero before
	expanding time.Time                     // when the expansion of a step's arguments began; zero outside it
}

func newPlay(w *World, c *cases.Case) *play {
	return &play{
		world: w, c: c, unique: w.uniqueOf(c), vars: map[string]any{}, domainKey: map[string]string{},
		browsers:  map[string]map[string]string{},
		sources:   map[int]bool{},
		exchanges: exchanges{started: w.Now(), now: w.Now},
	}
}

// end cleans up after the case.
func (p *play) end() {
	for _, clean := range slices.Backward(p.cleanups) {
		clean()
	}
}

// step runs one step with its repetitions. After an error, p.each is the node at which it failed.
func (p *play) step(ctx context.Context, s step) error {
	if s.common.Each == "" {
		return p.atNode(ctx, s)
	}
	for n := range p.world.Nodes {
		p.each = n + 1
		if err := p.atNode(ctx, s); err != nil {
			return fmt.Errorf("node %d: %w", n+1, err)
		}
	}
	p.each = 0
	return nil
}

// atNode runs a step for one node.
func (p *play) atNode(ctx context.Context, s step) error {
	if len(p.hidden) > 0 && p.needsReferenceNodes(&s) {
		if err := p.endHeadStart(ctx); err != nil {
			return err
		}
	}
	if s.verb == "request" && s.target().writes() {
		// A log counts whole milliseconds, and the cases rely on each record being later than the one before.
		wait.For(ctx, time.Millisecond)
	}
	if err := p.within(ctx, s); err != nil {
		return err
	}
	p.noteSource(&s)
	return nil
}

// within repeats a step until it succeeds or its time is over. Only the last try's exchanges are
// reported.
func (p *play) within(ctx context.Context, s step) error {
	if s.common.Within == "" {
		return p.times(ctx, s)
	}
	limit, err := s.common.limit(p.world)
	if err != nil {
		return err
	}
	limit = patience.Scale(limit)
	started := time.Now() // real time, whatever the World's clock is
	offset := p.exchanges.offset()
	for tries, pause := 1, firstPause; ; tries, pause = tries+1, min(2*pause, maxPause) {
		p.exchanges.cut(offset)
		err := p.times(ctx, s)
		if err == nil {
			return nil
		}
		if errors.Is(err, errSteps) {
			return err
		}
		if time.Since(started)+pause > limit {
			if s.common.OrSkip != "" {
				return skipError(s.common.OrSkip)
			}
			return lateError{fmt.Errorf("not within %v, %d tries: %w", limit, tries, err)}
		}
		if !wait.For(ctx, pause) {
			return lateError{fmt.Errorf("not within the case's time, %d tries: %w", tries, err)}
		}
	}
}

func (p *play) times(ctx context.Context, s step) error {
	for range max(s.common.Times, 1) {
		if err := p.once(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// errSteps marks errors in the case itself, which are not retried.
var errSteps = errors.New("the case is wrong")

// skipError means that a step has found that its case cannot be tested against this target.
type skipError string

// Error returns the reason for skipping the case.
func (why skipError) Error() string { return string(why) }

// once replaces the templates and runs the verb.
func (p *play) once(ctx context.Context, s step) error {
	v := verbs()[s.verb]
	args := s.args
	if !v.expands {
		var err error
		if args, err = p.expandJSON(s.args); err != nil {
			return fmt.Errorf("%w: %w", errSteps, err)
		}
		if err := v.check(args); err != nil {
			return fmt.Errorf("%w: %w", errSteps, err)
		}
	}
	p.step0 = s.common
	if v.answers {
		p.answer = nil
	}
	if err := v.run(ctx, p, args); err != nil {
		return err
	}
	if !v.answers {
		return nil
	}
	if p.answer == nil {
		return fmt.Errorf("%w: the verb %s gave no answer", errSteps, s.verb)
	}
	if s.common.Expect != nil {
		expanded, err := p.expandExpectation(s.common.Expect)
		switch {
		case errors.Is(err, errEmpty): // the node did not answer
			return err
		case err != nil:
			return fmt.Errorf("%w: %w", errSteps, err)
		}
		if err := expanded.check(p.answer); err != nil {
			return err
		}
	}
	return p.save(s.common.Save)
}

// save saves parts of the last answer under names.
func (p *play) save(wanted map[string]string) error {
	for name, path := range wanted {
		v, err := p.answer.part(path)
		if err != nil {
			return fmt.Errorf("save %q: %w", name, err)
		}
		p.vars[name] = v
	}
	return nil
}

// node returns the node for a verb: the one that it names, that of "each", or the first.
func (p *play) node(number int) (NodeAddress, error) {
	switch {
	case number == 0 && p.each > 0:
		number = p.each
	case number == 0:
		number = 1
	}
	if number < 1 || number > len(p.world.Nodes) {
		return NodeAddress{}, fmt.Errorf("there is no node %d, only %d in total", number, len(p.world.Nodes))
	}
	return p.world.Nodes[number-1], nil
}

// domain returns the full name of one of the case's domains. As with peers, a name that begins with
// "site" is a registrable domain of its own, so it shares no budget of a node with other cases. That
// needs a suffix below .test.
func (p *play) domain(name string) string {
	if strings.HasPrefix(name, "site") && strings.HasSuffix(p.world.Suffix, ".test") {
		return name + "-" + p.unique + ".test"
	}
	return name + "-" + p.unique + "." + p.world.Suffix
}

// key returns one of the case's keys. Keys differ by case and run, so that runs against the same
// node are independent.
func (p *play) key(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("mirnode conformance " + p.world.Seed + " " + p.unique + " " + name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func publicOf(key ed25519.PrivateKey) ed25519.PublicKey {
	return key.Public().(ed25519.PublicKey)
}

// noteArgs is a text.
type noteArgs string

// note does nothing. Its text is a comment for people who read the case.
func note(context.Context, *play, *noteArgs) error { return nil }

// make saves what a step made under its name.
func (p *play) make(as string, o *object) error {
	if as == "" {
		return fmt.Errorf("%w: \"as\" names what is made", errSteps)
	}
	p.vars[as] = o
	return nil
}
