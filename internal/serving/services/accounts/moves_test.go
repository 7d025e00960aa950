package accounts_test

import (
	"errors"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

func TestAnInterruptedMoveIsMailedOnlyIfItHasHappened(t *testing.T) {
	for _, c := range []struct {
		joins, belongs bool
		want           string
	}{
		{true, true, "A signer has joined your team at node.test"},
		{true, false, ""},
		{false, true, ""},
		{false, false, "A signer has left your team at node.test"},
	} {
		inOffice(t, func(t *testing.T, o *office) {
			move := accounts.IssuerMove{Issuer: "news", Joined: c.joins}
			if err := o.MoveIssuer(o.anna, o.shop, move, func() error { return errOutage }); !errors.Is(err, errOutage) {
				t.Fatalf("MoveIssuer = %v, want %v", err, errOutage)
			}
			team := ""
			if c.belongs {
				team = o.shop
			}
			subjects := ""
			for range 2 {
				o.must(o.Close())
				o.reopen()
				o.must(o.SettleMoves(func(string) string { return team }))
				for _, mail := range o.after(time.Hour) {
					subjects += mail.Subject
				}
			}
			if subjects != c.want {
				t.Errorf("joins = %t, belongs = %t: two starts mailed %q, want %q", c.joins, c.belongs, subjects, c.want)
			}
		})
	}
}
