package accounts_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/testkit/pgtest"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

const (
	annaAddress = "anna@clinic.test"
	olgaAddress = "olga@example.org"
	newAddress  = "anna@example.net"
)

// clinic is a team that Olga owns, and in which Anna is an admin with a passkey on her phone.
type clinic struct {
	*node
	db      kv.DB
	journal *restore.Journal

	team    string
	phone   *device
	passkey string            // the ID of the phone's passkey
	onPhone *accounts.Session // Anna's session there

	inboxMu sync.Mutex
	inbox   map[string]string // the text of all mails without a log-in link, by address
}

// keptOpen is a database that outlasts a restart of the accounts.
type keptOpen struct{ kv.DB }

func (keptOpen) Close() error { return nil }

// onBothEngines plays each story with a new clinic on bbolt and on PostgreSQL.
func onBothEngines(t *testing.T, stories map[string]func(*clinic)) {
	t.Parallel()
	play := func(t *testing.T, open func(t *testing.T) (kv.DB, error)) {
		for name, story := range stories {
			t.Run(name, func(t *testing.T) {
				db, err := open(t)
				if err != nil {
					t.Fatal(err)
				}
				story(newClinic(t, db))
			})
		}
	}
	t.Run("bbolt", func(t *testing.T) {
		play(t, func(t *testing.T) (kv.DB, error) {
			return kv.OpenBolt(filepath.Join(t.TempDir(), "accounts.db"), time.Second)
		})
	})
	t.Run("PostgreSQL", func(t *testing.T) {
		pg := pgtest.StartSingle(t)
		play(t, func(t *testing.T) (kv.DB, error) {
			server, err := postgres.Open(pg.URL(filepath.Base(t.Name())), postgres.Options{})
			if err != nil {
				return nil, err
			}
			t.Cleanup(server.Close)
			return server.DB("accounts", 0), nil
		})
	})
}

func newClinic(t *testing.T, db kv.DB) *clinic {
	c := &clinic{db: db, inbox: map[string]string{}}
	c.node = &node{
		t: t, dir: t.TempDir(), mail: make(mailbox, 100), now: time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC),
	}
	c.journal = restoretest.Open(t, c.journalFile())
	c.open()
	t.Cleanup(func() {
		c.succeeds(c.Close())
		c.succeeds(db.Close())
	})
	olga := c.byLink(olgaAddress)
	team, err := c.NewOrganisation(olga, "Clinic")
	c.succeeds(err)
	c.team = team.ID
	c.onPhone = c.byLink(annaAddress)
	c.succeeds(c.InviteMember(olga, c.team, annaAddress, accounts.RoleAdmin))
	c.succeeds(c.AnswerInvitation(c.onPhone, c.team, true))
	c.phone, c.passkey = c.addsPasskey(c.onPhone)
	c.wantAlert("A passkey was added", annaAddress)
	return c
}

func (c *clinic) journalFile() string { return filepath.Join(c.dir, "revocations") }

// Send implements accounts.Mailer.
func (c *clinic) Send(ctx context.Context, m *accounts.Mail) error {
	if linkIn.MatchString(m.Text) {
		return c.mail.Send(ctx, m)
	}
	c.inboxMu.Lock()
	defer c.inboxMu.Unlock()
	c.inbox[m.To] += m.Text
	return nil
}

// open starts the accounts, and returns how many things the journal has changed.
func (c *clinic) open() int {
	var err error
	c.Accounts, err = accounts.Open(accounts.Options{
		DB: keptOpen{c.db}, KeyFile: filepath.Join(c.dir, "key"), Signup: accounts.SignupOpen, URL: "https://node.test",
		Mailer: c, Now: c.clock, Revocations: c.journal,
		SeenBeforeSale: func(_, domain string) time.Time { return c.sold[domain].Add(-time.Minute) },
		SoldDomains: func(team string) map[string]time.Time {
			if team != c.team {
				return nil
			}
			return c.sold
		},
	})
	c.succeeds(err)
	changed, err := c.ReapplyRevocations(func(string) error { return nil })
	c.succeeds(err)
	return changed
}

