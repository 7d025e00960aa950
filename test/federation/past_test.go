package federation_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
	"mirnode/translog"
)

// desk runs the program's commands against a cluster, in a folder of its own.
type desk struct {
	*world
	dir string
}

// run runs a command for the i-th node, and returns all that it printed.
func (d desk) run(i int, args ...string) (string, error) {
	return d.programAt(i).output(d.t.Context(), args...)
}

func (d desk) programAt(i int) program {
	env := append(variablesOf(d.State()), "MIR_NODE="+d.Node(i).URL, "MIR_OPERATOR="+d.Node(i).Operator)
	return program{d.dir, env}
}

// says runs a command until it ends as wanted and prints a match of the pattern, which it returns.
func (d desk) says(i int, succeeds bool, pattern string, args ...string) (match string) {
	d.t.Helper()
	d.Await("mir "+strings.Join(args, " "), func(context.Context) error {
		out, err := d.run(i, args...)
		if strings.Contains(out, "dishonest") || strings.Contains(out, "invalid data") {
			d.t.Fatalf("mir %v accuses somebody:\n%s", args, out)
		}
		if match = regexp.MustCompile(pattern).FindString(out); match == "" || (err == nil) != succeeds {
			return fmt.Errorf("want %q, got %w:\n%s", pattern, err, out)
		}
		return nil
	})
	return match
}

// assert has a new issuer of the i-th node make an assertion, and returns its ID.
func (d desk) assert(i int) string {
	d.t.Helper()
	issuer := d.says(i, true, `issuer_\w+`, "admin", "issuer", "new", "--name", "Example News", "--api-key-file", "desk.key")
	d.says(i, true, ".", "issuer", "new", "--issuer", issuer, "--api-key-file", "desk.key")
	d.write("story.txt", "a story")
	return d.says(i, true, `assertion_[0-9a-f]{64}`, "assert", "story.txt", "--type", "ISSUED_BY", "--json")
}

func (d desk) write(name, content string) {
	d.Must(os.WriteFile(filepath.Join(d.dir, name), []byte(content), 0o600))
}

// loseKey stops the i-th node and withdraws its key, which it returns. The node's next start creates
// and publishes a new key.
func (w *world) loseKey(i int) ed25519.PrivateKey {
	w.t.Helper()
	key, err := pemfile.ReadPrivateKey(w.Node(i).KeyFile)
	w.Must(err, w.Stop(i), os.Remove(w.Node(i).KeyFile))
	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		p.Domain(w.Node(i).Domain).Keys = nil
		return nil
	}))
	return key
}

// nextLog starts the i-th node with another epoch, and with the key in its key file or a new one.
func (w *world) nextLog(i, epoch int, flags ...string) {
	w.t.Helper()
	if _, err := os.Stat(w.Node(i).KeyFile); err != nil {
		public, key, err := ed25519.GenerateKey(nil)
		w.Must(err, pemfile.WriteKey(w.Node(i).KeyFile, key))
		w.Publish(w.Node(i).Domain, public)
	}
	w.Must(w.SetFlags(i, append(flags, fmt.Sprint("--origin-epoch=", epoch))...))
	w.restart(i)
}

// wantNoComplaints fails if the i-th node has accused a peer.
func (w *world) wantNoComplaints(i int) {
	w.t.Helper()
	log, err := os.ReadFile(w.Node(i).LogFile)
	w.Must(err)
	if line := regexp.MustCompile(`.*invalid data.*`).Find(log); line != nil {
		w.t.Errorf("%s accuses an honest peer: %s", w.Node(i).Name, line)
	}
}

// startPast starts three nodes that soon notice a withdrawn key. A fourth joins later.
func startPast(t *testing.T) desk {
	quick := []string{"--discovery-max-ttl", "1s", "--discovery-default-ttl", "1s", "--discovery-min-ttl", "1s"}
	w := startWorld(t, cluster.Options{Nodes: 4, Idle: []int{3}, Flags: func(int) []string { return quick }})
	return desk{w, t.TempDir()}
}

// TestHistorySurvivesALostKey loses a node's key and disk. The node itself, and a node that joins
// later, get the old log from the peers, and a thief of the old key cannot extend it.
func TestHistorySurvivesALostKey(t *testing.T) { bubble.Test(t, testHistorySurvivesALostKey) }

