package portal

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
)

// This file decides what a row in a list of statements shows.

// signOf returns what a reader is told about a file that has only this statement. A row takes its
// sign and its colour from there.
func signOf(a *client.Assertion) *words.Reading {
	return words.Read(&client.Lookup{ArtifactHash: a.ArtifactHash, Assertions: []client.Assertion{*a}}, "")
}

// meaningOf returns the choice with which a statement was signed: its label, or else its type and details.
func meaningOf(a *client.Assertion) string {
	if label := position.LabelOf(a); label != "" {
		return words.Text("portal.label." + label)
	}
	kind := words.Text("portal.type." + string(a.Type))
	if a.Scope == "" {
		return kind
	}
	return kind + ": " + a.Scope
}

// haveSeveralKeys reports whether some statements were signed with different keys. Otherwise every
// row would repeat the same key.
func haveSeveralKeys(listed []client.Assertion) bool {
	return slices.ContainsFunc(listed, func(a client.Assertion) bool {
		return a.KeyFingerprint != listed[0].KeyFingerprint
	})
}