// wantAlert checks that exactly these addresses have received a text since the last check.
func (c *clinic) wantAlert(text string, to ...string) {
	c.t.Helper()
	c.succeeds(c.Close())
	c.open() // everything in the outbox is now due, and Close sends it
	c.succeeds(c.Close())
	for _, address := range to {
		if !strings.Contains(c.inbox[address], text) {
			c.t.Errorf("%s received %q, want %q", address, c.inbox[address], text)
		}
		delete(c.inbox, address)
	}
	for address, received := range c.inbox {
		if strings.Contains(received, text) {
			c.t.Errorf("%s received %q, want only %q to be told", address, received, to)
		}
	}
	clear(c.inbox)
	c.open()
}

// backUp copies the accounts, and returns a function that restores that copy.
func (c *clinic) backUp() func() {
	const buckets = "meta accounts addresses links sessions passkeys reports organisations events"
	read := func(tx kv.Tx) map[[2]string][]byte {
		all := map[[2]string][]byte{}
		for name := range strings.FieldsSeq(buckets) {
			cursor := tx.Bucket([]byte(name)).Cursor()
			for key, value := cursor.Seek(nil); key != nil; key, value = cursor.Next() {
				all[[2]string{name, string(key)}] = bytes.Clone(value)
			}
		}
		return all
	}
	var copied map[[2]string][]byte
	c.succeeds(c.db.View(func(tx kv.Tx) error {
		copied = read(tx)
		return nil
	}))
	return func() {
		c.succeeds(c.Close())
		c.succeeds(c.db.Update(func(tx kv.Tx) error {
			for place := range read(tx) {
				c.succeeds(tx.Bucket([]byte(place[0])).Delete([]byte(place[1])))
			}
			for place, value := range copied {
				c.succeeds(tx.Bucket([]byte(place[0])).Put([]byte(place[1]), value))
			}
			return nil
		}))
		c.journal = restoretest.Open(c.t, c.journalFile())
		c.open()
		c.succeeds(c.Close())
		if changed := c.open(); changed != 0 {
			c.t.Errorf("a second start changed %d things, want none", changed)
		}
	}
}

func (c *clinic) byLink(email string) *accounts.Session {
	c.t.Helper()
	return c.logsIn(email, accounts.NewNonce(), firefox)
}

func (c *clinic) byPasskey(d *device) *accounts.Session {
	c.t.Helper()
	s, err := d.uses(nil)
	c.succeeds(err)
	return s
}

func (c *clinic) addsPasskey(s *accounts.Session) (d *device, id string) {
	c.t.Helper()
	d = newDevice(c.node)
	added, err := d.adds(s, "")
	c.succeeds(err)
	return d, added.ID
}

// reports has Anna's mailbox report her phone, and returns its session.
func (c *clinic) reports() *accounts.Session {
	c.t.Helper()
	s := c.byLink(annaAddress)
	c.succeeds(errorOf(c.ReportPasskeys(s, []string{c.passkey})))
	return s
}

func (d *device) objects() error {
	ceremony, err := d.n.BeginPasskey()
	d.n.succeeds(err)
	_, _, err = d.n.Object(ceremony.ID, d.answers(ceremony), accounts.DeviceOf(phone))
	return err
}

func (d *device) cancels(s *accounts.Session) error {
	ceremony, err := d.n.BeginPasskey()
	d.n.succeeds(err)
	return errorOf(d.n.CancelReport(s, ceremony.ID, d.answers(ceremony)))
}

// resets resets Anna's account, and returns the link.
func (c *clinic) resets(email string) string {
	c.t.Helper()
	done, err := c.Reset(c.onPhone.Account, email)
	c.succeeds(err)
	return done.URL
}

func (c *clinic) redeems(link string) *accounts.Session {
	c.t.Helper()
	s, err := c.UseLink(link, "", accounts.Device{})
	c.succeeds(err)
	return s
}

