package words_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

var day = time.Date(2026, 3, 4, 0, 0, 0, 0, time.UTC)

// traits change an assertion whose issuer has verified its domain.
var traits = map[string]func(*client.Assertion){
	"unverified": func(a *client.Assertion) {
		a.Issuer.Status, a.Issuer.Verified, a.Issuer.Verification = protocol.IssuerUnverified, false, nil
	},
	"unchecked":    func(a *client.Assertion) { a.Issuer.DomainUnchecked = true },
	"active":       func(a *client.Assertion) { a.Issuer.Verification = &client.Verification{By: protocol.ByActivity} },
	"restricted":   func(a *client.Assertion) { a.Issuer.Status, a.Issuer.Verified = protocol.IssuerRestricted, false },
	"suspended":    func(a *client.Assertion) { a.Issuer.Status, a.Issuer.Verified = protocol.IssuerSuspended, false },
	"revoked":      func(a *client.Assertion) { a.Revoked, a.RevokedAt = true, day },
	"superseded":   func(a *client.Assertion) { a.Revoked, a.RevokedAt, a.Revocation = true, day, "SUPERSEDED" },
	"compromised":  func(a *client.Assertion) { a.KeyCompromisedAt = day },
	"stolen":       func(a *client.Assertion) { a.KeyStolen = true },
	"by-thief":     func(a *client.Assertion) { a.RevocationKeyStolen = true },
	"late":         func(a *client.Assertion) { a.Issuer.Verification.FirstSight = true },
	"recent":       func(a *client.Assertion) { a.Issuer.Verification.Recent = true },
	"unanchored":   func(a *client.Assertion) { a.Issuer.HasAnchoredKey, a.Anchor = true, "home" },
	"newer":        func(a *client.Assertion) { a.CreatedAt = day.Add(time.Hour) },
	"older":        func(a *client.Assertion) { a.Issuer.Verification.Since = day.AddDate(-2, 0, 0) },
	"ai":           func(a *client.Assertion) { a.Scope = "AI-generated" },
	"satire":       func(a *client.Assertion) { a.Scope = "satire" },
	"photographer": func(a *client.Assertion) { a.Scope = "photographer" },
	"explained":    func(a *client.Assertion) { a.RevocationReason = "It was manipulated." },
	"second":       func(a *client.Assertion) { a.Issuer.ID += "2" },
	"against-c":    func(a *client.Assertion) { a.Signed.Disputes = "c.test METHOD" },
	"reported":     func(a *client.Assertion) { a.ReportedRevocation = &client.ReportedRevocation{At: day} },
	"hosted":       func(a *client.Assertion) { a.Anchor = client.AnchorHome },
	"gif":          func(a *client.Assertion) { a.Signed.ArtifactMimeType = "image/gif" },
	"edited":       func(a *client.Assertion) { a.Scope = "edited" },
	"pdf":          func(a *client.Assertion) { a.Signed.ArtifactMimeType = "application/pdf" },
	"quoted":       func(a *client.Assertion) { a.Signed.Context = "Impersonates our CFO" },
	"2013":         func(a *client.Assertion) { a.Signed.Context = "Published on 14 March 2013." },
	"2026":         func(a *client.Assertion) { a.Signed.Context = "Published on 1 March 2026." },
	"sold": func(a *client.Assertion) {
		a.DomainWhenLogged = &client.LoggedDomain{
			Domain: a.Issuer.Verification.Domain, Since: day.AddDate(-3, 0, 0), Change: client.DomainSucceeded,
			ChangedAt: day.Add(time.Minute),
		}
	},
	"replaced": func(a *client.Assertion) {
		a.DomainWhenLogged = &client.LoggedDomain{Domain: "old.test", Change: client.DomainReplaced, ChangedAt: day, MovedTo: "a.test"}
	},
	"lapsed": func(a *client.Assertion) {
		a.DomainWhenLogged = &client.LoggedDomain{Domain: "old.test", Change: client.DomainLapsed}
	},
	"unconfirmed": func(a *client.Assertion) {
		a.DomainWhenLogged = &client.LoggedDomain{Domain: "old.test", Change: client.DomainLapsed, Unconfirmed: true}
	},
	"added": func(a *client.Assertion) { a.DomainWhenLogged = &client.LoggedDomain{Change: client.DomainAdded} },
	"moved": func(a *client.Assertion) { a.Issuer.ID, a.Issuer.MovedTo = "old", &client.Move{IssuerID: a.Issuer.ID} },
	"after": func(a *client.Assertion) { a.Issuer.AfterMove = true },
	"namesake": func(a *client.Assertion) {
		a.Issuer.Namesakes = &client.Namesakes{
			Issuers: []client.Namesake{{Domain: "other.test", Since: day.AddDate(-1, 0, 0), SameName: true}},
		}
	},
}

