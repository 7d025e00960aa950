package problems_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/format/damage"
	"mirnode/internal/serving/rules/problems"
)

const day = 24 * time.Hour

var now = time.Date(2027, 1, 3, 12, 0, 0, 0, time.UTC)

// healthy returns the status of a node with two peers that has been running for a week.
func healthy() *client.Status {
	s := &client.Status{
		Node:  client.Node{Domain: new("node.test"), Time: now, Log: &client.LocalLog{Origin: "node.test/mir"}},
		Ready: true, UptimeSeconds: int64(7 * day / time.Second),
		Checks: []client.Check{{Name: "store", OK: true}, {Name: "log", OK: true}, {Name: "resolver", OK: true}},
		Machine: client.Machine{
			DiskFree: 50e9, DiskBytes: 100e9, Quorum: 2, Budgets: &client.StorageBudgets{DomainLimit: 4e6},
			LastBackup: now.Add(-time.Hour), BackupEverySeconds: 86400, BackupRecipients: []string{"age1"},
		},
		Coverage: &client.CoverageDetails{Coverage: client.Coverage{State: client.CoverageCurrent}},
	}
	for _, domain := range []string{"a.test", "b.test"} {
		s.Peers = append(s.Peers, client.Peer{Domain: domain, Origin: domain + "/mir", Admitted: true, LastContact: now})
		s.Coverage.Logs = append(s.Coverage.Logs, client.CoveredLog{
			Origin: domain + "/mir", Domain: domain, Source: client.SourceNamed, State: client.CoverageCurrent, Counts: true,
		})
	}
	return s
}

type change func(*client.Status)

func changed(changes ...change) *client.Status {
	s := healthy()
	for _, apply := range changes {
		apply(s)
	}
	return s
}

// check sets the result of a check of /readyz.
func check(name string, ok bool, detail string) change {
	return func(s *client.Status) {
		s.Checks = slices.DeleteFunc(s.Checks, func(c client.Check) bool { return c.Name == name })
		s.Checks = append(s.Checks, client.Check{Name: name, OK: ok, Detail: detail})
		s.Ready = s.Ready && ok
	}
}

func needs(bytes, limit int64) change {
	return func(s *client.Status) { s.Machine.MemoryNeeded, s.Machine.MemoryLimit = bytes, limit }
}

// forgottenEpoch has the node run with its first log, although its peers follow the second.
func forgottenEpoch(s *client.Status) {
	s.Coverage.Logs = append(s.Coverage.Logs, client.CoveredLog{Origin: "node.test/mir/2", Domain: "node.test"})
}

func full(bound client.FullBound) change {
	return func(s *client.Status) { s.Machine.FullBounds = append(s.Machine.FullBounds, bound) }
}

func readOnly(s *client.Status) {
	check("store", false, problems.SaysReadOnly)(s)
	s.Node.Storage.ReadOnly = true
}

func stalled(s *client.Status) {
	readOnly(s)
	s.Machine.WriteError, s.Machine.WritesStalled = "a new kind of error", true
}

func failingRecords(onDatabase bool) change {
	return func(s *client.Status) {
		s.Machine.Database, s.Machine.Leads = onDatabase, onDatabase
		s.Machine.WriteError, s.Machine.WritesStalled = "refused", true
	}
}

func keyFileGone(s *client.Status) { s.Machine.KeyFileError = "no such file" }

func meets(bug client.Bug) change {
	return func(s *client.Status) { s.Machine.Bugs = append(s.Machine.Bugs, bug) }
}

func dataMissing(s *client.Status) {
	readOnly(s)
	s.Machine.MissingData = "log.db is gone"
}

func silentFor(peer int, d time.Duration) change {
	return func(s *client.Status) {
		s.Peers[peer].Failures, s.Peers[peer].LastError, s.Peers[peer].LastContact = 3, "connection refused", now.Add(-d)
	}
}

func lacking(reason string) change {
	return func(s *client.Status) {
		s.Coverage.Coverage.State = client.CoveragePartial
		s.Coverage.Logs[0].State, s.Coverage.Logs[0].Reason = client.CoverageMissing, reason
	}
}

func certificate(lifetime, left time.Duration) change {
	return func(s *client.Status) {
		s.Machine.CertificateStarts, s.Machine.CertificateEnds = now.Add(left-lifetime), now.Add(left)
	}
}

func scrubbed(findings ...string) change {
	return func(s *client.Status) { s.Machine.Scrub = &client.Scrub{Damage: findings} }
}

