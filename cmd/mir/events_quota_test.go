package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/cmd/mir/internal/cli"
)

// TestQuotaEndsAList sends a list to a home whose plan has a quota: it takes one event and refuses the
// others until midnight, or the whole request. The command says so and does not wait for that.
func TestQuotaEndsAList(t *testing.T) {
	const used = `"error":"the plan's quota of 1 events a day is used up","hint":"it begins anew at midnight"`
	list := filepath.Join(t.TempDir(), "events.csv")
	rows := "user,type,time\n1,account.created,2026-01-02T03:04:05Z\n2,account.created,2026-01-02T03:04:05Z\n3,account.created,2026-01-02T03:04:05Z\n"
	if err := os.WriteFile(list, []byte(rows), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		status int
		answer string
		want   []string
	}{
		{200, `{"results":[{"index":0,"status":201,"claimId":"a"},{"index":1,"status":429,` + used + `},{"index":2,"status":429,` + used + `}]}`,
			[]string{"line 3: the plan's quota of 1 events a day is used up\n     it begins anew at midnight\n     Also in line 4\n", "3 events: 1 new, 0 already known, 0 refused, 2 not processed"}},
		{429, "{" + used + "}", []string{"3 events: 0 new, 0 already known, 0 refused, 3 not processed", "is used up"}},
	} {
		home := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api-key" {
				fmt.Fprint(w, fakeOwnKey)
				return
			}
			w.Header().Set("Retry-After", "24120")
			w.WriteHeader(test.status)
			fmt.Fprint(w, test.answer)
		}))
		began := time.Now()
		t.Setenv("MIR_API_KEY", fakeAPIKey)
		t.Setenv("MIR_NODE", home.URL)
		code, _, problem := runHere(t, "events", "send", list)
		if code != cli.ExitUnreachable || time.Since(began) > 30*time.Second {
			t.Errorf("%d: exit code %d after %v", test.status, code, time.Since(began))
		}
		for _, want := range test.want {
			if !strings.Contains(problem, want) {
				t.Errorf("%d: %q is not printed:\n%s", test.status, want, problem)
			}
		}
		home.Close()
	}
}

func TestAStoppedListSaysWhetherItWasReadToItsEnd(t *testing.T) {
	home := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api-key" {
			fmt.Fprint(w, fakeOwnKey)
			return
		}
		w.Header().Set("Retry-After", "24120")
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprint(w, `{"error":"the plan's quota of 1 events a day is used up"}`)
	}))
	defer home.Close()
	t.Setenv("MIR_API_KEY", fakeAPIKey)
	t.Setenv("MIR_NODE", home.URL)
	for count, want := range map[int]string{
		3:      "Stopped. 3 events: 0 new, 0 already known, 0 refused, 3 not processed (0/s)",
		20_000: "Stopped before the end of the list, after the first ",
	} {
		rows := []byte("user,type,time\n")
		for user := range count {
			rows = fmt.Appendf(rows, "%d,account.created,2026-01-02T03:04:05Z\n", user+1)
		}
		list := filepath.Join(t.TempDir(), "events.csv")
		if err := os.WriteFile(list, rows, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, _, problem := runHere(t, "events", "send", list); !strings.Contains(problem, want) {
			t.Errorf("with %d rows, %q is not printed:\n%s", count, want, problem)
		}
	}
}
