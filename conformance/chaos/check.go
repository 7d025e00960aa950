package chaos

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirnode/conformance/logread"
	"mirnode/internal/base/wait"
)

const (
	// perClaim is added to the time of the checks for each acknowledged claim: nodes limit a client
	// to some hundred reads a second.
	perClaim = 20 * time.Millisecond
	// pollInterval is the pause between two checks of a federation that has not converged yet.
	pollInterval = 250 * time.Millisecond
)

// checking is the state of the checks after a run.
type checking struct {
	*run
	findings *findings
	deadline context.Context // until when the federation must have converged
	logs     []*finalLog     // of each node; nil: it has none, or it could not be read
}

// finalLog is a node's log at the end.
type finalLog struct {
	key        logread.Key
	checkpoint logread.Checkpoint
	tree       *logread.LeafTree
	line       func(index int64) []byte
}

// check checks every guarantee on the healed federation.
func (r *run) check(ctx context.Context) *Report {
	deadline, cancel := context.WithTimeout(ctx, r.Quiet+perClaim*time.Duration(len(r.acks)))
	defer cancel()
	c := &checking{run: r, findings: newFindings(), deadline: deadline, logs: make([]*finalLog, len(r.Nodes))}
	c.reportf("checking %d acknowledged claims and %d checkpoints", len(r.acks), r.counts.Checkpoints)
	for _, w := range r.violations {
		c.findings.fail(w)
	}
	c.recovered(ctx)
	c.agree(ctx)
	c.claims(ctx)
	for i := range r.Nodes {
		c.log(ctx, i)
	}
	c.mirrors(ctx)
	c.accusations(ctx)
	c.neverServed(ctx)
	c.reportf("checked")
	return c.report()
}

// recovered waits until every node accepts claims. A node whose clock was far ahead only has to answer,
// because it rightly accepts none while its log ends in the future.
func (c *checking) recovered(ctx context.Context) {
	for i := range c.Nodes {
		for {
			status, answer, err := c.get(ctx, i, "/readyz")
			mayWait := status == http.StatusServiceUnavailable && c.wasAhead(i)
			if err == nil && (status == http.StatusOK || mayWait) {
				break
			}
			if !wait.For(c.deadline, pollInterval) {
				c.fail(recovered, answer,
					"node %d does not accept claims, %v after all faults ended: its /readyz: %s", i+
						1, c.Quiet, outcome(status, err))
				break
			}
		}
	}
}

func (c *checking) fail(promise string, got []byte, format string, args ...any) {
	c.findings.fail(violation{guarantee: promise, what: fmt.Sprintf(format, args...), got: got, at: c.at()})
}

// acknowledgedClaims returns each acknowledged claim once, with the nodes that acknowledged it.
func (c *checking) acknowledgedClaims() (claims []ack, by map[string][]int) {
	by = make(map[string][]int)
	for _, a := range c.acks {
		id := a.claim.ID()
		if by[id] == nil {
			claims = append(claims, a)
		}
		by[id] = append(by[id], a.node)
	}
	return claims, by
}

// wasAhead reports whether the node's clock was ever further ahead than clocks may be. Its peers
// then rightly wait with its log until the times in it have come, which takes longer than a run.
func (c *checking) wasAhead(i int) bool { return c.mostAhead(i) > slightlyAhead }

// mostAhead is how far the node's clock was ahead at most.
func (c *checking) mostAhead(i int) time.Duration {
	n := c.snapshot(i)
	_, most := n.skew(0, c.at())
	return most
}

// claims checks that every node serves every acknowledged claim, byte for byte.
func (c *checking) claims(ctx context.Context) {
	claims, by := c.acknowledgedClaims()
	var all sync.WaitGroup
	for i := range c.Nodes {
		all.Go(func() {
			for _, a := range claims {
				at := by[a.claim.ID()]
				switch {
				case slices.Contains(at, i):
					c.claim(ctx, i, kept, a)
				case !slices.ContainsFunc(at, func(i int) bool { return !c.wasAhead(i) }):
					// Peers rightly wait with the only logs that have it.
				default:
					c.claim(ctx, i, spread, a)
				}
			}
		})
	}
	all.Wait()
}

// claim waits until the node serves the claim. It tries once, even if the time is over.
func (c *checking) claim(ctx context.Context, i int, promise string, a ack) {
	path := "/claims/" + a.claim.ID()
	for {
		status, answer, err := c.get(ctx, i, path)
		if err == nil && status == http.StatusOK {
			var served struct {
				Claim json.RawMessage `json:"claim"`
			}
			if json.Unmarshal(answer, &served) != nil || !bytes.Equal(served.Claim, a.claim.Raw()) {
				c.fail(promise, answer, "node %d serves %s with different bytes", i+1, a.claim.ID())
			}
			return
		}
		if !wait.For(c.deadline, pollInterval) {
			c.fail(promise, answer, "node %d does not serve %s, which node %d acknowledged at %.1fs: %s", i+1,
				a.claim.ID(), a.node+1, a.at.Seconds(), outcome(status, err))
			return
		}
	}
}

func outcome(status int, err error) string {
	if err != nil {
		return "there is no answer: " + err.Error()
	}
	return fmt.Sprintf("it answers %d", status)
}

