package words

import (
	"cmp"
	"regexp"
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// Statement is one assertion or claim in words.
type Statement struct {
	ID       string     `json:"id"`
	Says     Sentence   `json:"says"`
	Context  string     `json:"context"` // the issuer's own words, if it signed them
	Since    string     `json:"since"`
	Standing string     `json:"standing"` // who the issuer is known to be
	Evidence string     `json:"evidence"` // how we know that it said this
	Ended    Sentence   `json:"ended"`    // empty while it is active
	Cautions []Sentence `json:"-"`
	Facts    []Fact     `json:"-"`
	Domain   string     `json:"-"` // that the issuer verified; "" for none
	Source   string     `json:"-"` // the SHA-256 of the file that this one was made of; "" if it names none
}

// Fact is a further line of a statement. Its value may be the issuer's text.
type Fact struct{ Label, Value string }

// Meaning returns what an issuer says by a type, to follow its name.
func Meaning(t protocol.AssertionType) string {
	return cmp.Or(texts()["type."+string(t)], Text("type.other"))
}

// Standing returns how an issuer is verified. node is the name of the node that says so.
func Standing(i *client.Issuer, node string) string {
	text := Text("standing.none")
	switch v := i.Verification; {
	case v != nil && v.By == protocol.ByDomain:
		text = Text("standing.domain", v.Domain, node)
	case v != nil && v.By == protocol.ByActivity:
		text = Text("standing.activity", v.VouchedBy)
	case i.Verified:
		text = Text("standing.verified")
	}
	if objected(i) {
		return Text("standing."+string(i.Status), text)
	}
	return text
}

func objected(i *client.Issuer) bool {
	return i.Status == protocol.IssuerRestricted || i.Status == protocol.IssuerSuspended
}

func compromised(a *client.Assertion) bool {
	return !a.KeyCompromisedAt.IsZero() && !a.CreatedAt.Before(a.KeyCompromisedAt)
}

func domainOf(a *client.Assertion) string {
	if v := a.Issuer.Verification; v != nil && a.Issuer.Verified {
		return v.Domain
	}
	return ""
}

func nameOf(a *client.Assertion) Part { return Part{cmp.Or(a.Issuer.Name, a.Issuer.ID), true} }

// Cautions returns what a reader must know about an assertion's issuer and key.
func Cautions(a *client.Assertion) (cautions []Sentence) {
	if objected(&a.Issuer) {
		cautions = append(cautions, say("caution."+string(a.Issuer.Status), nameOf(a)))
	} else if !a.Issuer.Verified {
		cautions = append(cautions, say("caution.UNVERIFIED", nameOf(a)))
	}
	if compromised(a) {
		cautions = append(cautions, say("caution.compromised", nameOf(a)))
	}
	return cautions
}

var hashInText = regexp.MustCompile(`\b[0-9a-fA-F]{64}\b`)

// StatementOf returns an assertion in words. node is the name of the node that shows it.
func StatementOf(a *client.Assertion, node string) Statement {
	s := Statement{
		ID: a.ID, Says: Sentence{nameOf(a), {Text: " " + Meaning(a.Type)}}, Context: a.Signed.Context,
		Since: Time(a.CreatedAt), Standing: Standing(&a.Issuer, node), Evidence: Text("evidence.home", a.Issuer.Home),
		Cautions: Cautions(a), Domain: domainOf(a), Facts: []Fact{{Text("fact.reason"), a.RevocationReason}},
	}
	if a.Scope != "" {
		s.Says = append(s.Says, Part{Text: ": "}, Part{a.Scope, true})
	}
	if a.Anchor == "domain" {
		s.Evidence = Text("evidence.domain", a.Issuer.Home)
	}
	if a.Revocation == "SUPERSEDED" {
		s.Ended = say("ended.SUPERSEDED", nameOf(a), Time(a.RevokedAt))
	} else if a.Revoked {
		s.Ended = say("ended.REVOKED", nameOf(a), Time(a.RevokedAt))
	}
	if a.Type == protocol.TransformedBy {
		s.Source = hashInText.FindString(a.Scope + " " + a.Signed.Context)
	}
	if !a.SeenAt.IsZero() {
		s.Facts = append(s.Facts, Fact{Text("fact.seen"), Time(a.SeenAt)})
	}
	if m := a.Metadata; m != nil {
		if m.DisplayName != m.OriginalFilename {
			s.Facts = append(s.Facts, Fact{Text("fact.title"), m.DisplayName})
		}
		s.Facts = append(s.Facts, Fact{Text("fact.file"), m.OriginalFilename}, Fact{Text("fact.note"), m.Context})
	}
	s.Facts = slices.DeleteFunc(s.Facts, func(f Fact) bool { return f.Value == "" })
	return s
}
