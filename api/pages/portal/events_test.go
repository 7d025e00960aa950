package portal_test

import (
	"strings"
	"testing"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

func TestTheEventsPageWarnsADomainWithAnAnchoredKey(t *testing.T) {
	const warning = "can sign and withdraw statements about files"
	for _, anchored := range []bool{false, true} {
		page := portal.Page{Template: "events.html", Data: &portal.View{
			Person: portal.Person{Session: &accounts.Session{}}, Tab: "events", Organisation: &accounts.Organisation{},
			Issuer: client.Issuer{HasAnchoredKey: anchored}, Hosted: hosted.Issuer{Record: &protocol.Issuer{}},
			Caller: hosted.Caller{Domain: "shop.test", Scopes: hosted.Scopes()},
		}}
		html, err := page.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(string(html), warning); got != anchored {
			t.Errorf("the domain has an anchored key: %t, and the page warns: %t", anchored, got)
		}
	}
}
