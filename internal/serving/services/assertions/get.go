package assertions

import (
	"context"
	"errors"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// AppendGet appends one assertion with its proof: the records, and their receipts from the home's
// log. Anybody who has the home's key can check it offline (package proof). If the caller is the
// issuer and this node is its home, the answer has the note and the file's name. For an unknown
// assertion the error is a refusal, and for a withheld one a *withholding.Error.
func (s *Service) AppendGet(ctx context.Context, dst []byte, id [32]byte, caller *hosted.Caller) ([]byte, error) {
	state, err := s.known(ctx, id)
	if err != nil {
		return dst, err
	}
	b, err := s.appendOne(ctx, append(dst, `{"assertion":`...), state)
	if err != nil {
		return dst, err
	}
	proof, err := s.proofOf(ctx, state, s.proved)
	if err != nil {
		return dst, err
	}
	b = appendProof(append(b, `,"proof":`...), &proof)
	if caller != nil && caller.Issuer == string(state.Issuer) {
		kept, err := s.privateOf(ctx, id, state.Artifact, caller.Issuer, caller)
		if err != nil {
			return dst, err
		}
		b = appendTextOrNull(append(b, `,"note":`...), kept.note)
		b = appendTextOrNull(append(b, `,"originalFilename":`...), kept.fileName)
	}
	return append(b, '}'), nil
}

// known returns an assertion, or the refusal for one that is not held.
func (s *Service) known(ctx context.Context, id [32]byte) (*store.AssertionState, error) {
	state, err := s.held(ctx, id)
	if err == nil && state == nil {
		return nil, s.blocks.Explain(ctx, id, unknownAssertion(id))
	}
	return state, err
}

// prover returns a record as a proof has it.
type prover func(ctx context.Context, raw []byte, hash [32]byte) (*client.ProvenRecord, error)

// proofOf returns the records that prove an assertion, as far as the node may hand them out.
func (s *Service) proofOf(ctx context.Context, state *store.AssertionState, prove prover) (client.Proof, error) {
	if notice := s.withheld.Assertion(state.IDHash, state.Issuer); notice != nil {
		return client.Proof{}, &withholding.Error{Notice: notice}
	}
	proof, err := s.collectProof(ctx, state, prove)
	s.leaveOutWithheld(&proof, state)
	return proof, err
}

// collectProof collects the records that prove an assertion.
func (s *Service) collectProof(
	ctx context.Context, state *store.AssertionState, prove prover,
) (proof client.Proof, err error) {
	own, err := prove(ctx, state.Raw, state.RecordHash)
	if err != nil {
		return proof, err
	}
	proof.Record, proof.Receipt = own.Record, own.Receipt
	issuer, migration, err := s.issuerProof(ctx, state)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return proof, err
	}
	if err == nil {
		of, err := prove(ctx, issuer.Raw(), issuer.RecordHash())
		if err != nil {
			return proof, err
		}
		proof.Issuer, proof.IssuerReceipt, proof.Migration = of.Record, of.Receipt, migration
	}
	if r := state.Revocation; r != nil {
		if proof.Revocation, err = prove(ctx, r.Raw, r.RecordHash); err != nil {
			return proof, err
		}
	}
	if r := state.Reported; r != nil {
		if proof.ReportedRevocation, err = prove(ctx, r.Raw, r.RecordHash); err != nil {
			return proof, err
		}
	}
	if state.Revocation != nil && state.SupersededBy != nil {
		successor, err := s.held(ctx, *state.SupersededBy)
		if err == nil && successor != nil {
			proof.Successor, err = prove(ctx, successor.Raw, successor.RecordHash)
		}
		if err != nil {
			return proof, err
		}
	}
	if state.MetadataSequence == 0 {
		return proof, nil
	}
	edit, err := s.store.Record(ctx, state.MetadataRecord)
	if err == nil {
		proof.Metadata, err = prove(ctx, edit.Raw, edit.RecordHash)
	}
	return proof, err
}

// proved returns a record with its receipt. The receipt is "" while the mirror that has the record
// is incomplete.
func (s *Service) proved(ctx context.Context, raw []byte, hash [32]byte) (*client.ProvenRecord, error) {
	receipt, err := s.store.LogReceipt(ctx, hash)
	if errors.Is(err, store.ErrNotFound) {
		return &client.ProvenRecord{Record: string(raw)}, nil
	}
	if err != nil {
		return nil, err
	}
	return &client.ProvenRecord{Record: string(raw), Receipt: string(receipt.Marshal())}, nil
}

// appendProof writes a proof as an object, without the members that it lacks.
func appendProof(b []byte, p *client.Proof) []byte {
	b = appendProved(append(b, '{'), p.Record, p.Receipt)
	if p.Issuer != "" {
		b = strictjson.AppendString(append(b, `,"issuer":`...), p.Issuer)
		b = appendTextOrNull(append(b, `,"issuerReceipt":`...), p.IssuerReceipt)
	}
	b = appendFurther(b, "revocation", p.Revocation)
	b = appendFurther(b, "reportedRevocation", p.ReportedRevocation)
	b = appendFurther(b, "successor", p.Successor)
	b = appendFurther(b, "metadata", p.Metadata)
	b = appendMigration(b, p.Migration)
	b = appendWithheld(b, p.Withheld)
	return append(b, '}')
}

// appendFurther writes a record and its receipt as a member, and nothing for nil.
func appendFurther(b []byte, name string, r *client.ProvenRecord) []byte {
	if r == nil {
		return b
	}
	b = append(append(append(b, `,"`...), name...), `":{`...)
	return append(appendProved(b, r.Record, r.Receipt), '}')
}

// appendProved writes the members "record" and "receipt".
func appendProved(b []byte, record, receipt string) []byte {
	b = strictjson.AppendString(append(b, `"record":`...), record)
	return appendTextOrNull(append(b, `,"receipt":`...), receipt)
}
