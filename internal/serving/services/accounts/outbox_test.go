package accounts_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/accounts"
)

// These tests run in a synctest bubble, where sleeping only moves a fake clock.

var errOutage = errors.New("connection refused")

// office is a node whose mail server can fail, with an organisation that anna@example.org owns.
type office struct {
	*node
	anna *accounts.Session
	shop string

	faultMu  sync.Mutex
	fault    error
	attempts int
}

func (o *office) Send(ctx context.Context, m *accounts.Mail) error {
	o.faultMu.Lock()
	defer o.faultMu.Unlock()
	if o.attempts++; o.fault != nil {
		return o.fault
	}
	return o.mail.Send(ctx, m)
}

// failWith sets the result of every attempt from now on, and returns the attempts since the last call.
func (o *office) failWith(fault error) (attempts int) {
	synctest.Wait()
	o.faultMu.Lock()
	defer o.faultMu.Unlock()
	attempts, o.attempts, o.fault = o.attempts, 0, fault
	return attempts
}

func (o *office) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *office) reopen() {
	var err error
	o.Accounts, err = accounts.Open(accounts.Options{
		Path: filepath.Join(o.dir, "accounts.db"), KeyFile: filepath.Join(o.dir, "key"), Signup: accounts.SignupOpen,
		URL: "https://node.test", Mailer: o,
	})
	o.must(err)
}

// after lets time pass, and returns the mails that have arrived.
func (o *office) after(d time.Duration) (mails []*accounts.Mail) {
	time.Sleep(d)
	synctest.Wait()
	for len(o.mail) > 0 {
		mails = append(mails, <-o.mail)
	}
	return mails
}

func inOffice(t *testing.T, test func(t *testing.T, o *office)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		o := &office{node: &node{t: t, dir: t.TempDir(), mail: make(mailbox, 100)}}
		o.reopen()
		defer func() { o.must(o.Close()) }()
		o.anna = o.logsIn("anna@example.org", accounts.NewNonce(), firefox)
		shop, err := o.NewOrganisation(o.anna, "Shop")
		o.must(err)
		o.shop = shop.ID
		o.failWith(nil)
		test(t, o)
	})
}

// TestAlertsSurviveAnOutage also restarts the node under a new master key.
func TestAlertsSurviveAnOutage(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.failWith(errOutage)
		o.must(o.MailManagers(o.shop, "A new key", "Somebody added a key."))
		o.after(6 * time.Hour)
		if s := o.MailStatus(); s.Waiting != 1 || s.Error != errOutage.Error() || time.Since(s.FailingSince) != 6*time.Hour {
			t.Errorf("during the outage: %+v", s)
		}
		o.must(o.Close())
		stored, err := os.ReadFile(filepath.Join(o.dir, "accounts.db"))
		if o.must(err); strings.Contains(string(stored), "added a key") {
			t.Error("the alert is stored in clear")
		}
		key := filepath.Join(o.dir, "key")
		former, err := os.ReadFile(key)
		o.must(errors.Join(err, os.WriteFile(key, []byte(strings.Repeat("ab", 32)+"\n"+string(former)), 0o600)))
		o.reopen()
		o.failWith(nil)
		mails := o.after(10 * time.Minute)
		if len(mails) != 1 || mails[0].To != "anna@example.org" ||
			mails[0].Text != "This alert was raised on 1 January 2000 at 00:00:00 UTC.\n\nSomebody added a key." {
			t.Fatalf("after the outage: %v", mails)
		}
		if s := o.MailStatus(); s.Waiting != 0 || s.Error != "" || s.Sent != 1 {
			t.Errorf("after the outage: %+v", s)
		}
		o.must(o.Close())
		o.reopen()
		if again := o.after(time.Hour); len(again) != 0 {
			t.Errorf("the alert was sent again: %v", again)
		}
	})
}

func TestABurstOfAlertsBecomesADigest(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		var mails []*accounts.Mail
		for i := range 13 {
			o.must(o.MailManagers(o.shop, "A new key", fmt.Sprintf("Key %d.", i)))
			mails = append(mails, o.after(300*time.Millisecond)...)
		}
		if len(mails) != 1 || mails[0].Text != "Key 0." {
			t.Fatalf("at once: %v", mails)
		}
		mails = o.after(time.Hour)
		if len(mails) != 1 || mails[0].Subject != "12 security alerts from node.test" {
			t.Fatalf("afterwards: %v", mails)
		}
		for i := 1; i < 13; i++ {
			if !strings.Contains(mails[0].Text, fmt.Sprintf("Key %d.", i)) {
				t.Errorf("the digest lacks key %d:\n%s", i, mails[0].Text)
			}
		}
		for range 2 {
			o.must(o.MailManagers(o.shop, "A new key", "A later key."))
			if mails = o.after(5 * time.Second); len(mails) != 1 {
				t.Errorf("a quiet hour has not reset the pause: %v", mails)
			}
		}
	})
}

