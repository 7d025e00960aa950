package node_test

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/pemfile"
	"mirnode/node"
)

// addressSetting is a setting with an address or a domain. Its clean value is scheme + host + port + after.
type addressSetting struct {
	scheme, host, port, after string
	defaultPort               string            // if it is not :443
	others                    map[string]string // the settings that it needs
	// works tests a running node. It may be nil if every slip that is accepted loads as the clean value.
	works func(t *testing.T, n running)
	// isSame recognises the other documented spellings of the clean value. It may be nil.
	isSame func(loaded string) bool
}

func (s addressSetting) clean() string { return s.scheme + s.host + s.port + s.after }

func (s addressSetting) slips() map[string]string {
	return map[string]string{
		"a final slash":          s.scheme + s.host + s.port + "/" + s.after,
		"two final slashes":      s.scheme + s.host + s.port + "//" + s.after,
		"a final dot":            s.scheme + s.host + "." + s.port + s.after,
		"capitals in the scheme": strings.ToUpper(s.scheme) + s.host + s.port + s.after,
		"capitals in the host":   s.scheme + strings.ToUpper(s.host) + s.port + s.after,
		"a leading space":        " " + s.clean(),
		"a trailing space":       s.clean() + " ",
		"a default port":         s.scheme + s.host + cmp.Or(s.port, s.defaultPort, ":443") + s.after,
		"no scheme":              s.host + s.port + s.after,
	}
}

func addressSettings(t *testing.T) map[string]addressSetting {
	page := func(host string, works func(*testing.T, running)) addressSetting {
		return addressSetting{scheme: "https://", host: host, works: works}
	}
	listener := func(others map[string]string) addressSetting {
		return addressSetting{host: "localhost", port: ":17946", others: others}
	}
	starts := func(*testing.T, running) {}
	domain, ip := addressSetting{host: "peer.test"}, addressSetting{host: "127.0.0.1"}
	key := filepath.Join(t.TempDir(), "key.pem")
	if err := pemfile.WriteKey(key, keyOf("node.test")); err != nil {
		t.Fatal(err)
	}
	secret := writeFile(t, "secret", strings.Repeat("ab", 32))
	unknownFile := "/a/" + strings.Repeat("ab", 32)
	return map[string]addressSetting{
		"public_url": page("node.test", linksOn("/.well-known/mir-node.json", "node.test")),
		"accounts.url": {
			scheme: "https://", host: "node.test", works: invitationOpens,
			others: map[string]string{"accounts.signup": "invited"},
		},
		"lookup_url":      page("look.test", linksOn(unknownFile, "look.test")),
		"contact":         page("contact.test", linksOn("/.well-known/security.txt", "contact.test")),
		"tip_line":        page("tips.test", linksOn(unknownFile, "tips.test")),
		"peers.addresses": page("peer.test", starts),

		"domain": {host: "node.test"}, "peers.domains": domain, "peers.block": domain, "peers.trust_erasures": domain,
		"keep.domains": domain, "limits.exempt_domains": domain,
		"peers.accept_gaps": {host: "peer.test", after: "/mir=1"},
		"publish":           {host: "shop.test", after: "=" + writeFile(t, "mir.json", `{"keys":[]}`)},

		"listen": listener(nil), "operator_listen": listener(nil), "gossip.listen": listener(nil),
		"metrics.listen":   listener(map[string]string{"metrics.token_file": secret}),
		"gossip.advertise": {host: "node.test", port: ":7946", others: map[string]string{"gossip.listen": "127.0.0.1:0"}},
		// No slip of an IPv6 address is a name, so the check sends no DNS query.
		"store.listen": {host: "[::1]", port: ":7947", others: map[string]string{
			"store.url": "postgres://127.0.0.1:1/mir?sslmode=disable", "node_key": key, "accounts.key_file": secret,
		}},

		"discovery.resolvers": {scheme: "udp://", host: "127.0.0.1", defaultPort: ":53", isSame: func(loaded string) bool {
			return slices.Contains([]string{"UDP://127.0.0.1", "udp://127.0.0.1:53", "127.0.0.1"}, loaded)
		}},
		"trusted_proxies": ip, "discovery.allow_ranges": ip, "peers.outgoing_address": ip,
	}
}

