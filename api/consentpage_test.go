package api_test

import (
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

func TestAReturningCustomerSharesWithoutConfirming(t *testing.T) {
	s := newHighStreet(t)
	s.sell(s.books, "books.example:review.written", 12, spring)
	s.share(s.anna, s.books, "4711", false)
	phone := s.browser(phoneUA)
	phone.logsInByCode("anna@example.org")
	s.clock.advance(24 * time.Hour)

	code := decoded[client.LinkStatus](t, s.boots.post(t, "/links", customer4711)).Code
	expect(t, phone.send("GET", "/link?code="+code, ""), 200, "10&#43; other events")
	expect(t, phone.send("GET", "/link?exact=true&code="+code, ""), 200, "12 × books.example:review.written")
	expect(t, phone.send("POST", "/links/accept", `{"shared":true,"code":"`+code+`"}`), 403, `"confirm":true`)
	s.share(phone, s.boots, "4711", true)
	s.counts(s.boots, 10)
}

func TestThePagesSayWhyAPartIsMissing(t *testing.T) {
	s := newHighStreet(t)
	s.share(s.anna, s.books, "4711", true)
	expect(t, s.books.send(t, "DELETE", "/issuers/"+s.books.id+"/events/key", ""), 200, "")
	s.clock.advance(protocol.MaxLinkLife)
	s.anna.logsIn("anna@example.org")

	code := decoded[client.LinkStatus](t, s.boots.post(t, "/links", customer4711)).Code
	for _, page := range []string{"/account", "/link?code=" + code} {
		expect(t, s.anna.send("GET", page, ""), 200, "Ask the platform to renew it")
	}
}
