package pages

import (
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/directory"
)

// The values of the parameter "show", which selects one list of an issuer or a domain.
const (
	ShowDenials = "denials"
	ShowOthers  = "others"
)

// Party is what the pages of an issuer and of a domain have in common.
type Party struct {
	Site
	Path     string
	View     directory.View
	Identity words.Sentence
	Doubtful bool             // there is no verified domain, or a caution concerns who this is
	Cautions []words.Sentence // the statements do not repeat them
	Lists    []StatementList  // the denials come first

	Withheld     []words.Sentence
	MoreWithheld int
}

// StatementList is a page of denials, or of other statements.
type StatementList struct {
	Name       string // ShowDenials or ShowOthers
	Statements []words.Listed
	Older      string // the path of the next page; "" after the last
	Empty      string // what to say if there are no statements
}

// Own returns the cautions about a statement that the top of the page does not have.
func (p Party) Own(cautions []words.Sentence) []words.Sentence {
	return slices.DeleteFunc(slices.Clone(cautions), func(s words.Sentence) bool {
		start := strings.TrimSuffix(s.String(), ".") // the top may go on, as with the date of a verification
		return slices.ContainsFunc(p.Cautions, func(top words.Sentence) bool { return strings.HasPrefix(top.String(), start) })
	})
}

func hasSentence(list []words.Sentence, s words.Sentence) bool {
	return slices.ContainsFunc(list, func(other words.Sentence) bool { return slices.Equal(other, s) })
}

func (p *Party) warn(cautions ...words.Sentence) {
	for _, caution := range cautions {
		if !hasSentence(p.Cautions, caution) {
			p.Cautions = append(p.Cautions, caution)
		}
	}
}

// list words the lists that the view selects. whole is false if something is left out of them.
func (p *Party) list(s *directory.Statements, whole bool, word func(*client.Assertion) words.Listed) {
	for i := range s.Withheld {
		p.Withheld = append(p.Withheld, words.WithheldNotice(&s.Withheld[i]))
	}
	p.MoreWithheld = s.MoreWithheld
	add := func(name string, from directory.List) {
		list := StatementList{Name: name, Empty: words.Text("directory." + name + ".none")}
		for i := range from.Assertions {
			list.Statements = append(list.Statements, word(&from.Assertions[i]))
		}
		if from.Next != "" {
			list.Older = p.Path + "?" + url.Values{"show": {name}, "cursor": {from.Next}}.Encode()
		}
		if !whole || s.Any() || len(s.Withheld) > 0 || from.Next != "" || p.View.Cursor != "" {
			list.Empty = words.Text("directory." + name + ".none-here")
		}
		p.Lists = append(p.Lists, list)
	}
	if p.View.Overview() || p.View.Denials {
		add(ShowDenials, s.Denials)
	}
	if p.View.Overview() || p.View.Others {
		add(ShowOthers, s.Others)
	}
}

// Key is a key with its history.
type Key struct {
	Fingerprint string
	Ended       bool
	Facts       []words.Fact
}

// Profile presents who an issuer is.
type Profile struct {
	client.Issuer
	Chosen   string       // the name that it chose; "" if that is withheld
	Earlier  []words.Fact // its earlier names
	Identity words.Sentence
	Doubtful bool // a caution concerns who this is
	Cautions []words.Sentence
	Keys     []Key
}

func newProfile(p *directory.Profile) Profile {
	profile := Profile{
		Issuer: p.Issuer, Chosen: words.Name(&p.Issuer), Identity: words.Identity(&p.Issuer),
		Cautions: words.IssuerCautions(&p.Issuer), Earlier: words.NameHistory(p.FormerNames.List()),
		Doubtful: words.Doubted(&p.Issuer),
	}
	for i, key := range p.Keys {
		facts := words.IssuerKeyFacts(&p.Keys[i], p.Home)
		if p.AnchorsUnchecked && key.Anchor == client.AnchorHome { // the last fact says who has confirmed the key
			facts[len(facts)-1] = words.Fact{
				Label: words.Text("directory.key.anchor"), Value: words.Text("directory.key.anchor.unchecked", p.Home),
			}
		}
		profile.Keys = append(profile.Keys, Key{key.Fingerprint, !key.RevokedAt.IsZero(), facts})
	}
	return profile
}

// Domain returns the domain that the node has checked, or "".
func (p Profile) Domain() string {
	if p.Verification == nil {
		return ""
	}
	return p.Verification.Domain
}

// Issuer is the page of an issuer.
type Issuer struct {
	Party
	Profile  Profile
	Standing string
	Facts    []words.Fact
	Past     []directory.Tenure
	Record   string // the hash of its latest record
}

func (Issuer) template() string { return "directory-issuer.html" }

// NewIssuer returns the page of what was read about an issuer for a view.
func NewIssuer(site Site, found *directory.Issuer, view directory.View) Issuer {
	nameless := found.Issuer // the page lists all earlier names itself
	nameless.FormerNames = nil
	page := Issuer{
		Profile: newProfile(&found.Profile), Standing: words.Standing(&found.Issuer, site.Name),
		Facts: words.IssuerFacts(&client.Assertion{Issuer: nameless}), Past: found.Past,
		Record: hex.EncodeToString(found.Record[:]),
	}
	page.Profile.Earlier = words.NameHistory(found.Names)
	page.Party = Party{
		Site: site, Path: IssuerPath(found.ID), View: view, Identity: page.Profile.Identity,
		Doubtful: page.Profile.Doubtful,
	}
	page.warn(page.Profile.Cautions...)
	page.warn(words.GapNotices(found.Coverage, found.Blocks, site.Name, found.Issuer)...)
	page.list(&found.Statements, true, func(a *client.Assertion) words.Listed { return words.ListedOf(a, site.Name) })
	return page
}

