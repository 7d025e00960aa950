package federation_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
	"mirnode/translog"
)

// logs returns what the i-th node holds of each log, by origin.
func (w *world) logs(ctx context.Context, i int) (map[string]client.LogStatus, error) {
	all := make(map[string]client.LogStatus)
	for since := ""; ; {
		answer, err := w.Client(i).Logs(ctx, since)
		if err != nil {
			return nil, err
		}
		for _, l := range answer.Logs {
			all[l.Origin] = l
		}
		if answer.Next == since || len(answer.Logs) == 0 {
			return all, nil
		}
		since = answer.Next
	}
}

// inStep returns an error while the i-th node has records to fetch or to verify, has refused one,
// or has frozen a log.
func (w *world) inStep(ctx context.Context, i int) error {
	status, err := w.Operator(i).Status(ctx)
	if err != nil {
		return err
	}
	for _, l := range status.Logs {
		if l.Processed != l.Size || l.Quarantined+l.Missing+l.Refused+l.GivenUp > 0 || l.Frozen != "" {
			err = errors.Join(err, fmt.Errorf("%s has the log %+v, want it wholly processed", w.Node(i).Name, l))
		}
	}
	for _, p := range status.Peers {
		if p.LagEntries > 0 || p.Frozen != "" {
			err = errors.Join(err, fmt.Errorf("%s has the peer %+v, want no lag and no fork", w.Node(i).Name, p))
		}
	}
	return err
}

// agree returns an error while the nodes that run do not hold the same logs, of all of them at
// least, or are not in step.
func (w *world) agree(ctx context.Context) error {
	nodes := w.Running()
	first, err := w.logs(ctx, nodes[0])
	if err != nil {
		return err
	}
	for _, i := range nodes {
		held, err := w.logs(ctx, i)
		if err != nil {
			return err
		}
		if _, ok := held[w.origin(i).String()]; !ok || len(held) != len(first) {
			return fmt.Errorf("%s holds %d logs, %s %d", w.Node(i).Name, len(held), w.Node(nodes[0]).Name, len(first))
		}
		for origin, l := range held {
			if other := first[origin]; other.Size != l.Size || other.Root != l.Root {
				return fmt.Errorf("of %s, %s holds %d entries (%.8s), %s %d (%.8s)",
					origin, w.Node(i).Name, l.Size, l.Root, w.Node(nodes[0]).Name, other.Size, other.Root)
			}
		}
		if err := w.inStep(ctx, i); err != nil {
			return err
		}
		if err := w.knowsItIsInStep(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

// knowsItIsInStep returns an error while the i-th node's answers say that it lacks a part of a running
// node's log. A node judges its coverage on a timer, so that lags behind its store.
func (w *world) knowsItIsInStep(ctx context.Context, i int) error {
	details, err := w.Client(i).Coverage(ctx)
	if err != nil {
		return err
	}
	for _, l := range details.Logs {
		runs := slices.ContainsFunc(w.Running(), func(other int) bool { return w.Node(other).Domain == l.Domain })
		if runs && l.State == client.CoverageMissing {
			return fmt.Errorf("%s covers the log as %+v, want nothing missing", w.Node(i).Name, l)
		}
	}
	return nil
}

// awaitAgreement waits until the nodes that run hold the same, and say so in their answers.
func (w *world) awaitAgreement() {
	w.t.Helper()
	w.Await("all nodes agree", w.agree)
}

// entries reads a log to its end.
func entries(ctx context.Context, log *client.Log) (all []protocol.Entry, err error) {
	for {
		more, err := log.Entries(ctx, uint64(len(all)), 0)
		if err != nil || len(more) == 0 {
			return all, err
		}
		all = append(all, more...)
	}
}

// verifier returns the verifier of a log by the key that its node publishes.
func (w *world) verifier(origin string) (note.Verifier, error) {
	for _, n := range w.State().Nodes {
		if strings.HasPrefix(origin, n.Domain+"/") {
			public, err := pemfile.ReadPublicKey(n.KeyFile)
			if err != nil {
				return nil, err
			}
			return translog.NewVerifier(origin, public)
		}
	}
	return nil, fmt.Errorf("%s is no node's log", origin)
}

// wantReceipts compares the i-th node's receipts with its log as it is now: the entry stands where
// the receipt says, and the log has grown from the tree in which it was proved.
func (w *world) wantReceipts(i int, promised []kept) {
	w.t.Helper()
	log, err := entries(w.t.Context(), w.Client(i).Log())
	w.Must(err)
	var tree translog.Frontier
	roots := []translog.Hash{tree.Root()}
	for _, e := range log {
		tree.Append(translog.LeafHash(e.Canonical()))
		roots = append(roots, tree.Root())
	}
	verifier, err := w.verifier(w.origin(i).String())
	w.Must(err)
	for _, k := range promised {
		if k.node != i {
			continue
		}
		receipt, err := translog.ParseReceipt([]byte(k.receipt))
		w.Must(err)
		entry, checkpoint, err := receipt.Verify(verifier)
		switch {
		case err != nil:
			w.t.Errorf("the receipt of %s: it gives %v, want no error", k.claim.ID(), err)
		case entry.Record != k.claim.RecordHash() || receipt.Index != k.index || k.origin != w.origin(i).String():
			w.t.Errorf("%s: the receipt is about record %x at %d, the answer about %d of %s",
				k.claim.ID(), entry.Record, receipt.Index, k.index, k.origin)
		case checkpoint.Size > uint64(len(log)) || checkpoint.Root != roots[checkpoint.Size]:
			w.t.Errorf("%s: the checkpoint of %d entries is not of the log that %s has now", k.claim.ID(),
				checkpoint.Size, w.Node(i).Name)
		case string(log[receipt.Index].Canonical()) != string(receipt.Entry):
			w.t.Errorf("%s: entry %d of %s is another one now", k.claim.ID(), receipt.Index, w.Node(i).Name)
		}
	}
}

// wantNoForks wants no node to have a proof of a fork.
func (w *world) wantNoForks() {
	w.t.Helper()
	for _, i := range w.Running() {
		if forks, err := w.Client(i).Forks(w.t.Context()); err != nil || len(forks) > 0 {
			w.t.Errorf("%s: forks %+v, %v", w.Node(i).Name, forks, err)
		}
	}
}

// wantSound runs `mir log verify --records` on each log that the i-th node holds.
func (w *world) wantSound(i int) {
	w.t.Helper()
	auditor := program{w.t.TempDir(), variablesOf(w.State())}
	for of := range w.State().Nodes {
		args := []string{"log", "verify", w.Node(i).URL, "--records"}
		if of != i {
			args = append(args, "--mirror", w.origin(of).String())
		}
		if out, err := auditor.output(w.t.Context(), args...); err != nil {
			w.t.Errorf("mir %q: %v\n%s", args, err, out)
		}
	}
}
