package events

import (
	"context"
	"crypto/ed25519"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/base/nearest"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/userid"
	"mirnode/internal/format/eventtraits"
	"mirnode/protocol"
)

const (
	// maxUser bounds a user's ID, in bytes.
	maxUser = 512
	// maxEventID bounds an event's ID, in bytes.
	maxEventID = 256
)

// Event is something that happened to a user of a domain. Errors never contain its values: a user's ID
// may be in the wrong member.
type Event struct {
	User string // the domain's own ID of the user; it is neither stored nor logged
	Type string // a core type, also without "mir.", or one of the domain's own: shop.example:review.submitted
	At   string // when it happened, with the time zone (RFC 3339)
	ID   string // the domain's own ID of the event, or ""; only its digest is stored
}

// Signer makes claims of a domain's events. It is safe for concurrent use, and is not changed: ask for
// one for each request.
type Signer struct {
	Domain string
	Keys   []Key // oldest first
	// Used reports that events were signed before. Else call [Service.Use] first.
	Used bool

	private []ed25519.PrivateKey // of Keys
	retired []ed25519.PrivateKey // see stored.Retired
	secret  []byte

	traitsSince time.Time // see document.TraitsSince
}

// PredatesTraits reports whether a claim was logged before this node marked the times that lack seconds.
// If its time is a whole minute, it counts as marked.
func (s *Signer) PredatesTraits(logged time.Time) bool {
	return s.traitsSince.IsZero() || logged.Before(s.traitsSince)
}

// Signer returns what signs for a domain of an issuer. Errors are a refusal (Forbidden if there
// is no key, Unavailable without the master key).
func (s *Service) Signer(issuer, domain string) (*Signer, error) {
	at := place{issuer, domain}
	s.mu.RLock()
	signer := s.signers[at]
	s.mu.RUnlock()
	if signer != nil {
		return signer, nil
	}
	return s.open(at)
}

