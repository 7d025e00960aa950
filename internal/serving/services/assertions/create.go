package assertions

import (
	"context"
	"errors"
	"time"
	"unicode/utf8"

	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// MaxNote bounds a note in characters.
const MaxNote = 500

// Submission is an assertion as its issuer sends it.
type Submission struct {
	Signed
	Metadata protocol.AssertionMetadata // unsigned, and public except for the file's name
	Note     string                     // at most MaxNote characters, only for the issuer's own team
	// NoContentCode marks the file as one for which the issuer publishes no codes. Only its team sees that.
	NoContentCode bool
	// Run is the run that a new assertion joins, or nil. Create then has the errors of store.CheckRun too.
	Run *store.RunRequest
}

// Written is the result of a write.
type Written struct {
	// State is the current state of the assertion that was created, revoked or edited.
	State store.AssertionState
	// Duplicate reports that the same was written before. The other fields are about the first
	// write then.
	Duplicate bool
	// Receipt proves that the assertion, the revocation or the edit is in this node's log. It is
	// nil if nothing was appended.
	Receipt *translog.Receipt
	// Revoked is the receipt of the revocation of a superseded assertion.
	Revoked *translog.Receipt
}

type draft struct {
	Submission // its metadata are public
	payload    *protocol.AssertionPayload
	private    sentPrivately
}

func readSubmission(in Submission) (*draft, error) {
	payload, err := protocol.ParsePayload(in.Payload)
	if err != nil {
		return nil, err
	}
	if err := checkPublic(payload.Context, payload.Scope); err != nil {
		return nil, err
	}
	if !in.Metadata.IsZero() {
		if err := checkMetadata(&in.Metadata); err != nil {
			return nil, err
		}
		if in.Metadata.Context != "" {
			if err := contextSigned(payload); err != nil {
				return nil, err
			}
		}
	}
	if in.Signature == "" {
		return nil, invalid("sign the payload with one of the issuer's keys, and send the signature in base64",
			"signature is missing")
	}
	kept := sentPrivately{note: in.Note, beside: store.Private{
		FileName: takeName(&in.Metadata), NoContentCode: in.NoContentCode, Run: in.Run,
	}}
	return &draft{in, payload, kept}, checkNote(in.Note)
}

func checkMetadata(m *protocol.AssertionMetadata) error {
	if err := m.Check(); err != nil {
		return err
	}
	return checkPublic(append([]string{m.DisplayName, m.OriginalFilename, m.Context}, m.Tags...)...)
}

func checkNote(note string) error {
	if n := utf8.RuneCountInString(note); n > MaxNote || !utf8.ValidString(note) {
		return invalid("shorten the note", "note has %d characters of UTF-8, and at most %d are allowed", n, MaxNote)
	}
	return checkPublic(note) // the issuer's whole team can read it
}

// Create accepts a new assertion, and returns when it is durable in this node's log. The same
// payload again, with this or another valid signature, gets the first answer while its timestamp is
// accepted. The error is a refusal or a *[protocol.Error] if the caller is at fault; others are
// those of the store and the context.
func (s *Service) Create(ctx context.Context, caller hosted.Caller, in Submission) (*Written, error) {
	d, err := readSubmission(in)
	if err != nil {
		return nil, err
	}
	issuer, err := s.authorize(ctx, caller, d.payload.IssuerID, hosted.CreateAction(d.payload.Type))
	if err != nil {
		return nil, err
	}
	if err := s.checkTime("payload", d.payload.Timestamp, d.payload.Time); err != nil {
		return nil, s.explainLate(ctx, d.payload, err)
	}
	record, err := d.record(issuer, s.now())
	if err != nil {
		return nil, err
	}
	release, err := s.locks.acquire(ctx, d.payload.Artifact)
	if err != nil {
		return nil, err
	}
	defer release()
	if held, err := s.held(ctx, record.IDHash()); err != nil || held != nil {
		return s.duplicate(ctx, held, err)
	}
	if err := s.checkReferences(ctx, d.payload); err != nil {
		return nil, err
	}
	if err := s.checkActiveAndLimits(ctx, d.payload, nil); err != nil {
		return nil, err
	}
	return s.append(ctx, issuer.ID, record.IDHash(), d.private, record)
}

// explainLate adds to a refusal for its time that the payload was accepted before. The client may
// not have received the answer.
func (s *Service) explainLate(ctx context.Context, p *protocol.AssertionPayload, refusal error) error {
	held, err := s.held(ctx, p.IDHash())
	if err != nil || held == nil {
		return refusal
	}
	return invalid("you do not need to send it again: see GET /assertions/"+p.ID(),
		"%s. This payload was already accepted at %s, as %s",
		refusal, held.HomeIngestedAt.Format(timeFormat), p.ID())
}

// record returns the assertion, if the issuer signed it.
func (d *draft) record(issuer *protocol.Issuer, now time.Time) (*protocol.Assertion, error) {
	p, err := d.verify(issuer, now)
	if err != nil {
		return nil, err
	}
	return protocol.NewAssertion(p.signed, p.key.Fingerprint, p.signature, &d.Metadata)
}

// held returns the assertion with this ID, or nil.
func (s *Service) held(ctx context.Context, id [32]byte) (*store.AssertionState, error) {
	state, err := s.store.Assertion(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return &state, nil
}

// duplicate returns the first answer again.
func (s *Service) duplicate(ctx context.Context, held *store.AssertionState, err error) (*Written, error) {
	if err != nil {
		return nil, err
	}
	return s.alreadyLogged(ctx, held, held.RecordHash)
}

// alreadyLogged answers a write with the receipt of an earlier record that says the same.
func (s *Service) alreadyLogged(ctx context.Context, state *store.AssertionState, record [32]byte) (*Written, error) {
	receipt, err := s.store.LogReceipt(ctx, record)
	if err != nil {
		return nil, err
	}
	return &Written{State: *state, Duplicate: true, Receipt: &receipt}, nil
}
