package reader_test

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/discovery"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/reader"
)

func TestADomainVouchesForItsNode(t *testing.T) {
	testtier.Scenario(t)
	proctest.NodeProgram(t)
	c := clustertest.Start(t, cluster.Options{})
	c.AwaitReady(0)
	state, file := c.State(), writePicture(t)
	authorities, err := pemfile.ReadCertificates(state.CAFile)
	c.Must(err)
	settings := discovery.Config{
		Resolvers: []string{"udp://" + state.DNS}, ExtraCAs: authorities, WellKnownPort: state.WellKnownPort,
	}
	inGo := func() (*reader.Result, error) {
		return newReader(t, "node1.test", reader.Options{Discovery: settings}).Check(t.Context(), file)
	}
	inJavaScript := func() string {
		program := proctest.NodeJS(t.Context(), t, "--import", "./testdata/resolver.mjs", "testdata/check.mjs",
			"node1.test", file)
		program.Env = append(program.Environ(), "MIR_RESOLVERS="+state.DNS, "NODE_EXTRA_CA_CERTS="+state.CAFile)
		return nodeInOutput(t, program)
	}
	if _, err := inGo(); err == nil {
		t.Error("the domain has led to a private address, want an error until that range is allowed")
	}
	settings.AllowRanges = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	result, err := inGo()
	c.Must(err)
	if other := inJavaScript(); !strings.HasPrefix(result.Node, "https://node1.test:") || other != result.Node {
		t.Errorf("Go found %q and JavaScript %q, want the node of node1.test", result.Node, other)
	}

	c.Must(cluster.UpdatePublished(state.Dir, func(p *cluster.Published) error {
		p.Domain("node1.test").Keys = nil
		return nil
	}))
	c.Await("the node is refused without its key", func(context.Context) error {
		if _, err := inGo(); !strings.Contains(fmt.Sprint(err), "has not signed") {
			return fmt.Errorf("the check returned: %w", err)
		}
		return nil
	})
	if got := inJavaScript(); got != "" {
		t.Errorf("JavaScript found %q, although the domain does not publish the descriptor's key", got)
	}
}
