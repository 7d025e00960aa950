package domain

import (
	"strings"

	"mirnode/discovery"
	"mirnode/protocol"
)

// The check cannot know which keys are the owner's. So wherever it shows one that may be an intruder's,
// it also says how to report it.

// offerReports adds that advice to each warning that names a key, since its fix would spread the key
// further. It adds a finding for any other key, unless that is the user's or the domain's only one.
func (c *domainCheck) offerReports(r *checkResult, keys []protocol.DomainKey) {
	for _, key := range keys {
		if key.Public.Equal(c.public) {
			continue
		}
		advice := "if this key is not yours, remove it, and run this to see what it signed and to report it:\n" +
			"mir key compromised " + c.domain + " --stolen " + key.Fingerprint + c.sameNode
		offered := false
		for i := range r.Findings {
			if f := &r.Findings[i]; f.Level == discovery.Warn && strings.Contains(f.Message, key.Fingerprint) {
				f.Fix = strings.TrimSpace(f.Fix) + "\n" + advice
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
