package problems

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/quorum"
)

const (
	// maxOfAKind bounds the notes about accounts, since anybody with an account can cause one.
	maxOfAKind = 10
	// barIsNews is how long a bar gets a note. That of an abandoned team never ends.
	barIsNews = 90 * day
)

// Note is something that the operator may want to know, but need not act on.
type Note struct {
	Text   string // one short sentence, without a full stop
	Advice string // complete sentences; it may be ""
}

// noter finds the notes in one status.
type noter struct {
	finder
	blocks []client.Block
	notes  []Note
}

func (n *noter) tell(text, advice string) {
	n.notes = append(n.notes, Note{oneLine(text), oneLine(advice)})
}

// isListed reports whether the status has a problem of that name, which a note would only repeat.
func (n *noter) isListed(name string) bool {
	return slices.ContainsFunc(n.Problems, func(p client.Problem) bool { return p.Name == name })
}

// Notes returns the notes about a status, beginning with those that other people are waiting for. blocks are the
// node's blocks, and may be nil.
func Notes(status *client.Status, blocks []client.Block) []Note {
	n := &noter{finder: finder{Status: status}, blocks: blocks}
	n.lockOuts()
	n.budgets()
	n.fullShares()
	n.processes()
	n.earlierData()
	n.choices()
	n.otherNodes()
	n.surroundings()
	return n.notes
}

// lockOuts names the accounts and teams that people may be unable to get into.
func (n *noter) lockOuts() {
	for _, objection := range n.Objections[:min(len(n.Objections), maxOfAKind)] {
		n.tell("a passkey of the account "+objection.Account+" was reported as lost, and its holder objected "+
			amount.Duration(n.Node.Time.Sub(objection.Time))+" ago",
			"Find out who owns the account, without relying on its email, then run `mir admin account reset "+
				objection.Account+"`. If somebody else may read that mailbox, add --email NEW-ADDRESS.")
	}
	for _, reset := range n.Resets[:min(len(n.Resets), maxOfAKind)] {
		n.tell("the reset of the account "+reset.Account+" has been unfinished for "+
			amount.Duration(n.Node.Time.Sub(reset.Time)),
			"Its owner has to open the link, and add or decline a passkey. For a new link, run: "+
				"mir admin account reset "+reset.Account)
	}
	isOld := func(bar client.Bar) bool { return n.Node.Time.Sub(bar.Since) > barIsNews }
	bars := slices.DeleteFunc(slices.Clone(n.Bars), isOld)
	slices.Reverse(bars)
	for _, bar := range bars[:min(len(bars), maxOfAKind)] {
		n.tell("addresses at "+bar.Domain+" are barred from the team "+bar.Organisation+
			", because the domain may have a new owner",
			"Members can get in at /account/domain. For one who cannot, run: "+
				"mir admin account reset ADDRESS --email NEW-ADDRESS")
	}
	if max(len(n.Objections), len(n.Resets), len(bars)) > maxOfAKind {
		n.tell("more accounts or teams are affected", "To list them, run: mir status --json")
	}
}

// earlierData names the copies in data_dir that erasures no longer reach.
func (n *noter) earlierData() {
	m := &n.Machine
	const why = "Erasures do not reach that data. "
	oldFiles := "data_dir still has files from before the move to PostgreSQL: " + strings.Join(m.OldFiles, ", ")
	switch {
	case len(m.OldFiles) == 0:
	case m.OldFilesUntil.IsZero():
		n.tell(oldFiles, why+"Delete those files once you are sure that the database has everything that you need.")
	default:
		n.tell(oldFiles, why+"The node deletes those files after "+InUTC(m.OldFilesUntil)+
			", if the database has their whole log.")
	}
	if len(m.ReplacedData) > 0 {
		n.tell("data_dir still has the node's earlier data in "+strings.Join(m.ReplacedData, ", "),
			why+"It may have the only copy of what came after the backup, so delete it once nobody needs that.")
	}
}

