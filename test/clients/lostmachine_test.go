package clients_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/fixture"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

// exporter is a shop that sends lists of its orders.
type exporter struct {
	t *testing.T
	*market.Shop
}

func purchase(user, clock string) client.Event {
	return client.Event{UserExternalID: user, Type: "transaction.completed", OccurredAt: "2026-01-02T" + clock + "Z"}
}

// send sends a list in a run, checks the status of each row, and returns the IDs of the claims.
func (e exporter) send(run string, want []int, events ...client.Event) (ids []string) {
	e.t.Helper()
	var got []int
	for result, err := range e.Home.InRun(run, "").SendEvents(e.t.Context(), slices.Values(events), client.SubmitOptions{}) {
		if err != nil {
			e.t.Fatal(err)
		}
		got = append(got, result.Status)
		ids = append(ids, result.ClaimID)
	}
	if !slices.Equal(got, want) {
		e.t.Fatalf("sending %v gives %v, want %v", events, got, want)
	}
	return ids
}

// undo undoes the latest run.
func (e exporter) undo(want int) {
	e.t.Helper()
	var list client.RunPage
	var undone client.UndoneRun
	path := "/issuers/" + e.ID + "/runs"
	err := e.Send(e.t.Context(), http.MethodGet, path, nil, &list)
	if err == nil {
		err = e.Send(e.t.Context(), http.MethodPost, path+"/"+list.Runs[0].ID+"/undo", nil, &undone)
	}
	if err != nil || undone.Removed != want {
		e.t.Fatalf("the undo removes %d events, %v, want %d", undone.Removed, err, want)
	}
}

func (e exporter) erase(order client.ErasureOrder, want int) {
	e.t.Helper()
	if status, err := e.Home.EraseEvents(e.t.Context(), e.ID, order); err != nil || status.ErasedPrivate != want {
		e.t.Fatalf("erasing %+v gives %+v, %v, want %d events erased", order, status, err, want)
	}
}

func (e exporter) wantCounts(when string, want map[string]uint64) {
	e.t.Helper()
	for user, count := range want {
		if h, err := e.Home.History(e.t.Context(), client.Person{User: user}); err != nil || h.Events != count {
			e.t.Errorf("%s, the history of %s is %+v, %v, want %d events", when, user, h, err, count)
		}
	}
}

// wantRepeatRemovals checks whether the notice of a restore asks for erasures and undos.
func (e exporter) wantRepeatRemovals(want bool) {
	e.t.Helper()
	attention, err := e.Home.Attention(e.t.Context(), e.ID)
	isWanted := func(item client.AttentionItem) bool {
		return item.Kind == client.AttentionLostEvents && item.RepeatRemovals == want
	}
	if err != nil || !slices.ContainsFunc(attention.Items, isWanted) {
		e.t.Errorf("the notices are %+v, %v, want lost-events with repeatRemovals %t", attention, err, want)
	}
}

// home is the first node of a cluster. It keeps its data on files, or in a database.
type home struct {
	*street
	database  *pgtest.Pair // nil on files
	masterKey string
}

// onBothStores runs a test with a cluster whose nodes have yet to start.
func onBothStores(t *testing.T, nodes int, test func(*testing.T, home)) {
	testtier.Scenario(t)
	for _, store := range []string{"files", "PostgreSQL"} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			h := home{masterKey: filepath.Join(t.TempDir(), "master-key")}
			if store != "files" {
				h.database = pgtest.StartSingle(t)
			}
			options := cluster.Options{Nodes: nodes, Idle: []int{0, 1}[:nodes]}
			h.street = &street{Cluster: clustertest.Start(t, options), t: t}
			h.Must(os.WriteFile(h.masterKey, []byte(strings.Repeat("5a", 32)), 0o600))
			test(t, h)
		})
	}
}

// start starts the node. On PostgreSQL, it uses this schema.
func (h home) start(schema string) {
	h.t.Helper()
	flags := []string{"--accounts-key-file=" + h.masterKey}
	if h.database != nil {
		flags = append(flags, "--store-url="+h.database.URL(schema))
	}
	h.Must(h.SetFlags(0, flags...), h.Start(h.context(), 0))
	h.AwaitReady(0)
}

