package domain

import (
	"slices"
	"strings"

	"mirnode/discovery"
	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

var keyCharacters = lazyregexp.New(`^[A-Za-z0-9_-]{43}$`)

// changedCase says how a key's text has had its case changed, or returns "" if it has not. Only one
// real key in a billion has letters of just one case.
func changedCase(text string) string {
	const fewest = 10 // different characters; a text with fewer was never a key
	characters := []byte(text)
	slices.Sort(characters)
	switch {
	case !keyCharacters.MatchString(text) || len(slices.Compact(characters)) < fewest:
		return ""
	case text == strings.ToLower(text):
		return "it has lost its capitals"
	case text == strings.ToUpper(text):
		return "it has been put in capitals"
	}
	return ""
}

// caseFinding explains a TXT record whose key has had its case changed. Known are the keys that the
// domain does publish.
func (c *domainCheck) caseFinding(shown, text string, known []protocol.DomainKey) discovery.Finding {
	meant := mistake{}
	for _, key := range known {
		if strings.EqualFold(protocol.EncodePublicKey(key.Public), text) {
			meant.keys = append(meant.keys, key.Public)
		}
	}
	return discovery.Finding{
		Channel: protocol.DNS, Level: discovery.Fail,
		Message: shown + " is not a key that anybody holds: " + changedCase(text) + ", as happens at some DNS providers",
		Fix: c.recordOf(meant) + "\nif your provider changes it again, remove it and serve the well-known document:\n" +
			"mir key publish --format well-known " + c.domain,
	}
}

// dropChangedKeys removes the keys whose case was changed from a report, together with the findings
// that count or propose them. A quarter of such texts happen to be valid keys.
func dropChangedKeys(report *discovery.Report) {
	var changed []string
	isChanged := func(key protocol.DomainKey) bool {
		text := protocol.EncodePublicKey(key.Public)
		if changedCase(text) == "" {
			return false
		}
		changed = append(changed, text, key.Fingerprint)
		return true
	}
	report.DNS.Keys = slices.DeleteFunc(slices.Clone(report.DNS.Keys), isChanged)
	if changed == nil {
		return
	}
	report.Keys = slices.DeleteFunc(slices.Clone(report.Keys), isChanged)
	report.Findings = slices.DeleteFunc(slices.Clone(report.Findings), func(f discovery.Finding) bool {
		counts := f.Level == discovery.Pass && strings.HasPrefix(f.Message, report.DNS.Where)
		mentions := func(text string) bool { return strings.Contains(f.Message+f.Fix, text) }
		return counts || slices.ContainsFunc(changed, mentions)
	})
}
