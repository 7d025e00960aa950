// Package docs embeds the manual, which every node serves.
package docs

import "embed"

// Pages has the manual in Markdown.
//
//go:embed *.md decisions/*.md
var Pages embed.FS
