package pages

import (
	"cmp"
	"net/url"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/idna"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/document"
	"mirnode/internal/format/language"
	"mirnode/internal/format/sharelink"
	"mirnode/protocol"
)

// MinPrefix is how many hex digits of a SHA-256 the search needs. With 32, making another file that
// has the same digits takes 2^128 attempts, and preparing two such files 2^64. With the 16 of a
// shortened link, that pair takes 2^32 attempts, which is minutes on a laptop.
const MinPrefix = 32

// maxSearch is how many characters the search box takes.
const maxSearch = 2000

// SearchKind says what somebody typed into the search box. The kinds that lead to no page have an
// explanation under the key "search.KIND" in package language.
type SearchKind string

// The kinds, with the Value that a Search has for each.
const (
	SearchNothing  SearchKind = ""
	SearchPage     SearchKind = "page"     // the path of a page on this node
	SearchHash     SearchKind = "hash"     // 64 hex digits, which may be a file's SHA-256 or a subject
	SearchPrefix   SearchKind = "prefix"   // MinPrefix to 63 hex digits
	SearchShort    SearchKind = "short"    // fewer hex digits
	SearchLong     SearchKind = "long"     // more than 64 hex digits
	SearchCutID    SearchKind = "id"       // the beginning of an ID
	SearchAddress  SearchKind = "address"  // another web address; its domain, or ""
	SearchFileName SearchKind = "filename" // ""
	SearchClaim    SearchKind = "claim"    // "" for a signed claim or a part of one
	SearchBoth     SearchKind = "both"     // "" for a text with both an ID and a hash
	SearchText     SearchKind = "text"     // "" for a text that cannot be an issuer's name
)

// Search is what somebody typed into the search box.
type Search struct {
	Kind  SearchKind
	Value string
}

// maxName is the most characters that are searched for as an issuer's name.
const maxName = 200

var (
	linkToSubject = lazyregexp.New(`/claims\?(?:\S*&)?subject=([0-9a-f]{64})\b`)
	linkToLog     = lazyregexp.New(`/logs/[0-9a-f]{64}(?:/[0-9]{1,19})?\b`)
	linkToDomain  = lazyregexp.New(`(?:/domains/|/claims\?(?:\S*&)?domain=)([a-z0-9.-]*[a-z0-9])`)
	recordID      = lazyregexp.New(`\b(claim|assertion|issuer)_([0-9a-f]*)`)
	fileName      = lazyregexp.New(
		`\.(?:jpe?g|png|gif|webp|avif|heic|tiff?|svg|mp[34]|mov|webm|mkv|pdf|docx?|json|html?|txt|eml)$`)
	hexDigits = lazyregexp.New(`\b[0-9a-f]{8,}\b`)
)

// ParseSearch tells what a text is. It never asks anybody, and never fetches an address.
func ParseSearch(text string) Search {
	text = strings.TrimSpace(strings.ToValidUTF8(text, ""))
	if text == "" {
		return Search{}
	}
	if document.IsPrivate(text) { // its hashes are not those of files
		return Search{Kind: SearchClaim}
	}
	if utf8.RuneCountInString(text) > maxSearch {
		return Search{Kind: SearchText}
	}
	lower := strings.ToLower(sharelink.Unescape(text)) // mail programs wrap links in their own
	if domain := domainIn(lower); domain != "" && !fileName.MatchString(lower) {
		return Search{SearchPage, DomainPath(domain)}
	}
	if q, ok := sharelink.SoleQuestionIn(text); ok {
		return Search{SearchPage, q.Link("")}
	}
	switch hash, isQuestion := sharelink.HashBesideID(lower); {
	case isQuestion:
		return Search{SearchHash, hash}
	case hash != "":
		return Search{Kind: SearchBoth}
	case sharelink.HasID(lower) && sharelink.EndsLikeFileName(lower): // a forged file can have a genuine claim's name
		return Search{Kind: SearchFileName}
	}
	// Mail programs also break long lines.
	for _, candidate := range []string{lower, strings.Join(strings.Fields(lower), "")} {
		if found := cmp.Or(parseID(candidate, text), parseLink(candidate, text)); found.Kind == SearchPage {
			return found
		}
	}
	return cmp.Or(parseID(lower, text), parseDigits(lower), parseAddress(lower), parseName(text))
}

// parseID finds the ID of a record or an issuer in a text. The text was made from the message, which still
// has its spaces and its escapes.
func parseID(text, message string) Search {
	found := recordID.FindStringSubmatch(text)
	switch {
	case found == nil:
		return Search{}
	case isSpeakerOfLink(text, message, found[0]):
		return Search{}
	case protocol.IsIssuerID(found[0]):
		return Search{SearchPage, IssuerPath(found[0])}
	case found[1] != "issuer" && len(found[2]) == 64:
		return pageOf(message, found[0])
	case len(found[2]) < 8: // part of a name, or of somebody else's address
		return Search{}
	}
	return Search{SearchCutID, found[0]}
}

