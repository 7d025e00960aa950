package walk_test

import (
	"bytes"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

// playAlone plays a story about an installed node without peers.
func playAlone(t *testing.T, settings map[string]any, story func(m *member)) {
	testtier.Scenario(t)
	failures := playWithEnding(t, "founders 1", func(w *world) {
		m := w.install()
		for name, value := range settings {
			m.settings[name] = value
		}
		m.named = []string{}
		m.start()
		time.Sleep(time.Minute)
		m.operate("setup") // it brings the recovery file up to date
		story(m)
	})
	if failures != "" {
		t.Error(failures)
	}
}

// wantStopped checks that a node lists only this problem, and quotes the cause to its operator alone.
func (m *member) wantStopped(problem, cause string) {
	m.t.Helper()
	list := ownProblems(m.status().Problems)
	if len(list) != 1 || list[0].Name != problem || !strings.Contains(list[0].Message, cause) {
		m.t.Errorf("%s has the problems %v, want only %s with %q", m.name, list, problem, cause)
	}
	if status, body := m.probe("/readyz"); status != http.StatusServiceUnavailable || strings.Contains(body, cause) {
		m.t.Errorf("at %s, GET /readyz = %d %s, want 503 without %q", m.name, status, body, cause)
	}
}

// wantRecovery checks that a node writes again, without a restart and before it has had any traffic.
func (m *member) wantRecovery() {
	m.t.Helper()
	time.Sleep(15 * time.Second)
	m.wantNoProblems()
	if !m.acceptsGoodClaim() {
		m.t.Errorf("%s refuses a good claim after the fault, want it accepted", m.name)
	}
}

func TestANodeStopsWritingWhileItsDataIsElsewhere(t *testing.T) {
	playAlone(t, nil, func(m *member) {
		for _, name := range []string{"data", "data/accounts.db", "data/audit.db", "data/feed.db", "data/store/log.db"} {
			path := m.dir + "/" + name
			m.must(os.Rename(path, m.dir+"/elsewhere"))
			time.Sleep(6 * time.Second)
			m.wantOnly(fault{problem: problems.DataMissing, remedy: "First run: mir backup DIR"})
			time.Sleep(time.Minute)
			m.wantStopped(problems.DataMissing, path)
			if m.acceptsGoodClaim() {
				m.t.Errorf("without %s, the node accepts a claim, want a refusal", name)
			}
			m.must(os.Rename(m.dir+"/elsewhere", path))
			m.wantRecovery()
		}
	})
}

func TestMaintenanceIsNoMissingData(t *testing.T) {
	playAlone(t, nil, func(m *member) {
		m.must(os.Remove(m.dir + "/data/store/index.db")) // the next start builds it again
		m.wantRecovery()
		m.stop()
		m.mustOperate("store compact")
		m.start()
		m.wantRecovery()
		m.stop()
		m.write(m.dir+"/data/feed.db", bytes.Repeat([]byte("rotten"), 5_000))
		m.start() // which salvages the file
		time.Sleep(15 * time.Second)
		if !m.acceptsGoodClaim() || m.logged("begun", problems.DataMissing) > 0 {
			m.t.Errorf("after a salvage, the node has the problems %v, want it to accept claims", m.status().Problems)
		}
	})
}

func TestANodeReportsADiskThatHangs(t *testing.T) {
	playAlone(t, nil, func(m *member) {
		thaw := make(chan struct{})
		m.beforeWrite.Store(new(func(store string) {
			if strings.HasPrefix(store, m.dir+"/data/") {
				<-thaw
			}
		}))
		answered := make(chan bool)
		go func() { answered <- m.acceptsGoodClaim() }()
		time.Sleep(32 * time.Second)
		m.wantStopped(problems.ReadOnly, "has been waiting")
		m.wantOnly(fault{problem: problems.ReadOnly, remedy: "Check the disk"})
		close(thaw)
		<-answered
		m.wantRecovery()
	})
}

// onDatabase returns the settings of a node's first process.
func onDatabase(url string) map[string]any { return map[string]any{"store.url": url, "backup.dir": ""} }

// withFollower restarts a node so that other processes can reach it, and adds one.
func (m *member) withFollower() *member {
	m.set("store.listen", m.address.String()+":82")
	time.Sleep(5 * time.Second)
	follower := m.addProcess(nil)
	time.Sleep(5 * time.Second)
	return follower
}

func TestADatabaseThatOnlyRenewsTheLeaseIsAProblem(t *testing.T) {
	database := pgtest.StartSingle(t)
	playAlone(t, onDatabase(withFullPools(database)), func(leader *member) {
		follower := leader.withFollower()
		defer database.PreventTakeOver("home")() // the lease expires in real time
		database.Exec("ALTER TABLE home.keys ADD CONSTRAINT no_room CHECK (length(v) < 100) NOT VALID")
		leader.acceptsGoodClaim()
		time.Sleep(32 * time.Second)
		for _, m := range []*member{leader, follower} {
			m.wantStopped(problems.Database, "no_room")
			if status, body := m.probe("/readyz?for=traffic"); status != http.StatusOK {
				t.Errorf("at %s, GET /readyz?for=traffic = %d %s, want 200", m.name, status, body)
			}
		}
		database.Exec("ALTER TABLE home.keys DROP CONSTRAINT no_room")
		leader.wantRecovery()
		follower.wantNoProblems()
	})
}

func TestARefusedLogInIsNamed(t *testing.T) {
	database := pgtest.StartSingle(t)
	database.Exec("CREATE ROLE node LOGIN SUPERUSER")
	url := strings.Replace(withFullPools(database), "user=mir", "user=node", 1)
	playAlone(t, onDatabase(url), func(m *member) {
		database.Exec("ALTER ROLE node NOLOGIN")
		database.Exec("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'node'")
		time.Sleep(35 * time.Second)
		m.wantStopped(problems.Database, "is not permitted to log in")
		if output, _ := m.operate("status --check"); !strings.Contains(output, "Check the user and the password") {
			t.Errorf("mir status --check prints:\n%s\nwant the advice for a failed log-in", output)
		}
		database.Exec("ALTER ROLE node LOGIN")
		m.wantRecovery()
	})
}

func TestATakeoverAndACompactionOfTheDatabaseAreNoProblem(t *testing.T) {
	database := pgtest.StartSingle(t)
	playAlone(t, onDatabase(withFullPools(database)), func(first *member) {
		second := first.withFollower()
		first.stop()
		time.Sleep(5 * time.Second)
		defer database.PreventTakeOver("home")() // the lease expires in real time
		first.start()
		database.Exec("VACUUM FULL home.keys")
		for range 3 {
			first.wantRecovery()
			second.wantNoProblems()
		}
		if process := first.status().Machine.Process; !strings.HasSuffix(process, "second/data") {
			t.Errorf("the leader is %s, want the second process", process)
		}
		if first.logged("begun", "")+second.logged("begun", "") > 0 {
			t.Errorf("the processes have logged a problem, want none:\n%s", &first.log)
		}
	})
}
