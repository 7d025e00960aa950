package portal

import (
	"testing"
	"time"

	"mirnode/client"
)

func TestARowIsMarkedWhoeverHasDeclaredTheTheft(t *testing.T) {
	signed := time.Date(2026, 3, 6, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		statement client.Assertion
		want      bool
	}{
		"by the domain":       {client.Assertion{KeyStolen: true}, true},
		"by the team":         {client.Assertion{KeyCompromisedAt: signed.Add(-time.Hour)}, true},
		"from a later moment": {client.Assertion{KeyCompromisedAt: signed.Add(time.Hour)}, false},
	} {
		c.statement.CreatedAt = signed
		if got := signedAfterLoss(&c.statement); got != c.want {
			t.Errorf("signedAfterLoss(a theft declared %s) = %t, want %t", name, got, c.want)
		}
	}
}
