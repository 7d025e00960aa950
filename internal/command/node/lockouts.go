package node

import (
	"fmt"
	"slices"
	"time"
)

// maxLockOuts bounds what the status lists of each kind, since anybody with an account can cause one.
const maxLockOuts = 10

// barIsNews is how long a bar needs the operator's attention. That of an abandoned team never ends.
const barIsNews = 90 * 24 * time.Hour

// objections lists the accounts in which a passkey has objected to being reported as lost.
func (s *screen) objections() {
	for i, objection := range s.Objections {
		if i == maxLockOuts {
			s.needs("more accounts have an objection", "To list them, run: mir status --json")
			return
		}
		s.needs(fmt.Sprintf("a passkey of the account %s was reported as lost, and its holder objected %s ago",
			objection.Account, roughly(s.Node.Time.Sub(objection.Time))),
			"Find out who owns the account, without relying on its email, then run: "+
				"mir admin account reset %s\n    If somebody else may read that mailbox, add --email NEW-ADDRESS.",
			objection.Account)
	}
}

// resets lists the accounts whose owners have neither added nor declined a passkey since a reset.
func (s *screen) resets() {
	for i, reset := range s.Resets {
		if i == maxLockOuts {
			s.needs("more accounts have an unfinished reset", "To list them, run: mir status --json")
			return
		}
		s.needs(fmt.Sprintf("the reset of the account %s has been unfinished for %s",
			reset.Account, roughly(s.Node.Time.Sub(reset.Time))),
			"Its owner has to open the link, and add or decline a passkey. For a new link, run: "+
				"mir admin account reset %s", reset.Account)
	}
}

// bars lists the teams whose domain has lately shown a sign of a new owner, the newest first.
func (s *screen) bars() {
	for i, bar := range slices.Backward(s.Bars) {
		if s.Node.Time.Sub(bar.Since) > barIsNews {
			return
		}
		if len(s.Bars)-i > maxLockOuts {
			s.needs("more teams have barred addresses", "To list them, run: mir status --json")
			return
		}
		s.needs(fmt.Sprintf("addresses at %s are barred from the team %s, because the domain may have a new owner",
			bar.Domain, bar.Organisation),
			"Members can get in at /account/domain. For one who cannot, run: "+
				"mir admin account reset ADDRESS --email NEW-ADDRESS")
	}
}
