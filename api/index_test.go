package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/logs/logindex"
)

// addIndex gives the fixture's node an index, which each proved look-up brings up to date.
func (f *fixture) addIndex(t *testing.T) {
	f.rebuild(t, func(o *api.Options) {
		var err error
		o.Index, err = logindex.New(logindex.Options{
			Store: f.store, Origin: o.Origin, Signer: ownLog(t, o.Origin).Signer, Withheld: o.Withheld.Record, Now: o.Now,
		})
		must(t, err)
		must(t, o.Index.Sync(t.Context()))
	})
}

// proved returns the verified proof in an answer, and how many items it has under each name.
func (f *fixture) proved(t *testing.T, target string) (client.IndexProof, map[string]int) {
	t.Helper()
	var answer struct{ Index client.IndexProof }
	body := f.get(t, target).Body.Bytes()
	if err := json.Unmarshal(body, &answer); err != nil || len(answer.Index.Logs) != 1 {
		t.Fatalf("%s: decoding failed with %v: %s, want an answer with the proof of one log", target, err, body)
	}
	head, _, err := vindex.ReadHead([]byte(answer.Index.Logs[0].Head))
	must(t, err)
	items := map[string]int{}
	for _, key := range answer.Index.Logs[0].Keys {
		must(t, key.Verify(head.Root))
		items[key.Name] = len(key.Items)
	}
	return answer.Index, items
}

func TestProvedAnswersCoverRevocationsAndAdmitWhatIsWithheld(t *testing.T) {
	f := newFixture(t, withholds)
	f.addIndex(t)
	p, hash := f.publisher(t, "Example News"), file("a story")
	id := p.says(t, "NOT_ISSUED_BY", hash, abuse)
	lookup := "/assertions?prove=true&hash=" + strings.ToUpper(hash)
	_, items := f.proved(t, lookup)
	if revocations, proved := items[id]; len(items) != 3 || items[hash] != 1 || items[p.id] == 0 || !proved || revocations != 0 {
		t.Errorf("the look-up proves %v", items)
	}
	if _, items := f.proved(t, "/assertions?prove=true&hash="+file("unknown")+"&issuer="+p.id); len(items) != 2 || items[p.id] == 0 {
		t.Errorf("the look-up of an unknown file for one issuer proves %v", items)
	}

	p.post(t, "/assertions/"+id+"/revoke", encoded(p.revocation(id, "REVOKE")))
	if proof, items := f.proved(t, "/assertions/"+id+"?prove=true"); items[id] != 1 || len(proof.Records) != 2 {
		t.Errorf("the revoked assertion comes with %v and %+v", items, proof.Records)
	}

	f.withhold(t, id, client.WithheldRecord, false)
	proof, items := f.proved(t, lookup)
	if record := proof.Records[0]; items[hash] != 1 || items[id] != 1 || !record.Missing || record.Withheld == nil ||
		strings.Contains(f.get(t, lookup).Body.String(), abuse) {
		t.Errorf("the withheld assertion comes with %v and %+v", items, record)
	}
	first := proof.Logs[0].Keys[0].Items[0]
	key := vindex.KeyOf(vindex.Artifact, hash)
	keys := f.get(t, fmt.Sprintf("/log/index/keys?log=%s&entries=%d,999", proof.Logs[0].Origin, first.Index))
	if want := fmt.Sprintf(`{"entries":[{"index":%d,"keys":["%x"]}]}`, first.Index, key); strings.TrimSpace(keys.Body.String()) != want {
		t.Errorf("the keys of the withheld assertion are %s, want %s", keys.Body, want)
	}
	selection := f.get(t, fmt.Sprintf("/log/index/selection?log=%s&hash=%s&issuer=%s", proof.Logs[0].Origin, hash, p.id))
	if want := fmt.Sprintf(`%s\n%d %s\n\n`, p.id, first.Index, first.Record); !strings.Contains(selection.Body.String(), want) {
		t.Errorf("the selection is %s, and must list the withheld assertion as %s", selection.Body, want)
	}
	if heads := f.get(t, "/log/index").Body.String(); !strings.Contains(heads, "mir-index-head/v1") {
		t.Errorf("the heads are %s", heads)
	}
}

func TestRequestsForProofsAreChecked(t *testing.T) {
	f, lookup := newFixture(t), "/assertions?hash="+file("a story")
	for target, status := range map[string]int{
		lookup + "&prove=true":             200, // a node without an index lists no logs
		lookup + "&prove=false":            200,
		lookup + "&prove=yes":              400,
		lookup + "&logs=a.test/mir":        400,
		lookup + "&prove=true&logs=":       400,
		lookup + "&prove=true&logs=a.test": 400,
		lookup + "&prove=true&logs=a.test/mir" + strings.Repeat(",a.test/mir", client.MaxProvedLogs): 400,
		"/log/index":        200,
		"/log/index/faults": 200,
		"/log/index/selection?log=a.test/mir&hash=" + file("a story") + "&issuer=issuer_" + strings.Repeat("0", 32): 404,
		"/log/index/selection?log=a.test/mir&hash=" + file("a story") + "&issuer=nobody":                            400,
		"/log/index/selection?log=a.test/mir&hash=00&issuer=issuer_" + strings.Repeat("0", 32):                      400,
		"/log/index/keys?log=a.test/mir&entries=1":                                                                  200,
		"/log/index/keys?log=a.test/mir&entries=-1":                                                                 400,
		"/log/index/keys?entries=1":                                                                                 400,
		"/log/index/keys?log=a.test/mir&entries=1" + strings.Repeat(",1", logindex.MaxEntries):                      400,
	} {
		if w := f.get(t, target); w.Code != status {
			t.Errorf("%s: status %d, want %d: %s", target, w.Code, status, w.Body)
		}
	}
}
