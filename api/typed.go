package api

import (
	"context"
	"encoding/json"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/web"
	"mirnode/api/internal/webportal"
	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/iscc"
)

// typedAssertions are the look-ups that pages need.
type typedAssertions interface {
	web.Assertions
	webportal.Assertions
}

// decoding gives another implementation of Assertions the typed look-ups, by decoding its answers.
type decoding struct {
	from     Assertions
	filtered assertionapi.FilteredLookups // nil if it has no filters
}

func decode[T any](answer []byte, err error) (*T, error) {
	if err != nil {
		return nil, err
	}
	value := new(T)
	return value, json.Unmarshal(answer, value)
}

func (d decoding) Lookup(ctx context.Context, artifact [32]byte, cursor string) (*client.Lookup, error) {
	return decode[client.Lookup](d.from.AppendLookup(ctx, nil, artifact, cursor))
}

// LookupFiltered finds nothing if the implementation has no filters. Pages only add its result to
// what they have found already.
func (d decoding) LookupFiltered(
	ctx context.Context, artifact [32]byte, f client.Filter, cursor string,
) (*client.Lookup, error) {
	if d.filtered == nil {
		return &client.Lookup{}, nil
	}
	return decode[client.Lookup](d.filtered.AppendLookupFiltered(ctx, nil, artifact, f, cursor))
}

func (d decoding) LookupBatch(ctx context.Context, artifacts [][32]byte) (map[string]*client.Lookup, error) {
	batch, err := decode[struct{ Results map[string]*client.Lookup }](d.from.AppendBatch(ctx, nil, artifacts))
	if err != nil {
		return nil, err
	}
	return batch.Results, nil
}

func (d decoding) Similar(ctx context.Context, code iscc.Code) (*client.Similar, error) {
	return decode[client.Similar](d.from.AppendSimilar(ctx, nil, code))
}

// Alike compares the code of the whole file alone. The answer says so, since it counts no views.
func (d decoding) Alike(ctx context.Context, q *iscc.Query) (*client.Similar, error) {
	if q.Whole.Bits == 0 {
		return nil, assertionapi.ErrOnlyWhole
	}
	return d.Similar(ctx, q.Whole)
}

func (d decoding) List(
	ctx context.Context, issuerID string, limit int, cursor string, caller *hosted.Caller,
) (*client.AssertionPage, error) {
	return decode[client.AssertionPage](d.from.AppendList(ctx, nil, issuerID, limit, cursor, caller))
}

func (d decoding) Get(ctx context.Context, id [32]byte, caller *hosted.Caller) (*assertions.Proven, error) {
	answer, err := decode[struct {
		Assertion json.RawMessage
		Proof     client.Proof
		Note      string
	}](d.from.AppendGet(ctx, nil, id, caller))
	if err != nil {
		return nil, err
	}
	proven := &assertions.Proven{
		Assertion: client.Assertion{Note: answer.Note}, JSON: answer.Assertion, Proof: answer.Proof,
	}
	return proven, json.Unmarshal(answer.Assertion, &proven.Assertion)
}
