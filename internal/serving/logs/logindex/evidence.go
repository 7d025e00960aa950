package logindex

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// This file adds the records to a proof, with all else that a reader needs to tell whose they are.

const (
	// maxEndorsements bounds the declarations of one kind by one issuer's keys in a proof.
	maxEndorsements = 128
	// maxNotices bounds the declarations of one kind about one key.
	maxNotices = 16
	// maxParsedIssuers bounds the issuers' records that are kept in parsed form.
	maxParsedIssuers = 2048
)

// addRecord adds an item's record, with its body if the node shows that and the proof's bodies take less
// than room bytes. It returns the record if this call has added the body, and otherwise nil.
func (p *prover) addRecord(ctx context.Context, item vindex.Item, room int) (held *store.Record, err error) {
	at, listed := p.records[item.Record]
	if !listed {
		at = len(p.proof.Records)
		p.records[item.Record] = at
		p.proof.Records = append(p.proof.Records,
			client.Record{Hash: hex.EncodeToString(item.Record[:]), Kind: item.Kind, Missing: true})
	}
	// A record that had no room in a stranger's log gets another chance in its home's.
	record := &p.proof.Records[at]
	if !record.Missing || p.bytes >= room {
		return nil, nil
	}
	if held, record.Withheld, err = p.read(ctx, item); held != nil {
		record.Kind, record.Body, record.Missing = held.Kind, string(held.Raw), false
		p.bytes += len(held.Raw)
		if held.Kind == protocol.KindAssertion {
			p.assertions++
		}
	}
	return held, err
}

// shows reports whether the proof has the body of a record.
func (p *prover) shows(record vindex.Hash) bool {
	at, listed := p.records[record]
	return listed && !p.proof.Records[at].Missing
}

// read returns an item's record if the node has accepted it and shows it, and otherwise nil.
func (p *prover) read(ctx context.Context, item vindex.Item) (*store.Record, *client.Withheld, error) {
	held, err := p.o.Store.Record(ctx, item.Record)
	_, erased := errors.AsType[*store.ErasedError](err)
	if erased || errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) || err == nil && held.Kind != item.Kind {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	if p.o.Withheld != nil {
		if notice := p.o.Withheld(held.Kind, held.Raw); notice != nil {
			return nil, notice, nil
		}
	}
	return &held, nil, nil
}

// addIssuer adds what a log has about an issuer: its moves, the revocations of its keys, and its latest record.
func (p *prover) addIssuer(ctx context.Context, id string, items []vindex.Item) error {
	var records []vindex.Item
	for _, item := range items {
		if item.Kind == protocol.KindIssuer {
			records = append(records, item)
			continue
		}
		held, err := p.addRecord(ctx, item, maxBodyBytes)
		if err != nil {
			return err
		}
		p.dated = true
		if item.Kind != protocol.KindMove {
			continue
		}
		p.moved = append(p.moved, id)
		if held != nil {
			for _, name := range vindex.NamesOf(item.Kind, held.Raw) {
				p.add(name.Space, name.Text)
			}
		}
	}
	if len(records) == 0 {
		return nil
	}
	held, err := p.addRecord(ctx, records[len(records)-1], maxBodyBytes)
	if err != nil || held == nil {
		return err
	}
	latest, err := p.parseIssuer(held)
	if err != nil {
		return err
	}
	for j := range p.logs {
		if l := &p.logs[j]; l.origin.Domain == latest.Home && !slices.Contains(l.issuers, id) {
			l.issuers = append(l.issuers, id)
		}
	}
	for _, key := range latest.Keys {
		p.dated = p.dated || !key.RevokedAt.IsZero()
	}
	p.histories = append(p.histories, history{records: records, latest: latest})
	return p.addEvidence(ctx, latest)
}

// parseIssuer caches its results, because every proof about an issuer needs the same few records.
func (s *Service) parseIssuer(held *store.Record) (*protocol.Issuer, error) {
	if record, known := s.issuers.Get(held.RecordHash); known {
		return record, nil
	}
	record, err := protocol.ParseIssuer(held.Raw)
	if err == nil {
		s.issuers.Add(held.RecordHash, record)
	}
	return record, err
}