// pageOf returns the page that answers the whole question of a text's link to an ID.
func pageOf(text, id string) Search {
	return Search{SearchPage, sharelink.QuestionIn(text, id).Link("")}
}

// isSpeakerOfLink reports whether an ID only says who leads the page of a text's link to a file. A line
// break may have shortened the ID, and the next word may have lengthened it.
func isSpeakerOfLink(text, message, id string) bool {
	digits := sharelink.LinkedDigits(strings.Join(strings.Fields(text), ""))
	if digits == "" {
		return false
	}
	q := sharelink.QuestionIn(message, digits)
	return q.Issuer != "" && (strings.HasPrefix(q.Issuer, id) || strings.HasPrefix(id, q.Issuer))
}

// parseLink finds a link to any node, and returns the same page at this one. The message is as for parseID.
func parseLink(text, message string) Search {
	if hash := sharelink.LinkedHash(text); hash != "" {
		return pageOf(message, hash)
	}
	if found := linkToSubject.FindStringSubmatch(text); found != nil {
		return Search{SearchPage, SubjectPath(found[1])}
	}
	if found := linkToDomain.FindStringSubmatch(text); found != nil && !fileName.MatchString(found[1]) {
		if domain := domainIn(found[1]); domain != "" {
			return Search{SearchPage, DomainPath(domain)}
		}
	}
	if found := linkToLog.FindString(text); found != "" {
		return Search{SearchPage, found}
	}
	return Search{}
}

// parseDigits finds a hash or the beginning of one. A video's description has it twice, at different
// lengths, so the longest counts.
func parseDigits(text string) Search {
	plain := sharelink.WebAddress.ReplaceAllString(text, " ")
	if hash := FindID(plain); len(hash) == 64 {
		return Search{SearchHash, hash}
	}
	digits := sharelink.LinkedDigits(text)
	for _, run := range hexDigits.FindAllString(plain, -1) {
		// A name or a date can look like a few hex digits.
		mixed := strings.ContainsAny(run, "abcdef") && strings.ContainsAny(run, "0123456789")
		if len(run) > len(digits) && (mixed || len(run) >= 16) {
			digits = run
		}
	}
	switch {
	case len(digits) > 64:
		return Search{SearchLong, digits}
	case len(digits) == 64:
		return Search{SearchHash, digits}
	case digits == "" || digits != sharelink.LinkedDigits(text) && fileName.MatchString(plain):
		return Search{} // phones name files in hex
	case len(digits) >= MinPrefix:
		return Search{SearchPrefix, digits}
	}
	return Search{SearchShort, digits}
}

// parseAddress takes the address of a website's front page as its domain.
func parseAddress(text string) Search {
	address := sharelink.WebAddress.FindString(text)
	if address == "" {
		return Search{}
	}
	if !strings.Contains(address, "://") {
		address = "https://" + address
	}
	parsed, err := url.Parse(address)
	if err != nil {
		return Search{Kind: SearchAddress}
	}
	domain := cmp.Or(domainIn(strings.TrimPrefix(parsed.Hostname(), "www.")), domainIn(parsed.Hostname()))
	if domain != "" && strings.Trim(parsed.Path, "/") == "" && parsed.RawQuery == "" {
		return Search{SearchPage, DomainPath(domain)}
	}
	return Search{SearchAddress, domain}
}

func parseName(text string) Search {
	switch name := strings.Join(strings.Fields(text), " "); {
	case fileName.MatchString(strings.ToLower(name)):
		return Search{Kind: SearchFileName}
	case utf8.RuneCountInString(name) > maxName:
		return Search{Kind: SearchText}
	default:
		return Search{SearchPage, NamePath(name)}
	}
}

// domainIn returns the domain that a text is, in punycode; or "".
func domainIn(text string) string {
	ascii, err := idna.Lookup.ToASCII(strings.TrimSuffix(text, "."))
	if err != nil {
		return ""
	}
	domain, _ := protocol.ParseDomain(ascii) // it is "" after an error
	return domain
}

// Answer is what the front page says about a search that does not lead to exactly one page.
type Answer struct {
	Search
	Files   []Share // those that match, the best-ranked first
	More    bool    // further files may match
	Subject bool    // there are claims about the hash as a subject
}

// Title returns the answer's heading.
func (a *Answer) Title() string { return a.text(language.English, ".title") }

func (a *Answer) text(l *language.Language, suffix string) string {
	return l.Text(a.key()+suffix, len(a.Value), MinPrefix)
}

func (a *Answer) key() string {
	if a.Kind == SearchPrefix && (a.More || len(a.Files) > 0) {
		return "search.several"
	}
	return "search." + string(a.Kind)
}

// Mistaken reports whether the reader has to correct the text itself.
func (a *Answer) Mistaken() bool { return a.Kind != SearchHash && a.Kind != SearchPrefix }
