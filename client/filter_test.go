package client_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/format/lookupfilter"
)

// lastRequest keeps the parameters and the members of the last request, and finds nothing.
type lastRequest map[string]any

func (last lastRequest) RoundTrip(r *http.Request) (*http.Response, error) {
	clear(last)
	for name, values := range r.URL.Query() {
		last[name] = values[0]
	}
	if r.Method == http.MethodPost {
		if err := json.NewDecoder(r.Body).Decode(&last); err != nil {
			return nil, err
		}
	}
	const empty = `{"artifactHash":"hash","assertions":[],"results":{"hash":{"artifactHash":"hash"}},"similar":[]}`
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(empty))}, nil
}

func TestEveryLookUpSendsTheWholeFilter(t *testing.T) {
	var sent lookupfilter.Filter
	for _, member := range sent.Members() {
		*member.Value = "some " + member.Name
	}
	last := lastRequest{}
	c, err := client.New("http://127.0.0.1", client.Options{HTTP: &http.Client{Transport: last}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, filter := t.Context(), client.Filter(sent)
	for method, call := range map[string]func() (any, error){
		"LookUpFiltered":        func() (any, error) { return c.LookUpFiltered(ctx, "hash", filter, "") },
		"LookUpManyFiltered":    func() (any, error) { return c.LookUpManyFiltered(ctx, []string{"hash"}, filter) },
		"LookUpProved":          func() (any, error) { return c.LookUpProved(ctx, "hash", filter) },
		"LookUpAlike":           func() (any, error) { return c.LookUpAlike(ctx, client.Codes{}, filter, "") },
		"LookUpSimilarFiltered": func() (any, error) { return c.LookUpSimilarFiltered(ctx, "code", filter, "") },
	} {
		if _, err := call(); err != nil {
			t.Errorf("%s fails with %v, want an answer", method, err)
		}
		for _, member := range sent.Members() {
			if got := last[member.Name]; got != *member.Value {
				t.Errorf("%s sends %s=%v, want %q", method, member.Name, got, *member.Value)
			}
		}
	}
}
