package federation_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/stage/demopictures"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// These tests do what the owner of a domain does after an intrusion or a theft, with commands alone.

// letKeysAge waits until the keys that nodes have seen are older than any that follows. Sightings that
// are only a moment apart count as one look-up.
func (w *world) letKeysAge() {
	w.t.Helper()
	aged := time.Now().Add(2 * time.Second)
	w.Await("the keys have aged", func(context.Context) error {
		if time.Now().Before(aged) {
			return errors.New("they were seen a moment ago")
		}
		return nil
	})
}

// followAlert runs the command in the alert about an unknown key, which must print a match of the
// pattern. It returns the arguments of the command that this suggests in turn.
func (e *editor) followAlert(pattern string) []string {
	e.t.Helper()
	first := e.says(0, true, `key compromised herald.test --stolen \w+`, "watch", "attention")
	e.do(first, "watch", "--alerts", "--cursor", "0", "--type", client.FeedKey, "--count", "1")
	e.says(0, false, pattern, strings.Fields(first)...)
	return strings.Fields(e.says(0, false, `key compromised .* --since .*`, strings.Fields(first)...))
}

func TestTheAlertLeadsToDisowningAKeyOnTheWebsite(t *testing.T) {
	bubble.Test(t, testTheAlertLeadsToDisowningAKeyOnTheWebsite)
}

func testTheAlertLeadsToDisowningAKeyOnTheWebsite(t *testing.T) {
	e := startEditor(t)
	e.letKeysAge()
	stray := e.do(`[0-9a-f]{64}`, "key", "new", "--out", "stray.pem")
	e.dns("publish", "herald.test", "--key", "stray.pem", "--channel", "well-known")
	e.write("disputes.csv",
		"type,subject,timestamp\nmir.transaction.disputed,"+hashOfText("ann")+",2026-12-11T10:00:00Z\n")
	e.write("claim.json", e.do(`\{.*\}`, "claim", "sign", "disputes.csv",
		"--key", "stray.pem", "--domain", "herald.test"))
	e.says(1, true, ".", "claim", "submit", "claim.json")
	e.do(`(?s)warn  the key `+stray+` [^\n]*\s+fix: if the key is yours.*not yours, remove it.*mir key compromised herald.test`,
		"domain", "check", "herald.test")

	report := e.followAlert(`(?s)still published on your website.*1 claim and 0 assertions.*transaction.disputed`)
	e.says(0, false, "(?s)still publishes this key.*cannot withdraw it.*not sent.*--yes", report...)
	e.do("does not count yet", append(report, "--yes")...)
	e.dns("unpublish", "herald.test", "--key", "stray.pem")
	for node := range 2 {
		e.says(node, true, "The report counts", "domain", "check", "herald.test")
		e.says(node, true, client.FlagLoggedAfterKeyEnded, "claim", "list", "--domain", "herald.test", "--json")
	}
	e.says(0, true, "Nothing needs your attention", "watch", "attention")
}

func TestTheAlertLeadsToDisowningAKeyInDNS(t *testing.T) {
	bubble.Test(t, func(t *testing.T) { takeBackDNS(t, false) })
}

func TestTheAlertOutlastsALostVerification(t *testing.T) {
	bubble.Test(t, func(t *testing.T) { takeBackDNS(t, true) })
}

// takeBackDNS has an intruder replace the domain's records for a while. If lapses is set, the home ends
// the owner's verification before the intruder's key appears.
func takeBackDNS(t *testing.T, lapses bool) {
	e := startEditor(t)
	e.letKeysAge()
	token := e.do(`(?m)^_mir-verify.*`, "issuer", "verify-domain", "herald.test")
	e.expire("herald.test")
	e.dns("publish", "herald.test", "--txt", "herald.test=taken")
	if lapses {
		e.says(0, false, "is not verified", "admin", "issuer", "recheck", e.issuer)
		e.says(0, true, client.AttentionDomainLost, "watch", "attention")
	}

	intruder := &editor{desk: desk{e.world, t.TempDir()}}
	id := intruder.do(`issuer_\w+`, "admin", "issuer", "new", "Intruder", "--api-key-file", "api.key")
	intruder.do("", "issuer", "new", "--issuer", id, "--api-key-file", "api.key")
	intruder.verifyDomain("herald.test")
	forged := intruder.sign("ISSUED_BY", "forged")
	e.reads(1, true, `herald.test says this file is theirs.*own domain`, "forged")
	e.says(1, true, ".", "proof", forged, "--out", "before.html")

	e.expire("herald.test")
	e.dns("publish", "herald.test", "--record", token, "--key", firstKey)
	e.says(0, true, "verified", "issuer", "verify-domain", "herald.test", "--check")
	e.do("is reported", e.followAlert(`(?s)does not find the key.*0 claims and 1 assertion.*ISSUED_BY`)...)
	for node := range 2 {
		e.says(node, true, "The report counts", "domain", "check", "herald.test")
		e.reads(node, true, `"keyStolen": ?true`, "forged", "--json")
	}
	e.says(1, true, "The node now says that the domain has reported", "assertion", "verify", "before.html")
	e.says(0, false, "is not verified", "admin", "issuer", "recheck", id)
	e.do("", "proof", forged, "--out", "after.html")
	e.do("the signer's domain at the time has reported", "assertion", "verify", "after.html")
}

