package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/node"
)

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPrecedence(t *testing.T) {
	file := writeFile(t, "c.yaml", "listen: 127.0.0.1:1\nlog:\n  level: warn\n  format: json\nlimits:\n  "+
		"read_burst: 7\ndiscovery:\n  resolvers: [udp://192.0.2.1:53]\n  well_known_port: 1\n")
	c, err := node.Load(node.Sources{
		File: file,
		Environ: []string{"MIR_LISTEN=127.0.0.1:2", "MIR_LOG_LEVEL=debug", "MIR_RESOLVERS=udp://192.0.2.2:53, " +
			"tcp://192.0.2.3:53", "MIR_NODE=http://x", "HOME=/", "MIR_DOMAIN="},
		Foreign: []string{"MIR_NODE"},
		Flags: map[string][]string{"listen": {"127.0.0.1:3"}, "operator_allow_remote": {"true"},
			"discovery.allow_ranges": {"10.0.0.0/8", "fd00::/8"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := node.Default()
	want.Listen, want.Log.Level, want.Log.Format, want.Limits.ReadBurst, want.OperatorAllowRemote = "127.0.0.1:3",
		"debug", "json", 7, true
	want.Discovery.Resolvers, want.Discovery.WellKnownPort = []string{"udp://192.0.2.2:53", "tcp://192.0.2.3:53"}, 1
	want.Discovery.AllowRanges = []string{"10.0.0.0/8", "fd00::/8"}
	for i, setting := range c.Settings() {
		if expected := want.Settings()[i]; setting.Value() != expected.Value() {
			t.Errorf("%s is %q, want %q", setting.Key, setting.Value(), expected.Value())
		}
	}
}

// TestRefusedSettings expects errors that tell what to write instead.
func TestRefusedSettings(t *testing.T) {
	key := "nDCfp4jp9ApqzOqLkMu4iaNyefVyEJZcJSdD6Ys2P5Y"
	for _, test := range []struct{ name, yaml, env, want string }{
		{"unknown key", "lisen: x", "", "line 1: unknown setting lisen: did you mean listen?"},
		{"unknown key in a group", "tls:\n  certificate: x", "", "unknown setting tls.certificate"},
		{"unknown key in a group, near", "limits:\n  read_brust: 1", "", "did you mean limits.read_burst?"},
		{"a group's name", "discovry: {}", "", "did you mean discovery?"},
		{"unknown variable", "", "MIR_LISTN=x", "did you mean MIR_LISTEN?"},
		{"twice", "listen: 127.0.0.1:1\nlisten: 127.0.0.1:2", "", "listen is set twice"},
		{"twice, below its group and in full", "log.format: json\nlog:\n  format: text", "",
			"line 3: log.format is set twice"},
		{"second document", "listen: 127.0.0.1:1\n---\nlisten: 127.0.0.1:2", "", "line 2: a second document begins"},
		{"no space, and a comment", "domain:node.example # comment\nlisten: 127.0.0.1:1", "",
			"line 1: write a space after the colon"},
		{"no space", "listen: 127.0.0.1:1\ndomain:node.example\nnetwork: staging", "",
			"line 2: write a space after the colon"},
		{"no space, in a group", "log:\n  level:info", "", "line 2: write a space after the colon"},
		{"a database as a group", "store: postgres://db.example/mir", "", "line 1: a database is named by store.url"},
		{"an equals sign", "domain=node.example", "", "line 1: write a colon and a space in place of ="},
		{"no setting", "listen: 127.0.0.1:1\ndomain node.example", "", "line 2: write a setting, as in\n  key: value"},
		{"indented first line", "  domain: node.example\n\nlisten: 127.0.0.1:1", "",
			"line 3: it is indented less than line 1"},
		{"indented second line", "domain: node.example\n  listen: 127.0.0.1:1", "",
			"line 2: it is indented further than line 1"},
		{"indented like nothing above", "log:\n    level: info\n  format: json", "", "line 3: its indentation is wrong"},
		{"text after a quote", `data_dir: "d" x`, "", "line 1: the value of data_dir continues after its closing quote"},
		{"a backslash", `data_dir: "C:\data"`, "", "line 1: \\ has a meaning between double quotes"},
		{"a star", "domain: node.example\nlisten: *:80", "", "line 2: the value of listen contains characters that are special"},
		{"a star below a list", "trusted_proxies: [10.0.0.0/8]\nlisten: *:80", "", "line 2: the value of listen contains characters that are special"},
		{"a star below a comment", "data_dir: d # note: keep\nlisten: *:80", "", "line 2: the value of listen contains characters that are special"},
		{"an empty document first", "---\n---\nlisten: 127.0.0.1:1", "", "the file has a second document"},
		{"not YAML", "domain: a.example\nlisten: b: c", "", "line 2: the value of listen contains characters that are " +
			"special in YAML: quote it"},
		{"an IPv6 address", "data_dir: d\nlisten: [::1]:8585", "", "line 2: the value of listen contains characters that are " +
			"special in YAML: quote it"},
		{"an IPv6 address in a group", "data_dir: d\ngossip:\n  listen: [::]:7946 # all\n", "",
			"line 3: the value of listen contains characters that are special"},
		{"a tab", "data_dir: d\nlog:\n\tformat: json", "", "line 3: it is indented with a tab: use spaces"},
		{"a tab after spaces", "log:\n  level: info\n  \tformat: json", "",
			"line 3: it is indented with a tab: use spaces"},
		{"a quote without its end", "data_dir: 'd\nlisten: x", "", "line 1: a quote is not closed"},
		{"a list without its end", "data_dir: d\ntrusted_proxies: [a, b\nlisten: x", "",
			"line 3: a comma or a closing bracket is missing"},
		{"a tab, in UTF-16", "\xff\xfel\x00o\x00g\x00:\x00\n\x00\t\x00l\x00:\x001\x00", "",
			"line 2: it is indented with a tab"},
		{"UTF-16 without a mark", "#\x00\n\x00l\x00:\x001\x00", "", "UTF-16 without a byte order mark"},
		{"a tab, after lines that end in CR", "# ours\rlog:\r\tformat: json", "", "line 3: it is indented with a tab"},
		{"a code page", "# K\xe4the\nlog: {}", "", "line 1: it is not UTF-8: save the file as UTF-8"},
		{"another's home folder", "data_dir: ~root/mir", "", `line 1: data_dir: "~root/mir": write the whole path`},
		{"another's home folder, in a variable", "", "MIR_DATA_DIR=~root",
			`MIR_DATA_DIR: "~root": write the whole path`},
		{"YAML's nothing in a list", "trusted_proxies: [~]", "", "means null in YAML"},
		{"YAML's nothing for a file", "publish: {shop.example: ~}", "", "means null in YAML"},
		{"a list at the top", "- a", "", "must contain settings"},
		{"a group as a value", "tls: yes", "", "tls must contain settings"},
		{"a list for one value", "listen: [a]", "", "write one value"},
		{"a mapping for a list", "trusted_proxies: {a: b}", "", "write a list"},
		{"an alias", "domain: &a node.example\ndata_dir: *a", "", "anchors and aliases"},
		{"not a domain", "domain: 127.0.0.1", "", "is not a domain"},
		{"unknown network", "network: prod", "", "not one of production, staging, development"},
		{"production without a domain", "network: production", "", "needs a domain"},
		{"a wrong clock in earnest", "network: production\ndomain: node.example\nclock_offset: -1s", "",
			"needs the right time"},
		{"no port", "listen: localhost", "", "write ADDR:PORT"},
		{"a name to listen on", "listen: node.example:80", "", "an address of this machine"},
		{"half of TLS", "tls: {cert: x}", "", "set both"},
		{"operator for all", "operator_listen: :9090", "", "no log-in"},
		{"operator on no socket", "operator_listen: 'unix:'", "", "name the socket"},
		{"no number", "limits: {read_burst: many}", "", `"many" is not a whole number`},
		{"negative", "limits: {read_burst: -1}", "", "write a number above zero"},
		{"negative rate", "limits: {read_per_second: -1}", "", "or 0 for no limit"},
		{"no rate", "limits: {read_per_second: .nan}", "", "not a number"},
		{"no unit", "shutdown_timeout: 10", "", "write a number with its unit"},
		{"no time", "shutdown_timeout: 0s", "", "write a time above zero"},
		{"times in the wrong order", "discovery: {min_ttl: 2h}", "", "must hold"},
		{"neither true nor false", "operator_allow_remote: maybe", "", "neither true nor false"},
		{"no range", "discovery: {allow_ranges: [inside]}", "", "is not an address range"},
		{"no port for others", "discovery: {well_known_port: 70000}", "", "from 1 to 65535"},
		{"open admission without a domain", "peers: {admission: open}", "", "no peer can find"},
		{"a peer that is no domain", "domain: a.example\npeers: {domains: [192.0.2.1]}", "",
			"write it like node.example"},
		{"a peer in clear text", "domain: a.example\npeers: {addresses: ['http://node.example']}", "",
			"write https://"},
		{"unknown admission", "peers: {admission: all}", "", "not one of allowlist, transitive, open"},
		{"too many peers", "peers: {max: 5000}", "", "from 1 to 1000"},
		{"no quorum", "peers: {quorum: 0}", "", "write a number above zero"},
		{"no outgoing address", "peers: {outgoing_address: eth0}", "", "write one of this machine's"},
		{"a public URL with a path", "public_url: https://node.example/api", "", "write https:// and a host"},
		{"gossip without a domain", "gossip: {listen: '127.0.0.1:7946'}", "", "nobody to gossip with"},
		{"advertised without gossip", "gossip: {advertise: '192.0.2.1:7946'}", "", "nothing to advertise"},
		{"advertised without a port", "domain: a.example\ngossip: {listen: ':7946', advertise: gossip.a.example}",
			"", "write HOST:PORT"},
		{"accounts in clear text", "accounts: {url: 'http://node.example', mail_dir: m}", "", "people must log in over https://"},
		{"accounts at an address", "accounts: {url: 'https://192.0.2.1', mail_dir: m}", "", "use a host name"},
		{"accounts below a path", "accounts: {url: 'https://node.example/mir', mail_dir: m}", "", "leave the path out"},
		{"accounts nowhere", "accounts: {signup: open}", "", "nobody can log in without it"},
		{"a tip line that is a number", "tip_line: '+1 555 0100'", "", "https://wa.me/"},
		{"a contact that is a script", "contact: 'javascript:alert(1)'", "", "write an email address"},
		{"an unknown SMTP mechanism", "accounts: {url: 'https://node.example', smtp: 'smtps://mail.example', from: a@node.example, " +
			"smtp_username: a, smtp_password_file: p, smtp_auth: md5}", "", "cram-md5"},
		{"a name at the mail server without a password", "accounts: {url: 'https://node.example', smtp: 'smtps://mail.example', from: a@node.example, smtp_username: a}", "",
			"name the file with the password"},
		{"open sign-up without mail", "accounts: {signup: open, url: 'https://node.example'}", "", "need a mail server"},
		{"mails in clear text", "accounts: {url: 'https://node.example', smtp: 'mail.example:25'}", "", "write smtps://HOST:465"},
		{"mails from nobody", "accounts: {url: 'https://node.example', smtp: 'smtps://mail.example'}", "", "name the sender"},
		{"accounts for some", "accounts: {url: 'https://node.example', mail_dir: m, signup: friends}", "", "closed, invited, open"},
		{"accounts beside their key", "data_dir: d\naccounts: {url: 'https://node.example', mail_dir: m, key_file: d/key}", "",
			"a copy of that folder could decrypt the accounts"},
		{"the keys of events beside the master key", "data_dir: d\naccounts: {key_file: d/key}", "", "name a file elsewhere"},
		{"mails that nobody gets", "network: production\ndomain: a.example\naccounts: {url: 'https://a.example', mail_dir: m}", "",
			"it is only for development"},
		{"a variable in a path", "data_dir: $HOME/data", "", "variables are not expanded"},
		{"advertised everywhere", "domain: a.example\ngossip: {listen: ':7946', advertise: '0.0.0.0:7946'}", "",
			"not an address that others can reach"},
		{"epoch 0", "origin: {epoch: 0}", "", "write a number above zero"},
		{"what was signed in the data", "data_dir: /data\norigin: {signed_file: /data/signed}", "",
			"would be restored with it"},
		{"publish for no domain", "publish: {x: mir.json}", "", "is not a domain"},
		{"publish a list", "publish: [mir.json]", "", "write a mapping"},
		{"every unknown key, the last", "lisen: x\nlog: {lebel: x, format: json}\nnetwrk: x", "",
			"line 3: unknown setting netwrk: did you mean network?"},
		{"every unknown key, in a group", "lisen: x\nlog: {lebel: x, format: json}\nnetwrk: x", "",
			"unknown setting log.lebel"},
		{"operator where the API is", "operator_listen: 127.0.0.1:8080", "", "is also the address in listen"},
		{"operator where all is", "listen: ':8080'\noperator_listen: localhost:8080", "", "is also the address in listen"},
		{"few claims to merge", "store: {merge_claims: 1}", "", "from 1000 to 1000000"},
		{"many claims to merge", "store: {merge_claims: 2000000000}", "", "from 1000 to 1000000"},
		{"no number of connections", "limits: {connections_per_client: -1}", "", "or 0 for no limit"},
		{"publish a mapping", "publish: {shop.example: {a: b}}", "", "list of public keys"},
		{"tiers as a list", "issuers: {tiers: [press]}", "", "as in\n  issuers.tiers:\n    press: lookups=30/minute"},
		{"a tier of groups", "issuers: {tiers: {press: {lookups: 30/minute}}}", "", "press: write limits, as in lookups=30/minute"},
		{"a tier without a unit", "issuers: {tiers: {press: lookups=30}}", "", "write it like lookups=30/minute"},
		{"a tier without limits", "", "MIR_ISSUERS_TIERS=press", "has no limits"},
		{"a tier twice", "", "MIR_ISSUERS_TIERS=press=events=1/day,press=events=2/day", "in one value"},
		{"claims of friends", "submission: friends", "", "not one of open, partners"},
		{"partners of nobody", "submission: partners", "", "set domain"},
		{"publish without a file", "", "MIR_PUBLISH=shop.example", "write DOMAIN=FILE"},
		{"log level", "log: {level: loud}", "", "not one of debug"},
		{"all at once", "network: x\nlisten: y\nlog: {format: z}", "", "log.format"},
		{"keys are fine", "publish: {shop.example: [" + key + "], b.example: mir.json}", "MIR_LOG_LEVEL=loud",
			"log.level"},
	} {
		t.Run(test.name, func(t *testing.T) {
			sources := node.Sources{File: writeFile(t, "c.yaml", test.yaml)}
			if test.env != "" {
				sources.Environ = []string{test.env}
			}
			_, err := node.Load(sources)
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("the error is %v, want %q", err, test.want)
			}
		})
	}
}

func TestEmptyFilesSetNothing(t *testing.T) {
	for _, text := range []string{"", "# only a comment\n", "tls:\n# all of it commented out\n", "listen:\n",
		"operator_listen: ~\n", "tls: null\n", "data_dir: ~\n", "data_dir:\n", "limits: {read_burst: null}\n"} {
		c, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", text)})
		if want := node.Default(); err != nil || c.DataDir != want.DataDir || c.Limits != want.Limits {
			t.Errorf("a file with %q: Load() = %v, want the defaults", text, err)
		}
	}
	if _, err := node.Load(node.Sources{File: filepath.Join(t.TempDir(), "none.yaml")}); err == nil {
		t.Error("a file that is not there was read")
	}
}

// TestExampleConfigurations loads the examples.
func TestExampleConfigurations(t *testing.T) {
	examples, err := filepath.Glob("../configs/*.yaml")
	if err != nil || len(examples) < 3 {
		t.Fatal(examples, err)
	}
	tiers := 0
	for _, path := range examples {
		c, err := node.Load(node.Sources{File: path})
		if needsSetup := filepath.Base(path) == "server.yaml"; (err != nil) != needsSetup {
			t.Error(path, err)
		}
		memberlist, authenticated := c.Gossip.Listen != "", c.Gossip.Keys != ""
		if want := filepath.Base(path) == "closed-network.yaml"; memberlist != want || authenticated != want {
			t.Errorf("%s has the memberlist settings %+v, want an address and a key = %t", path, c.Gossip, want)
		}
		tiers = max(tiers, len(c.Issuers.Tiers))
	}
	if tiers != 3 {
		t.Errorf("an example has %d tiers", tiers)
	}
}

func FuzzLoad(f *testing.F) {
	f.Add("listen: 127.0.0.1:1\npublish: {a.example: [b, c]}\n")
	f.Add("a: &x [*x]\n? [b]\n: c\n")
	path := filepath.Join(f.TempDir(), "c.yaml")
	f.Fuzz(func(t *testing.T, text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := node.Load(node.Sources{File: path})
		if err == nil {
			if again := c.Validate(); again != nil {
				t.Errorf("loaded, and not valid: %v", again)
			}
		}
	})
}

// TestFederationPageSettings loads the examples of docs/guides/join-a-federation.md.
func TestFederationPageSettings(t *testing.T) {
	page, err := os.ReadFile("../docs/guides/join-a-federation.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if len(examples) < 2 {
		t.Fatalf("%d examples on the page", len(examples))
	}
	for _, example := range examples {
		settings := example[1]
		if !strings.Contains(settings, "\ndomain:") { // an excerpt, indented below a list item
			settings = "domain: node.example\n" + strings.ReplaceAll("\n"+settings, "\n   ", "\n")
		}
		if _, err := node.Load(node.Sources{File: writeFile(t, "example.yaml", settings)}); err != nil {
			t.Errorf("%v\n%s", err, settings)
		}
	}
}

// A program cannot import the constants of a plan, so it writes their names and may mistype them.
func TestPlansThatAreSetInCodeAreChecked(t *testing.T) {
	for want, tiers := range map[string]node.Tiers{
		"":                            {"press": {{Use: "lookups", Count: 30, Per: "minute"}}, "unlimited": {}},
		`"lookup" is not one of`:      {"press": {{Use: "lookup", Count: 30, Per: "minute"}}},
		`"min" is not one of`:         {"press": {{Use: "lookups", Count: 30, Per: "min"}}},
		`issuers.tiers: press: "look`: {"press": {{Use: "lookups", Per: "minute"}}},
	} {
		c := node.Default()
		c.Issuers.Tiers = tiers
		if err := c.Validate(); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("Validate() with the plans %s = %v, want %q", tiers, err, want)
		}
	}
}
