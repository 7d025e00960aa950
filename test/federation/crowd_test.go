package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/iscc"
	"mirnode/protocol"
)

// crowdIssuer is an issuer whose home is the first node.
type crowdIssuer struct {
	w    *world
	home *client.Client // with its API key
	id   string
	key  ed25519.PrivateKey
}

// newCrowdIssuer creates an issuer with a key. It verifies the domain, unless that is empty.
func (w *world) newCrowdIssuer(name, domain string) *crowdIssuer {
	w.t.Helper()
	ctx := w.t.Context()
	made, apiKey, err := w.Operator(0).CreateIssuer(ctx, name)
	w.Must(err)
	public, key, err := ed25519.GenerateKey(nil)
	w.Must(err)
	i := &crowdIssuer{w, w.Client(0).WithAPIKey(apiKey), made.ID, key}
	challenge, err := i.home.KeyChallenge(ctx, i.id)
	w.Must(err)
	_, err = i.home.AddKey(ctx, i.id, client.NewKey{
		Algorithm: protocol.Ed25519, PublicKey: base64.StdEncoding.EncodeToString(public),
		Challenge: challenge.Challenge, Signature: ed25519.Sign(key, []byte(challenge.Text)),
	})
	w.Must(err)
	if domain != "" {
		i.verify(domain)
	}
	return i
}

func (i *crowdIssuer) verify(domain string) {
	w, ctx := i.w, i.w.t.Context()
	w.t.Helper()
	task, err := i.home.StartDomain(ctx, i.id, domain)
	w.Must(err)
	label, err := cluster.TextName(domain, task.Name)
	w.Must(err, cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		p.Domain(domain).SetText(label, task.Value)
		return nil
	}))
	if check, err := i.home.CheckDomain(ctx, i.id); err != nil || !check.Verified {
		w.t.Fatalf("verifying %s: %+v, %v", domain, check, err)
	}
}

func (i *crowdIssuer) signed(payload []byte) client.Signed {
	return client.Signed{Payload: string(payload), Signature: ed25519.Sign(i.key, payload)}
}

