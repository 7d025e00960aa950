package assertions_test

import (
	"encoding/base64"
	"reflect"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
)

// A look-up shows the members that the parser reads, however the issuer has written its payload.
func TestSignedMembersInEverySpelling(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	disputed := protocol.AssertionID(one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash)
	for n, members := range []string{
		`"artifactByteSize":0`,
		`"artifactByteSize":1200,"artifactMimeType":"image/jpeg","context":"Köln","scope":"a,b}"`,
		`"artifactByteSize":12e2`,
		`"artifactByteSize":1200.0`,
		`"artifactByteSize": 1200`,
		`"artifactByteSize":1200 ,"scope":"all"`,
		`"artifactMimeType":"image\/jpeg"`,
		`"\u0073cope":"all"`,
		`"context":"a\",\"scope\":\"all"`,
		`"context":"two\nlines\\","scope":"all"`,
		`"disputes":"assertion_` + strings.ToUpper(strings.TrimPrefix(disputed, "assertion_")) + `"`,
	} {
		required := strings.Trim(string(one.payload(protocol.Dispute, artifact(0)).Encode()), "{}")
		for _, text := range []string{"{" + members + "," + required + "}", "{" + required + "," + members + "}\n"} {
			by := h.issuer()
			text = strings.Replace(text, one.id, by.id, 1)
			in := assertions.Submission{Signed: assertions.Signed{
				Payload: []byte(text), PayloadIsText: true,
				Signature: base64.StdEncoding.EncodeToString(by.signer.sign([]byte(text))),
			}}
			in.Metadata.DisplayName = `"payload":"{\"scope\":\"none\"}"`
			made, err := h.service.Create(t.Context(), by.caller(), in)
			must(t, err)
			p, err := protocol.ParsePayload([]byte(text))
			must(t, err)
			want := client.SignedMembers{
				Timestamp: p.Time, Scope: p.Scope, Context: p.Context, Disputes: p.Disputes,
				ArtifactMimeType: p.MimeType, ArtifactByteSize: p.ByteSize,
			}
			got := decode[client.ProvenAssertion](t, h.get(made.State.IDHash)).Assertion.Signed
			if !reflect.DeepEqual(got, want) {
				t.Errorf("case %d: the signed members of %s are %+v, want %+v", n, text, got, want)
			}
		}
	}
}
