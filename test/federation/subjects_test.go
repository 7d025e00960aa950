package federation_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// merchant is an editor who also has a shop, and runs every command in one folder.
type merchant struct {
	*editor
	domain string
}

func startMerchant(t *testing.T) *merchant {
	quick := []string{"--discovery-max-ttl=1s", "--discovery-default-ttl=1s", "--discovery-min-ttl=1s"}
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(int) []string { return quick }})
	m := &merchant{editor: &editor{desk: desk{w, t.TempDir()}}, domain: "herald.test"}
	m.setUp()
	m.write("secret.txt", strings.Repeat("the shop's own secret ", 2)+"\n")
	return m
}

// orders writes a list with some orders of each user, and returns its name.
func (m *merchant) orders(each int, users ...string) string {
	list := "user,type,time\n"
	for _, user := range users {
		for day := 1; day <= each; day++ {
			list += fmt.Sprintf("%s,transaction.completed,2026-01-%02dT10:11:12Z\n", user, day)
		}
	}
	name := fmt.Sprintf("%s-%d.csv", users[0], each)
	m.write(name, list)
	return name
}

// fails runs a command once, which must fail and print a match of the pattern.
func (m *merchant) fails(pattern string, args ...string) {
	m.t.Helper()
	if out, err := m.run(0, args...); err == nil || !regexp.MustCompile(pattern).MatchString(out) {
		m.t.Fatalf("mir %v = %v, want a failure with %q:\n%s", args, err, pattern, out)
	}
}

// publishKeys runs a command that prints the record of a key for events, and publishes that record.
func (m *merchant) publishKeys(args ...string) {
	m.t.Helper()
	out, _ := m.run(0, args...) // a repeated setup fails while a record is missing
	record := regexp.MustCompile(`(?m)^_mir-key\..*`).FindString(out)
	if record == "" {
		m.t.Fatalf("mir %v prints no record:\n%s", args, out)
	}
	m.dns("publish", m.domain, "--record", record)
	m.says(0, true, "published since", "issuer", "events", "show")
}

func (m *merchant) setUpShop() {
	m.t.Helper()
	m.publishKeys("issuer", "events", "setup", m.domain)
	m.do("is ready", "issuer", "events", "setup", m.domain)
}

func (m *merchant) subjectOf(user string) string {
	m.t.Helper()
	return m.do(`\b[0-9a-f]{64}\b`, "history", "--user", user, "--json")
}

func (m *merchant) wantSubject(user, want string) {
	m.t.Helper()
	if got := m.subjectOf(user); got != want {
		m.t.Errorf("the subject of %s is %s, want %s", user, got, want)
	}
}

func (m *merchant) move(flags ...string) {
	m.t.Helper()
	m.says(1, true, "moved ", slices.Concat(m.prepareMove(), flags)...)
}

// backUp returns a function that restores the first node to the present, beside its file of revocations.
func (m *merchant) backUp() (restore func()) {
	folder := m.t.TempDir()
	m.do("", "backup", folder)
	return func() {
		m.t.Helper()
		m.awaitAgreement()
		m.Must(m.Stop(0))
		m.do("restored", "restore", folder, "--config", m.Node(0).ConfigFile)
		m.restart(0)
	}
}

func TestAShopMovesWithItsSubjectsAndErasures(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		m.setUpShop()
		m.do("12 new", "events", "send", m.orders(12, "ben"))
		m.do("2 new", "events", "send", m.orders(2, "carl"))
		m.do("erased 2 private events", "erasure", "request", "--user", "carl")
		m.do("", "issuer", "events", "start", "--public")
		m.do("3 new", "events", "send", m.orders(3, "ann"))
		ben := m.subjectOf("ben")
		m.do("1 erased user", "issuer", "events", "export-secret", "exported.txt")
		m.do(ben, "subject", "--domain", m.domain, "--user", "ben", "--secret-file", "exported.txt")

		identity, err := os.ReadFile(filepath.Join(m.dir, ".mir", "issuer.json"))
		m.Must(err)
		m.write(".mir/before.json", string(identity))

		m.move()
		m.fails(".", "erasure", "request", "--user", "ann")
		m.fails("has the secret from which", "issuer", "events", "setup", m.domain, "--new-secret")
		m.fails("has the secret from which", "issuer", "events", "start", "--new-secret")

		// A server or a folder that still names the old home gets no false success.
		m.awaitAgreement()
		const atOldHome = "--identity=.mir/before.json"
		m.fails("nothing was signed: the issuer has moved", "events", "send", m.orders(1, "dora"), atOldHome)
		m.fails("nothing was set up: the issuer has moved", "issuer", "events", "setup", m.domain, atOldHome)
		m.fails("has erased what it can.*the issuer has moved", "erasure", "request", "--user", "ben", atOldHome)

		m.setUpShop()
		m.do("1 new", "events", "send", m.orders(1, "ben"))
		m.wantSubject("ben", ben)
		m.do("imported .*1 erased user", "issuer", "events", "import-secret", "exported.txt")

		m.do("It erased 3 claims", "erasure", "request", "--user", "ann")
		for node := range 2 {
			m.says(node, true, `"claims": ?\[\]`, "claim", "list", "--domain", m.domain, "--json")
		}
		out, _ := m.run(0, "events", "send", m.orders(2, "carl"), "--json") // the rows are checked below
		if refused := regexp.MustCompile(`"status": ?410`).FindAllString(out, -1); len(refused) != 2 {
			t.Errorf("the export of an erased customer got 410 for %d rows, want 2:\n%s", len(refused), out)
		}
	})
}

