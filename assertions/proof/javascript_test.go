package proof_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// question is the input of one check.
type question struct {
	answer  client.ProvedLookup
	options proof.LookupOptions
	domains []string // all that the options can look up
}

func (q *question) verify() *proof.Completeness {
	return proof.VerifyLookup(&q.answer, q.answer.ArtifactHash, q.options)
}

// dnsForJavaScript returns the key documents and the tokens of the domains, as testdata/verify.mjs reads them.
func (q *question) dnsForJavaScript() map[string]any {
	documents, tokens := map[string]json.RawMessage{}, map[string][]string{}
	input := map[string]any{"documents": documents}
	for _, domain := range q.domains {
		var published proof.Published
		if q.options.Domains != nil {
			published = must(q.options.Domains(domain))
			tokens[domain] = published.Tokens
			input["tokens"] = tokens
		}
		var document protocol.KeyDocument
		for _, public := range must(q.options.Keys(domain)) {
			key := protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}
			if at := slices.IndexFunc(published.Keys, func(k protocol.DomainKey) bool { return public.Equal(k.Public) }); at >= 0 {
				key.Expires = published.Keys[at].Expires
			}
			document.Keys = append(document.Keys, key)
		}
		documents[domain] = document.JSON()
	}
	return input
}

// runJavaScript returns what testdata/verify.mjs makes of each input.
func runJavaScript[T any](t *testing.T, inputs []map[string]any) (results []T) {
	t.Helper()
	node := proctest.NodeJS(t.Context(), t, "testdata/verify.mjs")
	// A node leaves out the times that are not set.
	node.Stdin = bytes.NewReader(bytes.ReplaceAll(must(json.Marshal(inputs)), []byte(`"0001-01-01T00:00:00Z"`), []byte("null")))
	node.Stderr = t.Output()
	if out, err := node.Output(); err != nil || json.Unmarshal(out, &results) != nil || len(results) != len(inputs) {
		t.Fatalf("verify.mjs = %v, want %d results:\n%s", err, len(inputs), out)
	}
	return results
}

func verifyInJavaScript(t *testing.T, questions []question) []*proof.Completeness {
	t.Helper()
	var inputs []map[string]any
	for _, q := range questions {
		input, o := q.dnsForJavaScript(), q.options
		input["answer"] = q.answer
		input["options"] = map[string]any{
			"network": o.Network, "domain": o.Filter.Domain, "issuer": o.Filter.Issuer, "tokens": o.Tokens,
			"nodes": o.Nodes, "now": o.Now,
		}
		inputs = append(inputs, input)
	}
	return runJavaScript[*proof.Completeness](t, inputs)
}

// wantSameResult compares two results, apart from the members that only Go has.
func wantSameResult(t *testing.T, name string, inGo, inJavaScript *proof.Completeness) {
	t.Helper()
	inGo.Assertions = nil
	for i := range inGo.Findings {
		inGo.Findings[i].Record = ""
	}
	if want, got := fmt.Sprintf("%+v", inGo), fmt.Sprintf("%+v", inJavaScript); got != want {
		t.Errorf("%s:\nGo: %s\nJS: %s", name, want, got)
	}
}

// TestJavaScriptAgrees gives mir.js the answers of the other tests.
func TestJavaScriptAgrees(t *testing.T) {
	testtier.Long(t)
	cases := slices.Concat(answers, handovers)
	var questions []question
	for _, c := range cases {
		questions = append(questions, played(c.play).question)
	}
	for i, got := range verifyInJavaScript(t, questions) {
		wantSameResult(t, cases[i].name, questions[i].verify(), got)
	}
}
