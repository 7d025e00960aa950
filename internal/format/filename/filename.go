// Package filename tells a file's name from a title that a person has chosen. The name stays at the
// issuer's home, whereas a title is public.
package filename

// comparedLength is how many characters of a title and a name are compared. Programs that fill in
// the title from a long name shorten it, at the end or in the middle, but keep at least this many.
const comparedLength = 100

// Repeats reports whether a title only repeats a file's name, or a shortened form of it. An empty
// name is never repeated.
func Repeats(title, name string) bool {
	return name != "" && beginning(name) == beginning(title)
}

func beginning(text string) string {
	characters := []rune(text)
	return string(characters[:min(len(characters), comparedLength)])
}
