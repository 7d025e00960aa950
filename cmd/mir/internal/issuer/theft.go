package issuer

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	domainkeys "mirnode/cmd/mir/internal/domain"
	"mirnode/cmd/mir/internal/stolen"
	"mirnode/protocol"
)

// declareTheft sends the domain's notice about a key that was just revoked as stolen. It does nothing
// if since is zero. The errors are an unreachable node, and a notice that its review has held back. After
// other failures, it says what to do.
func declareTheft(cmd *cobra.Command, id *Identity, node *cli.Client, key string, since time.Time) error {
	if since.IsZero() {
		return nil
	}
	date := since.UTC().Format(time.RFC3339)
	domain := "DOMAIN"
	v, err := newVoucher(cmd, id, node)
	if err == nil {
		if !v.record.Issuer.HasAnchoredKey {
			return nil // no domain has ever vouched for the key
		}
		if verified := v.record.Issuer.Verification; verified != nil && verified.Domain != "" {
			domain = verified.Domain
			err = v.sendNotice(domain, key, since)
		} else {
			err = errors.New("the issuer has no verified domain")
		}
	}
	if held, ok := errors.AsType[heldNotice](err); ok {
		return held.error
	}
	if unreachable(err) {
		return err
	}
	if err == nil {
		cli.Note(cmd, "Your current key has declared the theft in the name of %s.", domain)
		if !v.isOwn(key) {
			cli.Note(cmd, "If the stolen key was yours, also run this command, so that the notice counts:")
			noteVouchCommand(cmd, key, date)
		}
		stolen.Key{Domain: domain, Fingerprint: key, Since: since}.NoteClaims(cmd, node)
		return nil
	}
	cli.Note(cmd, "Your domain has not declared the theft yet, because %s.", firstLine(err))
	cli.Note(cmd, "If the key was yours, finish with another key that your domain publishes:")
	noteVouchCommand(cmd, key, date)
	cli.Note(cmd, "  mir key compromised %s --stolen %s --since %s --key FILE --node %s", cli.ShellQuote(domain),
		key, date, cli.ShellQuote(node.Base.String()))
	return nil
}

func noteVouchCommand(cmd *cobra.Command, key, until string) {
	cli.Note(cmd, "  mir issuer key vouch %s --until %s", key, until)
}

// sendNotice signs a compromise notice with the identity's key. The node refuses the notice unless the
// domain publishes that key.
func (v *voucher) sendNotice(domain, compromised string, since time.Time) error {
	key, err := v.id.Key(v.cmd)
	if err != nil {
		return err
	}
	signer, err := key.Fingerprint()
	switch {
	case err != nil:
		return err
	case signer == compromised:
		return errors.New("the key that signs here is the stolen one")
	case key.Algorithm() != protocol.Ed25519:
		return errors.New("the key that signs here is not an Ed25519 key, so no domain can publish it")
	}
	about, _, err := cli.Get[client.Node](v.node, "/node")
	if err != nil {
		return err
	}
	notice, err := protocol.KeyCompromiseDraft{
		Domain: domain, Network: protocol.Network(about.Network), Compromised: compromised,
		Since: since, Issued: time.Now(),
	}.SignWith(key.Signer())
	if err != nil {
		return cli.WithoutCode(err)
	}
	if !v.isOwn(compromised) { // a colleague may be using it for the domain's claims
		if err := domainkeys.Review(v.cmd, v.node, notice, nil); err != nil {
			return heldNotice{err}
		}
	}
	_, err = Declare(v.node, notice)
	return err
}

// heldNotice is the error of a notice that its review has held back.
type heldNotice struct{ error }
