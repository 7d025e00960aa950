package federation_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// Up to their first check, these tests use only commands that a419a0c0 has too. With TEST_PROGRAM set
// to that release, they fail on what a reader is shown.

// editor works at herald.test, whose home is the first node. The third node joins later.
type editor struct {
	desk
	issuer, key string // the ID, and the fingerprint of the first key
}

const (
	lateNode = 2
	firstKey = ".mir/issuer-key.pem"
)

// startEditor starts the first two nodes, and sets the newsroom up.
func startEditor(t *testing.T) *editor {
	w := startWorld(t, cluster.Options{Nodes: 3, Idle: []int{lateNode}, Flags: func(i int) []string {
		return []string{
			"--discovery-max-ttl=1s", "--discovery-default-ttl=1s", "--discovery-min-ttl=1s", "--origin-start-alone",
			"--peers-domains=" + []string{"node2.test", "node1.test", "node2.test"}[i], "--peers-admission=transitive",
		}
	}})
	e := &editor{desk: desk{w, t.TempDir()}}
	e.setUp()
	return e
}

// setUp has the newsroom verify its domain, anchor its key and deny the file "fake".
func (e *editor) setUp() {
	e.issuer = e.do(`issuer_\w+`, "admin", "issuer", "new", "The Herald", "--api-key-file", "api.key")
	e.key = e.do(`[0-9a-f]{64}`, "issuer", "new", "--issuer", e.issuer, "--api-key-file", "api.key")
	e.verifyDomain("herald.test")
	e.sign("NOT_ISSUED_BY", "fake")
	e.reads(1, true, denies+`.*own domain.*`+isProved, "fake", "--prove")
	e.reads(1, true, denies+`.*own domain`, "fake")
}

// do runs a command once at the home, and returns the match of a pattern in its output.
func (e *editor) do(pattern string, args ...string) string {
	e.t.Helper()
	out, err := e.run(0, args...)
	match := regexp.MustCompile(pattern).FindString(out)
	if err != nil || match == "" && pattern != "" {
		e.t.Fatalf("mir %v = %v, want %q:\n%s", args, err, pattern, out)
	}
	return match
}

func (e *editor) dns(args ...string) {
	e.t.Helper()
	e.do("", append([]string{"cluster"}, append(args, "--dir", e.State().Dir)...)...)
}

func (e *editor) sign(kind, file string) string {
	e.t.Helper()
	return e.do(`assertion_\w+`, "assert", "--hash", hashOfText(file), "--type", kind)
}

func (e *editor) verifyDomain(domain string, flags ...string) {
	e.t.Helper()
	record := e.do(`(?m)^_mir-verify.*`, "issuer", "verify-domain", domain)
	e.dns("publish", domain, "--record", record, "--key", firstKey)
	e.do("verified", append([]string{"issuer", "verify-domain", domain, "--check"}, flags...)...)
	e.says(0, true, "its own domain", "issuer", "key", "list")
}

// reads waits until a node's answer about a file matches a pattern, and returns the whole answer.
func (e *editor) reads(node int, succeeds bool, pattern, file string, flags ...string) string {
	e.t.Helper()
	args := append([]string{"lookup", hashOfText(file), "--node", e.Node(node).URL}, flags...)
	return e.says(node, succeeds, `(?s).*`+pattern+`.*`, args...)
}

func TestStatementsOutlastTheirKey(t *testing.T) { bubble.Test(t, testStatementsOutlastTheirKey) }

func testStatementsOutlastTheirKey(t *testing.T) {
	e := startEditor(t)
	e.do("", "assertion", "revoke", e.sign("ISSUED_BY", "mistake"))
	second := e.do(`fingerprint  \w+`, "issuer", "key", "new", "--out", "second.pem")
	second = strings.Fields(second)[1]
	e.dns("publish", "herald.test", "--key", "second.pem")
	e.do("", "issuer", "key", "revoke", e.key)
	e.dns("unpublish", "herald.test", "--key", firstKey)
	e.reads(1, true, denies+`.*`+isProved, "fake", "--prove", "--domain", "herald.test")
	e.awaitAlert(client.FeedKeyVouched, e.key+", by the key "+second)

	// The second key is stolen, and revoked before it has a successor.
	e.sign("NOT_ISSUED_BY", "second fake")
	next := time.Now().Truncate(time.Second).Add(time.Second) // the commands take whole seconds
	e.Await("the next second", func(context.Context) error {
		if time.Now().Before(next) {
			return errors.New("it has not begun")
		}
		return nil
	})
	stolen := next.UTC().Format(time.RFC3339)
	e.sign("ISSUED_BY", "forged")
	e.dns("unpublish", "herald.test", "--key", "second.pem")
	e.Must(os.Remove(filepath.Join(e.dir, "second.pem")))
	advice := e.do(`issuer key vouch .*`, "issuer", "key", "revoke", second, "--compromised-at", stolen)
	e.do("", "issuer", "key", "new", "--out", "third.pem")
	e.dns("publish", "herald.test", "--key", "third.pem")
	e.do("vouched for", strings.Fields(advice)...)

	e.restart(lateNode)
	for _, file := range []string{"fake", "second fake"} {
		e.reads(lateNode, true, denies+`.*endorsed by`, file)
		e.reads(lateNode, true, denies+`.*`+isProved, file, "--prove")
	}
	e.reads(lateNode, true, `herald.test [^\n]*withdr.*`+isProved, "mistake", "--prove")
	e.reads(lateNode, true, `a key that herald.test has not confirmed`, "forged")
	e.reads(lateNode, false, `a key that herald.test has not confirmed.*NOT PROVED`, "forged", "--prove")

	e.do("", "key", "compromised", "herald.test", "--stolen", second, "--since", stolen, "--key", "third.pem")
	e.reads(lateNode, true, `"keyStolen": ?true`, "forged", "--json")
	e.says(1, true, ".", "proof", hashOfText("fake"), "--out", "proof.html")
	e.do("The domain herald.test vouches for the key", "assertion", "verify", "proof.html")
}

