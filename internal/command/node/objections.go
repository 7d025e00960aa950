package node

import "fmt"

// maxObjections bounds the objections that the status lists, since anybody with an account can cause one.
const maxObjections = 10

// objections lists the accounts in which a passkey has objected to being reported as lost.
func (s *screen) objections() {
	for i, objection := range s.Objections {
		if i == maxObjections {
			s.needs("more accounts have an objection", "To list them, run: mir status --json")
			return
		}
		s.needs(fmt.Sprintf("a passkey of the account %s was reported as lost, and its holder objected %s ago",
			objection.Account, roughly(s.Node.Time.Sub(objection.Time))),
			"Find out who owns the account, without relying on its email, then run: mir admin account reset %s",
			objection.Account)
	}
}
