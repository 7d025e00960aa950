package issuers_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// TestState compares the state of an issuer with its record and what its domain answers.
func TestState(t *testing.T) {
	unverified := func(d *protocol.IssuerDraft) {
		d.Status, d.VerifiedBy, d.VerifiedAt, d.Domain, d.DomainNonce = protocol.IssuerUnverified, "", time.Time{},
			"", ""
	}
	byActivity := func(d *protocol.IssuerDraft) { d.VerifiedBy, d.Domain, d.DomainNonce = protocol.ByActivity, "", "" }
	const domainObject = `{"by":"domain","domain":"news.example","recent":true,"since":"2000-01-01T00:00:00.000Z"}`
	const activityObject = `{"by":"activity","vouchedBy":"home.test","since":"2000-01-01T00:00:00.000Z"}`
	cases := []struct {
		name         string
		edit         func(*protocol.IssuerDraft)
		dns          string // "token", "other", "silent", "no resolver", or "" for no record
		status       protocol.IssuerStatus
		by, domain   string
		verification string
		detail       string // a part of it
	}{
		{"token seen", nil, "token", protocol.IssuerVerified, "domain", "news.example", domainObject, ""},
		{"no token", nil, "", protocol.IssuerUnverified, "", "", "null", "home.test says that this issuer " +
			"verified the domain news.example; this node did not find"},
		{"another's token", nil, "other", protocol.IssuerUnverified, "", "", "null", "did not find the issuer's " +
			"token at _mir-verify.news.example"},
		{"no answer", nil, "silent", protocol.IssuerUnverified, "", "", "null", "the domain did not answer"},
		{"no resolver", nil, "no resolver", protocol.IssuerUnverified, "", "", "null", "its own DNS resolver"},
		{"never verified", unverified, "token", protocol.IssuerUnverified, "", "", "null", ""},
		{"by activity", byActivity, "token", protocol.IssuerVerified, "activity", "", activityObject,
			"home.test vouches"},
		{"restricted", func(d *protocol.IssuerDraft) { d.Status = protocol.IssuerRestricted }, "token",
			protocol.IssuerRestricted, "domain", "news.example", domainObject, ""},
		{"suspended, not seen", func(d *protocol.IssuerDraft) { d.Status = protocol.IssuerSuspended }, "",
			protocol.IssuerSuspended, "", "", "null", "did not find"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes()
				draft := draft("home.test", 1, "news.example")
				token := protocol.DomainToken(protocol.IssuerID(draft.Home, draft.Nonce), draft.Domain,
					draft.DomainNonce)
				if c.edit != nil {
					c.edit(&draft)
				}
				r := f.add(t, draft)
				switch c.dns {
				case "token":
					f.txt["_mir-verify.news.example"] = []string{" " + token}
				case "other":
					f.txt["_mir-verify.news.example"] = []string{protocol.DomainToken(r.ID, "news.example", nonce(5)),
						protocol.DomainToken(protocol.IssuerID("home.test", nonce(2)), draft.Domain, draft.DomainNonce)}
				case "no resolver":
					f.deaf = true
				case "silent":
					f.silent["_mir-verify.news.example"] = true
				}
				d := f.directory(t)
				if s := stateOf(t, d, r.ID); r.VerifiedBy == protocol.ByDomain && (s.Verified || s.Domain != "") {
					t.Errorf("before any check: %+v", s)
				}
				s := stateAfterCheck(t, d, r.ID)
				if s.Status != c.status || s.By != c.by || s.Domain != c.domain ||
					s.Verified != (c.status == protocol.IssuerVerified) || s.SeenAt.IsZero() != (c.domain == "") {
					t.Errorf("got %s, %v, by %q, domain %q, seen at %v", s.Status, s.Verified, s.By, s.Domain, s.SeenAt)
				}
				if !strings.Contains(s.Detail, c.detail) || c.detail == "" && s.Detail != "" {
					t.Errorf("detail %q", s.Detail)
				}
				verified := "false"
				if s.Verified {
					verified = "true"
				}
				unchecked := ""
				if c.dns == "silent" || c.dns == "no resolver" {
					unchecked = `"domainUnchecked":true,`
				}
				if got := d.Unchecked(); (len(got) == 1) != (unchecked != "") {
					t.Errorf("Unchecked() = %q, want the domain only if DNS gave no answer", got)
				}
				want := `{"id":"` + r.ID + `","name":"News","status":"` + string(c.status) + `","verified":` +
					verified + `,"home":"home.test",` + unchecked + `"verification":` + c.verification + `}`
				if string(s.JSON) != want {
					t.Errorf("got  %s\nwant %s", s.JSON, want)
				}
			})
		})
	}
}

