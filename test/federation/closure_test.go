package federation_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// ageing is a federation in which node1.test goes away. It needs virtual time.
type ageing struct {
	desk
	story    *story     // has the clocks' offset, which begins a year in the past
	herald   *publisher // whose home is node1.test
	flags    [][]string // of each node, for its next start
	mirror   *ownMirror // nil until the test starts one
	settings []string   // the mirror's
}

// noticed is long enough for a failure of a named or a relayed node to count.
const noticed = 150 * time.Second

// playAgeing starts one node for each string, whose digits are the peers that it names.
func playAgeing(t *testing.T, named []string, play func(*ageing)) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		a := &ageing{story: &story{offset: -year}}
		for _, peers := range named {
			a.flags = append(a.flags, ageingFlags(peers))
		}
		a.desk = desk{startWorld(t, cluster.Options{Nodes: len(named), Flags: a.flagsOf}), t.TempDir()}
		a.story.world = a.world
		a.herald = a.story.newPublisher(0, "The Daily Herald", "herald.test", newIssuerKey("herald"))
		a.story.assert(a.herald, "a story", protocol.IssuedBy)
		for i := range named {
			a.awaitStatement(i, "a story")
			a.awaitCoverage(i, client.CoverageCurrent, len(named))
		}
		time.Sleep(15 * time.Second) // the peers cosign each other's logs
		play(a)
	})
}

func ageingFlags(named string, more ...string) []string {
	var domains []string
	for _, digit := range named {
		domains = append(domains, fmt.Sprintf("node%c.test", digit))
	}
	return slices.Concat(shortKeys, more, []string{
		"--peers-domains=" + strings.Join(domains, ","), "--peers-admission=transitive", "--log-requests=none",
		"--peers-poll-every=5s", "--peers-stale-after=1m",
	})
}

func (a *ageing) flagsOf(i int) []string {
	return append(slices.Clip(a.flags[i]), "--clock-offset="+a.story.offset.String())
}

func (a *ageing) awaitStatement(i int, file string) {
	a.t.Helper()
	a.Await("a statement about "+file, func(ctx context.Context) error {
		found, err := a.Client(i).LookUp(ctx, hashOfText(file), "")
		if err == nil && len(found.Assertions) == 0 {
			err = fmt.Errorf("%s has none", a.Node(i).Name)
		}
		return err
	})
}

// jump stops everything for a while, and then lets it run until failures count.
func (a *ageing) jump(pause time.Duration) {
	a.t.Helper()
	running := a.Running()
	if a.mirror != nil {
		a.mirror.stop()
	}
	for _, i := range running {
		a.Must(a.Stop(i))
	}
	a.story.offset += pause
	for i := range a.flags {
		a.Must(a.SetFlags(i, a.flagsOf(i)...))
	}
	for _, i := range running {
		a.Must(a.Start(a.t.Context(), i))
	}
	if a.mirror != nil {
		a.mirror.start(append(a.settings, "network=development", "clock_offset="+a.story.offset.String())...)
	}
	time.Sleep(noticed)
}

// closeFirst stops node1.test, and lets a year pass.
func (a *ageing) closeFirst() {
	a.t.Helper()
	a.Must(a.Stop(0))
	time.Sleep(noticed)
	a.jump(year)
}

// awaitMiss waits until the coverage of a miss meets a condition.
func (a *ageing) awaitMiss(node *client.Client, want string, holds func(*client.Coverage) bool) {
	a.t.Helper()
	a.Await("a miss is "+want, func(ctx context.Context) error {
		details, err := node.Coverage(ctx)
		if err == nil && !holds(&details.Coverage) {
			err = fmt.Errorf("the coverage is %s", asJSON(details))
		}
		return err
	})
}

func (a *ageing) awaitPlainMiss(node *client.Client) {
	a.t.Helper()
	a.awaitMiss(node, "unqualified", func(c *client.Coverage) bool {
		return !c.Incomplete() && c.Silent == nil && !c.CutOff && c.Lacking == 0
	})
}

// awaitClosed waits until a node does or does not count node1.test as closed, and returns that log.
func (a *ageing) awaitClosed(node *client.Client, want bool) (log client.CoveredLog) {
	a.t.Helper()
	a.Await(fmt.Sprint("node1.test has closed=", want), func(ctx context.Context) error {
		details, err := node.Coverage(ctx)
		if err != nil {
			return err
		}
		for _, log = range details.Logs {
			if log.Domain == "node1.test" && log.Source == client.SourceNamed && log.Closed == want {
				return nil
			}
		}
		return fmt.Errorf("the coverage is %s", asJSON(details))
	})
	return log
}