func TestRevokingAStrangeKeyDoesNotVouchForIt(t *testing.T) {
	bubble.Test(t, testRevokingAStrangeKeyDoesNotVouchForIt)
}

func testRevokingAStrangeKeyDoesNotVouchForIt(t *testing.T) {
	e := startEditor(t)
	operator := &editor{desk: desk{e.world, t.TempDir()}}
	added := operator.do(`[0-9a-f]{64}`, "issuer", "new", "--issuer", e.issuer, "--api-key-file", filepath.Join(e.dir, "api.key"))
	operator.sign("ISSUED_BY", "forged")
	e.do("cannot tell that the key was yours", "issuer", "key", "revoke", added)
	e.reads(0, true, `a key that herald.test has not confirmed`, "forged")
}

func TestStatementsFollowASignedChangeOfDomain(t *testing.T) {
	bubble.Test(t, testStatementsFollowASignedChangeOfDomain)
}

func testStatementsFollowASignedChangeOfDomain(t *testing.T) {
	e := startEditor(t)
	before, err := e.Client(1).Issuer(t.Context(), e.issuer)
	e.Must(err)
	e.verifyDomain("courier.test")
	e.restart(lateNode)
	const moved = denies + `.*since moved to courier.test`
	for _, node := range []int{1, lateNode} {
		for _, domain := range []string{"courier.test", "www.courier.test", "herald.test"} {
			e.reads(node, true, moved+`.*`+isProved, "fake", "--prove", "--domain", domain)
			e.reads(node, true, moved, "fake", "--domain", domain)
		}
	}
	e.awaitInherited("courier.test", before.Issuer.Verification.Since)
	e.says(1, true, ".", "proof", hashOfText("fake"), "--out", "proof.html")
	e.do("The domain herald.test vouches for the key", "assertion", "verify", "proof.html")

	e.sign("NOT_ISSUED_BY", "later fake")
	e.reads(1, true, `courier.test says.*`+isProved, "later fake", "--prove", "--domain", "courier.test")
	e.reads(1, false, isProved+`nothing is on record from the issuers that herald.test names today`, "later fake", "--prove", "--domain", "herald.test")
	e.awaitAlert(client.FeedDomainChanged, "from herald.test to courier.test, by the key "+e.key)

	e.openNewsdesk("The Tribune", "tribune.test")
	e.verifyDomain("tribvne.test")
	e.reads(1, true, denies+`.*since moved to tribvne.test`, "fake", "--domain", "tribvne.test")
	e.awaitInherited("tribvne.test", time.Time{})
}

// awaitAlert waits until the second node, which is not the home, has an alert, and then reads it at the home.
func (e *editor) awaitAlert(kind, text string) {
	e.t.Helper()
	e.Await("the alert "+kind, func(ctx context.Context) error {
		page, err := e.Client(1).IssuerAlerts(ctx, e.issuer, "0")
		if err == nil && !slices.ContainsFunc(page.Events, func(event client.FeedEvent) bool { return event.Type == kind }) {
			return fmt.Errorf("the alerts are %s", asJSON(page))
		}
		return err
	})
	e.do("ALERT "+kind+"  "+text, "watch", "--cursor", "0", "--type", kind, "--count", "1")
}

func TestStatementsOutlastTheirFormerDomain(t *testing.T) {
	bubble.Test(t, testStatementsOutlastTheirFormerDomain)
}

