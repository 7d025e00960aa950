package mutants

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"

	"mirnode/conformance/cases"
	"mirnode/internal/base/patience"
)

// Suite runs the conformance suite against mutants. It may be used from several goroutines.
type Suite struct {
	Program string // the suite: the plain program
	Mutated string // what [Build] made
}

// Run runs the selected cases (none: all) against a mutant ("": the program without a fault): as a
// cluster of so many nodes, or as a verifier if nodes is 0. It returns the status of each case,
// which is "fail" only if its own rule has failed. An error means that the run did not finish.
//
// If a case of the peer profile is selected by its ID, only the first node is the mutant, as in a test
// of another implementation.
func (s *Suite) Run(
	ctx context.Context, mutant string, nodes int, only []string,
) (statuses map[string]string, err error) {
	args := []string{"conformance", "--format", "json"}
	if nodes > 0 {
		args = append(args, "--cluster", strconv.Itoa(nodes), "--program", s.Mutated)
		ofPeer, err := inPeerProfile(only)
		if err != nil {
			return nil, err
		}
		if ofPeer {
			args = append(args, "--program-nodes", "1")
		}
	} else {
		args = append(args, "--verifier", s.Mutated+" claim verify --json --keys {keys} {options}")
	}
	for _, pattern := range only {
		args = append(args, "--only", pattern)
	}
	command := exec.CommandContext(ctx, s.Program, args...) //nolint:gosec // the project's own program
	setting := patience.Setting()
	if mutant != "" {
		// A mutant often fails a case by letting a limit run out, so it gets no extra time, whatever
		// the environment says.
		setting = patience.Variable + "=1"
	}
	command.Env = append(os.Environ(), Variable+"="+mutant, setting)
	var out, output bytes.Buffer
	command.Stdout, command.Stderr = &out, &output
	failed := command.Run()
	var ended *exec.ExitError
	if failed != nil && !errors.As(failed, &ended) {
		return nil, failed
	}
	var report struct {
		Interrupted bool
		Outcomes    []struct {
			Status string
			Case   struct{ ID string }
		}
	}
	if err := json.Unmarshal(out.Bytes(), &report); err != nil || report.Interrupted {
		return nil, fmt.Errorf("the suite gave no whole report of %q: %w\n%s", mutant, errors.Join(failed, err),
			output.Bytes())
	}
	statuses = make(map[string]string, len(report.Outcomes))
	for _, o := range report.Outcomes {
		statuses[o.Case.ID] = o.Status
	}
	return statuses, nil
}

// inPeerProfile reports whether one of the IDs is that of a case of the peer profile.
func inPeerProfile(ids []string) (bool, error) {
	all, err := cases.Embedded()
	return slices.ContainsFunc(all, func(c cases.Case) bool {
		return slices.Contains(ids, c.ID) && slices.Contains(c.Profiles, cases.ProfilePeer)
	}), err
}
