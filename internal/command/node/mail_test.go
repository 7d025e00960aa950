package node_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/command/node"
)

func TestStatusShowsMail(t *testing.T) {
	now := time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)
	for want, mail := range map[string]*client.MailStatus{
		"nothing sent since the node started":        {},
		"2 emails sent, most recently 5 minutes ago": {Sent: 2, LastSent: now.Add(-5 * time.Minute)},
		"failing for 3 hours; 4 waiting; 1 dropped": {
			Sent: 2, Waiting: 4, Dropped: 1, Error: "535 wrong password", FailingSince: now.Add(-3 * time.Hour),
		},
	} {
		operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(client.Status{Node: client.Node{Network: "test", Time: now}, Ready: true, Mail: mail})
		}))
		t.Cleanup(operator.Close)
		var out strings.Builder
		cmd := node.NewStatusCommand()
		cmd.SetArgs([]string{"--operator", operator.URL})
		cmd.SetOut(&out)
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		advised := strings.Contains(out.String(), "535 wrong password") && strings.Contains(out.String(), "mir admin mail test")
		if !strings.Contains(out.String(), want) || advised != (mail.Error != "") {
			t.Errorf("want %q in:\n%s", want, &out)
		}
	}
}
