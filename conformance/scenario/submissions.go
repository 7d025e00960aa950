package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/conformance/logread"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

// Bounds of "submissions".
const (
	maxSubmissions = 2000
	maxSubmitters  = 16
)

// submissionsArgs are the members of "submissions".
type submissionsArgs struct {
	// The name by which later steps refer to the acknowledged claims.
	As string `json:"as"`
	// The number of claims.
	Count int `json:"count"`
	// The number of the node. The default is the first node, or the current node of "each".
	Node int `json:"node,omitzero"`
	// The domain that signs, with its first key or else alpha. The default is d1.
	Domain string `json:"domain,omitzero"`
	// How many claims are submitted in parallel. The default is 4.
	AtOnce int `json:"atOnce,omitzero"`
	// Reads checkpoints during the step, and checks that each extends the previous one.
	Watch bool `json:"watch,omitzero"`
	// Kills the node after this many acknowledgements, while other submissions are in progress.
	KillAfter int `json:"killAfter,omitzero"`
}

// submitted is a claim that a node acknowledged.
type submitted struct {
	claim   *object
	index   int64
	receipt string
}

// submissions creates claims and submits them in parallel. It saves the acknowledged claims for the
// verb "acknowledged". The answer has three numbers: acknowledged, failed and checkpoints, which
// counts the distinct checkpoints.
func submissions(ctx context.Context, p *play, args *submissionsArgs) error {
	if args.Count < 1 || args.Count > maxSubmissions || args.AtOnce > maxSubmitters {
		return fmt.Errorf("%w: up to %d claims, %d at once", errSteps, maxSubmissions, maxSubmitters)
	}
	if args.KillAfter > 0 && p.world.Faults == nil {
		return fmt.Errorf("%w: the case lacks \"faults\" under needs", errSteps)
	}
	node, err := p.node(args.Node)
	if err != nil {
		return err
	}
	claims := make([]*object, args.Count)
	for i := range claims {
		if err := makeClaim(ctx, p, &claimArgs{As: args.As, Domain: args.Domain,
			Set: map[string]any{"metadata": map[string]any{"n": i}}}); err != nil {
			return err
		}
		claims[i], _ = p.vars[args.As].(*object)
	}
	w := &submitter{p: p, node: node, claims: claims}
	watched := make(chan watchResult, 1)
	watching, stop := context.WithCancel(ctx)
	defer stop()
	if args.Watch {
		log, err := p.openLog(ctx, logArgs{Node: args.Node})
		if err != nil {
			return err
		}
		first := watchResult{}
		first.look(ctx, log) // before the first claim, to compare the next ones with
		go func() { watched <- watch(watching, ctx, log, first) }()
	} else {
		watched <- watchResult{}
	}
	err = w.submitAll(ctx, args)
	stop()
	seen := <-watched
	if err = errors.Join(err, seen.err); err != nil {
		return err
	}
	p.vars[args.As] = w.done
	p.answer, err = jsonAnswer(map[string]any{"acknowledged": len(w.done), "failed": args.Count - len(w.done),
		"checkpoints": seen.different, "why": w.why})
	return err
}

// submitter submits claims to a node.
type submitter struct {
	p      *play
	node   NodeAddress
	claims []*object
	next   atomic.Int64

	mu   sync.Mutex
	done []submitted // guarded by mu
	why  string      // the last failure; guarded by mu
}

func (w *submitter) submitAll(ctx context.Context, args *submissionsArgs) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	enough := make(chan struct{})
	var all sync.WaitGroup
	for range cmp.Or(args.AtOnce, 4) {
		all.Go(func() {
			for i := w.next.Add(1) - 1; i < int64(len(w.claims)) && ctx.Err() == nil; i = w.next.Add(1) - 1 {
				if w.submit(ctx, w.claims[i]) == args.KillAfter && args.KillAfter > 0 {
					close(enough)
				}
			}
		})
	}
	ended := make(chan struct{})
	go func() { all.Wait(); close(ended) }()
	var err error
	select {
	case <-ended:
	case <-enough:
		number := max(1, args.Node)
		err = w.p.noteBroken(w.p.world.Faults.Kill(ctx, number), number, "down")
		cancel() // nothing more can be acknowledged
	}
	<-ended
	return err
}