func (a *ageing) wantStaleHome(node *client.Client, want bool) {
	a.t.Helper()
	found, err := node.LookUp(a.t.Context(), hashOfText("a story"), "")
	a.Must(err)
	if len(found.Assertions) != 1 || slices.Contains(found.Coverage.StaleHomes, "node1.test") != want {
		a.t.Errorf("the look-up gives %s, want one statement with a stale home: %v", asJSON(found), want)
	}
}

func TestAClosedPeerReturnsAfterAYear(t *testing.T) {
	playAgeing(t, []string{"2", "13", "24", "3"}, func(a *ageing) {
		a.closeFirst()
		a.jump(0)
		for _, i := range a.Running() {
			a.awaitPlainMiss(a.Client(i))
			a.wantStaleHome(a.Client(i), true)
		}
		a.says(1, true, `(?s)node1.test: .*counts as closed.*past: node1.test.*needs a second`, "status", "--verbose")
		a.says(1, false, `(?s)\nPROVED: nothing.*node1.test/mir-dev: .*set aside`,
			"lookup", hashOfText("unknown"), "--prove")
		peer, err := a.peer(a.t.Context(), 1, "node1.test")
		if err != nil || peer.Failures != 1 || time.Until(peer.NextTry) < 23*time.Hour {
			a.t.Errorf("the closed peer is %s, %v, want one attempt since the start, and one tomorrow", asJSON(peer), err)
		}

		a.restart(0)
		claims := a.claims(1)
		a.submit(0, claims...)
		a.says(1, true, `observers +named: .*node1.test`, "status", "--verbose")
		a.awaitClaims([]int{1, 2, 3}, claims...)
		a.awaitPlainMiss(a.Client(1))
		a.wantStaleHome(a.Client(1), false)
	})
}

func TestALogBehindAClosedPeerStillCounts(t *testing.T) {
	playAgeing(t, []string{"24", "13", "2", "1"}, func(a *ageing) {
		a.closeFirst()
		a.awaitClosed(a.Client(1), true)
		a.awaitPlainMiss(a.Client(1))
		a.Must(a.Stop(3))
		time.Sleep(time.Minute)
		a.awaitMiss(a.Client(1), "qualified by node4.test", func(c *client.Coverage) bool {
			return c.Silent != nil && slices.Equal(c.Silent.Domains, []string{"node4.test"})
		})
	})
}

func TestAMirrorThatHasSleptClosesNobody(t *testing.T) {
	playAgeing(t, []string{"2", "1"}, func(a *ageing) {
		a.mirror = a.story.startMirror(a.newMirror(0, 1))
		a.mirror.stop()
		a.Must(a.Stop(0))
		a.jump(60 * day)
		a.awaitClosed(a.mirror.Client, false)
		a.awaitMiss(a.mirror.Client, "qualified", func(c *client.Coverage) bool { return c.Silent != nil })

		a.settings = []string{"discovery.resolvers=udp://127.0.0.1:9"} // nothing listens there in the bubble
		a.jump(60 * day)
		a.awaitClosed(a.mirror.Client, false)
		a.awaitMiss(a.mirror.Client, "cut off", func(c *client.Coverage) bool { return c.CutOff })

		a.settings = nil
		a.jump(time.Hour)
		a.awaitClosed(a.mirror.Client, true)
	})
}

func TestANodeOutlivesItsOnlyPeer(t *testing.T) {
	playAgeing(t, []string{"2", "1"}, func(a *ageing) {
		backups := a.t.TempDir()
		a.flags[1] = ageingFlags("1", "--backup-dir="+backups, "--backup-keep=1")
		a.Must(a.Stop(0))
		a.jump(0)
		a.jump(14 * day)
		a.jump(14 * day)
		a.says(1, false, "does not accept claims", "status")
		files, err := filepath.Glob(filepath.Join(backups, "*"))
		if err != nil || len(files) != 2 || strings.Contains(files[0], "-waiting-") || !strings.Contains(files[1], "-waiting-") {
			a.t.Errorf("the backups are %v, %v, want a whole one and a waiting one", files, err)
		}

		a.jump(year)
		a.Must(a.Kill(1), a.Start(a.t.Context(), 1))
		time.Sleep(13 * time.Second)
		a.submit(1, a.claims(1)...)
		a.says(1, true, `(?s)cut off.*named peers have closed`, "status", "--verbose")
		time.Sleep(11 * time.Minute)
		if peer, err := a.peer(a.t.Context(), 1, "node1.test"); err != nil || peer.Failures != 2 {
			a.t.Errorf("the closed peer is %s, %v, want two attempts in eleven minutes", asJSON(peer), err)
		}

		// Without its signed file, the data may be an older copy.
		a.Must(a.Stop(1), os.Remove(a.Node(1).DataDir+".signed"), a.Start(a.t.Context(), 1))
		time.Sleep(time.Minute)
		a.says(1, false, "does not accept claims", "status")
	})
}

