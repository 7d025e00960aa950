package node

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/command/cli"
	"mirnode/internal/format/recovery"
)

// NewStatusCommand returns `mir status`.
func NewStatusCommand() *cobra.Command {
	var longest time.Duration
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the node's health and anything that needs attention",
		Long:  "The exit code is 0 if the node accepts claims, 1 if it does not, and 3 if it does not answer.",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			end := time.Now().Add(longest)
			operator, s, raw, err := askStatus(cmd)
			for (err != nil || !s.Ready) && time.Now().Before(end) && wait.For(cmd.Context(), time.Second/4) {
				operator, s, raw, err = askStatus(cmd)
			}
			switch {
			case err != nil:
			case cli.WantsJSON(cmd):
				err = cli.PrintRaw(cmd, raw)
			default:
				err = printStatus(cmd, s, blocksOf(operator, s))
			}
			if err == nil && !s.Ready {
				return cli.Rejected(nil)
			}
			return err
		},
	}
	cmd.Flags().DurationVar(&longest, "wait", 0, "how long to wait for the node to accept claims")
	cli.AddRetryFlagWithDefault(cmd, 0)
	cli.AddOperatorFlag(cmd)
	return cmd
}

// askStatus asks the command's node for its status.
func askStatus(cmd *cobra.Command) (*cli.Client, *client.Status, []byte, error) {
	operator, err := cli.NewOperatorClient(cmd)
	if err != nil {
		return nil, nil, nil, err
	}
	status, raw, err := cli.Get[client.Status](operator, "/admin/status")
	return operator, status, raw, err
}

// screen is a page with a list of things to do at its end.
type screen struct {
	*cli.Page
	*client.Status
	blocks []client.Block
	todo   []string
}

func (s *screen) needs(problem, format string, args ...any) {
	s.todo = append(s.todo, fmt.Sprintf("  - %s\n    %s", cli.Printable(problem), fmt.Sprintf(format, args...)))
}

func printStatus(cmd *cobra.Command, status *client.Status, blocks []client.Block) error {
	s := &screen{Page: cli.NewPage(cmd.OutOrStdout()), Status: status, blocks: blocks}
	s.headline()
	s.Addf("version", "%s, running for %s", s.Node.Software.Version,
		roughly(time.Duration(s.UptimeSeconds)*time.Second))
	s.Add("network", s.Node.Network)
	s.surroundings()
	s.revocations()
	s.laterLog()
	s.checks()
	s.validation(cmd)
	s.federation()
	s.observers()
	s.tooFewPeers()
	s.witnesses()
	s.coverage()
	s.missing()
	s.selection()
	s.machine()
	s.budgets()
	s.mail()
	s.objections()
	s.resets()
	s.bars()
	s.outside(cmd)
	if len(s.todo) == 0 {
		s.Text("\nNothing needs attention.")
	} else {
		s.Text("\n" + s.Bold("Needs attention:") + "\n" + strings.Join(s.todo, "\n"))
	}
	return s.Print()
}

func (s *screen) headline() {
	name := *cmp.Or(s.Node.Domain, new("A node without a domain"))
	ready, unready := "accepts claims", "does not accept claims"
	if s.isMirror() {
		name, ready, unready = "The mirror", "is ready", "is not ready"
	}
	state := s.Green(ready)
	if !s.Ready {
		state = s.Red(unready)
	}
	s.Text(s.Bold(name) + " " + state)
}

// mends has the command for a check that fails.
var mends = map[string]string{
	"resolver": "Restart it (systemctl restart unbound), or correct discovery.resolvers.",
	"key":      "See what to publish: mir setup",
	"certificate": "Point the domain's A and AAAA records at this server, and open port 443. The node keeps trying. " +
		"To make it try now, run: mir setup",
	"files": damageHint("Rows of the access log, feed events or webhooks may be lost. Restore a backup, or accept " +
		"the loss. Then delete the damaged copy from data_dir."),
	"clock":     "Synchronise it: timedatectl set-ntp true",
	"witnesses": "Follow the steps at /manual/guides/add-witnesses#when-a-witness-raises-an-alarm",
	"coverage": "Check the links to the peers. If they have closed, name another peer. For a " +
		"log that is left out, set peers.admission to transitive, or add its domain to peers.block.",
}

func (s *screen) checks() {
	for _, check := range s.Checks {
		if check.Name == "resolver" {
			s.resolver(check)
		}
		if check.Detail != "" && check.Name != "issuers" { // waiting domains need no attention
			s.needs(check.Detail, "%s", s.mend(check.Name, check.Detail))
		}
	}
	if count := s.Machine.WaitingDomains; count > 0 {
		s.Addf("issuers", "the first check of %s will take about %v", cli.Plural(count, "domain"),
			time.Duration(max(s.Machine.WaitingSeconds, 1))*time.Second)
	}
	// Any issuer can have a broken domain, so this does not need the operator's attention.
	if count := s.Machine.UncheckedDomains; count > 0 {
		s.Addf("issuers", "%s could not be checked, because DNS gave no answer (try: mir domain check %s)",
			cli.Plural(count, "domain"), cli.Printable(s.Machine.UncheckedExample))
	}
}