// open unseals what signs for a place, and keeps it in memory.
func (s *Service) open(at place) (*Signer, error) {
	kept := s.stored(at)
	if kept == nil || len(kept.Keys) == 0 {
		return nil, noKey(refusal.Forbidden, at.issuer, at.domain)
	}
	signer := &Signer{Domain: at.domain, Used: kept.Used}
	var err error
	if signer.secret, err = s.unseal(kept.Secret, at, "secret"); err != nil {
		return nil, err
	}
	for i := range kept.Keys {
		seed, err := s.unseal(kept.Keys[i].Sealed, at, "key")
		if err != nil {
			return nil, err
		}
		signer.Keys = append(signer.Keys, describe(at.domain, &kept.Keys[i]))
		signer.private = append(signer.private, ed25519.NewKeyFromSeed(seed))
	}
	for _, sealed := range kept.Retired {
		seed, err := s.unseal(sealed, at, "key")
		if err != nil {
			return nil, err
		}
		signer.retired = append(signer.retired, ed25519.NewKeyFromSeed(seed))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if d := s.documents[at.issuer]; d != nil {
		signer.traitsSince = d.TraitsSince
		if d.Domains[at.domain] == kept { // not changed meanwhile
			s.signers[at] = signer
		}
	}
	return signer, nil
}

// Use takes down that events are being signed from now on, which makes the secret final. It returns
// [ErrSecretNeeded] if the domain has yet to choose its secret.
func (s *Service) Use(ctx context.Context, issuer, domain string) error {
	if err := s.checkChosen(ctx, place{issuer, domain}); err != nil {
		return err
	}
	return s.change(ctx, place{issuer, domain}, func(kept *stored) error {
		if len(kept.Keys) == 0 {
			return noKey(refusal.NotFound, issuer, domain)
		}
		kept.Used = true
		return nil
	})
}

// Check returns the type and the time that an event's claim has. The error is a *protocol.Error.
func (s *Signer) Check(e Event) (claimType string, at time.Time, _ error) {
	if err := checkUser(e.User); err != nil {
		return "", at, err
	}
	if err := checkNewUser(e.User); err != nil {
		return "", at, err
	}
	if err := checkEventID(e.ID); err != nil {
		return "", at, err
	}
	claimType, err := claimTypeOf(e.Type, s.Domain)
	if err != nil {
		return "", at, err
	}
	if at, err = time.Parse(time.RFC3339, e.At); err != nil {
		return "", at, invalid("the time is signed, so write exactly when the event happened, with the time zone, "+
			"as in 2026-12-18T15:30:00Z or 2026-12-18T16:30:00+01:00", "occurredAt is not a valid time")
	}
	if userid.NoDate(at) {
		return "", at, invalid("send the time when the event happened, or leave the event out",
			"occurredAt is a placeholder for a missing date")
	}
	return claimType, at.UTC(), nil
}

// Sign signs a claim of the signer's domain with the key of that place in Keys.
func (s *Signer) Sign(
	subject, claimType string, at time.Time, traits eventtraits.Traits, key int,
) (*protocol.Claim, error) {
	draft := protocol.Draft{
		Type: claimType, Domain: s.Domain, Subject: subject, Timestamp: at.Format(time.RFC3339Nano),
		Metadata: traits.Metadata(),
	}
	return draft.Sign(s.private[key])
}

// SignLink signs a link with the key of that place in Keys.
func (s *Signer) SignLink(d protocol.LinkDraft, key int) (*protocol.Link, error) {
	return d.Sign(s.private[key])
}

func invalid(hint, message string) error {
	return &protocol.Error{Code: protocol.InvalidSchema, Message: message, Hint: hint}
}

func checkUser(id string) error {
	switch {
	case id == "":
		return invalid("send your own ID for the user, such as a customer number", "userExternalId is empty")
	case len(id) > maxUser:
		return invalid("send only the ID", "userExternalId is longer than 512 bytes")
	case strings.TrimSpace(id) != id:
		return invalid("remove the white space, because it would give the user a different subject",
			"userExternalId has white space around it")
	case userid.Missing(id):
		return invalid("send the user's ID, or leave the event out; otherwise all such users would count as one person",
			"userExternalId is a placeholder for a missing value")
	case userid.Guest(id), id == userid.Nobody:
		return invalid("leave guests out, because they would all count as one person",
			"userExternalId is a placeholder for a guest")
	case userid.Shortened(id):
		return invalid("its last digits are lost, so set its column's format to Text and export the table again",
			"userExternalId is a number that a spreadsheet shortened")
	case userid.Decimals(id):
		return invalid("send it without the decimals, because they would give the user a different subject",
			"userExternalId is a number with decimals, as spreadsheets write it")
	case !utf8.ValidString(id) || strings.ContainsFunc(id, unicode.IsControl):
		return invalid("send only the ID, in UTF-8", "userExternalId has characters that are not text")
	}
	return nil
}

// checkNewUser refuses IDs for which earlier versions signed events. They keep their subjects, so
// that those events can still be found and erased.
func checkNewUser(id string) error {
	if userid.Deleted(id) {
		return invalid("leave the event out, because all such users would count as one person",
			"userExternalId is a placeholder for a deleted or unknown customer")
	}
	if userid.Masked(id) {
		return invalid("send the whole ID or leave the event out, because such users would count as one person",
			"userExternalId is masked")
	}
	if damage := userid.Damage(id); damage != "" {
		return invalid("send only the ID", "userExternalId "+damage)
	}
	return nil
}

// checkEventID refuses the IDs that would count an event twice, or give many events one ID.
func checkEventID(id string) error {
	switch {
	case id == "":
	case len(id) > maxEventID:
		return invalid("send only the ID", "eventExternalId is longer than 256 bytes")
	case strings.TrimSpace(id) != id:
		return invalid("remove the white space, because it would make the event a different one",
			"eventExternalId has white space around it")
	case userid.Missing(id):
		return invalid("send the event's ID, such as its order number, or leave eventExternalId out",
			"eventExternalId is a placeholder for a missing value")
	case userid.Shortened(id), userid.Decimals(id):
		return invalid("set its column's format to Text, and export the table again",
			"eventExternalId is a number that a spreadsheet has changed")
	case !utf8.ValidString(id) || strings.ContainsFunc(id, unicode.IsControl):
		return invalid("send only the ID, in UTF-8", "eventExternalId has characters that are not text")
	}
	return nil
}

const corePrefix = "mir."

// FullType returns the core type that a short name such as "transaction.completed" stands for. It
// returns any other text unchanged.
func FullType(text string) string {
	if protocol.IsCoreType(corePrefix + text) {
		return corePrefix + text
	}
	return text
}

// claimTypeOf returns the claim type that an event's type means.
func claimTypeOf(text, domain string) (string, error) {
	if host, _, extension := strings.Cut(text, ":"); extension {
		switch {
		case !strings.EqualFold(host, domain):
			return "", invalid("your own types begin with "+domain+":, as in "+domain+":review.submitted",
				"eventType is a type of another domain")
		case !protocol.IsType(text):
			return "", invalid("as in "+domain+":review.submitted, in lower case", "eventType is not well-formed")
		}
		return domain + text[len(host):], nil
	}
	if full := FullType(text); protocol.IsCoreType(full) {
		return full, nil
	}
	if text == "" {
		return "", invalid("send a type such as transaction.completed", "eventType is empty")
	}
	known := protocol.CoreTypes()
	for i := range known {
		known[i] = strings.TrimPrefix(known[i], corePrefix)
	}
	hint := "the types are " + strings.Join(known, ", ") + "; your own types begin with " + domain + ":"
	if near := nearest.Name(strings.TrimPrefix(text, corePrefix), known); near != "" {
		hint = "did you mean " + near + "? Your own types begin with " + domain + ":"
	}
	return "", invalid(hint, "eventType is not known")
}
