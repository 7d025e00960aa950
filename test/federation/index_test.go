package federation_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/format/vindex"
	"mirnode/internal/testkit/bubble"
	"mirnode/translog"
)

// awaitIndexed waits until the i-th node proves, under the present key of the first node, that a log has
// records of exactly these kinds about a file, and shows their bodies. It returns the log's proof.
func (d desk) awaitIndexed(i int, origin, content, kinds string) (log client.IndexedLog) {
	d.t.Helper()
	key, err := pemfile.ReadPrivateKey(d.Node(0).KeyFile)
	d.Must(err)
	d.Await("a proof at "+d.Node(i).Name, func(ctx context.Context) error {
		hash := fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
		answer, err := d.Client(i).LookUpProved(ctx, hash, client.Filter{}, origin)
		if err != nil {
			return err
		}
		log = answer.Index.Logs[0]
		verifier, err := translog.NewVerifier(vindex.HeadSigner([]byte(log.Head)), []byte(key[32:]))
		if err != nil {
			return fmt.Errorf("%w: %s", err, answer.Raw)
		}
		head, err := vindex.ParseHead([]byte(log.Head), verifier)
		if err != nil {
			return err
		}
		for _, path := range log.Keys {
			d.Must(path.Verify(head.Root))
		}
		var shown []string
		for _, record := range answer.Index.Records {
			if fmt.Sprintf("%x", sha256.Sum256([]byte(record.Body))) == record.Hash {
				shown = append(shown, string(record.Kind))
			}
		}
		if slices.Sort(shown); strings.Join(shown, " ") != kinds || log.Keys[0].Name != hash {
			return fmt.Errorf("want %q, got %s", kinds, answer.Raw)
		}
		return nil
	})
	return log
}

// withEmptyIndex returns a head of the first node, signed again with the root of an empty index.
func (d desk) withEmptyIndex(signed string) string {
	d.t.Helper()
	head, name, err := vindex.ReadHead([]byte(signed))
	d.Must(err)
	key, err := pemfile.ReadPrivateKey(d.Node(0).KeyFile)
	d.Must(err)
	signer, err := translog.NewSigner(name, key)
	d.Must(err)
	head.Root = vindex.EmptyRoot()
	head, err = vindex.SignHead(signer, head)
	d.Must(err)
	return string(head.Note)
}

// TestMirrorsProveWhatALogHas follows an assertion and its revocation into the index of its home and
// of a mirror, through a restart of the mirror and the loss of the home's key.
func TestMirrorsProveWhatALogHas(t *testing.T) { bubble.Test(t, testMirrorsProveWhatALogHas) }

func testMirrorsProveWhatALogHas(t *testing.T) {
	d := desk{startWorld(t, cluster.Options{Nodes: 2}), t.TempDir()}
	origin := d.origin(0).String()
	assertion := d.assert(0)
	d.awaitIndexed(0, origin, "a story", "assertion issuer")
	d.awaitIndexed(1, origin, "another story", "")
	d.says(0, true, ".", "assertion", "revoke", assertion)
	const all = "assertion issuer revocation"
	log := d.awaitIndexed(1, origin, "a story", all)
	if len(log.Checks) != 1 || vindex.CheckSigner(log.Checks[0]) != d.origin(1).String() {
		t.Errorf("the mirror's checks are %q", log.Checks)
	}
	proof, err := d.Client(1).AssertionIndexProof(t.Context(), assertion, origin, "other.test/mir-dev")
	d.Must(err)
	if len(proof.Logs[0].Keys[0].Items) != 1 || proof.Logs[1].Unproved != client.UnprovedNotHeld {
		t.Errorf("the proof for the assertion is %+v", proof)
	}

	d.says(1, true, `(?s)ACCEPT.*its root is right`, "log", "index", "--mirror", origin)
	d.write("wrong.head", d.withEmptyIndex(log.Head))
	d.says(1, false, `(?s)REJECT.*but its records give`, "log", "index", "--mirror", origin, "--head", "wrong.head")

	d.Must(d.Stop(0), d.Stop(1), d.Cluster.Start(t.Context(), 1))
	d.awaitIndexed(1, origin, "a story", all)

	d.restart(0)
	d.loseKey(0)
	d.nextLog(0, 2)
	for i := range 2 {
		d.awaitIndexed(i, origin, "a story", all)
		faults, err := d.Client(i).IndexFaults(t.Context())
		if err != nil || len(faults.Faults) > 0 {
			t.Errorf("the faults at node %d are %+v, %v", i, faults, err)
		}
	}
}