func TestAKeyCanBeReportedWhileTheVerificationIsPaused(t *testing.T) {
	bubble.Test(t, testAKeyCanBeReportedWhileTheVerificationIsPaused)
}

func testAKeyCanBeReportedWhileTheVerificationIsPaused(t *testing.T) {
	e := startEditor(t)
	e.letKeysAge()
	token := e.do(`(?m)^_mir-verify.*`, "issuer", "verify-domain", "herald.test")
	e.write("sales.csv",
		"type,subject,timestamp\nmir.transaction.completed,"+hashOfText("ann")+",2026-12-11T10:00:00Z\n")
	stray := e.do(`[0-9a-f]{64}`, "key", "new", "--out", "stray.pem")
	e.dns("publish", "herald.test", "--key", "stray.pem")
	e.write("claim.json", e.do(`\{.*\}`, "claim", "sign", "sales.csv", "--key", "stray.pem", "--domain", "herald.test"))
	e.says(0, true, ".", "claim", "submit", "claim.json")
	e.says(0, true, stray, "watch", "attention")
	e.expire("herald.test")
	e.dns("publish", "herald.test", "--key", firstKey)
	e.says(0, false, "is not verified", "admin", "issuer", "recheck", e.issuer)
	e.says(0, true, client.AttentionDomainLost, "watch", "attention")
	e.do(stray, "watch", "attention")

	e.dns("publish", "herald.test", "--record", token)
	e.says(0, false, "--key "+firstKey, "key", "compromised", "herald.test", "--stolen", stray, "--since", "2020-01-01")
	resume := e.do(`issuer verify-domain .*`, e.followAlert("does not find the key")...)
	e.says(0, true, "verified", strings.Fields(resume)...)
	e.says(0, true, "Nothing needs your attention", "watch", "attention")

	e.Must(e.Stop(1))
	out, err := e.run(1, "key", "compromised", "herald.test", "--stolen", stray)
	if err == nil || strings.Contains(out, "--since") {
		t.Errorf("asking a stopped node = %v, want an error about the connection:\n%s", err, out)
	}
}

func TestALaterDateOfATheftLeadsToVouching(t *testing.T) {
	bubble.Test(t, testALaterDateOfATheftLeadsToVouching)
}

func testALaterDateOfATheftLeadsToVouching(t *testing.T) {
	e := startEditor(t)
	e.letKeysAge()
	since := time.Now().UTC().Format(time.RFC3339)
	report := []string{"key", "compromised", "herald.test", "--stolen", e.key, "--since", since, "--key", "second.pem"}
	e.replaceKey(firstKey, "second.pem", "--compromised-at", "2020-01-01")
	e.letKeysAge()
	advice := e.do(`counts from `+since+` for the statements of `+e.issuer+`.*\s.*only until 2020.*`, report...)
	_, vouch, _ := strings.Cut(advice, "run: mir ")
	e.do("vouched for until", strings.Fields(vouch)...)
	e.reads(1, true, denies+`.*`+isProved, "fake", "--prove")
	if got := e.do(`(?s).+`, report...); strings.Contains(got, "mir issuer key vouch") {
		t.Errorf("the repeated notice printed %q, want no advice to vouch again", got)
	}
}

// replaceKey publishes a new key in place of the present one, which it revokes with some flags. It
// returns what the revocation has printed.
func (e *editor) replaceKey(oldFile, newFile string, flags ...string) string {
	e.t.Helper()
	old := e.key
	e.key = strings.Fields(e.do(`fingerprint  \w+`, "issuer", "key", "new", "--out", newFile))[1]
	e.dns("publish", "herald.test", "--key", newFile)
	e.do("verified", "issuer", "verify-domain", "herald.test", "--check")
	e.says(0, true, e.key+`.*own domain`, "issuer", "key", "list")
	output := e.do(`(?s).+`, append([]string{"issuer", "key", "revoke", old}, flags...)...)
	e.dns("unpublish", "herald.test", "--key", oldFile)
	return output
}

