package auditapi

import (
	"net/http"
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/client"
)

// brokenOff ends an export that is not whole. It lacks the line feed that ends a whole one, so that a client
// notices even if a proxy hides the broken connection.
const brokenOff = "\nThe export broke off here, and is not complete."

// StreamRows sends all rows, and closes the stream. If it cannot send them all, it breaks the connection.
//
// owners reports whose rows the reader may read at present, and whether they may read at all. It is called
// between the reading and the sending of each page, so no row is sent that was written after access ended.
func (a *API) StreamRows(s *wire.Stream, r *RowRequest, owners func() (_ []string, allowed bool)) {
	defer s.Close()
	_ = a.Audit.Sync(s.Ctx) // while the disk is full, what it has is still shown
	var piece []byte
	if r.Format == "csv" {
		piece = []byte(rowColumns)
	}
	if !r.limited {
		r.Limit = wire.MaxPage
	}
	for {
		carried := len(piece)
		grown := a.Audit.Grown()
		page, err := a.Audit.Read(s.Ctx, r.Query)
		if err == nil {
			piece, err = r.appendLines(piece, page.Rows)
		}
		if err != nil {
			a.Logger.Error("the access log cannot be read", "error", err)
			r.breakOff(s)
		}
		present, allowed := owners()
		hasLost := !containsAll(present, r.Of)
		hasGained := !containsAll(r.Of, present)
		if allowed && r.follow && (hasLost || hasGained) {
			r.Of = present
			piece = piece[:carried]
			continue // to read the page again
		}
		r.From = page.Next
		if r.limited {
			r.Limit -= len(page.Rows)
		}
		isLast := r.Limit == 0 || (!page.More && !r.follow)
		sent := len(piece)
		if sent > 0 && !isLast && !r.follow {
			sent-- // the line feed waits for the next page, so that an export never looks whole before it is
		}
		if !allowed || hasLost || s.Ctx.Err() != nil || !s.Send(piece[:sent]) {
			r.breakOff(s)
		}
		piece = append(piece[:0], piece[sent:]...)
		if isLast || (!page.More && !s.Await(grown, "\n")) {
			return
		}
		if !s.KeepAlive() { // a filter may match nothing in millions of rows
			r.breakOff(s)
		}
	}
}

// appendLines appends a line for each row, in the format of the request.
func (r *RowRequest) appendLines(b []byte, rows []client.ProvenRow) (_ []byte, err error) {
	for _, row := range rows {
		if r.Format != "csv" {
			b = append(r.appendRow(b, row), '\n')
		} else if b, err = appendCSV(b, row); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// breakOff ends the answer so that the client cannot take it for whole. It does not return.
func (r *RowRequest) breakOff(s *wire.Stream) {
	if !r.follow { // a stream that follows the log is never whole, and its reader would take the text for a row
		s.Send([]byte(brokenOff))
	}
	panic(http.ErrAbortHandler)
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(owner string) bool { return !slices.Contains(all, owner) })
}