func testHistorySurvivesALostKey(t *testing.T) {
	d := startPast(t)
	assertion, claims := d.assert(0), d.claims(21)
	d.write("old.receipt", d.submit(0, claims[:20]...)[0].receipt)
	d.awaitClaims([]int{1, 2}, claims[:20]...)
	stolen := d.loseKey(0)
	d.Must(os.RemoveAll(d.Node(0).DataDir))
	d.nextLog(0, 2)
	d.submit(0, claims[20])
	d.restart(3)
	d.awaitClaims([]int{3, 0}, claims...)
	d.says(3, true, `(?s)node1.test: in sync.*quarantine is empty`, "status", "--verbose")
	d.says(3, true, `(?s)ACCEPT.*no longer published`, "assertion", "verify", assertion)
	d.says(3, true, "this key is no longer published", "receipt", "verify", "old.receipt")
	d.says(3, true, "this key is no longer published", "log", "verify", "--mirror", d.origin(0).String())

	entry := protocol.Entry{IngestedAt: claims[0].Time(), Kind: protocol.KindClaim, Record: claims[20].RecordHash()}
	signer, err := translog.NewSigner(d.origin(0).String(), stolen)
	d.Must(err)
	forged, err := translog.SignCheckpoint(signer, 1, translog.LeafHash(entry.Canonical()))
	d.Must(err)
	receipt := translog.Receipt{Entry: entry.Canonical(), Checkpoint: forged.Note}
	d.write("forged.receipt", string(receipt.Marshal()))
	d.says(3, false, "nobody vouches for this part", "receipt", "verify", "forged.receipt")
	for name, want := range map[string]string{"old.receipt": "ACCEPT", "forged.receipt": "REJECT"} {
		document, err := os.ReadFile(filepath.Join(d.dir, name))
		d.Must(err)
		if verdict, err := d.Client(3).Verify(t.Context(), document, client.VerifyOptions{}); err != nil || verdict.Result != want {
			t.Errorf("POST /verify of %s: %+v, %v", name, verdict, err)
		}
	}
	for i := range 4 {
		d.wantNoComplaints(i)
	}
}

// A node caches its list of logs, which must not make it reject a receipt of a log that it has just fetched.
func TestAnOldReceiptIsAcceptedAsSoonAsItsLogIsHeld(t *testing.T) {
	bubble.Test(t, testAnOldReceiptIsAcceptedAsSoonAsItsLogIsHeld)
}

func testAnOldReceiptIsAcceptedAsSoonAsItsLogIsHeld(t *testing.T) {
	d := startPast(t)
	claims := d.claims(1)
	receipt := []byte(d.submit(0, claims...)[0].receipt)
	d.awaitClaims([]int{1, 2}, claims...)
	d.loseKey(0)
	d.nextLog(0, 2)
	d.Must(d.Start(t.Context(), 3))
	d.Await("the new node holds the old log", func(ctx context.Context) error {
		missing := d.missingClaims(ctx, 3, claims, "discovery")
		verdict, err := d.Client(3).Verify(ctx, receipt, client.VerifyOptions{})
		if missing == nil && (err != nil || verdict.Result != "ACCEPT") {
			t.Errorf("the node has the claim, but answers its receipt with %+v, %v", verdict, err)
		}
		return missing
	})
}

// TestHistorySurvivesAClosedNode removes a node and its domain. A new node that has never heard of
// it gets its log once two named peers vouch for it, and says what it lacks until then.
func TestHistorySurvivesAClosedNode(t *testing.T) { bubble.Test(t, testHistorySurvivesAClosedNode) }

func testHistorySurvivesAClosedNode(t *testing.T) {
	d := startPast(t)
	assertion, claims := d.assert(0), d.claims(20)
	d.submit(0, claims...)
	d.awaitClaims([]int{1, 2}, claims...)
	d.Must(d.Stop(0), cluster.UpdatePublished(d.State().Dir, func(p *cluster.Published) error {
		delete(p.Domains, d.Node(0).Domain)
		return nil
	}))

	d.Must(d.SetFlags(3, "--peers-domains=node2.test"))
	d.restart(3)
	d.says(3, true, `left out +the log node1.test/mir-dev`, "status", "--verbose")
	if err := d.missingClaims(t.Context(), 3, claims[:1], "discovery"); err == nil {
		t.Error("one peer's word was enough for a log")
	}
	d.Must(d.Stop(3), d.Partition([][]int{{3}}, cluster.Reset), d.Start(t.Context(), 3))
	d.Await("the node still knows of the log after a restart without its peer", func(ctx context.Context) error {
		status, err := d.Operator(3).Status(ctx)
		if err == nil && len(status.MissingLogs) == 0 {
			err = errors.New("it lists no missing log")
		}
		return err
	})
	d.Must(d.Heal(), d.Stop(3), d.SetFlags(3, "--peers-domains=node2.test,node3.test"))
	d.restart(3)
	d.awaitClaims([]int{3}, claims...)
	d.says(3, true, "Example News", "lookup", "story.txt")
	d.says(3, true, `(?s)node2.test: in sync.*quarantine is empty`, "status", "--verbose")

	vouched := []string{"--vouched-by", "node2.test", "--vouched-by", "node3.test"}
	d.says(3, false, "no longer published", "assertion", "verify", assertion)
	d.says(3, true, "vouched for by node2.test and node3.test", append([]string{"assertion", "verify", assertion}, vouched...)...)
	d.says(3, true, ".", "proof", "story.txt", "--out", "proof.html")
	d.says(3, true, "no longer published", append([]string{"assertion", "verify", "proof.html"}, vouched...)...)
	d.says(3, true, "ACCEPT", "assertion", "verify", "proof.html", "--saved-keys")
	d.wantNoComplaints(3)
}