func TestASavedProofOutlastsItsKey(t *testing.T) { bubble.Test(t, testASavedProofOutlastsItsKey) }

func testASavedProofOutlastsItsKey(t *testing.T) {
	e := startEditor(t)
	id := e.sign("ISSUED_BY", "photo")
	e.says(1, true, ".", "proof", id, "--out", "proof.html")
	const vouches = "The domain herald.test vouches for the key"
	e.replaceKey(firstKey, "second.pem")
	e.says(1, true, vouches, "assertion", "verify", "proof.html")
	e.replaceKey("second.pem", "third.pem")
	e.says(1, true, vouches, "assertion", "verify", "proof.html")
	e.do("", "assertion", "revoke", id)
	e.says(1, true, `(?s)REVOKED.*`+vouches, "assertion", "verify", "proof.html")
}

func TestOneCommandDeclaresATheft(t *testing.T) { bubble.Test(t, testOneCommandDeclaresATheft) }

func testOneCommandDeclaresATheft(t *testing.T) {
	e := startEditor(t)
	stolen := e.key
	since := time.Now().UTC().Format(time.RFC3339)
	e.sign("ISSUED_BY", "forged")
	e.write("sales.csv",
		"type,subject,timestamp\nmir.transaction.completed,"+hashOfText("ann")+",2026-12-11T10:00:00Z\n")
	e.write("claim.json", e.do(`\{.*\}`, "claim", "sign", "sales.csv", "--key", firstKey, "--domain", "herald.test"))
	claim := e.do(`claim_\w+`, "claim", "submit", "claim.json")
	const declared = "has declared the theft in the name of herald.test"
	got := e.replaceKey(firstKey, "second.pem", "--compromised-at", since)
	for _, want := range []string{
		declared, "If your domain still publishes the stolen key, remove it now", "still counts 1 claim", claim,
	} {
		if !strings.Contains(got, want) {
			t.Fatalf("the revocation printed %q, want %q", got, want)
		}
	}
	e.reads(1, true, `"keyStolen": ?true`, "forged", "--json")
	e.do("vouched for", "issuer", "key", "vouch", stolen, "--until", since)
	report := []string{"key", "compromised", "herald.test", "--stolen", stolen, "--since", since, "--key", "second.pem"}
	e.do(`(?s)counts from `+since+` for the statements of `+e.issuer+`.*`+claim+`.*mir key link`, report...)
	e.do("", "key", "link", "herald.test", "--previous", firstKey, "--key", "second.pem")
	e.do(`The report counts\. Nothing that the key has signed since `+since, report...)
	e.says(1, true, client.FlagLoggedAfterKeyEnded, "claim", "list", "--domain", "herald.test", "--json")

	// The home raises an alert wherever a record was sent.
	e.says(1, true, "permanently revoked", "key", "revoke", "herald.test", "--key", firstKey)
	for kind, text := range map[string]string{
		client.FeedDomainKeyReported: stolen + ", since " + since + ", by the key " + e.key,
		client.FeedDomainKeyRevoked:  stolen,
	} {
		e.do("ALERT "+kind+"  herald.test "+text, "watch", "--cursor", "0", "--type", kind, "--count", "1")
	}

	e.do("", "issuer", "key", "new", "--out", "unpublished.pem")
	e.do(`(?s)not declared the theft yet, because [^A-Z].*mir key compromised herald.test --stolen `+e.key,
		"issuer", "key", "revoke", e.key, "--compromised-at", since)
}

func TestAReplacedStatementGetsItsStolenCodesBack(t *testing.T) {
	bubble.Test(t, testAReplacedStatementGetsItsStolenCodesBack)
}

func testAReplacedStatementGetsItsStolenCodesBack(t *testing.T) {
	e := startEditor(t)
	since := time.Now().UTC().Format(time.RFC3339)
	fake, forwarded := demopictures.Fake()
	photo, _ := demopictures.Photo()
	e.write("fake.jpg", string(fake))
	e.write("forwarded.jpg", string(forwarded))
	e.write("photo.jpg", string(photo))
	denial := e.do(`assertion_\w+`, "assert", "fake.jpg", "--type", "NOT_ISSUED_BY", "--detail-code")
	claim := e.do(`assertion_\w+`, "assert", "photo.jpg", "--type", "ISSUED_BY")
	e.replaceKey(firstKey, "second.pem", "--compromised-at", since)

	e.do("will not find copies.*mir assertion match FILE", "assertion", "supersede", claim)
	e.do("", "assertion", "supersede", denial, "fake.jpg")
	// The exit code is 1, because no statement is about the exact file.
	e.says(1, false, "This looks like a picture that herald.test says is not theirs", "lookup", "forwarded.jpg")
}

