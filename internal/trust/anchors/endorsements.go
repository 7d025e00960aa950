package anchors

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"mirnode/internal/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// maxOfEndorser bounds the endorsements by one key that are accepted from clients, and read. ES256
// signatures differ each time, so the same endorsement can be logged more than once.
const maxOfEndorser = 4 * protocol.MaxIssuerKeys

// Rule returns the rule for endorsements. Any node accepts them, so that a home cannot withhold one.
func (r *Registry) Rule() declaration.Rule {
	return declaration.Rule{Public: true, Check: r.check, Learned: r.learned}
}

// check verifies an endorsement. A mirror keeps every genuine one, because what it knows of DNS
// differs from node to node and can change; the endorsement has no effect while its key is not
// anchored. A submission must have an effect, so that only a domain's keys can add to the log.
func (r *Registry) check(ctx context.Context, c declaration.Candidate) error {
	e, ok := c.Record.(*protocol.Endorsement)
	if !ok {
		return invalid("", "the record is not an endorsement")
	}
	record, _, err := r.o.Store.Issuer(ctx, e.IssuerID)
	if errors.Is(err, store.ErrNotFound) {
		return &declaration.Wait{For: e.IssuerID, Reason: "this node does not know the issuer"}
	}
	if err != nil {
		return err
	}
	endorser, listed := record.Key(e.KeyFingerprint)
	endorsed, alsoListed := record.Key(e.Endorsed)
	switch {
	case !listed || !alsoListed:
		return &declaration.Wait{For: e.IssuerID, Reason: "the issuer's record does not list both keys"}
	case !e.SignedBy(endorser):
		return &protocol.Error{
			Code: protocol.InvalidSignature, Message: "the signature of the endorsement does not verify",
			Hint: `sign "mir-key-endorsement:1:", the issuer's ID, a colon and the endorsed key's fingerprint`,
		}
	case !c.Submitted:
		return nil
	case !endorser.RevokedAt.IsZero() || !endorsed.RevokedAt.IsZero():
		return &protocol.Error{
			Code: protocol.KeyExpired, Message: "one of the two keys is revoked", Hint: "use keys that are not revoked",
		}
	}
	return r.checkEndorser(ctx, e, record.Domain)
}

// checkEndorser checks that a submitted endorsement would anchor its key.
func (r *Registry) checkEndorser(ctx context.Context, e *protocol.Endorsement, domain string) error {
	set := r.Of(e.IssuerID)
	if !set.anchorsNow(e.KeyFingerprint) {
		return &protocol.Error{
			Code: protocol.KeyNotFound, Message: "the endorsing key is not anchored, as far as this node has seen",
			Hint: "sign with a key that the issuer's domain publishes at _mir-key." + cmp.Or(domain, "DOMAIN") +
				", or with one that such a key has endorsed",
		}
	}
	held, err := r.endorsedBy(ctx, e.IssuerID, e.KeyFingerprint)
	if err == nil && (len(held) >= maxOfEndorser || len(set.facts.Endorsements) >= maxEndorsements) {
		return invalid("publish the key in the issuer's domain instead", "the issuer has too many endorsements")
	}
	return err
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

// learned gives an endorsement its effect at once, so that the endorsed key's next signature is
// anchored. A job then corrects its time to that of its logging.
func (r *Registry) learned(d protocol.Declaration) {
	e, ok := d.(*protocol.Endorsement)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !ok || r.sets[e.IssuerID] == nil {
		return // it is read when a domain publishes one of the issuer's keys
	}
	if r.sets[e.IssuerID].anchorsNow(e.KeyFingerprint) {
		r.change(e.IssuerID, func(f *facts) { f.endorse(e, r.o.Now().UnixMilli()) })
	}
	r.unread.Add(e.IssuerID)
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

func (r *Registry) endorsedBy(ctx context.Context, issuer, key string) ([]store.LoggedDeclaration, error) {
	return r.o.Store.Declarations(ctx, protocol.KindEndorsement, protocol.EndorserTerm(issuer, key), 0, maxOfEndorser)
}

// readEndorsements reads the endorsements that start from published keys, oldest domain first. So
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
			held, err := r.endorsedBy(ctx, issuer, keys[0])
			if err != nil {
				return err
			}
			for _, d := range held {
				if e, ok := d.Declaration.(*protocol.Endorsement); ok {
					found.endorse(e, r.firstLogged(&d))
					keys = append(keys, e.Endorsed)
				}
			}
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unread.Has(issuer) { // otherwise one has arrived meanwhile, and all are read again
		r.change(issuer, func(f *facts) { f.Endorsements = found.Endorsements })
	}
	return nil
}

// firstLogged returns when a declaration was first logged anywhere, in Unix milliseconds.
func (r *Registry) firstLogged(d *store.LoggedDeclaration) int64 {
	first := d.IngestedAt.UnixMilli()
	for _, position := range d.Positions {
		first = min(first, r.o.LoggedAt(position).UnixMilli())
	}
	return first
}