func errorOf[T any](_ T, err error) error { return err }

func (c *clinic) wantRefusal(what string, err error, kind refusal.Kind) {
	c.t.Helper()
	if !isRefused(err, kind) {
		c.t.Errorf("%s: got %v, want a refusal of kind %d", what, err, kind)
	}
}

func (c *clinic) wantAdmin(s *accounts.Session) {
	c.t.Helper()
	if role, err := c.RoleIn(s, c.team); role != accounts.RoleAdmin {
		c.t.Errorf("the session has the role %q, %v, want admin", role, err)
	}
}

func (c *clinic) wantObjections(want int) {
	c.t.Helper()
	if got, err := c.Objections(); err != nil || len(got) != want {
		c.t.Errorf("Objections = %v, %v, want %d", got, err, want)
	}
}

func (c *clinic) wantPowerlessMailbox() {
	c.t.Helper()
	s := c.byLink(annaAddress)
	c.wantRefusal("a sensitive action by link", c.Confirmed(s), refusal.Unconfirmed)
	c.wantRefusal("a new passkey by link", errorOf(c.BeginNewPasskey(s)), refusal.Unconfirmed)
}

func TestReportedPasskeys(t *testing.T) {
	onBothEngines(t, map[string]func(*clinic){
		"the week": func(c *clinic) {
			laptop := c.reports()
			c.wantAlert("reported as lost", annaAddress, olgaAddress)
			c.wantRefusal("the phone's session", errorOf(c.Session(c.onPhone.Token)), refusal.Unauthenticated)
			c.wantRefusal("a log-in", errorOf(c.phone.uses(nil)), refusal.Forbidden)
			c.wantRefusal("a confirmation", errorOf(c.phone.uses(laptop)), refusal.Forbidden)
			c.wait(accounts.LostPasskeyWait - time.Second)
			c.reports() // which does not start the week again
			c.succeeds(c.RemoveReportedPasskeys())
			c.wantPowerlessMailbox()
			c.wait(time.Second)
			c.wantRefusal("a late objection", c.phone.objects(), refusal.Unauthenticated)
			c.succeeds(c.Confirmed(c.byLink(annaAddress)))
			c.succeeds(c.RemoveReportedPasskeys())
			c.wantAlert("A passkey was removed", annaAddress)
		},
		"refused reports": func(c *clinic) {
			ids := []string{c.passkey, "unknown"}
			c.wantRefusal("an unknown ID", errorOf(c.ReportPasskeys(c.onPhone, ids)), refusal.NotFound)
			c.wantRefusal("Olga's report", errorOf(c.ReportPasskeys(c.byLink(olgaAddress), ids[:1])), refusal.NotFound)
			c.wait(accounts.FreshLifetime)
			c.wantRefusal("a stale session", errorOf(c.ReportPasskeys(c.onPhone, ids[:1])), refusal.Unconfirmed)
			c.wantRefusal("an objection without a report", c.phone.objects(), refusal.Invalid)
			c.byPasskey(c.phone)
		},
		"the reporter used that passkey": func(c *clinic) {
			c.succeeds(errorOf(c.ReportPasskeys(c.onPhone, []string{c.passkey})))
			s, err := c.Session(c.onPhone.Token)
			c.succeeds(err)
			c.succeeds(c.Confirmed(s))
			c.addsPasskey(s)
			c.wantPowerlessMailbox()
		},
		"the thief reports first": func(c *clinic) {
			c.succeeds(errorOf(c.ReportPasskeys(c.onPhone, []string{c.passkey})))
			c.reports()
			c.wantRefusal("the thief's session", errorOf(c.Session(c.onPhone.Token)), refusal.Unauthenticated)
		},
		"a cancelled report": func(c *clinic) {
			laptop := c.reports()
			putBack := c.backUp()
			c.wantRefusal("another session", c.phone.cancels(c.byLink(annaAddress)), refusal.Forbidden)
			c.succeeds(c.phone.cancels(laptop))
			c.wantAlert("works again", annaAddress, olgaAddress)
			c.wantRefusal("the phone's session", errorOf(c.Session(c.onPhone.Token)), refusal.Unauthenticated)
			putBack()
			c.byPasskey(c.phone)
		},
		"a cancellation after a second report": func(c *clinic) {
			for _, s := range []*accounts.Session{c.reports(), c.reports()} {
				c.wantRefusal("a cancellation", c.phone.cancels(s), refusal.Forbidden)
			}
		},
		"an objection": func(c *clinic) {
			spare, _ := c.addsPasskey(c.onPhone)
			laptop := c.reports()
			c.succeeds(c.phone.objects())
			c.wantAlert("Somebody objected", annaAddress, olgaAddress)
			c.wantRefusal("the reporter's session", errorOf(c.Session(laptop.Token)), refusal.Unauthenticated)
			c.wantRefusal("a cancellation", c.phone.cancels(laptop), refusal.Forbidden)
			patient := c.byLink(annaAddress)
			c.wait(accounts.LostPasskeyWait)
			c.succeeds(c.RemoveReportedPasskeys())
			c.succeeds(c.phone.objects())
			c.succeeds(errorOf(c.Session(patient.Token)))
			err := c.RequestConfirmation(patient, accounts.NewNonce(), accounts.Device{})
			c.wantRefusal("a link for an old session", err, refusal.Unconfirmed)
			c.wantRefusal("the objector's log-in", errorOf(c.phone.uses(nil)), refusal.Forbidden)
			c.succeeds(c.RemovePasskey(c.byPasskey(spare), c.passkey))
			c.wantPowerlessMailbox()
			c.wantObjections(1)
			link := c.resets("")
			c.wantObjections(0)
			c.wantPowerlessMailbox()
			c.succeeds(c.DeclinePasskey(c.redeems(link)))
			c.succeeds(c.Confirmed(c.byLink(annaAddress)))
		},
		"restores": func(c *clinic) {
			beforeReport := c.backUp()
			c.reports()
			beforeReport()
			c.wantRefusal("a log-in", errorOf(c.phone.uses(nil)), refusal.Forbidden)
			c.succeeds(c.phone.objects())
			beforeReport()
			c.wantObjections(1)
			beforeReset := c.backUp()
			c.resets("")
			beforeReset()
			c.wantObjections(0)
		},
		"a restore loses the passkey": func(c *clinic) {
			c.succeeds(c.RemovePasskey(c.onPhone, c.passkey))
			putBack := c.backUp()
			c.phone, c.passkey = c.addsPasskey(c.onPhone)
			c.reports()
			putBack()
			c.wantPowerlessMailbox()
		},
	})
}

