// Package docs embeds the manual, which every node serves.
package docs

import "embed"

// Pages has the manual in Markdown, and its pictures.
//
//go:embed *.md *.png decisions/*.md
var Pages embed.FS
