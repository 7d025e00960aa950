package node_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/node"
	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/testkit/clustertest"
)

var now = time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)

// wellStatus returns the status of a healthy node. [status] adds the list of problems.
func wellStatus() client.Status {
	return client.Status{
		Node: client.Node{Domain: new("node.test"), Network: "test", Time: now}, Ready: true, UptimeSeconds: 86400,
		Logs: []client.HeldLog{{Origin: "node.test/mir", Own: true}}, Machine: client.Machine{LastBackup: now},
	}
}

// status runs `mir status` against a node with this status, and returns its output and its exit code.
func status(t *testing.T, s client.Status, flags ...string) (string, int) {
	t.Helper()
	if s.Problems == nil {
		s.Problems = problems.Of(&s)
	}
	operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(s)
	}))
	defer operator.Close()
	return statusAt(t, operator.URL, flags...)
}

func statusAt(t *testing.T, operator string, flags ...string) (string, int) {
	t.Helper()
	var out strings.Builder
	cmd := node.NewStatusCommand()
	cmd.Flags().Bool("json", false, "")
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs(append(flags, "--operator", operator))
	cmd.SetOut(&out)
	err := cmd.ExecuteContext(t.Context())
	if exit, ok := errors.AsType[*cli.Exit](err); ok {
		return out.String(), exit.Code
	} else if err != nil {
		t.Fatal(err)
	}
	return out.String(), 0
}

func TestStatusCheck(t *testing.T) {
	failingBackup, starting, stuck, listed := wellStatus(), wellStatus(), wellStatus(), wellStatus()
	failingBackup.Machine.BackupError = "no space left on device"
	stuck.Ready, stuck.Checks = false, []client.Check{{Name: "log", Detail: "it is waiting for its peers"}}
	starting.Ready, starting.Checks, starting.UptimeSeconds = false, stuck.Checks, 3
	listed.Problems = []client.Problem{{Name: "from-a-later-release", Message: "it is so", Remedy: "Do this.\nThen that."}}
	for name, c := range map[string]struct {
		status         client.Status
		prints         string
		checked, plain int // the exit codes with and without --check
	}{
		"well":           {wellStatus(), "", 0, 0},
		"starting":       {starting, "", 0, 1},
		"stuck":          {stuck, "it is waiting for its peers [not-ready]", 1, 1},
		"failing backup": {failingBackup, "no space left on device [backup-failed]", 1, 0},
		"its own list":   {listed, "  - it is so [from-a-later-release]\n    Do this.\n    Then that.\n", 1, 0},
	} {
		output, code := status(t, c.status, "--check")
		if code != c.checked || !strings.Contains(output, c.prints) || (output == "") != (c.prints == "") {
			t.Errorf("%s: --check prints %q and exits with %d, want %q and %d", name, output, code, c.prints, c.checked)
		}
		if output, code = status(t, c.status); code != c.plain || !strings.Contains(output, c.prints) {
			t.Errorf("%s: the status is %q with the code %d, want %q and %d", name, output, code, c.prints, c.plain)
		}
		var got client.Status
		output, _ = status(t, c.status, "--json")
		if err := json.Unmarshal([]byte(output), &got); err != nil || got.Problems == nil || len(got.Problems) != c.checked {
			t.Errorf("%s: --json prints %s, want a list of %d problems", name, output, c.checked)
		}
	}
	if output, _ := status(t, starting); !strings.Contains(output, "if it lasts:\n  - it is waiting for its peers") {
		t.Errorf("the status of a starting node is %q, want it to say why the node accepts no claims", output)
	}
	if _, code := statusAt(t, "http://"+clustertest.ClosedAddress(t), "--check"); code != cli.ExitUnreachable {
		t.Errorf("without an answer, --check exits with %d, want 3", code)
	}
}

func TestAStatusWithoutTheListOfProblemsIsNotHealthy(t *testing.T) {
	operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(wellStatus())
	}))
	defer operator.Close()
	if output, code := statusAt(t, operator.URL, "--check"); code != cli.ExitUnreachable {
		t.Errorf("--check prints %q and exits with %d, want 3", output, code)
	}
}

func TestAHealthyStatusHasAtMostTwelveLines(t *testing.T) {
	for _, count := range []int{0, 1, 2, 3, 60} {
		s := wellStatus()
		s.Machine.NoMail = true
		s.Machine.Budgets = &client.StorageBudgets{DomainLimit: 1e6}
		for i := range count {
			domain := fmt.Sprintf("number%d.test", i)
			s.Peers = append(s.Peers, client.Peer{Domain: domain, Admitted: true, State: "in contact"})
			s.Bars = append(s.Bars, client.Bar{Domain: domain, Since: now})
			s.Machine.Budgets.Largest = append(s.Machine.Budgets.Largest, client.StorageUser{Domain: domain, Bytes: 1})
		}
		output, _ := status(t, s)
		isQuiet := strings.Contains(output, "Nothing needs attention.") && !strings.Contains(output, "stored by")
		if lines := strings.Count(output, "\n"); lines > 12 || !isQuiet {
			t.Errorf("with %d peers and issuers, the status has %d lines, want 12 quiet ones at most:\n%s", count, lines, output)
		}
		output, _ = status(t, s, "--verbose")
		if peers, users := strings.Count(output, "\n  peer "), strings.Count(output, "stored by"); peers != count || users != count {
			t.Errorf("--verbose shows %d peers and %d budgets, want %d of each:\n%s", peers, users, count, output)
		}
	}
}

func TestVerboseStatusShowsTheFacts(t *testing.T) {
	for want, change := range map[string]func(*client.Status){
		"nothing sent since the node started": func(s *client.Status) { s.Mail = &client.MailStatus{} },
		"2 emails sent, most recently 5 minutes ago": func(s *client.Status) {
			s.Mail = &client.MailStatus{Sent: 2, LastSent: now.Add(-5 * time.Minute)}
		},
		"failing for 3 hours; 4 waiting; 1 dropped": func(s *client.Status) {
			s.Mail = &client.MailStatus{Waiting: 4, Dropped: 1, Error: "535", FailingSince: now.Add(-3 * time.Hour)}
		},
		"none of its own":           func(*client.Status) {},
		"waiting for a certificate": func(s *client.Status) { s.Checks = []client.Check{{Name: "certificate", OK: true}} },
		"have stored another 3.0 MB": func(s *client.Status) {
			s.Machine.Budgets = &client.StorageBudgets{SignedUpBytes: 3e6}
		},
		"shop.test: 3.0 MB of 4.0 MB": func(s *client.Status) {
			user := client.StorageUser{Domain: "shop.test", Bytes: 3e6, Limit: 4e6}
			s.Machine.Budgets = &client.StorageBudgets{DomainLimit: 1e6, Largest: []client.StorageUser{user}}
		},
		"The mirror is ready\n": func(s *client.Status) {
			s.Coverage = &client.CoverageDetails{Coverage: client.Coverage{State: "current", MirrorOf: "https://node.test"}}
		},
	} {
		s := wellStatus()
		change(&s)
		if output, _ := status(t, s, "--verbose"); !strings.Contains(output, want) {
			t.Errorf("mir status --verbose prints:\n%s\nwant %q", output, want)
		}
	}
}
