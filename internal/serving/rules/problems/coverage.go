package problems

import (
	"cmp"
	"fmt"

	"mirnode/client"
	"mirnode/protocol"
)

const (
	// maxLogs is how many incomplete logs are reported at a time.
	maxLogs = 8

	aboutCoverage = "The manual explains each reason: /manual/reference/coverage#why-an-answer-is-partial"
)

// coverage finds out why readers are told that the node's answers may be incomplete.
func (f *finder) coverage() {
	if f.Coverage == nil || !f.Coverage.Coverage.OutOfDate() {
		return
	}
	c := &f.Coverage.Coverage
	if c.CutOff || c.State == client.CoverageStale {
		f.note(trouble{since: c.CurrentAsOf, Problem: New(CutOff,
			"answers may be incomplete, because this node has no recent news of most other nodes",
			"Check the links to the peers. If they have closed, name another peer.")})
	}
	before := len(f.found)
	for _, log := range f.Coverage.Logs {
		// Other rules report a peer that was never found, a later log in this node's name, and a bug.
		isExplained := log.Origin == "" || f.laterEpoch(log.Origin) > 0 || f.hasBug(log.Origin)
		if log.Counts && log.State == client.CoverageMissing && !isExplained && len(f.found) < before+maxLogs {
			f.incomplete(&log)
		}
	}
}

// incomplete reports a log that counts, and that the node lacks in whole or in part.
func (f *finder) incomplete(log *client.CoveredLog) {
	message := fmt.Sprintf("answers may be incomplete, because the node lacks all or part of the log %s (%s)",
		log.Origin, cmp.Or(log.Reason, log.State))
	isOwn := log.Source == client.SourceOwn
	switch {
	case isOwn && !f.Ready: // the check of the log says why
	case isOwn && f.Machine.Restore != nil && log.Reason == client.ReasonBehind:
		f.addAbout("coverage", RestoreUnreviewed, "answers say that they may be incomplete",
			"The restore may have lost records. Ask your issuers to sign again what they signed after the backup. "+
				acknowledgeRemedy)
	case log.Reason == client.ReasonFork:
		f.addAbout(log.Origin, Fork, "answers may be incomplete, because the log "+log.Origin+" has signed two histories",
			"Ask its operator to begin the next log. GET /log/forks has the proof.",
			"If that has happened, name a peer that holds the other branch, such as the log's own node.")
	default:
		f.addAbout(log.Origin, Incomplete, message, f.incompleteRemedy(log))
	}
}

func (f *finder) incompleteRemedy(log *client.CoveredLog) string {
	for _, missing := range f.MissingLogs {
		if missing.Origin == log.Origin && missing.Wanted {
			return missing.Reason
		}
	}
	switch b := f.Machine.Budgets; {
	case b != nil && b.Postponed > 0 && log.Reason == client.ReasonHeldBack:
		return "The node has postponed records that did not fit on its disk or into its storage budgets, and fetches " +
			"them once they fit. " + aboutBudgets
	case len(f.Peers) == 0:
		return "This node has no peers at the moment. " + aboutCoverage
	case log.Source == client.SourceNone:
		return "This node does not follow that log. Set peers.admission to transitive, name its node as a peer, or " +
			"add its domain to peers.block."
	}
	return "Name a peer that has all of that log. " + aboutCoverage
}

// laterLog finds peers that follow a later log in this node's name, and so ignore what it accepts.
func (f *finder) laterLog() {
	latest := 0
	for _, log := range cmp.Or(f.Coverage, &client.CoverageDetails{}).Logs {
		latest = max(latest, f.laterEpoch(log.Origin))
	}
	message := fmt.Sprintf("a peer follows log %d in this node's name", latest)
	cause := fmt.Sprintf("If you began that log yourself, set origin.epoch to %d in the settings, and restart the node. "+
		"Otherwise another key has begun it.", latest)
	for _, log := range f.MissingLogs { // peers list a log with its key only once it has entries
		if epoch := f.laterEpoch(log.Origin); epoch > 0 {
			latest = max(latest, epoch)
			message = "another key has begun the log " + log.Origin + " in this node's name"
			cause = log.Reason
		}
	}
	if latest > 0 {
		f.add(LaterLog, message, fmt.Sprintf("%s The next free epoch is %d. Follow the steps at "+
			"/manual/guides/take-back-a-domain#if-somebody-ran-a-node-in-your-name", cause, latest+1))
	}
}

// laterEpoch returns the epoch of a log if it is in this node's name and follows the node's own log.
// Otherwise it returns 0.
func (f *finder) laterEpoch(name string) int {
	other, err := protocol.ParseOrigin(name)
	if err != nil || f.Node.Log == nil {
		return 0
	}
	own, err := protocol.ParseOrigin(f.Node.Log.Origin)
	if err != nil || own.Domain != other.Domain || own.Epoch >= other.Epoch {
		return 0
	}
	return other.Epoch
}
