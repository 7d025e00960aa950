package reader_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/protocol"
)

// alteration changes the body of a node's answer. An empty result becomes status 404.
type alteration func(path, body string) string

// mockNode stands between a reader and a real node.
type mockNode struct {
	url               string
	requests, altered atomic.Int32
}

// startMock passes requests on, and alters the answers unless alter is nil.
func startMock(t *testing.T, node string, alter alteration) *mockNode {
	m := new(mockNode)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m.requests.Add(1)
		status, body, err := forward(r, node)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		if honest := body; alter != nil {
			if body = alter(r.URL.Path, honest); body != honest {
				m.altered.Add(1)
			}
		}
		if body == "" {
			status, body = http.StatusNotFound, `{"error":"not found","hint":"ask another node"}`
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)
	m.url = server.URL
	return m
}

func forward(r *http.Request, node string) (status int, body string, _ error) {
	sent, err := io.ReadAll(r.Body)
	if err != nil {
		return 0, "", err
	}
	request, err := http.NewRequestWithContext(r.Context(), r.Method, node+r.URL.RequestURI(), bytes.NewReader(sent))
	if err != nil {
		return 0, "", err
	}
	request.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer answer.Body.Close()
	got, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(got), err
}

func hasRecords(path string) bool { return strings.HasPrefix(path, "/assertions/assertion_") }

// everywhere replaces the matches of a pattern in all answers, including the signed records.
func everywhere(pattern, replacement string) alteration {
	return func(_, body string) string { return regexp.MustCompile(pattern).ReplaceAllString(body, replacement) }
}

// inLookUp replaces the matches of a pattern, but leaves an assertion's own records alone.
func inLookUp(pattern, replacement string) alteration {
	return func(path, body string) string {
		if hasRecords(path) {
			return body
		}
		records := suppliedRecords(body)
		if records == "" {
			return everywhere(pattern, replacement)(path, body)
		}
		before, after, _ := strings.Cut(body, records)
		alter := everywhere(pattern, replacement)
		return alter(path, before) + records + alter(path, after)
	}
}

// suppliedRecords returns the member "records" of an answer with the comma before it, or "".
func suppliedRecords(body string) string {
	var answer struct{ Records json.RawMessage }
	if json.Unmarshal([]byte(body), &answer) != nil || answer.Records == nil {
		return ""
	}
	return `,"records":` + string(answer.Records)
}

// withholdRecords supplies no assertion's records, neither with an answer nor on request.
func withholdRecords(path, body string) string {
	if hasRecords(path) {
		return ""
	}
	return recordsOnRequest(path, body)
}

// recordsOnRequest makes a reader fetch each assertion's records.
func recordsOnRequest(_, body string) string {
	return strings.Replace(body, suppliedRecords(body), "", 1)
}

// spoil changes the signatures of the records that have a member such as mirAssertion.
func spoil(mark string) alteration {
	return everywhere(`(?P<before>\\"(?:`+mark+`)\\":1,.*?\\"sig\\":\\")[\w-]{8}`, "${before}AAAAAAAA")
}

func refuse(prefix string) alteration {
	return func(path, body string) string {
		if strings.HasPrefix(path, prefix) {
			return ""
		}
		return body
	}
}

// addAttachment gives a match an attachment with an unknown name, in the name of the statement's key.
func addAttachment(t *testing.T) alteration {
	return func(path, body string) string {
		id := regexp.MustCompile(`assertion_\w{64}`).FindString(body)
		if id == "" || hasRecords(path) {
			return body
		}
		payload := protocol.AttachmentPayload{
			AssertionID: id, AssertionType: protocol.NotIssuedBy, Name: "future.0", Data: []byte{1},
			IssuerID: regexp.MustCompile(`issuer_\w+`).FindString(body), Time: time.Unix(1_800_000_000, 0).UTC(),
		}
		key := regexp.MustCompile(`"keyFingerprint":"(?P<key>\w+)"`).FindStringSubmatch(body)[1]
		record, err := protocol.NewAttachment(payload.Encode(), key, make([]byte, ed25519.SignatureSize))
		if err != nil {
			t.Error(err)
			return body
		}
		text, _ := json.Marshal(string(record.Raw()))
		return strings.NewReplacer(`"distance":`, `"attachments":[`+string(text)+`],"distance":`,
			`"`+id+`":[`, `"`+id+`":[`+string(text)+`,`).Replace(body)
	}
}

// replay remembers the node's first answer to a search, and gives it again for any other picture.
func replay() alteration {
	var first, firstHash string
	return func(path, body string) string {
		hash := strings.TrimSuffix(strings.TrimPrefix(path, "/a/"), "/answer")
		if path != "/assertions/similar" && hash == path {
			return body
		}
		if first == "" {
			first, firstHash = body, hash
		}
		return strings.ReplaceAll(first, firstHash, hash)
	}
}