func TestAShopLeavesADeadHomeWithItsSecret(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		m.setUpShop()
		m.do("", "issuer", "events", "start", "--public")
		m.do("3 new", "events", "send", m.orders(3, "ann"))
		ann := m.subjectOf("ann")
		migrate := m.prepareMove()
		m.awaitAgreement()
		m.Must(m.Stop(0))
		m.says(1, true, "(?s)latest erasures.*were not saved.*moved ", migrate...)

		// The new home waits until it gets the folder's copy.
		m.publishKeys("issuer", "events", "start")
		m.fails("choose its subject secret", "erasure", "request", "--user", "ann")
		m.do("(?s)has imported.* with 0 erased users.*is ready", "issuer", "events", "setup", m.domain)
		m.wantSubject("ann", ann)
		m.fails("no key that may erase 3 public claims", "erasure", "request", "--user", "ann")
	})
}

func TestAShopWithoutEventsGetsANewSecretAfterAMove(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		m.move()
		m.setUpShop()
		m.do("1 new", "events", "send", m.orders(1, "ann"))

		// Neither a stop nor another domain asks for a choice.
		m.do("", "issuer", "events", "stop")
		m.setUpShop()
		m.do("1 new", "events", "send", m.orders(1, "ben"))
		m.domain = "courier.test"
		m.dns("publish", m.domain, "--record", m.do(`(?m)^_mir-verify.*`, "issuer", "verify-domain", m.domain))
		m.says(1, true, "verified", "issuer", "verify-domain", m.domain, "--check")
		m.publishKeys("issuer", "events", "start")
		m.do("1 new", "events", "send", m.orders(1, "carl"))
	})
}

func TestADomainThatHasSignedClaimsChoosesItsSecret(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		m.do("", "key", "new", "--out", "own.pem")
		m.dns("publish", m.domain, "--key", "own.pem")
		sign := []string{"claim", "sign", m.orders(1, "ann"), "--key", "own.pem", "--domain", m.domain}
		m.write("claim.json", m.do(`(?m)^\{.*`, append(sign, "--secret-file", "secret.txt")...))
		m.says(0, true, ".", "claim", "submit", "claim.json")

		m.publishKeys("issuer", "events", "setup", m.domain)
		m.fails("(?s)import-secret.*--new-secret", "issuer", "events", "setup", m.domain)
		m.fails("(?s)import-secret.*--new-secret", "events", "send", m.orders(2, "ann"), "--retry-for", "0")
		m.do("ALERT events.waiting", "watch", "--cursor", "0", "--type", "events.waiting", "--count", "1")
		m.fails("choose its subject secret", "erasure", "request", "--user", "ann")

		// A new secret can be replaced until it is used.
		m.do("is ready", "issuer", "events", "setup", m.domain, "--new-secret")
		m.do("had public claims before it chose", "erasure", "request", "--user", "ann")
		m.do("imported", "issuer", "events", "import-secret", "secret.txt")
		m.do("1 new", "events", "send", m.orders(2, "ann"))
		m.fails("no key that may erase 1 public claim", "erasure", "request", "--user", "ann")
	})
}

func TestASecretOutlastsARestore(t *testing.T) {
	for name, getSecret := range map[string]func(m *merchant) (restore func()){
		"first start": func(m *merchant) func() {
			restore := m.backUp()
			m.publishKeys("issuer", "events", "start", "--public")
			return restore
		},
		"change of domain": func(m *merchant) func() {
			m.publishKeys("issuer", "events", "start", "--public")
			restore := m.backUp()
			m.domain = "courier.test"
			m.verifyDomain(m.domain)
			m.publishKeys("issuer", "events", "start", "--public")
			return restore
		},
		"import": func(m *merchant) func() {
			m.publishKeys("issuer", "events", "start", "--public")
			restore := m.backUp()
			m.do("imported", "issuer", "events", "import-secret", "secret.txt")
			return restore
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				m := startMerchant(t)
				m.do("", "issuer", "api-key", "new", "--label", "all", "--scope", "manage,events,history", "--out", "all.key")
				m.do("", "issuer", "api-key", "use", "all.key")
				restore := getSecret(m)
				list := m.orders(2, "ann", "ben", "carl")
				m.do("6 new", "events", "send", list)
				m.do("It erased 2 claims", "erasure", "request", "--user", "carl")
				ann := m.subjectOf("ann")

				restore()
				m.publishKeys("issuer", "events", "start", "--public")
				m.wantSubject("ann", ann)
				m.says(0, true, `\b0 new`, "events", "send", m.orders(2, "ann", "ben"))
				m.do("1 erased user", "issuer", "events", "export-secret", "exported.txt")
				out, _ := m.run(0, "events", "send", m.orders(2, "carl"), "--json") // the rows are checked below
				if refused := regexp.MustCompile(`"status": ?410`).FindAllString(out, -1); len(refused) != 2 {
					t.Errorf("the export of an erased customer got 410 for %d rows, want 2:\n%s", len(refused), out)
				}
			})
		})
	}
}
