package problems

import (
	"fmt"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/ownaddress"
)

// results finds the troubles that the node's own tests have shown, whatever their causes.
func (f *finder) results() {
	f.failingRecords()
	m := &f.Machine
	if m.DomainError != "" && f.Node.Domain != nil {
		domain := *f.Node.Domain
		f.add(OwnDomain, "the resolver works, but gets no answer for the node's own domain "+domain+": "+m.DomainError,
			"Check the domain's registration, its name servers and its DNSSEC signatures. To test it, run: "+
				"mir domain check "+domain)
	}
	// Many servers cannot reach their own address, although everybody else can.
	if a := m.Address; a != nil && a.Reached && a.Error != "" {
		f.add(Unreachable, a.URL+" no longer leads to this node: "+a.Error, addressRemedy)
	}
	if m.UncleanStarts > 0 {
		f.add(Crashes, fmt.Sprintf("the node has recently crashed or been killed %d times", m.UncleanStarts),
			"Look for the cause in the node's output, and for a lack of memory in the kernel's (journalctl -k). "+
				"This problem ends after an hour without another crash.")
	}
}

// failingRecords finds records that keep failing at a node that is ready. It uses the subjects of the checks that
// report writes, so that it adds nothing to what those have found.
func (f *finder) failingRecords() {
	m := &f.Machine
	if !m.WritesStalled || m.WriteError == "" || m.WriteBug {
		return
	}
	name, subject := ReadOnly, "store"
	if m.Database {
		name, subject = Database, "database"
	}
	f.note(trouble{subject: subject, overdue: true, Problem: New(name,
		"the node has repeatedly failed to store records, although its own test writes succeed: "+m.WriteError,
		"Remove the cause of that error, unless it has passed already. This problem ends when a record is stored, or "+
			"after two minutes without a failure.")})
}

const addressRemedy = "Check the reverse proxy if you have one, the certificate, the firewall and the domain's A and " +
	"AAAA records."

// NeverReached returns the problem of an address that has never led to the node. why is the error of the attempt.
func NeverReached(address string, why error) client.Problem {
	return New(Unreachable, address+" does not lead from this machine to this node: "+why.Error(),
		strings.Split(addressRemedy+"\n"+ownaddress.Advice, "\n")...)
}
