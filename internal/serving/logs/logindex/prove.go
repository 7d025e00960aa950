package logindex

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// The bounds of one proof. A log that does not fit is listed as too large, and a body that does not fit
// as missing. A request for a single log always has room for its paths.
const (
	maxNames     = 1024
	maxPaths     = 4096
	maxItems     = 8192
	maxBodyBytes = 1 << 20
)

// The proof about a file with one assertion has so many names and records.
const (
	usualNames   = 3
	usualRecords = 2
)

// Query says what to prove. The proof also covers the assertions that any of the logs has about the
// artifact, their issuers, and the IDs that those issuers have moved to or from. If the query names
// issuers or a domain, it covers only the assertions of those issuers.
type Query struct {
	Artifact   string   // a SHA-256 in lower-case hex, or ""
	Assertions []string // by their IDs
	Issuers    []string // by their IDs
	Domain     string   // adds the issuers that hold it; may be ""
	Logs       []string // the origins to prove; none means all

	// Answer, unless it is nil, builds the answer that the proof accompanies, and returns the IDs of the
	// assertions and issuers that it shows. It is called once the heads are fixed, so the answer is never
	// older than its proof. If it is called a second time, that answer replaces the first. It must not
	// call the Service.
	Answer func() (assertions, issuers []string, err error)
}

func (q *Query) filtered() bool { return q.Domain != "" || len(q.Issuers) > 0 }

// prover collects one proof.
type prover struct {
	*Service
	query        Query
	proof        *client.IndexProof
	logs         []provedLog // in the order of proof.Logs
	names        []vindex.Name
	next         int                 // the first name that is not proved yet
	records      map[vindex.Hash]int // the positions in proof.Records
	items, bytes int
	histories    []history
	// moved has the issuers' IDs of which any log has a move. A home that has closed never logs the departure.
	moved []string
	// dated is set once an issuer is seen to have revoked or declared anything, so that times matter.
	dated bool
	// assertions counts those whose bodies the proof has. With two, the times matter as well: a domain's
	// later statement replaces its earlier one, and its signers' clocks may disagree.
	assertions int
	// wanted are the selections that would improve the proof.
	wanted []question
}

// provedLog is a log whose lock the prover holds.
type provedLog struct {
	*log
	proved  bool
	issuers []string // those in the proof whose home writes this log
}

// Prove returns, for each log, the proof of all that it has about the subject of a query. It may ask
// an issuer's home for a selection. The errors are those of the store and of Query.Answer. A nil
// Service proves nothing.
func (s *Service) Prove(ctx context.Context, q Query) (*client.IndexProof, error) {
	q.Domain = strings.ToLower(q.Domain)
	proof, wanted, err := s.proveOnce(ctx, q)
	if err == nil && len(wanted) > 0 && s.renew(ctx, wanted) {
		proof, _, err = s.proveOnce(ctx, q)
	}
	return proof, err
}

func (s *Service) proveOnce(ctx context.Context, q Query) (*client.IndexProof, []question, error) {
	logs, unknown := s.choose(ctx, q.Logs)
	p := prover{Service: s, query: q, records: map[vindex.Hash]int{}, proof: &client.IndexProof{
		Logs: make([]client.IndexedLog, 0, len(logs)+len(unknown)), Records: make([]client.Record, 0, usualRecords),
	}}
	p.names = make([]vindex.Name, 0, usualNames)
	for _, l := range logs { // always in the order of their names, and a writer holds only one
		l.mu.RLock()
		defer l.mu.RUnlock()
		indexed := client.IndexedLog{Origin: l.name, Unproved: s.unproved(l)}
		if indexed.Unproved == "" {
			indexed.Head, indexed.Checks = l.note, l.checks
			indexed.Keys = make([]client.IndexKey, 0, usualNames)
		}
		p.proof.Logs = append(p.proof.Logs, indexed)
		p.logs = append(p.logs, provedLog{log: l, proved: indexed.Unproved == ""})
	}
	for _, origin := range unknown {
		p.proof.Logs = append(p.proof.Logs, client.IndexedLog{Origin: origin, Unproved: client.UnprovedNotHeld})
	}
	err := p.collect(ctx)
	return p.proof, p.wanted, err
}

// collect proves the names that the query and its answer have, and those that they lead to.
func (p *prover) collect(ctx context.Context) (err error) {
	q := &p.query
	var assertions, issuers []string
	if q.Answer != nil {
		if assertions, issuers, err = q.Answer(); err != nil {
			return err
		}
	}
	if q.filtered() { // the issuers come first, because they decide which assertions matter
		p.add(vindex.Issuer, q.Issuers...)
		if p.Service != nil && p.o.Holders != nil {
			for _, domain := range lookalike.Meant(q.Domain) {
				p.add(vindex.Issuer, p.o.Holders(domain)...)
			}
		}
		p.add(vindex.Issuer, issuers...)
		if err := p.proveNames(ctx); err != nil {
			return err
		}
	}
	if q.Artifact != "" {
		p.add(vindex.Artifact, q.Artifact)
	}
	p.add(vindex.Assertion, q.Assertions...)
	p.add(vindex.Assertion, assertions...)
	p.add(vindex.Issuer, issuers...)
	if err := p.proveNames(ctx); err != nil {
		return err
	}
	for _, h := range p.histories {
		if err := p.addHistory(ctx, h); err != nil {
			return err
		}
	}
	if !p.dated && p.assertions < 2 {
		return nil
	}
	return p.addTimes(ctx)
}

func (p *prover) add(space vindex.Space, texts ...string) {
	for _, text := range texts {
		name := vindex.Name{Space: space, Text: text}
		if len(p.names) < maxNames && !slices.Contains(p.names, name) {
			p.names = append(p.names, name)
		}
	}
}

