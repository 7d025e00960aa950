package mirror

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirnode/protocol"
	"mirnode/store"
)

// Blocks has the domains and issuers whose records the operator does not accept.
type Blocks interface {
	// Blocked returns the target of the block that covers an issuer or a domain, or "".
	Blocked(issuer, domain string) (target string)
}

// blockOf returns the block that covers a record in a log of owner, or "". The node's own log is
// exempt, because a node that recovers it must be able to serve its records.
func (m *Mirror) blockOf(owner, issuer, domain string) string {
	if m.blocks == nil || owner == m.own.Origin.Domain {
		return ""
	}
	return m.blocks.Blocked(issuer, domain)
}

func skippedFor(target string, record protocol.Record) store.Outcome {
	return store.Outcome{State: store.Skipped, Record: record, Blocked: target, Reason: "the operator blocked " + target}
}

// skipBlockedClaims sets the outcomes of the claims of blocked domains. It returns the records with
// nil in place of those claims, so that their domains are not looked up.
func (m *Mirror) skipBlockedClaims(owner string, records []protocol.Record, outcomes []store.Outcome) []protocol.Record {
	records = slices.Clone(records)
	for i, record := range records {
		if claim, ok := record.(*protocol.Claim); ok {
			if target := m.blockOf(owner, "", claim.Host()); target != "" {
				records[i], outcomes[i] = nil, skippedFor(target, claim)
			}
		}
	}
	return records
}

// skipBlocked skips what a blocked issuer has signed. Its issuer records are kept, because they
// revoke keys, and so is the revocation of an assertion that is held. Any other revocation is skipped
// with its assertion, and fetched with it if the block is lifted.
func (h *homeRecords) skipBlocked(ctx context.Context, p *pendingRecord) error {
	id, domain := issuerOf(p.record), ""
	if !p.open || p.heldLater || id == "" {
		return nil
	}
	if known := h.issuers[id]; known != nil && known.newest != nil {
		domain = strings.ToLower(known.newest.Domain)
	}
	target := h.m.blockOf(h.home, id, domain)
	if target == "" {
		return nil
	}
	if r, ok := p.record.(*protocol.Revocation); ok {
		revoked, _ := protocol.ParseAssertionID(r.AssertionID) // the parser has checked it
		if held, err := h.heldAssertion(ctx, revoked); err != nil || held != nil {
			return err
		}
	}
	index := p.outcome.Index
	*p.outcome = skippedFor(target, p.record)
	p.open, p.outcome.Index = false, index
	return nil
}

// skipBlockedDetail skips a blocked issuer's detail code or attachment, as skipBlocked does with its
// other records.
func (m *Mirror) skipBlockedDetail(ctx context.Context, o *store.Outcome, at []store.LogPosition) (bool, error) {
	issuerID := ""
	switch r := o.Record.(type) {
	case *protocol.DetailCode:
		issuerID = r.IssuerID
	case *protocol.Attachment:
		issuerID = r.IssuerID
	}
	if issuerID == "" || m.blocks == nil || len(at) == 0 {
		return false, nil
	}
	domain := ""
	switch issuer, _, err := m.store.Issuer(ctx, issuerID); {
	case err == nil:
		domain = strings.ToLower(issuer.Domain)
	case !errors.Is(err, store.ErrNotFound):
		return false, storeFailure("reading an issuer's record", err)
	}
	target := m.blockOf(domainOf(at[0].Origin), issuerID, domain)
	if target != "" {
		index := o.Index
		*o = skippedFor(target, o.Record)
		o.Index = index
	}
	return target != "", nil
}

// skipWithAssertion skips a direct revocation that waits for a skipped assertion. In quarantine it
// might expire, and the assertion would look active if the block were lifted after that.
func (m *Mirror) skipWithAssertion(ctx context.Context, o *store.Outcome) error {
	r, ok := o.Record.(*protocol.DirectRevocation)
	if !ok || m.blocks == nil || o.State != store.Quarantined || o.Wants != r.AssertionID {
		return nil
	}
	omissions, err := m.store.Omissions(ctx, r.AssertionHash())
	for _, omission := range omissions {
		if cause := omission.Cause; !omission.Purged && m.blocks.Blocked(cause, cause) != "" {
			index := o.Index
			*o = skippedFor(cause, r)
			o.Index = index
		}
	}
	return storeFailure("looking for skipped records", err)
}
