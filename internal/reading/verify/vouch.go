package verify

import (
	"context"
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// maxEndorsementPages bounds the requests for one issuer's records of one kind.
const maxEndorsementPages = 4

// endorsement is one key's word for another, or for the past of a key that it has replaced. Its signature
// has yet to be verified.
type endorsement struct {
	issuer, by, endorsed string
	until                time.Time // zero unless the endorsed key was replaced
	signedBy             func(*protocol.IssuerKey) bool
}

// vouch notes a gap unless a domain publishes each signing key today, or a key that vouches for it.
func (c *check) vouch(ctx context.Context, domain string, f *findings) error {
	if f.gap != "" {
		return nil
	}
	published := c.published[domain]()
	if !published.answered {
		f.lacks(position.UnverifiedNoDNS)
		return nil
	}
	for _, s := range f.signatures {
		if slices.Contains(published.fingerprints, s.key) {
			continue
		}
		var endorsements []endorsement
		for _, issuer := range f.issuers {
			found, err := c.endorsementsOf(ctx, issuer)
			if err != nil {
				return err
			}
			endorsements = append(endorsements, found...)
		}
		vouched, err := c.vouchedAt(s.made, published.fingerprints, endorsements)
		if !slices.Contains(vouched, s.key) {
			f.lacks(position.UnverifiedKey)
			// An expired key's earlier signature rests on the node's word for its time, but agrees with DNS.
			ends, listed := published.ended[s.key]
			f.contradicted = !listed || ends.At(s.made) != ""
			return err
		}
	}
	return nil
}

// vouchedAt follows the endorsements from the published keys, and returns the keys that count for a
// signature of a certain time.
func (c *check) vouchedAt(made time.Time, published []string, endorsements []endorsement) ([]string, error) {
	vouched := slices.Clone(published)
	for i := 0; i < len(vouched); i++ { // the list grows
		key := c.keys[vouched[i]]
		for _, e := range endorsements {
			applies := e.by == vouched[i] && (e.until.IsZero() || made.Before(e.until))
			if key == nil || !applies || slices.Contains(vouched, e.endorsed) {
				continue
			}
			if !e.signedBy(key) {
				return nil, altered("the signature of its key's endorsement is wrong")
			}
			vouched = append(vouched, e.endorsed)
		}
	}
	return vouched, nil
}

// endorsementsOf returns what the node has of an issuer's endorsements and predecessors.
func (c *check) endorsementsOf(ctx context.Context, issuer string) ([]endorsement, error) {
	found, asked := c.endorsements[issuer]
	if asked || len(c.endorsements) == maxFetched {
		return found, nil
	}
	for _, kind := range []protocol.Kind{protocol.KindEndorsement, protocol.KindPredecessor} {
		request := client.Request{Path: "/declarations/" + string(kind), Query: url.Values{"term": {issuer}}}
		for range maxEndorsementPages {
			var page client.DeclarationPage
			if err := c.get(ctx, request, &page); err != nil {
				return nil, err
			}
			for _, d := range page.Declarations {
				found = append(found, parseEndorsement([]byte(d.Body)))
			}
			if page.Next == "" {
				break
			}
			request.Query.Set("cursor", page.Next)
		}
	}
	c.endorsements[issuer] = slices.DeleteFunc(found, func(e endorsement) bool { return e.issuer != issuer })
	return c.endorsements[issuer], nil
}

// parseEndorsement returns the zero value for any other record.
func parseEndorsement(record []byte) endorsement {
	if e, err := protocol.ParseEndorsement(record); err == nil {
		return endorsement{e.IssuerID, e.KeyFingerprint, e.Endorsed, time.Time{}, e.SignedBy}
	}
	if p, err := protocol.ParsePredecessor(record); err == nil {
		return endorsement{p.IssuerID, p.KeyFingerprint, p.Previous, p.Until, p.SignedBy}
	}
	return endorsement{}
}