func TestReset(t *testing.T) {
	onBothEngines(t, map[string]func(*clinic){
		"the link": func(c *clinic) {
			wantSpent := func(what, link string) {
				c.wantRefusal(what, errorOf(c.UseLink(link, "", accounts.Device{})), refusal.NotFound)
			}
			replaced := c.resets("")
			expired := c.resets("")
			c.wantAlert("has reset an account", annaAddress, olgaAddress)
			c.wantRefusal("the old session", errorOf(c.Session(c.onPhone.Token)), refusal.Unauthenticated)
			c.wantRefusal("the old passkey", errorOf(c.phone.uses(nil)), refusal.Unauthenticated)
			wantSpent("a replaced link", replaced)
			c.wait(accounts.LinkLifetime)
			wantSpent("an expired link", expired)
			link := c.resets("")
			s := c.redeems(link)
			wantSpent("a used link", link)
			c.wantAdmin(s)
			c.succeeds(c.Confirmed(s))
		},
		"links keep their limits": func(c *clinic) {
			putBack := c.backUp()
			c.reports()
			c.resets("")
			putBack()
			c.wantRefusal("an objection", c.phone.objects(), refusal.Unauthenticated)
			c.wantPowerlessMailbox()
			s := c.redeems(c.resets(""))
			c.wait(24 * time.Hour)
			c.wantPowerlessMailbox()
			c.wantRefusal("declining by link", c.DeclinePasskey(c.byLink(annaAddress)), refusal.Forbidden)
			c.addsPasskey(s)
			if open, err := c.UnfinishedResets(); err != nil || len(open) != 0 {
				c.t.Errorf("UnfinishedResets = %v, %v, want none", open, err)
			}
		},
		"the mailbox comes first": func(c *clinic) {
			c.succeeds(c.RemovePasskey(c.onPhone, c.passkey))
			link := c.resets("")
			intruder := c.byLink(annaAddress)
			planted, _ := c.addsPasskey(intruder)
			c.succeeds(errorOf(c.EndLostSessions(intruder, nil)))
			c.redeems(link)
			c.wantRefusal("the intruder's session", errorOf(c.Session(intruder.Token)), refusal.Unauthenticated)
			c.wantRefusal("the intruder's passkey", errorOf(planted.uses(nil)), refusal.Unauthenticated)
		},
		"refused resets": func(c *clinic) {
			c.wantRefusal("an unknown account", errorOf(c.Reset(newAddress, "")), refusal.NotFound)
			for _, email := range []string{"anna", olgaAddress} {
				c.wantRefusal("the address "+email, errorOf(c.Reset(annaAddress, email)), refusal.Invalid)
			}
			c.byPasskey(c.phone)
		},
		"a new address and a restore": func(c *clinic) {
			putBack := c.backUp()
			c.resets(newAddress)
			c.wantAlert("another email address", annaAddress, olgaAddress)
			c.resets(newAddress) // the operator repeats the command after its link has expired
			for range 2 {
				c.wantRefusal("the old address", errorOf(c.Find(annaAddress)), refusal.NotFound)
				c.wantRefusal("the old passkey", errorOf(c.phone.uses(nil)), refusal.Unauthenticated)
				c.wantAdmin(c.byLink(newAddress))
				c.succeeds(c.Confirmed(c.byLink(newAddress)))
				putBack()
			}
			if journal, err := os.ReadFile(c.journalFile()); err != nil || bytes.Contains(journal, []byte("@")) {
				c.t.Errorf("the journal is %q, %v, want no address in it", journal, err)
			}
		},
		"a restore with another master key": func(c *clinic) {
			putBack := c.backUp()
			c.resets(newAddress)
			file := filepath.Join(c.dir, "key")
			former, err := os.ReadFile(file)
			c.succeeds(err)
			c.succeeds(os.WriteFile(file, append([]byte(releasedMasterKey), former...), 0o600))
			putBack()
			c.wantRefusal("the old address", errorOf(c.Find(annaAddress)), refusal.NotFound)
			c.wantAdmin(c.redeems(c.resets(newAddress)))
		},
	})
}