// said reads assertions that are separated by commas. Each has a domain, a type and any traits.
func said(text string) (all []client.Assertion) {
	for one := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' }) {
		f := strings.Fields(one)
		a := client.Assertion{
			ID: f[0] + " " + f[1], Type: protocol.AssertionType(f[1]), CreatedAt: day, Anchor: "domain",
			Issuer: client.Issuer{
				ID: f[0], Name: "Chosen", Status: protocol.IssuerVerified, Verified: true, Home: "home.test",
				Verification: &client.Verification{By: protocol.ByDomain, Domain: f[0], Since: day},
			},
		}
		for _, trait := range f[2:] {
			traits[trait](&a)
		}
		all = append(all, a)
	}
	return all
}

// sentences returns the headline and the additions.
func sentences(r *words.Reading) string {
	text := r.Headline.String()
	for _, added := range r.Additions {
		text += "|" + added.Says.String()
	}
	return text
}

func TestStates(t *testing.T) {
	const nobody = "A signer with no verified domain "
	for _, c := range []struct {
		said  string
		state words.State
		want  string // the start of the headline and the cautions
	}{
		{"", words.None, "Nobody has said anything about this exact file []"},
		{"a.test METHOD, b.test ISSUED_BY", words.Theirs, "b.test says this file is theirs []"},
		{"a.test ISSUED_BY, b.test ISSUED_BY older", words.Shared, "b.test says this file is theirs|a.test says this file is theirs []"},
		{"a.test ISSUED_BY, a.test NOT_ISSUED_BY newer", words.NotTheirs, "a.test says this file is not theirs"},
		{"a.test NOT_ISSUED_BY, a.test ISSUED_BY newer", words.Theirs, "a.test says this file is theirs"},
		{"a.test NOT_ISSUED_BY older, b.test ISSUED_BY", words.Disagree, "a.test says this file is not theirs|b.test says this file is theirs []"},
		{"a.test DISPUTE, b.test NOT_ISSUED_BY", words.Disagree, "b.test says this file is not theirs|a.test disputes"},
		{"a.test DISPUTE", words.Disagree, "a.test disputes"},
		{"a.test DISPUTE against-c, b.test ISSUED_BY, c.test METHOD", words.Theirs, "b.test says this file is theirs|a.test disputes another statement"},
		{"a.test DISPUTE against-c, c.test METHOD older", words.Disagree, "c.test says how this file was made|a.test disputes"},
		{"a.test METHOD older, b.test NOT_ISSUED_BY", words.Described, "a.test says how this file was made|b.test says this file is not"},
		{"a.test ISSUED_BY superseded", words.Withdrawn, "a.test replaced"},
		{"a.test ISSUED_BY revoked", words.Withdrawn, "a.test withdrew its statement on 4 March 2026, and no longer claims this file []"},
		{"a.test NOT_ISSUED_BY revoked", words.Withdrawn, "a.test withdrew its denial of this file on 4 March 2026 []"},
		{"a.test METHOD revoked", words.Withdrawn, "a.test withdrew its statement on 4 March 2026 []"},
		{"a.test INTENT, b.test ISSUED_BY revoked", words.Described, "a.test says what this file is for"},
		{"a.test TRANSFORMED_BY", words.Version, "a.test says there is another version"},

		// The registrable domain cannot be hidden.
		{"herald.test.evil.test ISSUED_BY", words.Theirs, "herald.test.evil.test (a subdomain of evil.test) says"},
		{"herald.test." + strings.Repeat("w", 60) + ".evil.co.uk ISSUED_BY", words.Theirs, "….evil.co.uk (a subdomain of evil.co.uk)"},
		{"xn--hrald-zwe.test ISSUED_BY", words.Theirs, "xn--hrald-zwe.test says"},

		// A domain has one position, and two issuers without one never read the same.
		{"a.test ISSUED_BY, a.test NOT_ISSUED_BY second newer", words.NotTheirs, "a.test says this file is not theirs []"},
		{"a ISSUED_BY unverified, b DISPUTE unverified", words.Disagree, nobody + "says this file is theirs|Another signer with no"},

		// What is cheap does not take the headline.
		{"x DISPUTE unverified, a.test ISSUED_BY", words.Theirs, "a.test says this file is theirs []"},
		{"x DISPUTE active, a.test ISSUED_BY", words.Theirs, "a.test says this file is theirs []"},
		{"x DISPUTE unverified suspended, a.test ISSUED_BY", words.Theirs, "a.test says this file is theirs []"},
		{"x ISSUED_BY unverified, a.test NOT_ISSUED_BY, a.test DISPUTE", words.NotTheirs, "a.test says this file is not theirs|a.test disputes what is said about this file []"},
		{"x DISPUTE unverified, a.test ISSUED_BY revoked", words.Withdrawn, "a.test withdrew"},
		{"a.test ISSUED_BY unanchored newer, a.test NOT_ISSUED_BY", words.NotTheirs, "a.test says this file is not theirs []"},
		{"a.test NOT_ISSUED_BY unanchored, b.test ISSUED_BY", words.Disagree, "b.test says this file is theirs|Someone using a key that a.test has not"},

		// What the home says changes no position.
		{"a.test NOT_ISSUED_BY older suspended, b.test ISSUED_BY", words.Disagree, "a.test says this file is not theirs|b.test says this file is theirs [The server home.test has suspended the account of a.test."},
		{"a.test NOT_ISSUED_BY older compromised, b.test ISSUED_BY", words.Disagree, "a.test says this file is not theirs|b.test"},
		{"a.test ISSUED_BY stolen newer, a.test NOT_ISSUED_BY", words.NotTheirs, "a.test says this file is not theirs []"},

		// Cautions stand with the headline.
		{"a.test ISSUED_BY older recent, b.test NOT_ISSUED_BY recent", words.Disagree, "a.test says this file is theirs|b.test says this file is not theirs []"},
		{"a.test ISSUED_BY older, b.test NOT_ISSUED_BY recent", words.Disagree, "a.test says this file is theirs|b.test says this file is not theirs []"},
		{"a ISSUED_BY unverified", words.Theirs, nobody + "says this file is theirs [This signer is not verified"},
		{"a ISSUED_BY active", words.Theirs, nobody + "says this file is theirs [This signer has not proved who it is"},
		{"a.test ISSUED_BY restricted", words.Theirs, "a.test says this file is theirs [The server home.test has restricted the account of a.test"},
		{"a.test ISSUED_BY suspended", words.Theirs, "a.test says this file is theirs [The server home.test has suspended the account of a.test"},
		{"a.test ISSUED_BY compromised", words.Theirs, "a.test says this file is theirs [The signing key has been reported as stolen"},
		{"a.test ISSUED_BY unanchored newer, a.test NOT_ISSUED_BY compromised", words.NotTheirs, "a.test says this file is not theirs"},
		{"a.test ISSUED_BY unanchored", words.Theirs, "Someone using a key that a.test has not confirmed says this file is theirs [a.test has"},
		{"a.test ISSUED_BY reported", words.Theirs, "a.test says this file is theirs [The server home.test reports that this statement was withdrawn"},
		{"a.test ISSUED_BY namesake", words.Theirs, "a.test says this file is theirs [a.test is not other.test, which was verified earlier"},
		{"a.test ISSUED_BY namesake late", words.Theirs, "a.test says this file is theirs [a.test is not other.test, although the two are easy to confuse. This server cannot tell"},
		{"a.test ISSUED_BY stolen", "disowned", "Someone using a key reported as stolen from a.test says this file is theirs [a.test reports that the signing key was stolen"},
		{"a.test ISSUED_BY revoked by-thief", words.Withdrawn, "a.test withdrew its statement on 4 March 2026, and no longer claims this file [The key that signed the withdrawal has been reported"},
		{"a.test ISSUED_BY reported by-thief", words.Theirs, "a.test says this file is theirs [A withdrawal was recorded on 4 March 2026"},
		{"a.test ISSUED_BY namesake older", words.Theirs, "a.test says this file is theirs []"},

		// The domain that the issuer held at the time counts.
		{"a.test ISSUED_BY replaced", words.Theirs, "old.test says this file is theirs [This signer held old.test when the statement was recorded, but it has since moved to a.test"},
		{"a ISSUED_BY unverified lapsed", words.Theirs, "old.test says this file is theirs [This signer held old.test"},
		{"a ISSUED_BY unverified unconfirmed", words.Theirs, nobody + "says this file is theirs [The server home.test says"},
		{"a.test ISSUED_BY moved, a.test NOT_ISSUED_BY newer", words.NotTheirs, "a.test says this file is not theirs []"},
		{"a ISSUED_BY unverified moved after lapsed", words.Theirs, nobody + "says this file is theirs [The server home.test recorded"},
		{"a.test ISSUED_BY added", words.Theirs, nobody + "says this file is theirs [This signer had no verified domain"},
	} {
		l := client.Lookup{Assertions: said(c.said)}
		r := words.Read(&l, "node.example")
		got := fmt.Sprint(sentences(r), " ", r.Cautions)
		if r.State != c.state || !strings.HasPrefix(got, c.want) || r.Icon == "" || len(r.Statements) != len(l.Assertions) {
			t.Errorf("%s: got %s with %q, want %s with %q", c.said, r.State, got, c.state, c.want)
		}
		if strings.Contains(got, "Chosen") {
			t.Errorf("%s: the issuer's name is in %q", c.said, got)
		}
	}
}

