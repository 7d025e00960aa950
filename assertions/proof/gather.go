package proof

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// inquiry derives the statements about a file from the reader's question. It never sees the node's answer,
// and reaches the proof only through the store.
type inquiry struct {
	options LookupOptions
	store   *evidence.Store
	dns     *resolver
	chosen  []*evidence.Log        // of the nodes that the reader has named, or else of all, if there is no filter
	traced  map[[2]string]*dossier // by the present ID and the asked domain
	issuers map[string]*dossier    // those that the verdict rests on, by each of their IDs
	// unexplained means that the asked domain has a token whose issuer the proof does not show.
	unexplained bool
	report
}

func newInquiry(index *client.IndexProof, o LookupOptions) *inquiry {
	o.Network = cmp.Or(o.Network, protocol.Production)
	o.Filter.Domain = strings.ToLower(o.Filter.Domain)
	o.Filter.Issuer = strings.ToLower(o.Filter.Issuer)
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	q := &inquiry{options: o, traced: map[[2]string]*dossier{}, issuers: map[string]*dossier{}}
	q.report = report{network: o.Network, optional: map[string]bool{}}
	reader := evidence.Reader{
		Keys: withExpiries(o.Keys, o.Domains), Network: o.Network, Now: o.Now, MaxAge: cmp.Or(o.MaxAge, DefaultMaxAge),
	}
	q.store = evidence.NewStore(cmp.Or(index, new(client.IndexProof)), reader, &q.gaps)
	q.dns = &resolver{
		options: &q.options, meant: lookalike.Meant(o.Filter.Domain), now: o.Now, store: q.store,
		known: map[string]publication{},
	}
	return q
}

func (q *inquiry) filtered() bool { return q.options.Filter != client.Filter{} }

