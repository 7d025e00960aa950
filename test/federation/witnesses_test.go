package federation_test

import (
	"context"
	"crypto/ed25519"
	"os"
	"path/filepath"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/witnesstest"
	"mirnode/translog"
)

// TestIndependentWitnesses has a witness outside the federation cosign the first node's log. Readers
// get its cosignature from that node and from a mirror, even after the log has grown further. When
// the log is rolled back, the operator sees the witness's alarm.
func TestIndependentWitnesses(t *testing.T) { bubble.Test(t, testIndependentWitnesses) }

func testIndependentWitnesses(t *testing.T) {
	d := desk{startWorld(t, cluster.Options{Nodes: 2, Idle: []int{0, 1}}), t.TempDir()}
	witness, stranger := witnesstest.Start(t, "witness.test"), witnesstest.Start(t, "stranger.test")
	key, err := pemfile.ReadPrivateKey(d.Node(0).KeyFile)
	d.Must(err)
	origin, public := d.origin(0).String(), key.Public().(ed25519.PublicKey)
	witness.Register(origin, public)
	authorities, err := os.ReadFile(d.State().CAFile)
	d.Must(err)
	d.write("ca.pem", string(authorities)+string(witness.CA))
	d.write("policy", witness.Line()+"quorum witness.test\n")
	d.write("strange", stranger.Line()+"quorum stranger.test\n")
	d.write("pinned", "log "+translog.VerifierKey(origin, public)+"\n"+witness.Line()+"quorum witness.test\n")
	start := func(i int, flags ...string) {
		d.Must(d.SetFlags(i, append(flags, "--witnesses-policy", filepath.Join(d.dir, "policy"),
			"--witnesses-every", "200ms", "--ca-file", filepath.Join(d.dir, "ca.pem"))...), d.Start(t.Context(), i))
	}
	start(0)
	start(1)
	d.AwaitReady(0)

	assertion, claim := d.assert(0), d.claims(1)[0]
	d.write("new.receipt", d.submit(0, claim)[0].receipt)
	d.says(0, false, `(?s)no cosignature of witness.test.*GET /log/proof`, "receipt", "verify", "new.receipt", "--policy", "policy")
	for i := range 2 {
		d.says(i, true, "The witness witness.test saw that log", "assertion", "verify", assertion, "--policy", "policy")
	}
	d.says(0, true, `witness.test cosigned size \d`, "status", "--verbose")
	d.says(1, true, `(?s)does not know this log`, "status", "--verbose") // the second log is not registered
	d.Await("the claim's receipt is witnessed", func(ctx context.Context) error {
		proof, err := d.Client(0).Receipt(ctx, claim.ID())
		if err != nil {
			return err
		}
		d.write("later.receipt", proof.Receipt)
		_, err = d.run(0, "receipt", "verify", "later.receipt", "--policy", "pinned")
		return err
	})

	// The log grows, and the peer cosigns that, while the witness does not.
	witness.Forget(origin)
	d.awaitClaims([]int{1}, d.submit(0, d.claims(1)...)[0].claim)
	d.says(0, true, "witness.test is not cosigning", "status", "--verbose")
	for name, id := range map[string]string{"assertion.html": assertion, "claim.html": claim.ID()} {
		d.says(0, true, name, "proof", id, "--out", name)
		d.says(0, true, "The witness witness.test", "assertion", "verify", name, "--policy", "policy")
		d.says(0, false, "no cosignature of stranger.test", "assertion", "verify", name, "--policy", "strange")
	}
	d.says(0, true, "Cosigned by witness.test", "log", "checkpoint", "--policy", "policy")
	d.says(1, true, "the policy is satisfied for the first", "log", "verify", "--mirror", origin, "--policy", "policy")
	d.says(0, false, "no cosignature of stranger.test", "log", "verify", "--policy", "strange")
	d.says(1, false, "does not list the key", "log", "checkpoint", "--policy", "pinned")

	// The node loses its disk, and starts without its peer. The witness does not keep it from starting.
	witness.Register(origin, public)
	d.says(0, true, `witness.test cosigned size \d`, "status", "--verbose")
	d.Must(d.Stop(1), d.Stop(0), os.RemoveAll(d.Node(0).DataDir), os.Remove(d.Node(0).DataDir+".signed"))
	start(0, "--origin-start-alone")
	d.says(0, true, `(?s)accepts claims.*witness.test contradicts.*whereas the log has size.*/manual/guides/add-witnesses`, "status", "--verbose")
	if metrics, err := d.metrics(t.Context(), 0); err != nil || metrics["mir_witness_alarms"] != 1 {
		t.Errorf("mir_witness_alarms is %v (%v), want 1", metrics["mir_witness_alarms"], err)
	}
}
