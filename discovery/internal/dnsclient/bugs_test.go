package dnsclient_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/testkit/dnstest"
)

func TestAReplyThatSetsOffABugIsNoAnswer(t *testing.T) {
	var records dnstest.Records
	records.Set("x.example.", "60 IN A 127.0.0.1", "60 IN AAAA ::1")
	c := client(t, dnsclient.Options{
		Resolvers: []string{"udp://" + dnstest.Serve(t, records.Answer)},
		Usable:    func(netip.Addr) bool { panic("only for the log") },
	})
	_, err := c.Addresses(t.Context(), "x.example", nil)
	fault, unanswered := errors.AsType[*dnsclient.Error](err)
	if !unanswered || !strings.Contains(fault.Reason, "a bug") || strings.Contains(fault.Reason, "only for the log") {
		t.Errorf("Addresses = %v, want no answer because of a bug, without the panic's value", err)
	}
}
