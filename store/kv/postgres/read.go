package postgres

import (
	"bytes"
	"runtime"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"mirnode/store/kv"
)

type pair struct{ key, value []byte }

// span asks for the first keys of a bucket from one key on, and before another.
type span struct {
	bucket      int64
	from, until []byte
	most        int32
	found       []pair
}

// beyond is greater than every key.
var beyond = bytes.Repeat([]byte{0xff}, 64)

// after returns the least key that is greater.
func after(key []byte) []byte { return append(slices.Clip(key), 0) }

// past returns the least key that is greater than all with a prefix.
func past(prefix []byte) []byte {
	for i, b := range slices.Backward(prefix) {
		if b != 0xff {
			return append(slices.Clip(prefix[:i]), b+1)
		}
	}
	return beyond
}

const readQuery = `SELECT q.i, r.k, r.v
	FROM unnest($1::bigint[], $2::bytea[], $3::bytea[], $4::int[]) WITH ORDINALITY q (b, low, high, most, i),
	LATERAL (SELECT k, v FROM keys WHERE b = q.b AND k >= q.low AND k < q.high ORDER BY k LIMIT q.most) r`

// queueRead adds one statement that answers all spans.
func queueRead(batch *pgx.Batch, spans []*span) {
	n := len(spans)
	buckets, from, until, most := make([]int64, n), make([][]byte, n), make([][]byte, n), make([]int32, n)
	for i, s := range spans {
		buckets[i], from[i], until[i], most[i], s.found = s.bucket, s.from, s.until, s.most, nil
	}
	batch.Queue(readQuery, buckets, byteArray(from), byteArray(until), most).Query(func(rows pgx.Rows) error {
		var i int
		var p pair
		_, err := pgx.ForEachRow(rows, []any{&i, &p.key, &p.value}, func() error {
			spans[i-1].found = append(spans[i-1].found, p)
			return nil
		})
		for _, s := range spans { // SQL promises no order of a join
			slices.SortFunc(s.found, func(a, b pair) int { return bytes.Compare(a.key, b.key) })
		}
		return err
	})
}

// byteArray is encoded without reflection.
type byteArray = pgtype.FlatArray[[]byte]

// glance is a read that needs no transaction.
type glance struct {
	spans []*span
	done  chan error
}

// maxGlanced is the number of spans at which a round trip takes no further glances.
const maxGlanced = 512

func (s *Server) glance(spans []*span) error {
	g := &glance{spans, make(chan error, 1)}
	for asked := s.asked; ; asked = nil {
		select {
		case asked <- g:
		case err := <-g.done:
			return err
		case <-s.ctx.Done():
			return unavailable(kv.ErrClosed)
		}
	}
}

// answerGlances answers all that wait in one round trip, as the store's committer does for writes.
func (s *Server) answerGlances() {
	for {
		var taken []*glance
		var spans []*span
		select {
		case g := <-s.asked:
			taken, spans = append(taken, g), append(spans, g.spans...)
		case <-s.ctx.Done():
			return
		}
		runtime.Gosched() // requests that are ready get as far as their reads
		for more := true; more && len(spans) < maxGlanced; {
			select {
			case g := <-s.asked:
				taken, spans = append(taken, g), append(spans, g.spans...)
			default:
				more = false
			}
		}
		var batch pgx.Batch
		queueRead(&batch, spans)
		err := s.send(s.glances, &batch)
		for _, g := range taken {
			g.done <- err
		}
	}
}
