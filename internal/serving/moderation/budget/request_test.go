package budget_test

import (
	"fmt"
	"testing"

	"mirnode/internal/serving/moderation/budget"
)

// send repeats a request until it is refused, but at most 10,000 times. It returns how many were admitted.
func (w *world) send(from budget.Sender, billing budget.Billing) (admitted int) {
	r := budget.Request{Sender: from, Billing: billing, Body: 100}
	for ; admitted < 10_000 && w.Admit(r) == nil; admitted++ {
		if !w.Settle(r, true) {
			w.t.Fatalf("the row of the admitted request %+v is not kept", r)
		}
	}
	return admitted
}

var shop = budget.Sender{Domain: "www.shop.test", Issuer: "issuer_shop"}

func TestLookUpsDisplaceNeitherClaimsNorChanges(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 100_000})
	if got := w.send(shop, budget.RowOnly); got != 250 {
		t.Errorf("%d look-ups were admitted, want the 250 that fill the budget for reads", got)
	}
	if cost, _ := w.fill("shop.test", 0, 0); cost < 98_000 {
		t.Errorf("the domain could then store %d bytes of claims, want nearly 100,000", cost)
	}
	change := budget.Request{Sender: shop, Billing: budget.BySender}
	for range 1000 {
		w.Settle(change, false) // as a stolen key without the right scope would cause
	}
	if got := w.send(shop, budget.BySender); got != 3 {
		t.Errorf("%d single changes were admitted beyond the budget, want the 3 that fit into a tenth of it", got)
	}
	w.sync()
	w.open()
	if got := w.send(shop, budget.BySender) + w.send(shop, budget.RowOnly); got != 0 {
		t.Errorf("after a restart, %d more requests were admitted, want none", got)
	}
	if got := w.send(budget.Sender{Domain: "partner.test"}, budget.RowOnly); got != 10_000 {
		t.Errorf("an exempt domain was refused after %d look-ups", got)
	}
}

func TestSendersWithoutADomainDisplaceNoDomain(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 100_000, Strangers: 300_000})
	admitted := 0
	for i := range 200 {
		admitted += w.send(budget.Sender{Account: fmt.Sprint("acc_", i)}, budget.BySender)
	}
	if admitted < 80 || admitted > 120 || w.SignUp() == nil {
		t.Errorf("200 accounts made %d changes of 3 KB, want about 100, and then no sign-up", admitted)
	}
	if cost, _ := w.fill("shop.test", 0, 0); cost < 98_000 {
		t.Errorf("a domain could then store %d bytes, want its whole budget", cost)
	}
}

func TestOneAccountLeavesRoomWhateverTheSettings(t *testing.T) {
	for _, limits := range []budget.Limits{
		{Strangers: 1e6}, {Domain: 500e6, Strangers: 1e6}, {Domain: 1e6, Strangers: 1e6},
	} {
		w := newWorld(t, limits)
		w.send(budget.Sender{Account: "acc_greedy"}, budget.BySender)
		if err := w.SignUp(); err != nil {
			t.Errorf("with the limits %+v, SignUp = %v after one account's flood, want nil", limits, err)
		}
	}
}

func TestTheReadsOfManyDisplaceNoRecords(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 100_000, Strangers: 200_000})
	for i := range 50 {
		w.send(budget.Sender{Domain: fmt.Sprintf("reader%d.test", i)}, budget.RowOnly)
	}
	cost, _ := w.fill("shop.test", 0, 0)
	w.wantStored("a shop", cost, 100_000)
}

func TestEndingsAreAlwaysLoggedAndLogInsNeverRefused(t *testing.T) {
	w := newWorld(t, budget.Limits{Reserve: 2e6})
	w.disk = budget.Disk{Free: 1e6, Capacity: 1e9}
	w.sync()
	for day := range 2 {
		if got := w.send(shop, budget.ProtectedRead); got != 100 {
			t.Errorf("on day %d, %d protected reads were admitted, want the allowance of 100", day, got)
		}
		if got := w.send(shop, budget.Protected); got != 10_000 {
			t.Errorf("an ending was refused after %d, want none refused", got)
		}
		step := budget.Request{Sender: shop, Billing: budget.LogIn}
		if err, kept := w.Admit(step), w.Settle(step, true); err != nil || kept {
			t.Errorf("a step of a log-in got the error %v and a row: %t, want neither", err, kept)
		}
		w.now = w.now.AddDate(0, 0, 1)
	}
}

// everybodyInvited stands for a node whose operator has invited all senders.
type everybodyInvited struct{}

func (everybodyInvited) Creator(string) string            { return "" }
func (everybodyInvited) Invited(budget.Sender) bool       { return true }
func (everybodyInvited) Tell(budget.Sender, string) error { return nil }

func TestAnInvitedSenderUsesLittleOfTheReserve(t *testing.T) {
	w := newWorld(t, budget.Limits{Reserve: 1e9})
	w.disk = budget.Disk{Free: 0.9e9, Capacity: 100e9}
	w.options.Senders = everybodyInvited{}
	w.open()
	imported := 0
	for ; imported < 10_000; imported++ {
		if _, err := w.Spend(budget.OfImported(fmt.Append(nil, imported), shop, false)); err != nil {
			break
		}
	}
	if changes := w.send(shop, budget.BySender); imported == 10_000 || changes < 1_500 || changes > 1_700 {
		t.Errorf("%d imported records and then %d changes were admitted, want 5 MB of each", imported, changes)
	}
	w.sync()
	w.open()
	if got := w.send(shop, budget.BySender); got != 0 {
		t.Errorf("after a restart, %d more changes were admitted, want none", got)
	}
}
