package issuer

import (
	"errors"
	"net/http"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// packShop saves what a shop needs at its new home: its subject secret, its erased users and the keys of
// its public events. The old home cannot prevent the move, so its failures are only warnings.
func (m *migration) packShop(old *client.IssuerRecord, domain string) error {
	if m.id.File.IssuerID != m.move.IssuerID { // the flags named the issuer, so the folder is another's
		cli.Note(m.cmd, "If the old home has signed your events, take your subject secret along with `mir issuer "+
			"events export-secret` and `import-secret`.")
		return nil
	}
	shop, err := readShopFiles(m.cmd, m.id, m.move.IssuerID, domain)
	if err != nil {
		return err
	}
	// An earlier home may have had events that the old one knows nothing about.
	knowsPast := old.Issuer.MovedFrom == nil || shop.NoEvents
	shop.issuer, shop.NoEvents, shop.Linked = m.move.To, false, nil
	if err := m.rescueShop(shop, knowsPast); err != nil {
		if m.cmd.Context().Err() != nil {
			return cli.ErrInterrupted
		}
		m.warnOfUnsavedShop(shop, err)
	}
	m.isShop = shop.Secret != ""
	return shop.write()
}

func (m *migration) rescueShop(shop *shopFiles, knowsPast bool) error {
	home, err := m.oldHome()
	if err != nil {
		return err
	}
	file, err := m.id.File.Resolve(m.id.File.APIKeyFile)
	if err == nil && file != "" {
		home.APIKey, err = cli.ReadAPIKey(m.cmd, file)
	}
	if err != nil {
		return err
	}
	if home.APIKey == "" || home.APIKey == m.home.APIKey { // the old home must not learn the new key
		return errors.New("the identity has no API key for the old home")
	}
	home.Patience = oldHomeTimeout // a home that answers may only be busy
	held, err := exportSecret(home, m.move.IssuerID, shop.Domain)
	switch {
	case refusedWith(err, http.StatusNotFound):
		shop.NoEvents = knowsPast && shop.Secret == ""
	case err != nil:
		return err
	case held.State != client.SecretNeeded:
		if err := shop.keep(held); err != nil {
			return err
		}
	default:
		if saved, err := shop.secret(); err == nil && saved.Secret == held.Secret {
			shop.Secret = "" // the old home has never used it
		}
		shop.NoEvents = knowsPast && shop.Secret == ""
	}
	return (&keyRescue{cmd: m.cmd, id: m.id, issuer: m.move.IssuerID, home: home, moving: shop.Domain}).run()
}

// warnOfUnsavedShop says what a shop has lost with its old home, and how to fetch it later.
func (m *migration) warnOfUnsavedShop(shop *shopFiles, cause error) {
	atOldHome := " --node " + cli.ShellQuote(m.id.File.Node) + " --issuer " + m.move.IssuerID + " --api-key-file OLD-KEY"
	if shop.Secret == "" {
		cli.Note(m.cmd, "If the old home has signed your events, your subject secret was not saved: %s",
			firstLine(cause))
	} else {
		cli.Note(m.cmd, "warning: %s has your subject secret, but your latest erasures or the keys of your public "+
			"events were not saved: %s", shop.secretFile(), firstLine(cause))
	}
	cli.Note(m.cmd, "To fetch them later, run `mir issuer events export-secret FILE` and `mir issuer events stop`, "+
		"each with%s. Then run `mir issuer events import-secret FILE` and `mir issuer events setup %s`.", atOldHome,
		shop.Domain)
}

// packMovedShop is packShop for a move that was signed before this run. It does nothing if an earlier run
// has packed the shop.
func (m *migration) packMovedShop(old *client.IssuerRecord) error {
	next, _, err := cli.Get[client.IssuerRecord](m.home, "/issuers/"+m.move.To)
	if err != nil || next.Issuer.Verification == nil || next.Issuer.Verification.Domain == "" {
		return err
	}
	domain, err := cli.DomainArgument(next.Issuer.Verification.Domain)
	if err != nil {
		return err
	}
	shop, err := readShopFiles(m.cmd, m.id, m.move.To, domain)
	if err != nil {
		return err
	}
	if cli.Exists(shop.path()) {
		m.isShop = shop.Secret != ""
		return nil
	}
	return m.packShop(old, domain)
}
