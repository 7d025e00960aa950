package web

import (
	"slices"

	"mirnode/client"
)

// includeNamed adds the assertion that the link names, if the look-up was cut before it. No crowd can
// then hide an assertion from its own page.
func (s *shared) includeNamed(firstPage bool) {
	isNamed := func(a client.Assertion) bool { return a.ID == s.only }
	if s.only == "" || slices.ContainsFunc(s.lookup.Assertions, isNamed) {
		return
	}
	s.lookup.Assertions = append(s.lookup.Assertions, s.named)
	if firstPage && s.lookup.More > 0 {
		s.lookup.More--
	}
}