func cutOff(s *client.Status) {
	s.Coverage.Coverage = client.Coverage{State: client.CoverageStale, CutOff: true, CurrentAsOf: now.Add(-time.Hour)}
	s.Machine.Publication = &client.Publication{State: client.PublicationFailed, Size: 1, Since: now.Add(-time.Hour)}
}

func addressFails(hasBeenReached bool) change {
	return func(s *client.Status) {
		s.Machine.Address = &client.OwnAddress{URL: "https://node.test", Reached: hasBeenReached, Error: "it refuses"}
	}
}

func startsAlone(s *client.Status) { s.Machine.StartAlone = true }

func withFollower(follower client.Follower) func(*client.Status) {
	return func(s *client.Status) {
		s.Machine.Database, s.Machine.Leads, s.Machine.Followers = true, true, []client.Follower{follower}
	}
}

func lostDenial(s *client.Status) {
	s.Machine.Restore, s.Machine.Lost = &client.Restore{}, []client.LostRecord{{IssuerID: "issuer_1"}}
}

func names(list []client.Problem) string {
	var all []string
	for _, p := range list {
		all = append(all, p.Name)
	}
	return strings.Join(all, " ")
}

func TestProblems(t *testing.T) {
	const damagedPage = `page 10 of the bucket "records" is damaged`
	type changes = []change
	for name, c := range map[string]struct {
		changes changes
		want    string // the names
		says    string // a part of a message or a remedy
	}{
		"nothing is wrong":     {nil, "", ""},
		"domains are waiting":  {changes{check("issuers", true, "some domains wait")}, "", ""},
		"memory suffices":      {changes{needs(890e6, 1000e6)}, "", ""},
		"the limit is unknown": {changes{needs(890e6, 0)}, "", ""},
		"a forgotten epoch":    {changes{forgottenEpoch}, "later-log", "set origin.epoch to 2"},
		"memory runs short":    {changes{needs(910e6, 1000e6)}, "memory-low", "should have 910"},
		"writes keep failing":  {changes{stalled}, "read-only", "a new kind of error"},
		"the data is deleted":  {changes{dataMissing}, "data-missing", "First run: mir backup"},
		"a database refuses writes": {
			changes{failingRecords(true), stalled, check("database", false, "no writes")},
			"database", "no writes: a new kind of error",
		},
		"records keep failing on a disk": {changes{failingRecords(false)}, "read-only", "test writes succeed: refused"},
		"records keep failing in a database": {
			changes{failingRecords(true)}, "database", "test writes succeed: refused",
		},
		"the key's file is gone":               {changes{keyFileGone}, "settings", "its key from data_dir: no such file"},
		"the key's file is gone with the data": {changes{keyFileGone, dataMissing}, "data-missing", ""},
		"the certificate cannot be loaded again": {
			changes{func(s *client.Status) { s.Machine.CertificateFileError = "tls.key: permission denied" }},
			"certificate-file", "the node's user can read both files",
		},
		"a database refuses the log-in": {
			changes{check("database", false, problems.SaysLogInFailed)}, "database", "the user and the password",
		},
		"a database has lost the lease": {
			changes{check("database", false, problems.SaysNoLease)}, "database", "Insert the row again",
		},
		"the address has never led here": {changes{addressFails(false)}, "", ""},
		"the address no longer leads here": {
			changes{addressFails(true), cutOff}, "unreachable cut-off", "https://node.test no longer leads to this node",
		},
		"the node's own domain is broken": {
			changes{addressFails(true), func(s *client.Status) { s.Machine.DomainError = "SERVFAIL" }},
			"own-domain", "own domain node.test: SERVFAIL",
		},
		"a bug holds up a log": {
			changes{meets(client.Bug{Log: "peer.test/log"})}, "bug", "a record in the log peer.test/log",
		},
		"a bug hides a descriptor": {changes{meets(client.Bug{Node: "peer.test"})}, "bug", "Upgrade mir"},
		"a bug has stopped the writes": {
			changes{stalled, func(s *client.Status) { s.Machine.WriteBug = true }}, "bug", "has stopped writing",
		},
		"the node keeps crashing": {changes{func(s *client.Status) { s.Machine.UncleanStarts = 6 }}, "crashes", "6 times"},
		"a peer stays away while another is outvoted": {
			changes{silentFor(0, time.Hour), func(s *client.Status) { s.Machine.OutvotedClocks = []string{"b.test"} }},
			"peer-silent", "",
		},
		"a weekly backup is three days old": {
			changes{func(s *client.Status) {
				s.Machine.LastBackup, s.Machine.BackupEverySeconds = now.Add(-3*day), int64(7*day/time.Second)
			}}, "", "",
		},
		"a named home has no room": {
			changes{full(client.FullBound{Name: client.BoundAnchors, Home: "a.test", Named: true, Issuers: 3})},
			"no-room", "the published keys of 3 issuers at a.test",
		},
		"no home has room": {
			changes{full(client.FullBound{Name: client.BoundEarlierDomains, Total: true})},
			"no-room", "the earlier domains of further issuers",
		},
		"a peer is restarting": {changes{silentFor(0, time.Minute)}, "", ""},
		"a peer stays away":    {changes{silentFor(0, time.Hour)}, "peer-silent", "mir admin peer retry a.test"},
		"a peer was mistyped a moment ago": {
			changes{func(s *client.Status) { s.Peers = append(s.Peers, client.Peer{Domain: "c.tset", LastError: "no host"}) }},
			"peer-not-found", "mir admin peer remove c.tset",
		},
		"a new peer is in another network": {
			changes{func(s *client.Status) {
				s.Peers = append(s.Peers, client.Peer{Domain: "c.test", State: "refused: it is a node of the network staging"})
			}}, "peer-not-found", "c.test: it is a node of the network staging",
		},
		"a peer has closed": {
			changes{silentFor(0, 40*day), func(s *client.Status) { s.Peers[0].Closed = true }}, "", "",
		},
		"a stranger's node stays away": {
			changes{silentFor(0, time.Hour), func(s *client.Status) { s.Coverage.Logs[0].Source = client.SourceOpen }}, "", "",
		},
		"the node has only just started": {
			changes{silentFor(0, day), check("log", false, "waiting"), func(s *client.Status) { s.UptimeSeconds = 5 }}, "", "",
		},
		"all peers stay away": {
			changes{silentFor(0, time.Hour), silentFor(1, time.Hour), cutOff}, "peer-silent peer-silent", "",
		},
		"the resolver has cut the node off": {
			changes{silentFor(0, time.Hour), silentFor(1, time.Hour), cutOff, check("resolver", false, "dead")}, "resolver", "",
		},
		"nobody fetches its records": {changes{cutOff}, "cut-off unpublished", "must have added this node"},
		"the log is closed":          {changes{check("log", false, "it is waiting for a.test")}, "not-ready", "for a.test"},
		"the clock has closed the log": {
			changes{check("log", false, "the clock is wrong"), check("clock", false, "the clock is wrong")}, "clock", "",
		},
		"a doubt about the clock hides no closed log": {
			changes{check("log", false, "frozen"), check("clock", true, "one is wrong")}, "clock not-ready", "",
		},
		"the store is read-only": {changes{readOnly}, "read-only", ""},
		"the disk is full": {
			changes{readOnly, check("audit", true, "cannot be written"), func(s *client.Status) {
				s.Machine.DiskFree, s.Machine.BackupError, s.Machine.RevocationsError = 0, "no space", "no space"
			}}, "disk-full", "",
		},
		"the backups have no room": {
			changes{func(s *client.Status) { s.Machine.BackupError = "no space left" }}, "backup-failed", "backup.keep",
		},
		"a backup is overdue": {
			changes{func(s *client.Status) { s.Machine.LastBackup = now.Add(-3 * day) }}, "backup-overdue", "",
		},
		"a short certificate is due for renewal": {changes{certificate(6*day, 47*time.Hour)}, "", ""},
		"a short certificate is nearly over":     {changes{certificate(6*day, 23*time.Hour)}, "certificate-expiring", ""},
		"a usual certificate is nearly over":     {changes{certificate(90*day, 13*day)}, "certificate-expiring", ""},
		"a long certificate has 15 days left":    {changes{certificate(365*day, 15*day)}, "", ""},
		"a certificate has expired":              {changes{certificate(6*day, -time.Hour)}, "no-certificate", "has expired"},
		"the first order has failed": {
			changes{check("certificate", true, "rate limited")}, "no-certificate", "rate limited",
		},
		"a page is damaged":    {changes{scrubbed(damagedPage)}, "damage", "mir store compact"},
		"accounts are damaged": {changes{scrubbed(`accounts.db is damaged: page 4`)}, "damage", "Backups fail"},
		"a file is damaged": {
			changes{scrubbed(damage.Report{Files: []string{"audit.db"}}.Lines()...)}, "damage", "what can be read",
		},
		"the store and the scrub find the same records": {
			changes{check("store", true, "damaged records: 11"), scrubbed("11 records are damaged", damagedPage)},
			"damage", "never fetches those records again. After the repair",
		},
		"a record is damaged while a peer is away": {
			changes{check("store", true, "damaged records: 1"), silentFor(0, time.Minute)},
			"damage", "Only if the damage remains an hour after every peer is in sync",
		},
		"the node has just started on an empty folder": {
			changes{check("log", false, "Mount the disk"), func(s *client.Status) {
				s.UptimeSeconds, s.Machine.Restore = 1, &client.Restore{}
			}},
			"not-ready restore-unreviewed", "Mount the disk",
		},
		"the feed was salvaged": {
			changes{check("files", true, "the node has set aside feed.db")}, "damage", "but no claims or statements",
		},
		"start_alone is set, and a peer answers": {
			changes{startsAlone, silentFor(0, time.Minute)}, "start-alone", "Remove that setting",
		},
		"start_alone is set, and only a stranger answers": {
			changes{startsAlone, silentFor(0, time.Minute), func(s *client.Status) { s.Coverage.Logs = s.Coverage.Logs[:1] }},
			"", "",
		},
		"start_alone is set at a follower": {
			changes{withFollower(client.Follower{Process: "b:/data", StartAlone: true})}, "start-alone", "Remove that setting",
		},
		"a follower names other peers": {
			changes{withFollower(client.Follower{Process: "b:/data", Differs: []string{"peers.domains"}})},
			"process-differs", "the same values",
		},
		"a follower has the same settings": {changes{withFollower(client.Follower{Process: "b:/data"})}, "", ""},
		"rows of a database are gone": {
			changes{readOnly, check("store", false, problems.SaysDamaged), func(s *client.Status) { s.Machine.Database = true }},
			"damage", "deleted from the database. Restore the database from a backup (that undoes",
		},
		"a log has forked": {changes{lacking(client.ReasonFork)}, "fork", "a.test/mir"},
		"records are postponed": {
			changes{lacking(client.ReasonHeldBack), func(s *client.Status) { s.Machine.Budgets.Postponed = 3 }},
			"incomplete", "postponed",
		},
		"a node without peers lacks records": {
			changes{lacking(client.ReasonHeldBack), func(s *client.Status) { s.Peers = nil }}, "incomplete", "has no peers",
		},
		"a restore has lost a denial": {
			changes{lostDenial}, "restore-unreviewed restore-unreviewed", "the restore has lost 1 denial",
		},
		"peers may still return a denial": {
			changes{lostDenial, func(s *client.Status) { s.Logs = []client.HeldLog{{Own: true, Missing: 1}} }},
			"restore-unreviewed restore-unreviewed", "peers have not yet returned 1 denial",
		},
		"a follower leaves the peers to its leader": {
			changes{silentFor(0, time.Hour), func(s *client.Status) { s.Machine.Database = true }}, "", "",
		},
		"a server sends control characters": {
			changes{check("resolver", false, "one\ntwo\x1b[2J")}, "resolver", "one two?[2J",
		},
	} {
		got := problems.Of(changed(c.changes...))
		says := slices.ContainsFunc(got, func(p client.Problem) bool {
			return strings.Contains(p.Message+" "+p.Remedy, c.says)
		})
		if got == nil || names(got) != c.want || (c.says != "" && !says) {
			t.Errorf("if %s, the problems are %#v, want %q with the words %q", name, got, c.want, c.says)
		}
		if slices.ContainsFunc(got, func(p client.Problem) bool { return p.Message == "" || p.Remedy == "" }) {
			t.Errorf("if %s, the problems are %#v, want a message and a remedy for each", name, got)
		}
	}
}

