package scenario

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"html"
	"net/url"
	"slices"
	"strings"
	"sync"

	"mirnode/conformance/cases"
	"mirnode/internal/base/lazyregexp"
)

// Bounds of what is removed from reports.
const (
	minSecret  = 8       // bytes: shorter texts also occur by chance
	maxSecret  = 1 << 10 // bytes
	maxSecrets = 2000    // of a run, which has some hundreds. The given ones come first and are never dropped
	minPart    = 10      // bytes of a secret that was cut off: API keys have a common prefix
	hidden     = "(hidden)"
)

// secrets are the API keys that a run was given or has seen. Reports are passed on, and a node may
// return a key anywhere: so all texts of a case are searched for them, in all common encodings.
// Safe for concurrent use.
type secrets struct {
	mu       sync.Mutex
	known    map[string]bool
	spelled  []string
	replacer *strings.Replacer   // of spelled; nil: must be rebuilt
	begins   map[string][]string // the encoded secrets, by their prefixes
}

// keyInAnswer finds API keys, and the tokens of programs, in JSON at any place.
var keyInAnswer = lazyregexp.New(`"(?:apiKey|access_token|device_code)"\s*:\s*("(?:[^"\\]|\\.)*")`)

// learn adds the API keys in an answer.
func (s *secrets) learn(answer []byte) {
	if !bytes.Contains(answer, []byte(`"apiKey"`)) && !bytes.Contains(answer, []byte(`_token"`)) &&
		!bytes.Contains(answer, []byte(`"device_code"`)) {
		return
	}
	for _, found := range keyInAnswer.FindAllSubmatch(answer, maxSecrets) {
		var key string
		if json.Unmarshal(found[1], &key) == nil {
			s.add(key)
		}
		s.add(string(found[1][1 : len(found[1])-1])) // in the encoding of the answer
	}
}

// add adds a secret.
func (s *secrets) add(secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(secret) < minSecret || len(secret) > maxSecret || s.known[secret] || len(s.known) >= maxSecrets {
		return
	}
	if s.known == nil {
		s.known, s.begins = map[string]bool{}, map[string][]string{}
	}
	s.known[secret], s.replacer = true, nil
	for _, encoding := range encodings(secret) {
		s.spelled = append(s.spelled, encoding)
		begin := encoding[:min(minPart, len(encoding))]
		s.begins[begin] = append(s.begins[begin], encoding)
	}
}

// encodings are those in which a secret may be returned.
func encodings(secret string) []string {
	all := []string{secret, url.QueryEscape(secret), url.PathEscape(secret), html.EscapeString(secret),
		hex.EncodeToString([]byte(secret)), strings.ToUpper(hex.EncodeToString([]byte(secret)))}
	if quoted, err := json.Marshal(secret); err == nil {
		all = append(all, string(quoted[1:len(quoted)-1]))
	}
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding} {
		for before := range 3 { // the offset in an encoded text, on which the characters depend
			text := encoding.EncodeToString(append(make([]byte, before), secret...))
			all = append(all, text[(before*8+5)/6:(before+len(secret))*8/6])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// hide removes the secrets from a text, including the beginning of one at the end of a cut text.
func (s *secrets) hide(text string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.known) == 0 || len(text) < minSecret {
		return text
	}
	if s.replacer == nil {
		// the longest first
		slices.SortFunc(s.spelled, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
		pairs := make([]string, 0, 2*len(s.spelled))
		for _, encoding := range s.spelled {
			pairs = append(pairs, encoding, hidden)
		}
		s.replacer = strings.NewReplacer(pairs...)
	}
	const cut = "…"
	pieces := strings.Split(s.replacer.Replace(text), cut)
	for i, piece := range pieces {
		pieces[i] = s.hideEnd(piece)
	}
	return strings.Join(pieces, cut)
}

// hideEnd removes the beginning of a secret at the end of a text. The caller holds the mutex.
func (s *secrets) hideEnd(text string) string {
	// no encoding is over three times as long as the secret, except HTML's
	for i := max(0, len(text)-3*maxSecret); i+minPart <= len(text); i++ {
		for _, encoding := range s.begins[text[i:i+minPart]] {
			if strings.HasPrefix(encoding, text[i:]) {
				return text[:i] + hidden
			}
		}
	}
	return text
}

// clean removes the secrets from a finding, and cuts the exchanges to their final size.
func (s *secrets) clean(found *cases.Finding) {
	found.Message, found.Choice, found.Skipped = s.hide(found.Message), s.hide(found.Choice), s.hide(found.Skipped)
	for i := range found.Exchanges {
		e := &found.Exchanges[i]
		e.What = s.hide(e.What)
		e.Sent, e.Received = cutTo([]byte(s.hide(string(e.Sent))), maxKept), cutTo([]byte(s.hide(string(e.Received))),
			maxKept)
	}
}
