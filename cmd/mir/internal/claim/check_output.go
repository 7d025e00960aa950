package claim

import (
	"io"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/format/document"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
	"mirnode/verifier"
)

// The values of Check.Signature.
const (
	signatureValid     = "valid"
	signatureInvalid   = "invalid"
	signatureUnchecked = "unchecked"
)

func signatureOf(verdict verifier.Verdict, err error) string {
	switch {
	case err == nil && verdict.Accepted():
		return signatureValid
	case verdict.Code == protocol.InvalidSignature:
		return signatureInvalid
	}
	return signatureUnchecked
}

// IsRejected reports whether the claim was rejected. It is false if no verdict was possible.
func (k *Check) IsRejected() bool { return k.Code != "" }

// Exit returns how `mir claim verify` ends for this claim, which is nil if it was accepted.
func (k *Check) Exit() error { return k.exit() }

func (k *Check) isInside() bool {
	return k.found.Kind == document.Answer || k.found.Kind == document.Inside
}

// hasLostItsKey reports whether the node logged the claim in time, and its domain has removed the key since.
func (k *Check) hasLostItsKey() bool {
	_, late := keyend.Judge(k.KeyStatus, k.LoggedAt)
	return k.Record == recordLogged && k.Code == protocol.KeyNotFound && k.Key == nil && late == nil
}

// Page returns the check as text. It keeps the signature, the log and the key apart, because only the first
// was checked on this machine. name is what the user gave.
func (k *Check) Page(out io.Writer, name string) *cli.Page {
	about := name
	if k.isInside() || k.found.Kind == document.Damaged {
		about = "the claim in " + cli.InputName(name)
	}
	if k.Code != "" {
		about += ": " + string(k.Code)
	}
	page := (&cli.Verdict{Result: k.Result}).Page(out, about)
	if k.found.Kind == document.Damaged {
		page.Sentence(page.Emphasised(cli.Trusted(words.Text("claim.damaged")))...)
		page.Sentence(cli.Trusted(k.Error))
		return page
	}
	if k.claim == nil {
		page.Sentence(cli.Span{Text: words.Text("js.claim.malformed") + ".", Painted: page.Bold},
			cli.Trusted(" It may have been changed after it was signed."))
		page.Add("reason", k.Error)
		return page
	}
	k.describeHeadline(page)
	if k.KeyStatus != nil && k.Signature != signatureInvalid {
		for _, warning := range words.ClaimWarnings(k.KeyStatus) {
			page.Sentence(issuer.Spans(page, warning)...)
		}
	}
	if k.isInside() {
		page.Sentence(cli.Trusted(words.Text("claim.inside")))
	}
	page.Add("signature", k.aboutSignature())
	page.Add("log", k.aboutLog())
	page.Add("key", k.aboutKey())
	if k.Result == cli.ResultUnreachable || k.Code == protocol.ClaimExpired { // the other hints are for the signer
		page.Add("hint", page.Suggested(k.Hint))
	}
	for _, flag := range k.Flags {
		if flag != verifier.FlagOneChannelOnly { // the line about the signature names the channels
			page.Add("note", flagTexts[flag])
		}
	}
	for _, warning := range k.warnings {
		page.Add("note", warning)
	}
	if k.Record == recordErased {
		page.Add("note", "An erased claim no longer counts in any history at that node.")
	}
	if k.found.HasReceipt {
		page.Add("note", "The receipt in this file was not verified, although it may confirm the claim's date. "+
			page.Suggested("For a private event, run: mir events verify ")+cli.ShellQuote(name))
	}
	page.Add("subject", k.claim.Subject)
	page.Fact("metadata", cli.Untrusted(string(k.claim.Metadata())))
	if name != k.ClaimID {
		page.Add("claim", k.ClaimID)
	}
	if k.Record == recordLogged {
		page.Add("share", sharelink.To(k.site, k.ClaimID))
	}
	return page
}

// describeHeadline attributes the claim to its domain only if nothing speaks against that.
func (k *Check) describeHeadline(page *cli.Page) {
	if k.Signature == signatureInvalid {
		page.Sentence(cli.Span{
			Text:    words.Text("js.claim.forged") + ".",
			Painted: func(text string) string { return page.Bold(page.Red(text)) },
		})
		return
	}
	confirmed := k.exit() == nil && k.Warning == "" && !slices.Contains(k.Flags, verifier.FlagKeyExpiredSince)
	if k.Record == recordLogged {
		confirmed = k.exit() == nil
	}
	page.Sentence(page.Emphasised(issuer.Spans(page, words.ClaimHeadline(k.claim, confirmed))...)...)
	caveat := words.Text("state.unconfirmed.caveat")
	switch {
	case confirmed:
		caveat = words.Text("state.claim.caveat")
	case k.hasLostItsKey():
		caveat = words.Text("claim.removed", k.claim.Host(), k.host)
	case k.IsRejected():
		caveat += " " + words.Text("claim.rejected")
	}
	page.Sentence(cli.Trusted(caveat))
}

func (k *Check) aboutSignature() string {
	switch {
	case k.Signature == signatureInvalid:
		return "It does not verify with the key of " + k.claim.Host() + " that the claim names."
	case k.Signature == signatureUnchecked:
		return "It is not verified: " + strings.TrimSuffix(k.Error, ".") + "."
	case k.fromNode:
		return "It verifies on this machine. Only the node says that the domain publishes the key."
	case k.fromMirror:
		return "It verifies on this machine, with a key that the domain published when your mirror last asked."
	}
	found := strings.ReplaceAll(keysource.Found(k.Key.Channels, k.Key.DNSSEC), "; ", " and ")
	return "It verifies on this machine. The key was found " + found + "."
}

func (k *Check) aboutLog() string {
	switch k.Record {
	case recordLogged:
		return k.host + " says that the claim was first logged on " + words.Time(k.LoggedAt) + "."
	case recordDifferent:
		return k.host + " has a different claim with this ID. To see it, look up the ID."
	case recordErased:
		if k.ErasedAt.IsZero() {
			return k.host + " says that the claim with this ID was erased."
		}
		return k.host + " says that the claim with this ID was erased on " + words.Time(k.ErasedAt) + "."
	case recordWithheld:
		return k.host + " withholds the claim with this ID: " + k.whyNot
	case recordNone:
		if k.found.HasReceipt {
			return k.host + " has no public record of this claim."
		}
		return words.Text("claim.undated", k.host)
	}
	return "No node has said whether the claim is logged: " + k.whyNot
}

// aboutKey says whether the key had ended when the claim was logged, or has ended by now if that time is not known.
func (k *Check) aboutKey() string {
	if k.Signature == signatureInvalid {
		return ""
	}
	if k.KeyStatus == nil {
		return "It is not known whether the key has ended or was reported as stolen."
	}
	note, late := keyend.Judge(k.KeyStatus, k.LoggedAt)
	if late != nil {
		note = late.Message
	}
	if note != "" {
		return k.host + " says that the claim's " + strings.TrimPrefix(note, "its ") + "."
	}
	if k.KeyStatus.Status != client.KeyPublished {
		return k.host + " says that the domain no longer publishes the key."
	}
	return k.host + " knows of no expiry, revocation or theft of the key."
}
