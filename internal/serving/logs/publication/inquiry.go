package publication

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/untrusted"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
	"mirnode/translog"
)

const (
	// maxAsked bounds the peers of one inquiry. Each is first asked stagger after the one before it, so
	// that one peer is usually enough.
	maxAsked = 8
	stagger  = 250 * time.Millisecond
	// A peer is asked after firstPause, and again whenever the inquiry has become twice as old, until it
	// is askFor old. Its answers count until inquiryTime.
	firstPause  = 30 * time.Millisecond
	askFor      = 4 * time.Second
	inquiryTime = 6 * time.Second
	// explainAfter is when a peer is also asked for its view of this node, which is a larger answer.
	explainAfter = 1500 * time.Millisecond

	maxPeersBytes = 2 << 20
	maxRows       = 8192 // in a list of peers, which includes blocked domains
	maxQuoteBytes = 240
)

// inquire asks peers until one has the log's first size entries, and then returns nil. Otherwise it
// returns a sentence about each peer.
func (w *Watcher) inquire(ctx context.Context, size uint64) []string {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer time.AfterFunc(inquiryTime, cancel).Stop() // a deadline would count as a failure of the peers
	chosen := w.choose()
	reasons := make([]string, len(chosen))
	var asking sync.WaitGroup
	for i, status := range chosen {
		asking.Go(func() {
			if reasons[i] = w.follow(ctx, status, size, firstPause+time.Duration(i)*stagger); reasons[i] == "" {
				cancel()
			}
		})
	}
	asking.Wait()
	if len(reasons) == 0 || slices.Contains(reasons, "") {
		return nil
	}
	slices.Sort(reasons)
	return reasons
}

// choose returns the peers to ask, with the most promising first. Anybody can become a peer under open
// admission, so only the named peers count if there are any.
func (w *Watcher) choose() []peers.Status {
	named := w.o.Registry.Named()
	all := slices.DeleteFunc(w.o.Registry.Status(), func(s peers.Status) bool {
		if len(named) == 0 {
			return !s.Admitted
		}
		return !slices.Contains(named, cmp.Or(s.Domain, s.Address))
	})
	_, holder := w.confirmed()
	rank := func(s peers.Status) int {
		switch {
		case !s.Admitted || s.Failures > 0:
			return 2
		case s.Domain != holder:
			return 1
		}
		return 0
	}
	//nolint:gosec // the order only spreads the questions over the peers
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	slices.SortStableFunc(all, func(a, b peers.Status) int { return rank(a) - rank(b) })
	return all[:min(len(all), maxAsked)]
}

// follow asks one peer again and again, starting after a pause. It returns "" as soon as the peer has
// the log's first size entries, and otherwise the last reason why not.
func (w *Watcher) follow(ctx context.Context, status peers.Status, size uint64, pause time.Duration) string {
	reason := cannotAsk(cmp.Or(status.Domain, status.Address), cmp.Or(status.LastError, status.State))
	if status.Admitted {
		reason = cannotAsk(status.Domain, "it did not answer in time")
	}
	began := time.Now()
	for pause > 0 && wait.For(ctx, pause) {
		if p, found := w.o.Registry.Peer(status.Domain); found {
			var held uint64
			var why string
			err := contain.Call(w.o.Logger, func() (err error) {
				held, why, err = w.ask(ctx, p, size, time.Since(began) >= explainAfter)
				return err
			})
			w.confirm(p.Domain, held)
			switch {
			case held >= size:
				return ""
			case ctx.Err() != nil:
				return reason
			case err != nil:
				return cannotAsk(p.Domain, err.Error()) // asking again would only add to its failures
			}
			reason = why
		}
		pause = min(time.Since(began), askFor-time.Since(began))
	}
	return reason
}

func cannotAsk(peer, why string) string {
	return fmt.Sprintf("%s could not be asked (%s).", peer, untrusted.Printable(why, maxQuoteBytes))
}

