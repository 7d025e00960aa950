package accounts_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestAMailFailureOutlastsARestart has no alert waiting, whose retry would find the failure again.
// The first restart also changes the master key.
func TestAMailFailureOutlastsARestart(t *testing.T) {
	server := &scriptedServer{script: map[string]string{"AUTH PLAIN": "535 5.7.8 wrong password"}, offered: "PLAIN"}
	fault := sendOne(t.Context(), server.start(t, ""))
	inOffice(t, func(t *testing.T, o *office) {
		began := time.Now()
		for _, fault := range []error{errOutage, fault} {
			o.failWith(fault)
			if err := o.SendTestMail(t.Context(), "anna@example.org"); err == nil {
				t.Fatal("the test mail was sent")
			}
			o.after(time.Hour)
		}
		o.must(o.Close())
		key := filepath.Join(o.dir, "key")
		former, err := os.ReadFile(key)
		o.must(errors.Join(err, os.WriteFile(key, []byte(strings.Repeat("ab", 32)+"\n"+string(former)), 0o600)))
		o.reopen()
		if s := o.MailStatus(); !s.FailingSince.Equal(began) || !strings.Contains(s.Error, "wrong password") {
			t.Errorf("after a restart during the outage: %+v", s)
		}

		o.failWith(nil)
		o.must(o.SendTestMail(t.Context(), "anna@example.org"))
		o.must(o.Close())
		o.reopen()
		if s := o.MailStatus(); !s.FailingSince.IsZero() || s.Error != "" {
			t.Errorf("after a restart that followed the outage: %+v", s)
		}
	})
}
