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

func TestStatusDoesNotBlamePeersForAFullDisk(t *testing.T) {
	s := &screen{Page: cli.NewPage(io.Discard), Status: &client.Status{}}
	s.Checks = []client.Check{{Name: "coverage", OK: true, Detail: "answers may be incomplete"}}
	s.Machine.Budgets = &client.StorageBudgets{Postponed: 3}
	s.checks()
	if len(s.todo) != 1 || !strings.Contains(s.todo[0], "postponed") || strings.Contains(s.todo[0], "peer remove") {
		t.Errorf("the advice is %q, want it to be about the postponed records", s.todo)
	}
}
