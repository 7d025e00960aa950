package protocol

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/strictjson"
)

// keyAlgorithm is the only value that a key entry's alg may have.
const keyAlgorithm = "Ed25519"

// maxKeyValues bounds the values in a key document or file. That is more than the entries that fit
// into MaxKeyDocumentBytes have, unknown members included.
const maxKeyValues = 4096

// KeyDocument is the content of https://{domain}/.well-known/mir.json.
type KeyDocument struct {
	Keys     []DomainKey // in the document's order, without ignored ones
	Problems []string    // the ignored entries, and why
}

// KeyFile is the content of a file of keys.
type KeyFile struct {
	Keys     []NamedKey // in the file's order, without ignored ones
	Problems []string   // the ignored entries, and why
}

// NamedKey is a key from a file, with its name there; "" if the file is a mir.json.
type NamedKey struct {
	Name string
	Key  DomainKey
}

// ParseKeyDocument parses a mir.json document. It ignores unknown members. It skips an entry
// without a valid key, or with a fingerprint that an earlier entry has, and reports it in Problems.
// The error is an [*Error] with [KeyNotFound], for a document that is invalid as a whole.
func ParseKeyDocument(data []byte) (KeyDocument, error) {
	root, err := parseKeyJSON(data)
	if err != nil {
		return KeyDocument{}, err
	}
	return keyDocument(root)
}

// ParseKeyFile parses keys in either of two forms: a mir.json document, or an object that maps
// arbitrary names to such entries, where several names may have the same key. Invalid entries are
// treated as in [ParseKeyDocument].
func ParseKeyFile(data []byte) (KeyFile, error) {
	root, err := parseKeyJSON(data)
	if err != nil {
		return KeyFile{}, err
	}
	var file KeyFile
	if keys, ok := root.Lookup("keys"); ok && keys.Kind() == strictjson.Array {
		doc, err := keyDocument(root)
		for _, k := range doc.Keys {
			file.Keys = append(file.Keys, NamedKey{Key: k})
		}
		file.Problems = doc.Problems
		return file, err
	}
	for i := range root.Len() {
		m := root.Member(i)
		key, err := keyEntry(m.Value)
		if err != nil {
			file.Problems = append(file.Problems, fmt.Sprintf("the entry %s is ignored: %v", quote(m.Name.Text), err))
			continue
		}
		file.Keys = append(file.Keys, NamedKey{Name: m.Name.Text, Key: key})
	}
	return file, nil
}

func parseKeyJSON(data []byte) (strictjson.Value, error) {
	const hint = `a key document is {"keys":[{"pub":"…","fingerprint":"…",` +
		`"alg":"Ed25519","created":"…","expires":null}]}`
	if len(data) > MaxKeyDocumentBytes {
		return strictjson.Value{}, refuse(KeyNotFound, hint, "the key document is larger than %d bytes",
			MaxKeyDocumentBytes)
	}
	if bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")) {
		return strictjson.Value{}, refuse(KeyNotFound, "save it as UTF-8",
			"the key document is in UTF-16 instead of UTF-8")
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff")) // some editors write one (RFC 8259 section 8.1)
	root, err := strictjson.Parse(data, strictjson.Limits{Depth: MaxDepth, Values: maxKeyValues})
	if err != nil {
		return strictjson.Value{}, refuse(KeyNotFound, hint, "the key document cannot be read: %v", err)
	}
	if root.Kind() != strictjson.Object {
		return strictjson.Value{}, refuse(KeyNotFound, hint, "the key document is %v instead of an object", root.Kind())
	}
	return root, nil
}

func keyDocument(root strictjson.Value) (KeyDocument, error) {
	keys, ok := root.Lookup("keys")
	if !ok || keys.Kind() != strictjson.Array {
		return KeyDocument{}, refuse(KeyNotFound, "put the keys in an array named keys",
			"the key document has no array named keys")
	}
	var doc KeyDocument
	seen := make(map[string]bool)
	for i := range keys.Len() {
		key, err := keyEntry(keys.Element(i))
		if err == nil && seen[key.Fingerprint] {
			err = errors.New("an earlier entry has the same key")
		}
		if err != nil {
			doc.Problems = append(doc.Problems, fmt.Sprintf("keys[%d] is ignored: %v", i, err))
			continue
		}
		seen[key.Fingerprint] = true
		doc.Keys = append(doc.Keys, key)
	}
	return doc, nil
}

// keyEntry parses one entry. Its errors are the text of Problems.
func keyEntry(entry strictjson.Value) (DomainKey, error) {
	if entry.Kind() != strictjson.Object {
		return DomainKey{}, fmt.Errorf("it is %v instead of an object", entry.Kind())
	}
	text := func(name string) string {
		v, _ := entry.Lookup(name)
		return v.Text()
	}
	if alg := text("alg"); alg != keyAlgorithm {
		return DomainKey{}, fmt.Errorf("its alg is %s instead of %q", quote(alg), keyAlgorithm)
	}
	pub, err := ParsePublicKey(text("pub"))
	if refusal, ok := errors.AsType[*Error](err); ok {
		return DomainKey{}, errors.New(refusal.Message)
	}
	key := DomainKey{Public: pub, Fingerprint: Fingerprint(pub)}
	if text("fingerprint") != key.Fingerprint {
		return DomainKey{}, fmt.Errorf("its fingerprint is %s, but the fingerprint of its key is %s",
			quote(text("fingerprint")), key.Fingerprint)
	}
	if key.Created, err = keyTime(entry, "created"); err != nil {
		return DomainKey{}, err
	}
	if key.Expires, err = keyTime(entry, "expires"); err != nil {
		return DomainKey{}, err
	}
	return key, nil
}

// keyTime reads a time that may be absent or null. An invalid time is an error, because ignoring it
// would extend the key's life. So is the beginning of year 1, Go's zero time, and a time that in
// UTC is outside the years that RFC 3339 can write.
func keyTime(entry strictjson.Value, name string) (time.Time, error) {
	v, ok := entry.Lookup(name)
	if !ok || v.Kind() == strictjson.Null {
		return time.Time{}, nil
	}
	t, ok := parseTimestamp(v.Text())
	if !ok || v.Kind() != strictjson.String {
		return time.Time{}, fmt.Errorf("its %s is not an RFC 3339 time: %s", name, quote(v.Literal()))
	}
	if t.IsZero() || t.Year() < 1 || t.Year() > 9999 {
		return time.Time{}, fmt.Errorf("its %s is not in the years 1 to 9999 UTC: %s", name, quote(v.Literal()))
	}
	return t, nil
}

// JSON returns the document to publish, indented, with a final newline and without Problems.
func (d KeyDocument) JSON() []byte {
	type entry struct {
		Pub         string  `json:"pub"`
		Fingerprint string  `json:"fingerprint"`
		Alg         string  `json:"alg"`
		Created     string  `json:"created,omitempty"`
		Expires     *string `json:"expires"`
	}
	entries := make([]entry, 0, len(d.Keys))
	for _, k := range d.Keys {
		e := entry{Pub: EncodePublicKey(k.Public), Fingerprint: Fingerprint(k.Public), Alg: keyAlgorithm}
		if !k.Created.IsZero() {
			e.Created = k.Created.UTC().Format(time.RFC3339Nano)
		}
		if !k.Expires.IsZero() {
			expires := k.Expires.UTC().Format(time.RFC3339Nano)
			e.Expires = &expires
		}
		entries = append(entries, e)
	}
	out, err := json.MarshalIndent(map[string]any{"keys": entries}, "", "  ")
	if err != nil {
		panic(err) // strings always encode
	}
	return append(out, '\n')
}
