package events

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"strings"
	"unicode/utf8"

	"mirnode/client"
	"mirnode/internal/base/refusal"
)

// The node creates a secret together with a domain's first key. If the domain has a past, its users may
// already have subjects, so the node does not use that secret unless the issuer asks it to.

// minSecret and maxSecret bound an imported secret, in bytes.
const minSecret, maxSecret = 16, 1024

// Past is what suggests that a domain has had a subject secret before.
type Past struct {
	Moved  bool // the issuer has brought the domain from another home
	Claims bool // the domain has public claims
}

// choice says how an issuer has chosen its secret. Its values are a stored format.
type choice string

const (
	imported choice = "imported"
	created  choice = "new"
	// replacing is a new secret for a domain that had public claims, whose subjects it cannot derive.
	replacing choice = "replacing"
)

// isSettled reports whether the secret is used or chosen, so that the domain's past no longer matters.
func (s *stored) isSettled() bool { return s != nil && (s.Used || s.Choice != "") }

// ErrSecretNeeded is wrapped by the refusal for a domain that has yet to choose its secret.
var ErrSecretNeeded = errors.New("the domain has to choose its subject secret")

// SecretHint tells an issuer how to choose its secret.
func SecretHint(issuer string) string {
	return "import the secret that the domain has used before with POST /issuers/" + issuer +
		"/events/subject-secret/import. If it has never had one, ask for a new one with POST /issuers/" + issuer +
		`/events/key and {"newSecret":true}`
}

// neededError is both ErrSecretNeeded and a refusal.
type neededError struct{ refused error }

func (e neededError) Error() string   { return e.refused.Error() }
func (e neededError) Unwrap() []error { return []error{e.refused, ErrSecretNeeded} }

func (s *Service) pastOf(ctx context.Context, at place) (Past, error) {
	if s.options.PastOf == nil {
		return Past{}, nil
	}
	return s.options.PastOf(ctx, at.issuer, at.domain)
}

// SecretState returns the state of a domain's secret, such as [client.SecretNeeded], or "" if the node
// has none. The errors are those of Options.PastOf.
func (s *Service) SecretState(ctx context.Context, issuer, domain string) (string, error) {
	at := place{issuer, domain}
	switch kept := s.stored(at); {
	case kept == nil || len(kept.Secret) == 0:
		return "", nil
	case kept.Used:
		return client.SecretUsed, nil
	case kept.Choice != "":
		return client.SecretChosen, nil
	}
	past, err := s.pastOf(ctx, at)
	if past.Moved || past.Claims {
		return client.SecretNeeded, err
	}
	return client.SecretUnused, err
}

// checkChosen returns a refusal of the kind Conflict if a domain has yet to choose its secret.
func (s *Service) checkChosen(ctx context.Context, at place) error {
	state, err := s.SecretState(ctx, at.issuer, at.domain)
	if err != nil || state != client.SecretNeeded {
		return err
	}
	return neededError{refusal.New(refusal.Conflict, SecretHint(at.issuer),
		"%s has public claims or has moved here, so it has to choose its subject secret first", at.domain)}
}

// ChooseNewSecret accepts the secret that [Service.Begin] has created, whatever the domain's past. It
// changes nothing if the secret is already used or chosen.
func (s *Service) ChooseNewSecret(ctx context.Context, issuer, domain string) error {
	at := place{issuer, domain}
	if s.stored(at).isSettled() {
		return nil
	}
	past, err := s.pastOf(ctx, at)
	if err != nil {
		return err
	}
	return s.change(ctx, at, func(kept *stored) error {
		switch {
		case len(kept.Secret) == 0:
			return noKey(refusal.NotFound, issuer, domain)
		case kept.isSettled():
		case past.Claims:
			kept.Choice = replacing
		default:
			kept.Choice = created
		}
		return nil
	})
}

// ReplacedSecret reports whether a domain already had public claims when it chose a new secret.
func (s *Service) ReplacedSecret(issuer, domain string) bool {
	kept := s.stored(place{issuer, domain})
	return kept != nil && kept.Choice == replacing
}

// newSecret returns a secret as `openssl rand -hex 32` makes it, so that it can be a file for
// `mir subject`.
func newSecret() string {
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails: it crashes the program instead
	return hex.EncodeToString(secret)
}

func (s *Service) sealSecret(kept *stored, at place, secret string) error {
	sealer, err := s.master()
	if err == nil {
		kept.Secret = sealer.Seal([]byte(secret), at.bound("secret"))
	}
	return err
}

// ExportSecret returns the subject secret of a domain of an issuer.
func (s *Service) ExportSecret(issuer, domain string) (string, error) {
	at := place{issuer, domain}
	kept := s.stored(at)
	if kept == nil || len(kept.Secret) == 0 {
		return "", noKey(refusal.NotFound, issuer, domain)
	}
	secret, err := s.unseal(kept.Secret, at, "secret")
	return string(secret), err
}

// ImportSecret sets the subject secret, so that users have the subjects that the domain derived
// before. It refuses another secret than the one that an event was signed with, unless the master key
// does not open that one.
func (s *Service) ImportSecret(ctx context.Context, issuer, domain, secret string) error {
	secret = strings.TrimRight(secret, "\r\n") // as `mir subject` reads a file
	if len(secret) < minSecret || len(secret) > maxSecret || !utf8.ValidString(secret) {
		return refusal.New(refusal.Invalid,
			"if the domain has signed claims, send the secret that it used, "+
				"because a new one gives every user another subject; otherwise create one with `openssl rand -hex 32`",
			"a subject secret must be %d to %d bytes of text", minSecret, maxSecret)
	}
	at := place{issuer, domain}
	return s.change(ctx, at, func(kept *stored) error {
		if kept.Used && len(kept.Secret) > 0 {
			present, err := s.unseal(kept.Secret, at, "secret")
			if err == nil && !bytes.Equal(present, []byte(secret)) {
				return refusal.New(refusal.Forbidden,
					"people would get different subjects, which would split their history; "+
						"export the current secret with POST /issuers/"+issuer+"/events/subject-secret/export",
					"events have been signed with a different subject secret")
			}
			if err == nil {
				return nil
			}
		}
		kept.Choice = imported
		return s.sealSecret(kept, at, secret)
	})
}