// choices names what the operator has decided to do without.
func (n *noter) choices() {
	m := &n.Machine
	_, open := n.namedOwners()
	const risk = "Without a quorum of peers, it cannot learn about keys, domains and nodes that were gone before it " +
		"joined, so it may lack their records. "
	switch {
	case m.Publication != nil && m.Publication.State == client.PublicationNoPeers:
		n.tell("no other node mirrors this node's log",
			"A lost disk would lose everything since the last backup. "+AddPeerRemedy)
	case open == 0 || open >= m.Quorum:
	case m.Quorum > quorum.MinSize:
		n.tell("this node needs "+amount.Count(m.Quorum, "independent peer")+" (peers.quorum)", risk+n.morePeers())
	default:
		n.tell("this node needs a second, independent peer", risk+n.morePeers())
	}
	lacksBackup := m.BackupEverySeconds == 0 && n.Node.Time.Sub(m.LastBackup) > 7*day
	switch {
	case n.isMirror(): // it can fetch everything again
	case lacksBackup && m.Database:
		n.tell("this process has made no backup in the last week",
			"Unless another process or the database's own tools make backups, set backup.dir, or run: mir backup DIR")
	case lacksBackup:
		n.tell("there has been no backup in the last week", "Set backup.dir, or run: mir backup DIR")
	case m.BackupEverySeconds > 0 && len(m.BackupRecipients) == 0:
		n.tell("the scheduled backups are not encrypted",
			"They contain private keys. Run `mir setup --recovery` or set backup.recipients (MIR_BACKUP_RECIPIENTS), "+
				"and restart the node.")
	}
	if m.NoMail {
		n.tell("there is no mail server, so editors get no security alerts",
			"To add one, follow the steps at /manual/guides/manage-accounts#mail")
	}
}

// namedOwners counts the registrable domains of the named peers, and those among them that have not closed.
func (f *finder) namedOwners() (named, open int) {
	isOpen := make(map[string]bool)
	for _, log := range cmp.Or(f.Coverage, &client.CoverageDetails{}).Logs {
		if log.Source == client.SourceNamed {
			owner := peers.RegistrableDomain(log.Domain)
			isOpen[owner] = isOpen[owner] || !log.Closed
		}
	}
	for _, is := range isOpen {
		if is {
			open++
		}
	}
	return len(isOpen), open
}

// otherNodes names what other nodes have done wrong. It becomes a problem only if it affects this node's answers.
func (n *noter) otherNodes() {
	if p := n.Machine.Publication; p != nil && p.State == client.PublicationFailed && !n.isListed(Unpublished) {
		n.tell("no peer has confirmed all of the newest records", strings.Join(p.Reasons, " "))
	}
	for _, p := range n.Peers {
		if p.Complaint != "" && !p.Closed {
			n.tell(p.Domain+": "+p.Complaint,
				"Tell its operator. To clear this note, run: mir admin peer retry "+p.Domain)
		}
	}
	for _, clock := range n.Machine.OutvotedClocks {
		n.tell(clock, "Tell its operator. The other clocks confirm this node's.")
	}
	for _, log := range n.Logs {
		if log.Frozen != "" && !log.Own {
			n.tell(log.Origin+" is frozen: "+log.Frozen, "Tell its operator. GET /log/forks has the proof.")
		}
	}
	for _, log := range n.MissingLogs {
		if log.Wanted && n.laterEpoch(log.Origin) == 0 {
			n.tell("the log "+log.Origin+" is missing", log.Reason)
		}
	}
}

func (n *noter) surroundings() {
	m := &n.Machine
	if m.UntrustedProxy != "" { // any client on a private network can send such headers
		n.tell(m.UntrustedProxy+" has run into a limit, and may belong in trusted_proxies",
			"It sends forwarding headers. If it is your proxy, add it to that setting.")
	}
	if m.ProxyWarning != "" {
		n.tell(m.ProxyWarning, "")
	}
	if m.UncheckedDomains > 0 { // any issuer can have a broken domain
		n.tell(amount.Count(m.UncheckedDomains, "domain")+" could not be checked, because DNS gave no answer",
			"For an example, run: mir domain check "+m.UncheckedExample)
	}
	if m.WaitingDomains > 0 {
		n.tell("the first check of "+amount.Count(m.WaitingDomains, "domain")+" will take about "+
			(time.Duration(max(m.WaitingSeconds, 1))*time.Second).String(), "")
	}
	if m.ReclaimableBytes > 0 {
		n.tell("the node's files contain "+amount.Bytes(m.ReclaimableBytes)+" of unused space",
			"That makes backups slower. To free it, stop the node and run: mir store compact")
	}
}
