package budget_test

import (
	"fmt"
	"testing"

	"mirnode/internal/moderation/budget"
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

var shop = budget.Sender{Domain: "www.shop.test", ID: "issuer_shop"}

func TestLookUpsDisplaceNeitherClaimsNorChanges(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 100_000})
	if got := w.send(shop, budget.RowOnly); got != 250 {
		t.Errorf("%d look-ups were admitted, want the 250 that fill half of the budget", got)
	}
	if cost, _ := w.fill("shop.test", 0, 0); cost < 48_000 {
		t.Errorf("the domain could then store %d bytes of claims, want nearly 50,000", cost)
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
		admitted += w.send(budget.Sender{ID: fmt.Sprint("acc_", i)}, budget.BySender)
	}
	if admitted < 80 || admitted > 120 || w.SignUp() == nil {
		t.Errorf("200 accounts made %d changes of 3 KB, want about 100, and then no sign-up", admitted)
	}
	if cost, _ := w.fill("shop.test", 0, 0); cost < 98_000 {
		t.Errorf("a domain could then store %d bytes, want its whole budget", cost)
	}
}

func TestProtectedRequestsHaveABoundedOverdraft(t *testing.T) {
	w := newWorld(t, budget.Limits{Reserve: 2e6})
	w.disk = budget.Disk{Free: 1e6, Capacity: 1e9}
	w.sync()
	var kept []int
	for i := range 12 {
		r := budget.Request{Sender: budget.Sender{ID: fmt.Sprint("acc_", i)}, Billing: budget.Protected}
		kept = append(kept, 0)
		for range 50 {
			if err := w.Admit(r); err != nil {
				t.Fatalf("a protected request was refused: %v", err)
			}
			if w.Settle(r, true) {
				kept[i]++
			}
		}
	}
	if got, want := fmt.Sprint(kept), "[10 10 10 10 10 10 10 10 10 10 0 0]"; got != want {
		t.Errorf("the accounts have kept %s rows, want %s", got, want)
	}
}
