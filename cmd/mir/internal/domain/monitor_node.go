package domain

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/reply"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

const (
	// maxHistoryPages bounds the pages read from one node in one check: some thousands of
	// observations.
	maxHistoryPages = 200
	// maxObservers bounds the domains whose keys are looked up in one check. A node can invent
	// observers.
	maxObservers = 256
	// checkTimeout bounds one check of all nodes, verification included.
	checkTimeout = 5 * time.Minute
	// busyPatience is the default of --retry-for. It is short, because waiting delays the alerts.
	busyPatience = 30 * time.Second
	// parallelChecks bounds the observations that are verified in parallel. Each may wait for a
	// look-up.
	parallelChecks = 16
)

// checkOnce asks all nodes once and verifies their answers.
func (m *monitor) checkOnce(ctx context.Context) *monitorResult {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	r := &monitorResult{Domain: m.domain, Strange: []*unexpectedKey{}, At: time.Now().UTC().Truncate(time.Millisecond)}
	found := &findings{findings: make(map[string]*keyFinding)}
	answers := make([]nodeResult, len(m.nodes))
	var asking sync.WaitGroup
	for i, node := range m.nodes {
		asking.Go(func() {
			if answers[i] = m.askNode(ctx, node, found); answers[i].Error != "" {
				return
			}
			err := m.askErasures(ctx, node, &answers[i])
			if err == nil {
				err = checkCurrent(ctx, node)
			}
			if err != nil {
				fault := cli.FaultOf(err)
				answers[i].Error, answers[i].Hint = fault.Message, fault.Hint
			}
		})
	}
	asking.Wait()
	r.Nodes = answers
	r.sumErasures()
	m.verify(ctx, found)
	m.sum(r, found)
	return r
}

// checkCurrent fails for a node that knows that it is out of date. Its findings count, but its silence does
// not, and a scheduled job reads only the exit code.
func checkCurrent(ctx context.Context, node *cli.Client) error {
	api, err := node.Node()
	if err != nil {
		return err
	}
	coverage, err := cli.AskCoverage(ctx, api)
	if err != nil {
		return node.Explain(err)
	}
	if coverage.OutOfDate() {
		return cli.WithHint(words.Coverage(coverage), "Ask another node too.")
	}
	return nil
}

// findings collects the nodes' answers. An observation that several nodes return is kept once.
type findings struct {
	mu       sync.Mutex
	findings map[string]*keyFinding // by document, or by node and key; guarded by mu
	unread   int                    // unreadable answers; guarded by mu
}

func (f *findings) add(id string, s *keyFinding) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.findings[id] == nil {
		f.findings[id] = s
	}
}

// askNode reads the whole history of one node.
func (m *monitor) askNode(ctx context.Context, node *cli.Client, found *findings) nodeResult {
	result := nodeResult{Node: node.Base.Redacted()}
	fail := func(err error) nodeResult {
		f := cli.FaultOf(err)
		result.Error, result.Hint = f.Message, f.Hint
		return result
	}
	api, err := node.Node()
	if err != nil {
		return fail(err)
	}
	cursor := ""
	used := reply.Cursors{}
	for range maxHistoryPages {
		answer, err := api.DomainKeys(ctx, m.domain, cursor)
		if err != nil {
			return fail(node.Explain(err))
		}
		if answer.History == nil {
			return fail(cli.WithHint("the node returns no history of keys", node.IsNode()))
		}
		if cursor == "" {
			m.addPublished(result.Node, answer, found)
		}
		for _, h := range answer.History {
			result.Observations++
			o, err := protocol.ParseObservation([]byte(h.Observation))
			if err != nil || o.Domain != m.domain {
				found.mu.Lock()
				found.unread++
				found.mu.Unlock()
				continue
			}
			found.add(string(o.Raw()), &keyFinding{
				Observer: o.Observer, Channels: o.Key.Channels, FirstSeen: o.FirstSeen, LastSeen: o.LastSeen,
				Gone: o.Gone,
				Log:  h.Log, Index: h.Index, observation: o, public: o.Key.Public,
			})
		}
		if answer.HistoryNext == "" {
			return result
		}
		if err := used.Advance(cursor, answer.HistoryNext); err != nil {
			return fail(cli.WrongAnswer("%w", err))
		}
		cursor = answer.HistoryNext
	}
	result.Truncated = true
	return result
}