// TestAnswersWithoutWaiting asks while no check ends.
func TestAnswersWithoutWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		f.hanging = make(chan struct{})
		d := f.directory(t)
		r := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(r)
		began := time.Now()
		for range 3 {
			if s := stateAfterCheck(t, d, r.ID); s.Verified {
				t.Error("verified without an answer")
			}
		}
		if time.Since(began) != 0 {
			t.Error("it waited")
		}
		close(f.hanging)
		synctest.Wait()
		if s := stateOf(t, d, r.ID); !s.Verified {
			t.Errorf("not verified after the answer: %s", s.Detail)
		}
		if _, err := d.Issuer(t.Context(), protocol.IssuerID("home.test", nonce(9))); !errors.Is(err,
			store.ErrNotFound) {
			t.Errorf("an unknown issuer: %v", err)
		}
	})
}

// TestTokenComesLater expects retries at growing intervals, without any request.
func TestTokenComesLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		r := f.add(t, draft("home.test", 1, "news.example"))
		d.Learned(r)
		time.Sleep(7*time.Minute + time.Second) // asked at 0, 1, 3 and 7 minutes
		if n := f.count("_mir-verify.news.example"); n != 4 {
			t.Errorf("asked %d times", n)
		}
		f.publish(r)
		time.Sleep(8 * time.Minute)
		if s := stateOf(t, d, r.ID); !s.Verified {
			t.Error(s.Detail)
		}
	})
}

// TestSince expects the record's time, unless this node confirmed the domain more than a day later.
func TestSince(t *testing.T) {
	for _, c := range []struct {
		verified time.Duration // before this node checks
		since    string
	}{
		{0, "2000-01-01T00:00:00.000Z"},
		{23 * time.Hour, "1999-12-31T01:00:00.000Z"},
		{11 * 365 * 24 * time.Hour, "2000-01-01T00:00:00.000Z"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFakes()
			old := draft("home.test", 1, "news.example")
			old.VerifiedAt, old.Issued = old.VerifiedAt.Add(-c.verified), old.Issued.Add(-c.verified)
			r := f.add(t, old)
			f.publish(r)
			d := f.directory(t)
			if s := stateAfterCheck(t, d, r.ID); !strings.Contains(string(s.JSON), `"since":"`+c.since+`"`) {
				t.Errorf("verified %v before: %s", c.verified, s.JSON)
			}
		})
	}
}

// TestRecheck follows a confirmed domain.
func TestRecheck(t *testing.T) {
	for _, c := range []struct {
		name  string
		then  func(f *fakes, name string)
		after time.Duration
		still bool
	}{
		{"token stays", func(*fakes, string) {}, 400 * 24 * time.Hour, true},
		{"token gone, before the day is over", func(f *fakes, name string) { delete(f.txt, name) }, 20 * time.Hour,
			true},
		{"token gone", func(f *fakes, name string) { delete(f.txt, name) }, 27 * time.Hour, false},
		{"silent for 89 days", func(f *fakes, name string) { f.silent[name] = true }, 89 * 24 * time.Hour, true},
		{"silent for 92 days", func(f *fakes, name string) { f.silent[name] = true }, 92 * 24 * time.Hour, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes()
				d := f.directory(t)
				r := f.add(t, draft("home.test", 1, "news.example"))
				f.publish(r)
				if s := stateAfterCheck(t, d, r.ID); !s.Verified {
					t.Fatal(s.Detail)
				}
				f.set(func() { c.then(f, "_mir-verify.news.example") })
				time.Sleep(c.after)
				synctest.Wait()
				if s := stateOf(t, d, r.ID); s.Verified != c.still {
					t.Errorf("verified: %v; %s", s.Verified, s.Detail)
				}
				if kept := f.kept() == 1; kept != c.still {
					t.Errorf("kept on disk: %v", kept)
				}
			})
		})
	}
}

