package index_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"mirnode/conformance/logread"
	"mirnode/conformance/reference/index"
)

var update = flag.Bool("update", false, "write vectors.json")

type vectors struct {
	About   string   `json:"about"`
	Entries []entry  `json:"entries"`
	Proofs  []proof  `json:"proofs"`
	Head    headNote `json:"head"`
}

type entry struct {
	Why  string   `json:"why"`
	Kind string   `json:"kind"`
	Body string   `json:"body"`
	Keys []string `json:"keys"`
	Root string   `json:"root"`
}

type proof struct {
	Why   string         `json:"why"`
	Root  string         `json:"root"`
	Proof index.KeyProof `json:"proof"`
	Valid bool           `json:"valid"`
}

type headNote struct {
	IngestedAt string `json:"ingestedAt"`
	LogKey     string `json:"logKey"`
	Note       string `json:"note"`
	MirrorKey  string `json:"mirrorKey"`
	Check      string `json:"check"`
}

const about = `Test vectors for "The index" in docs/spec/peers.md. "entries" is one log, from position 0. Each entry's ` +
	`record hash is the SHA-256 of its body, "keys" are those that it is filed under, and "root" is the root of the ` +
	`index after it. The bodies are cut down to the members that the index reads. "head" is the head of that log, ` +
	`all of whose entries have the time "ingestedAt", with a mirror's check.`

var (
	photo     = fmt.Sprintf("%x", sha256.Sum256([]byte("photo")))
	assertion = "assertion_" + strings.Repeat("a1", 32)
	issuer    = "issuer_" + strings.Repeat("b2", 16)
)

func signed(payload string, args ...any) string {
	text, _ := json.Marshal(fmt.Sprintf(payload, args...))
	return fmt.Sprintf(`{"payload":%s}`, text)
}

// records returns the entries of the log, each with the number of keys that the page gives it.
func records() []struct {
	why, kind, body string
	keys            int
} {
	with := func(member string) string { return fmt.Sprintf(`{"id":"issuer_x","more":%s}`, member) }
	nested := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	zeros := func(n int) string { return "[" + strings.Repeat("0,", n-1) + "0]" }
	padded := func(n int) string { return with(`""`) + strings.Repeat(" ", n-len(with(`""`))) }
	return []struct {
		why, kind, body string
		keys            int
	}{
		{"a kind that is not indexed leaves the index empty", "claim", signed(`{"artifactHash":%q}`, photo), 0},
		{"an issuer's record", "issuer", fmt.Sprintf(`{"id":%q,"sequence":1}`, issuer), 1},
		{"an assertion", "assertion", signed(`{"artifactHash":%q,"issuerId":%q}`, photo, issuer), 1},
		{"upper case gives the same key", "assertion", signed(`{"artifactHash":%q}`, strings.ToUpper(photo)), 1},
		{"a successor", "assertion", signed(`{"artifactHash":%q,"supersedes":%q}`, photo, assertion), 2},
		{"a revocation", "revocation", signed(`{"assertionId":%q}`, assertion), 1},
		{"a direct revocation", "direct-revocation", signed(`{ "assertionId" : "assertion_c3" }`), 1},
		{"a key's revocation", "issuer-key-revocation", signed(`{"issuerId":%q}`, issuer), 1},
		{"a move", "issuer-move", signed(`{"issuerId":%q,"to":"issuer_d4"}`, issuer), 2},
		{"a move to the same ID is filed once", "issuer-move", signed(`{"issuerId":"issuer_d4","to":"ISSUER_D4"}`), 1},
		{"escapes are decoded", "issuer", `{"\u0069d":"issuer_\u00644"}`, 1},
		{"only ASCII letters change case", "issuer", `{"id":"issuer_Ä\ud83d\ude00"}`, 1},
		{"one member is enough", "assertion", signed(`{"artifactHash":7,"supersedes":%q}`, assertion), 1},
		{"an empty name", "issuer", `{"id":""}`, 0},
		{"a name with a lone surrogate", "issuer", `{"id":"issuer_\ud800"}`, 0},
		{"an escaped backslash is no surrogate", "issuer", `{"id":"issuer_\\ud800"}`, 1},
		{"a lone surrogate elsewhere", "issuer", with(`{"\ud800":"\udc00","\ud801":1}`), 1},
		{"a member of an inner object", "issuer", `{"inner":{"id":"issuer_x"}}`, 0},
		{"a payload that is no string", "revocation", `{"payload":{"assertionId":"assertion_c3"}}`, 0},
		{"a name twice", "issuer", `{"id":"issuer_x","\u0069d":"issuer_x"}`, 0},
		{"a name twice in an inner object", "issuer", with(`{"a":1,"a":1}`), 0},
		{"a name twice in the payload", "revocation", signed(`{"assertionId":"assertion_c3","a":1,"a":2}`), 0},
		{"not an object", "issuer", `["id","issuer_x"]`, 0},
		{"text after the object", "issuer", with("1") + "x", 0},
		{"a byte order mark", "issuer", "\ufeff" + with("1"), 0},
		{"a number that no float holds", "issuer", with("1e400"), 1},
		{"8 levels", "issuer", with(nested(7)), 1},
		{"9 levels", "issuer", with(nested(8)), 0},
		{"1,024 values", "issuer", with(zeros(1021)), 1},
		{"1,025 values", "issuer", with(zeros(1022)), 0},
		{"16,384 bytes", "issuer", padded(16_384), 1},
		{"16,385 bytes", "issuer", padded(16_385), 0},
	}
}