// ask returns how many entries a peer is known to have with their records, and why if those are fewer
// than size. Unless explain is set, it sends only small requests.
func (w *Watcher) ask(
	ctx context.Context, p peers.Peer, size uint64, explain bool,
) (held uint64, reason string, _ error) {
	entries, err := w.entriesAt(ctx, p)
	if err != nil {
		return 0, "", err
	}
	var view *client.Peer
	answered := false
	if explain { // before the records, so that one that arrives meanwhile is not taken for refused
		view, answered = w.viewAt(ctx, p)
	}
	var lacking uint64
	if entries >= size {
		var hasAll bool
		if lacking, hasAll, err = w.lackingAt(ctx, p, size); err != nil {
			return 0, "", err
		}
		if hasAll {
			return size, "", nil
		}
	}
	reason = p.Domain + " has not fetched the newest records yet."
	switch {
	case !answered:
		return 0, reason, nil
	case view == nil: // any entries have come through a relay, and the peer says no more about them
		return 0, fmt.Sprintf("%s has not added %s as a peer.", p.Domain, w.o.Origin.Domain), nil
	case view.Origin != w.o.Origin.String() || view.Missing > 0: // the records may still arrive
	case !hasRefused(view, w.o.Client.Software(p.Domain)):
		// It leaves out on purpose whatever it lacks, as a partial node does.
		held = min(entries, view.ProcessedSize)
	case min(entries, view.ProcessedSize) >= size:
		w.noteRefusal(refusal{index: lacking, size: size})
		reason = fmt.Sprintf("%s has not accepted entry %d of this node's log.", p.Domain, lacking)
	}
	if problem := problemIn(view); problem != "" {
		reason = fmt.Sprintf("%s says about %s: “%s”.", p.Domain, w.o.Origin.Domain,
			untrusted.Printable(problem, maxQuoteBytes))
	}
	return held, reason, nil
}

// hasRefused reports whether a peer has refused any of this node's records, or cannot verify some.
// A complaint may be about anything, and never expires. It therefore stands for a refusal only if the
// peer's software does not count refusals.
func hasRefused(view *client.Peer, software string) bool {
	return view.Refused > 0 || view.Quarantined > 0 || (view.Complaint != "" && !countsRefusals(software))
}

// countsRefusals reports whether a name such as "mirnode/0.7.0 6731e79" is that of version 0.7 or later.
func countsRefusals(software string) bool {
	var major, minor int
	_, err := fmt.Sscanf(software, "mirnode/%d.%d", &major, &minor)
	return err == nil && (major > 0 || minor >= 7)
}

// problemIn returns what keeps a peer from mirroring this node, in its own words, or "".
func problemIn(view *client.Peer) string {
	switch {
	case view.Admitted:
		return cmp.Or(view.Frozen, view.LastError, view.Complaint)
	case view.LastError != "":
		return view.State + ": " + view.LastError
	}
	return view.State
}

// entriesAt returns the size of a peer's copy of the local log.
func (w *Watcher) entriesAt(ctx context.Context, p peers.Peer) (uint64, error) {
	data, err := w.o.Client.Get(ctx, p, fmt.Sprintf("/mirror/%x/checkpoint", w.o.Origin.Hash()), translog.MaxNoteBytes)
	if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == http.StatusNotFound {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	checkpoint, err := translog.ParseCheckpoint(data, w.o.Key)
	if err != nil {
		return 0, errors.New("its copy of the log is not signed with this node's key")
	}
	return checkpoint.Size, nil
}

// viewAt returns this node's row in a peer's list of peers, or nil if it has none. Other
// implementations need not have such a list.
func (w *Watcher) viewAt(ctx context.Context, p peers.Peer) (_ *client.Peer, answered bool) {
	data, err := w.o.Client.Get(ctx, p, "/peers", maxPeersBytes)
	var list struct {
		Peers []json.RawMessage `json:"peers"` // decoded one by one, so that many empty rows take little memory
	}
	if err != nil || json.Unmarshal(data, &list) != nil {
		return nil, false
	}
	for _, row := range list.Peers[:min(len(list.Peers), maxRows)] {
		var view client.Peer
		if json.Unmarshal(row, &view) == nil && view.Domain == w.o.Origin.Domain {
			return &view, true
		}
	}
	return nil, true
}
