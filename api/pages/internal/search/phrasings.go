package search

import (
	_ "embed"
	"strings"
)

//go:embed phrasings.txt
var phrasingsFile string

// Phrasings returns the entries of phrasings.txt, by the addresses of their sections.
func Phrasings() map[string][]string {
	entries := map[string][]string{}
	address := ""
	for line := range strings.Lines(phrasingsFile) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "/"):
			address = line
		case line != "" && !strings.HasPrefix(line, "#"):
			entries[address] = append(entries[address], line)
		}
	}
	return entries
}
