package words

import (
	"time"

	"mirnode/client"
)

// ClaimWarnings returns what a reader should know before relying on a claim's time: that it was
// logged after its key had ended, or is dated before the key was first seen.
func ClaimWarnings(k *client.ClaimKey) (warnings []Sentence) {
	if k.LoggedAfterEnd {
		warnings = append(warnings, say("claimkey.late"))
	}
	if k.PredatesKey {
		warnings = append(warnings, say("claimkey.predates"))
	}
	return warnings
}

// AddClaimKey adds to the reading of a claim when it was logged, and what has become of its key.
func (r *Reading) AddClaimKey(loggedAt time.Time, k *client.ClaimKey) {
	r.Cautions = append(r.Cautions, ClaimWarnings(k)...)
	if k.LoggedAfterEnd {
		r.Doubtful, r.Colour = true, grey
	}
	s := &r.Statements[0]
	if !loggedAt.IsZero() {
		s.Since = Time(loggedAt)
	}
	s.Facts = append(s.Facts, ClaimKeyFacts(time.Time{}, k)...)
}

// ClaimKeyFacts returns when a claim was logged, and what has become of its key. It leaves out what
// the node does not know.
func ClaimKeyFacts(loggedAt time.Time, k *client.ClaimKey) (facts []Fact) {
	add := func(label, value string) { facts = append(facts, Fact{Text("claimkey." + label), value}) }
	if !loggedAt.IsZero() {
		add("logged", Time(loggedAt))
	}
	switch k.Status {
	case client.KeyPublished:
		add("status", Text("claimkey.published"))
	case client.KeyWithdrawn, client.KeyRevoked:
		add("status", Text("claimkey."+k.Status, Time(k.Since)))
	}
	if !k.CompromisedSince.IsZero() {
		add("compromise", Text("claimkey.compromised", Time(k.CompromisedSince)))
	}
	if ended := !k.Since.IsZero() || !k.CompromisedSince.IsZero(); ended && !k.LoggedAfterEnd {
		add("effect", Text("claimkey.counts"))
	}
	if !k.ContinuesSince.IsZero() {
		add("origin", Text("claimkey.continues", Time(k.ContinuesSince)))
	} else if !k.FirstSeenAt.IsZero() {
		add("origin", Text("claimkey.unlinked", Time(k.FirstSeenAt)))
	}
	return facts
}
