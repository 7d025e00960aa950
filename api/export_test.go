package api

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
)

// Routes lists the public routes as "METHOD /path/:parameter", HEAD left out.
func (a *API) Routes() []string {
	var routes []string
	for _, r := range a.engine.Routes() {
		if r.Method != http.MethodHead {
			routes = append(routes, r.Method+" "+r.Path)
		}
	}
	return routes
}

// OpenAPIJSON is the document as it is served.
func (a *API) OpenAPIJSON() []byte { return a.documents.openAPI.body }

// SplitBatch cuts a body into its items, for the fuzz test.
var SplitBatch = newSplitter

// Next gives the splitter's next item.
func (s *splitter) Next() ([]byte, bool, error) { return s.next() }

// AppendDocument writes a document as a JSON string, for the fuzz test.
func AppendDocument(b []byte, document string) []byte { return appendDocument(b, document) }

// ParseHints reads the body of a hint, for the fuzz test.
var ParseHints = parseHints

// ParseArtifact reads a file's hash.
func ParseArtifact(s string) ([32]byte, bool) { return parseArtifact(s) }

// DecodeLookup and DecodeSubmission read bodies, for the fuzz tests.
var (
	DecodeLookup     = decodeLookup
	DecodeSubmission = decodeSubmission
)

// Decoders are the decoders of the other bodies, without their results.
var Decoders = map[string]func(body []byte) error{
	"submission":     func(b []byte) error { _, err := decodeSubmission(b); return err },
	"revocation":     func(b []byte) error { _, err := decodeRevocation(b); return err },
	"supersession":   func(b []byte) error { _, _, err := decodeSupersession(b); return err },
	"new key":        func(b []byte) error { _, err := decodeNewKey(b); return err },
	"key revocation": func(b []byte) error { _, err := decodeKeyRevocation(b); return err },
	"domain":         func(b []byte) error { _, err := decodeDomain(b); return err },
	"API key":        func(b []byte) error { _, err := decodeNewAPIKey(b); return err },
}

// Problem returns the answer to an error of a handler. ok is false for an error without an answer
// of its own.
func Problem(err error) (status int, message, hint string, ok bool) {
	p, ok := errors.AsType[*problem](err)
	if !ok {
		return 0, "", "", false
	}
	return p.status, p.message, p.hint, true
}

// Pacer is a pacer.
type Pacer = pacer

// NewPacer returns a pacer for clients with these limits.
var NewPacer = newPacer

// Await and Count are a pacer's methods.
func (p *pacer) Await(ctx context.Context, client netip.Addr) { _ = p.await(ctx, client) }
func (p *pacer) Count(client netip.Addr, requests int)        { p.count(client, requests) }

// Begin and Refused are too.
func (p *pacer) Begin(ctx context.Context, client netip.Addr) (func(read, written int), error) {
	return p.begin(ctx, client)
}
func (p *pacer) Refused(client netip.Addr) { p.refused(client, refusalCost) }
