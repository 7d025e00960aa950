package assertions_test

import (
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
