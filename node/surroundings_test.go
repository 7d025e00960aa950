package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/proctest"
)

// expect runs a command, and checks its exit code and a part of its output.
func (s *shell) expect(code int, text string, args ...string) {
	s.t.Helper()
	out, err := s.try(args...)
	got := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		got = exit.ExitCode()
	}
	if got != code || !strings.Contains(out, text) {
		s.t.Errorf("mir %s ended with %d and printed\n%s\nwant %d and %q", args, got, out, code, text)
	}
}

// gateways returns the URLs of servers that refuse every request in place of a node.
func gateways(t *testing.T) (urls []string) {
	for status, body := range map[int]string{
		401: `{"error":"no token"}`, 403: "<title>One moment</title>", 404: `{"message":"no route"}`, 410: "",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, body, status)
		}))
		t.Cleanup(server.Close)
		urls = append(urls, server.URL)
	}
	return urls
}

func TestAGatewaysPageIsNoAnswer(t *testing.T) {
	s, hash := newShell(t), strings.Repeat("ab", 32)
	urls := gateways(t)
	for _, url := range urls {
		s.expect(3, "something other than a node", "lookup", hash, "--node", url)
	}
	n := newTestNetwork(t).run(t)
	s.expect(1, "", "lookup", hash, "--node", strings.Join(append(urls, n.URL()), ","))
	s.expect(3, "", "lookup", hash, "--node", n.URL()+"/wrong")
}

func TestAGatewaysPageIsNoAnswerInJavaScript(t *testing.T) {
	const script = `
		import { Client, NodeError } from "../api/pages/js/mir.js";
		for (const url of process.argv.slice(1)) {
			const error = await new Client(url).lookUp("ab".repeat(32)).catch((error) => error);
			console.log(error instanceof Error && !(error instanceof NodeError) ? "no answer" : error);
		}`
	urls := gateways(t)
	args := append([]string{"--input-type=module", "-e", script}, urls...)
	out, err := proctest.NodeJS(t.Context(), t, args...).Output()
	if want := strings.Repeat("no answer\n", len(urls)); err != nil || string(out) != want {
		t.Errorf("the look-ups gave %q (%v), want %q", out, err, want)
	}
}

func TestJavaScriptKeepsThePathOfANode(t *testing.T) {
	const script = `
		import { Client } from "../api/pages/js/mir.js";
		globalThis.fetch = async (url) => {
			console.log(new URL(url).pathname);
			return Response.json({});
		};
		for (const path of ["/mir", "/api/mir/", "/?hash=ab", "/a/1234", "/sign#key"]) {
			await new Client("http://127.0.0.1" + path).request("GET", "/node");
		}
		await new Client("http://127.0.0.1/mir").keys()("a.test").catch(() => {});`
	out, err := proctest.NodeJS(t.Context(), t, "--input-type=module", "-e", script).Output()
	const want = "/mir/node\n/api/mir/node\n/node\n/node\n/node\n/mir/domains/a.test/keys\n"
	if err != nil || string(out) != want {
		t.Errorf("the clients asked for %q (%v), want %q", out, err, want)
	}
}

func TestAnOfficesResolverRejectsNoClaim(t *testing.T) {
	office := dnstest.Serve(t, func(query *dns.Msg, _ string) []byte {
		return dnstest.Pack(new(dns.Msg).SetRcode(query, dns.RcodeNameError))
	})
	file := writeFile(t, "claim.json", string(claim(t, "shop.test", 0).Raw()))
	s := newShell(t, "HTTPS_PROXY="+gateways(t)[0], "MIR_RESOLVERS=udp://"+office)
	s.expect(3, "HTTPS_PROXY", "claim", "verify", file)
	s.env = append(s.env, "NO_PROXY=shop.test")
	s.expect(3, "this resolver seems to be broken", "claim", "verify", file)
}

func TestSplitDNSIsNamed(t *testing.T) {
	network := newTestNetwork(t)
	network.config.Discovery.AllowRanges = nil // so the node's own name has a private address
	n := network.run(t)
	const advice = "split DNS or a router without hairpin NAT"
	file := writeFile(t, "claim.json", string(claim(t, "node.test", 0).Raw()))
	s := newShell(t)
	s.expect(3, advice, "claim", "submit", file, "--node", n.URL(), "--retry-for", "0")
	settings := writeFile(t, "node.yaml", fmt.Sprintf(
		"domain: node.test\ndata_dir: %s\noperator_listen: %s\ndiscovery: {resolvers: %q}\n",
		network.config.DataDir, strings.TrimPrefix(n.Operator(), "http://"), network.config.Discovery.Resolvers[0]))
	for _, command := range []string{"setup", "status"} {
		if out, _ := s.try(command, "--config", settings); !strings.Contains(out, advice) {
			t.Errorf("mir %s printed\n%s\nwant %q", command, out, advice)
		}
	}
}
