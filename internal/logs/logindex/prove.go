package logindex

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/store"
)

// The bounds of one proof. A log that does not fit is listed as too large, and a body that does not fit
// as missing. A request for a single log always has room for its paths.
const (
	maxNames     = 1024
	maxPaths     = 4096
	maxItems     = 8192
	maxBodyBytes = 1 << 20
)

// Query says what to prove. The proof also covers the assertions that any of the logs has about the
// artifact, their issuers, and the IDs that those issuers have moved to or from.
type Query struct {
	Artifact   string   // a SHA-256 in lower-case hex, or ""
	Assertions []string // by their IDs
	Issuers    []string // by their IDs
	Domain     string   // adds the issuers that hold it; may be ""
	Logs       []string // the origins to prove; none means all

	// Answer, unless it is nil, builds the answer that the proof accompanies, and returns the IDs of the
	// assertions and issuers that it shows. It is called once the heads are fixed, so the answer is never
	// older than its proof. It must not call the Service.
	Answer func() (assertions, issuers []string, err error)
}

// prover collects one proof.
type prover struct {
	*Service
	proof        *client.IndexProof
	trees        []*vindex.Tree // in the order of proof.Logs; nil for a log that is not proved
	names        []vindex.Name
	records      map[vindex.Hash]bool
	items, bytes int
}

// Prove returns, for each log, the proof of all that it has about the subject of a query. The errors
// are those of the store and of Query.Answer. A nil Service proves nothing.
func (s *Service) Prove(ctx context.Context, q Query) (*client.IndexProof, error) {
	logs, unknown := s.choose(ctx, q.Logs)
	p := prover{Service: s, records: map[vindex.Hash]bool{}, proof: &client.IndexProof{
		Logs: make([]client.IndexedLog, 0, len(logs)+len(unknown)), Records: []client.Record{},
	}}
	for _, l := range logs { // always in the order of their names, and a writer holds only one
		l.mu.RLock()
		defer l.mu.RUnlock()
		indexed, tree := client.IndexedLog{Origin: l.name, Unproved: s.unproved(l)}, (*vindex.Tree)(nil)
		if indexed.Unproved == "" {
			indexed.Head, indexed.Checks, tree = l.note, l.checks, l.tree
			indexed.Keys = make([]client.IndexKey, 0, 3) // as many as a file with one assertion needs
		}
		p.proof.Logs, p.trees = append(p.proof.Logs, indexed), append(p.trees, tree)
	}
	for _, origin := range unknown {
		p.proof.Logs = append(p.proof.Logs, client.IndexedLog{Origin: origin, Unproved: client.UnprovedNotHeld})
	}
	if err := p.begin(q); err != nil {
		return nil, err
	}
	for next := 0; next < len(p.names); next++ { // the records under one name add further names
		name := p.names[next]
		key := name.Key()
		for i := range p.trees {
			if err := p.prove(ctx, i, name, key); err != nil {
				return nil, err
			}
		}
		p.trim()
	}
	return p.proof, nil
}

// begin adds the names that the query and its answer have.
func (p *prover) begin(q Query) (err error) {
	var assertions, issuers []string
	if q.Answer != nil {
		if assertions, issuers, err = q.Answer(); err != nil {
			return err
		}
	}
	if q.Artifact != "" {
		p.add(vindex.Artifact, q.Artifact)
	}
	p.add(vindex.Assertion, q.Assertions...)
	p.add(vindex.Issuer, q.Issuers...)
	if q.Domain != "" && p.Service != nil && p.o.Holders != nil {
		p.add(vindex.Issuer, p.o.Holders(strings.ToLower(q.Domain))...)
	}
	p.add(vindex.Assertion, assertions...)
	p.add(vindex.Issuer, issuers...)
	return nil
}

func (p *prover) add(space vindex.Space, texts ...string) {
	for _, text := range texts {
		name := vindex.Name{Space: space, Text: text}
		if len(p.names) < maxNames && !slices.Contains(p.names, name) {
			p.names = append(p.names, name)
		}
	}
}

// trim gives up on the last logs while the paths of all names would not fit.
func (p *prover) trim() {
	paths := 0
	for i, tree := range p.trees {
		if tree == nil {
			continue
		}
		if paths += len(p.names); paths > maxPaths {
			p.giveUp(i)
		}
	}
}

func (p *prover) giveUp(i int) {
	p.trees[i] = nil
	p.proof.Logs[i] = client.IndexedLog{Origin: p.proof.Logs[i].Origin, Unproved: client.UnprovedTooLarge}
}

// prove adds the path of a name in one log, and the records that are filed under it.
func (p *prover) prove(ctx context.Context, i int, name vindex.Name, key vindex.Key) error {
	if p.trees[i] == nil {
		return nil
	}
	found := p.trees[i].Prove(key)
	if p.items+len(found.Items) > maxItems {
		p.giveUp(i)
		return nil
	}
	p.items += len(found.Items)
	path := client.IndexKey{Space: string(name.Space), Name: name.Text, Path: found.Path, Other: found.Other}
	if found.Earlier.Count > 0 {
		path.Earlier = &client.EarlierItems{Count: found.Earlier.Count, Chain: slices.Clone(found.Earlier.Chain[:])}
	}
	for n, item := range found.Items {
		hash := hex.EncodeToString(item.Record[:])
		path.Items = append(path.Items, client.IndexItem{Index: item.Index, Kind: item.Kind, Record: hash})
		replaced := item.Kind == protocol.KindIssuer && slices.ContainsFunc(found.Items[n+1:],
			func(later vindex.Item) bool { return later.Kind == protocol.KindIssuer })
		if replaced || p.records[item.Record] {
			continue
		}
		p.records[item.Record] = true
		record, err := p.record(ctx, name.Space, item)
		if err != nil {
			return err
		}
		record.Hash, record.Kind = hash, item.Kind
		p.proof.Records = append(p.proof.Records, record)
	}
	p.proof.Logs[i].Keys = append(p.proof.Logs[i].Keys, path)
	return nil
}

// record returns the body of an item if the node has accepted it and shows it, and adds the names that
// the body leads to.
func (p *prover) record(ctx context.Context, under vindex.Space, item vindex.Item) (client.Record, error) {
	missing := client.Record{Missing: true}
	if p.bytes >= maxBodyBytes {
		return missing, nil
	}
	held, err := p.o.Store.Record(ctx, item.Record)
	_, erased := errors.AsType[*store.ErasedError](err)
	if erased || errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) || err == nil && held.Kind != item.Kind {
		return missing, nil
	}
	if err != nil {
		return missing, err
	}
	if p.o.Withheld != nil {
		if missing.Withheld = p.o.Withheld(held.Kind, held.Raw); missing.Withheld != nil {
			return missing, nil
		}
	}
	p.bytes += len(held.Raw)
	switch {
	case item.Kind == protocol.KindMove:
		for _, name := range vindex.NamesOf(item.Kind, held.Raw) {
			p.add(name.Space, name.Text)
		}
	case under == vindex.Artifact:
		// The answer has usually shown it and named its issuer, which saves parsing the record.
		before := len(p.names)
		if p.add(vindex.Assertion, protocol.AssertionID(held.IDHash)); len(p.names) > before {
			if assertion, err := protocol.ParseAssertion(held.Raw); err == nil {
				p.add(vindex.Issuer, assertion.Payload.IssuerID)
			}
		}
	}
	return client.Record{Body: string(held.Raw)}, nil
}
