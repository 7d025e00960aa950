package pages

import (
	"net/url"
	"time"

	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/directory"
)

// ClaimFilter says which claims a list has. It needs a Subject or a Domain.
type ClaimFilter struct {
	Subject, Domain, Type string
	After, Before         time.Time
}

// path returns the path of the page that starts at a cursor.
func (f ClaimFilter) path(cursor string) string {
	query := url.Values{}
	for name, value := range map[string]string{
		"subject": f.Subject, "domain": f.Domain, "type": f.Type, "cursor": cursor,
	} {
		if value != "" {
			query.Set(name, value)
		}
	}
	for name, bound := range map[string]time.Time{"after": f.After, "before": f.Before} {
		if !bound.IsZero() {
			query.Set(name, bound.Format(time.RFC3339Nano))
		}
	}
	return "/claims?" + query.Encode()
}

// Claims is a page of the claims about a subject, or of a domain.
type Claims struct {
	Site
	Filter    ClaimFilter
	Found     *directory.Claims
	Continued bool // it is not the first page
}

func (Claims) template() string { return "directory-claims.html" }

// Title returns the page's heading.
func (c Claims) Title() words.Sentence {
	if c.Filter.Subject != "" {
		return words.Compose("directory.claims.subject")
	}
	return words.Compose("directory.claims.domain", words.Host(c.Filter.Domain))
}

// Cautions returns why the list may be incomplete.
func (c Claims) Cautions() []words.Sentence {
	cautions := words.GapNotices(c.Found.Coverage, c.Found.Blocks, c.Name)
	if fetched := c.Found.Fetched; fetched != nil {
		cautions = append(cautions, words.Compose("directory.claims.fetched", words.Host(fetched.From)))
		if fetched.Omitted > 0 {
			cautions = append(cautions, words.Compose("directory.claims.omitted", fetched.Omitted))
		}
	}
	return cautions
}

// Empty returns what to say if the page has no claims.
func (c Claims) Empty() string {
	if c.Continued || c.Found.Any() || c.Found.Fetched != nil || c.Found.Next != "" {
		return words.Text("directory.claims.none-here")
	}
	return words.Text("directory.claims.none")
}

// Older returns the path of the next page, or "".
func (c Claims) Older() string {
	if c.Found.Next == "" {
		return ""
	}
	return c.Filter.path(c.Found.Next)
}

// Claims returns the page's claims.
func (c Claims) Claims() []ListedClaim { return listClaims(c.Found.Claims, c.Filter) }

// ListedClaim is a claim in a list. Domain and Subject are "" where the whole list has the same.
type ListedClaim struct {
	ID, Domain, Subject string
	Says                words.Sentence
	Cautions            []words.Sentence
	Dated, Recorded     time.Time // Recorded is zero if the node does not know it
}

func listClaims(claims []directory.Claim, filter ClaimFilter) (listed []ListedClaim) {
	for _, claim := range claims {
		l := ListedClaim{
			ID: claim.Signed.ID(), Says: words.ReadClaim(claim.Signed).Statements[0].Says,
			Cautions: words.ClaimWarnings(&claim.Key), Dated: claim.Signed.Time(), Recorded: claim.LoggedAt,
		}
		if filter.Domain == "" {
			l.Domain = claim.Signed.Host()
		}
		if filter.Subject == "" {
			l.Subject = claim.Signed.Subject
		}
		listed = append(listed, l)
	}
	return listed
}