// otherAddresses are the settings that look like those of addressSettings, and why they are not among them.
var otherAddresses = map[string]string{
	"tls.acme": "it stays as written", "store.url": "it stays as written", "accounts.smtp": "it stays as written",
	"accounts.from": "it is an email address",

	"accounts.smtp_username": "it is no host", "store.never_promoted": "it is no host", "issuers.tiers": "it is no host",
}

// loadAndCheck does what `mir node --check` does, for a file with these settings. It returns the value of one of them.
func loadAndCheck(t *testing.T, key, value string, others map[string]string) (node.Config, string, error) {
	t.Helper()
	file := map[string]any{"domain": "node.test", "data_dir": filepath.Join(t.TempDir(), "data"), key: value}
	for name, other := range others {
		file[name] = other
	}
	empty := node.Default()
	isKey := func(s node.Setting) bool { return s.Key == key }
	if settings := empty.Settings(); strings.HasSuffix(settings[slices.IndexFunc(settings, isKey)].Unit, ",…") &&
		key != "publish" {
		file[key] = []string{value} // the items of a list keep their spaces
	}
	text, err := json.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	c, err := node.Load(node.Sources{File: writeFile(t, "node.yaml", string(text))})
	if err == nil {
		err = c.Check()
	}
	settings := c.Settings()
	return c, settings[slices.IndexFunc(settings, isKey)].Value(), err
}

func TestASlipInAnAddressWorksOrIsRefusedByName(t *testing.T) {
	t.Parallel()
	for key, setting := range addressSettings(t) {
		t.Run(key, func(t *testing.T) {
			t.Parallel()
			c, clean, err := loadAndCheck(t, key, setting.clean(), setting.others)
			if err != nil {
				t.Fatalf("the clean value %q is refused: %v", setting.clean(), err)
			}
			accepted := map[string]node.Config{clean: c}
			for slip, value := range setting.slips() {
				c, loaded, err := loadAndCheck(t, key, value, setting.others)
				switch {
				case err != nil && !strings.Contains(err.Error(), key+":"):
					t.Errorf("with %s, %q is refused with %q, want the setting's name", slip, value, err)
				case err != nil, loaded == clean, setting.isSame != nil && setting.isSame(loaded):
				case setting.works == nil:
					t.Errorf("with %s, %q loads as %q, want %q or a refusal", slip, value, loaded, clean)
				default:
					accepted[loaded] = c
				}
			}
			if setting.works == nil {
				return
			}
			for _, loaded := range slices.Sorted(maps.Keys(accepted)) {
				t.Run(loaded, func(t *testing.T) {
					network, c := newTestNetwork(t), accepted[loaded]
					c.Listen, c.OperatorListen, c.Discovery = "127.0.0.1:0", "127.0.0.1:0", network.config.Discovery
					c.Origin.StartAlone = true
					network.config = c
					setting.works(t, network.run(t))
				})
			}
		})
	}
}

// linksOn returns a test that a page has links to a host, and that a browser would read them as it reads clean ones.
func linksOn(path, host string) func(*testing.T, running) {
	anyLink := regexp.MustCompile(`(?i)https://` + regexp.QuoteMeta(host) + `[^"<\s]*`)
	cleanLink := regexp.MustCompile(`^https://` + regexp.QuoteMeta(host) + `(:443)?(/|/[^/].*)?$`)
	return func(t *testing.T, n running) {
		_, body := get(t, http.DefaultClient, n.URL()+path)
		links := anyLink.FindAllString(body, -1)
		if len(links) == 0 || slices.ContainsFunc(links, func(link string) bool { return !cleanLink.MatchString(link) }) {
			t.Errorf("GET %s has the links %q, want some, and all like https://%s/PATH", path, links, host)
		}
	}
}

