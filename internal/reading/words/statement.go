package words

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// Statement is one assertion or claim in words.
type Statement struct {
	ID       string     `json:"id"`
	Says     Sentence   `json:"says"`
	Name     string     `json:"-"`                // the name that the issuer chose
	Context  string     `json:"context"`          // the issuer's own words, if it signed them
	Since    string     `json:"since"`            // when a log recorded it; "" if that is not known
	Dated    string     `json:"-"`                // the time that its signer wrote, which may be any; "" for none
	Standing string     `json:"standing"`         // who the issuer is known to be
	Evidence string     `json:"evidence"`         // how we know that it said this
	Ended    Sentence   `json:"ended"`            // empty while it is active
	Reason   Sentence   `json:"reason,omitempty"` // why it ended; only a badge has this, since it has no Facts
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
	return strings.TrimSpace(Text(saysKey(t), ""))
}

// saysKey returns the key of the sentence that says what a type means.
func saysKey(t protocol.AssertionType) string {
	if !isKnown(t) {
		return "says.other"
	}
	return "says." + string(t)
}

// Standing returns how an issuer is verified. node is the name of the node that says so.
func Standing(i *client.Issuer, node string) string { return english.standing(i, node) }

func (v voice) standing(i *client.Issuer, node string) string {
	text := v.text("standing.none")
	switch verified := i.Verification; {
	case verified != nil && verified.ByNamedNodes:
		text = v.text("standing.hidden", domainPart(verified.Domain).Text, node)
	case verified != nil && verified.By == protocol.ByDomain:
		text = v.text("standing.domain", domainPart(verified.Domain).Text, node)
	case verified != nil && verified.By == protocol.ByActivity:
		text = v.text("standing.activity", verified.VouchedBy)
	case i.DomainUnchecked:
		text = v.text("standing.unchecked", node)
	case i.Verified:
		text = v.text("standing.verified")
	}
	if objected(i) {
		return v.text("standing."+string(i.Status), text)
	}
	return text
}

var hashInText = lazyregexp.New(`\b[0-9a-fA-F]{64}\b`)

// StatementOf returns an assertion in words. node is the name of the node that shows it.
func StatementOf(a *client.Assertion, node string) Statement { return english.statement(a, node) }

func (v voice) statement(a *client.Assertion, node string) Statement {
	if isWithheld(a) {
		return v.withheldStatement(a)
	}
	s := Statement{
		ID: a.ID, Says: v.says(a), Name: Name(&a.Issuer), Context: a.Signed.Context, Since: v.Time(a.CreatedAt),
		Standing: v.standing(&a.Issuer, node), Evidence: v.evidence(a), Cautions: v.cautions(a), Domain: domainOf(a),
		Facts: append(v.issuerFacts(a), Fact{v.text("fact.reason"), a.RevocationReason}), IssuerID: a.Issuer.ID,
	}
	s.Quote = v.quoteOf(a)
	if since := verifiedSince(a); !since.IsZero() {
		s.Facts = slices.Insert(s.Facts, 0, Fact{v.text(sinceKey("fact.since", a)), v.Date(since)})
	}
	if dated := a.Signed.Timestamp; !dated.IsZero() {
		s.Dated = v.Time(dated)
	}
	if verified := droppedVerification(a); verified != nil {
		issuer := a.Issuer
		issuer.Verification = verified
		s.Standing = v.standing(&issuer, node)
	} else if a.DomainWhenLogged != nil {
		s.Standing = v.text("standing.today", s.Standing)
	}
	if a.Scope != "" {
		s.Says = append(s.Says, Part{Text: ": "}, Part{Text: a.Scope, Name: true})
	}
	if a.Revoked {
		s.Ended = v.sentence("ended."+ending(a.Revocation), v.withdrawer(a, ""), v.Time(a.RevokedAt))
	}
	if anchor := a.RevocationAnchor; anchor != "" {
		s.Facts = append(s.Facts, Fact{v.text("fact.ending"), v.text("signed."+anchorKey(anchor), a.Issuer.Home)})
	}
	if reported := a.ReportedRevocation; reported != nil && !a.RevocationKeyStolen { // a thief gets no say
		s.Facts = append(s.Facts, Fact{v.text("fact.reported"), reported.Reason})
	}
	if a.Type == protocol.TransformedBy {
		s.Source = hashInText.FindString(a.Scope + " " + a.Signed.Context)
	}
	if !a.SeenAt.IsZero() {
		s.Facts = append(s.Facts, Fact{v.text("fact.seen"), v.Time(a.SeenAt)})
	}
	if m := a.Metadata; m != nil {
		if m.DisplayName != m.OriginalFilename {
			s.Facts = append(s.Facts, Fact{v.text("fact.title"), m.DisplayName})
		}
		s.Facts = append(s.Facts, Fact{v.text("fact.file"), m.OriginalFilename}, Fact{v.text("fact.note"), m.Context})
	}
	s.Facts = slices.DeleteFunc(s.Facts, func(f Fact) bool { return f.Value == "" })
	return s
}

// IssuerFacts returns what else a node knows about who made an assertion: the whole of a domain that
// sentences shorten, whether it is in punycode, moves between homes, any log that alone dates a move or
// the withdrawal, and the namesakes that Cautions leaves out.
func IssuerFacts(a *client.Assertion) (facts []Fact) { return english.issuerFacts(a) }

func (v voice) issuerFacts(a *client.Assertion) (facts []Fact) {
	domain := domainOf(a)
	if domainPart(domain).Text != domain {
		facts = append(facts, Fact{v.text("fact.domain"), domain})
	}
	if strings.Contains("."+domain, ".xn--") {
		facts = append(facts, Fact{v.text("fact.spelling"), v.text("punycode")})
	}
	if to := a.Issuer.MovedTo; to != nil {
		facts = append(facts, Fact{v.text("fact.moved"), v.text("moved", a.Issuer.Home, to.Home, v.Date(to.At))})
	}
	if from := a.Issuer.MovedFrom; from != nil {
		facts = append(facts, Fact{v.text("fact.moved"), v.text("moved", from.Home, a.Issuer.Home, v.Date(from.At))})
	}
	return slices.Concat(v.renameFacts(a), facts, v.timingFacts(a), v.namesakeFacts(a))
}

// timingFacts names the nodes on whose word alone a move or a withdrawal preceded the end of its key.
func (v voice) timingFacts(a *client.Assertion) (facts []Fact) {
	for _, move := range []*client.Move{a.Issuer.MovedTo, a.Issuer.MovedFrom} {
		if move != nil && move.DatedBy != "" {
			facts = append(facts, Fact{v.text("fact.timing"), v.text("timing.move", move.DatedBy)})
		}
	}
	if node := a.RevocationDatedBy; node != "" {
		facts = append(facts, Fact{v.text("fact.timing"), v.text("timing.withdrawal", node)})
	}
	return slices.Compact(facts)
}

func (v voice) evidence(a *client.Assertion) string {
	if a.KeyStolen { // the domain no longer vouches for the key
		return v.text("evidence.home", a.Issuer.Home)
	}
	if position.AnchorUnchecked(a) {
		return v.text("evidence.unchecked", a.Issuer.Home)
	}
	return v.text("evidence."+anchorKey(a.Anchor), a.Issuer.Home)
}

// anchorKey returns the end of the key of an anchor's text. An unknown anchor counts as the weakest.
func anchorKey(anchor string) string {
	if anchor == "domain" || anchor == "endorsement" {
		return anchor
	}
	return "home"
}
