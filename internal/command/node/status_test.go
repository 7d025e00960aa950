package node

import (
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/logs/catchup"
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

func TestStatusDoesNotCallLostWhatPeersMayReturn(t *testing.T) {
	const lost, awaited = "the restore has lost 1 denial", "peers have not yet returned 1 denial"
	peers := []client.Peer{{Domain: "peer.example"}}
	incomplete := []client.HeldLog{{Own: true, Missing: 1}}
	for name, c := range map[string]struct {
		status client.Status
		want   string
	}{
		"no peers":             {client.Status{}, lost},
		"a recovered log":      {client.Status{Peers: peers, Ready: true}, lost},
		"a log to recover":     {client.Status{Peers: peers}, awaited},
		"a record to wait for": {client.Status{Peers: peers, Ready: true, Logs: incomplete}, awaited},
	} {
		s := &screen{Status: &c.status}
		s.Machine.Lost = []client.LostRecord{{IssuerID: "issuer_1"}}
		s.lost()
		if len(s.todo) != 1 || !strings.Contains(s.todo[0], c.want) {
			t.Errorf("with %s, the advice is %q, want %q", name, s.todo, c.want)
		}
	}
}

func TestAReadyMirrorExplainsWhatItLacks(t *testing.T) {
	for lacking, want := range map[uint64]bool{0: false, 4: true} {
		var out strings.Builder
		teller := mirrorTeller{out: &out}
		teller.tell(catchup.Status{Ready: true, Lacking: lacking})
		if got := strings.Contains(out.String(), "the rest in the background"); got != want {
			t.Errorf("a mirror that lacks %d records says %q, want a mention of the rest: %v", lacking, out.String(), want)
		}
	}
}
