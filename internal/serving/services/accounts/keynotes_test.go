package accounts_test

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestARestoreUndoesNoLoss restores a backup from before a lost device's session and request were
// ended, and from before the account of a key's owner was deleted.
func TestARestoreUndoesNoLoss(t *testing.T) {
	for name, whole := range map[string]bool{"one file": false, "everything": true} {
		t.Run(name, func(t *testing.T) {
			r := openRestorable(t)
			anna, laptop, phone, ben := r.person("anna"), r.person("cleo"), r.person("cleo"), r.person("ben")
			team := r.organisation(anna, "News")
			r.adds(anna, team, laptop, accounts.RoleMember)
			r.adds(anna, team, ben, accounts.RoleMember)
			for key, s := range map[string]*accounts.Session{"lost": laptop, "kept": phone, "Ben's": ben} {
				r.ok(r.RequestKey(s, team, "issuer", key, "label of "+key, accounts.KeyRequest{Public: []byte(key)}))
			}
			r.ok(r.CloseKeyRequest(anna, team, "issuer", "Ben's", true))
			restore := r.backUp()

			ended, err := r.EndLostSessions(phone, []string{laptop.ID, anna.ID})
			r.ok(err, r.CloseKeyRequest(phone, team, "issuer", "lost", false), r.Delete(ben))
			if !slices.Equal(ended, []string{laptop.ID}) {
				t.Errorf("the sessions %q were ended, want only the laptop's", ended)
			}
			restore(whole)

			if _, err := r.Session(laptop.Token); !isRefused(err, refusal.Unauthenticated) {
				t.Errorf("the lost session is back: %v", err)
			}
			notes, err := r.KeyNotes(team, "issuer")
			r.ok(err)
			var waiting []string
			for _, n := range notes {
				if n.Request != nil {
					waiting = append(waiting, n.Label)
				}
				if n.Owner == ben.Account {
					t.Errorf("the deleted account's note is back: %+v", n)
				}
			}
			if !slices.Equal(waiting, []string{"label of kept"}) {
				t.Errorf("the requests are %q", waiting)
			}
		})
	}
}

func TestKeyNotesAreSealedAndEndWithTheirOrganisation(t *testing.T) {
	r := openRestorable(t)
	anna := r.person("anna")
	team := r.organisation(anna, "News")
	r.ok(r.NoteKey(anna, team, "issuer", "first", accounts.KeyChange{Label: new("my laptop"), Owner: &anna.Account}),
		r.RequestKey(anna, team, "issuer", "second", "", accounts.KeyRequest{Public: []byte{1}}))
	r.restart(func(path string) {
		if stored, err := os.ReadFile(path); err != nil || bytes.Contains(stored, []byte("my laptop")) {
			t.Errorf("the label is stored in clear, or the file cannot be read: %v", err)
		}
	})
	r.wait(accounts.KeyRequestLifetime)
	if notes, err := r.KeyNotes(team, "issuer"); err != nil || len(notes) != 1 || notes[0].OwnerEmail != anna.Email {
		t.Errorf("after the request has expired, the notes are %+v, %v", notes, err)
	}
	anna = r.person("anna")
	r.ok(r.DeleteOrganisation(anna, team))
	if notes, err := r.OwnKeyNotes(anna); err != nil || len(notes) > 0 {
		t.Errorf("the organisation has left %+v, %v", notes, err)
	}
}