func TestNotBeingReadyIsAlwaysAProblem(t *testing.T) {
	faults := []change{readOnly, check("store", false, problems.SaysDamaged)}
	for _, name := range strings.Fields("database log resolver signed_file clock relay coverage key unknown") {
		faults = append(faults, check(name, false, "it fails"))
	}
	for chosen := 1; chosen < 1<<len(faults); chosen++ {
		s := healthy()
		s.UptimeSeconds = 60
		for i, apply := range faults {
			if chosen&(1<<i) != 0 {
				apply(s)
			}
		}
		if len(problems.Of(s)) == 0 {
			t.Fatalf("with the checks %+v, the node has no problem, want one", s.Checks)
		}
	}
}

func TestChoicesAndStrangersCauseOnlyNotes(t *testing.T) {
	refused := func(user client.StorageUser) change {
		return func(s *client.Status) { s.Machine.Budgets.Largest = []client.StorageUser{user} }
	}
	blocks := []client.Block{{Target: "blocked.test"}}
	for _, c := range []struct {
		change change
		want   string // a part of the only note, or "" for none
	}{
		{func(*client.Status) {}, ""},
		{func(s *client.Status) { s.Machine.OutvotedClocks = []string{"the clock of b.test"} }, "the clock of b.test"},
		{func(s *client.Status) { s.Machine.StartAlone, s.Peers = true, nil }, "origin.start_alone is set"},
		{func(s *client.Status) { s.Machine.NoMail = true }, "no mail server"},
		{func(s *client.Status) { s.Machine.ReplacedData = []string{"replaced-1"} }, "earlier data in replaced-1"},
		{func(s *client.Status) { s.Machine.OldFiles = []string{"feed.db"} }, "Delete those files"},
		{func(s *client.Status) {
			s.Machine.OldFiles, s.Machine.OldFilesUntil = []string{"feed.db"}, now
		}, "The node deletes those files after"},
		{func(s *client.Status) { s.Coverage.Logs = s.Coverage.Logs[:1] }, "a second, independent peer"},
		{func(s *client.Status) { s.Machine.BackupRecipients = nil }, "not encrypted"},
		{func(s *client.Status) { s.Machine.BackupEverySeconds, s.Machine.LastBackup = 0, time.Time{} }, "no backup"},
		{func(s *client.Status) { s.Bars = []client.Bar{{Domain: "sold.test", Since: now}} }, "sold.test are barred"},
		{func(s *client.Status) { s.Bars = []client.Bar{{Domain: "sold.test", Since: now.Add(-91 * day)}} }, ""},
		{func(s *client.Status) { s.Objections = []client.Objection{{Account: "acc_1"}} }, "account reset acc_1"},
		{func(s *client.Status) { s.Peers[0].Complaint = "entry 4 is refused" }, "entry 4 is refused"},
		{func(s *client.Status) { s.Machine.WaitingDomains, s.Machine.WaitingSeconds = 900, 18 }, "will take about 18s"},
		{func(s *client.Status) {
			s.Peers[0].CosignedUpTo = 9
			s.Machine.Publication = &client.Publication{
				State: client.PublicationFailed, Size: 9, Reasons: []string{"a.test has not accepted entry 7."},
			}
		}, "has not accepted entry 7"},
		{full(client.FullBound{Name: client.BoundDomains, Home: "c.test", Issuers: 1}), "mir admin peer add c.test"},
		{refused(client.StorageUser{Domain: "shop.test", Bytes: 1e6}), ""},
		{refused(client.StorageUser{Domain: "shop.test", Bytes: 7e6, Limit: 8e6}), "7.0 MB of 8.0 MB"},
		{refused(client.StorageUser{Domain: "partner.test", Bytes: 9e6, Exempt: true}), ""},
		{refused(client.StorageUser{Domain: "spam.test", Refused: 1}), "mir admin block spam.test"},
		{refused(client.StorageUser{Domain: "blocked.test", Refused: 1}), ""},
		{refused(client.StorageUser{Domain: "acc_1", NoDomain: true, Refused: 1}), "mir admin account suspend acc_1"},
	} {
		s := changed(c.change)
		notes := problems.Notes(s, blocks)
		if len(notes) != min(1, len(c.want)) || (c.want != "" && !strings.Contains(notes[0].Text+notes[0].Advice, c.want)) {
			t.Errorf("the notes are %q, want only one that says %q", notes, c.want)
		}
		if got := problems.Of(s); len(got) > 0 {
			t.Errorf("beside the note %q, the problems are %v, want none", c.want, got)
		}
	}
}

func TestAFollowerAddsOnlyItsOwnProblems(t *testing.T) {
	leader := changed(check("clock", false, "the clock is wrong"))
	leader.Problems = problems.Of(leader)
	follower := changed(check("log", false, "the leader's log is closed"), certificate(6*day, time.Hour))
	follower.Machine.Process = "two:/data"
	follower.Problems = problems.Of(follower)
	problems.AddFollower(leader, follower)
	if got := leader.Problems; names(got) != "clock certificate-expiring" || !strings.Contains(got[1].Message, "two:/data") {
		t.Errorf("the problems are %v, want the leader's clock and the certificate of two:/data", got)
	}
}

func TestIntoKeepsUnknownMembers(t *testing.T) {
	got := problems.Into([]byte(`{"later":12345678901234567890,"problems":null}`), []client.Problem{})
	if want := `{"later":12345678901234567890,"problems":[]}` + "\n"; string(got) != want || !json.Valid(got) {
		t.Errorf("Into gives %s, want %s", got, want)
	}
}
