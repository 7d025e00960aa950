package clients_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

// street has a shop at each of three nodes. The second shop's events are private.
type street struct {
	*clustertest.Cluster
	t     *testing.T
	shops [3]*market.Shop
}

func (s *street) context() context.Context {
	ctx, cancel := context.WithTimeout(s.t.Context(), clustertest.Patience)
	s.t.Cleanup(cancel)
	return ctx
}

// regular is a customer with an account at the first node, who shares 1, 2 and 4 events at the shops.
type regular struct {
	*street
	*market.Customer
	user  string
	links [3]client.Link
}

func (s *street) newRegular(t *testing.T) *regular {
	r := &regular{street: &street{s.In(t), t, s.shops}, user: strings.ToLower(filepath.Base(t.Name()))}
	var err error
	r.Customer, err = market.SignUp(r.context(), s.State().Dir, s.Node(0), r.user+"@example.org")
	r.Must(err)
	for i, shop := range s.shops {
		r.Must(shop.Sell(r.context(), r.user, 1<<i))
		r.links[i], err = r.Share(r.context(), shop, r.user)
		r.Must(err)
	}
	return r
}

// counts checks the history that a shop gets, and which nodes it names as missing.
func (r *regular) counts(shop int, want uint64, missing ...string) *client.History {
	r.t.Helper()
	h, err := r.shops[shop].Home.History(r.context(), client.Person{User: r.user})
	r.Must(err)
	var got []string
	for _, unanswered := range h.Unanswered {
		got = append(got, unanswered.Node)
	}
	partial := h.Coverage.State == client.CoveragePartial && slices.Contains(h.Coverage.Reasons, client.ReasonUnanswered)
	if h.Events != want || !slices.Equal(got, missing) || partial != (missing != nil) {
		r.t.Errorf("shop %d got %d events, lacking %v, with coverage %+v; want %d, lacking %v",
			shop, h.Events, h.Unanswered, h.Coverage, want, missing)
	}
	return h
}

func (r *regular) seesQuestions(want ...string) {
	r.t.Helper()
	var page client.Queries
	r.Must(r.Send(r.context(), "GET", "/audit/queries", nil, &page))
	var got []string
	for _, q := range page.Queries {
		got = append(got, q.Domain+" "+q.Answer)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) || len(page.Unanswered) > 0 {
		r.t.Errorf("who asked = %q, lacking %v; want %q", got, page.Unanswered, want)
	}
}

func (r *regular) status(shop int) *client.LinkStatus {
	status, err := r.shops[shop].Home.LinkStatus(r.context(), client.Person{User: r.user})
	r.Must(err)
	return status
}

func (r *regular) awaitEvent(shop int, typ, reference string) {
	r.t.Helper()
	for e, err := range r.shops[shop].Home.Watch(r.context(), client.FeedQuery{Cursor: "0", Types: []string{typ}}) {
		if err == nil && e.Data.Reference == reference {
			return
		}
	}
	r.t.Fatalf("the feed of shop %d has no %s for %s", shop, typ, reference)
}

func (r *regular) awaitLinks(want int) {
	r.t.Helper()
	r.Await("the customer's node hears that the link has ended", func(ctx context.Context) error {
		var list client.Links
		if err := r.Send(ctx, "GET", "/links", nil, &list); err != nil || len(list.Links) == want {
			return err
		}
		return fmt.Errorf("the account has %d links, want %d", len(list.Links), want)
	})
}

