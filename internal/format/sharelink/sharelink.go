// Package sharelink makes the links that people pass on. Each leads to a page under /a/, which has a
// preview for every crawler, and ignores the parameters that social networks add.
package sharelink

import "strings"

// To returns the link to the page of a file's hash, an assertion's ID or a claim's ID. The site is a
// node's address without a final slash. The query is "", or begins with a question mark.
func To(site, id, query string) string { return site + "/a/" + id + query }

// SiteOf returns the site in a look-up's address, which a node gives a signer as the member "lookup".
func SiteOf(lookup string) (site string, found bool) {
	site, _, found = strings.Cut(lookup, "/assertions?hash=")
	return site, found
}
