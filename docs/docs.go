// Package docs embeds the manual, which every node serves.
package docs

import "embed"

// Pages has the manual in Markdown, with one folder for each section, and its pictures. The file
// flags.txt, which TestCommandsPage generates, has the flags of every command.
//
//go:embed */*.md */*.png flags.txt
var Pages embed.FS
