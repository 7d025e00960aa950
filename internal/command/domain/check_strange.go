package domain

import (
	"strings"

	"mirnode/discovery"
	"mirnode/protocol"
)

// The check cannot know which keys are the owner's. So wherever it shows one that may be an intruder's,
// it also says how to report it.

// offerReports puts that advice first in each warning that names a key, whose fix would spread the key
// further. It adds a finding for any other key, unless that is the user's, that of this server's
// node, or the domain's only one.
func (c *domainCheck) offerReports(r *checkResult, keys []protocol.DomainKey) {
	for _, key := range keys {
		if key.Public.Equal(c.public) || key.Public.Equal(c.nodeKey) {
			continue
		}
		advice := "if this key is not yours, remove it, and run this to see what it signed and to report it:\n" +
			"mir key compromised " + c.domain + " --stolen " + key.Fingerprint + c.sameNode
		offered := false
		for i := range r.Findings {
			if f := &r.Findings[i]; f.Level == discovery.Warn && strings.Contains(f.Message, key.Fingerprint) {
				f.Fix = adviseFirst(advice, f.Fix)
				offered = true
			}
		}
		if !offered && (len(keys) > 1 || c.public != nil) {
			r.Findings = append(r.Findings, discovery.Finding{
				Level: discovery.Pass, Message: "the domain publishes the key " + short(key.Fingerprint), Fix: advice,
			})
		}
	}
}

// adviseFirst puts the advice about a stranger's key before the fix for an own key, which may be empty.
func adviseFirst(advice, fix string) string {
	if fix == "" {
		return advice
	}
	return advice + "\nif the key is yours:\n" + fix
}