func TestAConflictThatTheHeadlineLeavesOutIsMentioned(t *testing.T) {
	listed := words.Read(&client.Lookup{Conflicts: true, Assertions: said("a.test ISSUED_BY, x DISPUTE unverified")}, "")
	if !strings.Contains(listed.Others, "conflicting statements") || listed.Cautions != nil {
		t.Errorf("a stranger's objection: %+v", listed)
	}
	unseen := words.Read(&client.Lookup{Conflicts: true, Assertions: said("a.test ISSUED_BY")}, "")
	if !strings.Contains(unseen.Others, "not shown here") {
		t.Errorf("one side of a conflict: %+v", unseen)
	}
}

func TestAHomeChangesNothingByDroppingAVerification(t *testing.T) {
	for days, recent := range map[int]bool{29: true, 31: false} {
		l := client.Lookup{Assertions: said("a.test ISSUED_BY unverified")}
		l.Assertions[0].DomainWhenLogged = &client.LoggedDomain{
			Domain: "a.test", Since: time.Now().AddDate(0, 0, -days), Change: client.DomainDropped,
		}
		r := words.Read(&l, "node.example")
		if strings.Contains(r.Others, "a.test has been verified for less than 30 days") != recent {
			t.Errorf("after %d days, the remarks are %q", days, r.Others)
		}
		if got := r.Statements[0].Standing; !strings.HasPrefix(got, "verified: owns the domain a.test") {
			t.Errorf("the standing is %q", got)
		}
		if got := fmt.Sprint(r.Bylines); !strings.Contains(got, "has been verified since") {
			t.Errorf("the bylines are %s", got)
		}
	}
}

