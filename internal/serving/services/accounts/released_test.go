package accounts_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/testkit/fixture"
)

var releasedMasterKey = strings.Repeat("ab", 32) + "\n"

// openFileOf opens the accounts that a release stored under releasedMasterKey.
func openFileOf(t *testing.T, release string) *node {
	t.Helper()
	n := open(t, accounts.SignupInvited)
	n.succeeds(n.Close())
	fixture.Unpack(t, filepath.Join("testdata", release), n.dir)
	n.succeeds(os.WriteFile(filepath.Join(n.dir, "key"), []byte(releasedMasterKey), 0o600))
	n.start(accounts.SignupInvited)
	return n
}

// Each of these releases wrote and compacted a file in which Pia has a passkey, and the session whose token
// is in session.txt. She owns an organisation in which Ben is a member, and has invited an heir.
func TestAccountsOfReleasesOpenWhole(t *testing.T) {
	for _, release := range []string{"30da71a6", "6731e794", "c356cf87", "2c788bb0", "1fe2efed", "2079d7fc"} {
		t.Run(release, func(t *testing.T) {
			n := openFileOf(t, release)
			token, err := os.ReadFile(filepath.Join(n.dir, "session.txt"))
			n.succeeds(err)
			pia, err := n.Session(strings.TrimSpace(string(token)))
			n.succeeds(err)
			if keys, err := n.Passkeys(pia); err != nil || len(keys) != 1 || keys[0].Name != "my phone" {
				t.Errorf("Pia has the passkeys %+v, %v, want only that of her phone", keys, err)
			}
			in, _, err := n.Organisations(n.person("ben@example.org"))
			if err != nil || len(in) != 1 || in[0].Name != "Shop" {
				t.Fatalf("Ben is in the organisations %+v, %v, want only the shop", in, err)
			}
			const heir = "heir@example.org"
			if got := n.invited(pia, in[0].ID); got != heir {
				t.Errorf("the shop has invited %q, want %q", got, heir)
			}
			n.succeeds(n.AnswerInvitation(n.person(heir), in[0].ID, true))
		})
	}
}
