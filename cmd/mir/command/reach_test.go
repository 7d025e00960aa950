//go:build !windows

package command

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
)

// step is a command line of the tour, which runs every command that has --node against a real node.
// Where success would need a person or another server, the step expects the node's own refusal.
type step struct {
	line   string
	exit   int    // its exit code when nothing goes wrong
	public bool   // it only reads public data, so it takes a list of nodes
	once   bool   // it has a request that must not be repeated after a lost answer
	ends   bool   // it deletes something, so a second run may be refused
	keep   string // NAME=PATTERN saves the first match in what it prints as $NAME
	save   string // the file that gets its output
	dns    bool   // its output is a record that the domain then publishes
}

var tour = []step{
	{line: "issuer new --issuer $ISSUER --api-key-file api.key --key first.pem", once: true, keep: `FIRST=\w{64}`},
	{line: "issuer verify-domain $DOMAIN", dns: true},
	{line: "issuer verify-domain $DOMAIN --check"},
	{line: "issuer show", public: true},
	{line: "issuer usage"},
	{line: "issuer rename Boots"},
	{line: "issuer move"},
	{line: "issuer migrate --to issuer_00000000000000000000000000000000 --api-key-file api.key", exit: 2},
	{line: "issuer api-key new --label all --out all.key --scope manage,events,history,audit", once: true},
	{line: "issuer api-key new --label spare", once: true, keep: `KEY=key_\w+`},
	{line: "issuer api-key rotate $KEY --overlap 1h", once: true, ends: true},
	{line: "issuer api-key revoke $KEY", once: true, ends: true},
	{line: "issuer api-key list", keep: `KEY=key_\w+`},
	{line: "issuer api-key rotate $KEY --use", once: true},

	{line: "assert a.txt --type ISSUED_BY", keep: `ID=assertion_\w{64}`},
	{line: "assert folder --type ISSUED_BY"},
	{line: "assertion edit $ID --tag news"},
	{line: "assertion get $ID", public: true},
	{line: "assertion list", public: true},
	{line: "assertion match a.txt"},
	{line: "assertion verify $ID --network development", public: true},
	{line: "assertion sign-again"},
	{line: "lookup a.txt", public: true},
	{line: "proof $ID --out proof.html", public: true},
	{line: "assertion supersede $ID --context Corrected", keep: `ID=assertion_\w{64}`},
	{line: "assertion revoke $ID"},

	{line: "claim submit claims.ndjson", keep: `CLAIM=claim_\w{64}`},
	{line: "claim get $CLAIM", public: true},
	{line: "claim verify $CLAIM", public: true},
	{line: "claim list --domain $DOMAIN", public: true},
	{line: "domain check $DOMAIN", public: true},
	{line: "key monitor $DOMAIN --expect first.pem --expect domain.pem", public: true},
	{line: "erasure request $CLAIM --domain $DOMAIN --key domain.pem", keep: `ERASURE=\w*[0-9a-f]{64}`},
	{line: "erasure status $ERASURE", public: true},

	{line: "issuer events import-secret secret.txt"},
	{line: "issuer events start --private", dns: true},
	{line: "issuer events show"},
	{line: "issuer events setup $DOMAIN", once: true},
	{line: "events send events.csv --json --api-key-file all.key", keep: `EVENT=claim_\w{64}`},
	{line: "events list --api-key-file all.key"},
	{line: "events show $EVENT --api-key-file all.key", save: "event.json"},
	{line: "events verify event.json", public: true},
	{line: "history --user anna --api-key-file all.key"},
	{line: "link invite --user anna --api-key-file all.key"},
	{line: "link status --user anna --api-key-file all.key"},
	{line: "link list --api-key-file all.key"},
	{line: "link end --user anna --api-key-file all.key", exit: 1},
	{line: "issuer runs"},
	{line: "events undo --run last --yes --api-key-file all.key"},
	{line: "issuer events export-key exported.pem"},
	{line: "issuer events export-secret exported.txt"},
	{line: "issuer events rotate", once: true},
	{line: "issuer events stop", once: true},

	{line: "watch test", once: true},
	{line: "watch --cursor 0 --count 1"},
	{line: "watch keys"},
	{line: "watch acknowledge $FIRST"},
	{line: "watch attention"},
	{line: "watch dismiss unknown", exit: 1},
	{line: "webhook add https://$DOMAIN/no-hook", exit: 1, once: true},
	{line: "webhook list"},
	{line: "webhook enable hook_1", exit: 1},
	{line: "webhook remove hook_1", exit: 1, once: true},
	{line: "audit tail --api-key-file all.key"},
	{line: "audit export --out rows.ndjson --api-key-file all.key"},
	{line: "audit verify rows.ndjson", public: true, exit: 3}, // no root is logged yet
	{line: "log checkpoint", public: true},
	{line: "log verify", public: true},
	{line: "log forks", public: true},
	{line: "log index", public: true},
	{line: "login", exit: 2}, // nobody approves it

	{line: "issuer key new --key second.pem", once: true, keep: `SECOND=\w{64}`},
	{line: "issuer key list", public: true},
	{line: "issuer key team"},
	{line: "issuer key label $SECOND Desk", exit: 1},
	{line: "issuer key approve $SECOND", exit: 1, once: true},
	{line: "issuer key decline $SECOND", exit: 1, once: true},
	{line: "issuer key endorse $SECOND --key first.pem"},
	{line: "issuer key vouch $SECOND --key first.pem"},
	{line: "issuer key revoke $SECOND"},
	{line: "key link $DOMAIN --previous domain.pem --key first.pem"},
	{line: "key rotate $DOMAIN --key first.pem --out next.pem"},
	{line: "key compromised $DOMAIN --stolen domain.pem --since 2030-01-01 --key first.pem"},
	{line: "key revoke $DOMAIN --key domain.pem"},
	{line: "key submit revocation.json --yes"},
}

