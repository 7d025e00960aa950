package anchors

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// maxOfEndorser bounds the declarations of one kind by one key that are accepted from clients, and
// read. ES256 signatures differ each time, so the same declaration can be logged more than once.
const maxOfEndorser = 4 * protocol.MaxIssuerKeys

// Kinds returns the kinds of declarations with which an issuer's key passes its authority on.
func Kinds() []protocol.Kind {
	return []protocol.Kind{protocol.KindEndorsement, protocol.KindPredecessor, protocol.KindDomainChange}
}

// delegation is what those kinds have in common.
type delegation struct {
	issuer, signer string
	about          string // the key that it concerns, which is the signer for a change of domain
	text           []byte // what is signed
	signedBy       func(*protocol.IssuerKey) bool
}

// delegationOf returns the zero value for a declaration of another kind.
func delegationOf(record protocol.Declaration) delegation {
	switch d := record.(type) {
	case *protocol.Endorsement:
		text := protocol.EndorsementText(d.IssuerID, d.Endorsed)
		return delegation{d.IssuerID, d.KeyFingerprint, d.Endorsed, text, d.SignedBy}
	case *protocol.Predecessor:
		return delegation{d.IssuerID, d.KeyFingerprint, d.Previous, d.Text(), d.SignedBy}
	case *protocol.DomainChange:
		return delegation{d.IssuerID, d.KeyFingerprint, d.KeyFingerprint, d.Text(), d.SignedBy}
	}
	return delegation{}
}

// Rule returns the rule for all of [Kinds]. Any node accepts them, so that a home cannot withhold one.
func (r *Registry) Rule() declaration.Rule {
	return declaration.Rule{Public: true, Check: r.check, Learned: r.learned}
}

// check verifies a declaration. A mirror keeps every genuine one, because what it knows of DNS
// differs from node to node and can change; the declaration has no effect while its key is not
// anchored. A submission needs a domain behind it, so that strangers cannot add to the log.
func (r *Registry) check(ctx context.Context, c declaration.Candidate) error {
	d := delegationOf(c.Record)
	record, _, err := r.o.Store.Issuer(ctx, d.issuer)
	if errors.Is(err, store.ErrNotFound) {
		return &declaration.Wait{For: d.issuer, Reason: "this node does not know the issuer"}
	}
	if err != nil {
		return err
	}
	signer, listed := record.Key(d.signer)
	about, alsoListed := record.Key(d.about)
	switch kind := c.Record.Kind(); {
	case !listed || !alsoListed:
		return &declaration.Wait{For: d.issuer, Reason: "the issuer's record does not list both keys"}
	case !d.signedBy(signer):
		return &protocol.Error{
			Code: protocol.InvalidSignature, Message: "the signature of the " + string(kind) + " does not verify",
			Hint: "sign the text " + string(d.text),
		}
	case !c.Submitted:
		return nil
	case kind == protocol.KindEndorsement && (!signer.RevokedAt.IsZero() || !about.RevokedAt.IsZero()):
		return &protocol.Error{
			Code: protocol.KeyExpired, Message: "one of the two keys is revoked",
			Hint: "use keys that are not revoked; `mir issuer key vouch` vouches for the past of a revoked key",
		}
	case !signer.RevokedAt.IsZero():
		return &protocol.Error{
			Code: protocol.KeyExpired, Message: "the signing key is revoked", Hint: "use a key that is not revoked",
		}
	}
	return r.checkSubmitted(ctx, c.Record, record)
}

// checkSubmitted checks that a genuine declaration would have an effect, and that there is room for it.
func (r *Registry) checkSubmitted(ctx context.Context, submitted protocol.Declaration, record *protocol.Issuer) error {
	signer := delegationOf(submitted).signer
	held, err := r.declaredBy(ctx, submitted.Kind(), record.ID, signer)
	if err != nil {
		return err
	}
	if len(held) >= maxOfEndorser {
		return invalid("sign with another key", "this key has signed too many records of this kind")
	}
	switch d := submitted.(type) {
	case *protocol.Predecessor:
		return r.checkPredecessor(d, record)
	case *protocol.DomainChange:
		return r.checkChange(d, record)
	}
	switch set := r.Of(record.ID); {
	case !set.anchorsNow(signer):
		return notAnchored("endorsing", record.Domain)
	case len(set.facts.Endorsements) >= maxEndorsements:
		return invalid("publish the key in the issuer's domain instead", "the issuer has too many endorsements")
	}
	return nil
}