func testStatementsOutlastTheirFormerDomain(t *testing.T) {
	e := startEditor(t)
	e.openNewsdesk("The Herald", "heraid.test")
	e.verifyDomain("courier.test")
	e.reads(1, true, denies+`.*since moved to courier.test`, "fake")
	e.expire("herald.test")
	e.restart(lateNode)
	const adopted = `courier.test says[^\n]* not theirs.*`
	for _, flags := range [][]string{nil, {"--domain", "courier.test"}} {
		e.reads(lateNode, true, adopted, "fake", flags...)
		flags = append(flags, "--prove")
		e.reads(lateNode, true, adopted+isProved, "fake", flags...)
		out := e.reads(1, true, adopted+isProved+`.*the issuer held herald.test`, "fake", flags...)
		if strings.Contains(out, "verified earlier") {
			t.Errorf("mir lookup %v calls the younger namesake older:\n%s", flags, out)
		}
	}
}

// moveToSecondNode follows the guide to moving an issuer. Later commands must name that node.
func (e *editor) moveToSecondNode() {
	e.t.Helper()
	e.says(1, true, ".", e.prepareMove()...)
}

// prepareMove publishes the TXT record for the second node, and returns the command that completes the move.
func (e *editor) prepareMove() []string {
	e.t.Helper()
	to := e.says(1, true, `issuer_\w+`, "admin", "issuer", "new", "The Herald", "--api-key-file", "new.key")
	migrate := []string{"issuer", "migrate", "--to", to, "--node", e.Node(1).URL, "--api-key-file", "new.key"}
	e.dns("publish", "herald.test", "--record", e.says(1, false, `(?m)^_mir-verify.*`, migrate...))
	return migrate
}

func TestALateNodeAcceptsAMoveByAReplacedKey(t *testing.T) {
	bubble.Test(t, testALateNodeAcceptsAMoveByAReplacedKey)
}

func testALateNodeAcceptsAMoveByAReplacedKey(t *testing.T) {
	e := startEditor(t)
	e.moveToSecondNode()
	e.says(1, true, ".", "issuer", "key", "new", "--out", "second.pem")
	e.dns("publish", "herald.test", "--key", "second.pem")
	e.says(1, true, "vouched", "issuer", "key", "revoke", e.key)
	e.dns("unpublish", "herald.test", "--key", firstKey)
	e.restart(lateNode)
	e.reads(lateNode, true, `"movedTo"`, "fake", "--json")
	e.reads(lateNode, true, denies, "fake", "--domain", "herald.test")
	e.reads(lateNode, true, denies+`.*`+isProved, "fake", "--prove", "--domain", "herald.test")
}

func TestATheftOutlastsASecondMove(t *testing.T) { bubble.Test(t, testATheftOutlastsASecondMove) }

func testATheftOutlastsASecondMove(t *testing.T) {
	e := startEditor(t)
	e.moveToSecondNode()
	e.says(1, true, ".", "issuer", "key", "new", "--out", "second.pem")
	e.dns("publish", "herald.test", "--key", "second.pem")
	e.says(1, true, "verified", "issuer", "verify-domain", "herald.test", "--check")

	// This request has no signature, so only the home records the theft.
	middle, err := e.Client(1).Issuer(t.Context(), e.issuer)
	e.Must(err)
	apiKey, err := os.ReadFile(filepath.Join(e.dir, "new.key"))
	e.Must(err)
	home, err := client.New(e.Node(1).URL, client.Options{APIKey: strings.TrimSpace(string(apiKey)), Patience: client.NoRetries})
	e.Must(err)
	_, err = home.RevokeKey(t.Context(), middle.Issuer.Party(), e.key, time.Now().Add(-time.Hour))
	e.Must(err)
	e.reads(0, true, `"keyCompromisedAt"`, "fake", "--json")

	to := e.do(`issuer_\w+`, "admin", "issuer", "new", "The Herald", "--api-key-file", "third.key")
	migrate := []string{"issuer", "migrate", "--to", to, "--node", e.Node(0).URL, "--api-key-file", "third.key"}
	advice := e.says(0, false, `issuer key revoke .*`, migrate...)
	e.says(0, true, "revoked", strings.Fields(advice)...)
	e.dns("publish", "herald.test", "--record", e.says(0, false, `(?m)^_mir-verify.*`, migrate...))
	e.says(0, true, ".", migrate...)
	if out := e.reads(0, true, to, "fake", "--json"); !strings.Contains(out, `"keyCompromisedAt"`) {
		t.Errorf("after the second move, the first statement is %s, want keyCompromisedAt", out)
	}
}

// awaitInherited waits until the second node shows the newsroom with a domain and an inherited age.
func (e *editor) awaitInherited(domain string, want time.Time) {
	e.t.Helper()
	e.Await("the age of "+domain, func(ctx context.Context) error {
		record, err := e.Client(1).Issuer(ctx, e.issuer)
		if err != nil {
			return err
		}
		if v := record.Issuer.Verification; v == nil || v.Domain != domain || !v.InheritedSince.Equal(want) {
			return fmt.Errorf("the verification is %s, want the inherited age %v", asJSON(v), want)
		}
		return nil
	})
}

