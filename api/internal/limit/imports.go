package limit

import (
	"context"
	"time"

	"mirnode/internal/format/lookalike"
)

// The requests of an import have no rate. They take turns instead, and no other request waits for a
// turn. There is one turn for every two processors, so a live order finds few lists ahead of it. A shop
// has one turn at a time and then goes to the back, so more connections do not get it a larger share.

const (
	// maxImports bounds the requests of imports that are in memory, each with a body of up to 2 MB.
	maxImports, maxImportsOfShop = 32, 8
	// importPatience is how long such a request waits for its turn.
	importPatience = 10 * time.Second
)

// AdmitImport gives a request of a verified domain's import a place in memory, or returns ErrBusy.
// After nil, the caller calls leave once the request has been answered.
func (s *Set) AdmitImport(domain string) (leave func(), err error) {
	place := s.importPlaces.TryAcquire(lookalike.Registrable(domain), 1)
	if place == nil {
		return nil, ErrBusy
	}
	return place.Release, nil
}

// InTurn calls work when it is the turn of a verified domain's import. The error is ErrBusy, the
// context's, or that of work. Other shops are waiting, so work must not wait for the client.
func (s *Set) InTurn(ctx context.Context, domain string, work func() error) error {
	turn, err := s.importTurns.Acquire(ctx, lookalike.Registrable(domain), 1)
	if err != nil {
		return err
	}
	defer turn.Release()
	return work()
}