func prove(x index.Index, space, name string, listed int) index.KeyProof {
	p := x.Prove(index.Key(space, name), listed)
	k := index.KeyProof{Space: space, Name: name, Path: p.Path, Other: p.Other}
	for _, item := range p.Items {
		k.Items = append(k.Items, index.ItemJSON{Index: item.Index, Kind: item.Kind, Record: fmt.Sprintf("%x", item.Record)})
	}
	if p.Earlier.Count > 0 {
		k.Earlier = index.EarlierJSON{Count: p.Earlier.Count, Chain: p.Earlier.Chain[:]}
	}
	return k
}

func proofs(x index.Index) (list []proof) {
	add := func(why string, x index.Index, k index.KeyProof, valid bool) {
		list = append(list, proof{why, fmt.Sprintf("%x", x.Root()), k, valid})
	}
	present, absent := prove(x, "artifact", photo, 256), prove(x, "assertion", "assertion_e5", 256)
	add("an empty index", nil, prove(nil, "artifact", photo, 256), true)
	add("an artifact with three assertions", x, present, true)
	add("an issuer, deeper in the tree", x, prove(x, "issuer", "issuer_d4", 256), true)
	add("only the latest item is listed", x, prove(x, "issuer", issuer, 1), true)
	add("an assertion that is not revoked", x, absent, true)
	add("an empty proof for an index that is not empty", x, prove(nil, "artifact", photo, 256), false)

	k := present
	k.Items = k.Items[:2]
	add("an item is left out", x, k, false)
	k.Items = []index.ItemJSON{present.Items[1], present.Items[0], present.Items[2]}
	add("the items are out of order", x, k, false)
	k = prove(x, "artifact", "another", 256) // its search ends at the photo's leaf
	k.Name = photo
	add("a key is said to be absent at its own leaf", x, k, false)
	k.Space, k.Name = "issuer", issuer
	add("a key is said to be absent by the path to another leaf", x, k, false)
	k = absent
	k.Path = slices.Concat(k.Path[33:66], k.Path[:33], k.Path[66:])
	add("the bits do not decrease", x, k, false)
	k.Path = absent.Path[:len(absent.Path)-1]
	add("the path is cut off", x, k, false)
	return list
}

func signNote(t *testing.T, name, text string) (key, signed string) {
	t.Helper()
	seed := sha256.Sum256([]byte(name))
	private, key, err := note.GenerateKey(bytes.NewReader(seed[:]), name)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := note.NewSigner(private)
	if err != nil {
		t.Fatal(err)
	}
	data, err := note.Sign(&note.Note{Text: text}, signer)
	if err != nil {
		t.Fatal(err)
	}
	return key, string(data)
}

// TestVectors checks this package against the rules of the page, and that vectors.json is what it
// computes. go test -update writes the file. Package vindex checks the node against the same file.
func TestVectors(t *testing.T) {
	v := vectors{About: about, Head: headNote{IngestedAt: "2026-11-22T12:00:00.000Z"}}
	x, tree := index.Index{}, logread.Tree(nil)
	for i, r := range records() {
		keys, record := index.Keys(r.kind, []byte(r.body)), sha256.Sum256([]byte(r.body))
		if len(keys) != r.keys {
			t.Errorf("%s: %d keys, want %d", r.why, len(keys), r.keys)
		}
		x.Add(index.Item{Index: uint64(i), Kind: r.kind, Record: record}, keys)
		tree.Add(fmt.Appendf(nil, `{"ingestedAt":%q,"kind":%q,"record":"%x"}`, v.Head.IngestedAt, r.kind, record))
		e := entry{Why: r.why, Kind: r.kind, Body: r.body, Keys: []string{}, Root: fmt.Sprintf("%x", x.Root())}
		for _, key := range keys {
			e.Keys = append(e.Keys, hex.EncodeToString(key[:]))
		}
		v.Entries = append(v.Entries, e)
	}
	v.Proofs = proofs(x)
	for _, p := range v.Proofs {
		root, _ := index.ParseHash(p.Root)
		if err := p.Proof.Verify(root); (err == nil) != p.Valid {
			t.Errorf("%s: got %v, want valid: %t", p.Why, err, p.Valid)
		}
	}

	head := index.Head{
		Origin: "node.example/mir", Size: tree.Size(), LogRoot: tree.Root(), Root: x.Root(), Millis: 1_795_348_830_000,
	}
	v.Head.LogKey, v.Head.Note = signNote(t, head.Origin, head.Text())
	v.Head.MirrorKey, v.Head.Check = signNote(t, "mirror.example/mir", head.CheckText())
	v.Head.Check = v.Head.Check[len(head.CheckText())+1:]
	if parsed, err := index.ParseHead(v.Head.Note, v.Head.LogKey); err != nil || parsed != head {
		t.Errorf("the head is parsed as %+v, %v", parsed, err)
	}
	if _, err := index.ParseHead(v.Head.Note, v.Head.MirrorKey); err == nil {
		t.Error("the head verifies with another key")
	}
	if !head.Checked(v.Head.Check, v.Head.MirrorKey) || head.Checked(v.Head.Check, v.Head.LogKey) {
		t.Error("the check must verify with the mirror's key, and with no other")
	}

	want, err := json.MarshalIndent(v, "", "  ")
	if want = append(want, '\n'); err == nil && *update {
		err = os.WriteFile("vectors.json", want, 0o600)
	} else if !bytes.Equal(want, index.Vectors) {
		t.Error("vectors.json is not up to date: run go test ./conformance/reference/index -update")
	}
	if err != nil {
		t.Fatal(err)
	}
}
