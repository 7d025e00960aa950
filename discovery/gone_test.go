package discovery_test

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
	"mirnode/protocol"
)

func TestAFilteredReplyIsNoAnswer(t *testing.T) {
	for code, want := range map[uint16]discovery.Status{
		dns.ExtendedErrorCodeForgedAnswer: discovery.StatusUnreachable,
		dns.ExtendedErrorCodeBlocked:      discovery.StatusUnreachable,
		dns.ExtendedErrorCodeCensored:     discovery.StatusUnreachable,
		dns.ExtendedErrorCodeFiltered:     discovery.StatusUnreachable,
		dns.ExtendedErrorCodeStaleAnswer:  discovery.StatusAbsent,
	} {
		for _, rcode := range []int{dns.RcodeNameError, dns.RcodeSuccess} {
			filter := dnstest.Serve(t, func(query *dns.Msg, _ string) []byte {
				reply := new(dns.Msg).SetRcode(query, rcode).SetEdns0(dns.DefaultMsgSize, false)
				reply.IsEdns0().Option = []dns.EDNS0{&dns.EDNS0_EDE{InfoCode: code}}
				soa, _ := dns.NewRR("example. 60 IN SOA ns. hostmaster. 1 3600 600 86400 60")
				reply.Ns = []dns.RR{soa}
				return dnstest.Pack(reply)
			})
			w := newFixture(t)
			check := func(want discovery.Status, resolvers ...string) {
				d := w.discoverer(t, func(c *discovery.Config) { c.Resolvers = resolvers })
				r, err := d.Keys(t.Context(), "shop.example")
				if err != nil {
					t.Fatal(err)
				}
				if r.DNS.Status != want || r.WellKnown.Status != want {
					t.Errorf("code %d with extended error %d, %d resolvers: the channels are %s and %s, want %s",
						rcode, code, len(resolvers), r.DNS.Status, r.WellKnown.Status, want)
				}
			}
			check(want, filter)
			check(discovery.StatusAbsent, filter, w.resolver)
		}
	}
}

func TestASlowFailureIsNotRepeatedAtOnce(t *testing.T) {
	w := newFixture(t)
	w.publishDocument("shop.example")
	var requests atomic.Int64
	w.web.handle("shop.example", func(answer http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.clock.Advance(3 * time.Second)
		answer.WriteHeader(http.StatusGatewayTimeout)
	})
	d := w.discoverer(t, nil)
	for range 2 {
		_, err := d.FindKey(t.Context(), "shop.example", strings.Repeat("0", 64))
		if _, undecided := errors.AsType[*protocol.UnreachableError](err); !undecided {
			t.Errorf("FindKey = %v, want no verdict", err)
		}
	}
	if got := requests.Load(); got != 1 {
		t.Errorf("the website got %d requests, want 1", got)
	}
}