func (i *crowdIssuer) assert(typ protocol.AssertionType, file [32]byte) (id string, _ error) {
	p := protocol.AssertionPayload{
		Artifact: file, Type: typ, IssuerID: i.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	written, err := i.home.Assert(i.w.t.Context(), client.NewAssertion{Signed: i.signed(p.Encode())})
	if err != nil {
		return "", err
	}
	return written.Assertion.ID, nil
}

// deny denies a file, and publishes its content code.
func (i *crowdIssuer) deny(file [32]byte, code iscc.Code) (id string) {
	id, err := i.assert(protocol.NotIssuedBy, file)
	i.w.Must(err)
	p := protocol.ContentCodePayload{
		Artifact: file, Code: code, IssuerID: i.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	_, err = i.home.AddContentCode(i.w.t.Context(), id, i.signed(p.Encode()))
	i.w.Must(err)
	return id
}

// Subdomains and new issuers flood a file before and after a newsroom denies it. The newsroom can
// still assert, and both nodes show its denial everywhere.
func TestAFloodDoesNotBuryADenial(t *testing.T) { bubble.Test(t, testAFloodDoesNotBuryADenial) }

func testAFloodDoesNotBuryADenial(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	ctx := t.Context()
	herald := w.newCrowdIssuer("The Daily Herald", "herald.test")
	before, after := sha256.Sum256([]byte("denied before the flood")), sha256.Sum256([]byte("denied after it"))
	code := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits, Body: [4]uint64{0xffff, 1<<64 - 1, 1<<64 - 1}}
	far := code
	far.Body[0] ^= 0xff
	denials := map[[32]byte]string{before: herald.deny(before, far)}

	var buried string // the ID of the assertion by "Crowd 10", which is not on the first page
	totals := map[[32]byte]int{before: 1, after: 1}
	var refusal error
	for n := 0; refusal == nil; n++ {
		domain := ""
		if n < 10 {
			domain = fmt.Sprintf("s%d.cheap.test", n)
		}
		i := w.newCrowdIssuer(fmt.Sprint("Crowd ", n), domain)
		if id := i.deny(before, code); n == 10 {
			buried = id
		}
		totals[before]++
		for _, typ := range protocol.AssertionTypes() {
			if _, refusal = i.assert(typ, after); refusal != nil {
				break
			}
			totals[after]++
		}
	}
	if id, err := herald.assert(protocol.NotIssuedBy, after); err != nil {
		t.Errorf("the newsroom cannot deny the flooded file: %v", err)
	} else {
		denials[after] = id
	}
	if !strings.Contains(refusal.Error(), "reserved for issuers that have verified a domain") {
		t.Errorf("the flood ended with: %v", refusal)
	}

	for node := range 2 {
		reader := w.Client(node)
		fetch := func(r client.Request) string {
			answer, err := reader.Do(ctx, r)
			if w.Must(err); answer.Status != http.StatusOK {
				t.Errorf("node %d: %s is answered with %d", node, r.Path, answer.Status)
			}
			return string(answer.Body)
		}
		for file, denial := range denials {
			hash := fmt.Sprintf("%x", file)
			w.Await("the denial leads the answer", func(ctx context.Context) error {
				found, err := reader.LookUp(ctx, hash, "")
				if err == nil && (len(found.Assertions)+found.More != totals[file] || found.Assertions[0].ID != denial ||
					found.Assertions[0].Issuer.Verification == nil) {
					err = fmt.Errorf("%d are shown and %d announced, of %d", len(found.Assertions), found.More, totals[file])
				}
				return err
			})
			for _, f := range []client.Filter{{Domain: "herald.test"}, {Issuer: herald.id}} {
				found, err := reader.LookUpFiltered(ctx, hash, f, "")
				if err != nil || len(found.Assertions) != 1 || found.Assertions[0].ID != denial {
					t.Errorf("node %d, %+v: %+v, %v", node, f, found, err)
				}
			}
			for _, r := range []client.Request{
				{Path: "/a/" + hash}, {Path: "/a/" + denial}, {Path: "/proof/" + hash}, {Path: "/proof/" + denial},
				{Method: http.MethodPost, Path: "/assertions/states", Body: fmt.Appendf(nil, `{"hashes":[%q]}`, hash)},
			} {
				if !strings.Contains(fetch(r), denial) {
					t.Errorf("node %d: %s lacks the denial", node, r.Path)
				}
			}
		}
		for _, path := range []string{"/a/", "/proof/"} {
			if !strings.Contains(fetch(client.Request{Path: path + buried}), "Crowd 10") {
				t.Errorf("node %d: %s lacks the assertion that it names", node, path)
			}
		}
		alike, err := reader.LookUpSimilar(ctx, code.String())
		w.Must(err)
		isDenial := func(m client.Match) bool { return m.Assertions[0].ID == denials[before] }
		if !slices.ContainsFunc(alike.Matches, isDenial) || len(alike.Matches)+alike.More != totals[before] {
			t.Errorf("node %d: the denial is not among the similar files, or %d more are wrong", node, alike.More)
		}
		next, err := reader.LookUpSimilarFiltered(ctx, code.String(), client.Filter{}, alike.Cursor)
		if err != nil || next.More != alike.More-len(next.Matches) {
			t.Errorf("node %d: the second page of similar files is %+v, %v", node, next, err)
		}
	}

	hash := fmt.Sprintf("%x", after)
	for f, shown := range map[client.Filter]int{{}: 50, {Domain: "herald.test"}: 1} {
		many, err := herald.home.LookUpManyFiltered(ctx, []string{hash}, f)
		w.Must(err)
		if got := many[hash].Assertions; len(got) != shown || got[0].ID != denials[after] {
			t.Errorf("the batch with %+v has %d assertions, or does not begin with the denial", f, len(got))
		}
	}
	w.awaitCoverage(1, client.CoverageCurrent, 2)
	for flag, want := range map[string]string{
		"--json": denials[after], "--domain=herald.test": denials[after], "--issuer=" + herald.id: denials[after],
		"--domain=other.test": "no statement about this file from other.test", "--domain=": "domain is empty",
	} {
		out, err := program{dir: t.TempDir()}.output(ctx, "lookup", hash, "--node", w.Node(1).URL, "--no-key-lookup", flag)
		if !strings.Contains(out, want) || strings.Contains(out, "Crowd") != (flag == "--json") {
			t.Errorf("mir lookup %s: %v\n%.1000s", flag, err, out)
		}
	}
	for _, query := range []string{"domain=", "issuer=", "domain=https://herald.test"} {
		answer, err := w.Client(0).Do(ctx, client.Request{Path: "/assertions?hash=" + hash + "&" + query})
		if w.Must(err); answer.Status != http.StatusBadRequest {
			t.Errorf("%s: the answer is %d %s, want 400", query, answer.Status, answer.Body)
		}
	}
}
