package index

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// Head is the content of an index head.
type Head struct {
	Origin        string
	Size          int64
	LogRoot, Root Hash
	Millis        int64 // Unix time
}

func (h Head) lines(first string) string {
	encode := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("%s\n%s\n%d\n%s\n%s\n", first, h.Origin, h.Size, encode(h.LogRoot[:]), encode(h.Root[:]))
}

// Text returns the text that the log's key signs.
func (h Head) Text() string { return fmt.Sprintf("%s%d\n", h.lines("mir-index-head/v1"), h.Millis) }

// CheckText returns the text that a mirror's key signs.
func (h Head) CheckText() string { return h.lines("mir-index-check/v1") }

// open returns the text of a note with one signature, which must be by this verifier key.
func open(signed, key string) (string, error) {
	verifier, err := note.NewVerifier(key)
	if err != nil {
		return "", err
	}
	n, err := note.Open([]byte(signed), note.VerifierList(verifier))
	if err != nil {
		return "", err
	}
	if strings.Count(signed[len(n.Text):], "\n") != 2 {
		return "", errors.New("there is more than one signature")
	}
	return n.Text, nil
}

// ParseHead verifies a head of a node's current log with that log's verifier key.
func ParseHead(signed, key string) (h Head, _ error) {
	text, err := open(signed, key)
	if err != nil {
		return h, fmt.Errorf("the index head: %w", err)
	}
	var logRoot, root string
	_, _ = fmt.Sscanf(text, "mir-index-head/v1\n%s\n%d\n%s\n%s\n%d\n", &h.Origin, &h.Size, &logRoot, &root, &h.Millis)
	for hash, encoded := range map[*Hash]string{&h.LogRoot: logRoot, &h.Root: root} {
		raw, _ := base64.StdEncoding.DecodeString(encoded)
		copy(hash[:], raw)
	}
	if h.Text() != text || h.Size < 0 || !strings.HasPrefix(key, h.Origin+"+") { // this finds every error above
		return h, fmt.Errorf("the index head is malformed, or is that of another log: %.300q", text)
	}
	return h, nil
}

// Checked reports whether a line is the check of this head by the mirror with this verifier key.
func (h Head) Checked(line, key string) bool {
	_, err := open(h.CheckText()+"\n"+line, key)
	return err == nil
}

// KeyProof is a proof as an answer has it.
type KeyProof struct {
	Space   string      `json:"space"`
	Name    string      `json:"name"`
	Path    []byte      `json:"path,omitempty"`
	Other   []byte      `json:"other,omitempty"`
	Items   []ItemJSON  `json:"items,omitempty"`
	Earlier EarlierJSON `json:"earlier,omitzero"`
}

// ItemJSON is an item as an answer has it.
type ItemJSON struct {
	Index  uint64 `json:"index"`
	Kind   string `json:"kind"`
	Record string `json:"record"`
}

// EarlierJSON stands for the items that an answer leaves out.
type EarlierJSON struct {
	Count uint64 `json:"count"`
	Chain []byte `json:"chain"`
}

// Verify checks the proof against a root.
func (k *KeyProof) Verify(root Hash) error {
	p := Proof{Path: k.Path, Other: k.Other, Earlier: Earlier{Count: k.Earlier.Count}}
	copy(p.Earlier.Chain[:], k.Earlier.Chain)
	for _, item := range k.Items {
		record, err := ParseHash(item.Record)
		if err != nil {
			return err
		}
		p.Items = append(p.Items, Item{item.Index, item.Kind, record})
	}
	return p.Verify(root, Key(k.Space, k.Name))
}

// ParseHash parses a hash or a key in hex.
func ParseHash(text string) (Hash, error) {
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != len(Hash{}) {
		return Hash{}, fmt.Errorf("%.80q is not a hash in hex", text)
	}
	return Hash(raw), nil
}