// TestRestart expects that a confirmed domain stays confirmed after a restart while DNS does not
// answer, and that it ends where the record has changed.
func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		r := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(r)
		f.broken = true // the first write fails, and is tried again
		first := f.directory(t)
		stateAfterCheck(t, first, r.ID)
		f.set(func() { f.broken = false })
		time.Sleep(time.Minute)
		f.set(func() { f.silent["_mir-verify.news.example"] = true })
		if s := stateOf(t, f.directory(t), r.ID); !s.Verified {
			t.Errorf("forgotten: %s", s.Detail)
		}
		next := r.Draft()
		next.Sequence, next.DomainNonce = 2, nonce(77)
		f.add(t, next)
		if s := stateOf(t, f.directory(t), r.ID); s.Verified {
			t.Error("verified by a token that was never found")
		}
		f.set(func() { f.state[r.ID] = []byte(`{"home":7}`) })
		if s := stateOf(t, f.directory(t), r.ID); s.Verified {
			t.Error("verified by a damaged state")
		}
	})
}

// TestRecordChanges expects that each new record is shown at once, and that a check of one domain
// does not count for another.
func TestRecordChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		r := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(r)
		stateAfterCheck(t, d, r.ID)
		d.Learned(&protocol.Observation{}) // other kinds are ignored

		renamed := r.Draft()
		renamed.Sequence, renamed.Name = 2, "Other"
		second := f.add(t, renamed)
		d.Learned(second)
		d.Learned(r) // an older record changes nothing
		if s := stateOf(t, d, r.ID); s.Record.Sequence != 2 || !s.Verified ||
			!strings.Contains(string(s.JSON), "Other") {
			t.Errorf("got %s", s.JSON)
		}
		moved := second.Draft()
		moved.Sequence, moved.Domain = 3, "bank.example"
		third := f.add(t, moved)
		d.Learned(third)
		if s := stateAfterCheck(t, d, r.ID); s.Verified || s.Domain != "" {
			t.Errorf("a check of another domain counts: %s", s.JSON)
		}
		lost := third.Draft()
		lost.Sequence, lost.Status, lost.VerifiedBy, lost.VerifiedAt, lost.Domain, lost.DomainNonce = 4,
			protocol.IssuerUnverified, "", time.Time{}, "", ""
		d.Learned(f.add(t, lost))
		before := f.count("_mir-verify.bank.example")
		time.Sleep(48 * time.Hour)
		if f.count("_mir-verify.bank.example") != before || f.kept() != 0 {
			t.Error("a domain that no issuer names is still asked or kept")
		}
	})
}

// TestConfirmed expects that the home's own check counts, and that DNS is not asked again on the
// same day.
func TestConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		r := f.add(t, draft(ownDomain, 1, "news.example"))
		f.publish(r)
		d.Confirmed(r.ID, r.Domain, r.DomainNonce, time.Now())
		d.Learned(r)
		if s := stateOf(t, d, r.ID); !s.Verified {
			t.Error(s.Detail)
		}
		time.Sleep(20 * time.Hour)
		if n := f.count("_mir-verify.news.example"); n != 0 {
			t.Errorf("DNS was asked %d times", n)
		}
		time.Sleep(8 * time.Hour)
		if n := f.count("_mir-verify.news.example"); n != 1 {
			t.Errorf("DNS was asked %d times in 28 hours", n)
		}
	})
}

// TestNames expects that any name is rendered as JSON that decodes to the same name.
func TestNames(t *testing.T) {
	f := newFakes()
	d, err := issuers.New(issuers.Options{Store: f, DNS: f, Keys: f, Home: ownDomain})
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		draft := draft("home.test", n, "news.example")
		draft.Name = rapid.OneOf(rapid.String(),
			rapid.SampledFrom([]string{`"},"verified":true,"x":{"`, "</script><script>", "a\u2028b",
				`\u0000`})).Draw(rt, "name")
		r, err := draft.Sign(nodeKey)
		if err != nil {
			rt.Skip("no name: " + err.Error())
		}
		f.set(func() { f.records[r.ID] = r })
		var got struct {
			Name     string `json:"name"`
			Verified bool   `json:"verified"`
		}
		if err := json.Unmarshal(stateOf(t, d, r.ID).JSON, &got); err != nil || got.Name != draft.Name || got.Verified {
			rt.Errorf("%q became %+v, %v", draft.Name, got, err)
		}
	})
}

// TestOptions expects an error for missing options.
func TestOptions(t *testing.T) {
	if _, err := issuers.New(issuers.Options{}); err == nil {
		t.Error("New accepted empty options")
	}
}
