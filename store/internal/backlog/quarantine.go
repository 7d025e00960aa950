package backlog

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// Body is the value of a body in quarantine: this as JSON, a newline, and the body. The names
// are stored, so "domain" and "offers" stay.
type Body struct {
	Kind        protocol.Kind `json:"kind"`
	Log         uint32        `json:"log"`
	Index       uint64        `json:"index"`
	Since       int64         `json:"since"` // Unix milliseconds, as Next
	Next        int64         `json:"next"`
	Attempts    int           `json:"attempts"`
	Wants       string        `json:"domain"`
	Fingerprint string        `json:"fingerprint"`
	Code        protocol.Code `json:"code,omitempty"`
	Reason      string        `json:"reason,omitempty"`
	// of an issuer or an assertion, for which others may wait
	ID  string `json:"offers,omitempty"`
	Raw []byte `json:"-"`
}

func (q *Body) value() ([]byte, error) {
	header, err := json.Marshal(q)
	return append(append(header, '\n'), q.Raw...), err
}

func (b Backlog) decode(value []byte) (q Body, err error) {
	header, raw, found := bytes.Cut(value, []byte("\n"))
	if err := json.Unmarshal(header, &q); err != nil || !found {
		return q, b.corrupt("a record in quarantine is invalid")
	}
	q.Raw = raw
	return q, nil
}

// wantedKey returns the key that a record waits for, in the index of quarantine.
func wantedKey(domain, fingerprint string) []byte {
	sum := sha256.Sum256([]byte(domain + "\n" + fingerprint))
	return sum[:8]
}

// Holds reports whether the body with this record hash is in quarantine.
func (b Backlog) Holds(hash *[32]byte) bool { return b.tx.Bucket(quarantineBucket).Get(hash[:]) != nil }

// Expect fetches in one round trip what Holds needs for these hashes.
func (b Backlog) Expect(hashes [][]byte) { kv.Expect(b.tx.Bucket(quarantineBucket), hashes...) }

// Get returns a body that must be in quarantine. Its Raw is good until the transaction ends.
func (b Backlog) Get(hash [32]byte) (Body, error) {
	return b.decode(b.tx.Bucket(quarantineBucket).Get(hash[:]))
}

// Add puts a new body into quarantine. The caller adds its log position.
func (b Backlog) Add(hash [32]byte, q *Body) error {
	if err := b.put(hash, q); err != nil {
		return err
	}
	err := b.tx.Bucket(wantedBucket).Put(append(wantedKey(q.Wants, q.Fingerprint), hash[:]...), nil)
	if err != nil || q.ID == "" {
		return err
	}
	return b.tx.Bucket(quarantineIDsBucket).Put(append(wantedKey(q.ID, ""), hash[:]...), nil)
}

func (b Backlog) put(hash [32]byte, q *Body) error {
	value, err := q.value()
	if err != nil {
		return err
	}
	if err := b.tx.Bucket(quarantineBucket).Put(hash[:], value); err != nil {
		return err
	}
	return b.tx.Bucket(quarantineDueBucket).Put(dueKey(q.Next, hash[:]), binary.BigEndian.AppendUint32(nil, q.Log))
}

// Postpone counts an attempt, and sets the time of the next. If wants is not empty, the body waits
// for that from now on. found is false if the body is not in quarantine.
func (b Backlog) Postpone(hash [32]byte, next time.Time, wants string) (found bool, err error) {
	value := b.tx.Bucket(quarantineBucket).Get(hash[:])
	if value == nil {
		return false, nil
	}
	q, err := b.decode(bytes.Clone(value))
	if err != nil {
		return true, err
	}
	if err := b.tx.Bucket(quarantineDueBucket).Delete(dueKey(q.Next, hash[:])); err != nil {
		return true, err
	}
	q.Attempts++
	q.Next = next.UnixMilli()
	if wants != "" && (q.Wants != wants || q.Fingerprint != "") {
		if err := b.want(hash, &q, wants); err != nil {
			return true, err
		}
	}
	return true, b.put(hash, &q)
}

// want changes what a body in quarantine waits for.
func (b Backlog) want(hash [32]byte, q *Body, wants string) error {
	bucket := b.tx.Bucket(wantedBucket)
	if err := bucket.Delete(append(wantedKey(q.Wants, q.Fingerprint), hash[:]...)); err != nil {
		return err
	}
	q.Wants, q.Fingerprint = wants, ""
	return bucket.Put(append(wantedKey(wants, ""), hash[:]...), nil)
}

