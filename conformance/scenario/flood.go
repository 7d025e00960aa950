package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Bounds of the verb flood.
const (
	maxFlood  = 20_000 // requests of one step
	maxAtOnce = 64     // in parallel
)

// floodArgs are the members of "flood": many requests of one client, several in parallel, without
// waiting after a 429. The answer, for "expect", is the one that ends the flood, or else the last
// one. A request without any answer has the status 0.
type floodArgs struct {
	// The requests, which are sent in turn.
	Requests []requestArgs `json:"requests"`
	// The total number of requests.
	Times int `json:"times"`
	// How many requests are sent in parallel. The default is 1.
	AtOnce int `json:"atOnce,omitzero"`
	// Stops at the first answer with this status. The step fails if there is no such answer.
	Until int `json:"until,omitzero"`
	// Stops at the first answer that contains this text. With "until", either is enough.
	Holding string `json:"untilHolds,omitzero"`
	// How quickly the requests must be sent to reach the node's limit. On a slower machine, the
	// case is skipped instead of failing.
	SentIn *pause `json:"sentIn,omitzero"`
	// A matcher for the status of every answer. A list matches any of its elements.
	Only json.RawMessage `json:"only,omitzero"`
	// For each status, a matcher for the number of answers.
	Counts map[string]json.RawMessage `json:"counts,omitzero"`
	// A second client, which must keep getting answers during the step.
	Meanwhile *meanwhileCheck `json:"meanwhile,omitzero"`
}

// flooding is a flood in progress.
type flooding struct {
	p      *play
	args   *floodArgs
	next   atomic.Int64
	ctx    context.Context // ends with the flood
	cancel context.CancelFunc

	mu     sync.Mutex // guards the fields below
	counts map[int]int
	last   *answer
	found  *answer // the one that ended the flood
	fault  error
}

// flood sends many requests and counts the answers.
func flood(ctx context.Context, p *play, args *floodArgs) error {
	if len(args.Requests) == 0 || args.Times < 1 || args.Times > maxFlood || args.AtOnce < 0 ||
		args.AtOnce > maxAtOnce {
		return fmt.Errorf("%w: flood takes requests, times from 1 to %d, and atOnce up to %d", errSteps, maxFlood,
			maxAtOnce)
	}
	node, err := p.node(args.Requests[0].Node)
	if err != nil {
		return err
	}
	f, began := &flooding{p: p, args: args, counts: map[int]int{}}, time.Now()
	f.ctx, f.cancel = context.WithCancel(ctx)
	defer f.cancel()
	stop := p.meanwhile(ctx, node, args.Meanwhile)
	var all sync.WaitGroup
	for range max(1, args.AtOnce) {
		all.Go(f.work)
	}
	all.Wait()
	var slow error
	if took := time.Since(began); args.SentIn != nil && took > args.SentIn.Duration {
		slow = skipError(fmt.Sprintf(
			"the flood took %v, but only reaches the limit if it ends within %v: this machine is too slow",
			took.Round(time.Second), args.SentIn))
	}
	if err := errors.Join(f.fault, stop()); err != nil {
		return err
	}
	if ctx.Err() != nil {
		return cmp.Or(slow, fmt.Errorf("the flood did not end in the case's time: %s", f.summary()))
	}
	if p.answer = f.found; p.answer == nil {
		p.answer = f.last
	}
	if err := p.alive(ctx, node, args.Requests[0].From); err != nil {
		return err
	}
	if err := f.verifyStatuses(); err != nil {
		return err
	}
	if err := f.verifyCounts(); err != nil {
		return cmp.Or(slow, err)
	}
	return nil
}

// work sends requests one by one.
func (f *flooding) work() {
	for f.ctx.Err() == nil {
		i := f.next.Add(1) - 1
		if i >= int64(f.args.Times) {
			return
		}
		got, err := f.one(&f.args.Requests[i%int64(len(f.args.Requests))])
		f.took(got, err)
	}
}

// one sends one request. No answer counts as one with the status 0.
func (f *flooding) one(r *requestArgs) (*answer, error) {
	s, err := f.p.sending(r)
	if err != nil {
		return nil, err
	}
	got, err := f.p.sendOnce(f.ctx, s)
	if err != nil && !errors.Is(err, errSteps) {
		return &answer{header: http.Header{}}, nil
	}
	return got, err
}

// took counts an answer, unless the end of the flood interrupted the request.
func (f *flooding) took(got *answer, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx.Err() != nil {
		return
	}
	if err != nil {
		f.fault = err
		f.cancel()
		return
	}
	f.counts[got.status]++
	f.last = got
	ends := f.args.Until != 0 && got.status == f.args.Until ||
		f.args.Holding != "" && strings.Contains(string(got.body), f.args.Holding)
	if ends && f.found == nil {
		f.found = got
		f.cancel()
	}
}

// verifyStatuses compares the statuses with those that answers may have.
func (f *flooding) verifyStatuses() error {
	for _, status := range slices.Sorted(maps.Keys(f.counts)) {
		if f.args.Only == nil {
			break
		}
		if err := matchStatus(f.args.Only, status); err != nil {
			return fmt.Errorf("%w (of %s)", err, f.summary())
		}
	}
	return nil
}

// verifyCounts compares how the flood ended, and how often each status came, with what is expected.
func (f *flooding) verifyCounts() error {
	got := f.summary()
	if (f.args.Until != 0 || f.args.Holding != "") && f.found == nil {
		return fmt.Errorf("no answer was the one that should end the flood (of %s)", got)
	}
	for _, status := range slices.Sorted(maps.Keys(f.args.Counts)) {
		n, err := strconv.Atoi(status)
		if err != nil {
			return fmt.Errorf("%w: counts: %q is not a status", errSteps, status)
		}
		if err := match(f.args.Counts[status], json.Number(strconv.Itoa(f.counts[n])), true); err != nil {
			return fmt.Errorf("answers with %s: %w (of %s)", status, err, got)
		}
	}
	return nil
}

// summary lists the counts.
func (f *flooding) summary() string {
	all, list := 0, ""
	for _, status := range slices.Sorted(maps.Keys(f.counts)) {
		all += f.counts[status]
		list += fmt.Sprintf(", %d with %d", f.counts[status], status)
	}
	return fmt.Sprintf("%d answers%s", all, list)
}
