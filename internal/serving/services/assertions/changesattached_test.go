package assertions_test

import (
	"slices"
	"testing"

	"mirnode/protocol"
)

func TestChangesFollowAttachedRecords(t *testing.T) {
	h := newTestHome(t)
	news := h.issuerWithDomain("news.test")
	denial := news.says(protocol.NotIssuedBy, artifact(0), "")
	h.flush()
	var cursor string
	h.expectChanges(&cursor, "after the denial", denial)

	key := news.signer.key.Fingerprint
	detail := protocol.DetailCodePayload{AssertionID: denial, IssuerID: news.id, Time: h.clock.Now(), Code: []byte{1}}
	code, err := protocol.NewDetailCode(detail.Encode(), key, unchecked)
	must(t, err)
	h.batch = append(h.batch, code)
	h.flush()
	h.expectChanges(&cursor, "after a detail code", denial)

	attach := func(issuerID string) {
		payload := protocol.AttachmentPayload{
			AssertionID: denial, AssertionType: protocol.NotIssuedBy, IssuerID: issuerID, Time: h.clock.Now(),
			Name: "notes", Data: []byte{1},
		}
		attachment, err := protocol.NewAttachment(payload.Encode(), key, unchecked)
		must(t, err)
		h.batch = append(h.batch, attachment)
		h.flush()
	}
	attach(h.issuerOf(other).id)
	h.expectChanges(&cursor, "after an attachment that its issuer's home has not logged")
	attach(news.id)
	h.expectChanges(&cursor, "after an attachment", denial)
	h.expectChanges(&cursor, "when nothing has changed")
}

func TestChangesFollowACodeBeforeTheReview(t *testing.T) {
	h := newTestHome(t)
	news := h.issuerWithDomain("news.test")
	var denials []string
	for n := range 200 {
		denials = append(denials, news.says(protocol.NotIssuedBy, artifact(n), ""))
	}
	h.flush()
	var cursor string
	h.changesFrom(&cursor)
	for _, n := range []int{10, 190} { // one request cannot review both
		news.codes(artifact(n), looksOf(artifact(n)))
	}
	h.flush()
	got, _ := h.changesFrom(&cursor)
	if len(got) != 2 || !slices.Contains(got, denials[10]) || !slices.Contains(got, denials[190]) {
		t.Errorf("after two codes, the list has %q, want %q and %q", got, denials[10], denials[190])
	}
}
