package organisation

import (
	"encoding/json"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

// This file decides who reads which rows of the access log. Each method narrows a query.

// RowsOf narrows a query to the rows of an organisation, or of an issuer that is in none. They
// include the rows that the organisation's issuers had before they joined it.
func (r *Rules) RowsOf(q *audit.Query, owner string) {
	q.Of = append(r.IssuersOf(owner), owner)
}

// RowsForMember narrows a query to the rows of an organisation, which its admins and owners may
// read.
func (r *Rules) RowsForMember(q *audit.Query, s *accounts.Session, organisation string) error {
	if err := r.needRole(s, organisation, managers); err != nil {
		return err
	}
	r.RowsOf(q, organisation)
	return nil
}

// RowsForKey narrows a query to the rows of an API key's payer. A key from before its issuer joined
// the organisation reads only the rows about that issuer. organisation is the one that the request
// names, or "".
func (r *Rules) RowsForKey(q *audit.Query, caller *hosted.Caller, organisation string) error {
	if organisation != "" && organisation != caller.Organisation {
		return refusal.New(refusal.Forbidden, "leave organisation out", "the API key belongs to another organisation")
	}
	r.RowsOf(q, caller.Payer)
	if caller.IssuerOnly {
		issuer, match := caller.Issuer, q.Match
		q.Match = func(text []byte) bool {
			var row client.AuditRow
			return (match == nil || match(text)) && json.Unmarshal(text, &row) == nil && row.MIR.Issuer == issuer
		}
	}
	return nil
}
