package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/amount"
)

// ago returns how long before the node's present time something happened.
func (s *screen) ago(t time.Time) string { return amount.Duration(s.Node.Time.Sub(t)) + " ago" }

// storage shows where the data is, and when it was last backed up.
func (s *screen) storage() {
	m := s.Machine
	stored := amount.Bytes(s.Store.LogBytes + s.Store.IndexBytes)
	whose := ""
	if m.Database {
		whose = ", at the process that you asked"
		s.Addf("database", "PostgreSQL has %s", stored)
		label := "leader"
		if !m.Leads {
			label = "follower"
		}
		s.Addf(label, "%s, whose status this is", m.Process)
	} else {
		room := "data_dir cannot be measured"
		if m.DiskBytes > 0 {
			room = amount.Bytes(m.DiskFree) + " free of " + amount.Bytes(m.DiskBytes)
		}
		s.Addf("disk", "%s; the store has %s", room, stored)
	}
	switch {
	case s.isMirror(): // it can fetch everything again
	case m.LastBackup.IsZero():
		s.Add("backup", "none yet"+whose)
	default:
		s.Add("backup", s.ago(m.LastBackup)+whose)
	}
}

// resolver shows the node's resolvers. A mirror tests them only when something else has failed.
func (s *screen) resolver() {
	for _, check := range s.Checks {
		if check.Name != "resolver" {
			continue
		}
		state := "answers"
		switch {
		case !check.OK || check.Detail != "":
			state = "does not work"
		case s.isMirror():
			state = "has no known fault"
		}
		s.Addf("resolver", "%s %s", cmp.Or(strings.Join(s.Machine.Resolvers, ", "), "the system's resolver"), state)
	}
}

// upkeep shows when the data was last read in full, and when the certificate expires.
func (s *screen) upkeep() {
	if scrub := s.Machine.Scrub; scrub != nil {
		s.Add("scrub", "all data was read "+s.ago(scrub.Time))
	}
	switch ends := s.Machine.CertificateEnds; {
	case !ends.IsZero():
		s.Add("TLS", "the certificate expires on "+ends.Format(time.DateOnly))
	case slices.ContainsFunc(s.Checks, isCertificateCheck):
		s.Add("TLS", "waiting for a certificate")
	default:
		s.Add("TLS", "none of its own")
	}
}

// mail shows the state of mail, if the node sends any.
func (s *screen) mail() {
	m := s.Mail
	if m == nil {
		return
	}
	state := "nothing sent since the node started"
	switch {
	case m.Error != "":
		state = "failing for " + amount.Duration(s.Node.Time.Sub(m.FailingSince))
	case m.Sent > 0:
		state = amount.Count(int(m.Sent), "email") + " sent, most recently " + s.ago(m.LastSent)
	}
	if m.Waiting > 0 {
		state += fmt.Sprintf("; %d waiting", m.Waiting)
	}
	if m.Dropped > 0 {
		state += fmt.Sprintf("; %d dropped", m.Dropped)
	}
	s.Add("mail", state)
}
