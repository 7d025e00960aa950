package feed

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
	"mirnode/store"
)

// This file follows the revocations of assertions, wherever they were logged.

// revocation reports a revocation, whether or not it ends the assertion. seq is its place in the store.
func (c *change) revocation(r *protocol.Revocation, seq uint64) error {
	data := client.FeedData{AssertionID: r.AssertionID, Fingerprint: r.KeyFingerprint}
	a, err := c.touch(r.AssertionHash())
	if err != nil {
		return err
	}
	if a != nil {
		data.Type, data.Artifact = string(a.Type), hex.EncodeToString(a.Artifact[:])
		if repeated, err := c.repeats(r, a, seq); repeated || err != nil {
			return err
		}
	}
	alert := Alert{Type: client.FeedAssertionRevoked, Data: data}
	if c.watch(r.IssuerID).Sequence > 0 {
		alert.Subject, alert.Text = wordWithdrawal(r, a)
		alert.Text += c.f.whereStatementIs(r.IssuerID, r.AssertionID)
		alert.Advice = revocationAdvice
	}
	c.announce(r.IssuerID, alert)
	return nil
}

// wordWithdrawal says who has withdrawn or replaced an assertion, which is nil if it is gone.
func wordWithdrawal(r *protocol.Revocation, a *store.AssertionState) (subject, text string) {
	subject, verb := "One of your statements was withdrawn", "withdrew"
	if r.Action == protocol.ActionSupersede {
		subject, verb = "One of your statements was replaced", "replaced"
	}
	text = fmt.Sprintf("The %s %s %s.\n", keyOf(r.KeyFingerprint), verb, describeStatement(a))
	if a != nil && a.Revocation == nil {
		text += "Readers still see the statement, because that key does not count as yours.\n"
	}
	return subject, text
}

// describeStatement says what an assertion has stated, and when. It uses only what is public, so
// the team's name for the file stays out of emails. The assertion is nil if it is gone.
func describeStatement(a *store.AssertionState) string {
	if a == nil {
		return "one of your statements"
	}
	file := cmp.Or(nameOfFile(a), "a file")
	statement := "your statement about " + file
	switch protocol.AssertionType(a.Type) {
	case protocol.IssuedBy:
		statement = "your statement that you created or published " + file
	case protocol.NotIssuedBy:
		statement = "your denial of " + file
	case protocol.Dispute:
		statement = "your dispute of a statement about " + file
	default:
	}
	if signed, err := protocol.ParseAssertion(a.Raw); err == nil {
		if said := cmp.Or(signed.Payload.Scope, signed.Payload.Context); said != "" {
			statement += ` ("` + untrusted.Printable(said, maxMailedName) + `")`
		}
	}
	return statement + ", which was signed on " + a.HomeIngestedAt.Format(mailTime)
}

func (f *Feed) whereStatementIs(issuer, id string) string {
	return f.checkAt("/assertion", issuer, "&id="+id, "mir assertion get "+id)
}

// touch has an assertion's file assessed again. It returns the assertion, or nil if it is gone or damaged.
func (c *change) touch(id [32]byte) (*store.AssertionState, error) {
	a, err := c.f.o.Store.Assertion(c.f.ctx, id)
	if err != nil {
		return nil, unlessLost(err)
	}
	c.touched[a.Artifact] = true
	return &a, nil
}

// repeats reports whether the store had a revocation in its other form first. A home repeats a direct
// revocation in the usual form, and one signature must cause one alert.
func (c *change) repeats(r *protocol.Revocation, a *store.AssertionState, seq uint64) (bool, error) {
	direct, err := protocol.NewDirectRevocation(r, string(a.Issuer))
	if err != nil {
		return false, nil //nolint:nilerr // such a revocation has no direct form
	}
	forms := [][32]byte{direct.RecordHash()}
	if usual := a.RevocationBy(r.KeyFingerprint); usual != nil {
		if same, err := protocol.ParseRevocation(usual.Raw); err == nil && bytes.Equal(same.Signed, r.Signed) {
			forms = append(forms, usual.RecordHash)
		}
	}
	for _, hash := range forms {
		held, err := c.f.o.Store.Record(c.f.ctx, hash)
		if err == nil && held.Seq < seq {
			return true, nil
		}
		if unlessLost(err) != nil {
			return false, err
		}
	}
	return false, nil
}

// theft assesses the files again whose assertions a stolen key has revoked, because those may stand again.
func (c *change) theft(notice *protocol.KeyCompromise) error {
	for _, issuer := range c.f.domains[notice.Domain] {
		revoked, _, err := c.f.RevokedBy(c.f.ctx, issuer, map[string]time.Time{notice.Compromised: notice.Since})
		if err != nil {
			return err
		}
		for _, id := range revoked {
			hash, _ := protocol.ParseAssertionID(id) // it is from a parsed record
			if _, err := c.touch(hash); err != nil {
				return err
			}
		}
	}
	return nil
}

// unlessLost returns an error of the store, unless it only says that one record is gone or damaged.
func unlessLost(err error) error {
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return nil
	}
	return err
}
