package archive

import (
	"net/http"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/dateline"
)

// foresee reports what revoking these assertions would do, and changes nothing. One request settles
// most of them. It needs their type, which the run's list lacks, so the first is asked about alone.
func (u *undoing) foresee(listed []outcome) error {
	for ; u.kind == "" && len(listed) > 0; listed = listed[1:] {
		if err := u.foreseeOne(listed[0]); err != nil {
			return err
		}
	}
	questions := make([]question, len(listed))
	for i, o := range listed {
		questions[i].Hash = o.Hash
	}
	statuses, err := u.home.check(u.kind, questions)
	if err != nil {
		return err
	}
	for i, o := range listed {
		switch o.Assertion {
		case statuses[i].Assertion:
			u.report.add(o)
		case statuses[i].Revoked:
			o.Outcome = revokedBefore
			u.report.add(o)
		default:
			if err := u.foreseeOne(o); err != nil {
				return err
			}
		}
	}
	return nil
}

// foreseeOne asks the home about one assertion, and reports what revoking it would do.
func (u *undoing) foreseeOne(o outcome) error {
	proven, _, err := cli.Get[client.ProvenAssertion](u.home.node, "/assertions/"+o.Assertion)
	if err != nil {
		switch refusal := cli.FaultOf(err).Refusal; {
		case refusal == nil:
			return err
		case refusal.Status == http.StatusNotFound:
			o.Outcome = neverArrived
		case refusal.Status != http.StatusUnavailableForLegalReasons: // a withheld one can be revoked
			return err
		}
		u.report.add(o)
		return nil
	}
	a := &proven.Assertion
	u.kind = a.Type
	if a.SupersededBy != "" && a.RevocationReason == dateline.Reason {
		o.Assertion = a.SupersededBy
		return u.foreseeOne(o)
	}
	if a.Revoked {
		o.Outcome = revokedBefore
	}
	if a.SupersededBy != "" {
		o.Reason = "was replaced by " + a.SupersededBy + ", which is not part of this run"
	}
	u.report.add(o)
	return nil
}
