package scenario

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"mirnode/conformance/cases"
)

// Bounds of what a report has of a case.
const (
	maxKept      = 16 << 10 // bytes of one side of an exchange
	maxHeld      = 20 << 10 // while the case runs, so that a secret at the end is recognised as a whole
	maxExchanges = 60       // exchanges; beyond that the first and the last are kept
)

// exchanges are a case's requests and answers, including secrets: see [secrets.clean]. Safe for
// concurrent use.
type exchanges struct {
	started time.Time
	now     func() time.Time

	mu    sync.Mutex
	kept  []cases.Exchange
	route string // the method and path that the current step used last; "": none
}

// setRoute notes which route a step is using, so that its failure can name the route.
func (e *exchanges) setRoute(route string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.route = shorten(route)
}

// withRoute puts the last route of a failed step in front of its error.
func (e *exchanges) withRoute(err error) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.route == "" {
		return err
	}
	return fmt.Errorf("after %s: %w", e.route, err)
}

// add records an exchange.
func (e *exchanges) add(what string, sent, received []byte) {
	e.keep(cases.Exchange{What: what, Sent: sent, Received: received})
}

func (e *exchanges) keep(one cases.Exchange) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.kept) >= maxExchanges {
		half := maxExchanges / 2
		e.kept = append(e.kept[:half], e.kept[half+1:]...)
	}
	one.Sent, one.Received, one.At = cutTo(one.Sent, maxHeld), cutTo(one.Received, maxHeld), e.now().Sub(e.started)
	e.kept = append(e.kept, one)
}

// offset and cut drop what was recorded since.
func (e *exchanges) offset() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.kept)
}

func (e *exchanges) cut(offset int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if offset < len(e.kept) {
		e.kept = e.kept[:offset]
	}
}

func (e *exchanges) list() []cases.Exchange {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.kept)
}

// cutTo copies the beginning of a text, with a mark if it was cut.
func cutTo(b []byte, most int) []byte {
	if len(b) <= most {
		return slices.Clone(b)
	}
	const mark = "… (cut)"
	return slices.Concat(b[:most-len(mark)], []byte(mark))
}
