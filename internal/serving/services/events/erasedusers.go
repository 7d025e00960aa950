package events

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// An erased user is kept as a digest of their subject under the subject secret, with the time of the
// erasure. Any home that has the secret can recognise the user's events by it, and nobody else can.

// ErasedUsers is the part of a *store.Store that keeps erased users.
type ErasedUsers interface {
	ErasedUsers(
		ctx context.Context, issuer, domain string, after *store.UserDigest, limit int,
	) ([]store.UserErasure, error)
	FindErasedUsers(ctx context.Context, issuer, domain string, digests []store.UserDigest) ([]store.UserErasure, error)
	AddErasedUsers(ctx context.Context, issuer, domain string, users []store.UserErasure) error
}

// journalledUser is the state of an erased user in the journal of revocations. Its JSON is a stored format.
type journalledUser struct {
	Issuer string `json:"issuer"`
	Domain string `json:"domain"`
	client.ErasedUser
}

// userDigest returns the digest of a subject. The specification fixes its derivation.
func (s secret) userDigest(subject string) store.UserDigest {
	digest := (&Signer{secret: s.text}).Digest("erased user", []byte(subject))
	return store.UserDigest(digest[:len(store.UserDigest{})])
}

func describeUser(user store.UserErasure) client.ErasedUser {
	return client.ErasedUser{Digest: hex.EncodeToString(user.Digest[:]), ErasedAt: user.At}
}

func parseDigest(text string) (digest store.UserDigest, ok bool) {
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != len(digest) {
		return digest, false
	}
	return store.UserDigest(raw), true
}

// RecordErased records that a user is erased up to a time, at each domain that has both a subject and a secret.
// The errors are those of the store.
func (s *Service) RecordErased(
	ctx context.Context, issuer string, secrets Secrets, subjects []Subject, until time.Time,
) error {
	until = until.UTC().Truncate(time.Millisecond)
	for _, secret := range secrets {
		i := slices.IndexFunc(subjects, func(subject Subject) bool { return subject.Domain == secret.domain })
		if i < 0 {
			continue
		}
		user := store.UserErasure{Digest: secret.userDigest(subjects[i].Hash), At: until}
		if _, err := s.mergeErased(ctx, place{issuer, secret.domain}, []store.UserErasure{user}); err != nil {
			return err
		}
	}
	return nil
}

// FindErased returns the latest erasure of each of count users, whose time is zero if there is none.
// subjectsOf returns a user's subjects, in the order of the secrets. If the issuer has erased nobody, the
// result is nil, and no digest is computed. The errors are those of the store.
func (s *Service) FindErased(
	ctx context.Context, issuer string, secrets Secrets, count int, subjectsOf func(user int) []Subject,
) (latest []store.UserErasure, _ error) {
	if s.options.Erased == nil || count == 0 {
		return nil, nil
	}
	for n, secret := range secrets {
		first, err := s.options.Erased.ErasedUsers(ctx, issuer, secret.domain, nil, 1)
		if err != nil {
			return nil, err
		}
		if len(first) == 0 {
			continue
		}
		digests := make([]store.UserDigest, count)
		for i := range digests {
			digests[i] = secret.userDigest(subjectsOf(i)[n].Hash)
		}
		found, err := s.options.Erased.FindErasedUsers(ctx, issuer, secret.domain, digests)
		if err != nil {
			return nil, err
		}
		for i := range latest {
			if latest[i].At.After(found[i].At) {
				found[i] = latest[i]
			}
		}
		latest = found
	}
	return latest, nil
}

