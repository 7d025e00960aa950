package federation_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// TestTenYearsOfSharedHistories plays the chapters in an order that depends on the seed. Every answer
// along the way must have each shared shop's events or say that they are missing, and must have nothing
// else. After each chapter, only the parts that cannot be had may stay missing.
func TestTenYearsOfSharedHistories(t *testing.T) { bubble.Test(t, testTenYearsOfSharedHistories) }

func testTenYearsOfSharedHistories(t *testing.T) {
	m := newMall(t)
	chapters := []struct {
		name string
		play func()
	}{
		{"a shop replaces its key", func() { m.replaceKey(m.shops[1]) }},
		{"a public shop moves", func() { m.moveShop(m.shops[0], 1) }},
		{"a home closes, and its shop moves", m.closeHome},
		{"a shop changes its domain", func() { m.changeDomain(m.shops[1]) }},
		{"a home is restored", func() { m.restoreHome(m.shops[2]) }},
		{"a shop closes", func() { m.closeShop(m.shops[4]) }},
	}
	for _, i := range rand.New(rand.NewPCG(testtier.Seed(t)-1, 0)).Perm(len(chapters)) {
		t.Logf("%d: %s", m.now().Year(), chapters[i].name)
		chapters[i].play()
		m.awaitHistories()
		m.pass(10 * year / time.Duration(len(chapters)))
		m.trade()
		m.awaitHistories()
	}
}

// mall has shops at four homes, and a customer with an account at each of the first two.
type mall struct {
	*story
	shops []*mallShop
}

type mallShop struct {
	*publisher
	market.Shop
	node       int
	visibility string
	linkedAs   string         // the domain with which the customers have linked
	sales      []client.Event // under that domain, to each customer
	unshared   bool
	lasting    string // the cause for which its part stays missing or incomplete, if there is one
}

var mallCustomers = []string{"exact", "summary"}

func newMall(t *testing.T) *mall {
	s := &story{offset: -11 * year, epochs: []int{1, 1, 1, 1, 1}, nodes: []int{0, 1, 2, closing}}
	s.world = startWorld(t, cluster.Options{Nodes: newcomer + 1, Idle: []int{newcomer}, Accounts: true, Flags: s.flags})
	m := &mall{story: s}
	for i, node := range []int{0, 1, 2, closing, 1, 0} {
		shop := &mallShop{linkedAs: fmt.Sprintf("shop%d.test", i), visibility: client.EventsPrivate, unshared: i == 5}
		if i%4 == 0 {
			shop.visibility = client.EventsPublic
		}
		m.settle(shop, node, m.newPublisher(node, shop.linkedAs, shop.linkedAs, newIssuerKey(shop.linkedAs)))
		m.shops = append(m.shops, shop)
	}
	m.trade()
	stranger := m.newSigner("stranger.test")
	ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
	defer cancel()
	for node, user := range mallCustomers {
		customer, err := market.SignUp(ctx, m.State().Dir, m.Node(node), user+"@example.org")
		m.Must(err)
		for _, shop := range m.shops {
			link, err := customer.Share(ctx, &shop.Shop, user)
			consent := map[string]bool{"shared": !shop.unshared, "summary": user == "summary"}
			m.Must(err, customer.Send(ctx, http.MethodPatch, "/links/"+link.ID, consent, nil))
			draft := protocol.Draft{
				Type: "mir.transaction.chargeback", Domain: stranger.domain, Subject: link.Subject,
				Timestamp: m.now().Format(time.RFC3339),
			}
			claim, err := draft.Sign(stranger.key)
			m.Must(err)
			m.submit(shop.node, claim)
		}
	}
	m.awaitHistories()
	return m
}

// settle has a home sign a shop's events.
func (m *mall) settle(shop *mallShop, node int, p *publisher) {
	key, err := p.home.NewAPIKey(m.t.Context(), p.id,
		client.NewAPIKey{Label: "server", Scopes: []string{"manage", "events", "history"}})
	m.Must(err)
	shop.publisher = p
	shop.node = node
	shop.Shop = market.Shop{Domain: p.domain, ID: p.id, Home: p.home.WithAPIKey(key.Secret)}
	var keys client.EventKeys
	m.manage(shop, "key", map[string]string{"visibility": shop.visibility}, &keys)
	m.changeKeys(shop, keys.Keys[0], func(others []string) []string { return others })
}

