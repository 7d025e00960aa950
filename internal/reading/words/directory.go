package words

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file words the lists on the pages of issuers, domains and subjects.

// Day returns the day of a time, in UTC.
func Day(t time.Time) string { return english.Date(t) }

// Compose is Text for a sentence with names and domains, which may begin with a value.
func Compose(key string, values ...any) Sentence { return english.sentence(key, values...) }

// Host returns a domain for a sentence, in which its registrable part stands out.
func Host(domain string) Sentence { return Sentence{domainPart(domain)} }

// Quoted returns a text that somebody else chose, for a sentence.
func Quoted(text string) Sentence { return Sentence{{Text: text, Name: true}} }

// Doubted reports whether a caution concerns who an issuer is.
func Doubted(i *client.Issuer) bool { return position.Doubts(&client.Assertion{Issuer: *i}) != nil }

// Position is the place of a record in a log.
type Position struct {
	Log   string // the log's origin
	Index uint64
}

// Listed is an assertion in a list of assertions about different files.
type Listed struct {
	Statement
	File              string    // the SHA-256 of the file
	Title             string    // what the issuer calls the file, which is not signed
	NameThen          string    // the issuer's name when it signed; "" if that is still its name
	Recorded, Changed time.Time // Changed is when it was withdrawn, or else Recorded
	LeftOut           string    // explains why its text is missing; "" if it is not
}

// ListedOf returns an assertion in words. node is the name of the node that shows it.
func ListedOf(a *client.Assertion, node string) Listed {
	l := Listed{Statement: StatementOf(a, node), File: a.ArtifactHash, Recorded: a.CreatedAt, Changed: a.CreatedAt}
	l.NameThen = Name(&client.Issuer{Name: a.NameWhenLogged})
	if a.RevokedAt.After(l.Changed) {
		l.Changed = a.RevokedAt
	}
	if m := a.Metadata; m != nil {
		if l.Title = m.DisplayName; l.Title == "" {
			l.Title = m.OriginalFilename
		}
	}
	return l
}

// ListedFor is ListedOf for the page and the feed of a domain. It leaves out the issuer's own words
// if somebody else may have signed them, or if the issuer did not hold the domain at the time.
func ListedFor(a *client.Assertion, domain, node string) Listed {
	var why string
	switch {
	case position.Unanchored(a) || position.DuringTheft(a):
		why = "directory.left-out.key"
	case domainOf(a) != domain:
		why = "directory.left-out.domain"
	default:
		return ListedOf(a, node)
	}
	bare := *a
	bare.Scope, bare.Context, bare.Signed.Scope, bare.Signed.Context, bare.Metadata = "", "", "", "", nil
	if domainOf(a) != domain { // even a namesake that came later would get a caution, with its domain
		bare.Issuer.Namesakes = nil
	}
	l := ListedOf(&bare, node)
	if a.Scope != "" || a.Signed.Context != "" || a.Metadata != nil {
		l.LeftOut = Text(why)
	}
	return l
}

// GapNotices returns the reasons why a node's list may lack records. The issuers are those whose
// assertions it lists.
func GapNotices(c *client.Coverage, blocks []client.Block, node string, issuers ...client.Issuer) (all []Sentence) {
	dependsOnHomes := len(issuers) > 0 && !c.OutOfDate()
	if warning := Coverage(c); warning != "" && !dependsOnHomes {
		all = append(all, Sentence{{Text: warning}})
	}
	for _, issuer := range issuers {
		if c != nil && slices.Contains(c.StaleHomes, issuer.Home) {
			all = appendNew(all, english.say("coverage.home", english.speaker(&client.Assertion{Issuer: issuer}, "")))
		}
	}
	for i := range blocks {
		all = append(all, BlockNotice(&blocks[i], node))
	}
	return all
}

// IssuerKeyFacts returns the history of an issuer's signing key. home is the issuer's home node.
func IssuerKeyFacts(k *client.IssuerKey, home string) []Fact {
	status := Text("directory.key.active")
	if !k.RevokedAt.IsZero() {
		status = Text("claimkey.revoked", Time(k.RevokedAt))
	} else if !k.CompromisedAt.IsZero() {
		status = Text("directory.key.unrevoked")
	}
	facts := []Fact{{Text("claimkey.status"), status}}
	if !k.CompromisedAt.IsZero() {
		facts = append(facts, Fact{Text("claimkey.compromise"), Text("directory.key.stolen", Time(k.CompromisedAt))})
	}
	return append(facts, Fact{Text("directory.key.added"), Time(k.Created)},
		Fact{Text("directory.key.anchor"), Text("directory.key.anchor."+anchorKey(k.Anchor), home)})
}

// DomainKeyFacts returns the history of a key that a domain has published.
func DomainKeyFacts(k *client.ClaimKey) []Fact {
	ofClaim := Text("claimkey.effect")
	return slices.DeleteFunc(ClaimKeyFacts(time.Time{}, k), func(f Fact) bool { return f.Label == ofClaim })
}

// KindName returns what an entry of a log is. The name of an unknown kind is left out, because a
// log's owner can choose it.
func KindName(kind protocol.Kind) string {
	if key := "directory.kind." + string(kind); Has(key) {
		return Text(key)
	}
	if kind.Known() {
		return Text("directory.named-kind", kind)
	}
	return Text("directory.unknown-kind")
}
