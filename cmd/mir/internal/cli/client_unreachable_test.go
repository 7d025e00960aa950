//go:build !windows

package cli

import (
	"net/url"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
)

func TestASilentDefaultAddressNamesTheNodeInTheSettings(t *testing.T) {
	const (
		domain = "MIR_DOMAIN=node.test MIR_NETWORK=development "
		files  = " MIR_TLS_CERT=tls.crt MIR_TLS_KEY=tls.key"
	)
	for _, c := range []struct{ asked, settings, want string }{
		{DefaultNode, domain + "MIR_LISTEN=[::]:443" + files, "export MIR_NODE=https://node.test\n"},
		{DefaultNode, domain + "MIR_LISTEN=:8443" + files, "export MIR_NODE=https://node.test:8443\n"},
		{DefaultNode, domain + "MIR_PUBLIC_URL=https://host.test" + files, "export MIR_NODE=https://host.test\n"},
		{DefaultNode, domain + "MIR_LISTEN=0.0.0.0:9000", "export MIR_NODE=http://127.0.0.1:9000\n"},
		{DefaultNode, domain, "mir status"},
		{DefaultNode, domain + "MIR_LISTEN=nonsense", "Use --node"},
		{"http://127.0.0.1:9001", domain + "MIR_LISTEN=127.0.0.1:9000", "Use --node"},
	} {
		cmd := &cobra.Command{}
		cmd.SetContext(WithEnvironment(t.Context(), strings.Fields(c.settings)))
		base, _ := url.Parse(c.asked)
		err := (&Client{cmd: cmd, Base: base}).Unreachable(syscall.ECONNREFUSED)
		if got := FaultOf(err).Hint + "\n"; !strings.Contains(got, c.want) {
			t.Errorf("with %s, the hint about %s is %q, want %q", c.settings, c.asked, got, c.want)
		}
	}
}
