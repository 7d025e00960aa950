package federation_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
)

// rot overwrites some bytes of every copy of a text in a node's log.db, even while the node runs.
func (w *world) rot(i int, text []byte) {
	w.t.Helper()
	path := filepath.Join(w.Node(i).DataDir, "store", "log.db")
	data, err := os.ReadFile(path)
	w.Must(err)
	if !bytes.Contains(data, text) {
		w.t.Fatalf("%s does not contain %q", path, text)
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	w.Must(err)
	for at := bytes.LastIndex(data, text); at >= 0; at = bytes.LastIndex(data[:at], text) {
		_, err := file.WriteAt([]byte("rotten"), int64(at))
		w.Must(err)
	}
	w.Must(file.Close())
}

func (w *world) wantClaimStatus(i int, by signer, want int) {
	w.t.Helper()
	answer, err := w.Client(i).Do(w.t.Context(), client.Request{Method: http.MethodPost, Path: "/claims", Body: w.claimOf(by).Raw()})
	w.Must(err)
	if answer.Status != want {
		w.t.Errorf("a claim of %s gets status %d, want %d: %s", by.domain, answer.Status, want, answer.Body)
	}
}

// withStatements gives the first node a denial, a withdrawn statement and a revoked key. It returns that
// key, and a text of each of those three records.
func (d desk) withStatements() (thief signer, texts [][]byte) {
	d.says(0, true, ".", "assertion", "revoke", d.assert(0))
	d.write("fake.txt", "a fake")
	d.says(0, true, `assertion_`, "assert", "fake.txt", "--type", "NOT_ISSUED_BY")
	thief = d.newSigner("robbed.test")
	d.submit(0, d.claimOf(thief))
	revocation, err := protocol.NewKeyRevocation(thief.domain, protocol.Development, thief.key)
	d.declare(0, revocation, err)
	d.submit(0, d.claims(30)...)
	return thief, [][]byte{[]byte(`NOT_ISSUED_BY\"`), []byte(`REVOKE\"`), revocation.Raw()}
}

func TestAPeerHealsWhatABackupFinds(t *testing.T) { bubble.Test(t, testAPeerHealsWhatABackupFinds) }

func testAPeerHealsWhatABackupFinds(t *testing.T) {
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{Nodes: 2})}
	config := "--config=" + d.Node(0).ConfigFile
	claim := d.submit(0, d.claims(1)...)[0].claim
	thief, texts := d.withStatements()
	d.awaitAgreement()
	d.Must(d.Stop(0))
	for _, text := range append(texts, []byte("Example News")) {
		d.rot(0, text)
	}
	d.Must(d.Start(t.Context(), 0))
	d.rot(0, traces.Binary(claim.Sig)) // nothing but the backup reads this one
	d.says(0, true, `warning: .*damaged`, "backup", "backups")
	d.Await("the peer has returned the records", func(ctx context.Context) error {
		values, err := d.metrics(ctx, 0)
		if left := values["mir_store_damaged_records"]; err == nil && (left != 0 || values["mir_scrub_damage"] != 1) {
			err = fmt.Errorf("%v records are damaged, and mir_scrub_damage is %v", left, values["mir_scrub_damage"])
		}
		return err
	})
	d.says(0, true, ".", "backup", "backups")
	d.says(0, true, "the backup is good", "restore", "backups", "--dry-run", config)
	d.awaitCoverage(0, client.CoverageCurrent, 2)
	d.says(0, true, "is not theirs", "lookup", "fake.txt")
	d.wantText(d.Client(0), lookUpOf("a story"), `"revoked":true`, "Example News")
	d.wantClaimStatus(0, thief, http.StatusBadRequest)
	d.write("later.txt", "a later story")
	d.says(0, true, `assertion_`, "assert", "later.txt", "--type", "ISSUED_BY")
}

func lookUpOf(content string) client.Request {
	return client.Request{Path: "/assertions", Query: url.Values{"hash": {fmt.Sprintf("%x", sha256.Sum256([]byte(content)))}}}
}

func TestANodeWithoutPeersAdmitsItsDamageAndGoesOn(t *testing.T) {
	bubble.Test(t, testANodeWithoutPeersAdmitsItsDamageAndGoesOn)
}

func testANodeWithoutPeersAdmitsItsDamageAndGoesOn(t *testing.T) {
	const partial = `"reasons":["damaged"]`
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{Nodes: 1})}
	config := "--config=" + d.Node(0).ConfigFile
	shop := d.newSigner("honest.test")
	claim := d.submit(0, d.claimOf(shop))[0].claim
	thief, texts := d.withStatements()

	// A damaged claim affects only answers about claims, beginning with the one that finds it.
	d.rot(0, traces.Binary(claim.Sig))
	list := client.Request{Path: "/claims", Query: url.Values{"domain": {shop.domain}}}
	d.wantText(d.Client(0), list, partial)
	d.wantClaimStatus(0, shop, http.StatusCreated)
	d.awaitCoverage(0, client.CoverageCurrent, 1)
	d.wantText(d.Client(0), list, partial)

	d.Must(d.Stop(0), os.Remove(filepath.Join(d.Node(0).DataDir, "store", "index.db")))
	for _, text := range texts {
		d.rot(0, text)
	}
	d.Must(d.Start(t.Context(), 0))
	d.says(0, false, "(?s)new claims may depend on.*has no peer.*/repair-damaged-data", "status")
	d.says(0, true, `test-damaged-\d{8}T`, "backup", "backups")
	d.says(0, false, "data is damaged", "lookup", "fake.txt")
	d.wantText(d.Client(0), lookUpOf("a story"), `"damaged"`)
	d.wantClaimStatus(0, thief, http.StatusServiceUnavailable)
	if out, err := d.run(0, "store", "accept-loss", config); err == nil || !strings.Contains(out, "the node is running") {
		t.Errorf("accept-loss under a running node gives %v, want a refusal: %s", err, out)
	}

	d.Must(d.Stop(0))
	d.says(0, true, `test-damaged-\d{8}T`, "backup", "backups", config)
	d.says(0, true, "(?s)without -damaged in its name.*has damage", "restore", "backups", "--dry-run", config)
	d.says(0, false, "4 records are damaged", "store", "check", config)
	d.says(0, true, "4 records are damaged", "store", "compact", config)
	d.says(0, true, "Gave up the key-revocation record", "store", "accept-loss", config)
	d.says(0, true, "is whole", "store", "check", config)
	d.restart(0)
	d.awaitCoverage(0, client.CoverageCurrent, 1)
	d.wantClaimStatus(0, shop, http.StatusCreated)
	d.says(0, true, `assertion_`, "assert", "fake.txt", "--type", "NOT_ISSUED_BY")
	d.says(0, true, "is not theirs", "lookup", "fake.txt")
}