func TestABlockedStrangerDoesNotAnswerForTheAskedDomain(t *testing.T) {
	l := client.Lookup{Blocked: []client.Block{{Target: "spam.test", Reason: "Spam"}}}
	for asked, want := range map[string]string{
		"": "does not keep", "spam.test": "does not keep", "www.spam.test": "does not keep",
		"times.test": "has no statement", "nospam.test": "has no statement",
	} {
		r, _ := words.ReadAnswer(position.Weigh(position.Evidence{Lookup: &l, Asked: asked}), "node.example")
		if !strings.Contains(r.Headline.String(), want) || r.State != words.Blocked || len(r.Cautions) != 1 {
			t.Errorf("asked about %q: got %s with %s %s, want %q", asked, r.State, r.Headline, r.Cautions, want)
		}
	}
}

func TestAReasonEndsItsSentence(t *testing.T) {
	for reason, want := range map[string]string{"Spam": "“Spam”.", "It is spam.": "“It is spam.”"} {
		for _, notice := range []words.Sentence{
			words.BlockNotice(&client.Block{Reason: reason}, ""), words.WithheldNotice(&client.Withheld{Reason: reason}),
		} {
			if !strings.HasSuffix(notice.String(), want) {
				t.Errorf("%q does not end with %s", notice, want)
			}
		}
	}
}

