package lookalike

import "strings"

// Meant returns the domains that a reader means by asking about one: the domain itself, and then
// the same without a leading "www.", if that has the same owner. The domain must be in lower case.
// The result is empty for "".
func Meant(domain string) []string {
	if domain == "" {
		return nil
	}
	if bare, found := strings.CutPrefix(domain, "www."); found && Registrable(domain) != domain {
		return []string{domain, bare}
	}
	return []string{domain}
}
