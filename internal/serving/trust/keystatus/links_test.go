package keystatus_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/history"
	"mirnode/protocol"
	"mirnode/verifier"
)

func TestACustomersLinkLapsesWhenItsKeyEnds(t *testing.T) {
	for _, c := range []struct {
		name    string
		expires time.Duration // after the link was signed; it is checked after two hours
		end     func(*node) error
		want    string
	}{
		{"nothing has ended", 48 * time.Hour, func(*node) error { return nil }, "<nil>"},
		{"expired", time.Hour, func(*node) error { return nil }, "the link's key is expired"},
		{"revoked", 48 * time.Hour, func(n *node) error { return n.revoke("old") }, "revoked"},
		{"stolen", 48 * time.Hour, func(n *node) error {
			return errors.Join(n.link("old", "new"), n.report("old", n.now, "new"))
		}, "the link's key is stolen"},
	} {
		n := newNode(t, "old", "new")
		n.observe("old")
		signed := n.now
		link, err := protocol.LinkDraft{
			Domain: shop, Subject: protocol.Subject(shop, "4711"), Node: home, Network: network,
			Issued: signed, Expires: signed.Add(24 * time.Hour),
		}.Sign(key("old"))
		n.must(err)
		n.now = n.now.Add(time.Hour)
		n.must(c.end(n))
		n.now = signed.Add(2 * time.Hour)

		now := func() time.Time { return n.now }
		published := protocol.DomainKey{Public: public("old"), Fingerprint: fingerprint("old"), Expires: signed.Add(c.expires)}
		queries := history.Queries{
			Network: network, KeyStatus: n.Index, Now: now,
			Verifier: verifier.New(verifier.StaticKeys(published), verifier.Options{Now: now, Revoked: n.Revoked}),
		}
		if got := fmt.Sprint(queries.VerifyLink(t.Context(), link, home)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
