package cases_test

import (
	"encoding/json"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/conformance/cases"
)

// addressLike matches every run of characters that could be an IP address, with or without a port.
var addressLike = regexp.MustCompile(`[0-9A-Fa-f:.]{3,}`)

// foreignAddresses returns the IP addresses in a text that lead to another machine.
func foreignAddresses(text string) (found []string) {
	for _, word := range addressLike.FindAllString(text, -1) {
		address, err := netip.ParseAddr(word)
		if err != nil {
			host, _, _ := strings.Cut(word, ":")
			address, err = netip.ParseAddr(host)
		}
		if err == nil && !address.IsLoopback() && !address.IsUnspecified() {
			found = append(found, address.String())
		}
	}
	return found
}

// A faulty node may connect to any address that a case sends it. Only the cases that need the user's
// consent may therefore name another machine.
func TestCasesNameOtherMachinesOnlyWithConsent(t *testing.T) {
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range all {
		sent, err := json.Marshal([]any{c.Steps, c.Verdict, c.Signer})
		if err != nil {
			t.Fatal(err)
		}
		foreign, consent := foreignAddresses(string(sent)), slices.Contains(c.Needs, cases.NeedPrivateAddresses)
		if consent != (len(foreign) > 0) {
			t.Errorf("%s names the addresses %q and needs %q", c.ID, foreign, c.Needs)
		}
	}
}