// agree waits until every node's mirror of every other's log is as long as that log. Remaining
// differences are reported by mirrors.
func (c *checking) agree(ctx context.Context) {
	for ctx.Err() == nil && len(c.differences(c.deadline)) > 0 && wait.For(c.deadline, pollInterval) {
	}
}

// differences lists where nodes do not hold the same logs. It asks each node for the status of all
// logs once; a log that grows meanwhile is seen the next time.
func (c *checking) differences(ctx context.Context) (list []string) {
	logs := make([]map[string]logread.LogStatus, len(c.Nodes))
	for i := range c.Nodes {
		all, err := logread.Logs(ctx, c.Client, c.Nodes[i].URL)
		if err != nil {
			list = append(list, fmt.Sprintf("node %d does not list its logs: %v", i+1, err))
		}
		logs[i] = make(map[string]logread.LogStatus)
		for _, h := range all {
			logs[i][h.Origin] = h
		}
	}
	for i := range c.Nodes {
		key := c.snapshot(i).key
		if key == nil || c.wasAhead(i) {
			continue
		}
		own := logs[i][key.Origin]
		for j := range c.Nodes {
			held := logs[j][key.Origin]
			switch {
			case held.Size < own.Size:
				list = append(list, fmt.Sprintf("node %d holds %d of the %d entries of node %d", j+1, held.Size,
					own.Size, i+1))
			case held.Size == own.Size && held.Root != own.Root:
				list = append(list, fmt.Sprintf(
					"node %d has a copy with %d entries of the log of node %d that differs from the original",
					j+1, held.Size, i+1))
			}
		}
	}
	return list
}

// log reads a node's whole log, and compares it with what the node served and signed before.
func (c *checking) log(ctx context.Context, i int) {
	n := c.snapshot(i)
	if n.key == nil {
		return
	}
	reader, err := logread.Open(logread.Options{URL: c.Nodes[i].URL + "/log", Key: *n.key, Client: c.Client})
	if err != nil {
		c.fail(singleHistory, nil, "the log of node %d cannot be read: %v", i+1, err)
		return
	}
	checkpoint, err := reader.Checkpoint(ctx)
	if err != nil {
		c.fail(singleHistory, nil, "the checkpoint of node %d cannot be read: %v", i+1, err)
		return
	}
	entries, err := reader.CheckAll(ctx, checkpoint)
	if err != nil {
		c.fail(singleHistory, nil, "the log of node %d is invalid: %v", i+1, err)
		return
	}
	c.logs[i] = &finalLog{*n.key, checkpoint, logread.Tree(entries),
		func(index int64) []byte { return entries[index].Line }}
	c.addCheckpoints(i, n.checkpoints)
	for _, a := range c.acks {
		if a.node == i && a.receipt != "" {
			c.receipt(c.logs[i], a)
		}
	}
}

// addCheckpoints compares the checkpoints that a node served during the run with its final log.
func (c *checking) addCheckpoints(i int, logs []seen) {
	final, longest := c.logs[i], seen{}
	for _, h := range append(logs, seen{at: c.at(), size: final.checkpoint.Size, root: final.checkpoint.Root}) {
		if h.size < longest.size {
			c.fail(onlyGrow, nil, "node %d served a log of %d entries at %.1fs, and one of %d at %.1fs", i+1,
				longest.size, longest.at.Seconds(), h.size, h.at.Seconds())
		} else {
			longest = h
		}
		if h.size <= final.checkpoint.Size && final.tree.RootAt(h.size) != h.root {
			c.fail(singleHistory, nil,
				"node %d served a checkpoint of %d entries at %.1fs that its final log of %d entries does not extend",
				i+
					1, h.size, h.at.Seconds(), final.checkpoint.Size)
		}
	}
}

// receipt checks a receipt against the final log of the node that issued it.
func (c *checking) receipt(final *finalLog, a ack) {
	bad := func(format string, args ...any) {
		c.fail(receipts, []byte(a.receipt), "the receipt of %s by node %d: %s", a.claim.ID(), a.node+1,
			fmt.Sprintf(format, args...))
	}
	receipt, err := logread.ParseReceipt([]byte(a.receipt))
	if err != nil {
		bad("%v", err)
		return
	}
	entry, checkpoint, err := receipt.Verify(final.key)
	switch {
	case err != nil:
		bad("%v", err)
	case entry.Record != a.claim.RecordHash() || receipt.Index != a.index || a.origin != final.key.Origin:
		bad("it is about record %x at %d, but the answer said %d of %s", entry.Record, receipt.Index, a.index, a.origin)
	case checkpoint.Size > final.checkpoint.Size:
		bad("it proves a log of %d entries, but the final log has %d", checkpoint.Size, final.checkpoint.Size)
	case final.tree.RootAt(checkpoint.Size) != checkpoint.Root:
		c.fail(singleHistory, []byte(a.receipt), "node %d signed a checkpoint of %d entries in a receipt that its "+
			"final log does not extend", a.node+1, checkpoint.Size)
	case !bytes.Equal(final.line(receipt.Index), receipt.Line):
		bad("the final log has a different entry at %d", receipt.Index)
	}
}
