package proof

import (
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

const anyAge = time.Duration(1<<63 - 1)

// inquire returns an inquiry about the assertion's issuer, with all that a saved proof has about it. Its
// heads may be of any age, because the result says what time it is for.
func (c *check) inquire() *inquiry {
	v, o := &c.verified, &c.options
	q := newInquiry(o.Indexes[v.Assertion.ID()], LookupOptions{
		Keys: o.Keys, Domains: o.Domains, Network: v.Issuer.Network(), Filter: client.Filter{Issuer: v.Issuer.ID},
		MaxAge: anyAge,
	})
	for _, body := range o.Evidence {
		q.store.Add([]byte(body))
	}
	for _, record := range c.party.records {
		q.store.Add(record.Raw())
	}
	return q
}

// standing checks the answer about one assertion against Options.Indexes, in the logs of its issuer's homes.
func (c *check) standing() error {
	v := &c.verified
	if c.options.Indexes[v.Assertion.ID()] == nil || v.Revocation != nil {
		return nil
	}
	shown, err := c.bundle.assertion()
	if err != nil {
		return err
	}
	const contradiction = "the answer contradicts the proof from the index: %s"
	q := c.inquire()
	s := &statement{Assertion: v.Assertion, by: q.relyOn(v.Issuer.ID, ""), afterMove: v.AfterMove}
	if s.by.signed(v.Issuer.ID, s.KeyFingerprint, s.Signed, s.Signature()) {
		s.revocations = q.revocationsOf(v.Assertion, s.by)
		s.finding.Withdrawn = slices.ContainsFunc(s.timelyRevocations(), func(r revocation) bool {
			return !r.direct || !s.by.keyring.Barred(r.signature()) // a node need not show a thief's direct revocation
		})
		if hidden := s.hiddenBy(shown); hidden != "" {
			return fault(protocol.InvalidSchema, contradiction, hidden)
		}
	}
	result := q.conclude()
	if at := slices.IndexFunc(result.Findings, Finding.accuses); at >= 0 {
		return fault(protocol.InvalidSchema, contradiction, result.Findings[at].Text)
	}
	covered := slices.ContainsFunc(result.Logs, func(log LogVerdict) bool {
		return log.Origin == v.Logged.Origin && log.Size > v.Logged.Index
	})
	if result.Verdict != Complete || !covered || v.Reported != nil || len(s.revocations) > 0 {
		return nil
	}
	var origins []string
	for _, log := range result.Logs {
		origins = append(origins, log.Origin)
	}
	v.NotRevokedAt = result.AsOf
	c.prove("It was not revoked as of %s: the signed index of %s had no revocation of it then.",
		result.AsOf.Format(time.RFC3339), strings.Join(origins, " and "))
	return nil
}
