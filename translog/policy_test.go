package translog_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/transparency-dev/formats/witness"

	"mirnode/translog"
)

func policyKey(seed byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, 32))
}

func policyWitness(t *testing.T, name string, seed byte) *translog.Cosigner {
	t.Helper()
	cosigner, err := translog.NewCosigner(name, policyKey(seed), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	return cosigner
}

// TestPolicyQuorum tries every subset of five witnesses, and compares the result with that of
// transparency-dev's implementation.
func TestPolicyQuorum(t *testing.T) {
	logLine := func(seed byte) string {
		return "log " + translog.VerifierKey("node.test/mir", policyKey(seed).Public().(ed25519.PublicKey)) + "\n"
	}
	text := "# two operators\n\n"
	var cosigners []*translog.Cosigner
	for i := range byte(5) {
		cosigners = append(cosigners, policyWitness(t, fmt.Sprintf("w%d.test", i), i))
		text += fmt.Sprintf("  witness\tw%d %s https://w%d.test\n", i, cosigners[i].VerifierKey(), i)
	}
	text += "group x 2 w0 w1 w2\ngroup y any w3 w4\ngroup both all x y\nquorum both\n"
	ours, err := translog.ParsePolicy([]byte(logLine(9) + text))
	otherLog, otherErr := translog.ParsePolicy([]byte(logLine(8) + text))
	theirs, theirErr := witness.ParsePolicy([]byte(text))
	signer, signerErr := translog.NewSigner("node.test/mir", policyKey(9))
	if err := errors.Join(err, otherErr, theirErr, signerErr); err != nil {
		t.Fatal(err)
	}
	satisfied := 0
	for subset := range 1 << len(cosigners) {
		c, _ := translog.SignCheckpoint(signer, 1, translog.Hash{1})
		for i, cosigner := range cosigners {
			if line, _ := cosigner.Cosign(c); subset>>i&1 == 1 {
				c, _ = translog.AddSignatures(c, line)
			}
		}
		_, err := ours.Check(c)
		if want := theirs.Satisfied(c.Note); (err == nil) != want || err != nil && !errors.Is(err, translog.ErrPolicy) {
			t.Errorf("witnesses %05b: got %v, want satisfied: %t", subset, err, want)
		}
		if err == nil {
			satisfied++
		}
		if _, err := otherLog.Check(c); !errors.Is(err, translog.ErrPolicy) {
			t.Errorf("witnesses %05b: a policy with another key for the log says %v", subset, err)
		}
		forged, _ := cosigners[0].Cosign(translog.Checkpoint{Origin: c.Origin, Size: 2})
		c, _ = translog.AddSignatures(c, forged)
		if _, err := ours.Check(c); !errors.Is(err, translog.ErrCosignature) {
			t.Errorf("witnesses %05b: the cosignature of another checkpoint gives %v", subset, err)
		}
	}
	if satisfied != 4*3 {
		t.Errorf("%d subsets satisfy the policy, want 12", satisfied)
	}
}

func TestParsePolicy(t *testing.T) {
	a := "witness a " + policyWitness(t, "a.test", 1).VerifierKey() + "\n"
	renamed := "witness b " + policyWitness(t, "b.test", 1).VerifierKey() + "\n"
	var crowd strings.Builder
	for i := range byte(translog.MaxPolicyWitnesses + 1) {
		fmt.Fprintf(&crowd, "witness w%d %s\n", i, policyWitness(t, "w.test", i).VerifierKey())
	}
	for text, want := range map[string]string{
		"quorum none":                      "",
		a + "quorum a\r\n":                 "",
		a:                                  "no quorum",
		a + "quorum a\nquorum none\n":      "line 3: the policy already has a quorum",
		"quorum a\n" + a:                   "line 1: no earlier line",
		a + renamed + "quorum a\n":         "line 2: the witness \"a\" has the same key",
		a + "group g 2 a a\nquorum g\n":    "would count twice",
		a + "group g 0 a\nquorum g\n":      "from 1 to 1",
		a + "group g 2 a\nquorum g\n":      "from 1 to 1",
		a + "group g any\nquorum g\n":      "write: group",
		a + "group a any a\nquorum a\n":    "already taken",
		a + "group g any none\nquorum g\n": "no earlier line",
		"witness a 0123abcd\nquorum a\n":   "name+hash+key",
		"log nonsense\nquorum none\n":      "line 1",
		"witnesses a\n":                    "a line must begin with",
		crowd.String():                     "line 33: a policy may have at most 32",
		strings.Repeat("#\n", 40_000):      "more than 65536 bytes",
	} {
		_, err := translog.ParsePolicy([]byte(text))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.200q: got %v, want %q", text, err, want)
		}
	}
}
