// Package sharelink reads and writes the links that people pass on. Each is a [Question], and leads to a
// page under /a/, which has a preview for every crawler.
package sharelink

import "strings"

// To returns the link to the page of a file's hash, an assertion's ID or a claim's ID. The site is a
// node's address without a final slash.
func To(site, id string) string { return Question{ID: id}.Link(site) }

// SiteOf returns the site in a look-up's address, which a node gives a signer as the member "lookup".
func SiteOf(lookup string) (site string, found bool) {
	site, _, found = strings.Cut(lookup, "/assertions?hash=")
	return site, found
}