func TestStatusNamesALogThatAnotherKeyBegan(t *testing.T) {
	bubble.Test(t, testStatusNamesALogThatAnotherKeyBegan)
}

func testStatusNamesALogThatAnotherKeyBegan(t *testing.T) {
	quick := []string{"--discovery-max-ttl=1s", "--discovery-default-ttl=1s", "--discovery-min-ttl=1s"}
	d := desk{startWorld(t, cluster.Options{Nodes: 3, Flags: func(int) []string { return quick }}), t.TempDir()}
	node, claims := d.Node(0), d.claims(4)
	own, err := pemfile.ReadPrivateKey(node.KeyFile)
	d.Must(err)
	shop := signer{domain: node.Domain, key: own}
	claims[0] = d.claimOf(shop) // peers observe only the keys of domains that have signed something
	d.submit(0, claims[0])
	d.awaitClaims([]int{1, 2}, claims[0])
	d.awaitObserved(shop, false, time.Now)
	d.letKeysAge()

	keyFile, err := os.ReadFile(node.KeyFile)
	d.loseKey(0)
	d.Must(err, os.Rename(node.DataDir, node.DataDir+".real"))
	d.nextLog(0, 2, "--origin-signed-file="+t.TempDir()+"/signed")
	d.submit(0, claims[1])
	d.awaitClaims([]int{1, 2}, claims[1])

	strayKey := d.loseKey(0)
	d.Must(os.RemoveAll(node.DataDir), os.Rename(node.DataDir+".real", node.DataDir))
	d.Must(os.WriteFile(node.KeyFile, keyFile, 0o600))
	d.Publish(node.Domain, own.Public().(ed25519.PublicKey))
	d.nextLog(0, 1)
	stray := protocol.Fingerprint(strayKey.Public().(ed25519.PublicKey))
	d.says(0, true, `another key has begun the log .* in this node's name \[later-log\]\s.*`+stray+`.*next free epoch is 3`, "status")
	for i := range 2 {
		// The output may quote peers, which expect this node's cosignatures under the later log's name.
		out, err := d.run(i, "key", "compromised", node.Domain, "--stolen", stray, "--since", "2020-01-01",
			"--key", node.KeyFile)
		if err != nil {
			t.Fatalf("the report at node %d = %v, want success:\n%s", i, err, out)
		}
		d.says(i, true, "The report counts", "domain", "check", node.Domain)
	}
	d.submit(0, claims[2])

	d.Must(d.Stop(0), os.Rename(node.DataDir+".signed", node.DataDir+".renamed"))
	d.nextLog(0, 3)
	d.submit(0, claims[3])
	d.awaitClaims([]int{0, 1, 2}, claims...)
	d.says(0, true, `coverage +current`, "status", "--verbose") // peers may still list their complaints about log 2
	for i := range 3 {
		d.says(i, true, "The report counts", "domain", "check", node.Domain)
	}
}

func TestRevokingAStrangeKeyLeavesVouchingToTheOwner(t *testing.T) {
	bubble.Test(t, testRevokingAStrangeKeyLeavesVouchingToTheOwner)
}

func testRevokingAStrangeKeyLeavesVouchingToTheOwner(t *testing.T) {
	e := startEditor(t)
	operator := &editor{desk: desk{e.world, t.TempDir()}}
	added := operator.do(`[0-9a-f]{64}`, "issuer", "new", "--issuer", e.issuer, "--api-key-file", e.dir+"/api.key")
	e.do(`(?s)cannot tell that the key was yours.*has declared the theft.*mir issuer key vouch `+added,
		"issuer", "key", "revoke", added, "--compromised-at", time.Now().UTC().Format(time.RFC3339))

	// The notice about a colleague's published key needs a yes, but the issuer's revocation does not wait for it.
	colleague := &editor{desk: desk{e.world, t.TempDir()}}
	added = colleague.do(`[0-9a-f]{64}`, "issuer", "new", "--issuer", e.issuer, "--api-key-file", e.dir+"/api.key")
	e.dns("publish", "herald.test", "--key", colleague.dir+"/"+firstKey)
	e.letKeysAge()
	revoke := []string{"issuer", "key", "revoke", added, "--compromised-at", time.Now().UTC().Format(time.RFC3339)}
	e.says(0, false, `(?s)still publishes this key.*The key is revoked.*report was not sent.*--yes`, revoke...)
	e.do("has declared the theft", append(revoke, "--yes")...)
}
