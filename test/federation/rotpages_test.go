package federation_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/traces"
)

// zeroPages zeroes every page of a stopped node's log.db in which a text begins.
func (w *world) zeroPages(i int, text []byte) {
	w.t.Helper()
	path := filepath.Join(w.Node(i).DataDir, "store", "log.db")
	data, err := os.ReadFile(path)
	w.Must(err)
	if !bytes.Contains(data, text) {
		w.t.Fatalf("%s does not contain %q", path, text)
	}
	for at := bytes.Index(data, text); at >= 0; at = bytes.Index(data, text) {
		clear(data[at/4096*4096:][:4096])
	}
	w.Must(os.WriteFile(path, data, 0o600))
}

func TestLostPagesLoseNothingWithAPeer(t *testing.T) {
	bubble.Test(t, testLostPagesLoseNothingWithAPeer)
}

func testLostPagesLoseNothingWithAPeer(t *testing.T) {
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{Nodes: 2})}
	config := "--config=" + d.Node(0).ConfigFile
	d.assert(0)
	d.says(0, true, ".", "backup", "earlier")
	claims := d.claims(43)
	sent := 40
	d.submit(0, claims[:sent]...)
	survives := func(damage func()) {
		d.awaitAgreement()
		d.Must(d.Stop(0))
		damage()
		d.restart(0)
		d.awaitClaims([]int{0}, claims[:sent]...)
		d.awaitCoverage(0, client.CoverageCurrent, 2)
		d.submit(0, claims[sent])
		d.awaitClaims([]int{1}, claims[sent])
		sent++
	}
	survives(func() { // the last page of entries, in which a record's hash is followed by the next key
		hash := claims[sent-2].RecordHash()
		d.zeroPages(0, append(hash[:], 0, 0, 0, 0))
	})
	survives(func() { d.zeroPages(0, traces.Binary(claims[sent-1].Sig)) })
	d.says(0, true, ".", "backup", "later")
	d.says(0, true, "the backup is good", "restore", "later", "--dry-run", config)
	survives(func() {
		d.zeroPages(0, []byte("quarantine due")) // the list of buckets
		d.says(0, false, "mir restore --config .* BACKUP", "store", "check", config)
		d.says(0, true, "restored into", "restore", "earlier", config)
	})
}
