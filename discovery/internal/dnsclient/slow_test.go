package dnsclient_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/dnstest"
)

// The first resolver answers only once the client has turned to the second, which never answers.
func TestASlowResolverStillCounts(t *testing.T) {
	t.Parallel()
	turned := make(chan struct{})
	turn := sync.OnceFunc(func() { close(turned) })
	defer turn()
	slow := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
		<-turned
		return dnstest.Pack(reply(q, good))
	})
	silent := dnstest.Serve(t, func(*dns.Msg, string) []byte {
		turn()
		return nil
	})
	options := dnsclient.Options{Resolvers: []string{slow, silent}, TryTimeout: patience.Brief(2 * time.Second)}
	answer, err := client(t, options).TXT(t.Context(), "x.example")
	if err != nil || !slices.Equal(answer.TXT, []string{"good"}) {
		t.Errorf("got %q and %v, want the slow resolver's answer", answer.TXT, err)
	}
}
