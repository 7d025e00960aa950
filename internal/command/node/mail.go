package node

import (
	"fmt"

	"mirnode/internal/command/cli"
)

// mail adds the state of mail to the status of a node that has accounts.
func (s *screen) mail() {
	m := s.Mail
	if m == nil {
		return
	}
	state := "nothing sent since the node started"
	switch {
	case m.Error != "":
		state = "failing for " + roughly(s.Node.Time.Sub(m.FailingSince))
		s.needs("log-in links and security alerts cannot be sent: "+m.Error,
			"Check the mail server and the accounts.smtp settings, then run: mir admin mail test ADDRESS")
	case m.Sent > 0:
		state = fmt.Sprintf("%s sent, most recently %s ago", cli.Plural(int(m.Sent), "email"),
			roughly(s.Node.Time.Sub(m.LastSent)))
	}
	if m.Waiting > 0 {
		state += fmt.Sprintf("; %d waiting", m.Waiting)
	}
	if m.Dropped > 0 {
		state += fmt.Sprintf("; %d dropped", m.Dropped)
	}
	s.Add("mail", state)
}
