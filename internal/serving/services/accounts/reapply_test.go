package accounts_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/accounts"
)

// restorable is a node with a journal of revocations.
type restorable struct {
	*node
	file     string
	journal  *restore.Journal
	released []string // organisations
}

func openRestorable(t *testing.T) *restorable {
	t.Parallel()
	r := &restorable{node: open(t, accounts.SignupOpen), file: filepath.Join(t.TempDir(), "revocations")}
	r.journal = restoretest.Open(t, r.file)
	r.restart(func(string) {})
	return r
}

func (r *restorable) ok(errs ...error) {
	r.t.Helper()
	if err := errors.Join(errs...); err != nil {
		r.t.Fatal(err)
	}
}

// restart calls meanwhile with the path of the closed database, and returns how much was reapplied.
func (r *restorable) restart(meanwhile func(path string)) int {
	r.t.Helper()
	path := filepath.Join(r.dir, "accounts.db")
	r.ok(r.Close())
	meanwhile(path)
	var err error
	r.mail = make(mailbox, 100)
	r.Accounts, err = accounts.Open(accounts.Options{
		Path: path, KeyFile: filepath.Join(r.dir, "key"), Signup: accounts.SignupOpen, URL: "https://node.test",
		Mailer: r.mail, Now: r.clock, Revocations: r.journal,
	})
	r.ok(err)
	changed, err := r.ReapplyRevocations(func(id string) error { r.released = append(r.released, id); return nil })
	r.ok(err)
	return changed
}

// backUp returns a function that puts the database back. With whole, the store is put back too.
func (r *restorable) backUp() (restore func(whole bool)) {
	var copied []byte
	r.restart(func(path string) { copied, _ = os.ReadFile(path) })
	return func(whole bool) {
		if whole {
			r.journal = restoretest.Open(r.t, r.file)
		}
		r.restart(func(path string) { r.ok(os.WriteFile(path, copied, 0o600)) })
		if again := r.restart(func(string) {}); again != 0 {
			r.t.Errorf("a second start changed %d things", again)
		}
	}
}

// person logs in, whatever other mail is on its way.
func (r *restorable) person(name string) *accounts.Session {
	r.t.Helper()
	nonce, device := accounts.NewNonce(), accounts.DeviceOf(firefox)
	r.ok(r.RequestLink(accounts.LinkRequest{Email: name + "@example.org", Nonce: nonce, Device: device}))
	for {
		if found := linkIn.FindStringSubmatch((<-r.mail).Text); found != nil {
			s, err := r.UseLink(found[1], nonce, device)
			r.ok(err)
			return s
		}
	}
}

func (r *restorable) organisation(owner *accounts.Session, name string) string {
	r.t.Helper()
	made, err := r.NewOrganisation(owner, name)
	r.ok(err)
	return made.ID
}

func (r *restorable) invites(owner *accounts.Session, id, email string, role accounts.Role) {
	r.t.Helper()
	r.wait(time.Second)
	r.ok(r.InviteMember(owner, id, email, role))
}

func (r *restorable) adds(owner *accounts.Session, id string, s *accounts.Session, role accounts.Role) {
	r.t.Helper()
	r.invites(owner, id, s.Email, role)
	r.ok(r.AnswerInvitation(s, id, true))
}

func (r *restorable) wantPeople(s *accounts.Session, id, want string) {
	r.t.Helper()
	o, err := r.Organisation(s, id)
	r.ok(err)
	var people []string
	for _, m := range o.Members {
		people = append(people, fmt.Sprint(m.Email, " ", m.Role))
	}
	for _, i := range o.Invited {
		people = append(people, i.Email+" invited")
	}
	if got := strings.ReplaceAll(strings.Join(people, ", "), "@example.org", ""); got != want {
		r.t.Errorf("%s has %s; want %s", o.Name, got, want)
	}
}