// resolver shows the node's resolvers. A mirror tests them only when something else has failed.
func (s *screen) resolver(check client.Check) {
	state := "answers"
	switch {
	case !check.OK || check.Detail != "":
		state = "does not work"
	case s.isMirror():
		state = "has no known fault"
	}
	s.Addf("resolver", "%s %s", cmp.Or(strings.Join(s.Machine.Resolvers, ", "), "the system's resolver"), state)
}

func (s *screen) isMirror() bool { return s.Coverage != nil && s.Coverage.Coverage.MirrorOf != "" }

// mend says what to do about a check that fails.
func (s *screen) mend(check, detail string) string {
	if check == "resolver" && s.isMirror() {
		return "Check that you are online and past any log-in page, or start the mirror with another --resolver."
	}
	if (check == "store" || check == "coverage") && strings.Contains(detail, "damage") {
		return damageHint(s.recordsStep())
	}
	if check == "coverage" && s.latestEpoch() > 0 {
		return "First deal with the later log in this node's name, as described above."
	}
	if check == "coverage" && s.restoreLostRecords() {
		return "The restore may have lost records. Ask your issuers to sign again what they signed after the backup. " +
			acknowledgeHint
	}
	if b := s.Machine.Budgets; check == "coverage" && b != nil && b.Postponed > 0 {
		return "The node has postponed records that did not fit on its disk or into its storage budgets, and fetches " +
			"them once they fit. The manual has more: /manual/reference/budgets"
	}
	if check == "coverage" && len(s.Peers) == 0 {
		return "This node has no peers at the moment. The manual explains each reason: " +
			"/manual/reference/coverage#why-an-answer-is-partial"
	}
	return cmp.Or(mends[check], "The node's output has more. If you installed the package, run: journalctl -e -u mirnode")
}

// maxPeerLines is how many peers that are well get a line.
const maxPeerLines = 8

func (s *screen) federation() {
	cosigners := 0
	for _, p := range s.Peers {
		cosigners += int(min(p.CosignedUpTo, 1))
	}
	for _, log := range s.Logs {
		if log.Own {
			s.Addf("log", "%s, size %d; %s, cosigned size %d", log.Origin, log.Size, cli.Plural(cosigners, "cosigner"),
				log.CosignedSize)
			s.publication()
		} else if log.Frozen != "" {
			s.needs(log.Origin+" is frozen: "+log.Frozen, "Tell its operator. GET /log/forks has the proof.")
		}
	}
	if len(s.Peers) == 0 || len(s.Peers) > maxPeerLines {
		s.Addf("peers", "%d", len(s.Peers))
	}
	for i, p := range s.Peers {
		if p.Closed {
			s.closedPeer(&p)
			continue
		}
		state, trouble := s.peerHealth(&p), p.Complaint
		switch {
		case !p.Admitted && state != p.State:
			state += " Its status is: " + p.State
			trouble = cmp.Or(p.LastError, trouble)
		case !p.Admitted || p.Failures > 0:
			trouble = cmp.Or(p.LastError, trouble)
		case state != inSync:
		case p.MissingLogs > 0:
			state += ", but this node lacks " + cli.Plural(p.MissingLogs, "log") + " that the peer knows of"
		case p.CosignedUpTo == 0 && !s.isMirror():
			state += ", and has not cosigned yet"
		}
		if i < maxPeerLines || state != inSync {
			s.Addf("peer", "%s: %s", p.Domain, state)
		}
		if trouble != "" {
			s.needs(p.Domain+": "+trouble, "Ask its operator, and try again with `mir admin peer retry %s`. "+
				"After 30 days of silence, it counts as closed and needs no attention.", cli.ShellQuote(p.Domain))
		}
	}
}

// witnesses shows the independent witnesses. The check "witnesses" reports their alarms.
func (s *screen) witnesses() {
	for _, w := range s.Machine.Witnesses {
		switch {
		case w.Alarm != "":
			s.Addf("witness", "%s contradicts this log", w.Name)
		case w.Error != "":
			s.Addf("witness", "%s is not cosigning", w.Name)
			s.needs("the witness "+w.Name+" did not cosign: "+w.Error,
				"If this continues, ask its operator, or replace it in the witnesses.policy file.")
		case w.CosignedSize == 0:
			s.Addf("witness", "%s has not been asked yet", w.Name)
		default:
			s.Addf("witness", "%s cosigned size %d, %s ago", w.Name, w.CosignedSize,
				roughly(max(0, s.Node.Time.Sub(w.CosignedAt))))
		}
	}
}

