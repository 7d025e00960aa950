package archive

import (
	"errors"
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/runs"
	"mirnode/internal/format/dateline"
	"mirnode/protocol"
)

// Revoker returns the signed revocation of an assertion.
type Revoker func(id string) (body any, err error)

// Undo revokes the assertions that a run has made, and no others. It shows the run, and asks whoever can
// answer. It then prints a summary, and returns the error that ends the command. It can be repeated.
func Undo(cmd *cobra.Command, account Account, name string, revoke Revoker, dryRun bool) error {
	finder := &runFinder{
		home:   runs.Home{Command: cmd, Node: account.Home, Issuer: account.Issuer},
		folder: filepath.Join(account.Folder, runsFolder),
	}
	run, err := finder.find(name)
	if err != nil {
		return err
	}
	if err := confirmUndo(cmd, run, dryRun); err != nil {
		return err
	}
	report, node := newReport(cmd, dryRun), newHome(cmd, account.Home)
	defer report.stop()
	report.undoes = run.ID
	u := &undoing{home: node, revoke: revoke, report: report}
	undo := u.send
	if dryRun {
		undo = u.foresee
	}
	var batch []outcome
	err = finder.each(run, func(o outcome) error {
		o.Outcome = revoked
		if batch = append(batch, o); len(batch) < client.MaxHashes {
			return nil
		}
		full := batch
		batch = nil
		return undo(full)
	})
	if err == nil {
		err = undo(batch)
	}
	for err == nil && len(u.successors) > 0 {
		next := u.successors
		u.successors = nil
		err = node.send(next, nil)
	}
	if err == nil && !dryRun && run.first != nil && report.count(failed) == 0 {
		_, _, err = cli.Send[client.UndoneRun](account.Home, http.MethodPost, finder.home.Path(run.ID, "undo"), nil)
	}
	return report.finish(&journal{}, err)
}

// confirmUndo says which run is meant, and returns an error if a person does not want it undone.
func confirmUndo(cmd *cobra.Command, run *foundRun, dryRun bool) error {
	asks := cli.MayAsk(cmd) && !dryRun && run.UndoneAt.IsZero()
	if asks || !cli.WantsJSON(cmd) {
		cli.Note(cmd, "The run %s has %s.", run.ID, runs.Describe(&run.Run))
	}
	if !asks {
		return nil
	}
	agreed, err := cli.Confirm(cmd, "Revocations are public and permanent. Revoke "+runs.Stored(&run.Run)+"?")
	if err == nil && !agreed {
		return cli.Rejected(errors.New("nothing was revoked"))
	}
	return err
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

// successor returns the ID of the assertion that has replaced this one, or "". isDated means that a run has
// made it, only to add a date.
func (u *undoing) successor(id string) (next string, isDated bool) {
	old, _, err := cli.Get[client.ProvenAssertion](u.home.node, "/assertions/"+id)
	if err != nil {
		return "", false
	}
	return old.Assertion.SupersededBy, old.Assertion.RevocationReason == dateline.Reason
}

func (u *undoing) revocationWrite(o outcome) *write {
	return &write{
		sign: func() (writeRequest, error) {
			body, err := u.revoke(o.Assertion)
			return writeRequest{AssertionID: o.Assertion, Revocation: body}, err
		},
		done: func(result *client.WriteResult, err error) {
			if result != nil && result.Status == http.StatusBadRequest {
				switch next, isDated := u.successor(o.Assertion); {
				case next != "" && isDated:
					o.Assertion = next
					u.successors = append(u.successors, u.revocationWrite(o))
					return
				case next != "":
					o.Outcome = revokedBefore
					o.Warning = "was replaced by an assertion that is not part of this run; to revoke that too, run: " +
						cli.Suggested(u.home.cmd, "mir assertion revoke "+next)
					u.report.add(o)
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
					"this key is not anchored; use an anchored key, or undo the run in the portal"
			case result.Status == http.StatusOK:
				o.Outcome = revokedBefore
			}
			u.report.add(o)
		},
	}
}
