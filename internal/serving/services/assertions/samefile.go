package assertions

import (
	"context"

	"mirnode/client"
	"mirnode/internal/media/likeness"
	"mirnode/iscc"
	"mirnode/store"
)

// A link to a copy names one statement, and has no codes. That statement's own code therefore stands in for
// the reader's, and finds what others say about the same file. A shared hash is not enough, because anybody
// can sign the code of a fake for the hash of a genuine file.

// AppendSameFile is [Service.AppendSimilar] for the content code of an assertion's file, as its issuer has
// signed it. It finds only nearly equal codes for that very file, and finds nothing if the assertion has no
// code or is withheld. An unknown assertion is a refusal.
func (s *Service) AppendSameFile(
	ctx context.Context, dst []byte, id [32]byte, f client.Filter, cursor string,
) ([]byte, error) {
	asked, err := s.searchLike(ctx, id)
	if err != nil {
		return dst, err
	}
	asked.filter, asked.cursor = f, cursor
	return s.appendSimilar(ctx, dst, asked)
}

// SameFile makes the search of [Service.AppendSameFile], and returns the answer as a value instead of JSON.
func (s *Service) SameFile(ctx context.Context, id [32]byte) (*client.Similar, error) {
	asked, err := s.searchLike(ctx, id)
	if err != nil {
		return nil, err
	}
	return s.similarOf(ctx, asked)
}

// searchLike returns the search by an assertion's own code.
func (s *Service) searchLike(ctx context.Context, id [32]byte) (search, error) {
	state, err := s.known(ctx, id)
	if err != nil {
		return search{}, err
	}
	asked := search{query: new(iscc.Query), room: maxEntryBytes, onlyFile: new(state.Artifact)}
	p := s.openTypedPage()
	defer s.closePage(p)
	p.addOnly(state)
	named, err := s.valuesOf(ctx, p, p.entry())
	if err != nil || named[0].Withheld.Whole() {
		return asked, err
	}
	records, err := s.codesFor(ctx, state.Artifact, &named[0], &p.pieces[0])
	for _, record := range records {
		if record.Further == nil {
			asked.query.Whole = record.Code
			break
		}
	}
	return asked, err
}

// admits reports whether a similar code belongs to the search. Two decoders of one file give codes that
// differ in a few bits at most, so a more distant code was made from something else.
func (r *ranking) admits(code *store.NearCode) bool {
	return r.onlyFile == nil || (code.Artifact == *r.onlyFile && code.Distance <= likeness.MostDoubt)
}