// missing shows what the node knows of and does not serve: whole logs, and quarantined records.
func (s *screen) missing() {
	for _, log := range s.MissingLogs {
		switch {
		case s.laterEpoch(log.Origin) > 0:
			continue // laterLog has reported it
		case !log.Wanted:
			s.Addf("left out", "the log %s, whose node is not a peer", log.Origin)
			continue
		case log.Size == 0:
			s.Add("missing", "the log "+log.Origin)
		default:
			s.Addf("missing", "the log %s: this node holds %d of its %d entries", log.Origin, log.Held, log.Size)
		}
		s.needs("the log "+log.Origin+" is missing, so answers may be incomplete", "%s", cli.Printable(log.Reason))
	}
	switch {
	case s.Quarantined > 0:
		s.Addf("waiting", "%s in quarantine, which the node cannot verify yet and does not serve",
			cli.Plural(int(s.Quarantined), "record"))
	case len(s.Peers) > 0:
		s.Add("waiting", "the quarantine is empty")
	}
}

const day = 24 * time.Hour

func (s *screen) machine() {
	m := s.Machine
	stored := inBytes(uint64(s.Store.LogBytes + s.Store.IndexBytes))
	if m.Database {
		s.Addf("database", "PostgreSQL has %s; back it up with its own tools", stored)
		s.Addf("leader", "%s, whose status this is", m.Process)
	} else {
		s.Addf("disk", "%s free of %s; the store has %s", inBytes(m.DiskFree), inBytes(m.DiskBytes), stored)
	}
	if m.DiskFree < m.DiskBytes/10 {
		s.needs("less than a tenth of the disk is free", "Free some space. To see what uses it, run: du -xsh /var/*/*")
	}
	s.certificate()
	if !m.Database {
		s.backups()
		s.files()
	}
}

// files shows what the last scrub has found, and whether the files should be compacted.
func (s *screen) files() {
	if scrub := s.Machine.Scrub; scrub != nil {
		s.Addf("scrub", "all data was read %s ago", roughly(max(0, s.Node.Time.Sub(scrub.Time))))
		if len(scrub.Damage) > 0 {
			s.needs("the last scrub found damage: "+strings.Join(scrub.Damage, "; "),
				"%s", damageHint(scrubStep(scrub.Damage)))
		}
	}
	if unused := s.Machine.ReclaimableBytes; unused > 0 {
		s.needs("the node's files contain "+inBytes(unused)+" of unused space, which makes backups slower",
			"Stop the node, and run: mir store compact")
	}
}

func (s *screen) backups() {
	if s.Coverage != nil && s.Coverage.Coverage.MirrorOf != "" {
		return // a mirror can fetch everything again
	}
	m := s.Machine
	every, age := time.Duration(m.BackupEverySeconds)*time.Second, s.Node.Time.Sub(m.LastBackup)
	if m.LastBackup.IsZero() {
		s.Add("backup", "none yet")
	} else {
		s.Addf("backup", "%s ago", roughly(age))
	}
	if every > 0 && len(m.BackupRecipients) == 0 {
		s.needs("the scheduled backups are not encrypted, although they contain private keys",
			"Run `mir setup --recovery` or set backup.recipients (MIR_BACKUP_RECIPIENTS), and restart the node.")
	}
	switch {
	case strings.HasPrefix(m.BackupError, recovery.ErrIncomplete.Error()):
		s.needs("the last scheduled backup is incomplete: "+m.BackupError,
			"Correct that file, or put it back. The node then makes a complete backup within 15 minutes.")
	case m.BackupError != "":
		s.needs("the scheduled backup failed: "+m.BackupError,
			"Unless the data is damaged, check the backup.dir setting and its folder. "+
				"Until it works, run: mir backup DIR")
	case every == 0 && age > 7*day:
		s.needs("there has been no backup in the last week", "Set backup.dir, or run: mir backup DIR")
	case every > 0 && age > 2*every && s.UptimeSeconds > 60:
		s.needs("the scheduled backup is overdue", "To back up now, run: mir backup DIR")
	}
}

func roughly(d time.Duration) string {
	switch {
	case d >= 2*day:
		return cli.Plural(int(d/day), "day")
	case d >= 2*time.Hour:
		return cli.Plural(int(d.Hours()), "hour")
	case d >= 2*time.Minute:
		return cli.Plural(int(d.Minutes()), "minute")
	}
	return cli.Plural(int(d.Seconds()), "second")
}

func inBytes(n uint64) string {
	if n >= 1e9 {
		return fmt.Sprintf("%.1f GB", float64(n)/1e9)
	}
	return fmt.Sprintf("%.1f MB", float64(n)/1e6)
}
