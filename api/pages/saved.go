package pages

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"sync"
	"time"

	"mirnode/assertions/proof"
	"mirnode/protocol"
)

// Saved is a proof as one file, which verifies itself without a network.
type Saved struct {
	Share
	Data   *proof.Saved
	Time   time.Time
	Partly bool // more was said than it has
}

// inline is what each saved proof has in place of links.
type inline struct {
	Script template.JS
	Style  template.CSS
	Policy string // allows those two, and nothing else
}

var savedInline = sync.OnceValue(func() inline {
	script, style := read("bundles/saved.js"), read("static/site.css")+read("html/saved.css")
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return base64.StdEncoding.EncodeToString(sum[:])
	}
	policy := fmt.Sprintf("default-src 'none'; script-src 'sha256-%s'; style-src 'sha256-%s'; base-uri 'none'",
		hash(script), hash(style))
	return inline{template.JS(script), template.CSS(style), policy} //nolint:gosec // embedded files
})

type savedPage struct {
	Saved
	inline
	Records template.JS
	QR      template.HTML
	Keys    map[string][]string
}

func (savedPage) template() string { return "saved.html" }

// Append appends the file.
func (s Saved) Append(b []byte) ([]byte, error) {
	records, err := json.MarshalIndent(s.Data, "", " ")
	if err != nil {
		return b, err
	}
	code, err := s.AppendQR(nil)
	if err != nil {
		return b, err
	}
	//nolint:gosec // encoding/json escapes "<", and the code has only numbers
	p := savedPage{s, savedInline(), template.JS(records), template.HTML(code), map[string][]string{}}
	for domain := range s.Data.Keys {
		keys, _ := s.Data.KeysOf(domain) // it never fails
		for _, key := range keys {
			p.Keys[domain] = append(p.Keys[domain], protocol.EncodePublicKey(key.Public))
		}
	}
	page, err := Append(nil, p)
	return append(b, proof.WithChecksum(string(page))...), err
}