// addPublished adds the keys that the node reports as published now. They are not signed.
func (m *monitor) addPublished(node string, answer *client.KeyReport, found *findings) {
	now := time.Now().UTC().Truncate(time.Millisecond)
	for _, k := range answer.Keys {
		public, err := protocol.ParsePublicKey(k.Public)
		if err != nil {
			continue
		}
		found.add(node+" "+k.Public,
			&keyFinding{Node: node, FirstSeen: now, LastSeen: now, Check: checkUnsigned, public: public})
	}
}

// verify checks the signature of each observation. Each observer's key is looked up once, first
// those who saw unexpected keys. Observations of further observers than maxObservers stay
// unchecked.
func (m *monitor) verify(ctx context.Context, found *findings) {
	var all []*keyFinding
	for _, s := range found.findings {
		if s.observation != nil {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b *keyFinding) int {
		own := func(s *keyFinding) int {
			if m.own[s.fingerprint()] {
				return 1
			}
			return 0
		}
		return cmp.Or(own(a)-own(b), b.LastSeen.Compare(a.LastSeen), strings.Compare(a.Observer, b.Observer))
	})
	observers := make(map[string]bool)
	slots := make(chan struct{}, parallelChecks)
	var checking sync.WaitGroup
	for _, s := range all {
		if !observers[s.Observer] && len(observers) >= maxObservers {
			s.Check, s.Why = checkUnable, "there are too many observers"
			continue
		}
		observers[s.Observer] = true
		slots <- struct{}{}
		checking.Go(func() {
			defer func() { <-slots }()
			m.check(ctx, s)
		})
	}
	checking.Wait()
}

// check verifies one observation.
func (m *monitor) check(ctx context.Context, s *keyFinding) {
	verdict, err := m.verifier.VerifyStatement(ctx, s.observation)
	switch unreachable, ok := errors.AsType[*protocol.UnreachableError](err); {
	case ok:
		s.Check, s.Why = checkUnable, unreachable.Error()
	case err != nil:
		s.Check, s.Why = checkUnable, err.Error()
	case verdict.Accepted():
		s.Check = checkGood
	case verdict.Code == protocol.KeyNotFound:
		s.Check, s.Why = checkUnable, verdict.Reason // the observer's key may have been retired since
	default:
		s.Check, s.Why = checkForged, verdict.Reason
	}
}

// sum groups the findings by key.
func (m *monitor) sum(r *monitorResult, found *findings) {
	unexpected := make(map[string]*unexpectedKey)
	own := make(map[string]bool)
	r.Unreadable = found.unread
	for _, s := range found.findings {
		fingerprint := s.fingerprint()
		switch {
		case s.Check == checkForged:
			r.Forged = append(r.Forged, s)
		case m.own[fingerprint]:
			own[fingerprint] = true
		case s.LastSeen.Before(m.since):
		default:
			if unexpected[fingerprint] == nil {
				unexpected[fingerprint] = &unexpectedKey{
					Fingerprint: fingerprint, Public: protocol.EncodePublicKey(s.public),
				}
			}
			unexpected[fingerprint].add(s)
		}
	}
	for _, k := range unexpected {
		slices.SortFunc(k.Findings, mostRecentlySeenFirst)
		r.Strange = append(r.Strange, k)
	}
	slices.SortFunc(r.Strange, func(a, b *unexpectedKey) int {
		return cmp.Or(b.LastSeen.Compare(a.LastSeen), strings.Compare(a.Fingerprint, b.Fingerprint))
	})
	slices.SortFunc(r.Forged, mostRecentlySeenFirst)
	r.Own = len(own)
	answered := slices.ContainsFunc(r.Nodes, func(n nodeResult) bool { return n.Error == "" })
	if answered && len(found.findings) == 0 && found.unread == 0 {
		r.Warning = neverSeen
	}
	r.conclude()
}

func mostRecentlySeenFirst(a, b *keyFinding) int {
	return cmp.Or(b.LastSeen.Compare(a.LastSeen), strings.Compare(a.Observer, b.Observer),
		strings.Compare(a.Log, b.Log),
		cmp.Compare(a.Index, b.Index))
}
