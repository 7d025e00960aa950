package node

import (
	"io"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/command/cli"
)

func TestStatusDoesNotAdviseBlockingTwice(t *testing.T) {
	s := &screen{Page: cli.NewPage(io.Discard), Status: &client.Status{}, blocks: []client.Block{{Target: "spam.test"}}}
	s.Machine.Budgets = &client.StorageBudgets{Largest: []client.StorageUser{
		{Domain: "spam.test", Refused: 1}, {Domain: "more-spam.test", Refused: 1},
	}}
	s.budgets()
	if len(s.todo) != 1 || !strings.Contains(s.todo[0], "mir admin block more-spam.test") {
		t.Errorf("the advice is %q, want it only for the domain that is not blocked", s.todo)
	}
}

func TestStatusShowsTheBudgetThatApplies(t *testing.T) {
	var out strings.Builder
	s := &screen{Page: cli.NewPage(&out), Status: &client.Status{}}
	s.Machine.Budgets = &client.StorageBudgets{DomainLimit: 1e6, SignedUpBytes: 3e6, Largest: []client.StorageUser{
		{Domain: "shop.test", Bytes: 3e6, Limit: 4e6},
	}}
	s.budgets()
	if err := s.Print(); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"shop.test: 3.0 MB of 4.0 MB", "have stored another 3.0 MB"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the status is %q, want it to say %q", out.String(), want)
		}
	}
}

func TestStatusDoesNotBlamePeersForAFullDisk(t *testing.T) {
	s := &screen{Page: cli.NewPage(io.Discard), Status: &client.Status{}}
	s.Checks = []client.Check{{Name: "coverage", OK: true, Detail: "answers may be incomplete"}}
	s.Machine.Budgets = &client.StorageBudgets{Postponed: 3}
	s.checks()
	if len(s.todo) != 1 || !strings.Contains(s.todo[0], "postponed") || strings.Contains(s.todo[0], "peer remove") {
		t.Errorf("the advice is %q, want it to be about the postponed records", s.todo)
	}
}

func TestStatusNamesAnAccountThatHasUsedUpItsBudget(t *testing.T) {
	s := &screen{Page: cli.NewPage(io.Discard), Status: &client.Status{}}
	s.Machine.Budgets = &client.StorageBudgets{Largest: []client.StorageUser{
		{Domain: "acc_1", NoDomain: true, Refused: 1}, {Domain: "acc_2", NoDomain: true},
	}}
	s.budgets()
	if len(s.todo) != 1 || !strings.Contains(s.todo[0], "mir admin account suspend acc_1") {
		t.Errorf("the advice is %q, want it only for the account that was refused", s.todo)
	}
}
