package store

import (
	"context"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/indexkey"
)

// codesAtEachEnd is how many of the oldest and of the newest records of each kind VisitCodes reads.
const codesAtEachEnd = 16

// VisitCodes visits an issuer's records of codes for an artifact that a search can find: the latest one of
// each kind, and those that it may not replace. Damaged records are left out. visit must not call the store.
func (s *Store) VisitCodes(
	ctx context.Context, artifact [32]byte, issuer string, visit func(*SignedCode, *protocol.ContentCode),
) (err error) {
	r, err := s.read(ctx)
	if err != nil {
		return err
	}
	defer r.end(&err)
	whole := &protocol.ContentCodePayload{Artifact: artifact, IssuerID: issuer}
	further := &protocol.ContentCodePayload{Artifact: artifact, IssuerID: issuer, Further: new(protocol.FurtherCodes)}
	for _, seq := range append(s.codeSequences(r, whole), s.codeSequences(r, further)...) {
		signed, err := s.signedCode(r, seq)
		if err != nil {
			return err
		}
		if signed == nil || signed.Artifact != artifact || signed.Issuer != issuer {
			continue
		}
		counts, err := s.codeCounts(r, signed)
		if err != nil {
			return err
		}
		if !counts {
			continue
		}
		record, err := s.codeAt(r, seq)
		if err != nil && s.db.PassOver(err) != nil {
			return err
		}
		if record != nil {
			visit(signed, record)
		}
	}
	return nil
}

// codeSequences returns the newest and the oldest records with the same kind, artifact and issuer.
func (s *Store) codeSequences(r *reader, like *protocol.ContentCodePayload) (seqs []uint64) {
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.OfCode(like).IndexKeys[0]}, false)
	for e, found := r.indexKeys.Next(); found; e, found = r.indexKeys.Next() {
		if seqs = append(seqs, e.At.Seq()); len(seqs) > 2*codesAtEachEnd {
			seqs = slices.Delete(seqs, codesAtEachEnd, codesAtEachEnd+1)
		}
	}
	return seqs
}