// TestHistorySurvivesAPlannedKeyChange has no peer to vouch for the old log: the record that both keys
// signed is enough, and until it arrives the new node says what it lacks.
func TestHistorySurvivesAPlannedKeyChange(t *testing.T) {
	bubble.Test(t, testHistorySurvivesAPlannedKeyChange)
}

func testHistorySurvivesAPlannedKeyChange(t *testing.T) {
	const alone = "--origin-start-alone"
	w := startWorld(t, cluster.Options{Nodes: 2, Idle: []int{1}, Flags: func(int) []string { return []string{alone} }})
	d, claims := desk{w, t.TempDir()}, w.claims(3)
	d.submit(0, claims...)
	d.awaitObservedAt(0, d.nodeSigner(0), false, time.Now)
	d.Must(pemfile.WriteKey(filepath.Join(d.dir, "old.pem"), d.loseKey(0)))
	d.nextLog(0, 2, alone)
	d.restart(1)
	d.says(1, true, `(?s)this node lacks 1 log.*missing +the log node1.test/mir-dev: this node holds 0`, "status", "--verbose")

	d.says(0, true, ".", "key", "link", d.Node(0).Domain, "--previous", "old.pem", "--key", d.Node(0).KeyFile)
	d.awaitClaims([]int{1}, claims...)
	d.wantNoComplaints(1)
}

// TestTheDamagedCheckpointOfAnEndedLogIsFetchedAgain matters because a node cannot vouch for a log
// without its checkpoint, and no newer one will ever arrive.
func TestTheDamagedCheckpointOfAnEndedLogIsFetchedAgain(t *testing.T) {
	bubble.Test(t, testTheDamagedCheckpointOfAnEndedLogIsFetchedAgain)
}

func testTheDamagedCheckpointOfAnEndedLogIsFetchedAgain(t *testing.T) {
	d := startPast(t)
	claims := d.claims(3)
	d.submit(0, claims...)
	d.awaitClaims([]int{1, 2}, claims...)
	d.loseKey(0)
	d.nextLog(0, 2)
	d.Await("node2 knows where the log ends", func(context.Context) error {
		log, err := os.ReadFile(d.Node(1).LogFile)
		if err == nil && !bytes.Contains(log, []byte("a log has ended")) {
			err = errors.New("it has not said so")
		}
		return err
	})
	d.Must(d.Stop(1))
	ended, file := d.origin(0).String(), filepath.Join(d.Node(1).DataDir, "store", "log.db")
	data, err := os.ReadFile(file)
	d.Must(err)
	// The checkpoint is stored in base64. Its first line becomes zeros.
	start := base64.StdEncoding.AppendEncode(nil, []byte(ended+"\n"))[:(len(ended)+1)*4/3]
	damaged := bytes.ReplaceAll(data, start, bytes.Repeat([]byte("A"), len(start)))
	if bytes.Equal(damaged, data) {
		t.Fatal("log.db holds no checkpoint to damage")
	}
	d.Must(os.WriteFile(file, damaged, 0o600))

	d.restart(1)
	d.Await("node2 has the checkpoint again", func(ctx context.Context) error {
		logs, err := d.logs(ctx, 1)
		if err == nil && !strings.HasPrefix(logs[ended].Checkpoint, ended) {
			err = fmt.Errorf("it has %s", asJSON(logs[ended]))
		}
		return err
	})
}

// TestAllEarlierLogsAreFetched gives a node more logs than its descriptors can lead a peer to.
func TestAllEarlierLogsAreFetched(t *testing.T) { bubble.Test(t, testAllEarlierLogsAreFetched) }

func testAllEarlierLogsAreFetched(t *testing.T) {
	const alone = "--origin-start-alone"
	w := startWorld(t, cluster.Options{Nodes: 2, Idle: []int{1}, Flags: func(int) []string { return []string{alone} }})
	claims := w.claims(10)
	for i, claim := range claims {
		if i > 0 {
			w.Must(w.Stop(0))
			w.nextLog(0, i+1, alone)
		}
		w.submit(0, claim)
	}
	w.restart(1)
	w.awaitClaims([]int{1}, claims...)
	w.wantNoComplaints(1)
}