func TestTheTourHasEveryCommandThatAsksANode(t *testing.T) {
	root := newRootCommand(cli.Streams{})
	covered := []string{
		"mir cluster names", // its --node publishes a name, and asks nobody
		"mir conformance",   // it must see a node's answers as they are
	}
	for _, s := range tour {
		cmd, _, err := root.Find(strings.Fields(s.line))
		if err != nil {
			t.Fatalf("mir %s: %v", s.line, err)
		}
		covered = append(covered, cmd.CommandPath())
	}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		if cmd.Flags().Lookup(cli.FlagNode) != nil && !slices.Contains(covered, cmd.CommandPath()) {
			t.Errorf("%s has --node, so it needs a step in the tour", cmd.CommandPath())
		}
		for _, child := range cmd.Commands() {
			visit(child)
		}
	}
	visit(root)
}

// takeTour lets play run each step for a new issuer. play returns the run that counts.
func takeTour(t *testing.T, play func(d *desk, s step) outcome) {
	t.Helper()
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		for _, s := range tour {
			got := play(d, s)
			if got.exit != s.exit {
				t.Errorf("%v\nwant exit code %d", got, s.exit)
			}
			checkSuggestions(t, got)
			d.followUp(s, got)
		}
	})
}

func TestEveryCommandWaitsForABusyNode(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			takeTour(t, func(d *desk, s step) outcome {
				got := d.run(trouble{status: status}, s.line+" --node $PROXY")
				if !got.waited() {
					d.t.Errorf("%v\nwant it to say that it is waiting", got)
				}
				return got
			})
		})
	}
}

func TestEveryCommandRepeatsOnlyWhatIsSafe(t *testing.T) {
	testtier.Scenario(t)
	for name, trouble := range map[string]trouble{
		"502":                  {status: http.StatusBadGateway},
		"a dropped connection": {drop: true},
		"a lost answer":        {status: http.StatusGatewayTimeout, delivered: true},
	} {
		t.Run(name, func(t *testing.T) {
			takeTour(t, func(d *desk, s step) outcome {
				line := s.line + " --node $PROXY --retry-for 1m"
				got := d.run(trouble, line)
				if !s.once || (trouble.delivered && got.exit == 0) { // it may have found out what happened
					return got
				}
				if got.exit != cli.ExitUnreachable {
					d.t.Errorf("%v\nwant exit code 3, because it must not repeat its request", got)
				}
				got = d.run(noTrouble, line)
				if trouble.delivered && s.ends && got.exit == cli.ExitRejected {
					got.exit = s.exit
				}
				return got
			})
		})
	}
}

