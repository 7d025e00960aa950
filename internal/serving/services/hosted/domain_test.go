package hosted_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// TestDomain verifies a domain, and then another one.
func TestDomain(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	task, err := h.StartDomain(t.Context(), id, "News.Example")
	if err != nil {
		t.Fatal(err)
	}
	if task.Domain != "news.example" || task.Name != "_mir-verify.news.example" ||
		!strings.HasPrefix(task.Value, "mir-verify=") || len(task.Value) != 43 ||
		task.Record != `_mir-verify.news.example. 300 IN TXT "`+task.Value+`"` ||
		task.ExpiresAt.Sub(now()) < 167*time.Hour {
		t.Errorf("got %+v", task)
	}
	if restarted, err := h.StartDomain(t.Context(), id, "news.example"); err != nil || restarted != task {
		t.Errorf("a second request returned another record: %+v, %v", restarted, err)
	}
	if check, err := h.CheckDomain(t.Context(), id); err != nil || check.Verified || !check.Answered ||
		issuerOf(t, h, id).Record.Status != protocol.IssuerUnverified {
		t.Errorf("without the record: %+v, %v", check, err)
	}
	f.set(func() { f.txt[task.Name] = []string{"v=spf1", task.Value} })
	check, err := h.CheckDomain(t.Context(), id)
	if err != nil || !check.Verified || check.Hint != "" || !strings.Contains(check.Detail, "every day") {
		t.Fatalf("CheckDomain() = %+v, %v, want it verified, with a word about the daily check", check, err)
	}
	view := issuerOf(t, h, id)
	r := view.Record
	if r.Status != protocol.IssuerVerified || r.VerifiedBy != protocol.ByDomain || r.Domain != "news.example" ||
		protocol.DomainToken(id, r.Domain, r.DomainNonce) != task.Value {
		t.Errorf("the record says %+v", r)
	}
	if len(view.Pending) != 0 || view.NextCheck.Sub(now()).Round(time.Hour) != 24*time.Hour {
		t.Errorf("afterwards: %+v", view)
	}
	if s, err := f.directory.Issuer(t.Context(), id); err != nil || !s.Verified || s.Domain != "news.example" {
		t.Errorf("the directory shows %+v, %v", s, err)
	}
	records := len(f.log)
	if check, err := h.CheckDomain(t.Context(), id); err != nil || !check.Verified || len(f.log) != records {
		t.Errorf("checked again: %+v, %v", check, err)
	}
	f.verify(t, h, id, "shop.example")
	if s, err := f.directory.Issuer(t.Context(), id); err != nil || s.Domain != "shop.example" {
		t.Errorf("the second domain: %+v, %v", s, err)
	}
	other := mustOther(t, h)
	f.verify(t, h, other, "shop.example") // with its own token beside the first issuer's
}

func TestAnAbandonedDomainIsNoLongerAwaited(t *testing.T) {
	const kept, abandoned = "gazette.example", "www.gazette.example"
	for name, named := range map[string][]string{
		"before the verification": {abandoned, kept},
		"between two requests":    {kept, abandoned, kept},
		"after the verification":  {kept, "check", abandoned, kept},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakes(t)
			h := f.open(t)
			id, _ := create(t, h, "Gazette")
			check := func() {
				t.Helper()
				if got, err := h.CheckDomain(t.Context(), id); err != nil || !got.Verified || got.Domain != kept {
					t.Fatalf("CheckDomain() = %+v, %v, want %s verified", got, err, kept)
				}
			}
			for _, domain := range named {
				if domain == "check" {
					check()
					continue
				}
				task, err := h.StartDomain(t.Context(), id, domain)
				if err != nil {
					t.Fatal(err)
				}
				f.txt[task.Name] = []string{task.Value}
			}
			check()
			check()
			if got := issuerOf(t, h, id); got.Record.Domain != kept || len(got.Pending) != 0 {
				t.Errorf("the issuer has %q and awaits %+v, want only %s", got.Record.Domain, got.Pending, kept)
			}
		})
	}
}