func TestSharedHistory(t *testing.T) {
	t.Parallel()
	testtier.Scenario(t)
	s := testSharing(t, nil)
	t.Run("dashboard", func(t *testing.T) { queriesFindMetrics(t, s.Node(0).Operator) })
	t.Run("outages", func(t *testing.T) {
		r := s.newRegular(t)
		r.Must(r.Pause(1))
		r.counts(2, 5, "node2.test")
		reference := r.status(2).Reference
		invitation, err := r.shops[2].Home.Invite(r.context(), client.Person{User: "another"})
		r.Must(err, r.Resume(1))
		_, err = r.shops[2].AwaitHistory(r.context(), r.user) // a check has to find the node back
		r.Must(err, r.Stop(2))
		err = r.Send(r.context(), "POST", "/links/accept", map[string]string{"code": invitation.Code}, nil)
		if err == nil || !strings.Contains(err.Error(), "status 503") {
			t.Errorf("accepting the code of a stopped home = %v, want status 503", err)
		}
		r.counts(0, 3, "node3.test")

		// The link ends while its home is down, and the customer's node crashes before it can say so.
		r.Must(r.Send(r.context(), "DELETE", "/links/"+r.links[2].ID, nil, nil))
		r.counts(0, 3)
		_, err = r.Share(r.context(), r.shops[1], "newcomer")
		r.Must(err, r.Kill(0))
		var h client.History
		err = r.shops[1].Send(r.context(), "GET", "/v1/resolve?userExternalId=newcomer", nil, &h)
		if err != nil || len(h.Unanswered) != 1 {
			t.Errorf("a newcomer whose node is down = %+v, %v, want a partial history instead of 404", h, err)
		}
		r.counts(1, 2, "node1.test")
		r.Must(r.Start(t.Context(), 2), r.Start(t.Context(), 0))
		r.awaitEvent(2, client.FeedLinkEnded, reference)
	})
	t.Run("closed", func(t *testing.T) {
		c := s.In(t)
		c.Must(c.Stop(2), c.SetFlags(2, "--accounts-signup", "closed"), c.Start(t.Context(), 2))
		c.AwaitReady(2)
		invitation, err := s.shops[2].Home.Invite(t.Context(), client.Person{User: "another"})
		if err != nil || !strings.Contains(invitation.Warning, "does not accept new accounts") {
			t.Errorf("an invitation at a closed node = %+v, %v, want a warning", invitation, err)
		}
	})
}

