package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/protocol"
)

// TestDemoNamesTheFailedStep runs the demo with faulty nodes.
func TestWalkTellsWhichStepFailed(t *testing.T) {
	var id string
	kept := func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		claim, err := protocol.ParseClaim(body)
		if err != nil {
			t.Error(err)
			return
		}
		id = claim.ID()
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"claimId":%q,"verified":{"channels":["dns"]}}`, id)
	}
	for _, test := range []struct {
		name   string
		node   http.HandlerFunc
		failed string
		passed int // steps before it
	}{
		{"a node that is broken", func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "out of luck", http.StatusInternalServerError)
		},
			"step 4 of the demo (The claim is submitted to node1.test, which finds the key and verifies the claim) failed: the node answered 500 Internal Server Error", 3},
		{"a node that changes what it keeps", func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				kept(w, r)
				return
			}
			fmt.Fprintf(w, `{"claimId":%q,"claim":{"mir":1}}`, id)
		}, "the node returned different bytes from those that were submitted", 4},
	} {
		t.Run(test.name, func(t *testing.T) {
			node := httptest.NewServer(test.node)
			defer node.Close()
			dir := t.TempDir()
			served, err := cluster.StartNames(dir, time.Now, slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := served.Close(); err != nil {
					t.Error(err)
				}
			}()
			var out bytes.Buffer
			w, err := newDemo(&out, cluster.State{Dir: dir, DNS: served.DNS().String(), WellKnownAddress: served.WellKnown().String(),
				WellKnownPort: int(served.WellKnown().Port()), CAFile: served.CAFile(), Nodes: []cluster.Node{{Domain: "node1.test", URL: node.URL}}}, clusterOptions{json: true})
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := w.Close(); err != nil {
					t.Error(err)
				}
			}()
			if err := w.runDemo(t.Context()); err == nil || !strings.Contains(err.Error(), test.failed) {
				t.Errorf("runDemo() = %v, want an error with %q", err, test.failed)
			}
			var report struct{ Walk demoResult }
			if err := json.Unmarshal(out.Bytes(), &report); err != nil {
				t.Fatalf("decoding the report %s: %v, want JSON", out.Bytes(), err)
			}
			steps := report.Walk.Steps
			if report.Walk.Passed || len(steps) != test.passed+1 || steps[test.passed].OK || steps[test.passed].Error == "" {
				t.Errorf("the report is %+v, want %d steps that pass, and then one that fails", report.Walk, test.passed)
			}
		})
	}
}
