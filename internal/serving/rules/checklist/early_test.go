package checklist_test

import (
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
)

func TestSignedBeforeDomain(t *testing.T) {
	logged := time.Date(2026, time.March, 5, 10, 0, 0, 0, time.UTC)
	for _, one := range []struct {
		name   string
		change func(*client.Assertion)
		want   bool
	}{
		{"early", func(*client.Assertion) {}, true},
		{"with a key that was lost later", func(a *client.Assertion) { a.KeyCompromisedAt = logged.AddDate(0, 1, 0) }, true},
		{"with a lost key", func(a *client.Assertion) { a.KeyCompromisedAt = logged.Add(-time.Hour) }, false},
		{"with a stolen key", func(a *client.Assertion) { a.KeyStolen = true }, false},
		{"at a former home", func(a *client.Assertion) { a.Issuer.AfterMove = true }, false},
		{"withheld", func(a *client.Assertion) { a.Withheld = new(client.Withheld) }, false},
		{"withdrawn", func(a *client.Assertion) { a.Revoked = true }, false},
		{"under another domain", func(a *client.Assertion) { a.DomainWhenLogged.Change = client.DomainReplaced }, false},
		{"under the present domain", func(a *client.Assertion) { a.DomainWhenLogged = nil }, false},
	} {
		a := &client.Assertion{CreatedAt: logged, DomainWhenLogged: &client.LoggedDomain{Change: client.DomainAdded}}
		one.change(a)
		if got := checklist.SignedBeforeDomain(a); got != one.want {
			t.Errorf("SignedBeforeDomain(an assertion %s) = %t, want %t", one.name, got, one.want)
		}
	}
}
