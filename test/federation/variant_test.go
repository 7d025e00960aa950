package federation_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/conformance/cases"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/proxied"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/node"
)

// oddRecord matches the cases that each give a peer's log one odd record. They make up most of the profile, and
// all ask the node in the same way.
var oddRecord = regexp.MustCompile(
	`^federation/(?:assertion|attachment|claim|[a-z]+-codes?|direct|domain|edit|endorsement|erasure|issuer|key|revocation)-`)

// variantCases returns the profile's cases as a value of --only. Outside the soak, it has about a sixth of the odd
// records. They are chosen by their IDs, so that a new case moves no other out of the sample.
func variantCases(t *testing.T) string {
	t.Helper()
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	var chosen []string
	for _, c := range all {
		isSampled := !oddRecord.MatchString(c.ID) || crc32.ChecksumIEEE([]byte(c.ID))%testtier.Sized[uint32](6, 1) == 0
		if isSampled && slices.Contains(c.Profiles, cases.ProfilePeer) {
			chosen = append(chosen, c.ID)
		}
	}
	return strings.Join(chosen, ",")
}

// TestThePeerProfilePassesAVariant runs the profile against a node that differs from this one wherever
// docs/spec/peers.md allows it to, and that knows nothing but the documented contract of --program.
func TestThePeerProfilePassesAVariant(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	suite := exec.CommandContext(t.Context(), program,
		"conformance", "--profile", "peer", "--program", self, "--split", "--json", "--only", variantCases(t))
	suite.Env = append(os.Environ(), patience.Setting(), variantVariable+"=on")
	var progress strings.Builder
	suite.Stderr = &progress
	out, failed := suite.Output()
	var report struct {
		Outcomes []struct {
			Status, Message, Skipped string
			Case                     struct{ ID string }
		}
	}
	if err := json.Unmarshal(out, &report); err != nil || failed != nil || len(report.Outcomes) < 100 {
		t.Errorf("%d outcomes: %v\n%s", len(report.Outcomes), errors.Join(failed, err), &progress)
	}
	for _, o := range report.Outcomes {
		want := "pass"
		if strings.Contains(o.Case.ID, "cosign") || o.Case.ID == "federation/tail" {
			want = "skip"
		}
		if o.Status != want {
			t.Errorf("%s: %s instead of %s: %s%s", o.Case.ID, o.Status, want, o.Message, o.Skipped)
		}
	}
}

// variantVariable makes the test's own binary the variant.
const variantVariable = "TEST_VARIANT_NODE"

// variantRoutes are all that the variant serves: no witness, no tail, no /peers and no /readyz.
var variantRoutes = regexp.MustCompile(`^/(\.well-known/mir-node\.json|peers/descriptors|log/.*|` +
	`mirror/[^/]*/(checkpoint|entries|tile/.*)|records/fetch|hint|node|claims(/.*)?|assertions|issuers/[^/]*)$`)

// runVariant runs the variant until its standard input ends. It sends no hints over memberlist, and
// its refusals have no body and another status.
func runVariant() error {
	var s struct {
		Domain, Network, KeyFile, DataDir, Listen, PublicURL, Resolver, CAFile, OutgoingAddress, ReadyFile string
		Peers                                                                                              []string
		PollMs, WellKnownPort                                                                              int
	}
	data, err := os.ReadFile(os.Getenv("CONFORMANCE_SETTINGS"))
	if err := errors.Join(err, json.Unmarshal(data, &s)); err != nil {
		return err
	}
	type object = map[string]any
	data, _ = json.Marshal(object{
		"domain": s.Domain, "network": s.Network, "node_key": s.KeyFile, "data_dir": s.DataDir,
		"listen": "127.0.0.1:0", "operator_listen": "127.0.0.1:0", "public_url": s.PublicURL,
		"peers": object{
			"domains": s.Peers, "max": 3 * len(s.Peers), "poll_every": fmt.Sprint(s.PollMs, "ms"),
			"outgoing_address": s.OutgoingAddress, "admission": "transitive",
		},
		"discovery": object{
			"resolvers": []string{"udp://" + s.Resolver}, "allow_ranges": []string{"127.0.0.1/32"},
			"extra_ca_file": s.CAFile, "well_known_port": s.WellKnownPort, "max_lookups": 4096,
		},
		"limits": object{ // all requests come from the proxy below
			"read_per_second": 0, "submit_per_second": 0, "lookup_per_second": 0, "peer_per_second": 0,
			"connections_per_client": 0,
		},
	})
	file := filepath.Join(filepath.Dir(s.ReadyFile), "variant.yaml")
	if err := os.WriteFile(file, data, 0o600); err != nil {
		return err
	}
	config, err := node.Load(node.Sources{File: file})
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	n, err := node.New(ctx, config, slog.Default())
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", s.Listen)
	if err != nil {
		return err
	}
	go http.Serve(listener, variantProxy(n.URL()))
	go func() { io.Copy(io.Discard, os.Stdin); stop() }()
	go announceWhenReady(n.URL(), s.ReadyFile)
	return errors.Join(n.Run(ctx), n.Close())
}

func variantProxy(to string) http.Handler {
	target, _ := url.Parse(to)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.StatusCode == http.StatusBadRequest && r.Request.URL.Path != "/claims" {
			r.StatusCode = http.StatusUnprocessableEntity
		}
		if r.StatusCode == http.StatusUnprocessableEntity || r.StatusCode == http.StatusNotFound {
			r.Body.Close()
			r.Body, r.ContentLength, r.Header = http.NoBody, 0, http.Header{}
		}
		return nil
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if variantRoutes.MatchString(r.URL.Path) {
			proxied.Serve(proxy, w, r)
		} else {
			w.WriteHeader(http.StatusNotFound)
		}
	})
}

func announceWhenReady(at, readyFile string) {
	for range time.Tick(20 * time.Millisecond) {
		if r, err := http.Get(at + "/readyz"); err == nil && r.Body.Close() == nil && r.StatusCode == http.StatusOK {
			os.WriteFile(readyFile, nil, 0o600)
			return
		}
	}
}
