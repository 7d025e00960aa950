package feed

import (
	"context"
	"strconv"
	"time"

	"mirnode/client"
)

// maxPageReads bounds the work for a page whose filter lets few events pass.
const maxPageReads = 50

// CheckCursor returns a refusal for a cursor that lies in the future. It cannot be one of this
// node's, and a reader that began there would silently miss every event.
func (f *Feed) CheckCursor(cursor uint64) error {
	if cursor > max(f.End(), uint64(f.o.Now().Add(time.Minute).UnixMicro())) {
		return refuse("send the ID of the last event that you have, or 0", "the cursor is not from this node")
	}
	return nil
}

// Page returns the next events without waiting for any. A page can be short, or empty, although
// there are more.
func (r *Reader) Page(ctx context.Context) (page client.FeedPage, err error) {
	for i := 0; i < maxPageReads && r.More() && len(page.Events) < PageEvents; i++ {
		events, err := r.Read(ctx)
		if err != nil {
			return client.FeedPage{}, err
		}
		for _, e := range events {
			page.Events = append(page.Events, e.FeedEvent)
		}
	}
	page.Cursor, page.More = strconv.FormatUint(r.Cursor, 10), r.More()
	return page, nil
}
