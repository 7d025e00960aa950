package walk_test

import (
	"bytes"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/protocol"
)

// These verbs check what must hold in the middle of a story. Its end needs none of them.
var expectVerbs = []verb{
	{usage: "expect-promises NODE", play: onNode((*member).wantPromises)},
	{usage: "expect-served SHOP NODE USER", play: asShop(expectServed)},
	{usage: "expect-alert ISSUER HOME TYPE", play: atHome(expectAlert)},
	{usage: "expect-withdrawal-or-doubt ISSUER NODE FILE", play: asIssuer(expectWithdrawalOrDoubt)},
	{usage: "expect-mention NODE FILE TEXT", play: asOperator(expectMention)},
	{usage: "expect-proof NODE FILE RESULT", play: asOperator(expectProof)},
	{usage: "expect-quarantine ISSUER NODE", play: asIssuer(expectQuarantine)},
}

func expectServed(p *person, m *member, args []string) error {
	c := p.claimOf(args[0])
	if c == nil {
		return errPointless
	}
	if _, err := m.public.Claim(p.t.Context(), c.id); err != nil {
		return fmt.Errorf("got %w, want the claim", err)
	}
	return nil
}

func expectAlert(p *person, _ *member, args []string) error {
	request := client.Request{Path: "/feed/events", Query: url.Values{"cursor": {"0"}}}
	answer, err := p.homeClient().Do(p.t.Context(), request)
	if err == nil && !bytes.Contains(answer.Body, []byte(args[0])) {
		return fmt.Errorf("want %s in the feed, got %s", args[0], answer.Body)
	}
	return err
}

// expectWithdrawalOrDoubt requires that a node does not pass over a withdrawal in silence.
func expectWithdrawalOrDoubt(p *person, m *member, args []string) error {
	found, err := m.public.LookUp(p.t.Context(), hashOf(args[0]), "")
	if err != nil {
		return err
	}
	shown := slices.ContainsFunc(found.Assertions, func(a client.Assertion) bool {
		return a.Revoked || a.RevocationUndecided || a.ReportedRevocation != nil
	})
	if !shown && found.Coverage.State == client.CoverageCurrent {
		return fmt.Errorf("got %q as a complete answer, want the withdrawal or a doubt", headline(found))
	}
	return nil
}

// expectMention requires a text, such as the name of a log, in the answer about a file.
func expectMention(m *member, args []string) error {
	if _, body := m.get("/assertions?hash=" + hashOf(args[0])); !bytes.Contains(body, []byte(args[1])) {
		return fmt.Errorf("want %s in the answer, got %s", args[1], body)
	}
	return nil
}

// expectQuarantine requires that the named forger's withdrawal waits, and is not served.
func expectQuarantine(p *person, m *member, _ []string) error {
	s := p.lastActive()
	if s == nil {
		return errPointless
	}
	served, err := m.public.Declarations(p.t.Context(), protocol.KindDirectRevocation, s.id, "")
	if err != nil {
		return err
	}
	if len(served.Declarations) > 0 {
		return fmt.Errorf("the node serves %d withdrawals of %s, want none", len(served.Declarations), s.label)
	}
	status, err := m.public.Peers(p.t.Context())
	if err != nil {
		return err
	}
	waits := func(peer client.Peer) bool { return peer.Domain == namedForger && peer.Quarantined > 0 }
	if !slices.ContainsFunc(status.Peers, waits) {
		return fmt.Errorf("no record of %s is in quarantine, want the withdrawal there", namedForger)
	}
	return nil
}

// expectProof requires that a proved look-up finds a statement "stolen" or "withdrawn", or leaves its
// withdrawal "undecided".
func expectProof(m *member, args []string) error {
	want, known := map[string]string{
		"stolen": "reported as stolen", "withdrawn": "withdrew its", "undecided": "may have been withdrawn",
	}[args[1]]
	if !known {
		return fmt.Errorf("there is no result %q", args[1])
	}
	proved := args[1] != "undecided"
	output, err := m.mir(m.world.dir, "lookup %s --prove --network development --node %s", hashOf(args[0]), m.url)
	if got := fmt.Sprint(output, err); !strings.Contains(got, want) || (err == nil) != proved {
		return fmt.Errorf("want %q and a proof: %v, got %s", want, proved, got)
	}
	return nil
}
