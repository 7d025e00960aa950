package archive

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// lastRun stands for the latest run that signed anything.
const lastRun = "last"

// Revoker returns the signed revocation of an assertion.
type Revoker func(id string) (body any, err error)

// Undo revokes the assertions that a run has made, and no others. It prints a summary, and returns the
// error that ends the command. It can be repeated.
func Undo(cmd *cobra.Command, account Account, name string, revoke Revoker, dryRun bool) error {
	list, err := openRun(account.Folder, name)
	if err != nil {
		return err
	}
	defer list.Close() //nolint:errcheck // it was only read
	report, node := newReport(cmd, dryRun), newHome(cmd, account.Home)
	defer report.stop()
	report.undoes = strings.TrimSuffix(filepath.Base(list.Name()), listSuffix)
	u := &undoing{home: node, revoke: revoke, report: report}
	undo := u.send
	if dryRun {
		undo = u.foresee
	}
	var batch []outcome
	lines := bufio.NewScanner(list)
	for err == nil && lines.Scan() {
		o, whole := parseListed(lines.Text())
		if !whole {
			continue
		}
		o.Outcome = revoked
		if batch = append(batch, o); len(batch) == client.MaxHashes {
			err = undo(batch)
			batch = nil
		}
	}
	if err == nil {
		err = cmp.Or(undo(batch), cli.JoinCleanup(nil, lines.Err()))
	}
	if err == nil {
		err = node.send(u.successors, nil)
	}
	return report.finish(&journal{}, err)
}

// undoing revokes the assertions of a run.
type undoing struct {
	home       *home
	revoke     Revoker
	report     *report
	successors []*write // for the assertions to which a later run has added a date

	kind protocol.AssertionType // of the run's assertions, once a dry run has learned it
}

// send revokes assertions, and reports what has become of each.
func (u *undoing) send(listed []outcome) error {
	writes := make([]*write, len(listed))
	for i, o := range listed {
		writes[i] = u.revocationWrite(o)
	}
	return u.home.send(writes, nil)
}

// datedSuccessor returns the ID of the assertion with which a run has replaced this one, or "".
func (u *undoing) datedSuccessor(id string) string {
	old, _, err := cli.Get[client.ProvenAssertion](u.home.node, "/assertions/"+id)
	if err != nil || old.Assertion.RevocationReason != DateReason {
		return ""
	}
	return old.Assertion.SupersededBy
}

func (u *undoing) revocationWrite(o outcome) *write {
	return &write{
		sign: func() (writeRequest, error) {
			body, err := u.revoke(o.Assertion)
			return writeRequest{AssertionID: o.Assertion, Revocation: body}, err
		},
		done: func(result *client.WriteResult, err error) {
			if result != nil && result.Status == http.StatusBadRequest {
				if next := u.datedSuccessor(o.Assertion); next != "" {
					o.Assertion = next
					u.successors = append(u.successors, u.revocationWrite(o))
					return
				}
			}
			var after client.ProvenAssertion
			if err == nil {
				err = client.Decode(result.Proven, &after)
			}
			switch {
			case result != nil && result.Status == http.StatusNotFound:
				o.Outcome = neverArrived
			case err != nil:
				o.Outcome, o.Reason = failed, cli.FaultOf(err).Message
			case !after.Assertion.Revoked:
				o.Outcome, o.Reason = failed, "its assertion is still active, because an anchored key signed it and "+
					"this key is not anchored"
			case result.Status == http.StatusOK:
				o.Outcome = revokedBefore
			}
			u.report.add(o)
		},
	}
}

// onlyAddedDates reports whether the list of a run has nothing to undo, because it has only added
// dates.
func onlyAddedDates(path string) (only bool) {
	list, err := os.Open(path)
	if err != nil {
		return false
	}
	defer list.Close() //nolint:errcheck // it was only read
	for lines := bufio.NewScanner(list); lines.Scan(); only = true {
		if !strings.HasPrefix(lines.Text(), datedMark) {
			return false
		}
	}
	return only
}

// openRun opens the list of a run. The error for an unknown run names the latest ones.
func openRun(folder, name string) (*os.File, error) {
	folder = filepath.Join(folder, runsFolder)
	entries, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var names []string // oldest first
	for _, e := range entries {
		run, isList := strings.CutSuffix(e.Name(), listSuffix)
		if isList && !onlyAddedDates(filepath.Join(folder, e.Name())) {
			names = append(names, run)
		}
	}
	switch {
	case len(names) == 0:
		return nil, cli.WithHint("no run has signed anything with this identity",
			"Runs are listed in "+folder+" on the machine that made them.")
	case name == lastRun:
		name = names[len(names)-1]
	case !slices.Contains(names, name):
		return nil, cli.WithHint(fmt.Sprintf("there is no run %q in %s", name, folder),
			"The latest runs are: "+strings.Join(names[max(0, len(names)-5):], ", "))
	}
	return os.Open(filepath.Join(folder, name+listSuffix))
}
