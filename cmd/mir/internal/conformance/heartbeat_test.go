package conformance

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/conformance/cases"
	"mirnode/conformance/peer"
	"mirnode/conformance/vectors"
	"mirnode/internal/base/seam"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
)

// Both nodes go on serving the first head, but only one of them has been given a later one.
func TestOnlyAMirrorThatHasAskedFailsTheHeartbeat(t *testing.T) {
	testtier.Scenario(t)
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	heartbeat := slices.DeleteFunc(slices.Clone(all), func(c cases.Case) bool { return c.ID != "index/heartbeat-is-passed-on" })
	for name, asks := range map[string]bool{"it asks": true, "it does not ask in time": false} {
		t.Run(name, func(t *testing.T) {
			bubble.Run(t, bubble.Seeded(t), func(t *testing.T, network *bubble.Network) {
				r := &conformanceRun{cmd: &cobra.Command{}, cluster: 2, suffix: vectors.DefaultSuffix, seed: vectors.DefaultSeed}
				up, err := startTestCluster(t.Context(), r, peer.Plans(heartbeat, r.suffix), false, false)
				if err != nil {
					t.Fatal(err)
				}
				defer up.Close()
				world := up.world()
				defer world.Close()
				world.Nodes[0].URL = keepingTheFirstHead(t, world.Nodes[0].URL, func() {
					if !asks {
						network.Cut(netip.MustParseAddr(up.cluster.State().Nodes[0].Source), up.names.HTTPS().Addr())
					}
				})
				found := world.Play(t.Context(), &heartbeat[0])
				askedInVain := strings.Contains(found.Cause, "does not ask")
				if found.Passed || found.Untested == asks || askedInVain == asks {
					t.Errorf("got passed = %t, untested = %t and %q (%s), want no pass, and untested = %t",
						found.Passed, found.Untested, found.Cause, found.Message, !asks)
				}
			})
		})
	}
}

// keepingTheFirstHead returns the URL of a proxy for a node. Once the node has served the head of a log,
// the proxy calls a function, and repeats that answer from then on.
func keepingTheFirstHead(t *testing.T, node string, kept func()) string {
	t.Helper()
	target, err := url.Parse(node)
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var first []byte
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(answer *http.Response) error {
		if !answer.Request.URL.Query().Has("logs") {
			return nil
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		mu.Lock()
		defer mu.Unlock()
		if first != nil {
			body = first
		} else if bytes.Contains(body, []byte("mir-index-head")) {
			first = body
			kept()
		}
		answer.Body = io.NopCloser(bytes.NewReader(body))
		answer.Header.Del("Content-Length")
		return err
	}
	listener, err := seam.Listen(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: proxy}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return "http://" + listener.Addr().String()
}