// Earlier versions stored every domain that an issuer had named.
func TestOnlyTheLastStoredDomainIsAwaited(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "Gazette")
	if _, err := h.StartDomain(t.Context(), id, "gazette.example"); err != nil {
		t.Fatal(err)
	}
	before, after, found := strings.Cut(string(f.state[id]), `"pending":[`)
	if !found {
		t.Fatalf("the stored document has no pending domain: %s", f.state[id])
	}
	f.state[id] = []byte(before + `"pending":[{"domain":"typo.example","expires":"2999-01-01T00:00:00Z"},` + after)
	if got := issuerOf(t, f.open(t), id).Pending; len(got) != 1 || got[0].Domain != "gazette.example" {
		t.Errorf("after a restart, the issuer awaits %+v, want only gazette.example", got)
	}
}

// TestExplain checks the advice for records that were set wrong.
func TestExplain(t *testing.T) {
	const domain = "shop.news.example"
	const name = "_mir-verify." + domain
	for what, c := range map[string]struct {
		at, value    string // %s is the token, and %S the token in upper case
		silent       bool
		detail, hint string
	}{
		"nothing": {"", "", false, "there is no TXT record at " + name, "set the TXT record " + name +
			" to mir-verify="},
		"no answer": {"", "", true, "did not answer; nothing was decided", "try again"},
		"another's token": {name, protocol.DomainToken("issuer_x", domain, ""), false, "holds a different token",
			"can keep"},
		"other records": {name, "v=spf1 -all", false, "none of them is the token", "set the TXT record"},
		"hostile records": {name, "\x1b[31m\u202e" + strings.Repeat("x", 60_000), false, `\x1b[31m\u202e`,
			"set the TXT record"},
		"with quotation marks": {name, `"%s"`, false, "extra characters around it", "without quotation marks"},
		"in upper case":        {name, "%S", false, "or is in upper case", "write exactly mir-verify="},
		"zone appended": {name + ".news.example", "%s", false, "there is a token at " + name + ".news.example (a name " +
			"with the zone doubled: your DNS form adds .news.example by itself, so enter only _mir-verify.shop)",
			"set the TXT record " + name},
		"zone appended, beside a wildcard": {name + ".news.example", "%s", false, `"v=spf1 -all"; there is a token at ` +
			name + ".news.example (a name with the zone doubled", "set the TXT record " + name},
		"domain appended": {name + "." + domain, "%s", false, "so enter only _mir-verify)", "set the TXT record " + name},
		"at the domain":   {domain, "%s", false, "shop.news.example (the bare domain)", "set the TXT record " + name},
		"no underscore": {"mir-verify." + domain, "%s", false, "a name without its underscore",
			"set the TXT record " + name},
		"beside the keys": {"_mir-key." + domain, "%s", false, "the name of the records that publish keys",
			"set the TXT record " + name},
		"underscore for the hyphen": {"_mir_verify." + domain, "%s", false, "an underscore for the hyphen",
			"set the TXT record " + name},
		"at the parent": {"_mir-verify.news.example", "%s", false,
			"news.example does not cover shop.news.example", "set the TXT record " + name},
		"white space around it": {name, " %s\t", false, "has the record", ""},
	} {
		t.Run(what, func(t *testing.T) {
			f := newFakes(t)
			h := f.open(t)
			id, _ := create(t, h, "News")
			task, err := h.StartDomain(t.Context(), id, domain)
			if err != nil {
				t.Fatal(err)
			}
			f.silent = c.silent
			if strings.HasSuffix(what, "wildcard") {
				f.txt[name] = []string{"v=spf1 -all"}
			}
			f.txt[c.at] = []string{strings.NewReplacer("%s", task.Value, "%S",
				strings.ToUpper(task.Value)).Replace(c.value)}
			check, err := h.CheckDomain(t.Context(), id)
			if err != nil || check.Verified != (c.hint == "") || !strings.Contains(check.Detail, c.detail) ||
				!strings.Contains(check.Hint, c.hint) {
				t.Errorf("%v\ndetail %q\nhint   %q", err, check.Detail, check.Hint)
			}
			const maxQuestions = 10 // the record, eight wrong places and a wildcard
			if f.asked > maxQuestions || len(check.Detail)+len(check.Hint) > 1_000 || len(fmt.Sprint(check.Found)) > 1_000 {
				t.Errorf("%d questions, and an answer of %d bytes", f.asked, len(check.Detail)+
					len(fmt.Sprint(check.Found)))
			}
		})
	}
}

