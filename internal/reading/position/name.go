package position

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/unicode/norm"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/untrusted"
)

var (
	domainInName = lazyregexp.New(`[\pL\pN-]+(?:\.[\pL\pN-]+)+`)
	// claimInName finds "verified" in English, French, German, Italian, Portuguese and Spanish.
	claimInName = lazyregexp.New(`\b(?:verified|verifiee?s?|verifiziert\w*|verifica[dt][oa]s?)\b`)
	// dots are the characters that look like a full stop, and that NFKD leaves alone.
	dots = strings.NewReplacer("\u3002", ".", "\u0701", ".", "\u0702", ".", "\ua4f8", ".", "\ua60e", ".")
)

// nameCautions returns the cautions about an issuer's name, now or when it made the assertion.
func nameCautions(a *client.Assertion) (cautions []Caution) {
	name := folded(a.Issuer.Name + " " + a.NameWhenLogged)
	if slices.ContainsFunc(domainInName.FindAllString(name, -1), func(found string) bool {
		return isDomain(found) && !owns(a, found)
	}) {
		cautions = append(cautions, CautionNameDomain)
	}
	if strings.ContainsFunc(name, untrusted.IsCheckMark) || claimInName.MatchString(name) {
		cautions = append(cautions, CautionNameMark)
	}
	if slices.ContainsFunc(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) }), mixesScripts) {
		cautions = append(cautions, CautionNameScripts)
	}
	return cautions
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
	then, _, _ := held(a)
	own := []string{then}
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
