// Package lazyregexp compiles a regular expression when it is first used.
//
// Use it for package-level variables. The program has hundreds of patterns, and a command should not
// pay at its start for those that it never needs.
package lazyregexp

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp has the methods of [regexp.Regexp] that the program uses. It is safe for concurrent use.
type Regexp struct {
	compiled func() *regexp.Regexp
}

// New returns an expression whose methods panic if the pattern is invalid. Under `go test`, New itself
// panics, so that a mistake shows even if no test uses the expression.
func New(pattern string) *Regexp {
	r := &Regexp{compiled: sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })}
	if len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test") {
		r.compiled()
	}
	return r
}

// FindAllString returns at most n matches, or all if n is negative.
func (r *Regexp) FindAllString(s string, n int) []string {
	return r.compiled().FindAllString(s, n)
}

// FindAllStringIndex returns the bounds of at most n matches, or of all if n is negative.
func (r *Regexp) FindAllStringIndex(s string, n int) [][]int {
	return r.compiled().FindAllStringIndex(s, n)
}

// FindAllStringSubmatch returns at most n matches with their groups, or all if n is negative.
func (r *Regexp) FindAllStringSubmatch(s string, n int) [][]string {
	return r.compiled().FindAllStringSubmatch(s, n)
}

// FindAllSubmatch returns at most n matches with their groups, or all if n is negative.
func (r *Regexp) FindAllSubmatch(b []byte, n int) [][][]byte {
	return r.compiled().FindAllSubmatch(b, n)
}

// FindString returns the first match, or an empty string.
func (r *Regexp) FindString(s string) string {
	return r.compiled().FindString(s)
}

// FindStringIndex returns the bounds of the first match, or nil.
func (r *Regexp) FindStringIndex(s string) []int {
	return r.compiled().FindStringIndex(s)
}

// FindStringSubmatch returns the first match and its groups, or nil.
func (r *Regexp) FindStringSubmatch(s string) []string {
	return r.compiled().FindStringSubmatch(s)
}

// FindSubmatch returns the first match and its groups, or nil.
func (r *Regexp) FindSubmatch(b []byte) [][]byte {
	return r.compiled().FindSubmatch(b)
}

// Match reports whether b contains a match.
func (r *Regexp) Match(b []byte) bool {
	return r.compiled().Match(b)
}

// MatchString reports whether s contains a match.
func (r *Regexp) MatchString(s string) bool {
	return r.compiled().MatchString(s)
}

// ReplaceAll replaces each match by the template, in which $name stands for a group.
func (r *Regexp) ReplaceAll(b, template []byte) []byte {
	return r.compiled().ReplaceAll(b, template)
}

// ReplaceAllFunc replaces each match by what replace returns for it.
func (r *Regexp) ReplaceAllFunc(b []byte, replace func([]byte) []byte) []byte {
	return r.compiled().ReplaceAllFunc(b, replace)
}

// ReplaceAllLiteralString replaces each match by the text, in which $ has no meaning.
func (r *Regexp) ReplaceAllLiteralString(s, text string) string {
	return r.compiled().ReplaceAllLiteralString(s, text)
}

// ReplaceAllString replaces each match by the template, in which $name stands for a group.
func (r *Regexp) ReplaceAllString(s, template string) string {
	return r.compiled().ReplaceAllString(s, template)
}

// ReplaceAllStringFunc replaces each match by what replace returns for it.
func (r *Regexp) ReplaceAllStringFunc(s string, replace func(string) string) string {
	return r.compiled().ReplaceAllStringFunc(s, replace)
}

// Split returns at most n of the parts between the matches, or all if n is negative.
func (r *Regexp) Split(s string, n int) []string {
	return r.compiled().Split(s, n)
}

// SubexpIndex returns the index of a named group, or -1.
func (r *Regexp) SubexpIndex(name string) int {
	return r.compiled().SubexpIndex(name)
}
