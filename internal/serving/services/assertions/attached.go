package assertions

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"time"

	"mirnode/internal/media/attachment"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// Detail codes and attachments follow the same rules; a detail code has a kind of its own only because
// it came first. This file finds the ones that are in force, and attach.go accepts new ones.

// mostAttached bounds the records of each kind that one assertion can have. One for each slot is enough,
// but its key may cease to count.
var mostAttached = map[protocol.Kind]int{protocol.KindDetailCode: 4, protocol.KindAttachment: attachment.Most}

// maxPredecessors bounds how many superseded assertions a look-up searches for a slot's record.
const maxPredecessors = 16

// slot names the records of an assertion that replace each other.
type slot struct {
	kind protocol.Kind
	name string // "" for a detail code
}

var (
	detailSlot    = slot{kind: protocol.KindDetailCode}
	keypointSlot  = slot{protocol.KindAttachment, keypoint.Attachment}
	anyAttachment = slot{kind: protocol.KindAttachment}
)

// includes reports whether a record in the other slot is wanted. A slot without a name stands for all
// the slots of its kind.
func (s slot) includes(other slot) bool { return s == other || s.name == "" && s.kind == other.kind }

// noun returns "detail code" or "attachment", for messages.
func (s slot) noun() string { return strings.ReplaceAll(string(s.kind), "-", " ") }

// attached is a detail code or an attachment. The zero value stands for none.
type attached struct {
	slot
	assertion     [32]byte
	assertionType protocol.AssertionType // "" for a detail code
	issuerID      string
	time          time.Time
	data          []byte

	record protocol.Record // nil for a payload
	key    string

	seq       uint64 // 0 unless it was read from the store
	positions []store.LogPosition
}

func ofDetailPayload(p *protocol.DetailCodePayload) attached {
	return attached{slot: detailSlot, assertion: p.AssertionHash(), issuerID: p.IssuerID, time: p.Time, data: p.Code}
}

func ofAttachmentPayload(p *protocol.AttachmentPayload) attached {
	return attached{
		slot: slot{protocol.KindAttachment, p.Name}, assertion: p.AssertionHash(), assertionType: p.AssertionType,
		issuerID: p.IssuerID, time: p.Time, data: p.Data,
	}
}

// attachedOf returns the zero value for a record of any other kind.
func attachedOf(record protocol.Record) (a attached) {
	switch r := record.(type) {
	case *protocol.DetailCode:
		a = ofDetailPayload(&r.DetailCodePayload)
		a.record, a.key = r, r.KeyFingerprint
	case *protocol.Attachment:
		a = ofAttachmentPayload(&r.AttachmentPayload)
		a.record, a.key = r, r.KeyFingerprint
	}
	return a
}

// text returns the record as an answer has it, or "" for none.
func (a *attached) text() string {
	if a.record == nil {
		return ""
	}
	return string(a.record.Raw())
}

// signature returns the record's key, and when the issuer's home logged it, if it has done so.
func (a *attached) signature(issuer *issuers.State) (_ position.Signature, atHome bool) {
	for _, p := range a.positions {
		if strings.HasPrefix(p.Origin, issuer.Record.Home+"/") {
			return position.Signature{Key: a.key, Logged: p.IngestedAt}, true
		}
	}
	return position.Signature{}, false
}

// attachedTo returns an assertion's records of one kind, with the latest first.
func (s *Service) attachedTo(ctx context.Context, kind protocol.Kind, assertion [32]byte) (all []attached, _ error) {
	held, err := s.store.Declarations(ctx, kind, protocol.AssertionID(assertion), 0, mostAttached[kind])
	for _, d := range slices.Backward(held) {
		a := attachedOf(d.Declaration)
		a.seq, a.positions = d.Seq, d.Positions
		all = append(all, a)
	}
	return all, err
}

// attachedIn returns the record that counts for the current entry of a page, or the zero value.
func (s *Service) attachedIn(ctx context.Context, p *page, wanted slot) (attached, error) {
	all, err := s.allAttachedIn(ctx, p, wanted)
	if len(all) == 0 {
		return attached{}, err
	}
	return all[0], nil
}

