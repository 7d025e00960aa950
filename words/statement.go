package words

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/protocol"
)

// Statement is one assertion or claim in words.
type Statement struct {
	ID       string     `json:"id"`
	Says     Sentence   `json:"says"`
	Name     string     `json:"-"`        // the name that the issuer chose
	Context  string     `json:"context"`  // the issuer's own words, if it signed them
	Since    string     `json:"since"`    // when a log recorded it; "" if that is not known
	Dated    string     `json:"-"`        // the time that its signer wrote, which may be any; "" for none
	Standing string     `json:"standing"` // who the issuer is known to be
	Evidence string     `json:"evidence"` // how we know that it said this
	Ended    Sentence   `json:"ended"`    // empty while it is active
	Cautions []Sentence `json:"-"`
	Facts    []Fact     `json:"-"`
	Domain   string     `json:"-"` // the checked domain that the issuer held; "" for none
	Source   string     `json:"-"` // the SHA-256 of the file that this one was made of; "" if it names none
	Quote    Quote      `json:"-"` // Context, with its link set apart
	Quoted   bool       `json:"-"` // the reading shows all of Quote with its sentences already

	// These lead to other pages. An assertion has an IssuerID, and a claim the other two.
	IssuerID  string     `json:"-"`
	Subject   string     `json:"-"`
	Positions []Position `json:"-"`
}

// Fact is a further line of a statement. Its value may be the issuer's text.
type Fact struct{ Label, Value string }

// Meaning returns what an issuer says by a type, to follow the issuer in a sentence.
func Meaning(t protocol.AssertionType) string {
	return cmp.Or(texts()["type."+string(t)], Text("type.other"))
}

// Standing returns how an issuer is verified. node is the name of the node that says so.
func Standing(i *client.Issuer, node string) string {
	text := Text("standing.none")
	switch v := i.Verification; {
	case v != nil && v.By == protocol.ByDomain:
		text = Text("standing.domain", domainPart(v.Domain).Text, node)
	case v != nil && v.By == protocol.ByActivity:
		text = Text("standing.activity", v.VouchedBy)
	case i.DomainUnchecked:
		text = Text("standing.unchecked", node)
	case i.Verified:
		text = Text("standing.verified")
	}
	if objected(i) {
		return Text("standing."+string(i.Status), text)
	}
	return text
}

var hashInText = regexp.MustCompile(`\b[0-9a-fA-F]{64}\b`)

// StatementOf returns an assertion in words. node is the name of the node that shows it.
func StatementOf(a *client.Assertion, node string) Statement {
	if isWithheld(a) {
		return withheldStatement(a)
	}
	s := Statement{
		ID: a.ID, Says: Says(a), Name: Name(&a.Issuer), Context: a.Signed.Context, Since: Time(a.CreatedAt),
		Standing: Standing(&a.Issuer, node), Evidence: evidence(a), Cautions: Cautions(a), Domain: domainOf(a),
		Facts: append(IssuerFacts(a), Fact{Text("fact.reason"), a.RevocationReason}), IssuerID: a.Issuer.ID,
	}
	s.Quote = quoteOf(a)
	if since := verifiedSince(a); !since.IsZero() {
		s.Facts = slices.Insert(s.Facts, 0, Fact{Text(sinceKey("fact.since", a)), date(since)})
	}
	if dated := a.Signed.Timestamp; !dated.IsZero() {
		s.Dated = Time(dated)
	}
	if v := droppedVerification(a); v != nil {
		issuer := a.Issuer
		issuer.Verification = v
		s.Standing = Standing(&issuer, node)
	} else if a.DomainWhenLogged != nil {
		s.Standing = Text("standing.today", s.Standing)
	}
	if a.Scope != "" {
		s.Says = append(s.Says, Part{Text: ": "}, Part{Text: a.Scope, Name: true})
	}
	if a.Revoked {
		s.Ended = sentence("ended."+ending(a.Revocation), withdrawer(a, ""), Time(a.RevokedAt))
	}
	if anchor := a.RevocationAnchor; anchor != "" {
		s.Facts = append(s.Facts, Fact{Text("fact.ending"), Text("signed."+anchorKey(anchor), a.Issuer.Home)})
	}
	if reported := a.ReportedRevocation; reported != nil {
		s.Facts = append(s.Facts, Fact{Text("fact.reported"), reported.Reason})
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

// IssuerFacts returns what else a node knows about who made an assertion: the whole of a domain that
// sentences shorten, whether it is in punycode, moves between homes, and the namesakes that Cautions
// leaves out.
func IssuerFacts(a *client.Assertion) (facts []Fact) {
	domain := domainOf(a)
	if domainPart(domain).Text != domain {
		facts = append(facts, Fact{Text("fact.domain"), domain})
	}
	if strings.Contains("."+domain, ".xn--") {
		facts = append(facts, Fact{Text("fact.spelling"), Text("punycode")})
	}
	if to := a.Issuer.MovedTo; to != nil {
		facts = append(facts, Fact{Text("fact.moved"), Text("moved", a.Issuer.Home, to.Home, date(to.At))})
	}
	if from := a.Issuer.MovedFrom; from != nil {
		facts = append(facts, Fact{Text("fact.moved"), Text("moved", from.Home, a.Issuer.Home, date(from.At))})
	}
	return slices.Concat(renameFacts(a), facts, namesakeFacts(a))
}

func evidence(a *client.Assertion) string {
	return Text("evidence", Text("signed."+anchorKey(a.Anchor), a.Issuer.Home), a.Issuer.Home)
}

// anchorKey returns the end of the key of an anchor's text. An unknown anchor counts as the weakest.
func anchorKey(anchor string) string {
	if anchor == "domain" || anchor == "endorsement" {
		return anchor
	}
	return "home"
}