func TestAHomeCannotMoveStatementsToItsDomain(t *testing.T) {
	bubble.Test(t, testAHomeCannotMoveStatementsToItsDomain)
}

func testAHomeCannotMoveStatementsToItsDomain(t *testing.T) {
	e := startEditor(t)
	operator := &editor{desk: desk{e.world, t.TempDir()}}
	operator.do("", "issuer", "new", "--issuer", e.issuer, "--api-key-file", filepath.Join(e.dir, "api.key"))
	e.dns("publish", "evil.test", "--key", firstKey) // anybody can copy a public key
	operator.verifyDomain("evil.test")
	e.awaitInherited("evil.test", time.Time{})
	for _, flags := range [][]string{nil, {"--prove"}, {"--prove", "--domain", "herald.test"}} {
		if out := e.reads(1, true, denies, "fake", flags...); strings.Contains(out, "moved to") {
			t.Fatalf("mir lookup %v says that the newsroom has moved:\n%s", flags, out)
		}
	}
	e.reads(1, false, `NOT PROVED.*had the domain herald.test`, "fake", "--prove", "--domain", "evil.test")

	// The newsroom signs its way back, which must not adopt what the home has signed meanwhile.
	operator.sign("ISSUED_BY", "forged")
	e.verifyDomain("herald.test")
	e.reads(0, true, denies, "fake", "--domain", "herald.test")
	e.reads(0, false, `no statement`, "forged", "--domain", "herald.test")
}

func TestAClosedHomesDenialIsNotCalledNothing(t *testing.T) {
	bubble.Test(t, testAClosedHomesDenialIsNotCalledNothing)
}

func testAClosedHomesDenialIsNotCalledNothing(t *testing.T) {
	e := startEditor(t)
	last := e.claims(1)[0] // the home closes before its mirror has an index with this entry
	e.submit(0, last)
	e.says(1, true, ".", "claim", "get", last.ID())
	e.Must(e.Stop(0), e.Stop(1), e.SetFlags(1, "--peers-domains=node3.test", "--origin-start-alone"))
	e.Must(cluster.UpdatePublished(e.State().Dir, func(p *cluster.Published) error {
		delete(p.Domains, e.Node(0).Domain)
		return nil
	}))
	e.restart(1)
	e.restart(lateNode)
	e.reads(1, false, isProved+`nothing is on record`, "another file", "--prove")
	const unproved = `UNPROVED[^\n]*herald.test says that this file is not theirs.*NOT PROVED`
	e.reads(1, false, unproved, "fake", "--prove")
	e.reads(1, false, unproved, "fake", "--prove", "--domain", "herald.test")
	e.Await("the late node has caught up, apart from the closed log", func(ctx context.Context) error {
		details, err := e.Client(lateNode).Coverage(ctx)
		if err != nil {
			return err
		}
		logs := details.Logs
		if len(logs) != 3 || logs[1].State != client.CoverageCurrent || !logs[0].Counts {
			return fmt.Errorf("the coverage is %s, want the closed log to count", asJSON(details))
		}
		return nil
	})
	e.reads(lateNode, false, `lacks some records`, "fake")

	e.moveToSecondNode()
	e.says(1, true, ".", "assert", "--hash", hashOfText("later fake"), "--type", "NOT_ISSUED_BY")
	for _, file := range []string{"fake", "later fake"} {
		e.reads(1, true, denies+`.*`+isProved+`.*up to the move`, file, "--prove")
	}
}

func TestARemovedKeyIsNamedAsTheCause(t *testing.T) { bubble.Test(t, testARemovedKeyIsNamedAsTheCause) }

func testARemovedKeyIsNamedAsTheCause(t *testing.T) {
	quick := []string{"--discovery-max-ttl=1s", "--discovery-default-ttl=1s", "--discovery-min-ttl=1s"}
	d := desk{startWorld(t, cluster.Options{Flags: func(int) []string { return quick }}), t.TempDir()}
	claim := d.claims(1)[0]
	d.submit(0, claim)
	d.write("claim.json", string(claim.Raw()))
	d.Must(cluster.UpdatePublished(d.State().Dir, func(p *cluster.Published) error {
		p.Domain(claim.Host()).Keys = nil
		return nil
	}))
	d.newSigner(claim.Host())
	d.says(0, false, `(?s)no longer publishes the key.*publish that key again`, "proof", claim.ID(), "--out", "-")
	d.says(0, false, `(?s)KEY_NOT_FOUND.*publish that key again.*mir claim get`, "claim", "verify", "claim.json")
}