func (m *mall) manage(shop *mallShop, path string, body, answer any) {
	m.t.Helper()
	m.Must(shop.Send(m.t.Context(), http.MethodPost, "/issuers/"+shop.ID+"/events/"+path, body, answer))
}

// changeKeys publishes a key for events, together with those of the earlier ones that keep returns.
func (m *mall) changeKeys(shop *mallShop, key client.EventKey, keep func([]string) []string) {
	m.Must(cluster.UpdatePublished(m.State().Dir, func(p *cluster.Published) error {
		d := p.Domain(shop.Domain)
		d.SetText(key.Name, append(keep(d.Texts[key.Name]), key.Value)...)
		return nil
	}))
}

func (m *mall) trade() {
	for _, shop := range m.shops {
		if shop.lasting == "" {
			m.sell(shop)
		}
	}
}

func (m *mall) sell(shop *mallShop) {
	for range 2 {
		at := m.now().Add(-time.Duration(len(shop.sales)) * time.Hour)
		shop.sales = append(shop.sales, client.Event{Type: "transaction.completed", OccurredAt: at.Format(time.RFC3339)})
	}
	m.send(shop, shop.sales[len(shop.sales)-2:])
}

func (m *mall) send(shop *mallShop, sales []client.Event) {
	for _, user := range mallCustomers {
		for _, sale := range sales {
			sale.UserExternalID = user
			m.Await("the home of "+shop.Domain+" sees its key", func(ctx context.Context) error {
				return shop.Send(ctx, http.MethodPost, "/events", sale, nil)
			})
		}
	}
}

func (m *mall) replaceKey(shop *mallShop) {
	var keys client.EventKeys
	m.manage(shop, "key/rotate", nil, &keys)
	m.changeKeys(shop, keys.Keys[1], func([]string) []string { return nil })
}

func (m *mall) moveShop(shop *mallShop, to int, meanwhile ...func()) {
	var exported client.SubjectSecret
	m.manage(shop, "subject-secret/export", nil, &exported)
	log := m.origin(shop.node)
	m.awaitSameLogs()
	for _, event := range meanwhile {
		event()
	}
	m.settle(shop, to, m.move(shop.publisher, log, to, m.now))
	m.awaitCause(shop, "moved")
	m.manage(shop, "subject-secret/import", map[string]string{"secret": exported.Secret}, nil)
	// No other shop asks meanwhile, so the customers' nodes have to bring the links by themselves.
	m.Await("the links arrive", func(ctx context.Context) error {
		page, err := shop.Home.PartnerLinks(ctx, "")
		if err == nil && len(page.Links) != len(mallCustomers) {
			return fmt.Errorf("the new home has %d links", len(page.Links))
		}
		return err
	})
	if shop.visibility == client.EventsPrivate {
		m.awaitCause(shop, "left-behind")
	}
	m.send(shop, shop.sales)
}

func (m *mall) closeHome() {
	shop := m.shops[closing]
	m.moveShop(shop, 0, func() {
		m.Must(m.Stop(closing))
		m.expire(m.Node(closing).Domain)
		m.nodes = m.nodes[:closing]
		m.awaitCause(shop, "silent")
	})
}

func (m *mall) changeDomain(shop *mallShop) {
	draft := protocol.DomainChange{IssuerID: shop.id, From: shop.domain, To: "renamed.test", Issued: m.now()}
	shop.domain = draft.To
	m.Publish(shop.domain, shop.key.public())
	(&moving{Cluster: m.Cluster, t: m.t}).verify(shop.newsroom, shop.domain, shop.key)
	record, err := draft.WithSignature(shop.key.fingerprint(), shop.key.sign(draft.Text()))
	m.declare(shop.node, record, err)
	m.settle(shop, shop.node, shop.publisher)
	shop.lasting = "new-domain"
	m.awaitHistories()
	m.expire(draft.From)
}

