// Package sourcelink reads and writes the link from a statement to its source, such as the original
// picture or a correction.
//
// The link is the last word of the statement's signed context:
//
//	Fake. We never published this. https://herald.test/corrections/17
//
// So it is signed, proved, withdrawn and withheld with the rest of the statement, and older nodes show
// it as text. A link is an https address in ASCII, without a user name or a port, so that every parser
// finds the same host in it. api/pages/js/sourcelink.js writes links in a browser, and both pass
// testdata/vectors.json.
package sourcelink

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/idna"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// endOfSentence has the characters that belong to the sentence around an address if they come last.
const endOfSentence = ".,;:!)"

var (
	signedLink = lazyregexp.New(`^https://(?P<host>[a-z0-9-]+(?:\.[a-z0-9-]+)+)(?:[/?#][!-~]*)?$`)
	typedLink  = lazyregexp.New(`^(?i:https://)?(?P<host>[^/?#:@\\\s]+)(?P<rest>[/?#].*)?$`)
)

var errNoAddress = errors.New("the link must be a web address that begins with https://, without a user name or a port")

// Attach returns a context that ends with a link to the address, in place of any link that it had. The
// address is as a person types or copies it, and "https://" may be missing. An empty address changes
// nothing. The error says why the address is no link, or that the result exceeds [protocol.MaxContext].
func Attach(context, address string) (string, error) {
	if address = strings.TrimSpace(address); address == "" {
		return context, nil
	}
	typed := typedLink.FindStringSubmatch(address)
	if typed == nil {
		return "", errNoAddress
	}
	host, err := idna.Lookup.ToASCII(strings.TrimSuffix(typed[1], "."))
	link := "https://" + host + escaped(typed[2])
	if err != nil || Host(link) == "" {
		return "", errNoAddress
	}
	words, _ := Split(context)
	joined := strings.TrimSpace(strings.TrimSpace(words) + " " + link)
	if length := utf8.RuneCountInString(joined); length > protocol.MaxContext {
		return "", fmt.Errorf("the context and the link have %d characters together, and the limit is %d",
			length, protocol.MaxContext)
	}
	return joined, nil
}

// escaped percent-encodes the bytes that cannot be in a link, or cannot end one.
func escaped(rest string) string {
	var b strings.Builder
	for i, c := range []byte(rest) {
		endsSentence := i == len(rest)-1 && strings.IndexByte(endOfSentence, c) >= 0
		if c <= ' ' || c > '~' || endsSentence {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// Split returns the words of a context and its link. Without a link, the words are the whole context.
func Split(context string) (words, link string) {
	trimmed := strings.TrimRightFunc(context, unicode.IsSpace)
	start := strings.LastIndexAny(trimmed, " \t\n") + 1
	if Host(trimmed[start:]) == "" {
		return context, ""
	}
	return strings.TrimRightFunc(trimmed[:start], unicode.IsSpace), trimmed[start:]
}

// Host returns the host name of a link, or "" if the text is not a link.
func Host(link string) string {
	found := signedLink.FindStringSubmatch(link)
	if found == nil || strings.ContainsAny(link[len(link)-1:], endOfSentence) {
		return ""
	}
	return found[1]
}

// OnDomain reports whether a link leads to the domain or to one of its subdomains. Readers are offered a
// link only if it is on the issuer's verified domain. The domain is in lower case, or "" for none.
func OnDomain(link, domain string) bool {
	return domain != "" && strings.HasSuffix("."+Host(link), "."+domain)
}
