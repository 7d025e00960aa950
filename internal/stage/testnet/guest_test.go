package testnet_test

import (
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/miekg/dns"

	"mirnode/internal/stage/testnet"
)

func TestAGuestPublishesUntilItIsDisconnected(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "owner.a.test", testnet.Domain{})
	folder, err := os.MkdirTemp("", "guest") //nolint:usetesting // a socket's path must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	socket := filepath.Join(folder, "s")
	listener, err := new(net.ListenConfig).Listen(t.Context(), "unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { n.ServeGuests(listener); close(ended) }()
	var lost error
	guest, err := testnet.Join(t.Context(), socket, func(err error) { lost = err })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = guest.Close() })
	wantAddresses := func(when, name string, want int) {
		t.Helper()
		if answer, err := ask(t, n, "udp", name, dns.TypeA); err != nil || len(answer.Answer) != want {
			t.Errorf("%s: %s has the answer %v (%v), want %d addresses", when, name, answer, err, want)
		}
	}

	const body = "\xff\x00 is not UTF-8"
	for name, d := range map[string]testnet.Domain{
		"shop.a.test": {Document: &testnet.Document{Body: body}},
		"bare.a.test": {Addresses: []netip.Addr{}},
	} {
		if err := guest.Publish(name, d); err != nil {
			t.Fatal(err)
		}
	}
	if err := n.Replace(2, map[string]testnet.Domain{"owner.a.test": {}}); err != nil {
		t.Fatal(err)
	}
	wantAddresses("after the owner's change", "shop.a.test", 1)
	wantAddresses("without addresses", "bare.a.test", 0)
	response, err := browser(t, n).Get("https://shop.a.test/.well-known/mir.json")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	if got, err := io.ReadAll(response.Body); string(got) != body {
		t.Errorf("got the document %q (%v), want %q", got, err, body)
	}
	if got := guest.Queries("shop.a.test"); got.HTTPS != 1 {
		t.Errorf("got the counts %+v, want one request over HTTPS", got)
	}

	if err := guest.Publish("owner.a.test", testnet.Domain{Rcode: "SERVFAIL"}); err == nil {
		t.Error("the guest has replaced the owner's domain, want a refusal")
	}
	guest.Remove("owner.a.test")
	wantAddresses("after the guest's changes", "owner.a.test", 1)

	_ = listener.Close()
	<-ended
	wantAddresses("after the disconnection", "shop.a.test", 0)
	if guest.Queries("shop.a.test"); lost == nil {
		t.Error("the guest has not reported the lost connection")
	}
}
