package assertion

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"mirnode/cmd/mir/internal/cli"
)

// TestLookupForAPerson checks that contradictions come first and revoked assertions last, that
// badges and keys name who vouches for them, and that no answer controls the terminal.
func TestLookupForAPerson(t *testing.T) {
	const issuer = `"issuer":{"id":"issuer_0123456789abcdef0123456789abcdef","name":"N","status":"UNVERIFIED","verified":false,"home":"home.test","verification":null}`
	for _, test := range []struct {
		name, assertions string
		conflicts        bool
		order            []string // required texts, in this order
		lacks            []string
	}{
		{"conflict", `{"id":"a1","type":"METHOD",` + issuer + `},{"id":"a2","type":"ISSUED_BY",` + issuer + `},
			{"id":"a3","type":"NOT_ISSUED_BY","revoked":true,"revocation":"REVOKED","revokedAt":"2026-11-02T03:04:05.678Z",` + issuer + `},
			{"id":"a4","type":"NOT_ISSUED_BY",` + issuer + `},{"id":"a5","type":"DISPUTE","signed":{"disputes":"a2"},` + strings.Replace(issuer, "_0", "_1", 1) + `}`, true,
			[]string{"CONFLICT", "DISPUTE  A signer with no verified domain disputes", "“N” (chosen by the issuer)", "disputes  a2", "a5", "NOT_ISSUED_BY", "a4", "ISSUED_BY", "a2", "METHOD", "a1",
				"Withdrawn or replaced:", "NOT_ISSUED_BY", "revoked 2026-11-02 03:04:05 UTC", "a3", "guidance"}, nil},
		{"no conflict: the node's order", `{"id":"a1","type":"METHOD",` + issuer + `},{"id":"a2","type":"NOT_ISSUED_BY",` + issuer + `}`, false,
			[]string{"METHOD", "a1", "NOT_ISSUED_BY", "a2"}, []string{"CONFLICT", "Withdrawn or replaced"}},
		{"the answer comes first", `{"id":"a1","type":"NOT_ISSUED_BY","anchor":"domain","signed":{"context":"Fake. https://n.test/fix"},"issuer":{"id":"i","name":"N",
			"verification":{"by":"domain","domain":"n.test"}}}`, false,
			[]string{"file\nn.test says this file is not theirs\n  they say  “Fake.”\n  source    https://n.test/fix\n", "How we know\n  sha256    h\n"}, []string{"calls itself"}},
		{"superseded", `{"id":"a1","type":"METHOD","revoked":true,"revocation":"SUPERSEDED","supersededBy":"a2","revocationReason":"new",` + issuer + `}`, false,
			[]string{"superseded by a2: “new”"}, nil},
		{"a domain that the node saw, and publishes the key", `{"id":"a1","type":"ISSUED_BY","anchor":"domain","issuer":{"id":"i","name":"N","status":"VERIFIED","verified":true,"home":"home.test",
			"verification":{"by":"domain","domain":"n.test","since":"2026-11-01T00:00:00Z"}}}`, false,
			[]string{"verified: owns the domain n.test (node:1 checked it in DNS)", "published by the issuer's own domain"}, []string{"home.test"}},
		{"by activity, in the home's word", `{"id":"a1","type":"ISSUED_BY","anchor":"home","issuer":{"id":"i","name":"N","status":"VERIFIED","verified":true,"home":"home.test",
			"verification":{"by":"activity","vouchedBy":"home.test"}}}`, false,
			[]string{"verified by its activity, according to its home home.test", "confirmed by the issuer's home, home.test"}, nil},
		{"said by the home, not seen here", `{"id":"a1","type":"ISSUED_BY","issuer":{"id":"i","name":"N","status":"UNVERIFIED","verified":false,"home":"home.test","verification":null,
			"detail":"its home says that it owns n.test; this node has not seen it"}}`, false, []string{"not verified", "this node has not seen it"}, nil},
		{"under review", `{"id":"a1","type":"ISSUED_BY","issuer":{"id":"i","name":"N","status":"RESTRICTED","home":"home.test"}}`, false, []string{"issuer    RESTRICTED, under review by its home; not verified"}, nil},
		{"suspended", `{"id":"a1","type":"ISSUED_BY","issuer":{"id":"i","name":"N","status":"SUSPENDED","verified":true,"home":"home.test"}}`, false, []string{"issuer    SUSPENDED by its home; verified"}, nil},
		{"of an issuer that the node does not know", `{"id":"a1","type":"ISSUED_BY","issuer":{"id":"issuer_0123456789abcdef0123456789abcdef","name":null,"status":"UNVERIFIED","verified":false,"home":null,"verification":null}}`, false,
			[]string{"the ID is issuer_0123456789abcdef0123456789abcdef", "confirmed by the issuer's home, -"}, nil},
		{"signed and unsigned", `{"id":"a1","type":"ISSUED_BY","context":"c","contextSigned":false,"signed":{"artifactMimeType":"image/png"},
			"metadata":{"displayName":"Title","originalFilename":"x.png","artifactMimeType":"text/html","artifactByteSize":7,"tags":["a","b"]},` + issuer + `}`, false,
			[]string{"“c” (not signed; the issuer or its home can edit it)", "title     “Title”", "image/png (signed); named “x.png”, 7 bytes (not signed)", "“a”, “b”"}, []string{"text/html"}},
		{"a key in wrong hands", `{"id":"a1","type":"ISSUED_BY","keyRevokedAt":"2026-11-02T00:00:00Z","keyCompromisedAt":"2026-11-01T00:00:00Z",` + issuer + `}`, false,
			[]string{"revoked 2026-11-02 00:00:00 UTC; NOT TRUSTED since 2026-11-01 00:00:00 UTC"}, nil},
		{"made while the key was in wrong hands", `{"id":"a1","type":"ISSUED_BY","createdAt":"2026-11-01T00:00:00.000Z","keyRevokedAt":"2026-11-02T00:00:00Z","keyCompromisedAt":"2026-11-01T00:00:00Z",` + issuer + `}`, false,
			[]string{"WARNING   signed after its key was compromised", "NOT TRUSTED since"}, nil},
		{"made before", `{"id":"a1","type":"ISSUED_BY","createdAt":"2026-10-31T23:59:59.999Z","keyRevokedAt":"2026-11-02T00:00:00Z","keyCompromisedAt":"2026-11-01T00:00:00Z",` + issuer + `}`, false,
			[]string{"NOT TRUSTED since"}, []string{"WARNING"}},
		{"made then, and revoked", `{"id":"a1","type":"ISSUED_BY","revoked":true,"createdAt":"2026-11-01T00:00:00.000Z","keyCompromisedAt":"2026-11-01T00:00:00Z",` + issuer + `}`, false,
			[]string{"Withdrawn or replaced"}, []string{"WARNING"}},
		{"a type of tomorrow", `{"id":"a1","type":"FORETOLD",` + issuer + `}`, false, []string{"FORETOLD  A signer with no verified domain says something about this file"}, nil},
		{"dangerous words", `{"id":"a\u001b[1","type":"M\nETHOD","scope":"s\u202e","context":"c\r","signed":{"disputes":"\u001b"},"metadata":{"displayName":"\u001b[2J"},
			"issuer":{"id":"i","name":"\u001b]0;x\u0007","status":"\u001b","home":"\u001b","verified":true,"detail":"\u001b"}}`, false, []string{`M\u000aETHOD`}, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			var answer lookup
			body := `{"artifactHash":"h","assertions":[` + test.assertions + `],"guidance":"guidance\u001b","truncated":true}`
			if err := json.Unmarshal([]byte(body), &answer); err != nil {
				t.Fatal(err)
			}
			answer.Conflicts = test.conflicts
			sortForDisplay(answer.Assertions, answer.Conflicts)
			var out bytes.Buffer
			if err := (printer{out: &out}).file(&answer, "node:1", &artifact{path: "file", hash: "h"}); err != nil {
				t.Fatal(err)
			}
			text := out.String()
			if !strings.Contains(text, "There are more statements") {
				t.Errorf("nothing is said of what is not shown:\n%s", text)
			}
			if line := strings.ReplaceAll(text, "\n", ""); cli.Printable(line) != line {
				t.Errorf("dangerous: %q", text)
			}
			rest := text
			for _, want := range test.order {
				_, after, found := strings.Cut(rest, want)
				if !found {
					t.Fatalf("%q is not there, or not in its place:\n%s", want, text)
				}
				rest = after
			}
			if i := slices.IndexFunc(test.lacks, func(s string) bool { return strings.Contains(text, s) }); i >= 0 {
				t.Errorf("%q is there:\n%s", test.lacks[i], text)
			}
		})
	}
}

