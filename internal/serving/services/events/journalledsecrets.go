package events

import (
	"context"
	"encoding/json"
	"maps"

	"mirnode/internal/serving/moderation/restore"
)

// journalledSecret is the state of a used or chosen secret in the journal of revocations. Its JSON is a
// stored format. The state of a secret that was withdrawn before its first use is [restore.Ended].
type journalledSecret struct {
	Issuer string `json:"issuer"`
	Domain string `json:"domain"`
	Sealed []byte `json:"sealed"`
	Used   bool   `json:"used,omitempty"`
	Choice choice `json:"choice,omitempty"`
}

func (p place) secretKey() restore.Key { return restore.EventSecret.Key(p.issuer, p.domain) }

// journalState returns the state that the journal should have for a place. kept may be nil.
func (p place) journalState(kept *stored) string {
	if !kept.isSettled() {
		return restore.Ended
	}
	entry := journalledSecret{
		Issuer: p.issuer, Domain: p.domain, Sealed: kept.Secret, Used: kept.Used, Choice: kept.Choice,
	}
	state, _ := json.Marshal(entry) // strings and bytes cannot fail
	return string(state)
}

// recordSecret records what a change is about to do to a secret. That includes sealing it again.
func (s *Service) recordSecret(ctx context.Context, at place, before, after *stored) error {
	state := at.journalState(after)
	if state == at.journalState(before) {
		return nil
	}
	return s.options.Revocations.Record(ctx, restore.States{at.secretKey(): state})
}

// recoverSecrets makes the documents and the journal agree about secrets, and returns how many documents
// were behind. The errors are those of the store.
func (s *Service) recoverSecrets(ctx context.Context) (changed int, _ error) {
	for _, state := range s.options.Revocations.All(restore.EventSecret) {
		var entry journalledSecret
		if state == restore.Ended {
			continue
		}
		if err := json.Unmarshal([]byte(state), &entry); err != nil {
			return changed, err
		}
		at := place{entry.Issuer, entry.Domain}
		if kept := s.stored(at); at.journalState(kept) == state || s.isFinal(at, kept) {
			continue
		}
		err := s.change(ctx, at, func(kept *stored) error {
			kept.Secret, kept.Used, kept.Choice = entry.Sealed, entry.Used, entry.Choice
			return nil
		})
		if err != nil {
			return changed, err
		}
		changed++
	}
	withdrawn, err := s.completeJournal(ctx)
	return changed + withdrawn, err
}

// isFinal reports whether a secret is used and can be opened. The journal cannot have a later one then,
// but it may have the same one under a master key that was not restored with the data.
func (s *Service) isFinal(at place, kept *stored) bool {
	if kept == nil || !kept.Used {
		return false
	}
	_, err := s.unseal(kept.Secret, at, "secret")
	return err == nil
}

// completeJournal records the secrets that the journal lacks, such as those of earlier releases. It
// removes the secrets that the journal says were withdrawn, and returns their number.
func (s *Service) completeJournal(ctx context.Context) (withdrawn int, _ error) {
	s.mu.RLock()
	documents := maps.Clone(s.documents)
	s.mu.RUnlock()
	journal, missing := s.options.Revocations, restore.States{}
	for issuer, d := range documents {
		for domain, kept := range d.Domains {
			switch at := (place{issuer, domain}); {
			case !kept.isSettled():
			case !kept.Used && journal.Ended(at.secretKey()):
				if err := s.change(ctx, at, withdraw); err != nil {
					return withdrawn, err
				}
				withdrawn++
			case journal.State(at.secretKey()) != at.journalState(kept):
				missing[at.secretKey()] = at.journalState(kept)
			}
		}
	}
	if err := journal.Record(ctx, missing); err != nil { // the next start tries again
		s.options.Logger.Warn("cannot record the subject secrets, so a restore could lose them", "error", err)
	}
	return withdrawn, nil
}
