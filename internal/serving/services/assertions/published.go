package assertions

import (
	"context"
	"slices"

	"mirnode/internal/media/attachment"
	"mirnode/protocol"
)

// AttachedNames returns the sorted names of the attachments that serve the readers of an assertion, and
// "detail" if it has a detail code. They include what it inherits. Keypoints and sound that a warning has
// inherited from a claim are left out, because no search leads to them. The errors are those of the store.
func (s *Service) AttachedNames(ctx context.Context, id [32]byte) (names []string, _ error) {
	state, err := s.held(ctx, id)
	if state == nil {
		return nil, err
	}
	record, err := protocol.ParseAssertion(state.Raw)
	if err != nil {
		return nil, err
	}
	at := &piece{
		id: id, ingestedAt: state.HomeIngestedAt, seenAt: state.IngestedAt, loggedAt: state.LoggedAt,
		entry: state.HomePosition,
	}
	details, err := s.attachedFor(ctx, at, record.KeyFingerprint, detailSlot)
	if err != nil {
		return nil, err
	}
	if len(details) > 0 {
		names = append(names, attachment.Detail)
	}
	all, err := s.attachedFor(ctx, at, record.KeyFingerprint, anyAttachment)
	for _, a := range all {
		if !attachment.NeedsSigningAgain(a.name, a.assertionType, record.Payload.Type) {
			names = append(names, a.name)
		}
	}
	slices.Sort(names)
	return names, err
}