// operate runs a command of the node's operator, and returns what it prints.
func (h home) operate(args ...string) string {
	h.t.Helper()
	program, err := clustertest.Program()
	h.Must(err)
	command := exec.CommandContext(h.context(), program, args...)
	command.Env = []string{"HOME=" + h.t.TempDir(), "MIR_ACCOUNTS_KEY_FILE=" + h.masterKey}
	output, err := command.CombinedOutput()
	if err != nil {
		h.t.Fatalf("mir %v: %v\n%s", args, err, output)
	}
	return string(output)
}

// awaitPeer returns when the second node has the home's whole log.
func (h home) awaitPeer() {
	h.t.Helper()
	h.Await("the peer has the home's log", func(ctx context.Context) error {
		node, err := h.Client(0).Node(ctx)
		if err != nil {
			return err
		}
		peers, err := h.Client(1).Peers(ctx)
		hasLog := func(p client.Peer) bool {
			return p.Origin == node.Log.Origin && p.ProcessedSize >= node.Log.Size && p.Missing+p.Quarantined == 0
		}
		if err == nil && !slices.ContainsFunc(peers.Peers, hasLog) {
			err = fmt.Errorf("the peers are %+v, want the home's log wholly processed", peers)
		}
		return err
	})
}

// wantErasedTimes checks how many erased events have left their times in the file of revocations.
func (h home) wantErasedTimes(when string, want int) {
	h.t.Helper()
	journal, err := os.ReadFile(h.Node(0).DataDir + ".signed.revocations")
	h.Must(err)
	times := regexp.MustCompile(`"kind":"erased-time".*"state":"[^"]{40,}"`).FindAll(journal, -1)
	if len(times) != want {
		h.t.Errorf("%s, the file of revocations has the times of %d erased events, want %d", when, len(times), want)
	}
}

func (h home) wantInAccessLog(when, subject string, want bool) {
	h.t.Helper()
	body, err := h.Operator(0).AuditRows(h.context(), nil)
	h.Must(err)
	rows, err := io.ReadAll(body)
	h.Must(err, body.Close())
	if got := strings.Contains(string(rows), subject); got != want {
		h.t.Errorf("%s, the access log has the subject: %t, want %t", when, got, want)
	}
}

func TestRemovalsOutlastALostMachine(t *testing.T) {
	t.Parallel()
	onBothStores(t, 2, func(t *testing.T, h home) {
		h.Must(h.Start(h.context(), 1))
		h.start("lost")
		shop := exporter{t, &market.Shop{Domain: "books.test"}}
		h.Must(shop.Open(h.context(), h.State().Dir, h.Node(0), client.EventsPrivate), shop.Sell(h.context(), "first", 1))
		ids := shop.send("first", []int{201, 201, 201, 201},
			purchase("partly", "08:00:01.250"), purchase("partly", "08:30:02.250"),
			purchase("erased", "08:00:03"), purchase("erased", "08:30:04"))
		shop.send("nightly", []int{201, 201}, purchase("stays", "09:00:05"), purchase("stays", "11:00:06"))
		history, err := shop.Home.History(h.context(), client.Person{User: "erased"})
		h.Must(err)
		h.wantInAccessLog("before the erasure", history.Subject, true)
		backup := regexp.MustCompile(`(?m)^/.*`).FindString(h.operate("backup", t.TempDir(), "--operator", h.Node(0).Operator))

		// One row of the undone list was right, so it must count as new after the restore.
		shop.undo(2)
		later := shop.send("nightly", []int{201, 201, 201, 201},
			purchase("stays", "10:00:05"), purchase("stays", "11:00:06"),
			purchase("later", "12:00:07"), purchase("partly", "12:30:08"))
		shop.erase(client.ErasureOrder{Claims: ids[2:3]}, 1)
		shop.erase(client.ErasureOrder{User: "erased"}, 1)
		shop.erase(client.ErasureOrder{User: "later"}, 1)
		shop.erase(client.ErasureOrder{Claims: []string{ids[0], later[3]}}, 2)
		counts := map[string]uint64{"stays": 2, "partly": 1, "erased": 0, "later": 0}
		shop.wantCounts("before the loss", counts)
		h.wantErasedTimes("before the loss", 2)
		h.awaitPeer()

		h.Must(h.Kill(0))
		lost, err := filepath.Glob(h.Node(0).DataDir + "*") // with the two files beside the data
		h.Must(err)
		for _, path := range lost {
			h.Must(os.RemoveAll(path))
		}
		restore := []string{"restore", backup, "--config", h.Node(0).ConfigFile}
		if h.database != nil {
			h.database.Exec("DROP SCHEMA lost CASCADE")
			restore = append(restore, "--to", h.database.URL("restored"))
		}
		h.operate(restore...)
		h.start("restored")

		export := []client.Event{
			purchase("partly", "08:00:01"), purchase("partly", "08:30:02"), purchase("partly", "12:30:08"),
			purchase("erased", "08:00:03"), purchase("erased", "08:30:04"), purchase("later", "12:00:07"),
			purchase("stays", "10:00:05"), purchase("stays", "11:00:06"),
		}
		shop.send("nightly", []int{410, 200, 410, 410, 410, 410, 201, 201}, export...)
		h.wantInAccessLog("after the restore", history.Subject, false)
		shop.wantCounts("after the restore", counts)
		shop.wantRepeatRemovals(false)
		h.wantErasedTimes("after the restore", 1) // the backup lacks the other event

		h.Must(h.Stop(0))
		h.start("restored")
		shop.send("nightly", []int{410, 200, 410, 410, 410, 410, 200, 200}, export...)
		shop.wantCounts("after a restart", counts)
		h.awaitPeer()
	})
}

