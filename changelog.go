// Package mirnode embeds the changelog, which every node serves with its manual. The program is in cmd/mir.
package mirnode

import _ "embed"

// Changelog is the text of CHANGELOG.md.
//
//go:embed CHANGELOG.md
var Changelog string