// proveNames proves the names that have been added. The records under one name add further names.
func (p *prover) proveNames(ctx context.Context) error {
	for ; p.next < len(p.names); p.next++ {
		name := p.names[p.next]
		key := name.Key()
		for i := range p.logs {
			if err := p.prove(ctx, i, name, key); err != nil {
				return err
			}
		}
		p.trim()
	}
	return nil
}

// trim gives up on the last logs while the paths of all names would not fit.
func (p *prover) trim() {
	paths := 0
	for i := range p.logs {
		if !p.logs[i].proved {
			continue
		}
		if paths += len(p.names); paths > maxPaths {
			p.giveUp(i)
		}
	}
}

func (p *prover) giveUp(i int) {
	p.logs[i].proved = false
	p.proof.Logs[i] = client.IndexedLog{Origin: p.proof.Logs[i].Origin, Unproved: client.UnprovedTooLarge}
}

// prove adds the path of a name in one log, and the records that are filed under it.
func (p *prover) prove(ctx context.Context, i int, name vindex.Name, key vindex.Key) error {
	if !p.logs[i].proved {
		return nil
	}
	found := p.logs[i].tree.Prove(key)
	if p.items+len(found.Items) > maxItems {
		p.giveUp(i)
		return nil
	}
	p.items += len(found.Items)
	path := client.IndexKey{Space: string(name.Space), Name: name.Text, Path: found.Path, Other: found.Other}
	if found.Earlier.Count > 0 {
		path.Earlier = &client.EarlierItems{Count: found.Earlier.Count, Chain: slices.Clone(found.Earlier.Chain[:])}
	}
	for _, item := range found.Items {
		path.Items = append(path.Items, itemOf(item))
	}
	p.proof.Logs[i].Keys = append(p.proof.Logs[i].Keys, path)
	switch {
	case len(found.Items) == 0:
		return nil
	case name.Space == vindex.Issuer:
		return p.addIssuer(ctx, name.Text, found.Items)
	case name.Space == vindex.Artifact:
		return p.addAssertions(ctx, i, found)
	}
	p.dated = true
	for _, item := range found.Items {
		if _, err := p.addRecord(ctx, item, maxBodyBytes); err != nil {
			return err
		}
	}
	return nil
}

func itemOf(item vindex.Item) client.IndexItem {
	return client.IndexItem{Index: item.Index, Kind: item.Kind, Record: hex.EncodeToString(item.Record[:])}
}

// addAssertions adds the assertions that a log has about the file. Under a filter, strangers' assertions
// only show that they are not the issuers'. If they cannot all be shown, selections take their place.
func (p *prover) addAssertions(ctx context.Context, i int, found vindex.Proof) error {
	room := maxBodyBytes
	if p.query.filtered() {
		room = maxBodyBytes / 2 // the rest is for revocations
		if len(p.logs[i].issuers) == 0 {
			room /= 2 // and the logs of the issuers' homes must not be crowded out
		}
	}
	selected, err := p.addSelections(ctx, i)
	if err != nil {
		return err
	}
	whole := found.Earlier.Count == 0 || selected > 0 && found.Items[0].Index <= selected
	for _, item := range found.Items {
		limit := room
		if item.Index < selected {
			limit = 0
		}
		shown, err := p.addAssertion(ctx, item, limit)
		if err != nil {
			return err
		}
		whole = whole && (shown || item.Index < selected)
	}
	if !whole && p.query.filtered() {
		for _, issuer := range p.logs[i].issuers {
			p.wanted = append(p.wanted, question{p.logs[i].name, p.query.Artifact, issuer})
		}
	}
	return nil
}

// addSelections adds the selections that the node has for a log, with their assertions, if it has one
// for each of the log's issuers. It returns the number of entries that they all cover.
func (p *prover) addSelections(ctx context.Context, i int) (size uint64, err error) {
	l, indexed := &p.logs[i], &p.proof.Logs[i]
	if !p.query.filtered() || len(l.issuers) == 0 {
		return 0, nil
	}
	var selections []*vindex.Selection
	for _, issuer := range l.issuers {
		known, _ := p.selections.Get(question{l.name, p.query.Artifact, issuer})
		if known.selection == nil {
			return 0, nil
		}
		selections = append(selections, known.selection)
	}
	size = l.head.Size
	for _, selection := range selections {
		size = min(size, selection.Size)
		indexed.Selections = append(indexed.Selections, string(selection.Note))
		for _, item := range selection.Items {
			if _, err := p.addAssertion(ctx, item, maxBodyBytes); err != nil {
				return 0, err
			}
			if item.Index < l.head.Size {
				indexed.Unfiled = append(indexed.Unfiled, itemOf(item))
			}
		}
	}
	return size, nil
}

// addAssertion adds an assertion, and the names that it leads to. It reports whether the proof has its body.
func (p *prover) addAssertion(ctx context.Context, item vindex.Item, room int) (shown bool, err error) {
	held, err := p.addRecord(ctx, item, room)
	if err != nil || held == nil {
		return p.shows(item.Record), err
	}
	id := protocol.AssertionID(held.IDHash)
	if slices.Contains(p.names, vindex.Name{Space: vindex.Assertion, Text: id}) {
		return true, nil // the answer has named its issuer, which saves parsing the record
	}
	if assertion, err := protocol.ParseAssertion(held.Raw); err == nil {
		issuer := vindex.Name{Space: vindex.Issuer, Text: assertion.Payload.IssuerID}
		if !p.query.filtered() || slices.Contains(p.names, issuer) {
			p.add(vindex.Assertion, id)
			p.add(issuer.Space, issuer.Text)
		}
	}
	return true, nil
}