func invitationOpens(t *testing.T, n running) {
	output := newShell(t).run("admin", "account", "invite", "editor@node.test", "--operator", n.Operator())
	link, err := url.Parse(regexp.MustCompile(`https://\S+`).FindString(output))
	if err != nil || strings.TrimSuffix(link.Host, ":443") != "node.test" {
		t.Fatalf("the invitation is %q (%v), want a link to node.test", output, err)
	}
	if status, _ := get(t, http.DefaultClient, n.URL()+link.RequestURI()); status != http.StatusOK {
		t.Errorf("GET %s = %d, want 200", link, status)
	}
}

func TestEverySettingWithAnAddressIsTriedWithSlips(t *testing.T) {
	t.Parallel()
	c, tried := node.Default(), addressSettings(t)
	isAddress := regexp.MustCompile(`URL|ADDR|DOMAIN|HOST|NAME|PREFIX|LOG=`)
	for _, setting := range c.Settings() {
		_, isTried := tried[setting.Key]
		if isAddress.MatchString(setting.Unit) && !isTried && otherAddresses[setting.Key] == "" {
			t.Errorf("%s takes %s, want it in addressSettings, or in otherAddresses with a reason", setting.Key, setting.Unit)
		}
	}
}

func TestNormalisingLeavesPathsAndOtherServersAlone(t *testing.T) {
	t.Parallel()
	mail := map[string]string{"accounts.url": "https://node.test", "accounts.from": "node@node.test"}
	for key, c := range map[string]struct {
		value, want string
		others      map[string]string
	}{
		"lookup_url":    {value: "HTTPS://Look.Test/Base/", want: "https://look.test/Base/"},
		"tip_line":      {value: "https://Tips.Test/?Text=A/", want: "https://tips.test/?Text=A/"},
		"contact":       {value: "Operator@Node.Test"},
		"tls.acme":      {value: "https://CA.Test/Directory/"},
		"accounts.smtp": {value: "smtps://Mail.Test.", others: mail},
		"store.url": {
			value: "postgres://User@DB.Test/Mir?sslmode=verify-full", others: addressSettings(t)["store.listen"].others,
		},
	} {
		others := maps.Clone(c.others)
		delete(others, key)
		if _, got, err := loadAndCheck(t, key, c.value, others); err != nil || got != cmp.Or(c.want, c.value) {
			t.Errorf("%s: %q loads as %q (%v), want %q", key, c.value, got, err, cmp.Or(c.want, c.value))
		}
	}
}

func TestTheCheckRefusesOnlyAddressesWithWhichNoNodeStarts(t *testing.T) {
	t.Parallel()
	gossip := map[string]string{"gossip.listen": "127.0.0.1:0"}
	mail := map[string]string{"accounts.url": "https://node.test", "accounts.from": "node@node.test"}
	for _, c := range []struct {
		key, value string
		others     map[string]string
		isRefused  bool
	}{
		{"public_url", "https://127.0.0.1", nil, true},
		{"public_url", "https://node.test:", nil, true},
		{"public_url", "https://127.0.0.1", map[string]string{"domain": ""}, false},
		{"peers.addresses", "https://127.0.0.1:8443", nil, false},
		{"accounts.url", "https://node", nil, true},
		{"accounts.url", "http://localhost:8080/", nil, false},
		{"accounts.smtp", "smtps://mail.test:99999", mail, true},
		{"gossip.advertise", "localhost:7946", gossip, true},
		{"gossip.advertise", "[2001:DB8::1]:7946", gossip, false},
	} {
		_, _, err := loadAndCheck(t, c.key, c.value, c.others)
		if (err != nil) != c.isRefused || (err != nil && !strings.Contains(err.Error(), c.key+":")) {
			t.Errorf("checking %s: %q gives %v, want it refused by name: %t", c.key, c.value, err, c.isRefused)
		}
	}
}