// TestDomainBounds expects refusals for invalid domains, too many checks and expired tokens.
func TestDomainBounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		_, err := h.CheckDomain(t.Context(), id)
		wantKind(t, "nothing to check", err, refusal.Invalid)
		for _, odd := range []string{"", "localhost", "https://news.example/", "192.0.2.1", "*.news.example",
			"münchen.example", strings.Repeat("a.", 118) + "example"} {
			_, err := h.StartDomain(t.Context(), id, odd)
			wantKind(t, odd, err, refusal.Invalid)
		}
		if _, err = h.StartDomain(t.Context(), id, "news.example"); err != nil {
			t.Fatal(err)
		}
		for err == nil {
			_, err = h.CheckDomain(t.Context(), id)
		}
		wantKind(t, "too many checks", err, refusal.TooMany)
		time.Sleep(7 * 24 * time.Hour)
		_, err = h.CheckDomain(t.Context(), id)
		wantKind(t, "after seven days", err, refusal.Invalid)
		if restarted, err := h.StartDomain(t.Context(), id, "news.example"); err != nil ||
			!restarted.ExpiresAt.After(time.Now()) {
			t.Errorf("started again: %+v, %v", restarted, err)
		}
	})
}

// TestDomainUnderReview expects that verifying a domain does not end a review, and that a suspended
// issuer cannot verify one.
func TestDomainUnderReview(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	if _, err := h.SetStatus(t.Context(), id, protocol.IssuerRestricted, ""); err != nil {
		t.Fatal(err)
	}
	f.verify(t, h, id, "news.example")
	if r := issuerOf(t, h, id).Record; r.Status != protocol.IssuerRestricted || r.VerifiedBy != protocol.ByDomain {
		t.Errorf("%s by %q", r.Status, r.VerifiedBy)
	}
	if _, err := h.SetStatus(t.Context(), id, protocol.IssuerSuspended, ""); err != nil {
		t.Fatal(err)
	}
	_, err := h.StartDomain(t.Context(), id, "shop.example")
	wantKind(t, "starting", err, refusal.Forbidden)
	_, err = h.CheckDomain(t.Context(), id)
	wantKind(t, "checking", err, refusal.Forbidden)
}

