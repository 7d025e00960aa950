package settings_test

import (
	"slices"
	"strings"
	"testing"

	"mirnode/node/internal/settings"
)

func TestVariablesOfServicesAreNotSettings(t *testing.T) {
	for _, service := range []string{"MIR", "MIR_NODE", "MIR_WELL_KNOWN", "MIR_DB_1"} {
		for _, variable := range []string{
			"_SERVICE_HOST=10.96.0.7", "_SERVICE_PORT=443", "_SERVICE_PORT_HTTPS_ALT=443", "_PORT=tcp://10.96.0.7:443",
			"_PORT=udp://[fd00::7]:7946", "_PORT_443_TCP=tcp://10.96.0.7:443", "_PORT_443_TCP_PROTO=tcp",
			"_PORT_7946_UDP_PORT=7946", "_PORT_9_SCTP_ADDR=10.96.0.7", "_PORT_80_TCP_PORT_END=90",
			"_NAME=/web/mir", "_ENV_MIR_DOMAIN=other.example",
		} {
			if _, err := settings.Load(settings.Sources{Environ: []string{service + variable}}); err != nil {
				t.Errorf("with %s, Load returned %v, want no error", service+variable, err)
			}
		}
	}
	for _, misspelt := range []string{
		"MIR_LISTN=:80", "MIR_PORT=8080", "MIR_WELLKNOWN_PORT=8443", "MIR_ACCOUNTS_SMTP_USER_NAME=ann",
	} {
		_, err := settings.Load(settings.Sources{Environ: []string{misspelt}})
		if err == nil || !strings.Contains(err.Error(), "unknown variable") {
			t.Errorf("with %s, Load returned %v, want an unknown variable", misspelt, err)
		}
	}
}

func TestANodeSaysThatItIgnoresAProxy(t *testing.T) {
	c, err := settings.Load(settings.Sources{Environ: []string{"https_proxy=http://ann:secret@127.0.0.1:3128"}})
	warnings := c.Warnings()
	isAboutProxy := func(w string) bool {
		return strings.Contains(w, "https_proxy is set") && !strings.Contains(w, "secret")
	}
	if err != nil || !slices.ContainsFunc(warnings, isAboutProxy) {
		t.Errorf("got the warnings %q (%v), want one about the proxy, without its password", warnings, err)
	}
}

func TestAVariableMayEndWithALineFeed(t *testing.T) {
	const address = "postgres://u:p@db.test/x?sslmode=verify-full"
	for _, end := range []string{"\n", "\r\n"} {
		c, err := settings.Load(settings.Sources{Environ: []string{
			"MIR_STORE_URL=" + address + end, "MIR_DOMAIN=node.test" + end, "MIR_BACKUP_KEEP=" + end,
		}})
		if c.Store.URL != address || c.Domain != "node.test" || c.Backup.Keep != settings.Default().Backup.Keep {
			t.Errorf("with the ending %q, Load gave %q, %q and %d (%v), want the values without it, and the default",
				end, c.Store.URL, c.Domain, c.Backup.Keep, err)
		}
	}
}
