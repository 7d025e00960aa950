package api_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

func TestThePortalListsDenialsApartAndCountsStatements(t *testing.T) {
	w := newTeam(t, unlimited)
	anna := w.members[accounts.RoleOwner]
	news := anna.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "desk")
	news.writes(t, news.newAssertions(60)...)
	w.clock.advance(time.Second)
	var denials []object
	for range 50 {
		denials = append(denials, object{"assertion": news.signed(news.payload("NOT_ISSUED_BY", news.newFile()))})
	}
	denials[0]["assertion"].(object)["note"] = "the shark"
	news.writes(t, denials...)

	page := "/portal/assertions?issuer=" + news.id + "&type=NOT_ISSUED_BY"
	expect(t, anna.send("GET", page, ""), 200, "All statements: 110")
	expect(t, anna.send("GET", page, ""), 200, "Denials: 50")
	for query, want := range map[string]int{"": 50, "&q=shark": 1} {
		body := anna.send("GET", page+query, "").Body.String()
		// A search through all statements would offer a further page, for the claims.
		if got := strings.Count(body, "id=assertion_"); got != want || strings.Contains(body, "cursor=") {
			t.Errorf("%s lists %d denials, want %d and no further page:\n%s", page+query, got, want, body)
		}
	}
}

func TestOnlyANewAndLaterDomainIsANewcomer(t *testing.T) {
	f := newFixture(t, unlimited)
	older := f.newsroom(t, "Older", "older.example")
	news, later := f.newsroom(t, "News", "news.example"), f.newsroom(t, "Later", "later.example")
	older.asserts(t, "ISSUED_BY", file("older"))
	later.asserts(t, "ISSUED_BY", file("later"))
	claimTo := func(name string) client.RelatedAssertion {
		return news.checks(t, "ISSUED_BY", object{"hash": file(name)}).Claims[0]
	}
	if got := claimTo("older"); got.Newcomer {
		t.Errorf("an older domain has the claim %+v, want no newcomer", got)
	}
	if got := claimTo("later"); !got.Newcomer {
		t.Errorf("a new domain has the claim %+v, want a newcomer", got)
	}
}