func notAnchored(role, domain string) error {
	return &protocol.Error{
		Code: protocol.KeyNotFound, Message: "the " + role + " key is not anchored, as far as this node has seen",
		Hint: "sign with a key that the issuer's domain publishes at _mir-key." + cmp.Or(domain, "DOMAIN") +
			", or with one that such a key has endorsed",
	}
}

func invalid(hint, message string) error {
	return &protocol.Error{Code: protocol.InvalidSchema, Message: message, Hint: hint}
}

// anchorsNow reports whether any of the issuer's domains vouches for a key.
func (s *Set) anchorsNow(key string) bool {
	return slices.ContainsFunc(s.Domains(), func(domain string) bool {
		return s.Anchor(domain, Signature{Key: key, Logged: FromNowOn}).Anchored()
	})
}

// learned gives a declaration its effect at once, so that an endorsed key's next signature is
// anchored. A job then corrects its time to that of its logging.
func (r *Registry) learned(record protocol.Declaration) {
	d := delegationOf(record)
	anchored := r.Of(d.issuer).anchorsNow(d.signer)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sets[d.issuer] == nil {
		return // it is read when a domain publishes one of the issuer's keys
	}
	if anchored {
		r.change(d.issuer, func(f *facts) { f.add(record, r.o.Now().UnixMilli()) })
	}
	r.unread.Add(d.issuer)
}

// add adds a verified declaration, if there is room for it.
func (f *facts) add(record protocol.Declaration, logged int64) {
	switch d := record.(type) {
	case *protocol.Endorsement:
		f.endorse(d, logged)
	case *protocol.Predecessor:
		if len(f.Predecessors) < maxPredecessors {
			keys := endorsement{By: d.KeyFingerprint, Key: d.Previous, Logged: logged}
			f.Predecessors = append(f.Predecessors, predecessor{keys, d.Until.UnixMilli()})
		}
	case *protocol.DomainChange:
		if len(f.Changes) < maxChanges {
			f.Changes = append(f.Changes, domainChange{By: d.KeyFingerprint, From: d.From, To: d.To, Logged: logged})
		}
	}
}

// endorse adds an endorsement. Of several by the same two keys, the first that was logged counts.
func (f *facts) endorse(e *protocol.Endorsement, logged int64) {
	i := slices.IndexFunc(f.Endorsements, func(held endorsement) bool {
		return held.By == e.KeyFingerprint && held.Key == e.Endorsed
	})
	if i >= 0 {
		f.Endorsements[i].Logged = min(logged, f.Endorsements[i].Logged)
	} else if len(f.Endorsements) < maxEndorsements {
		f.Endorsements = append(f.Endorsements, endorsement{By: e.KeyFingerprint, Key: e.Endorsed, Logged: logged})
	}
}

func (r *Registry) declaredBy(
	ctx context.Context, kind protocol.Kind, issuer, key string,
) ([]store.LoggedDeclaration, error) {
	return r.o.Store.Declarations(ctx, kind, protocol.EndorserTerm(issuer, key), 0, maxOfEndorser)
}

// readEndorsements reads the declarations that start from published keys, oldest domain first. So
// those among a home's own keys take no room from the issuer's.
func (r *Registry) readEndorsements(ctx context.Context, issuer string) error {
	var found facts
	visited := map[string]bool{}
	for _, p := range r.Of(issuer).facts.Domains {
		for keys := slices.Sorted(maps.Keys(p.Keys)); len(keys) > 0; keys = keys[1:] {
			if visited[keys[0]] {
				continue
			}
			visited[keys[0]] = true
			for _, kind := range Kinds() {
				held, err := r.declaredBy(ctx, kind, issuer, keys[0])
				if err != nil {
					return err
				}
				for _, d := range held {
					found.add(d.Declaration, r.firstLogged(&d))
					keys = append(keys, delegationOf(d.Declaration).about)
				}
			}
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unread.Has(issuer) { // otherwise one has arrived meanwhile, and all are read again
		r.change(issuer, func(f *facts) {
			f.Endorsements = found.Endorsements
			f.Predecessors = found.Predecessors
			f.Changes = found.Changes
		})
	}
	return nil
}

// firstLogged returns when a declaration was first logged anywhere, in Unix milliseconds.
func (r *Registry) firstLogged(d *store.LoggedDeclaration) int64 {
	latest := d.IngestedAt.Add(protocol.ClockSkew) // a slow clock must not make this node differ from the others
	return keyend.Earliest(latest, r.o.Times.FirstLogged(d.Positions)).UnixMilli()
}
