// Package stolen tells the owner of a stolen key which of its claims still count. A thief can sign claims with
// any key that a domain publishes, so the commands for a domain's keys and for an issuer's keys both need it.
package stolen

import (
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
)

// No index files claims by their key, so the search reads a bounded number of the domain's latest claims.
const (
	maxPages = 5
	perPage  = 200
	maxNamed = 20
)

// Key is a key whose theft has just been declared.
type Key struct {
	Domain, Fingerprint string
	Since               time.Time // when the theft began
}

// NoteClaims names the claims that the key has signed since the theft and that a node still counts, and says how
// to flag them. A failure is only a warning, because the theft has been declared.
func (k Key) NoteClaims(cmd *cobra.Command, node *cli.Client) {
	claims, complete := k.countingClaims(node)
	if len(claims) == 0 && complete {
		return
	}
	var facts client.KeyFacts
	if report, _, err := cli.Get[client.KeyReport](node, "/domains/"+k.Domain+"/keys"); err == nil {
		facts = disown.FactsOf(report, k.Fingerprint)
	}
	if theft, stolen := facts.Theft(""); stolen && !theft.Since.After(k.Since) {
		return
	}
	if len(claims) > 0 {
		cli.Note(cmd, "warning: the node still counts %s that the key has signed since the theft:",
			amount.Count(len(claims), "claim"))
	}
	for _, claim := range claims[:min(len(claims), maxNamed)] {
		cli.Note(cmd, "  %s  %s  %s", cli.FormatTime(claim.LoggedAt), claim.Type, claim.ID)
	}
	if !complete {
		cli.Note(cmd, "Not all of the domain's claims were searched, so a thief's claims may count without being named.")
	}
	target := cli.ShellQuote(node.Base.String())
	domain := cli.ShellQuote(k.Domain)
	if !complete || len(claims) > maxNamed {
		cli.Note(cmd, "To list the domain's claims, run: mir claim list --domain %s --node %s", domain, target)
	}
	cli.Note(cmd, "To flag claims, sign the notice with a published key that continues the stolen key, or is older.")
	if facts.RevokedAt.IsZero() {
		cli.Note(cmd, "If you still have the stolen key, run:")
		cli.Note(cmd, "  mir key link %s --previous STOLEN-KEY-FILE --key NEW-KEY-FILE --node %s", domain, target)
		cli.Note(cmd, "  mir key compromised %s --stolen %s --since %s --key NEW-KEY-FILE --node %s", domain, k.Fingerprint,
			k.Since.UTC().Format(time.RFC3339), target)
	}
}

// countingClaims returns the key's claims since the theft that the node has not flagged, and whether it has
// read all the claims of the domain.
func (k Key) countingClaims(node *cli.Client) (found []client.SignedRecord, complete bool) {
	query := url.Values{"domain": {k.Domain}, "limit": {strconv.Itoa(perPage)}}
	for range maxPages {
		page, _, err := cli.Get[client.ClaimPage](node, "/claims?"+query.Encode())
		if err != nil {
			break
		}
		for _, stored := range page.Claims {
			if stored.LoggedAt.Before(k.Since) || (stored.Key != nil && stored.Key.LoggedAfterEnd) {
				continue
			}
			if claim, err := protocol.ParseClaim(stored.Claim); err == nil && claim.KeyFingerprint == k.Fingerprint {
				found = append(found, client.SignedRecord{ID: claim.ID(), Type: claim.Type, LoggedAt: stored.LoggedAt})
			}
		}
		if page.NextCursor == "" {
			return found, true
		}
		query.Set("cursor", page.NextCursor)
	}
	return found, false
}
