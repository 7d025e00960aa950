package domain

import (
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// For an issuer's statements, a notice also counts if its key has vouched for the reported one. This
// file tells the owner about that.

// noteVouching names the issuers for which a notice counts in that way, and reports whether there are
// any. It says how to vouch for the time up to the notice's date, where that is still needed.
func (k *reportedKey) noteVouching(notice client.CompromiseNotice) (vouched bool) {
	node, err := cli.NewClient(k.cmd)
	if err != nil || k.Use == nil {
		return false
	}
	for _, issuer := range issuersOf(node, k.Use.Records) {
		until := vouchedUntil(node, issuer, notice.SignedBy, k.fingerprint)
		if until.IsZero() {
			continue
		}
		vouched = true
		cli.Note(k.cmd, "The notice counts for the statements of %s, because your key vouches for the reported one.",
			issuer)
		if until.Before(notice.Since.Truncate(time.Second)) {
			cli.Note(k.cmd, "Your key has vouched only until %s. So that readers can confirm what you signed between "+
				"then and the theft, run: %s", cli.FormatTime(until), k.vouchCommand(notice.Since))
		}
	}
	return vouched
}

// vouchCommand returns the command that vouches for the reported key's past.
func (k *reportedKey) vouchCommand(until time.Time) string {
	return "mir issuer key vouch " + k.fingerprint + " --until " + until.UTC().Format(time.RFC3339) +
		cli.SameFlags(k.cmd, "key", cli.FlagNode, cli.FlagCAFile)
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

// vouchedUntil returns the latest time until which an issuer's key has vouched for a previous one. It
// is zero if the node shows no such record.
func vouchedUntil(node *cli.Client, issuer, signer, previous string) (until time.Time) {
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
