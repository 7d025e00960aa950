package words

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/unicode/norm"

	"mirnode/client"
	"mirnode/internal/base/untrusted"
)

// A peer can send any name, so names are checked where they are shown.

// Name returns the name that an issuer chose, with U+FFFD in place of each check mark.
func Name(i *client.Issuer) string {
	return strings.Map(func(r rune) rune {
		if untrusted.IsCheckMark(r) {
			return utf8.RuneError
		}
		return r
	}, i.Name)
}

func nameOf(a *client.Assertion) Part { return Part{Text: Name(&a.Issuer), Name: true} }

var (
	domainInName = regexp.MustCompile(`[\pL\pN-]+(?:\.[\pL\pN-]+)+`)
	// claimInName finds "verified" in English, French, German, Italian, Portuguese and Spanish.
	claimInName = regexp.MustCompile(`\b(?:verified|verifiee?s?|verifiziert\w*|verifica[dt][oa]s?)\b`)
	// dots are the characters that look like a full stop, and that NFKD leaves alone.
	dots = strings.NewReplacer("\u3002", ".", "\u0701", ".", "\u0702", ".", "\ua4f8", ".", "\ua60e", ".")
)

// nameWarnings returns the keys of the cautions about an issuer's name. The cautions never quote the
// name, because they also appear on other people's sites.
func nameWarnings(a *client.Assertion) (keys []string) {
	name := folded(a.Issuer.Name + " " + a.NameWhenLogged)
	if slices.ContainsFunc(domainInName.FindAllString(name, -1), func(found string) bool {
		return isDomain(found) && !owns(a, found)
	}) {
		keys = append(keys, "caution.name.domain")
	}
	if strings.ContainsFunc(name, untrusted.IsCheckMark) || claimInName.MatchString(name) {
		keys = append(keys, "caution.name.mark")
	}
	if slices.ContainsFunc(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) }), mixesScripts) {
		keys = append(keys, "caution.name.scripts")
	}
	return keys
}

// recentCaution says that the domain for which an assertion speaks is new. It is nil for an older one.
func recentCaution(a *client.Assertion, key string) Sentence {
	v := cmp.Or(droppedVerification(a), a.Issuer.Verification)
	if v == nil || !v.Recent || v.Domain != domainOf(a) {
		return nil
	}
	return say(key, domainPart(v.Domain), date(v.Since))
}

// sharedName returns the words for the name that an issuer shares with a namesake.
func sharedName(other *client.Namesake) Sentence {
	if other.PartOfName {
		return say("namesake.part")
	}
	return say("namesake.same")
}

// folded returns a name in lower case, without accents, and with plain letters and dots in place of
// styled and full-width ones.
func folded(name string) string {
	return dots.Replace(strings.Map(func(r rune) rune {
		if unicode.IsMark(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(name)))
}

// isDomain tells herald.com from Node.js by the last label.
func isDomain(text string) bool {
	top := text[strings.LastIndexByte(text, '.')+1:]
	_, known := publicsuffix.PublicSuffix("example." + top)
	return known || top == "test" || top == "example"
}

// owns reports whether a domain in a name is the issuer's, now or when it made the assertion, or lies
// below that domain.
func owns(a *client.Assertion, domain string) bool {
	own := []string{domainOf(a)}
	if v := a.Issuer.Verification; v != nil {
		own = append(own, v.Domain)
	}
	return slices.ContainsFunc(own, func(own string) bool {
		return own != "" && (own == "www."+domain || strings.HasSuffix("."+domain, "."+own))
	})
}

// mixesScripts reports whether a word has both Latin letters and letters that can pass for them.
func mixesScripts(word string) bool {
	has := func(scripts ...*unicode.RangeTable) bool {
		return strings.ContainsFunc(word, func(r rune) bool { return unicode.In(r, scripts...) })
	}
	return has(unicode.Latin) && has(unicode.Cyrillic, unicode.Greek, unicode.Armenian, unicode.Cherokee, unicode.Lisu)
}