func TestEveryCommandTakesEachFormOfAddress(t *testing.T) {
	takeTour(t, func(d *desk, s step) outcome {
		if got := d.run(trouble{drop: true, always: true}, s.line+" --node $PROXY"); got.waited() {
			d.t.Errorf("%v\nwant it to give up at once on a URL that has never answered", got)
		}
		got := d.run(noTrouble, s.line+" --node $NODE,$URL")
		if s.public {
			return got
		}
		if got.exit != cli.ExitMisuse || !strings.Contains(got.messages, "works with one node") {
			d.t.Errorf("%v\nwant it to say that it needs one node", got)
		}
		return d.run(noTrouble, s.line+" --node $NODE")
	})
}

func TestALostAnswerLosesNothing(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.must("issuer new --issuer $ISSUER --api-key-file api.key --node $PROXY")
		lost := trouble{status: http.StatusGatewayTimeout, delivered: true, always: true}
		lost.except = []string{"/api-key", "/node"} // without these answers, the command would send nothing
		lostPosts, lostDeletes := lost, lost
		lost.except = append(lost.except, "/assertions/check", "/issuers/"+d.values["ISSUER"]+"/sources")
		lostWrites := lost
		lostWrites.method = http.MethodPost
		lostPosts.method = http.MethodPost
		lostDeletes.method = http.MethodDelete

		d.expect(lostWrites, "assert a.txt --type ISSUED_BY", 0, "To verify the receipt")
		d.expect(lost, "assert folder/b.txt --type ISSUED_BY", 3, "504")
		again := d.expect(noTrouble, "assert folder/b.txt --type ISSUED_BY", 1, "Its receipt is in")
		d.keep(`RECEIPT=\S+\.json`, again.messages)
		d.must("assertion verify $RECEIPT --network development --node $URL")
		d.expect(noTrouble, "assert folder/b.txt --type ISSUED_BY --context Other", 1, "Replace it")

		d.keep(`KEY=key_\w+`, d.must("issuer api-key list"))
		d.expect(lostPosts, "issuer api-key rotate $KEY --use", 3, "The old key still works")
		rotated := d.expect(lostDeletes, "issuer api-key rotate $KEY --use", 0, "")
		d.expect(noTrouble, "issuer api-key revoke $KEY", 1, "has no API key")
		d.keep(`KEY=key_\w+`, rotated.output)
		d.expect(lostPosts, "issuer api-key rotate $KEY --use --overlap 1h", 3, "The old key still works")
		d.keep(`KEY=key_\w+`, d.must("issuer api-key rotate $KEY --use --overlap 1h"))
		for range 20 { // beyond the daily limit on new keys
			d.keep(`KEY=key_\w+`, d.must("issuer api-key rotate $KEY --use"))
		}
	})
}

func TestWhenACommandWaitsAndWhereAKeyGoes(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		busy := trouble{status: http.StatusServiceUnavailable, always: true}
		got := d.expect(busy, "issuer show $ISSUER --node $PROXY --retry-for 3s", 3, "503")
		if strings.Count(got.messages, "trying again in 1s") != 3 {
			t.Errorf("%v\nwant three pauses", got)
		}
		for line, exit := range map[string]int{"status --operator $PROXY": 3, "issuer show $ISSUER --node $PROXY,$URL": 0} {
			if got := d.expect(busy, line, exit, ""); got.waited() {
				t.Errorf("%v\nwant no waiting", got)
			}
		}
		// The node has answered the command's first request, so the second is repeated without --retry-for.
		dropPosts := trouble{drop: true, method: http.MethodPost}
		d.expect(dropPosts, "key revoke $DOMAIN --key domain.pem --yes --node $PROXY", 0, "trying again")

		d.expect(noTrouble, "events list --api-key-file api.key --node http://$NODE:1", 3, "unencrypted")
		d.env = append(d.env, "MIR_API_KEY=mir_dev_secret", "MIR_NODE="+d.values["NODE"])
		d.expect(noTrouble, "claim submit claims.ndjson", 2, "MIR_API_KEY needs the node's URL")
		d.expect(noTrouble, "events list", 2, "MIR_API_KEY needs the node's URL")
		d.env = append(d.env, "MIR_NODE=a.test,b.test")
		d.expect(noTrouble, "claim submit claims.ndjson", 2, "MIR_NODE names several")
	})
}
