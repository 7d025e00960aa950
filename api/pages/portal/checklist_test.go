package portal_test

import (
	"strings"
	"testing"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

func TestTheOverviewStopsAskingForTheFirstStatementOrEvent(t *testing.T) {
	type change func(*portal.View)
	hasKey := func(v *portal.View) { v.Hosted.Record.Keys = make([]protocol.IssuerKey, 1) }
	isShop := func(v *portal.View) { v.EventKeys = []client.EventKey{{State: "published"}} }
	hasSigned := func(v *portal.View) { v.Assertions = []client.Assertion{{Type: protocol.IssuedBy}} }
	hasSent := func(v *portal.View) { v.Claims = make([]*protocol.Claim, 1) }
	lacksRecord := func(v *portal.View) { v.Checklist.DNS = checklist.Now }
	isSuspended := func(v *portal.View) { v.Issuer.Status = protocol.IssuerSuspended }
	for _, test := range []struct {
		name    string
		changes []change
		want    string
	}{
		{"a new newsroom", []change{hasKey}, "sign"},
		{"a newsroom that has signed", []change{hasKey, hasSigned}, ""},
		{"a new shop", []change{isShop}, "events"},
		{"a shop that has sent events", []change{isShop, hasSent}, ""},
		{"a shop that also has a key", []change{isShop, hasSent, hasKey}, ""},
		{"a newsroom that could send events", []change{hasKey, hasSigned, isShop}, ""},
		{"a newsroom whose key is not in DNS", []change{hasKey, hasSigned, lacksRecord}, "anchor"},
		{"a suspended shop", []change{isShop, hasSent, isSuspended}, "SUSPENDED"},
	} {
		view := &portal.View{
			Person: portal.Person{Session: &accounts.Session{}}, Tab: "overview", Organisation: &accounts.Organisation{},
			Hosted: hosted.Issuer{Record: &protocol.Issuer{}},
			Caller: hosted.Caller{Domain: "example.test", Scopes: hosted.Scopes()},
		}
		for _, apply := range test.changes {
			apply(view)
		}
		if got := view.Next().Name; got != test.want {
			t.Errorf("the next step of %s is %q, want %q", test.name, got, test.want)
		}
		html, err := (&portal.Page{Template: "overview.html", Data: view}).Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := strings.Contains(string(html), "Next step"), test.want != ""; got != want {
			t.Errorf("the overview of %s has a next step: %t, want %t", test.name, got, want)
		}
	}
}
