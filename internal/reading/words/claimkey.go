package words

import (
	"time"

	"mirnode/client"
	"mirnode/internal/reading/keyend"
)

// ClaimWarnings returns what a reader should know before relying on a claim's time: that it was
// logged after its key had ended, or is dated before the key was first seen.
func ClaimWarnings(k *client.ClaimKey) (warnings []Sentence) { return english.claimWarnings(k) }

func (v voice) claimWarnings(k *client.ClaimKey) (warnings []Sentence) {
	if k.LoggedAfterEnd {
		warnings = append(warnings, v.say("claimkey.late"))
	}
	if k.PredatesKey {
		warnings = append(warnings, v.say("claimkey.predates"))
	}
	return warnings
}

// AddClaimKey adds to the reading of a claim when it was logged, and what has become of its key.
func (r *Reading) AddClaimKey(loggedAt time.Time, k *client.ClaimKey) {
	v := voiceOf(r.from.Language)
	r.Cautions = append(r.Cautions, v.claimWarnings(k)...)
	if k.LoggedAfterEnd {
		r.Headline = r.unconfirmed
		r.Doubtful, r.Colour = true, grey
		r.setSign(signDisowned)
		r.Caveat = v.text("state.unconfirmed.caveat")
	}
	s := &r.Statements[0]
	if !loggedAt.IsZero() {
		s.Since = v.Time(loggedAt)
	}
	s.Facts = append(s.Facts, v.claimKeyFacts(time.Time{}, k)...)
}

// ClaimKeyFacts returns when a claim was logged, and what has become of its key. It leaves out what
// the node does not know.
func ClaimKeyFacts(loggedAt time.Time, k *client.ClaimKey) (facts []Fact) {
	return english.claimKeyFacts(loggedAt, k)
}

func (v voice) claimKeyFacts(loggedAt time.Time, k *client.ClaimKey) (facts []Fact) {
	add := func(label, value string) { facts = append(facts, Fact{v.text("claimkey." + label), value}) }
	if !loggedAt.IsZero() {
		add("logged", v.Time(loggedAt))
	}
	switch k.Status {
	case client.KeyPublished:
		status := v.text("claimkey.published")
		if !k.LastSeenAt.IsZero() {
			status = v.text("claimkey.unseen", v.Time(k.LastSeenAt))
		}
		add("status", status)
	case client.KeyWithdrawn, client.KeyRevoked:
		add("status", v.text("claimkey."+k.Status, v.Time(k.Since)))
	}
	if !k.ExpiredAt.IsZero() {
		add("expiry", v.text("claimkey.expired", v.Time(k.ExpiredAt)))
	}
	if !k.CompromisedSince.IsZero() {
		add("compromise", v.text("claimkey.compromised", v.Time(k.CompromisedSince)))
	}
	if ended := !keyend.OfClaim(k).First().IsZero(); ended && !k.LoggedAfterEnd {
		add("effect", v.text("claimkey.counts"))
	}
	if !k.ContinuesSince.IsZero() {
		add("origin", v.text("claimkey.continues", v.Time(k.ContinuesSince)))
	} else if !k.FirstSeenAt.IsZero() {
		add("origin", v.text("claimkey.unlinked", v.Time(k.FirstSeenAt)))
	}
	return facts
}