// TestRecheck follows a verified domain over months.
func TestRecheck(t *testing.T) {
	testtier.Long(t)
	const day = 24 * time.Hour
	gone := func(f *fakes, name string) { delete(f.txt, name) }
	silent := func(f *fakes, _ string) { f.silent = true }
	for _, c := range []struct {
		name   string
		status protocol.IssuerStatus // set by the operator
		at     time.Duration
		change func(f *fakes, name string)
		until  time.Duration
		want   protocol.IssuerStatus
		by     string
	}{
		{"stays", "", 0, func(*fakes, string) {}, 30 * day, protocol.IssuerVerified, "domain"},
		{"gone, not yet looked for", "", time.Hour, gone, 23 * time.Hour, protocol.IssuerVerified, "domain"},
		{"gone", "", time.Hour, gone, day + time.Hour, protocol.IssuerUnverified, ""},
		{"gone after the first recheck", "", 30 * time.Hour, gone, 47 * time.Hour, protocol.IssuerVerified, "domain"},
		{"gone, found out by the second recheck", "", 30 * time.Hour, gone, 49 * time.Hour, protocol.IssuerUnverified, ""},
		{"silent for six days", "", time.Hour, silent, 7 * day, protocol.IssuerVerified, "domain"},
		{"silent for more than seven days", "", time.Hour, silent, 9 * day, protocol.IssuerUnverified, ""},
		{"gone under review", protocol.IssuerRestricted, time.Hour, gone, 2 * day, protocol.IssuerRestricted, ""},
		{"gone while suspended", protocol.IssuerSuspended, time.Hour, gone, 2 * day, protocol.IssuerSuspended, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes(t)
				h := f.open(t)
				id, _ := create(t, h, "News")
				name := f.verify(t, h, id, "news.example")
				if c.status != "" {
					if _, err := h.SetStatus(t.Context(), id, c.status, ""); err != nil {
						t.Fatal(err)
					}
				}
				h = f.open(t) // due checks are known after a restart
				run(t, h)
				time.Sleep(c.at)
				f.set(func() { c.change(f, name) })
				time.Sleep(c.until - c.at + 20*time.Minute)
				synctest.Wait()
				r := issuerOf(t, h, id).Record
				if r.Status != c.want || r.VerifiedBy != c.by || (r.Domain == "") != (c.by == "") {
					t.Errorf("%s by %q, %q", r.Status, r.VerifiedBy, r.Domain)
				}
			})
		})
	}
}

// TestOneMissedTokenDoesNotUnverify lets the daily check meet a server that is out of date.
func TestOneMissedTokenDoesNotUnverify(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		name := f.verify(t, h, id, "news.example")
		records := f.txt[name]
		f.set(func() { f.txt[name], f.asked = nil, 0 })
		run(t, h)
		time.Sleep(24*time.Hour + 5*time.Minute)
		f.set(func() {
			if f.txt[name] = records; f.asked == 0 {
				t.Error("the domain was not asked within a day")
			}
		})
		time.Sleep(time.Hour)
		if r := issuerOf(t, h, id).Record; r.Status != protocol.IssuerVerified {
			t.Errorf("the issuer is %s after one answer without its token", r.Status)
		}
	})
}

// TestUnreachableDomainRecovers lets a domain answer again on the fourth day. The operator can check
// at any time.
func TestUnreachableDomainRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		told := make(chan string, 10)
		h := f.open(t, func(o *hosted.Options) {
			o.Silent = func(_, domain string) error { told <- domain; return nil }
		})
		id, _ := create(t, h, "News")
		_, err := h.RecheckDomain(t.Context(), id)
		wantKind(t, "no domain", err, refusal.Invalid)
		name := f.verify(t, h, id, "news.example")
		run(t, h)
		f.set(func() { f.silent = true })
		time.Sleep(84 * time.Hour)
		if view := issuerOf(t, h, id); view.SilentSince.IsZero() || time.Until(view.NextCheck) > 24*time.Hour {
			t.Errorf("silent since %v, next at %v", view.SilentSince, view.NextCheck)
		}
		if len(told) != 1 || <-told != "news.example" {
			t.Error("the issuer should be told once that its domain is silent")
		}
		f.set(func() { f.silent, f.asked = false, 0 })
		time.Sleep(24 * time.Hour)
		if view := issuerOf(t, h, id); !view.SilentSince.IsZero() || f.asked != 1 ||
			view.Record.Status != protocol.IssuerVerified {
			t.Errorf("silent since %v, asked %d times, %s", view.SilentSince, f.asked, view.Record.Status)
		}
		f.set(func() { delete(f.txt, name) })
		check, err := h.RecheckDomain(t.Context(), id)
		if err != nil || check.Verified || issuerOf(t, h, id).Record.Status != protocol.IssuerUnverified ||
			!strings.Contains(check.Detail, "no longer verified") {
			t.Errorf("RecheckDomain() = %+v, %v, want the issuer no longer verified", check, err)
		}
	})
}
