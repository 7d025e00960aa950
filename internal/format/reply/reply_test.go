package reply_test

import (
	"testing"

	"mirnode/client"
	"mirnode/internal/format/reply"
)

// A proxy may turn a write into a read of the same path, echo the request, or answer with an ID of its own.
func TestAnAnswerShowsThatTheWriteHappened(t *testing.T) {
	const (
		stop = "/issuers/issuer_1/events/key"
		edit = `{"displayName":"New"}`
	)
	for _, c := range []struct {
		method, target, sent, answer string
		into                         any
		counts                       bool
	}{
		{"DELETE", stop, "", `{"issuerId":"issuer_1","withdrawn":true}`, new(client.WithdrawnEvents), true},
		{"DELETE", stop, "", `{"issuerId":"issuer_1","domain":"a.test","keys":[]}`, new(client.WithdrawnEvents), false},
		{"PATCH", "/assertions/a", edit, `{"assertion":{"id":"a","metadata":{"displayName":"New"}}}`, new(client.Written), true},
		{"PATCH", "/assertions/a", edit, `{"assertion":{"id":"a","metadata":{"displayName":"Old"}}}`, new(client.Written), false},
		{"PATCH", "/assertions/a", `{"displayName":null}`, `{"assertion":{"id":"a","metadata":null}}`, new(client.Written), true},
		{"PATCH", "/assertions/a", `{"tags":[]}`, `{"assertion":{"id":"a","metadata":{"tags":["x"]}}}`, new(client.Written), false},
		{"PATCH", "/assertions/a", `{"tags":["\u0078"]}`, `{"assertion":{"id":"a","metadata":{"tags":["x"]}}}`, new(client.Written), true},
		{"PATCH", "/assertions/a", `{"note":"b"}`, `{"assertion":{"id":"a"},"note":null}`, new(client.Written), false},
		{"PATCH", "/assertions/a", `{"note":"b"}`, `{"assertion":{"id":"a"},"note":"b"}`, new(client.Written), true},
		{"PATCH", "/assertions/a", `{"originalFilename":"b","displayName":"b"}`, `{"assertion":{"id":"a"}}`,
			new(client.Written), true},
		{"PATCH", "/assertions/a", `{"originalFilename":"b"}`, `{"assertion":{"id":"a"},"originalFilename":null}`,
			new(client.Written), false},
		{"PATCH", "/assertions/a", edit, `{"assertion":{"id":"a","withheld":{}}}`, new(client.Written), true},
		{"POST", stop, "", `{"issuerId":"issuer_1","domain":"a.test","keys":[]}`, new(client.EventKeys), false},
		{"POST", stop, "", `{"issuerId":"issuer_1","domain":"a.test","keys":[{}]}`, new(client.EventKeys), true},
		{"POST", stop, `{"visibility":"private"}`, `{"issuerId":"issuer_1","domain":"a.test","keys":[{}]}`, new(client.EventKeys), false},
		{"POST", "/resolve", `{"subject":"ab"}`, `{"subject":"ab","tier":0}`, new(client.History), true},
		{"POST", "/resolve", `{"subject":"ab"}`, `{"subject":"ab"}`, new(client.History), false},
		{"POST", "/feed/test", "", `{"id":"7f3a"}`, new(client.FeedEvent), false},
	} {
		err := reply.Decode(reply.Request{Method: c.method, Target: c.target, Body: []byte(c.sent)}, []byte(c.answer), c.into)
		if (err == nil) != c.counts {
			t.Errorf("%s %s with the answer %s gives %v, want it to count: %t", c.method, c.target, c.answer, err, c.counts)
		}
	}
}
