package issuer

import (
	"cmp"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

const flagFrom = "from"

// readFrom sets the domain that the issuer leaves with its own signature. By default that is the
// domain which is being replaced, if the issuer has an anchored key.
func (v *domainVerification) readFrom() (err error) {
	switch text := cli.Flag(v.cmd, flagFrom); {
	case text != "":
		v.from, err = cli.DomainFlag(flagFrom, text)
	case !v.cmd.Flags().Changed(flagFrom) && v.replaced != "":
		record, _, failed := cli.Get[client.IssuerRecord](v.home, v.issuer)
		if failed == nil && record.Issuer.HasAnchoredKey {
			v.from = v.replaced
		}
	}
	return err
}

// fromFlag returns the flag that makes a later command sign the same change. The home may have
// replaced the domain by then.
func (v *domainVerification) fromFlag() string {
	if v.from == "" && !v.cmd.Flags().Changed(flagFrom) {
		return ""
	}
	return " --" + flagFrom + " " + cmp.Or(v.from, `""`)
}

// signChange signs the change to the domain that has been verified. The verification holds without
// that, so a failure is only reported.
func (v *domainVerification) signChange() {
	if v.from == "" {
		v.offerChange()
		return
	}
	id, err := ReadIdentity(v.cmd)
	if err == nil {
		draft := protocol.DomainChange{IssuerID: id.IssuerID, From: v.from, To: v.domain, Issued: time.Now()}
		_, err = declareText(v.cmd, id, v.home, draft.Text(), draft.WithSignature)
	}
	if err == nil {
		cli.Note(v.cmd, "You have signed the change from %[1]s. If %[2]s publishes your key too, your earlier "+
			"assertions are found under both domains. Keep the records of %[1]s for as long as you own it.",
			v.from, v.domain)
		return
	}
	cli.Note(v.cmd, "warning: the change of domain was not signed: %s", firstLine(err))
	cli.Note(v.cmd, "To keep your age and your earlier assertions, run this with a key that both domains "+
		"vouch for: mir issuer verify-domain %s --check%s", v.domain, v.fromFlag())
}

// offerChange says how to sign a change that this command has not witnessed, for example because the
// old domain's verification had already ended. It signs nothing, as the change may be unsigned on purpose.
func (v *domainVerification) offerChange() {
	if v.cmd.Flags().Changed(flagFrom) || cli.WantsJSON(v.cmd) {
		return
	}
	page, _, err := cli.Get[client.AssertionPage](v.home, v.issuer+"/assertions")
	if err != nil {
		return // the verification holds without this advice
	}
	for _, a := range page.Assertions {
		then := a.DomainWhenLogged
		if then == nil || then.MovedTo != "" || !a.Issuer.HasAnchoredKey {
			continue
		}
		if former, err := protocol.ParseDomain(then.Domain); err == nil && former != v.domain {
			cli.Note(v.cmd, "Your assertions from %[1]s are not found under %[2]s yet. To bring them and your age "+
				"along, publish your key in both domains, and run: mir issuer verify-domain %[2]s --check --from %[1]s",
				former, v.domain)
			return
		}
	}
}