// sells gives a sign that the clinic's domain has had a new owner since a time.
func (c *clinic) sells(since time.Time) {
	c.sold = map[string]time.Time{"clinic.test": since}
	c.wait(time.Second)
}

func (c *clinic) wantBarred(s *accounts.Session) {
	c.t.Helper()
	program, err := c.AskAsClient("mir", nil)
	c.succeeds(err)
	for action, err := range map[string]error{
		"acting for the team":   errorOf(c.RoleIn(s, c.team)),
		"allowing a program":    c.DecideClient(s, program.User, true),
		"adding a passkey":      errorOf(c.BeginNewPasskey(s)),
		"reporting a passkey":   errorOf(c.ReportPasskeys(s, []string{c.passkey})),
		"removing a passkey":    c.RemovePasskey(s, c.passkey),
		"exporting the account": errorOf(c.Export(s)),
		"deleting the account":  c.Delete(s),
		"ending a session":      c.EndSession(s, "0123456789abcdef"),
		"ending all sessions":   c.EndAllSessions(s),
	} {
		if !errors.Is(err, accounts.ErrSoldDomain) {
			c.t.Errorf("%s: got %v, want %v", action, err, accounts.ErrSoldDomain)
		}
	}
}

func TestSoldDomain(t *testing.T) {
	onBothEngines(t, map[string]func(*clinic){
		"earlier passkeys": func(c *clinic) {
			c.sells(c.clock())
			s := c.byLink(annaAddress)
			c.wantBarred(s)
			c.succeeds(errorOf(c.RoleIn(c.byLink(olgaAddress), c.team)))
			s, err := c.phone.uses(s)
			c.succeeds(err)
			second, _ := c.addsPasskey(s)
			c.wantAdmin(c.byPasskey(second))
		},
		"an earlier session": func(c *clinic) {
			early := c.byLink(annaAddress)
			c.wait(time.Minute)
			unseen := c.byLink(annaAddress) // after the record was last found
			c.sells(c.clock())
			c.wantBarred(early)
			c.succeeds(c.RemovePasskey(c.onPhone, c.passkey))
			c.wantAdmin(early)
			c.wantBarred(unseen)
			added, _ := c.addsPasskey(early)
			c.wantAdmin(c.byPasskey(added))
		},
		"the key of another team": func(c *clinic) {
			added := c.clock()
			c.sells(added)
			buyer := c.byLink(annaAddress)
			c.succeeds(c.AdmitByKey(buyer, "org_other", added))
			buyer, err := c.Session(buyer.Token)
			c.succeeds(err)
			c.wantBarred(buyer)
		},
		"the team hears once": func(c *clinic) {
			c.sells(c.clock())
			c.succeeds(c.AnnounceBars())
			c.wantAlert("may have a new owner", annaAddress, olgaAddress)
			c.succeeds(c.AnnounceBars())
			c.wantAlert("may have a new owner")
		},
		"a reset": func(c *clinic) {
			c.sells(c.clock())
			s := c.redeems(c.resets(""))
			c.wantAdmin(s)
			c.wantBarred(c.byLink(annaAddress))
			added, _ := c.addsPasskey(s)
			c.wantAdmin(c.byPasskey(added))
		},
		"a passkey from the gap": func(c *clinic) {
			c.succeeds(c.RemovePasskey(c.onPhone, c.passkey))
			gap := c.clock()
			c.wait(time.Hour)
			buyer := c.byLink(annaAddress)
			planted, _ := c.addsPasskey(buyer)
			c.sells(gap)
			c.wantBarred(c.byPasskey(planted))
			c.succeeds(c.EndBarred(c.team, "clinic.test", gap, nil))
			c.wantRefusal("the buyer's session", errorOf(c.Session(buyer.Token)), refusal.Unauthenticated)
			c.wantRefusal("the buyer's passkey", errorOf(planted.uses(nil)), refusal.Unauthenticated)
			c.succeeds(errorOf(c.Session(c.onPhone.Token)))
		},
	})
}

func TestAlertsAboutAccounts(t *testing.T) {
	onBothEngines(t, map[string]func(*clinic){
		"new owners": func(c *clinic) {
			olga := c.byLink(olgaAddress)
			c.succeeds(c.InviteMember(olga, c.team, newAddress, accounts.RoleOwner))
			c.succeeds(c.AnswerInvitation(c.byLink(newAddress), c.team, true))
			c.wantAlert("has a new owner", olgaAddress, newAddress)
			c.succeeds(c.SetRole(olga, c.team, c.onPhone.Account, accounts.RoleOwner))
			c.wantAlert("has a new owner", olgaAddress, newAddress, annaAddress)
		},
		"deletions": func(c *clinic) {
			c.succeeds(c.Delete(c.byLink(newAddress)))
			c.wantAlert("was deleted")
			c.succeeds(c.Delete(c.onPhone))
			c.wantAlert("was deleted", annaAddress, olgaAddress)
		},
		"the operator deletes the owner": func(c *clinic) {
			_, _, err := c.Remove(olgaAddress)
			c.succeeds(err)
			c.wantAlert("has a new owner", annaAddress)
		},
	})
}
