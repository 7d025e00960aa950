package assertion

import (
	"cmp"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// With the user's own mirror, a proof is checked against the keys that the mirror remembers. Neither
// DNS nor the nodes that vouch for a retired key can be asked, so a proof that needs them gets no verdict.

// usesMirrorKeys reports whether the keys for a proof come from the user's own mirror.
func usesMirrorKeys(cmd *cobra.Command) bool {
	return cli.HasOwnMirror(cmd) && cli.Flag(cmd, cli.FlagLogKey) == "" && cli.Flag(cmd, flagSavedKeys) != "true"
}

// unexpired leaves out expired keys, because package proof learns of expiries only when it asks domains.
func unexpired(keys proof.DomainKeys) proof.DomainKeys {
	return func(domain string) ([]protocol.DomainKey, error) {
		all, err := keys(domain)
		hasEnded := func(key protocol.DomainKey) bool { return keyend.Published(key).At(time.Now()) != "" }
		return slices.DeleteFunc(all, hasEnded), err
	}
}

// noteDomain records the domain that a saved proof names, and whether that domain's keys bear it out.
func (r *assertionReport) noteDomain(v *proof.Verified) {
	r.domain = v.Issuer.Domain
	if v.Decided != nil {
		r.domain = cmp.Or(verifiedDomain(v.Decided), r.domain)
		r.anchored = v.Decided.Anchor == client.AnchorDomain || v.Decided.Anchor == client.AnchorEndorsement
	}
}

func verifiedDomain(a *client.Assertion) string {
	if a.Issuer.Verification == nil {
		return ""
	}
	return a.Issuer.Verification.Domain
}

// limitToMirror withdraws a verdict that would need more than the user's own mirror knows. It returns
// how the command ends, which is unchanged if the keys come from anywhere else.
func (r *assertionReport) limitToMirror(cmd *cobra.Command, end *cli.Exit) *cli.Exit {
	switch {
	case !usesMirrorKeys(cmd):
	case r.Code == protocol.KeyNotFound && !r.keyEnded:
		r.Code = ""
		r.Verdict, end = cli.VerdictOf(keysource.ErrNotAtMirror)
	case end == nil && r.domain != "" && !r.confirmedByMirror(cmd):
		r.Verdict, end = cli.VerdictOf(&cli.UncheckedError{
			What: "the issuer's domain",
			Why:  "your mirror cannot show that " + r.domain + " names this issuer and vouches for its key",
		})
	}
	return end
}

// confirmedByMirror reports whether the domain vouches for the signing key, and the mirror has found the
// issuer's token there.
func (r *assertionReport) confirmedByMirror(cmd *cobra.Command) bool {
	mirror, err := cli.OwnMirror(cmd)
	if err != nil || !r.anchored {
		return false
	}
	current, _, err := askAssertion(mirror, r.AssertionID)
	return err == nil && verifiedDomain(&current.Assertion) == r.domain
}