// allAttachedIn returns the records that are in force for the assertions in the current entry of a page.
func (s *Service) allAttachedIn(ctx context.Context, p *page, wanted slot) (all []attached, _ error) {
	e := p.entry()
	for i := e.first; i < e.last; i++ {
		at := &p.pieces[i]
		found, err := s.attachedFor(ctx, at, string(p.fingerprint(at)), wanted)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// attachmentsIn returns the attachments that count for the current entry of a page, one for each name.
// It leaves out the keypoints, for which an answer has a member of their own.
func (s *Service) attachmentsIn(ctx context.Context, p *page) (records []string, _ error) {
	all, err := s.allAttachedIn(ctx, p, anyAttachment)
	taken := map[slot]bool{keypointSlot: true}
	for _, a := range all {
		if !taken[a.slot] && len(records) < attachment.Most {
			records = append(records, a.text())
		}
		taken[a.slot] = true
	}
	return records, err
}

// attachedFor returns, for each wanted slot, the last record whose key is as good as the assertion's own.
// An assertion without one inherits that of its predecessor, under the same rule.
func (s *Service) attachedFor(ctx context.Context, at *piece, key string, wanted slot) (found []attached, _ error) {
	filled := map[slot]bool{}
	id := &at.id
	for step := 0; id != nil && step <= maxPredecessors; step++ {
		held, err := s.attachedTo(ctx, wanted.kind, *id)
		if err != nil {
			return nil, err
		}
		for _, a := range held {
			if !wanted.includes(a.slot) || filled[a.slot] {
				continue
			}
			counts, err := s.attachedCounts(ctx, &a, at, key)
			if err != nil {
				return nil, err
			}
			if counts {
				found = append(found, a)
				filled[a.slot] = true
			}
		}
		if filled[wanted] {
			break
		}
		if id, err = s.predecessor(ctx, *id); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// predecessor returns the hash of the assertion that another one has superseded. It returns nil if
// there is none, or if it is withheld or was signed by another issuer.
func (s *Service) predecessor(ctx context.Context, id [32]byte) (*[32]byte, error) {
	state, err := s.held(ctx, id)
	if state == nil || !bytes.Contains(state.Raw, []byte("supersedes")) { // most records need no parsing
		return nil, err
	}
	record, err := protocol.ParseAssertion(state.Raw)
	if err != nil || record.Payload.Supersedes == "" {
		return nil, err
	}
	named, err := protocol.ParseAssertionID(record.Payload.Supersedes)
	if err != nil {
		return nil, err
	}
	former, err := s.held(ctx, named)
	if former == nil {
		return nil, err
	}
	issuer, err := s.knownIssuer(ctx, string(state.Issuer))
	if issuer == nil {
		return nil, err
	}
	madeIt := func(earlier *issuers.State) bool { return earlier.Record.ID == string(former.Issuer) }
	sameSubject := former.Artifact == state.Artifact && slices.ContainsFunc(issuer.Lineage(), madeIt)
	if !sameSubject || s.withheld.Assertion(named, former.Issuer) != nil {
		return nil, nil
	}
	return &named, nil
}

// attachedCounts applies the rules for content codes to a record of an assertion that has a key.
func (s *Service) attachedCounts(ctx context.Context, a *attached, at *piece, key string) (bool, error) {
	issuer, err := s.knownIssuer(ctx, a.issuerID)
	if issuer == nil || s.withheld.Assertion(at.id, []byte(a.issuerID)) != nil {
		return false, err
	}
	signed, atHome := a.signature(issuer)
	if !atHome || addedAfterMove(issuer, a.key) {
		return false, nil
	}
	keys := keyringOf(issuer, at, key, signed.Key)
	stolen := keys.Stolen(signed) || !keys.Vouched(signed) && reportedStolen(issuer, keys, signed)
	return !stolen && keys.MayExtend(position.Signature{Key: key, Logged: at.ingestedAt}, signed), nil
}
