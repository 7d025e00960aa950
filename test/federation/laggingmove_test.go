package federation_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// mover is an editor who is ready to move to the second node, which has lost contact with the home.
type mover struct {
	*editor
	migrate []string
	mistake string // the ID of a statement that both nodes have
}

func startMover(t *testing.T) *mover { return newMover(startEditor(t)) }

func newMover(e *editor) *mover {
	m := &mover{editor: e, mistake: e.sign("NOT_ISSUED_BY", "mistake")}
	e.reads(1, true, denies, "mistake")
	m.migrate = e.prepareMove()
	e.Must(e.Cut(0, 1, cluster.Reset))
	return m
}

// withdrawWithoutAReceipt withdraws the mistake as a colleague would, so that only the nodes know of it.
func (m *mover) withdrawWithoutAReceipt() {
	m.t.Helper()
	m.do("", "assertion", "revoke", m.mistake)
	m.Must(os.Remove(filepath.Join(m.dir, ".mir", "receipts", m.mistake+".json")))
}

// tries runs the move once, and returns the last group of the pattern in its output.
func (m *mover) tries(succeeds bool, pattern string, flags ...string) string {
	m.t.Helper()
	out, err := m.run(1, slices.Concat(m.migrate, flags)...)
	match := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(out)
	if (err == nil) != succeeds || match == nil {
		m.t.Fatalf("mir issuer migrate %v = %v, want success: %t, and %q:\n%s", flags, err, succeeds, pattern, out)
	}
	return match[len(match)-1]
}

// movesOnceHealed repairs the network, moves, and checks that the mistake stays withdrawn.
func (m *mover) movesOnceHealed() {
	m.t.Helper()
	m.Must(m.Heal())
	m.tries(true, "moved ", "--wait", "10m")
	m.reads(1, true, `herald.test withdrew`, "mistake")
}

func TestAMoveKeepsAWithdrawalWithoutAReceipt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		m.withdrawWithoutAReceipt()
		m.tries(false, `Waiting.*has not moved.*1 withdrawal.*--log-size \d+`)
		m.movesOnceHealed()
	})
}

func TestAMoveWaitsForTheOldHomesNextLog(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		m.Must(m.Stop(0))
		m.nextLog(0, 2, "--origin-start-alone")
		m.withdrawWithoutAReceipt()
		m.tries(false, `has not moved.*node1.test/mir-dev/2`)
		m.movesOnceHealed()
	})
}

func TestAMoveLeavesABusyHome(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		stranger := desk{m.world, t.TempDir()}
		stranger.assert(0)
		m.withdrawWithoutAReceipt()
		m.Must(m.DelayLink(0, 1, 400*time.Millisecond))
		ctx, stop := context.WithCancel(t.Context())
		var signing sync.WaitGroup
		defer signing.Wait()
		defer stop()
		signing.Go(func() {
			for tick := time.Tick(300 * time.Millisecond); ctx.Err() == nil; {
				hash := hashOfText(fmt.Sprint(<-tick))
				if out, err := stranger.run(0, "assert", "--hash", hash, "--type", "ISSUED_BY"); err != nil {
					t.Errorf("the stranger's mir assert = %v, want success:\n%s", err, out)
				}
			}
		})
		// If the link were healed earlier, the new home might catch up before the command looks.
		out := cue{word: "Waiting", act: sync.OnceValue(func() error { return m.HealLink(0, 1) })}
		err := m.programAt(1).run(t.Context(), &out, &out, m.migrate...)
		if err != nil || !regexp.MustCompile("(?s)Waiting.*moved ").MatchString(out.String()) {
			t.Fatalf("mir issuer migrate = %v, want it to wait and then to move:\n%s", err, &out)
		}
		m.reads(1, true, `herald.test withdrew`, "mistake")
	})
}

func TestAMoveDoesNotWaitForClaims(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		m.submit(0, m.claims(1)[0])
		m.tries(true, "moved ")
	})
}

func TestAMoveLeavesADeadHome(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		m.Must(m.Stop(0))
		m.tries(true, "warning: the old home.*moved ")
		m.reads(1, true, denies, "fake")
	})
}

func TestAMoveNamesTheReceiptsThatItWouldDisown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		last := m.sign("ISSUED_BY", "last")
		m.Must(os.Mkdir(filepath.Join(m.dir, "archive"), 0o700))
		m.write("archive/story.txt", "a story")
		m.do(`jsonl\.gz`, "assert", "archive", "--type", "ISSUED_BY")
		m.write(".mir/receipts/damaged.json", "{")
		m.Must(m.Stop(0))
		advice := m.tries(false, `damaged.json.*has not moved.*2 statements.*`+last+`.*(--log-size \d+)`)
		m.tries(true, "moved ", strings.Fields(advice)...)
		m.reads(1, true, denies, "fake")
	})
}

func TestAMoveNamesTheWithdrawalThatItWouldUndo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		m.do("", "assertion", "revoke", m.mistake)
		m.Must(m.Stop(0))
		m.tries(false, `has not moved.*Your receipts show 1 withdrawal that the new home lacks: `+m.mistake)
		m.Must(m.Start(t.Context(), 0))
		m.movesOnceHealed()
	})
}

func TestAMoveWaitsForAHomeThatIsCutOff(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := &editor{desk: desk{startWorld(t, cluster.Options{Nodes: 3}), t.TempDir()}}
		e.setUp()
		m := newMover(e)
		m.Must(m.Cut(1, 2, cluster.Reset))
		m.withdrawWithoutAReceipt()
		m.reads(2, true, `herald.test withdrew`, "mistake")
		m.Must(m.Stop(0))
		healed := make(chan error, 1)
		time.AfterFunc(20*time.Second, func() { healed <- m.Heal() })
		m.tries(true, "Waiting.*moved ", "--wait", "10m")
		m.Must(<-healed)
		m.reads(1, true, `herald.test withdrew`, "mistake")
	})
}

func TestAMoveWithALogSizeOverrulesTheOldHome(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMover(t)
		m.sign("NOT_ISSUED_BY", "unwanted")
		m.tries(true, "moved ", strings.Fields(m.tries(false, `--log-size \d+`))...)
		m.Must(m.Heal())
		m.reads(0, true, `"afterMove": ?true`, "unwanted", "--json")
	})
}
