package walk_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/testkit/pgtest"
)

// withFullPools returns a URL with which a process opens all its connections at the start. Once the database is
// read-only, it serves readers only through the connections that it has.
func withFullPools(database *pgtest.Pair) string { return database.URL("home") + "&pool_min_conns=10" }

// addProcess starts a further process of a node on a database, on a machine of its own.
func (m *member) addProcess(settings map[string]any) *member {
	other := *m
	other.name, other.dir, other.process = "second", m.world.dir+"/second", nil
	other.address = netip.MustParseAddr("127.0.200.1")
	other.settings = maps.Clone(m.settings)
	other.settings["data_dir"] = other.dir + "/data"
	other.settings["origin.signed_file"] = other.dir + "/signed"
	other.settings["listen"] = other.address.String() + ":443"
	other.settings["operator_listen"] = other.address.String() + ":81"
	other.settings["store.listen"] = other.address.String() + ":82"
	maps.Copy(other.settings, settings)
	other.start()
	m.t.Cleanup(other.stop)
	return &other
}

// probe asks this very process, whichever one the node's domain leads to.
func (m *member) probe(path string) (status int, body string) {
	usual := m.members["home"]
	defer func() { m.members["home"] = usual }()
	m.members["home"] = m
	m.browser.CloseIdleConnections()
	status, text := m.get(path)
	return status, string(text)
}

func TestEveryProcessOnADatabaseReportsItsProblems(t *testing.T) {
	database := pgtest.StartSingle(t)
	failures := playWithEnding(t, "founders 1", func(w *world) {
		leader := w.install()
		leader.settings["store.url"], leader.settings["backup.dir"] = withFullPools(database), ""
		leader.settings["store.listen"] = leader.address.String() + ":82"
		leader.named = []string{}
		leader.start()
		time.Sleep(5 * time.Second)
		allow := database.PreventTakeOver("home") // the lease expires in real time
		defer allow()
		follower := leader.addProcess(map[string]any{"clock_offset": "3m"})
		time.Sleep(time.Minute)
		status := follower.status()
		list := ownProblems(status.Problems)
		if !status.Machine.Leads || len(list) != 1 || !strings.Contains(list[0].Message, "second/data, the clocks") {
			w.t.Errorf("a follower with a wrong clock has the problems %v, want that one in the leader's status", list)
		}
		leader.wantNoProblems()
		follower.unset("clock_offset")
		time.Sleep(5 * time.Second)

		processes := []*member{leader, follower}
		database.SetReadOnly(true)
		time.Sleep(35 * time.Second)
		for _, m := range processes {
			if status, body := m.probe("/readyz"); status != http.StatusServiceUnavailable || !strings.Contains(body, "takes no writes") {
				w.t.Errorf("at %s, GET /readyz = %d %s, want 503 and the cause", m.name, status, body)
			}
			if status, body := m.probe("/readyz?for=traffic"); status != http.StatusOK {
				w.t.Errorf("at %s, GET /readyz?for=traffic = %d %s, want 200", m.name, status, body)
			}
			status := m.status()
			if m == leader && !strings.Contains(fmt.Sprint(status.Problems), "it is read-only") {
				w.t.Errorf("the leader has the problems %v, want them to say that the database is read-only", status.Problems)
			}
			if list := ownProblems(status.Problems); status.Ready || len(list) != 1 || list[0].Name != problems.Database {
				w.t.Errorf("at %s, ready is %t and the problems are %v, want false and the database", m.name, status.Ready, list)
			}
		}
		database.SetReadOnly(false)
		for _, m := range processes {
			w.within(time.Minute, m.wantNoProblems)
		}
	})
	if failures != "" {
		t.Error(failures)
	}
}
