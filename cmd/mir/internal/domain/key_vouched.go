package domain

import (
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
)

// This file tells the owner whether the key that signed a notice still has to vouch for the reported one.

// lacksLink reports whether the node has found a report's signer neither linked to the key nor older.
func lacksLink(r disown.Report) bool {
	return !r.Linked && !r.Disowns && (r.Unmet == "" || r.Unmet == client.UnmetNotOlder)
}

// noteVouching says how to vouch for the time up to a report's date, where that is still needed.
func (k *reportedKey) noteVouching(r disown.Report) {
	if r.Theft == nil && !lacksLink(r) {
		return
	}
	until := k.vouchedUntil(r.SignedBy)
	switch {
	case r.Theft != nil:
	case until.IsZero():
		cli.Note(k.cmd, "For an issuer's assertions, it is enough that your key vouches for the stolen one. "+
			"If `mir issuer key list` does not show that, run: %s", k.vouchCommand(r.Since))
	default:
		cli.Note(k.cmd, "Your key vouches for the reported one, but the node does not apply the report to your "+
			"issuer's statements either. If your key has ended, vouch and report again with a working key.")
		return
	}
	if !until.IsZero() && until.Before(r.Since.Truncate(time.Second)) {
		cli.Note(k.cmd, "Your key has vouched only until %s. So that readers can confirm what you signed between "+
			"then and the theft, run: %s", cli.FormatTime(until), k.vouchCommand(r.Since))
	}
}

// vouchedUntil returns the time until which a key has vouched for the reported one, or the zero time. If it has
// done so for several issuers, that is the earliest of their times.
func (k *reportedKey) vouchedUntil(signer string) (until time.Time) {
	if k.Use == nil {
		return time.Time{}
	}
	for _, issuer := range issuersOf(k.node, k.Use.Records) {
		until = keyend.Earliest(until, vouchedForIssuer(k.node, issuer, signer, k.fingerprint))
	}
	return until
}

// vouchCommand returns the command that vouches for the reported key's past.
func (k *reportedKey) vouchCommand(until time.Time) string {
	return cli.Suggested(k.cmd, "mir issuer key vouch "+k.fingerprint+" --until "+until.UTC().Format(time.RFC3339), "key")
}

// issuersOf returns the issuers of the earliest and the latest assertion among some records, as far as
// the node answers. They differ only if the issuer has moved or shares the key.
func issuersOf(node *cli.Client, records []client.SignedRecord) (issuers []string) {
	var ids []string
	for _, record := range records {
		if _, err := protocol.ParseAssertionID(record.ID); err == nil {
			ids = append(ids, record.ID)
		}
	}
	if len(ids) > 2 {
		ids = []string{ids[0], ids[len(ids)-1]}
	}
	for _, id := range ids {
		answer, _, err := cli.Get[client.ProvenAssertion](node, "/assertions/"+id)
		if err == nil && protocol.IsIssuerID(answer.Assertion.Issuer.ID) {
			issuers = append(issuers, answer.Assertion.Issuer.ID)
		}
	}
	return slices.Compact(issuers)
}

// vouchedForIssuer returns the latest time until which an issuer's key has vouched for a previous one. It
// is zero if the node shows no such record.
func vouchedForIssuer(node *cli.Client, issuer, signer, previous string) (until time.Time) {
	term := url.QueryEscape(protocol.EndorserTerm(issuer, signer))
	path := "/declarations/" + string(protocol.KindPredecessor) + "?term=" + term
	page, _, err := cli.Get[client.DeclarationPage](node, path)
	if err != nil {
		return time.Time{}
	}
	for _, declared := range page.Declarations {
		p, err := protocol.ParsePredecessor([]byte(declared.Body))
		if err == nil && p.Previous == previous && p.Until.After(until) {
			until = p.Until
		}
	}
	return until
}