func TestARestoreBringsBackNoMember(t *testing.T) {
	r := openRestorable(t)
	anna, ben, cleo, dora, emil := r.person("anna"), r.person("ben"), r.person("cleo"), r.person("dora"), r.person("emil")
	shop, closed, given := r.organisation(anna, "Shop"), r.organisation(anna, "Closed"), r.organisation(anna, "Given")
	for _, s := range []*accounts.Session{ben, cleo, dora, emil} {
		r.adds(anna, shop, s, accounts.RoleOwner)
	}
	r.adds(anna, given, ben, accounts.RoleAdmin)
	r.adds(anna, given, cleo, accounts.RoleMember)
	r.invites(anna, shop, "withdrawn@example.org", accounts.RoleOwner)
	r.invites(anna, shop, "waiting@example.org", accounts.RoleMember)
	restore := r.backUp()

	r.ok(r.RemoveMember(anna, shop, ben.Account), r.SetRole(anna, shop, cleo.Account, accounts.RoleMember),
		r.RemoveMember(anna, shop, dora.Account), r.Delete(emil), r.Uninvite(anna, shop, "withdrawn@example.org"),
		r.DeleteOrganisation(anna, closed),
		r.SetRole(anna, given, cleo.Account, accounts.RoleOwner), r.RemoveMember(anna, given, anna.Account))
	r.adds(anna, shop, dora, accounts.RoleAdmin)
	restore(true)

	r.wantPeople(anna, shop, "anna owner, cleo member, dora admin, waiting invited")
	r.wantPeople(cleo, given, "ben admin, cleo owner")
	if in, _, err := r.Organisations(anna); err != nil || len(in) != 1 || !slices.Equal(r.released, []string{closed}) {
		t.Errorf("anna is in %v (%v), and the issuers of %v were released", in, err, r.released)
	}
	if _, err := r.Find(emil.Email); !isRefused(err, refusal.NotFound) {
		t.Errorf("the deleted account: %v", err)
	}
	text, err := os.ReadFile(r.file)
	r.ok(err)
	for _, private := range []string{"example.org", strings.TrimPrefix(emil.Account, "acc_"), "Closed"} {
		if bytes.Contains(text, []byte(private)) {
			t.Errorf("the file has %q", private)
		}
	}
}

func TestARestoredOrganisationKeepsAnOwner(t *testing.T) {
	r := openRestorable(t)
	anna, ben, cleo := r.person("anna"), r.person("ben"), r.person("cleo")
	shop := r.organisation(anna, "Shop")
	r.adds(anna, shop, ben, accounts.RoleOwner)
	restore := r.backUp()
	r.adds(anna, shop, cleo, accounts.RoleOwner)
	r.ok(r.SetRole(anna, shop, ben.Account, accounts.RoleAdmin), r.Delete(anna))
	restore(true)
	r.wantPeople(ben, shop, "ben owner")
}

func TestARestoreBringsBackNoCredential(t *testing.T) {
	for name, whole := range map[string]bool{"all data": true, "accounts.db alone": false} {
		t.Run(name, func(t *testing.T) {
			r := openRestorable(t)
			anna, stolen := r.person("anna"), r.person("anna")
			lost, kept := newDevice(r.node), newDevice(r.node)
			passkey, err := lost.adds(anna, "lost")
			_, other := kept.adds(anna, "kept")
			program, asked := r.AskAsClient("mir on Linux", nil)
			r.ok(err, other, asked, r.DecideClient(anna, program.User, true))
			token, _ := r.ClientToken(program.Device)
			byProgram, err := r.Session(token)
			r.ok(err)
			var links []*accounts.Subject
			for _, subject := range []string{"unlinked", "made private", "still shared"} {
				code, err := r.OfferSubject(accounts.Subject{Issuer: "shop", Subject: subject, Domain: subject})
				linked, accepted := r.AcceptSubject(anna, code, accounts.Consent{Shared: true})
				r.ok(err, accepted)
				links = append(links, linked)
			}
			code, err := r.OfferSubject(accounts.Subject{Issuer: "shop", Subject: "offered"})
			_, invited := r.Invite("withdrawn@example.org")
			r.ok(err, invited)
			restore := r.backUp()

			_, err = r.ChangeConsent(anna, links[2].ID, true, new(true))
			r.ok(err)
			_, err = r.ChangeConsent(anna, links[1].ID, false, nil)
			r.ok(err, r.UnlinkSubject(anna, links[0].ID), r.RemovePasskey(anna, passkey.ID), r.EndSession(anna, stolen.ID),
				r.EndSession(anna, byProgram.ID), r.WithdrawInvitation("withdrawn@example.org"))
			restore(whole)

			for _, token := range []string{stolen.Token, token} {
				if _, err := r.Session(token); !isRefused(err, refusal.Unauthenticated) {
					t.Errorf("a session that was ended: %v", err)
				}
			}
			_, session := r.Session(anna.Token)
			if _, offer := r.Offer(code); (session != nil) != whole || (offer != nil) != whole {
				t.Errorf("another session: %v; a partner's code: %v", session, offer)
			}
			if _, err := lost.uses(nil); err == nil {
				t.Error("the removed passkey logs in")
			}
			fresh, err := kept.uses(nil)
			r.ok(err)
			r.restart(func(string) {})
			_, err = r.Session(fresh.Token)
			subjects, listed := r.Subjects(fresh)
			invitations, invited := r.Invitations()
			r.ok(err, listed, invited)
			if len(subjects) != 2 || subjects[0].Shared || !subjects[1].Shared || !subjects[1].Summary || len(invitations) != 0 {
				t.Errorf("subjects %+v, invitations %v", subjects, invitations)
			}
		})
	}
}
