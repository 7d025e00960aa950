package proof_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// TestASavedProofOfTheReleaseStillVerifies reads a file that `mir proof` of d074ff23 has saved.
func TestASavedProofOfTheReleaseStillVerifies(t *testing.T) {
	page := must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(must(os.ReadFile("testdata/saved-d074ff23.html.gz")))))))
	saved, err := proof.ReadSaved(string(page))
	if err != nil {
		t.Fatal(err)
	}
	verified, err := proof.VerifyProof(saved.Assertions[0], proof.Options{
		Keys: proof.DomainKeys(saved.KeysOf).Public, Network: saved.Network, Indexes: saved.Indexes,
	})
	if err != nil {
		t.Fatal(err)
	}
	if !verified.NotRevokedAt.IsZero() {
		t.Errorf("a file without an index proves that the assertion was active at %v", verified.NotRevokedAt)
	}
}

// savedAfterMove returns a saved proof in which the key "issuer" has signed a claim at one node, and a move
// from there into the issuer of news.example. That domain says that the key was stolen an hour later.
func savedAfterMove(t *testing.T) (saved proof.Saved, genuine *protocol.Issuer, move protocol.Record) {
	t.Helper()
	m := newTestAnswer(protocol.Development, 1)
	m.home = keyOf(home)
	m.written = noon
	m.issuer.Issued, m.issuer.VerifiedAt = noon, noon
	draft := m.build(t).issuer
	draft.Home = newHome
	genuine = must(draft.Sign(keyOf(newHome)))
	move = signer{"issuer", protocol.IssuerID(home, draft.Nonce), noon}.move(genuine.ID, home, 2)
	m.answer["proof"].(map[string]any)["migration"] = client.MigrationProof{
		Moves: list(string(move.Raw())), Issuers: list(string(genuine.Raw())),
	}
	m.answer["assertion"].(map[string]any)["issuer"].(map[string]any)["movedTo"] = client.Move{IssuerID: genuine.ID}
	later := noon.Add(time.Hour)
	return proof.Saved{
		Format: 1, Network: protocol.Development, Assertions: []json.RawMessage{must(json.Marshal(m.answer))},
		Evidence: list(string(signer{key: "new", at: later}.notice(draft.Domain, "issuer", later).Raw())),
	}, genuine, move
}

func TestAMoveInASavedProofNeedsItsLogOrAPublishedKey(t *testing.T) {
	for _, c := range []struct {
		name, published  string
		logged, unlinked bool
		want             string
	}{
		{name: "a thief has backdated it", published: "new"},
		{name: "the new home has logged it", published: "new", logged: true, want: "news.example"},
		{name: "only an unrelated key has reported its key", published: "new", logged: true, unlinked: true},
		{name: "its key is published", published: "issuer", want: "news.example"},
	} {
		saved, genuine, move := savedAfterMove(t)
		if !c.unlinked {
			link := signer{key: "new", at: noon}.link(genuine.Domain, "issuer")
			saved.Evidence = append(saved.Evidence, string(link.Raw()))
		}
		if c.logged {
			var shown client.ProvenAssertion
			must(0, json.Unmarshal(saved.Assertions[0], &shown))
			log := proveLog(originOf(newHome).String(), list(entry{genuine, noon}, entry{move, noon}),
				list(vindex.Name{Space: vindex.Issuer, Text: genuine.ID}), headSigners{key: newHome, at: noon})
			index := &client.IndexProof{Logs: list(log), Records: list(bodyOf(genuine), bodyOf(move))}
			saved.Indexes = map[string]*client.IndexProof{shown.Assertion.ID: index}
		}
		token := protocol.DomainToken(genuine.ID, genuine.Domain, genuine.DomainNonce)
		dns := &newsroom{key: c.published, tokens: map[string][]string{genuine.Domain: {token}}}
		q := dns.ask(genuine.Domain, nil)
		verified := must(proof.VerifyProof(saved.Assertions[0], proof.Options{
			Keys: q.options.Keys, Domains: dns.published, Network: saved.Network, Indexes: saved.Indexes, Evidence: saved.Evidence,
		}))
		if got := position.FindingOf(verified.Decided, nil).Domain; got != c.want {
			t.Errorf("%s: the claim is by %q, want %q", c.name, got, c.want)
		}
		t.Run(c.name+" in JavaScript", func(t *testing.T) {
			q.domains = list(home, newHome, genuine.Domain)
			input := q.dnsForJavaScript()
			input["page"] = proof.WithChecksum(`<meta name="mir-proof" content=""><article></article>` +
				`<script type="application/json" id="mir-proof">` + string(must(json.Marshal(saved))) + `</script>`)
			if got := runJavaScript[position.Finding](t, list(input))[0].Domain; got != c.want {
				t.Errorf("the claim is by %q, want %q", got, c.want)
			}
		})
	}
}