// returnWithAnotherKey closes node1.test, and starts its second log with a new key. old.pem has the earlier key.
func (a *ageing) returnWithAnotherKey() {
	a.t.Helper()
	a.Must(pemfile.WriteKey(filepath.Join(a.dir, "old.pem"), a.loseKey(0)))
	time.Sleep(noticed)
	a.jump(year)
	a.nextLog(0, 2, a.flagsOf(0)...)
	a.flags[0] = ageingFlags("23", "--origin-epoch=2")
	claims := a.claims(1)
	a.submit(0, claims...)
	a.awaitClaims([]int{1, 2}, claims...)
}

func TestAnotherKeyOfAClosedPeerNeedsConsent(t *testing.T) {
	playAgeing(t, []string{"23", "13", "12"}, func(a *ageing) {
		first, err := a.peer(a.t.Context(), 1, "node1.test")
		a.Must(err)
		a.mirror = a.newMirror(1)
		a.mirror.named = append(a.mirror.named, first.URL)
		a.story.startMirror(a.mirror)
		a.returnWithAnotherKey()
		a.jump(0) // a restart is no consent
		a.says(1, true, `(?s)past: node1.test.*another key.*mir admin peer add node1.test`, "status", "--verbose")
		a.wantStaleHome(a.Client(1), true)
		status, err := a.Operator(1).Status(a.t.Context())
		a.Must(err)
		second := protocol.Origin{Domain: "node1.test", Network: protocol.Development, Epoch: 2}
		for _, observer := range status.Machine.Observers {
			if observer.Sizes[second.String()] > 0 {
				a.t.Errorf("an observer is %+v, want no vote for the new owner's log", observer)
			}
		}

		settings := filepath.Join(a.dir, "node.yaml")
		a.write("node.yaml", "domain: node2.test\noperator_listen: "+strings.TrimPrefix(a.Node(1).Operator, "http://")+"\n")
		_, err = program{a.dir, nil}.output(a.t.Context(), "admin", "peer", "add", "node1.test", "--config", settings)
		a.Must(err)
		key := a.awaitClosed(a.mirror.Client, true).OtherKey
		a.mirror.awaitNote("--peers-accept-keys " + key)
		a.settings = []string{"peers.accept_keys=" + key}
		a.jump(0)
		a.says(1, true, `observers +named: .*node1.test`, "status", "--verbose")
		a.awaitClosed(a.mirror.Client, false)
		a.awaitClosed(a.Client(2), true)

		a.says(0, true, ".", "key", "link", "node1.test", "--previous", "old.pem", "--key", a.Node(0).KeyFile)
		a.says(2, true, `observers +named: .*node1.test`, "status", "--verbose")
	})
}

func TestPassingOverALongerCopyIsPartial(t *testing.T) {
	playAgeing(t, []string{"23", "13", "12"}, func(a *ageing) {
		a.Must(a.Stop(2))
		a.story.assert(a.herald, "a fake", protocol.NotIssuedBy)
		a.awaitStatement(1, "a fake")
		a.loseKey(0)
		a.flags[1], a.flags[2] = ageingFlags("3"), ageingFlags("2")
		a.jump(0)
		a.restart(2)
		a.mirror = a.story.startMirror(a.newMirror(1, 2))
		isPartial := func(c *client.Coverage) bool { return c.State == client.CoveragePartial }
		a.awaitMiss(a.Client(2), "partial", isPartial)
		a.awaitMiss(a.mirror.Client, "partial", isPartial)
		gap := a.says(2, true, `node1.test/mir-dev=\d+`, "status", "--verbose")
		a.mirror.awaitNote("--peers-accept-gaps " + gap)

		a.flags[2] = ageingFlags("2", "--peers-accept-gaps=node1.test/mir-dev=1")
		a.settings = []string{"peers.accept_gaps=" + gap}
		a.jump(time.Hour)
		a.awaitPlainMiss(a.mirror.Client)
		a.awaitMiss(a.Client(2), "partial beyond the accepted size", isPartial)
		a.flags[2] = ageingFlags("2", "--peers-accept-gaps="+gap)
		a.jump(0)
		a.awaitPlainMiss(a.Client(2))
	})
}
