package claim

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
	"mirnode/verifier"
)

// outcomes counts the results of one command. It is safe for concurrent use.
type outcomes struct{ rejected, unreachable atomic.Int64 }

func (o *outcomes) add(result string, code protocol.Code) {
	if result == cli.ResultUnreachable {
		o.unreachable.Add(1)
	} else if code != "" {
		o.rejected.Add(1)
	}
}

// exit returns the command's exit: code 1 if a claim was rejected, else 3 if one got no verdict,
// else nil.
func (o *outcomes) exit() error {
	switch {
	case o.rejected.Load() > 0:
		return cli.Rejected(nil)
	case o.unreachable.Load() > 0:
		return cli.Unreachable(nil)
	}
	return nil
}

// verifyReport is the result of a verification, in the form of a node's answer to POST /verify.
type verifyReport struct {
	File string `json:"file,omitzero"`
	client.Verdict
	Domain string `json:"domain,omitzero"`
	Type   string `json:"type,omitzero"`

	warnings   []string // about the key, for text output
	fromMirror bool     // the key comes from the user's own mirror
}

func newVerifyReport(verdict verifier.Verdict, err error) *verifyReport {
	r := &verifyReport{Verdict: client.Verdict{
		Result: verdict.Result(), Code: verdict.Code, Error: verdict.Reason, Hint: verdict.Hint,
		Form: string(verdict.Form), Flags: verdict.Flags,
	}}
	if c := verdict.Claim; c != nil {
		r.ClaimID, r.Domain, r.Type = c.ID(), c.Domain, c.Type
	}
	if k := verdict.Key; k != nil {
		r.warnings = k.Warnings
		r.Key = &client.FoundKey{
			Domain: k.Domain, Fingerprint: k.Key.Fingerprint, Channels: k.Key.Channels, FetchedAt: k.FetchedAt,
			Cached: k.Cached, DNSSEC: k.DNSSEC,
		}
	}
	if err != nil {
		r.Result, r.Error = cli.ResultUnreachable, err.Error()
		r.Hint = "There is no verdict on the claim: try again"
		if e, ok := errors.AsType[*protocol.UnreachableError](err); ok && e.RetryAfter > 0 {
			r.Hint += fmt.Sprintf(" in %v", e.RetryAfter.Round(time.Second))
		}
		r.Hint += ". If the key is new, its domain has to publish it first, and a TXT record is enough."
	}
	if _, unchecked := errors.AsType[*cli.UncheckedError](err); unchecked {
		r.Hint = cli.HintLeaveMirror
	}
	return r
}

// newStoredReport is newVerifyReport for a claim that a node holds. What that node says about the key can
// only weaken the verdict.
func newStoredReport(verdict verifier.Verdict, err error, stored *client.StoredClaim) *verifyReport {
	if _, late := keyend.Judge(stored.Key, stored.LoggedAt); err == nil && verdict.Accepted() && late != nil {
		verdict.Code, verdict.Hint = late.Code, late.Hint
		verdict.Reason = "the node says that " + late.Message
		verdict.Flags = nil
	}
	if verdict.Code == protocol.KeyNotFound && verdict.Key == nil && keyend.OfClaim(stored.Key).Disowned() {
		verdict.Hint = "The domain has given up this key, so only the node's record shows whether the claim came first."
	}
	report := newVerifyReport(verdict, err)
	_, unreachable := errors.AsType[*protocol.UnreachableError](err)
	if unreachable && stored.Key != nil && !stored.Key.LastSeenAt.IsZero() {
		report.Hint = "There is no verdict on the claim. The node says that its key was last seen on " +
			words.Time(stored.Key.LastSeenAt) + ", so the domain may have closed."
	}
	return report
}

// exit returns the exit of a command that has verified only this claim.
func (r *verifyReport) exit() error {
	switch {
	case r.Result == cli.ResultUnreachable:
		return cli.Unreachable(nil)
	case r.Code != "":
		return cli.Rejected(nil)
	}
	return nil
}

// flagTexts explains the verifier's flags.
var flagTexts = map[string]string{
	verifier.FlagSDKForm:          "signed in the reference SDK's form, not in that of the protocol's text",
	verifier.FlagBeforeKeyCreated: "its timestamp is earlier than the creation of its key",
	verifier.FlagKeyExpiredSince:  "its key has since expired",
	verifier.FlagUnlistedCoreType: "its type is in the protocol's namespace, but the protocol does not define it",
	verifier.FlagOneChannelOnly:   "its key was found in one channel only",
}

// page returns the report as text.
func (r *verifyReport) page(out io.Writer, name string) *cli.Page {
	about := cli.InputName(name)
	if r.Code != "" {
		about += ": " + string(r.Code)
	}
	page := (&cli.Verdict{Result: r.Result, Error: r.Error, Hint: r.Hint}).Page(out, about)
	page.Add("claim", r.ClaimID)
	page.Add("type", r.Type)
	page.Add("domain", r.Domain)
	if k := r.Key; k != nil {
		page.Add("key", k.Fingerprint)
		found := keysource.Found(k.Channels, k.DNSSEC)
		if r.fromMirror {
			found += " (when your mirror last asked)"
		}
		page.Add("found", found)
	}
	for _, flag := range r.Flags {
		page.Add("note", flagTexts[flag])
	}
	page.Add("note", r.Warning)
	for _, warning := range r.warnings {
		page.Add("note", warning)
	}
	return page
}