func TestAnUnconfirmedKeyDoesNotMakeTheDomainsOwnStatement(t *testing.T) {
	for _, typ := range []string{"ISSUED_BY", "NOT_ISSUED_BY", "METHOD"} {
		r := words.Read(&client.Lookup{Assertions: said("a.test " + typ + " unanchored")}, "")
		if !strings.HasPrefix(r.Caveat, "This may not be") {
			t.Errorf("%s has the caveat %q", typ, r.Caveat)
		}
	}
}

func TestALaterPageKeepsTheHeadline(t *testing.T) {
	first := words.Read(&client.Lookup{Assertions: said("a.test NOT_ISSUED_BY, b.test METHOD")}, "")
	r := first.Continued(words.Read(&client.Lookup{Assertions: said("x ISSUED_BY unverified")}, ""))
	if r.State != words.NotTheirs || len(r.Statements) != 2 || r.Statements[1].ID != "x ISSUED_BY" {
		t.Errorf("the reading is %+v, want the first page's denial, followed by the later statement", r)
	}
}

func TestMisleadingNames(t *testing.T) {
	const domain, mark, scripts = "contains a domain", "imitates a mark", "mixes letters"
	for name, want := range map[string]string{
		"The Daily Herald (herald.test)": domain, "HERALD．ＣＯＭ": domain, "herald。co。uk": domain, "notcheap.test": domain,
		"Herald ✓": mark, "Herald ✅": mark, "Herald (𝐕erified)": mark, "Le Héraut vérifié": mark,
		"The Daily Hеrald":   scripts,
		"Cheap (cheap.test)": "", "www.cheap.test": "", "Node.js Weekly": "", "St.Louis Post": "", "Новая Газета Europe": "",
		"Unverified Rumours": "",
	} {
		a := &said("cheap.test ISSUED_BY")[0]
		a.Issuer.Name = name
		got := words.Cautions(a)
		if (want == "") != (got == nil) || !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("%q: got %v, want %q", name, got, want)
		}
		if shown := words.Name(&a.Issuer); strings.ContainsAny(shown, "✓✅") {
			t.Errorf("%q is shown with its check mark", shown)
		}
	}
}

