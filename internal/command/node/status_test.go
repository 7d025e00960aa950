package node

import (
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/command/cli"
)

func TestStatusShowsWaitingDomainsWithoutAlarm(t *testing.T) {
	var out strings.Builder
	s := &screen{Page: cli.NewPage(&out), Status: &client.Status{}}
	s.Checks = []client.Check{{Name: "issuers", OK: true, Detail: "some domains wait"}}
	s.Machine.WaitingDomains, s.Machine.WaitingSeconds = 900, 18
	s.checks()
	if err := s.Print(); err != nil {
		t.Fatal(err)
	}
	if want := "900 domains will take about 18s"; !strings.Contains(out.String(), want) || len(s.todo) > 0 {
		t.Errorf("the status is %q with the advice %q, want %q and no advice", out.String(), s.todo, want)
	}
}

func TestStatusDoesNotSayThatAMirrorAcceptsClaims(t *testing.T) {
	var out strings.Builder
	coverage := &client.CoverageDetails{Coverage: client.Coverage{MirrorOf: "https://node.example"}}
	s := &screen{Page: cli.NewPage(&out), Status: &client.Status{Ready: true, Coverage: coverage}}
	s.headline()
	if err := s.Print(); err != nil {
		t.Fatal(err)
	}
	if want := "The mirror is ready\n"; out.String() != want {
		t.Errorf("the status begins with %q, want %q", out.String(), want)
	}
}