// Remove takes a body out of quarantine, and returns it with its log positions. It returns nil if the
// body is not there.
func (b Backlog) Remove(hash [32]byte) (*Body, []envelope.Position, error) {
	value := b.tx.Bucket(quarantineBucket).Get(hash[:])
	if value == nil {
		return nil, nil, nil
	}
	q, err := b.decode(bytes.Clone(value))
	if err != nil {
		return nil, nil, err
	}
	positions, err := b.Positions(hash)
	if err != nil {
		return nil, nil, err
	}
	for _, p := range positions {
		key := binary.BigEndian.AppendUint32(hash[:], p.Log)
		if err := b.tx.Bucket(quarantinePositionsBucket).Delete(key); err != nil {
			return nil, nil, err
		}
	}
	for _, gone := range []struct{ bucket, key []byte }{
		{quarantineBucket, hash[:]},
		{quarantineDueBucket, dueKey(q.Next, hash[:])},
		{wantedBucket, append(wantedKey(q.Wants, q.Fingerprint), hash[:]...)},
		{quarantineIDsBucket, append(wantedKey(q.ID, ""), hash[:]...)},
	} {
		if err := b.tx.Bucket(gone.bucket).Delete(gone.key); err != nil {
			return nil, nil, err
		}
	}
	return &q, positions, nil
}

// AddPosition sets the position of a body in quarantine in the log of p.
func (b Backlog) AddPosition(hash [32]byte, p envelope.Position) error {
	return b.tx.Bucket(quarantinePositionsBucket).Put(binary.BigEndian.AppendUint32(hash[:], p.Log), p.Value())
}

// Position returns the position of a body in quarantine in one log, if it has one there.
func (b Backlog) Position(hash *[32]byte, log uint32) (envelope.Position, bool) {
	key := binary.BigEndian.AppendUint32(hash[:], log)
	return envelope.DecodePosition(log, b.tx.Bucket(quarantinePositionsBucket).Get(key))
}

// Positions returns the log positions of a body in quarantine, by the numbers of their logs.
func (b Backlog) Positions(hash [32]byte) (positions []envelope.Position, err error) {
	cursor := b.tx.Bucket(quarantinePositionsBucket).Cursor()
	for k, v := cursor.Seek(hash[:]); len(k) == 36 && bytes.HasPrefix(k, hash[:]); k, v = cursor.Next() {
		p, ok := envelope.DecodePosition(binary.BigEndian.Uint32(k[32:]), v)
		if !ok {
			return nil, b.corrupt("a log position in quarantine is invalid")
		}
		positions = append(positions, p)
	}
	return positions, nil
}

// QuarantineDue returns the hashes of up to limit bodies that are due, the longest due first, and at
// most share of those that one log brought.
func (b Backlog) QuarantineDue(now time.Time, limit, share int) (hashes [][32]byte) {
	until, shares := dueKey(now.UnixMilli()+1, nil), make(map[string]int) // by the number of the log
	cursor := b.tx.Bucket(quarantineDueBucket).Cursor()
	for k, v := cursor.First(); len(k) == 8+32 && bytes.Compare(k, until) < 0 &&
		len(hashes) < limit; k, v = cursor.Next() {
		if shares[string(v)]++; shares[string(v)] <= share {
			hashes = append(hashes, [32]byte(k[8:]))
		}
	}
	return hashes
}

// Wanting returns the hashes of up to limit bodies with this Wants and this Fingerprint, in ascending
// order, after the given hash.
func (b Backlog) Wanting(wants, fingerprint string, after [32]byte, limit int) (hashes [][32]byte) {
	wanted := wantedKey(wants, fingerprint)
	from := append(bytes.Clone(wanted), after[:]...)
	cursor := b.tx.Bucket(wantedBucket).Cursor()
	for k, _ := cursor.Seek(from); len(k) == 8+32 && bytes.HasPrefix(k, wanted) &&
		len(hashes) < limit; k, _ = cursor.Next() {
		if !bytes.Equal(k, from) {
			hashes = append(hashes, [32]byte(k[8:]))
		}
	}
	return hashes
}

// Offering returns the hashes of the bodies with this ID.
func (b Backlog) Offering(id string) (hashes [][32]byte, _ error) {
	prefix, cursor := wantedKey(id, ""), b.tx.Bucket(quarantineIDsBucket).Cursor()
	for k, _ := cursor.Seek(prefix); len(k) == 8+32 && bytes.HasPrefix(k, prefix); k, _ = cursor.Next() {
		q, err := b.Get([32]byte(k[8:]))
		if err != nil {
			return nil, err
		}
		if q.ID == id {
			hashes = append(hashes, [32]byte(k[8:]))
		}
	}
	return hashes, nil
}

// OfferingLogs returns the numbers of the logs that name a body with an ID.
func (b Backlog) OfferingLogs() (logs []uint32, _ error) {
	cursor := b.tx.Bucket(quarantineIDsBucket).Cursor()
	for k, _ := cursor.First(); len(k) == 8+32; k, _ = cursor.Next() {
		positions, err := b.Positions([32]byte(k[8:]))
		if err != nil {
			return nil, err
		}
		for _, p := range positions {
			if !slices.Contains(logs, p.Log) {
				logs = append(logs, p.Log)
			}
		}
	}
	return logs, nil
}