// Domain is the page of a domain.
type Domain struct {
	Party
	Found   *directory.Domain
	State   words.Sentence // whether the domain is verified; nil if a caution says so
	Holders []Profile
	Names   []string // that the holders chose, each once
	Keys    []Key
}

func (Domain) template() string { return "directory-domain.html" }

// NewDomain returns the page of what was read about a domain for a view. It leaves out the namesakes
// that came later, because anybody could write on the page by choosing a domain.
func NewDomain(site Site, found *directory.Domain, view directory.View) Domain {
	page := Domain{Found: found, State: domainState(found), Party: Party{
		Site: site, Path: DomainPath(found.Name), View: view, Identity: words.Host(found.Name),
		Doubtful: found.Since.IsZero() && !signsOnlyClaims(found),
	}}
	var issuers []client.Issuer
	for i := range found.Holders {
		holder := newProfile(&found.Holders[i])
		page.Holders, issuers = append(page.Holders, holder), append(issuers, holder.Issuer)
		if holder.Chosen != "" && !slices.Contains(page.Names, holder.Chosen) {
			page.Names = append(page.Names, holder.Chosen)
		}
		page.Doubtful = page.Doubtful || holder.Doubtful
		page.warn(holder.Cautions...)
	}
	recent := words.Compose("caution.recent", page.Identity, words.Day(found.Since)).String()
	if slices.ContainsFunc(page.Cautions, func(s words.Sentence) bool { return s.String() == recent }) {
		page.State = nil
	}
	for i := range found.WithheldHolders {
		page.warn(words.WithheldNotice(&found.WithheldHolders[i]))
	}
	if found.MoreHolders {
		page.warn(words.Compose("directory.domain.crowded", len(found.Holders)))
	}
	if len(found.Former) > 0 && found.Former[0].LastSeen.Before(found.Since) {
		page.warn(words.Compose("directory.domain.succeeded", words.Day(found.Former[0].LastSeen)))
	}
	page.warn(words.GapNotices(found.Coverage, found.Blocks, site.Name, issuers...)...)
	for _, key := range found.Keys {
		ended := key.Status != client.KeyPublished || !key.CompromisedSince.IsZero()
		page.Keys = append(page.Keys, Key{key.Fingerprint, ended, words.DomainKeyFacts(&key.ClaimKey)})
	}
	if len(found.Holders)+len(found.Denials.Assertions)+len(found.Others.Assertions) > 0 {
		whole := !found.MoreHolders && len(found.WithheldHolders)+len(found.Former) == 0
		page.list(&found.Statements, whole,
			func(a *client.Assertion) words.Listed { return words.ListedFor(a, found.Name, site.Name) })
	}
	return page
}

func domainState(found *directory.Domain) words.Sentence {
	isFirstSight := func(holder directory.Profile) bool {
		v := holder.Verification
		return v != nil && v.FirstSight && v.Since.Equal(found.Since)
	}
	switch {
	case found.NoAssertions:
		return words.Compose("directory.domain.unknown")
	case slices.ContainsFunc(found.Holders, isFirstSight):
		return words.Compose("directory.domain.seen", words.Day(found.Since))
	case !found.Since.IsZero():
		return words.Compose("directory.domain.verified", words.Day(found.Since))
	case len(found.Former) > 0:
		return words.Compose("directory.domain.lapsed", words.Day(found.Former[0].LastSeen))
	case signsOnlyClaims(found):
		return words.Compose("directory.domain.claims-only")
	}
	return words.Compose("directory.domain.unverified")
}

// signsOnlyClaims reports whether a domain has claims and has never had an issuer. Claims need no
// issuer, so nothing is wrong with such a domain.
func signsOnlyClaims(found *directory.Domain) bool {
	return len(found.Claims) > 0 && found.Since.IsZero() && len(found.Former) == 0
}

// Facts returns the whole of a domain that the heading shortens, and whether it is in punycode.
func (d Domain) Facts() []words.Fact {
	return words.IssuerFacts(&client.Assertion{DomainWhenLogged: &client.LoggedDomain{Domain: d.Found.Name}})
}

// ClaimsPath returns the path of all the domain's claims.
func (d Domain) ClaimsPath() string { return ClaimFilter{Domain: d.Found.Name}.path("") }

// Claims returns the domain's latest claims.
func (d Domain) Claims() []ListedClaim {
	return listClaims(d.Found.Claims, ClaimFilter{Domain: d.Found.Name})
}

// Named is the list of the issuers that use a name.
type Named struct {
	Site
	Sought string
	Found  *directory.Namesakes
}

func (Named) template() string { return "directory-named.html" }

// Profiles returns the issuers.
func (n Named) Profiles() (profiles []Profile) {
	for _, namesake := range n.Found.Issuers {
		profile := newProfile(&directory.Profile{Issuer: namesake.Issuer})
		profile.Earlier = words.NameHistory(namesake.Names)
		profiles = append(profiles, profile)
	}
	return profiles
}

// Cautions returns why the list may be incomplete.
func (n Named) Cautions() []words.Sentence { return words.GapNotices(n.Found.Coverage, nil, n.Name) }

// More returns the path of the next page, or "".
func (n Named) More() string {
	if n.Found.Next == 0 {
		return ""
	}
	return fmt.Sprintf("%s&cursor=%d", NamePath(n.Sought), n.Found.Next)
}