// releasedExport is what the shops in testdata/ebba63539 have sent to a throwaway node of that release. Each
// of them then erased the first event and the user "erased". The private shop also undid a list with the
// last row an hour earlier.
var releasedExport = []client.Event{
	purchase("partly", "08:00:01.250"), purchase("partly", "08:30:02.250"), purchase("erased", "08:00:03"),
	purchase("stays", "09:00:00"), purchase("stays", "09:30:05.123456789"), purchase("stays", "11:00:06"),
}

// releasedShop is an item of shops.json.
type releasedShop struct {
	market.Shop
	Texts  map[string]string `json:"texts"`    // its records in DNS
	Claims []string          `json:"claimIds"` // of the rows of releasedExport
}

func TestTheEventsOfAReleaseAreKept(t *testing.T) {
	t.Parallel()
	onBothStores(t, 1, func(t *testing.T, h home) {
		machine := filepath.Dir(h.Node(0).DataDir)
		fixture.Unpack(t, filepath.Join("testdata", "ebba63539"), machine)
		text, err := os.ReadFile(filepath.Join(machine, "shops.json"))
		var shops []*releasedShop
		h.Must(err, json.Unmarshal(text, &shops))
		h.Must(cluster.UpdatePublished(h.State().Dir, func(p *cluster.Published) error {
			for _, shop := range shops {
				for name, value := range shop.Texts {
					p.Domain(shop.Domain).SetText(name, value)
				}
			}
			return nil
		}))
		if h.database != nil {
			h.operate("store", "copy", "--from", h.Node(0).DataDir, "--to", h.database.URL("copied"))
			h.Must(os.RemoveAll(h.Node(0).DataDir))
		}
		h.start("copied")

		for _, released := range shops {
			shop := exporter{t, &released.Shop}
			shop.Home = h.Client(0).WithAPIKey(shop.APIKey)
			ids := shop.send("again", []int{410, 200, 410, 200, 200, 200}, releasedExport...)
			for i, id := range ids {
				if id != "" && id != released.Claims[i] {
					t.Errorf("%s gets %s for row %d, want %s as from the release", shop.Domain, id, i, released.Claims[i])
				}
			}
			// A new event counts with the earlier ones only if the user still has the same subject.
			shop.send("again", []int{201}, purchase("stays", "12:00:07"))
			shop.wantCounts("after the upgrade", map[string]uint64{"stays": 4, "partly": 1, "erased": 0})
		}
	})
}
