package assertionapi

import (
	"bytes"
	"context"
)

// RecordBytesPerFile is the room for records in a look-up, for each file that it asks about. It holds
// about four usual statements.
const RecordBytesPerFile = 8 << 10

// withRecords adds the member "records" to an answer about so many files, if it is wanted.
func (a *API) withRecords(wanted bool, files int, build builder) builder {
	if !wanted {
		return build
	}
	return func(ctx context.Context, b []byte) ([]byte, error) {
		b, err := build(ctx, b)
		if err != nil {
			return b, err
		}
		ids := idsIn(b, "assertion_")
		b = append(b[:bytes.LastIndexByte(b, '}')], `,"records":`...)
		b, err = a.Reader.AppendRecords(ctx, b, ids, files*RecordBytesPerFile)
		return append(b, '}'), err
	}
}
