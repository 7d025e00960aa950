package assertions

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/logs/changelist"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// This file derives what the list of changes knows about a file from an ordinary look-up.

var warningTypes = []protocol.AssertionType{
	protocol.NotIssuedBy, protocol.Dispute, protocol.Method, protocol.Intent, protocol.TransformedBy,
}

// listedFile is what domains say about a file. The file is listed again whenever the JSON of this value
// changes. It lacks the statements of issuers without a domain, because anybody could use those to make
// platforms check their uploads again and again.
type listedFile struct {
	Statements []listedStatement // in order of arrival
	Lacking    bool              // a block keeps some records about the file from this node
}

// listedStatement is a domain's statement, with all that decides the answers about its file and copies.
type listedStatement struct {
	id  [32]byte
	seq uint64

	Said     *position.Said
	Shown    bool // it gets a sentence
	InForce  bool
	Listed   bool
	Blocked  bool // the node skips its issuer's new records
	Codes    []string
	Attached []uint64 // the sequences of the detail codes and attachments that count
}

// warnings returns the statements that the list shows.
func (f listedFile) warnings() []listedStatement {
	return slices.DeleteFunc(slices.Clone(f.Statements), func(s listedStatement) bool { return !s.Listed })
}

// Summarise implements [changelist.Answers].
func (s listSource) Summarise(ctx context.Context, artifact [32]byte) (changelist.Summary, error) {
	file, err := s.readListedFile(ctx, artifact)
	if err != nil {
		return changelist.Summary{}, err
	}
	encoded, err := json.Marshal(file)
	digest := sha256.Sum256(encoded)
	return changelist.Summary{Digest: binary.BigEndian.Uint64(digest[:]), Warns: len(file.warnings()) > 0}, err
}

func (s *Service) readListedFile(ctx context.Context, artifact [32]byte) (file listedFile, _ error) {
	p := s.openTypedPage()
	defer s.closePage(p)
	if err := s.find(ctx, p, artifact, client.Filter{}, ""); err != nil {
		return file, err
	}
	lookup, err := s.lookupOf(ctx, p, p.entry())
	if err != nil {
		return file, err
	}
	file.Lacking = len(lookup.Blocked) > 0
	answer := position.Weigh(position.Evidence{Lookup: lookup})
	inForce := position.InForce(answer)
	for i, said := range answer.Listed { // in the order of the page's pieces
		if said.Domain == "" {
			s.hurry(said.Assertion)
			continue
		}
		at := &p.pieces[p.entry().first+i]
		a := said.Assertion
		a.Issuer.Namesakes = nil // strangers decide these
		statement := listedStatement{
			id: at.id, seq: at.seq, Said: said, Shown: slices.Contains(answer.Shown, said), Listed: isListed(a),
			Blocked: s.blocks.Silences([]byte(a.Issuer.ID)),
			InForce: slices.ContainsFunc(inForce, func(other *position.Said) bool { return other.Assertion == a }),
		}
		records, err := s.codesFor(ctx, artifact, a, at)
		if err != nil {
			return file, err
		}
		for _, record := range records {
			statement.Codes = append(statement.Codes, iscc.Strings(record.Codes())...)
		}
		if statement.Attached, err = s.countingAttached(ctx, at, a.KeyFingerprint); err != nil {
			return file, err
		}
		file.Statements = append(file.Statements, statement)
	}
	slices.SortFunc(file.Statements, func(a, b listedStatement) int { return cmp.Compare(a.seq, b.seq) })
	return file, nil
}

// hurry has the domain of a warning's issuer checked first, if the warning is waiting for that check.
func (s *Service) hurry(a *client.Assertion) {
	if a.Issuer.DomainUnchecked && slices.Contains(warningTypes, a.Type) {
		s.issuers.CheckFirst(a.Issuer.ID)
	}
}

// isListed reports whether the list shows a domain's statement.
func isListed(a *client.Assertion) bool {
	confirmed := !position.FindingOf(a, nil).Unconfirmed
	return slices.Contains(warningTypes, a.Type) && confirmed && !a.Withheld.Whole()
}

// codesFor returns the records of codes for an assertion's file whose keys are as good as the assertion's own.
func (s *Service) codesFor(
	ctx context.Context, artifact [32]byte, a *client.Assertion, at *piece,
) (records []*protocol.ContentCode, _ error) {
	issuer, err := s.knownIssuer(ctx, a.Issuer.ID)
	if issuer == nil {
		return nil, err
	}
	asserted := position.Signature{Key: a.KeyFingerprint, Logged: at.ingestedAt}
	for _, signer := range issuer.Lineage() { // codes stay in force after a move
		add := func(code *store.SignedCode, record *protocol.ContentCode) {
			signed := position.Signature{Key: code.KeyFingerprint, Logged: code.LoggedAt}
			keys := keyringOf(issuer, at, asserted.Key, signed.Key)
			reported := !keys.Vouched(signed) && reportedStolen(signer, keys, signed)
			doubted := reported || addedAfterMove(signer, signed.Key)
			if keys.MayExtend(asserted, signed) && !doubted {
				records = append(records, record)
			}
		}
		if err := s.store.VisitCodes(ctx, artifact, signer.Record.ID, add); err != nil {
			return nil, err
		}
	}
	return records, nil
}

// countingAttached returns the sequences of an assertion's detail codes and attachments whose keys count.
func (s *Service) countingAttached(ctx context.Context, at *piece, key string) (seqs []uint64, _ error) {
	for _, kind := range []protocol.Kind{protocol.KindDetailCode, protocol.KindAttachment} {
		query := store.DeclarationQuery{Kind: kind, Term: protocol.AssertionID(at.id), Limit: mostAttached[kind]}
		held, err := s.store.AttachedSigners(ctx, query)
		if err != nil {
			return nil, err
		}
		for _, signer := range slices.Backward(held) {
			a := attached{issuerID: signer.Issuer, key: signer.KeyFingerprint, positions: signer.Positions}
			counts, err := s.attachedCounts(ctx, &a, at, key)
			if err != nil {
				return nil, err
			}
			if counts {
				seqs = append(seqs, signer.Seq)
			}
		}
	}
	return seqs, nil
}