// ExportErased returns a page of a domain's erased users. cursor is "" or the next of the previous page,
// and next is "" after the last page.
func (s *Service) ExportErased(
	ctx context.Context, issuer, domain, cursor string,
) (page []client.ErasedUser, next string, _ error) {
	var after *store.UserDigest
	if cursor != "" {
		digest, ok := parseDigest(cursor)
		if !ok {
			return nil, "", refusal.New(refusal.Invalid, "send the nextCursor of the previous page",
				"the cursor does not belong to this list")
		}
		after = &digest
	}
	if s.options.Erased == nil {
		return nil, "", nil
	}
	users, err := s.options.Erased.ErasedUsers(ctx, issuer, domain, after, client.MaxErasedUsers+1)
	for _, user := range users[:min(len(users), client.MaxErasedUsers)] {
		page = append(page, describeUser(user))
	}
	if len(users) > len(page) {
		next = page[len(page)-1].Digest
	}
	return page, next, err
}

// ImportErased merges erased users from another home into those of a domain. A time in the future counts
// as the present, so that no wrong clock can make the node refuse a user's later events.
func (s *Service) ImportErased(ctx context.Context, issuer, domain string, sent []client.ErasedUser) error {
	now, users := s.options.Now(), make([]store.UserErasure, len(sent))
	for i, user := range sent {
		digest, ok := parseDigest(user.Digest)
		if !ok || user.ErasedAt.UnixMilli() <= 0 {
			return refusal.New(refusal.Invalid, "send the erased users as the export of the secret has returned them",
				"erasedUsers[%d] needs a digest of 32 hex digits, and the time of the erasure", i)
		}
		erasedAt := min(user.ErasedAt.UnixMilli(), now.UnixMilli())
		users[i] = store.UserErasure{Digest: digest, At: time.UnixMilli(erasedAt).UTC()}
	}
	_, err := s.mergeErased(ctx, place{issuer, domain}, users)
	return err
}

// mergeErased stores the erasures that are later than those held, and returns their number. It writes the
// journal first, so that the next start completes a write that a crash has cut off.
func (s *Service) mergeErased(ctx context.Context, at place, users []store.UserErasure) (added int, _ error) {
	if s.options.Erased == nil || len(users) == 0 {
		return 0, nil
	}
	digests := make([]store.UserDigest, len(users))
	for i, user := range users {
		digests[i] = user.Digest
	}
	held, err := s.options.Erased.FindErasedUsers(ctx, at.issuer, at.domain, digests)
	if err != nil {
		return 0, err
	}
	var later []store.UserErasure
	for i, user := range users {
		if user.At.After(held[i].At) {
			later = append(later, user)
		}
	}
	slices.SortFunc(later, func(a, b store.UserErasure) int { return a.At.Compare(b.At) }) // a user's last state counts
	states := restore.States{}
	for _, user := range later {
		entry := journalledUser{Issuer: at.issuer, Domain: at.domain, ErasedUser: describeUser(user)}
		state, err := json.Marshal(entry)
		if err != nil {
			return 0, err
		}
		states[restore.ErasedUser.Key(at.issuer, at.domain, entry.Digest)] = string(state)
	}
	if err := s.options.Revocations.Record(ctx, states); err != nil {
		return 0, err
	}
	return len(later), s.options.Erased.AddErasedUsers(context.WithoutCancel(ctx), at.issuer, at.domain, later)
}

// recoverErasedUsers stores the journal's erased users, and returns how many the store lacked.
func (s *Service) recoverErasedUsers(ctx context.Context) (added int, _ error) {
	byPlace := make(map[place][]store.UserErasure)
	for _, state := range s.options.Revocations.All(restore.ErasedUser) {
		var entry journalledUser
		if err := json.Unmarshal([]byte(state), &entry); err != nil {
			return 0, err
		}
		if digest, ok := parseDigest(entry.Digest); ok {
			at := place{entry.Issuer, entry.Domain}
			byPlace[at] = append(byPlace[at], store.UserErasure{Digest: digest, At: entry.ErasedAt})
		}
	}
	for at, users := range byPlace {
		count, err := s.mergeErased(ctx, at, users)
		if err != nil {
			return added, err
		}
		added += count
	}
	return added, nil
}