func TestGuidanceDoesNotReferToJSON(t *testing.T) {
	const blocks = "Its operator has blocked an issuer: see blocked, and ask another node."
	for _, kept := range []string{"", "Read who says what."} {
		answer := lookup{}
		answer.Guidance = strings.TrimSpace(kept + " " + blocks)
		if err := json.Unmarshal([]byte(`[{"target":"spam.test","reason":"spam"}]`), &answer.Blocked); err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		if err := (printer{out: &out}).file(&answer, "node:1", &artifact{path: "file", hash: "h"}); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		if strings.Contains(text, "see blocked") || !strings.Contains(text, "spam.test") || !strings.Contains(text, kept) {
			t.Errorf("the guidance %q is shown as:\n%s", answer.Guidance, text)
		}
	}
}

func TestAShortAnswerSaysWhoseKeyHasEnded(t *testing.T) {
	const body = `{"artifactHash":"h","conflicts":true,"assertions":[
		{"id":"a1","type":"NOT_ISSUED_BY","anchor":"domain",
			"issuer":{"id":"i1","verification":{"by":"domain","domain":"one.test"}}},
		{"id":"a2","type":"ISSUED_BY","anchor":"domain","createdAt":"2026-10-01T00:00:00Z",
			"keyRevokedAt":"2026-11-02T00:00:00Z","keyCompromisedAt":"2026-11-01T00:00:00Z",
			"issuer":{"id":"i2","verification":{"by":"domain","domain":"two.test"}}}]}`
	var answer lookup
	if err := json.Unmarshal([]byte(body), &answer); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := (printer{out: &out, short: true}).file(&answer, "node:1", &artifact{path: "file", hash: "h"}); err != nil {
		t.Fatal(err)
	}
	if want := "  key       two.test: published by the issuer's own domain; revoked"; !strings.Contains(out.String(), want) {
		t.Errorf("the short answer is:\n%s\nwant %q in it", &out, want)
	}
}