func TestTheOutboxIsBounded(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.failWith(errOutage)
		o.must(o.MailManagers(o.shop, "An issuer was moved", "This one matters."))
		for range 59 {
			o.must(o.MailManagers(o.shop, "Noise", strings.Repeat("ä", 10_000)))
		}
		if s := o.MailStatus(); s.Waiting != 50 {
			t.Errorf("MailStatus() = %+v, want 50 waiting", s)
		}
		o.failWith(nil)
		mails := o.after(time.Hour)
		if len(mails) != 1 || mails[0].Subject != "60 security alerts from node.test" || len(mails[0].Text) > 50*17_000 ||
			!strings.Contains(mails[0].Text, "This one matters.") || !strings.Contains(mails[0].Text, "leaves out 10") {
			t.Fatalf("%.300v", mails)
		}
	})
}

func TestWaitingAlertsEnd(t *testing.T) {
	for name, end := range map[string]func(o *office){
		"after five days": func(o *office) {
			o.must(o.Close())
			time.Sleep(5 * 24 * time.Hour)
			o.reopen()
		},
		"with their account": func(o *office) {
			_, _, err := o.Remove("anna@example.org")
			o.must(err)
			o.failWith(nil)
			if mails := o.after(time.Hour); len(mails) != 0 {
				o.t.Errorf("got %v, want no mail but that about the deletion", mails)
			}
		},
	} {
		inOffice(t, func(t *testing.T, o *office) {
			o.failWith(errOutage)
			o.must(o.MailManagers(o.shop, "A new key", "Somebody added a key."))
			end(o)
			o.failWith(nil)
			if s, mails := o.MailStatus(), o.after(time.Hour); s.Waiting != 0 || len(mails) != 0 {
				t.Errorf("%s: the status and the mails are %+v, %v, want nothing waiting and nothing sent", name, s, mails)
			}
		})
	}
}

// TestALinkIsRetriedWhileItIsValid also checks that mails which wait for a retry hold up no others.
func TestALinkIsRetriedWhileItIsValid(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		ask := func(email string) {
			o.must(o.RequestLink(accounts.LinkRequest{Email: email, Nonce: accounts.NewNonce()}))
		}
		o.failWith(errOutage)
		for i := range 8 {
			ask(fmt.Sprintf("late%d@example.org", i))
		}
		o.after(6 * time.Minute)
		o.failWith(nil)
		ask("ben@example.org")
		if mails := o.after(0); len(mails) != 1 || mails[0].To != "ben@example.org" {
			t.Errorf("at once: %v", mails)
		}
		if mails := o.after(time.Minute); len(mails) != 8 {
			t.Errorf("%d of 8 links arrived after the outage", len(mails))
		}
		o.failWith(errOutage)
		ask("ben@example.org")
		o.after(accounts.LinkLifetime)
		o.failWith(nil)
		if mails, s := o.after(time.Hour), o.MailStatus(); len(mails) != 0 || s.Dropped != 1 || s.Waiting != 0 {
			t.Errorf("an expired link: %v, %+v", mails, s)
		}
	})
}

func TestNewsDelaysNoAlert(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		for i := range 120 {
			o.must(o.MailNews(o.shop, fmt.Sprint("News ", i), "A statement was replaced."))
			o.after(time.Second)
		}
		o.must(o.MailManagers(o.shop, "A new key", "Somebody added a key."))
		if mails := o.after(0); len(mails) != 1 || mails[0].Subject != "A new key" {
			t.Errorf("the alert caused the mails %v, want itself at once", mails)
		}
	})
}

func TestHeldAlertsShareOneMail(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		release := o.HoldAlerts() // by an action that then hangs
		defer release()
		for _, subject := range []string{"A passkey", "A key"} {
			o.must(o.MailManagers(o.shop, subject, "It was lost."))
			o.after(time.Second)
		}
		if mails := o.after(10 * time.Second); len(mails) != 1 || !strings.HasPrefix(mails[0].Subject, "2 security") {
			t.Errorf("the action caused the mails %v, want one with both alerts", mails)
		}
	})
}
