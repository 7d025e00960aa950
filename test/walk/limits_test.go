package walk_test

import (
	"slices"
	"strings"

	"mirnode/client"
)

// This file has the ways in which answers may differ. A bug never belongs here.

var (
	// ownMembers are those of "Members that differ between nodes" in docs/spec/federation.md.
	ownMembers = []string{
		"ingestedAt", "ageAtIngestSeconds", "seenAt", "domainSeenAt", "coverage", "origin", "index", "receipt", "proof",
	}
	// remarks say how or when a node has learned something.
	remarks = []string{"places", "fetched", "detail", "lookup", "endorsedBy", "expiredAt", "changedAt"}
	// loggedTimes come from the logs. Other times depend on when a node looked at DNS.
	loggedTimes = []string{"loggedAt", "createdAt", "revokedAt", "compromisedSince", "keyCompromisedAt"}
)

// describesNode reports whether a member of an answer is about the node that gives it.
func describesNode(path, name string) bool {
	// Nodes may take up to a day to notice that DNS no longer anchors a key.
	presentAnchor := strings.HasPrefix(path, ".keys.") && name == "anchor"
	return presentAnchor || path == ".verified" || slices.Contains(ownMembers, name) || slices.Contains(remarks, name)
}

// comparableText returns the part of a member's value on which all nodes must agree.
func comparableText(name, value string) string {
	switch {
	case value == client.AnchorEndorsement:
		return client.AnchorDomain // a key can have both anchors, and readers are told the same
	case slices.Contains(loggedTimes, name):
		return value
	}
	return anyTime.ReplaceAllString(value, "TIME")
}

// mayDiffer reports whether this story allows nodes to differ in a member.
func (w *world) mayDiffer(path string) bool {
	// A slow clock looks like backdating, but only to the nodes that were polling its log.
	return w.skewed && path == ".loggedAt"
}
