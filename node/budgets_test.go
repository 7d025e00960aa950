package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/testkit/testtier"
	"mirnode/node"
	"mirnode/protocol"
)

const floodHosts = 4

// floodNetwork has a spammer's subdomains and an honest shop, and a clock far from midnight.
func floodNetwork(t *testing.T) *testNetwork {
	t.Helper()
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	for i := range floodHosts {
		network.publish(t, fmt.Sprintf("host%d.spam.test", i))
	}
	if now := time.Now(); now.Add(10*time.Minute).UTC().Day() != now.UTC().Day() {
		network.config.ClockOffset = 11 * time.Minute
	}
	return network
}

func pad(c *protocol.Claim, spaces int) []byte {
	return slices.Concat(c.Raw()[:1], bytes.Repeat([]byte{' '}, spaces), c.Raw()[1:])
}

func (n running) status(t *testing.T) (status client.Status) {
	t.Helper()
	_, body := get(t, http.DefaultClient, n.Operator()+"/admin/status")
	if err := json.Unmarshal([]byte(body), &status); err != nil {
		t.Fatal(err)
	}
	return status
}

// floodUntilRefused sends batches of new claims, and returns the growth of the store after a restart.
func floodUntilRefused(t *testing.T, network *testNetwork, spaces int, most int64) (_ running, grown int64) {
	t.Helper()
	n := network.run(t)
	before := n.status(t).Store
	for i, answer := 0, ""; !strings.Contains(answer, "storage budget"); {
		var batch [][]byte
		for end := i + 100; i < end; i++ {
			batch = append(batch, pad(claim(t, fmt.Sprintf("host%d.spam.test", i%floodHosts), i), spaces))
		}
		_, _, results := post(t, n.URL()+"/claims/batch", fmt.Appendf(nil, "[%s]", bytes.Join(batch, []byte(","))))
		if answer = fmt.Sprint(results); int64(i*(300+spaces)) > 2*most {
			t.Fatalf("the node has not refused any of %d claims: %.300s", i, answer)
		}
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	n = network.run(t)
	after := n.status(t).Store
	grown = after.LogBytes + after.IndexBytes - before.LogBytes - before.IndexBytes
	t.Logf("the store grew by %d bytes of %d", grown, most)
	return n, grown
}

// TestAFloodStaysWithinItsBudget measures the store's files, for claims that fill pages well and badly.
func TestAFloodStaysWithinItsBudget(t *testing.T) {
	testtier.Long(t)
	for _, c := range []struct {
		spaces, megabytes int
		most              int64
	}{{0, 2, 2e6}, {900, 20, 2e6}, {1_600, 20, 2e6}, {8_000, 40, 4e6}} {
		t.Run(fmt.Sprintf("%d spaces", c.spaces), func(t *testing.T) {
			network := floodNetwork(t)
			network.config.Storage.DomainMBPerDay = c.megabytes
			n, grown := floodUntilRefused(t, network, c.spaces, c.most)
			if grown > c.most || grown < c.most/3 { // a budget counts claims as if they could not be packed
				t.Errorf("the store grew by %d bytes with a budget of %d", grown, c.most)
			}
			status, header, answer := post(t, n.URL()+"/claims", pad(claim(t, "host0.spam.test", 1e6), c.spaces))
			if wait, _ := strconv.Atoi(header.Get("Retry-After")); status != 429 || wait < 1 || wait > 86_400 {
				t.Errorf("after a restart: %d, Retry-After %d, %v", status, wait, answer)
			}
			if status, _, answer := post(t, n.URL()+"/claims", claim(t, "shop.test", 0).Raw()); status != 201 {
				t.Errorf("another domain: %d, %v", status, answer)
			}
			if largest := n.status(t).Machine.Budgets.Largest; len(largest) != 2 || largest[0].Domain != "spam.test" {
				t.Errorf("the status names %+v", largest)
			}
		})
	}
}

func TestAPaddedFloodAtTheDefaultLimits(t *testing.T) {
	testtier.Scenario(t)
	network := floodNetwork(t)
	network.config.Limits = node.Default().Limits
	const most = 50e6 // as docs/spec/budgets.md states
	if _, grown := floodUntilRefused(t, network, 15_900, most); grown > most {
		t.Errorf("the store grew by %d bytes", grown)
	}
}

func TestForgeriesAndRepeatsCostADomainNothing(t *testing.T) {
	n := floodNetwork(t).run(t)
	genuine := claim(t, "shop.test", 0)
	post(t, n.URL()+"/claims", genuine.Raw())
	before := n.status(t).Machine.Budgets.StrangersBytes
	forged := bytes.Replace(genuine.Raw(), []byte(`"count":0`), []byte(`"count":1`), 1)
	for want, body := range map[int][]byte{200: pad(genuine, 9_000), 400: forged} {
		if status, _, answer := post(t, n.URL()+"/claims", body); status != want {
			t.Errorf("%d, %v; want %d", status, answer, want)
		}
	}
	if after := n.status(t).Machine.Budgets.StrangersBytes; before == 0 || after != before {
		t.Errorf("the domain had used %d bytes, and now has used %d", before, after)
	}
}

func TestAFullStoreRefusesStrangersFirst(t *testing.T) {
	network := floodNetwork(t)
	network.config.Storage.StoreMB, network.config.Storage.ExemptDomains = 1, []string{"shop.test"}
	n := network.run(t)
	status := 201
	for i := 0; status == 201 && i < 100; i++ {
		status, _, _ = post(t, n.URL()+"/claims", pad(claim(t, "host0.spam.test", i), 15_000))
	}
	if status != 503 {
		t.Errorf("a stranger got %d", status)
	}
	if status, _, answer := post(t, n.URL()+"/claims", claim(t, "shop.test", 0).Raw()); status != 201 {
		t.Errorf("an exempt domain got %d, %v", status, answer)
	}
	if _, metrics := get(t, http.DefaultClient, n.Operator()+"/metrics"); !strings.Contains(metrics,
		"mir_budget_refusals_total 1\n") {
		t.Error("the metrics do not count the refusal")
	}
}

func TestTheStatusCoversTheWholeDataFolder(t *testing.T) {
	network := floodNetwork(t)
	network.config.Storage.StoreMB = 2
	n := network.run(t)
	if b := n.status(t).Machine.Budgets; b.Full || b.Files["audit.db"] == 0 || b.Files["store"] == 0 {
		t.Errorf("a new node reports %+v, want room, and the sizes of its store and its access log", b)
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(network.config.DataDir, "other"), bytes.Repeat([]byte{1}, 2e6), 0o600); err != nil {
		t.Fatal(err)
	}
	if b := network.run(t).status(t).Machine.Budgets; !b.Full || b.Files["other"] != 2e6 {
		t.Errorf("with 2 MB in another file, the node reports %+v, want that file and no room", b)
	}
}
