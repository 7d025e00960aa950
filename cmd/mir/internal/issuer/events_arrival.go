package issuer

import (
	"crypto/ed25519"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// This file has the steps of `mir issuer events setup` that keep a shop's subjects: the identity's folder
// gets what the home has, and a new or restored home gets what the folder has.

// keepSubjects returns nil while the domain still has to choose its secret, which s.keys then shows.
func (s *shopSetup) keepSubjects() error {
	shop, err := readShopFiles(s.cmd, s.id, s.id.IssuerID, s.domain)
	if err != nil {
		return err
	}
	before := s.keys.SecretState
	if err := s.settleSecret(shop); err != nil {
		return err
	}
	if before == client.SecretNeeded && s.keys.SecretState != before && s.isReady() { // the advice has changed
		if s.keys, _, err = cli.Get[client.EventKeys](s.home, s.issuerPath()+"/events/key"); err != nil {
			return err
		}
	}
	if !s.verified {
		return nil
	}
	return s.linkSavedKeys(shop)
}

// settleSecret makes the home and the folder agree. The home's secret wins once it is chosen or used.
func (s *shopSetup) settleSecret(shop *shopFiles) error {
	saved, err := shop.secret()
	if err != nil {
		return err
	}
	held, err := exportSecret(s.home, s.id.IssuerID, s.domain)
	if err != nil {
		return err
	}
	isSettled := held.State == client.SecretChosen || held.State == client.SecretUsed
	switch {
	case saved.Secret != "" && saved.Secret != held.Secret && !isSettled:
		// A home of an earlier release shows that its secret is used only by refusing another.
		if err := s.importSaved(shop, saved); held.State != "" || !refusedWith(err, http.StatusForbidden) {
			return err
		}
	case held.State == client.SecretNeeded:
		// A copy of the home's own unused secret says nothing about the domain's past.
		if chosen, err := s.chooseForNewShop(shop); err != nil || !chosen {
			return err
		}
	case saved.Secret == held.Secret:
		known := latestErasures(held.ErasedUsers)
		saved.ErasedUsers = slices.DeleteFunc(saved.ErasedUsers, func(user client.ErasedUser) bool {
			return !user.ErasedAt.After(known[user.Digest])
		})
		if len(saved.ErasedUsers) > 0 {
			if err := s.importSaved(shop, saved); err != nil {
				return err
			}
		}
	}
	return shop.keep(held)
}

// importSaved waits for a later run unless the domain is verified, because the home would refuse it.
func (s *shopSetup) importSaved(shop *shopFiles, saved *client.ExportedSecret) error {
	if !s.verified {
		return nil
	}
	if _, _, err := importSecret(s.home, s.id.IssuerID, saved); err != nil {
		return err
	}
	s.keys.SecretState = client.SecretChosen
	cli.Note(s.cmd, "The node has imported %s with %s, and your users keep their subjects. If you have erased any "+
		"other users, erase them again before you send your export.",
		shop.secretFile(), amount.Count(len(saved.ErasedUsers), "erased user"))
	return nil
}

// chooseForNewShop asks for a new secret if the shop has moved here without ever having had one, and
// reports whether it has done so.
func (s *shopSetup) chooseForNewShop(shop *shopFiles) (bool, error) {
	if !shop.NoEvents {
		return false, nil
	}
	if published, err := hasPublicClaims(s.home, s.domain); err != nil || published {
		return false, err
	}
	order := eventsOrder{Domain: s.domain, NewSecret: true}
	keys, _, err := cli.Send[client.EventKeys](s.home, http.MethodPost, s.issuerPath()+"/events/key", order)
	if err != nil {
		return false, err
	}
	s.keys = keys
	return true, nil
}

// linkSavedKeys logs that the home's key continues the keys of earlier homes, so that it may erase their
// claims. The home's private key is only held in memory.
func (s *shopSetup) linkSavedKeys(shop *shopFiles) error {
	names, err := shop.savedKeys()
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(shop.Linked, name) })
	if err != nil || len(names) == 0 {
		return err
	}
	record, _, err := cli.Get[client.IssuerRecord](s.home, s.issuerPath())
	if err != nil || record.Issuer.MovedFrom == nil {
		return err
	}
	about, _, err := cli.Get[client.Node](s.home, "/node")
	if err != nil {
		return err
	}
	text, err := exportNewestKey(s.home, s.id.IssuerID)
	if err != nil {
		return err
	}
	next, err := parseExportedKey(text)
	if err != nil {
		return err
	}
	draft := protocol.KeySuccessionDraft{Domain: s.domain, Network: protocol.Network(about.Network), Issued: time.Now()}
	for _, name := range names {
		file := filepath.Join(s.id.Folder(), name)
		switch err := s.link(draft, file, next); {
		case err == nil:
			shop.Linked = append(shop.Linked, name)
		case unreachable(err) || s.cmd.Context().Err() != nil:
			return err
		default: // the key may be revoked, and that must not keep the shop from sending events
			cli.Note(s.cmd, "warning: the key in %s was not linked, so the node cannot erase its claims: %s", file,
				firstLine(err))
		}
	}
	return shop.write()
}

func (s *shopSetup) link(draft protocol.KeySuccessionDraft, file string, next ed25519.PrivateKey) error {
	previous, err := keyfile.DomainSigner(s.cmd, file)
	if err != nil || next.Equal(previous) {
		return err
	}
	link, err := draft.SignWith(previous, next)
	if err != nil {
		return err
	}
	if _, err := Declare(s.home, link); err != nil {
		return err
	}
	cli.Note(s.cmd, "The node's key now continues the one in %s, so it can erase that key's claims. Keep the TXT "+
		"records of both.", file)
	return nil
}
