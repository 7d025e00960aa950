package clients_test

import (
	"os"
	"slices"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

func TestARestoreAsksForPrivateEvents(t *testing.T) {
	t.Parallel()
	testtier.Scenario(t)
	s := &street{Cluster: clustertest.Start(t, cluster.Options{Accounts: true}), t: t}
	open := func(domain, visibility string) *market.Shop {
		shop := &market.Shop{Domain: domain}
		s.Must(shop.Open(s.context(), s.State().Dir, s.Node(0), visibility))
		return shop
	}
	restart := func(meanwhile func()) {
		s.Must(s.Stop(0))
		meanwhile()
		s.Must(s.Start(s.context(), 0))
		s.AwaitReady(0)
	}
	check := func(when string, shop *market.Shop, want bool) {
		t.Helper()
		attention, err := shop.Home.Attention(s.context(), shop.ID)
		s.Must(err)
		isLoss := func(item client.AttentionItem) bool { return item.Kind == client.AttentionLostEvents }
		if got := slices.ContainsFunc(attention.Items, isLoss); got != want {
			t.Errorf("%s, %s is asked to send its events again: %t, want %t", when, shop.Domain, got, want)
		}
		h, err := shop.Home.History(s.context(), client.Person{User: "4711"})
		s.Must(err)
		isRestore := func(missing client.Unanswered) bool { return missing.Cause == "restored" }
		if got := slices.ContainsFunc(h.Unanswered, isRestore); got != want {
			t.Errorf("%s, a history at %s reports the restore: %t, want %t", when, shop.Domain, got, want)
		}
	}

	private, public := open("books.test", client.EventsPrivate), open("boots.test", client.EventsPublic)
	books := exporter{t, private}
	data, backup := s.Node(0).DataDir, t.TempDir()
	books.send("nightly", []int{201}, purchase("4712", "09:00:00"))
	restart(func() { s.Must(os.CopyFS(backup, os.DirFS(data))) })
	s.Must(private.Sell(s.context(), "4711", 1))
	books.undo(1)
	check("before the restore", private, false)

	restart(func() {
		s.Must(os.RemoveAll(data), os.CopyFS(data, os.DirFS(backup)), s.SetFlags(0, "--origin-epoch=2"))
	})
	check("after the restore", private, true)
	check("after the restore", public, false)
	// Without peers, only the journal has the undo. It must leave what the run stores afterwards.
	books.send("nightly", []int{201}, purchase("4712", "10:00:00"))
	books.wantCounts("after the restore", map[string]uint64{"4712": 1})
	books.wantRepeatRemovals(false)

	later := open("bikes.test", client.EventsPrivate)
	restart(func() {})
	check("after a restart", private, true)
	check("after a restart", later, false)
	books.wantCounts("after a restart", map[string]uint64{"4712": 1})

	_, err := private.Home.Dismiss(s.context(), private.ID, client.AttentionLostEvents, "0")
	s.Must(err)
	restart(func() {})
	check("after the dismissal", private, false)

	restart(func() {
		s.Must(os.RemoveAll(data), os.Remove(data+".signed.revocations"), os.CopyFS(data, os.DirFS(backup)))
		s.Must(s.SetFlags(0, "--origin-epoch=3"))
	})
	books.wantRepeatRemovals(true)
}