// Both the customer's node and a shop's home are on a database.
func TestSharedHistoryOnPostgreSQL(t *testing.T) {
	t.Parallel()
	testtier.Scenario(t)
	masterKey := filepath.Join(t.TempDir(), "master-key")
	if err := os.WriteFile(masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	server := pgtest.StartSingle(t)
	var flags [3][]string
	for i, name := range []string{"first", "second"} {
		flags[i] = []string{"--store-url=" + server.URL(name), "--accounts-key-file=" + masterKey}
	}
	testSharing(t, func(i int) []string { return flags[i] })
}

func testSharing(t *testing.T, flags func(int) []string) *street {
	s := &street{Cluster: clustertest.Start(t, cluster.Options{Nodes: 3, Accounts: true, Flags: flags}), t: t}
	for i, visibility := range []string{client.EventsPublic, client.EventsPrivate, client.EventsPublic} {
		s.shops[i] = &market.Shop{Domain: fmt.Sprintf("shop%d.test", i)}
		s.Must(s.shops[i].Open(s.context(), s.State().Dir, s.Node(i), visibility))
	}
	first := s.newRegular(t)
	for _, shop := range s.shops {
		_, err := shop.AwaitHistory(s.context(), first.user)
		s.Must(err)
	}
	for name, test := range map[string]func(*regular){
		"whole": everyShopSeesAll, "unshared": sharingIsTurnedOff, "withdrawn": aShopEndsItsLink,
		"erased": aShopErases, "deleted": theAccountIsDeleted, "summary": aSummaryIsChosen,
		"replaced": anotherAccountTakesALink, "crowd": manyAreInvited,
	} {
		t.Run(name, func(t *testing.T) { test(s.newRegular(t)) })
	}
	return s
}

func everyShopSeesAll(r *regular) {
	r.counts(0, 7)
	r.counts(1, 7)
	h := r.counts(2, 7)
	want := []client.HistorySource{
		{Domain: "shop0.test", Home: "node1.test", VouchedOnly: true},
		{Domain: "shop1.test", Home: "node2.test"},
	}
	if h.VouchedBy != "node1.test" || !slices.Equal(h.Sources, want) {
		r.t.Errorf("%s vouches for %+v, want node1.test and %+v", h.VouchedBy, h.Sources, want)
	}
	// This question goes to a node that is neither the customer's nor the subject's home.
	_, err := r.shops[1].Home.Claims(r.context(), client.ClaimQuery{Subject: r.links[2].Subject})
	r.Must(err)
	r.seesQuestions("shop0.test linked-history", "shop1.test claims", "shop1.test linked-history",
		"shop2.test linked-history")
	r.awaitEvent(1, client.FeedLinkAccepted, r.status(1).Reference)
	for _, node := range []int{0, 2} {
		searchFolder(r.t, filepath.Dir(r.Node(node).LogFile), []string{r.links[1].Subject, r.user + "@example.org"})
	}
}

func sharingIsTurnedOff(r *regular) {
	r.Must(r.Send(r.context(), "PATCH", "/links/"+r.links[1].ID, map[string]bool{"shared": false}, nil))
	r.counts(1, 2)
	r.counts(2, 5)
	r.seesQuestions("shop1.test history", "shop2.test linked-history")
}

func aSummaryIsChosen(r *regular) {
	r.Must(r.Send(r.context(), "PATCH", "/links/"+r.links[2].ID, map[string]bool{"shared": true, "summary": true}, nil))
	r.counts(0, 1+2+1)
	r.counts(1, 1+2+1)
	r.counts(2, 1+1+4)

	// The span crosses from one home to another, whether or not the events lie in one year.
	r.Must(r.shops[2].Sell(r.context(), r.user, 20))
	if h := r.counts(0, 1+2+10); h.Days < 14 || h.Tier != 1 {
		r.t.Errorf("a summary of 20 days has days = %d and tier = %d, want at least 14 and 1", h.Days, h.Tier)
	}
}

func anotherAccountTakesALink(r *regular) {
	_, err := r.Share(r.context(), r.shops[2], r.user) // the same account, which gets no mail
	r.Must(err)
	r.counts(2, 7)
	other, err := market.SignUp(r.context(), r.State().Dir, r.Node(2), "other@example.org")
	r.Must(err)
	_, err = other.Share(r.context(), r.shops[1], r.user)
	r.Must(err)
	r.counts(1, 2)
	r.counts(2, 5)
	r.awaitLinks(2)
	r.Await("the first account is told about the one link that it has lost", func(context.Context) error {
		mails, err := cluster.ReadMails(cluster.MailDir(r.State().Dir), r.user+"@example.org")
		text := fmt.Sprint(mails)
		if !strings.Contains(text, "invitation from shop1.test") || strings.Contains(text, "invitation from shop2.test") {
			return fmt.Errorf("it has the mails %s", text)
		}
		return err
	})
}

func manyAreInvited(r *regular) {
	for i := range 150 {
		_, err := r.shops[0].Home.Invite(r.context(), client.Person{User: fmt.Sprint("invited-", i)})
		r.Must(err)
	}
}

func aShopEndsItsLink(r *regular) {
	r.counts(2, 7)
	r.Must(r.shops[2].Home.EndLink(r.context(), r.links[2].ID))
	r.counts(0, 3)
	r.counts(2, 4)
	r.Must(r.shops[0].Home.EndLink(r.context(), r.links[0].ID))
	r.awaitLinks(1)
	r.seesQuestions("shop0.test linked-history", "shop2.test linked-history")

	_, err := r.Share(r.context(), r.shops[2], r.user)
	r.Must(err)
	r.counts(2, 6)
}

func aShopErases(r *regular) {
	r.counts(1, 7)
	shop := r.shops[1]
	r.Must(shop.Send(r.context(), "POST", "/issuers/"+shop.ID+"/events/erase", client.Person{User: r.user}, nil))
	r.counts(2, 5)
	r.awaitLinks(2)
	r.seesQuestions("shop1.test linked-history", "shop2.test linked-history")
}

func theAccountIsDeleted(r *regular) {
	references := []string{r.status(0).Reference, r.status(1).Reference, r.status(2).Reference}
	r.Must(r.Send(r.context(), "DELETE", "/auth/account", nil, nil))
	r.counts(2, 4)
	for shop, reference := range references {
		r.awaitEvent(shop, client.FeedLinkEnded, reference)
		if r.status(shop).Linked {
			r.t.Errorf("shop %d is still linked after the account was deleted", shop)
		}
	}
}
