package api_test

import (
	"net/url"
	"strings"
	"testing"
)

// TestEventTables sends exports as they are. The rules for their rows are tested in package eventlist.
func TestEventTables(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	const export = "Order;Customer;Paid;Status\n1;kundin-7;2.6.2025 10:00;paid\n2;kundin-8;2.6.2025 10:00;kundin-9\n" +
		"3;8,100;2.6.2025 10:00;paid\n"
	columns := "/events?columns=" + url.QueryEscape("user=Customer,timestamp=Paid")
	paid := columns + "&status=" + url.QueryEscape("paid=transaction.completed")
	for _, test := range []struct {
		name, path, body string
		status           int
		want             []string
	}{
		{"no choice", columns + "&type=transaction.completed", export, 400, []string{"rows differ", "?anyStatus=true"}},
		{"no zone", paid, export, 200, []string{"has no time zone", "the parameter timeZone"}},
		{"an abbreviation", paid + "&timeZone=EST", export, 400, []string{"America/New_York"}},
		{"chosen rows", paid + "&timeZone=Europe/Berlin", export, 200,
			[]string{`"index":0,"status":201`, "was not chosen", "?formattedIds=true"}},
		{"the same event", "/events", event("kundin-7", "transaction.completed", "2025-06-02T08:00:00Z"), 200, nil},
		{"confirmed IDs", paid + "&timeZone=UTC&formattedIds=true", export, 200, []string{`"index":2,"status":201`}},
		{"options for JSON", paid, event("kundin-7", "account.created", at), 400, []string{"only for tables"}},
		{"Excel's XML", paid, `<?xml version="1.0"?>` + "\n" + `<?mso-application progid="Excel.Sheet"?>`, 400, []string{"Excel's XML format"}},
		{"a workbook", paid, "PK\x03\x04\x14\x00\x06\x00", 400, []string{"neither JSON nor CSV"}},
		{"a refund", paid, "Customer,Paid,Status,Gross,Refunded\nkundin-7,1748851200,paid,-5.00,0\n" +
			"kundin-7,1748851201,paid,5.00,1\n", 200, []string{"is negative", "?where=Gross%3D%2A", "?where=Refunded="}},
		{"two spellings", paid, "Customer,Paid,Status\nkundin@a.test,1748851200,paid\nKundin@a.test,1748851200,paid\n",
			200, []string{`"index":0,"status":201`, "only in capitals", "?realIds="}},
		{"a web page", paid, "<table>\n<tr><td>kundin-7</td></tr>\n", 400, []string{"a web page (HTML)"}},
		{"seconds as milliseconds", "/events", event("81", "account.created", "1970-01-21T12:00:55.812Z"), 400,
			[]string{"taken for milliseconds"}},
		{"an apostrophe", "/events", event("'81", "account.created", at), 400, []string{"apostrophe"}},
		{"a formula", "/events", event("=A2", "account.created", at), 400, []string{"formula"}},
		{"an invisible character", "/events", event("8\u200b1", "account.created", at), 400, []string{"invisible"}},
		{"a masked customer", "/events", event("a***1", "account.created", at), 400, []string{"is masked", "one person"}},
		{"an event in a wrapper", "/events", `{"events":[` + event("4711", "account.created", at) + `]}`, 400, []string{"events", "member"}},
		{"a deeply nested event", "/events", `{"a":` + strings.Repeat("[", 9) + strings.Repeat("]", 9) + `}`, 400, []string{"nested too deeply"}},
		{"a deleted customer", "/events", event("deleted@site.invalid", "account.created", at), 400, []string{"one person"}},
		{"Excel's first day", "/events", event("81", "account.created", "1899-12-30T00:00:00Z"), 400, []string{"missing date"}},
	} {
		label := "text/csv"
		if test.body[0] == '{' {
			label = "application/json"
		}
		w := f.do(t, request("POST", test.path, test.body, "x-api-key", shop.apiKey, "Content-Type", label))
		answered(t, test.name, w, test.status, test.want...)
		if body := w.Body.String(); strings.Contains(body, "kundin") || strings.Contains(body, " --") {
			t.Errorf("%s: the answer quotes a cell or names a flag: %s", test.name, body)
		}
	}
}
