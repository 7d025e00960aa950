package postgres

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"mirnode/store/kv"
)

// tx is a kv.Tx. It keeps writes until the commit, or until a cursor needs them.
type tx struct {
	db                 *db
	snapshot, writable bool          // neither: it glances
	conn               *pgxpool.Conn // nil until a snapshot reads
	buckets            map[string]*bucket
	opening            place // of its first Get
	fault              error
}

// bucket returns a bucket, whether it exists or not. A path is a slash and the name in hex, for each level. The bucket
// with the empty path lists the others: path → sequence.
func (t *tx) bucket(path string) *bucket {
	b := t.buckets[path]
	if b == nil {
		sum := sha256.Sum256([]byte(t.db.name + path))
		b = &bucket{tx: t, path: path, id: int64(binary.BigEndian.Uint64(sum[:]))}
		set(&t.buckets, path, b)
	}
	return b
}

func set[V any](m *map[string]V, key string, value V) {
	if *m == nil {
		*m = make(map[string]V)
	}
	(*m)[key] = value
}

func (t *tx) Bucket(name []byte) kv.Bucket { return t.child("", name) }

func (t *tx) child(parent string, name []byte) kv.Bucket {
	b := t.bucket(parent + "/" + hex.EncodeToString(name))
	if _, seen := t.db.exists.Load(b.path); !seen && !b.created {
		if t.bucket("").Get([]byte(b.path)) == nil {
			return nil
		}
		t.db.exists.Store(b.path, true)
	}
	return b
}

func (t *tx) CreateBucket(path ...[]byte) (kv.Bucket, error) {
	b := t.bucket("")
	for _, name := range path {
		missing := t.child(b.path, name) == nil
		if b = t.bucket(b.path + "/" + hex.EncodeToString(name)); missing {
			if err := b.SetSequence(0); err != nil {
				return nil, err
			}
			b.created = true
		}
	}
	return b, nil
}

func (t *tx) Paths() (paths [][][]byte) {
	_ = kv.Each(t.bucket(""), func(text, _ []byte) error {
		path := bytes.Split(text[1:], []byte("/"))
		for i := range path {
			path[i], _ = hex.AppendDecode(nil, path[i])
		}
		paths = append(paths, path)
		return nil
	})
	return paths
}

func (t *tx) read(spans []*span) {
	if !t.snapshot && !t.writable {
		t.must(t.db.glance(spans))
		return
	}
	t.ask(func(batch *pgx.Batch) { queueRead(batch, spans) })
}

const beginView = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"

// ask makes a round trip within the transaction.
func (t *tx) ask(queue func(*pgx.Batch)) {
	var batch pgx.Batch
	if t.snapshot && t.conn == nil {
		conn, err := t.db.acquire(t.db.views)
		t.must(err)
		t.conn = conn
		batch.Queue(beginView)
	}
	t.queueWrites(&batch)
	if queue(&batch); t.conn == nil {
		t.must(t.db.send(t.db.glances, &batch))
		return
	}
	t.must(t.db.send(t.conn, &batch))
}

func (t *tx) must(err error) {
	if err != nil {
		t.db.End(t)
		t.fault = err
		panic(kv.Outage{Err: err})
	}
}

// rowBytes is about what a row takes beside its key and value, in the table and its index.
const rowBytes = 64

// columns are the rows of one INSERT.
type columns struct {
	buckets      []int64
	keys, values byteArray
}

func (c *columns) add(bucket int64, key string, value []byte) {
	c.buckets, c.keys, c.values = append(c.buckets, bucket), append(c.keys, []byte(key)), append(c.values, value)
}

func (c *columns) queue(batch *pgx.Batch, sql string) {
	if c.keys != nil {
		batch.Queue(sql, c.buckets, c.keys, c.values)
	}
}

const insertQuery = "INSERT INTO keys SELECT unnest($1::bigint[]), unnest($2::bytea[]), unnest($3::bytea[])"

func (t *tx) queueWrites(batch *pgx.Batch) {
	var inserts, upserts columns
	for _, b := range t.buckets {
		rows := &inserts
		if b.upserts {
			rows = &upserts
		}
		slices.Sort(b.unsent)
		for _, key := range slices.Compact(b.unsent) {
			if value := b.known[key]; value == nil {
				batch.Queue("DELETE FROM keys WHERE b = $1 AND k = $2", b.id, []byte(key))
			} else {
				rows.add(b.id, key, value)
				t.db.written.Add(int64(rowBytes + len(key) + len(value)))
			}
		}
		b.unsent, b.upserts = nil, false
	}
	inserts.queue(batch, insertQuery)
	upserts.queue(batch, insertQuery+" ON CONFLICT (b, k) DO UPDATE SET v = excluded.v")
}
