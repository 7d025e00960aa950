// Package conformance runs the cases of package cases against a target and decides whether it
// conforms.
//
// The target is a black box. The caller passes a [Verifier], a [Signer] and a [Player], which know
// how to talk to it: to a program, or to nodes over HTTP. This package chooses the cases
// ([Choose]), runs them in parallel ([Run]) with a timeout each, and turns panics and hangs into
// findings. The outcome depends on the level of the requirement:
//
//   - a MUST or SHOULD passes or fails; a failure on the list of expected failures
//     ([ParseExpected]) is not counted, and a case that is on the list and passes is reported, so
//     that the list stays short;
//   - a MAY is a choice, and the report says which the target made;
//   - a case that needs something that the target does not offer is skipped, and the report names
//     the need;
//   - a case whose preparation fails could not be tested. It counts as skipped, even if it is an
//     expected failure, and the run then cannot end in the verdict that the target conforms.
//
// This package may change in any release, because it is not one of the promised packages that
// docs/reference/versions.md lists.
package conformance

import (
	"context"
	"time"

	"mirnode/conformance/cases"
)

// Verifier returns verdicts on claims. It is called from several goroutines, and returns when its
// context ends.
type Verifier interface {
	Verify(ctx context.Context, c *cases.Case) cases.Finding
}

// Signer signs drafts. It is called from several goroutines, and returns when its context ends.
type Signer interface {
	Sign(ctx context.Context, c *cases.Case) cases.Finding
}

// Player runs scenarios. It is called from several goroutines, except for cases that run alone, and
// returns when its context ends.
type Player interface {
	Play(ctx context.Context, c *cases.Case) cases.Finding
}

// Faults injects faults into the nodes under test. Nodes are numbered from 1, as in cases. A number
// that no node has is an error, and so is a fault that is not possible now, such as the start of a
// running node. The methods may be called from several goroutines; a case that uses them runs
// alone. The runner calls Heal, Resume and Start for faults that a case leaves.
type Faults interface {
	// Kill ends a node at once, like a power cut (SIGKILL). It returns when the node is gone.
	Kill(ctx context.Context, node int) error
	// Stop ends a node like its operator (SIGTERM), and returns when it is gone.
	Stop(ctx context.Context, node int) error
	// Start starts a node that was killed or stopped, with its data and at its addresses, and
	// returns when it answers (GET /healthz). Its clock has an error of clockOffset, which may be
	// negative or 0. An implementation that cannot change clocks returns an error for other offsets
	// than 0.
	Start(ctx context.Context, node int, clockOffset time.Duration) error
	// Pause suspends a node (SIGSTOP): it holds its connections and answers nothing.
	Pause(ctx context.Context, node int) error
	// Resume continues a paused node.
	Resume(ctx context.Context, node int) error
	// Partition cuts each link whose two nodes share no group, and heals all others. With reset,
	// connections over a cut link are reset; otherwise they hang. Clients still reach all nodes.
	Partition(ctx context.Context, groups [][]int, reset bool) error
	// Heal restores all links.
	Heal(ctx context.Context) error
}

// Status is the result of a case.
type Status string

// The results of a case.
const (
	Pass            Status = "pass"
	Fail            Status = "fail"
	Skip            Status = "skip"             // see Finding.Skipped and Finding.Untested
	ExpectedFailure Status = "expected-failure" // see Outcome.Reason
	UnexpectedPass  Status = "unexpected-pass"  // listed as an expected failure, and passed
	Choice          Status = "choice"           // of a MAY: see Finding.Choice
)

// Statuses returns all statuses, the most important first.
func Statuses() []Status {
	return []Status{Fail, UnexpectedPass, ExpectedFailure, Choice, Pass, Skip}
}

// Outcome is the result of one case.
type Outcome struct {
	Case    *cases.Case
	Finding cases.Finding
	Status  Status
	Reason  string // of [ExpectedFailure] and [UnexpectedPass]: the reason from the list of expected failures
}

// Result is the result of a run. It is read-only once [Run] has returned it.
type Result struct {
	Target    string // what was tested, in words: "a cluster of 3 nodes", "https://node.example"
	Started   time.Time
	Took      time.Duration
	Seed      string    // of keys and vectors
	Suffix    string    // of the domains that the suite published
	Version   string    // of the suite
	Selection Selection // which cases were selected
	// Repeat is the command that runs a case again when --only and an ID are added; "": none.
	Repeat      string
	Interrupted bool   // the run ended early; cases that did not run are skipped, and say so
	Stopped     string // the reason, if Interrupted: it continues "not finished, "
	// Broke is how the target broke down by itself, which ended the run. The target then does not
	// conform, whatever its cases say. "": it did not.
	Broke    string
	Outcomes []Outcome // sorted by section, in the order of [cases.Sections], and by ID
}