// gather returns the assertions that the logs have about a file, if the question is about them.
func (q *inquiry) gather(hash string) (statements []*statement) {
	q.chooseLogs()
	if q.filtered() {
		for _, d := range q.selectIssuers() {
			for _, r := range d.homes {
				statements = append(statements, q.statementsAt(d, r, hash)...)
			}
		}
	} else {
		for _, log := range slices.Clone(q.logs) {
			statements = append(statements, q.statementsIn(log, hash)...)
		}
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(statements, func(s *statement) bool {
		repeated := seen[s.ID()]
		seen[s.ID()] = true
		return repeated
	})
}

// chooseLogs makes the verdict rest on the logs of the nodes that the reader has named. A reader who has
// named neither nodes nor issuers leaves the choice to the answering node.
func (q *inquiry) chooseLogs() {
	nodes := q.options.Nodes
	nodeChooses := len(nodes) == 0 && !q.filtered()
	if nodeChooses {
		nodes = q.store.SuggestedNodes()
	}
	for _, node := range nodes {
		q.chosen = append(q.chosen, q.store.Logs(strings.ToLower(node), evidence.Departure{})...)
	}
	for _, log := range q.chosen {
		if nodeChooses && log.Optional {
			log = q.asFormerHome(log)
			q.optional[log.Origin] = !log.Closed
		}
		q.logs = append(q.logs, log)
		q.gaps = append(q.gaps, log.Gaps...)
	}
}

// asFormerHome returns a log that has a gap as it is proved for an issuer that has left it, if there is one.
func (q *inquiry) asFormerHome(log *evidence.Log) *evidence.Log {
	if log.Gaps == nil {
		return log
	}
	for _, id := range q.store.SuggestedLeavers(log.Node) {
		if r := q.resolve(id, "").home(id); r != nil {
			for _, former := range r.logs {
				if former.Origin == log.Origin && former.Closed {
					return former
				}
			}
		}
	}
	return log
}

// selectIssuers returns the issuers that the filter stands for.
func (q *inquiry) selectIssuers() (selected []*dossier) {
	add := func(d *dossier) {
		if d != nil && !slices.Contains(selected, d) {
			selected = append(selected, d)
		}
	}
	if id := q.options.Filter.Issuer; id != "" {
		add(q.relyOn(id, ""))
		return selected
	}
	domain, tokens := q.options.Filter.Domain, tokensIn(q.options.Tokens)
	if len(tokens) == 0 {
		q.gaps.Add(evidence.Gap{}, "%s names no issuer in its DNS, so there is no log to prove anything from.", domain)
	}
	for _, token := range tokens {
		at := slices.IndexFunc(q.dns.meant, func(meant string) bool { return q.store.Holder(meant, token) != "" })
		if at < 0 {
			q.unexplained = true
			q.gaps.Add(evidence.Gap{}, "%s publishes %s, but the node shows no issuer with that token. Either the node "+
				"leaves the issuer out, or the domain should remove a token that it no longer uses.", domain, token)
			continue
		}
		add(q.relyOn(q.store.Holder(q.dns.meant[at], token), q.dns.meant[at]))
	}
	return selected
}

// relyOn makes the verdict rest on the homes of the issuer with an ID, and returns its dossier. The result
// is nil if the ID's home is unknown.
func (q *inquiry) relyOn(id, asked string) *dossier {
	if q.store.Home(id) == "" {
		q.gaps.Add(evidence.Gap{}, "The node shows no record of %s, so its home is unknown.", id)
		return nil
	}
	d := q.resolve(id, asked)
	if q.issuers[id] == d {
		return d
	}
	q.gaps = append(q.gaps, d.gaps...)
	for _, r := range d.homes {
		if other := q.issuers[r.id]; other != nil && other.homes[0].id != d.homes[0].id {
			q.gaps.Add(evidence.Gap{}, "The proof does not settle where %s has moved.", r.id)
		}
		q.issuers[r.id] = d
		q.logs = append(q.logs, r.logs...)
	}
	return d
}

// statementsAt returns what an issuer has said about a file at one of its homes.
func (q *inquiry) statementsAt(d *dossier, r *residence, hash string) (statements []*statement) {
	for _, log := range r.logs {
		for _, entry := range log.AssertionsBy(r.id, hash, &q.gaps) {
			if !r.covers(entry) {
				continue
			}
			if a := q.assertionAt(entry, hash); a != nil && a.Payload.IssuerID == r.id {
				statements = q.appendStatement(statements, d, entry, a)
			}
		}
	}
	return statements
}

// statementsIn returns what the issuers whose home writes a log have said about a file.
func (q *inquiry) statementsIn(log *evidence.Log, hash string) (statements []*statement) {
	for _, entry := range log.List(vindex.Artifact, hash, &q.gaps) {
		q.require(log)
		a := q.assertionAt(entry, hash)
		if a == nil || cmp.Or(q.store.Home(a.Payload.IssuerID), log.Node) != log.Node {
			continue
		}
		if d := q.relyOn(a.Payload.IssuerID, ""); d != nil {
			q.require(d.homes[0].logs...) // only the present home can show that the statement still stands
			statements = q.appendStatement(statements, d, entry, a)
		}
	}
	return statements
}

func (q *inquiry) assertionAt(entry evidence.Entry, hash string) *protocol.Assertion {
	a, valid := entry.Require("an assertion about this file", &q.gaps).(*protocol.Assertion)
	if !valid || hex.EncodeToString(a.Payload.Artifact[:]) != hash {
		return nil
	}
	return a
}

// appendStatement verifies an assertion in its home's log, and appends it if the question is about it.
func (q *inquiry) appendStatement(
	statements []*statement, d *dossier, entry evidence.Entry, a *protocol.Assertion,
) []*statement {
	id, log := a.Payload.IssuerID, entry.Log
	if !d.signed(id, a.KeyFingerprint, a.Signed, a.Signature()) {
		q.gaps.Add(evidence.Gap{Origin: log.Origin, Record: hashOf(a)},
			"Entry %d of %s is not signed by a key that the proof shows for %s.", entry.Index, log.Origin, id)
		return statements
	}
	d.identify()
	if d.silent {
		q.gaps.Add(evidence.Gap{Origin: log.Origin}, "The domain of %s could not be looked up, so its keys are not known.", id)
	}
	s := &statement{
		Assertion: a, by: d, asked: d.asked, afterMove: !d.home(id).covers(entry),
		at: Logged{Origin: log.Origin, Index: entry.Index, Size: log.Size, At: log.TimeOf(a)},
	}
	s.held = d.home(id).tenureAt(s)
	if s.asked != "" && s.held.certain && d.hasLeftFor(s.held.domain) {
		return statements
	}
	s.revocations = q.revocationsOf(a, d)
	s.attribute()
	return append(statements, s)
}

func hashOf(record protocol.Record) string {
	hash := record.RecordHash()
	return hex.EncodeToString(hash[:])
}

// revocationsOf returns the revocations of an assertion that its issuer's keys have signed: those in the
// homes' logs, and the direct ones that are in the reader's other logs or have a published key.
func (q *inquiry) revocationsOf(a *protocol.Assertion, d *dossier) (found []revocation) {
	id := a.ID()
	var entries []evidence.Entry
	add := func(logs []*evidence.Log, counts func(evidence.Entry) bool) {
		for _, log := range logs {
			for _, entry := range log.List(vindex.Assertion, id, &q.gaps) {
				if entry.Kind != protocol.KindAssertion && counts(entry) {
					entries = append(entries, entry)
				}
			}
		}
	}
	for _, r := range slices.Backward(d.homes) {
		add(r.logs, r.covers)
	}
	add(q.chosen, func(entry evidence.Entry) bool { return entry.Kind == protocol.KindDirectRevocation })
	var records []protocol.Record
	for _, entry := range entries {
		records = append(records, entry.Require("a revocation of "+id, &q.gaps))
	}
	for _, record := range append(records, d.publishedWithdrawals()...) {
		r, _ := record.(*protocol.Revocation)
		if direct, ok := record.(*protocol.DirectRevocation); ok {
			r = &direct.Revocation
		}
		if r != nil && r.AssertionID == id && d.signed(r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature()) {
			found = append(found, revocation{r, d.loggedAt(record), record.Kind() == protocol.KindDirectRevocation})
		}
	}
	return found
}

// publishedWithdrawals returns the direct revocations by the keys that the domain publishes today. They
// need no log, so an issuer can withdraw a statement while its home is down.
func (d *dossier) publishedWithdrawals() (records []protocol.Record) {
	for _, key := range d.domain.keys {
		if d.domain.hasKey(key.Fingerprint) {
			for _, withdrawal := range d.dns.store.DeclaredByDomain(key.Public).Withdrawals {
				records = append(records, withdrawal)
			}
		}
	}
	return records
}