func TestABadgeHasOnlyTheNameOfTheSitesOwnIssuer(t *testing.T) {
	l := client.Lookup{Assertions: said("a.test ISSUED_BY, b.test DISPUTE, x DISPUTE unverified")}
	l.Assertions[0].Issuer.Name, l.Assertions[2].Scope, l.Assertions[2].Signed.Context = "Own", "Chosen", "Chosen"
	for site, own := range map[string]bool{"a.test": true, "www.a.test": true, "news.a.test": true, "nota.test": false, "": false} {
		badge, _ := json.Marshal(badgeOn(&l, site))
		if got := string(badge); strings.Contains(got, "Chosen") || strings.Contains(got, "Own") != own {
			t.Errorf("on %q: %s", site, got)
		}
	}
}

func TestABadgeQuotesOnlyADomainsOwnReasonForAWithdrawal(t *testing.T) {
	for statement, want := range map[string]bool{
		"a.test ISSUED_BY revoked":          true,
		"a.test ISSUED_BY revoked by-thief": false,
		"x ISSUED_BY unverified revoked":    false,
	} {
		l := client.Lookup{Assertions: said(statement)}
		l.Assertions[0].RevocationReason = "Too early"
		badge, _ := json.Marshal(badgeOn(&l, ""))
		if got := strings.Contains(string(badge), "Too early"); got != want {
			t.Errorf("the badge of %q has the reason: %t, want %t", statement, got, want)
		}
	}
}

func TestABadgeSpeaksForTheSitesOwnDomain(t *testing.T) {
	l := client.Lookup{Conflicts: true, Assertions: said("a.test ISSUED_BY, b.test NOT_ISSUED_BY older")}
	own := badgeOn(&l, "www.a.test")
	text, _ := json.Marshal(own)
	if own.State != words.Theirs || strings.Contains(string(text), "b.test") || !strings.Contains(own.Others, "have also made statements") {
		t.Errorf("on its own site: %s", text)
	}
	const both = "b.test says this file is not theirs|a.test says this file is theirs"
	if got := sentences(badgeOn(&l, "blog.test")); got != both {
		t.Errorf("on another site: got %q, want %q", got, both)
	}
}

func TestAFirstSightStatesNoOrder(t *testing.T) {
	for text, unknown := range map[string]bool{
		"a.test NOT_ISSUED_BY late, b.test ISSUED_BY older": true, "a.test NOT_ISSUED_BY, b.test ISSUED_BY older late": false,
	} {
		r := words.Read(&client.Lookup{Assertions: said(text)}, "")
		if strings.Contains(r.Others, "does not establish") != unknown {
			t.Errorf("%s: the remarks are %q", text, r.Others)
		}
	}
}

// The browser tests run the same cases through api/pages/js/signer.js.
func TestSignersOfProofs(t *testing.T) {
	data, err := os.ReadFile("testdata/signers.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Case, Listed, Key string
		VerifiedAt        time.Time
		Shown             client.Assertion
	}
	if err := json.Unmarshal(data, &cases); err != nil || len(cases) == 0 {
		t.Fatal("there are no cases", err)
	}
	for _, c := range cases {
		says, _ := words.Proved(&c.Shown, &protocol.Issuer{Domain: c.Listed, VerifiedAt: c.VerifiedAt}, day)
		if want := words.Text(c.Key, c.Listed, "") + " says"; !strings.HasPrefix(strings.ToLower(says.String()), want) {
			t.Errorf("%s: got %q, want %q", c.Case, says, want)
		}
	}
}

// badgeOn returns the words of a badge on a site.
func badgeOn(l *client.Lookup, site string) *words.Reading {
	return words.In(language.English).ReadBadge(new(inquiry.Node).Badge(l, site), "node.example")
}
