package events

import (
	"context"
	"slices"

	"mirnode/protocol"
)

// Subject is a user's pseudonym at one domain.
type Subject struct{ Domain, Hash string }

// Secrets are the subject secrets of an issuer's domains. They outlast its keys.
type Secrets []secret

type secret struct {
	domain string
	text   []byte
}

// Secrets returns the secret of an issuer's present domain, if it has one, followed by those of the other
// domains whose secret is used or chosen. A nil Service has none. The error is a refusal of the kind
// Unavailable if the master key opens none of them, or not that of the present domain. It is
// [ErrSecretNeeded] if the present domain has yet to choose its secret.
func (s *Service) Secrets(ctx context.Context, issuer, present string) (secrets Secrets, sealed error) {
	if s == nil {
		return nil, nil
	}
	if err := s.checkChosen(ctx, place{issuer, present}); err != nil {
		return nil, err
	}
	earlier := slices.DeleteFunc(s.Domains(issuer), func(domain string) bool { return domain == present })
	slices.Sort(earlier)
	for _, domain := range slices.Insert(earlier, 0, present) {
		at := place{issuer, domain}
		kept := s.stored(at)
		if kept == nil || len(kept.Secret) == 0 || (!kept.isSettled() && domain != present) {
			continue
		}
		switch text, err := s.unseal(kept.Secret, at, "secret"); {
		case err == nil:
			secrets = append(secrets, secret{domain, text})
		case domain == present:
			return nil, err
		default:
			sealed = err // a master key that was lost for good must not stop the next domain
		}
	}
	if len(secrets) > 0 {
		return secrets, nil
	}
	return nil, sealed
}

// Subjects returns a user's subject under each secret. The error is a *protocol.Error for an invalid ID.
func (s Secrets) Subjects(user string) ([]Subject, error) {
	if err := checkUser(user); err != nil {
		return nil, err
	}
	subjects := make([]Subject, len(s))
	for i, secret := range s {
		subjects[i] = Subject{Domain: secret.domain, Hash: protocol.SubjectHMAC(secret.text, secret.domain, user)}
	}
	return subjects, nil
}