// Evidence returns the records about an issuer's keys that the index does not file: what they have
// declared, the revocations and compromise notices that name them, and the links that make such a notice
// count. The errors are those of the store. A nil Service has none.
func (s *Service) Evidence(ctx context.Context, issuer *protocol.Issuer) ([]store.LoggedDeclaration, error) {
	if s == nil {
		return nil, nil
	}
	queries := make([]store.DeclarationQuery, 0, 8) // enough for most issuers
	for _, kind := range anchors.Kinds() {
		if len(issuer.Keys) > 1 || kind == protocol.KindDomainChange {
			queries = append(queries, store.DeclarationQuery{Kind: kind, Term: issuer.ID, Limit: maxEndorsements})
		}
	}
	for _, key := range issuer.Keys {
		if key.Algorithm != protocol.Ed25519 { // a domain cannot publish it
			continue
		}
		for _, kind := range []protocol.Kind{protocol.KindKeyRevocation, protocol.KindKeyCompromise} {
			queries = append(queries, store.DeclarationQuery{Kind: kind, Term: key.Fingerprint, Limit: maxNotices})
		}
	}
	evidence, err := s.o.Store.DeclarationsOf(ctx, queries)
	if queries = linksFor(evidence); err != nil || len(queries) == 0 {
		return evidence, err
	}
	links, err := s.o.Store.DeclarationsOf(ctx, queries)
	for _, link := range links {
		if !slices.ContainsFunc(evidence, func(e store.LoggedDeclaration) bool { return e.RecordHash() == link.RecordHash() }) {
			evidence = append(evidence, link)
		}
	}
	return evidence, err
}

// linksFor returns the queries for the links of the keys that compromise notices name. That covers a
// chain of two links from a stolen key to the notice's signer.
func linksFor(evidence []store.LoggedDeclaration) (queries []store.DeclarationQuery) {
	for _, e := range evidence {
		notice, isNotice := e.Declaration.(*protocol.KeyCompromise)
		if !isNotice {
			continue
		}
		_, signer := notice.Signer()
		for _, key := range []string{notice.Compromised, signer} {
			query := store.DeclarationQuery{Kind: protocol.KindKeySuccession, Term: key, Limit: maxNotices}
			if !slices.Contains(queries, query) {
				queries = append(queries, query)
			}
		}
	}
	return queries
}

func (p *prover) addEvidence(ctx context.Context, issuer *protocol.Issuer) error {
	evidence, err := p.Evidence(ctx, issuer)
	if err != nil {
		return err
	}
	for _, e := range evidence {
		item := vindex.Item{Kind: e.Kind(), Record: e.RecordHash()}
		held, err := p.addRecord(ctx, item, maxBodyBytes)
		if err != nil {
			return err
		}
		p.dated = true
		if held == nil || !slices.Contains(datedKinds, item.Kind) {
			continue
		}
		for i, l := range p.logs {
			if at, logged := positionIn(e.Positions, l.name); logged && l.proved && at.Index < l.head.Size {
				item.Index = at.Index
				p.proof.Logs[i].Unfiled = append(p.proof.Logs[i].Unfiled, itemOf(item))
			}
		}
	}
	return nil
}

// datedKinds are the kinds whose effect depends on when they were logged.
var datedKinds = []protocol.Kind{
	protocol.KindAssertion, protocol.KindRevocation, protocol.KindDirectRevocation, protocol.KindEndorsement,
	protocol.KindPredecessor, protocol.KindDomainChange, protocol.KindMove, protocol.KindKeyCompromise,
}

// addTimes proves when the logs took the records that the issuers and their domains have signed.
func (p *prover) addTimes(ctx context.Context) error {
	for i := range p.logs {
		indexed := &p.proof.Logs[i]
		lists := [][]client.IndexItem{indexed.Unfiled}
		for _, key := range indexed.Keys {
			lists = append(lists, key.Items)
		}
		for _, items := range lists {
			for n := range items {
				if err := p.addTime(ctx, p.logs[i].log, &items[n]); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (p *prover) addTime(ctx context.Context, l *log, item *client.IndexItem) error {
	record, _ := hex.DecodeString(item.Record) // itemOf has encoded it
	if !slices.Contains(datedKinds, item.Kind) || !p.shows(vindex.Hash(record)) {
		return nil
	}
	head := translog.Checkpoint{Origin: l.name, Size: l.head.Size, Root: l.head.LogRoot}
	entry, receipt, err := p.o.Store.ProveEntry(ctx, head, item.Index)
	if err != nil {
		return err
	}
	item.Logged = &client.ItemTime{At: entry.IngestedAt}
	for _, hash := range receipt.Proof {
		item.Logged.Path = append(item.Logged.Path, hash[:]...)
	}
	return nil
}