// submit submits one claim, and returns how many are acknowledged by now; 0 if this one is not.
func (w *submitter) submit(ctx context.Context, claim *object) int {
	a, err := w.p.post(ctx, w.node.URL+"/claims", []byte(claim.text))
	var index int64
	if err == nil && a.status != http.StatusCreated {
		err = errors.New("no 201" + a.lastOutput())
	}
	if err == nil {
		index, err = a.number("index")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.why = shorten(err.Error())
		return 0
	}
	w.done = append(w.done, submitted{claim: claim, index: index, receipt: a.text("receipt")})
	return len(w.done)
}

// watchResult is the result of watching a log's checkpoints.
type watchResult struct {
	before    logread.Checkpoint
	different int
	err       error
}

// look reads the log's checkpoint, and checks that it extends the one before.
func (seen *watchResult) look(ctx context.Context, log *logread.Log) {
	c, err := log.Checkpoint(ctx)
	if err == nil && seen.different > 0 {
		err = log.CheckConsistent(ctx, seen.before, c)
	}
	switch {
	case ctx.Err() != nil: // the step has ended
	case err != nil:
		seen.err = fmt.Errorf("the checkpoint after %d entries: %w", seen.before.Size, err)
	case c.Size != seen.before.Size || seen.different == 0:
		seen.different++
		seen.before = c
	}
}

// watchPause is the time between two checkpoints: short compared with the time for a hundred
// claims.
const watchPause = 5 * time.Millisecond

// watch reads a log's checkpoint repeatedly until watching ends, and then once more.
func watch(watching, ctx context.Context, log *logread.Log, seen watchResult) watchResult {
	for watching.Err() == nil && seen.err == nil {
		seen.look(watching, log)
		wait.For(watching, watchPause)
	}
	if seen.err == nil {
		seen.look(ctx, log)
	}
	return seen
}

// acknowledgedArgs are the members of "acknowledged".
type acknowledgedArgs struct {
	// The name that a "submissions" step gave to the claims.
	Of string `json:"of"`
	// The number of the node that must serve the claims.
	Node int `json:"node,omitzero"`
	// The number of the node that acknowledged the claims. If it is given, that node's log must
	// have each claim at the position in its receipt.
	By int `json:"by,omitzero"`
}

// acknowledged checks that a node serves every acknowledged claim byte for byte, and that each
// claim is at the log position that its receipt gives.
func acknowledged(ctx context.Context, p *play, args *acknowledgedArgs) error {
	list, ok := p.vars[args.Of].([]submitted)
	if !ok {
		return fmt.Errorf("%w: %q are no submissions", errSteps, args.Of)
	}
	node, err := p.node(args.Node)
	if err != nil {
		return err
	}
	for _, s := range list {
		a, err := p.get(ctx, node.URL+"/claims/"+s.claim.parts["id"])
		if err != nil {
			return err
		}
		page, err := a.object()
		if claim, _ := page.Lookup("claim"); err != nil || a.status != http.StatusOK ||
			claim.Literal() != s.claim.text {
			return fmt.Errorf("%s was acknowledged, but is not served as it was submitted%s", s.claim.parts["id"],
				a.lastOutput())
		}
	}
	if args.By == 0 {
		return nil
	}
	return p.receiptsHold(ctx, list, logArgs{Node: args.Node, Of: text(strconv.Itoa(args.By))})
}

// receiptsHold checks that receipts belong to earlier states of the log.
func (p *play) receiptsHold(ctx context.Context, list []submitted, where logArgs) error {
	log, now, err := p.readCheckpoint(ctx, where)
	if err != nil {
		return err
	}
	for _, s := range list {
		r, err := logread.ParseReceipt([]byte(s.receipt))
		if err != nil {
			return err
		}
		e, c, err := r.Verify(log.Key())
		if err != nil {
			return err
		}
		claim, err := protocol.ParseClaim([]byte(s.claim.text))
		if err != nil {
			return fmt.Errorf("%w: %w", errSteps, err)
		}
		if e.Record != claim.RecordHash() || r.Index != s.index {
			return fmt.Errorf("%s: the receipt is about a different record or position", s.claim.parts["id"])
		}
		if err := log.CheckConsistent(ctx, c, now); err != nil {
			return err
		}
		if err := log.CheckIncluded(ctx, now, r.Index, r.Line); err != nil {
			return err
		}
	}
	return nil
}
