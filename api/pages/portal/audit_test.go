package portal

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

func TestAuditRowsOfOneStepShareALine(t *testing.T) {
	const check, issuer = "POST /issuers/{issuerId}/domain/check", "issuer_0123456789abcdef0123456789abcdef"
	row := func(minute int, account, action, target string, status int) *client.AuditRow {
		r := &client.AuditRow{Time: time.Date(2026, 3, 1, 9, minute, 0, 0, time.UTC)}
		r.User.ID, r.Event.Action, r.MIR.Target, r.HTTP.Response.Status = account, action, target, status
		if status >= 400 {
			r.Event.Outcome = "failure"
		}
		return r
	}
	v := &View{
		Organisation: &accounts.Organisation{Members: []accounts.Member{
			{Account: "a", Email: "anna"}, {Account: "b", Email: "ben"},
		}},
		Issuer: client.Issuer{ID: issuer, Name: "Third", FormerNames: &client.FormerNames{{Name: "Second"}, {Name: "First"}}},
		Rows: []*client.AuditRow{
			row(50, "b", actionCode, "photo", 200), // somebody else's code must stay visible
			row(50, "a", actionCode, "photo", 200),
			row(50, "a", actionCode, "photo", 200),
			row(50, "a", actionAssert, "photo", 201),
			row(40, "a", actionCode, "video", 400), // so must a refusal
			row(40, "a", actionAssert, "video", 201),
			row(30, "a", check, "", 200),
			row(25, "a", check, "", 200),
			row(15, "a", check, "", 200),
			row(0, "a", actionNoteKey, "laptop", 200),
			row(0, "a", actionNoteKey, "laptop", 200),
			row(0, "a", actionAddKey, issuer, 201),
			row(0, "a", actionChallenge, issuer, 200),
			row(0, "a", actionNewIssuer, issuer, 201),
		},
	}
	for _, count := range []int{20, 100} {
		batch := row(0, "b", "POST /assertions/batch", "", 200)
		batch.Batch.Count = count
		v.Rows = append(v.Rows, batch)
	}
	if lines := v.Activities(); lines[len(lines)-1].Count != 120 {
		t.Errorf("two batches have the line %+v, want a count of 120", lines[len(lines)-1])
	}
	var got []string
	for _, line := range v.Activities() {
		var text strings.Builder
		for _, part := range line.Sentence {
			text.WriteString(part.Text)
		}
		got = append(got, fmt.Sprintf("%d %d %s", line.Times, line.Codes, &text))
	}
	want := []string{
		"1 0 ben published a content code for “photo”.",
		"1 2 anna published a statement about “photo”.",
		"1 0 anna tried to publish a content code.",
		"1 0 anna published a statement about “video”.",
		"2 0 anna checked the domain's DNS records.",
		"1 0 anna checked the domain's DNS records.",
		"1 0 anna registered a signing key.",
		"1 0 anna created the signer “First”.",
		"2 0 ben sent a batch of statements, codes or withdrawals.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the lines are\n%q, want\n%q", got, want)
	}
}