func (m *mall) restoreHome(shop *mallShop) {
	mir := func(args ...string) string {
		operator := program{m.t.TempDir(), []string{"MIR_CLOCK_OFFSET=" + m.offset.String()}}
		output, err := operator.output(m.t.Context(), args...)
		if err != nil {
			m.t.Fatalf("mir %v: %v\n%s", args, err, output)
		}
		return output
	}
	home := m.Node(shop.node)
	backup := regexp.MustCompile(`(?m)^/.*`).FindString(mir("backup", m.t.TempDir(), "--operator", home.Operator))
	m.sell(shop)
	m.awaitSameLogs()
	m.Must(m.Stop(shop.node))
	mir("restore", backup, "--config", home.ConfigFile)
	m.startNodes(shop.node)
	shop.lasting = "restored"
	m.awaitCause(shop, shop.lasting)
	m.send(shop, shop.sales)
}

func (m *mall) closeShop(shop *mallShop) {
	m.expire(shop.domain)
	shop.lasting = "no-domain"
}

// history returns what a shop gets about a customer, and fails the test if that misleads the shop. The
// error reports a part that is missing for a cause which should pass.
func (m *mall) history(ctx context.Context, asker *mallShop, user string) (_ *client.History, pending error) {
	h, err := asker.Home.History(ctx, client.Person{User: user})
	if err != nil {
		return nil, err
	}
	counted := map[string]int{}
	for _, count := range h.Counts {
		counted[count.Domain] += int(count.Events)
	}
	var lasting []client.Unanswered
	for _, shop := range m.shops {
		got, want := counted[shop.linkedAs], shop.owed(asker, user)
		delete(counted, shop.linkedAs)
		reported := h.Coverage.State == client.CoveragePartial && slices.ContainsFunc(h.Unanswered,
			func(u client.Unanswered) bool {
				return slices.Contains([]string{"", shop.linkedAs, asker.linkedAs}, u.About)
			})
		if got > want || got < want && !reported {
			m.t.Errorf("%s counts %d events of %s at %s, want %d: %s", asker.Domain, got, user, shop.linkedAs, want, asJSON(h))
		}
		if got < want && shop.lasting != "no-domain" {
			pending = fmt.Errorf("%s lacks events of %s: %s", asker.Domain, shop.linkedAs, asJSON(h))
		}
		lasting = append(lasting, client.Unanswered{About: shop.linkedAs, Cause: shop.lasting})
	}
	if len(counted) > 0 {
		m.t.Errorf("%s counts %v, which %s has not shared", asker.Domain, counted, user)
	}
	for _, u := range h.Unanswered {
		if u.Cause == "lapsed" { // a closed shop's key is missed before its token is
			u.Cause = "no-domain"
		}
		if !slices.Contains(lasting, client.Unanswered{About: u.About, Cause: u.Cause}) {
			pending = fmt.Errorf("%s lacks %+v", asker.Domain, u)
		}
	}
	return h, pending
}

// owed returns how many of a shop's events belong in the history that another shop gets.
func (s *mallShop) owed(asker *mallShop, user string) int {
	switch {
	case s != asker && (s.unshared || asker.unshared):
		return 0
	case s == asker || user != "summary":
		return len(s.sales)
	case len(s.sales) < 10:
		return 1
	}
	return 10
}

func (m *mall) awaitHistories() {
	m.t.Helper()
	for _, user := range mallCustomers {
		for _, asker := range m.shops {
			if asker.lasting == "no-domain" {
				continue
			}
			m.Await("the history of "+user+" settles", func(ctx context.Context) error {
				_, pending := m.history(ctx, asker, user)
				return pending
			})
		}
	}
}

// awaitCause waits until another shop is told why a shop's part is missing.
func (m *mall) awaitCause(shop *mallShop, cause string) {
	m.t.Helper()
	named := func(u client.Unanswered) bool { return u.About == shop.linkedAs && u.Cause == cause }
	for _, user := range mallCustomers {
		m.Await("a history names the cause "+cause, func(ctx context.Context) error {
			h, pending := m.history(ctx, m.shops[1], user)
			if h == nil || !slices.ContainsFunc(h.Unanswered, named) {
				return errors.Join(fmt.Errorf("it is %s", asJSON(h)), pending)
			}
			return nil
		})
	}
}
