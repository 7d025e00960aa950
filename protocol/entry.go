package protocol

import (
	"encoding/hex"
	"time"

	"mirnode/internal/base/strictjson"
)

// Entry is a leaf of a node's log. It commits to a record by hash and does not contain it, so that
// a record can be erased while every proof stays valid.
type Entry struct {
	IngestedAt time.Time // UTC, in whole milliseconds, in the years 1970 to 9999
	Kind       Kind
	Record     [32]byte // the record's RecordHash
}

// The parts of an entry's encoding:
// {"ingestedAt":"2026-11-22T07:00:00.000Z","kind":"claim","record":"<64 hex>"}.
const (
	entryPrefix = `{"ingestedAt":"`
	entryKind   = `","kind":"`
	entryRecord = `","record":"`
	entrySuffix = `"}`

	// MaxEntryBytes bounds an entry's canonical form.
	MaxEntryBytes = len(entryPrefix) + len(millisForm) + len(entryKind) + maxKindBytes + len(entryRecord) +
		hashDigits + len(entrySuffix)
)

// millisForm is how times are written in entries and statements: UTC, whole milliseconds.
const millisForm = "2006-01-02T15:04:05.000Z"

// NewEntry returns the entry for a record that was received at the time, which is truncated to
// milliseconds.
func NewEntry(r Record, at time.Time) Entry {
	return Entry{IngestedAt: at.UTC().Truncate(time.Millisecond), Kind: r.Kind(), Record: r.RecordHash()}
}

// Canonical returns the entry's bytes: the leaf data of the log. [ParseEntry] rejects them if a
// field is out of bounds.
func (e Entry) Canonical() []byte { return e.AppendCanonical(make([]byte, 0, MaxEntryBytes)) }

// AppendCanonical appends the entry's canonical bytes to dst.
func (e Entry) AppendCanonical(dst []byte) []byte {
	dst = appendMillis(append(dst, entryPrefix...), e.IngestedAt)
	dst = append(append(append(dst, entryKind...), e.Kind...), entryRecord...)
	dst = hex.AppendEncode(dst, e.Record[:])
	return append(dst, entrySuffix...)
}

// ParseEntry parses an entry. It accepts exactly the bytes that [Entry.Canonical] returns, and no
// other encoding. The error is an [*Error] with [InvalidSchema].
func ParseEntry(b []byte) (Entry, error) {
	kind := len(b) - (len(entryPrefix) + len(millisForm) + len(entryKind) + len(entryRecord) + hashDigits +
		len(entrySuffix))
	if kind < 1 || kind > maxKindBytes {
		return Entry{}, entryFault("it has %d bytes, which is not a valid length for an entry", len(b))
	}
	var parts [3]string
	rest := string(b)
	for i, cut := range [...]struct {
		before string
		length int
	}{{entryPrefix, len(millisForm)}, {entryKind, kind}, {entryRecord, hashDigits}} {
		if rest[:len(cut.before)] != cut.before {
			return Entry{}, entryFault("it has %s instead of %s", quote(rest[:len(cut.before)]), quote(cut.before))
		}
		parts[i] = rest[len(cut.before) : len(cut.before)+cut.length]
		rest = rest[len(cut.before)+cut.length:]
	}
	if rest != entrySuffix {
		return Entry{}, entryFault("it does not end like an entry")
	}
	e := Entry{Kind: Kind(parts[1])}
	var ok bool
	if e.IngestedAt, ok = parseMillis(parts[0]); !ok {
		return Entry{}, entryFault("its ingestedAt %s is not a time", quote(parts[0]))
	}
	if !validKind(parts[1]) {
		return Entry{}, entryFault("its kind %s is not valid", quote(parts[1]))
	}
	if !validHash(parts[2]) {
		return Entry{}, entryFault("its record is not 64 lower-case hex digits")
	}
	if _, err := hex.Decode(e.Record[:], []byte(parts[2])); err != nil {
		return Entry{}, entryFault("its record is not 64 lower-case hex digits")
	}
	return e, nil
}

func entryFault(format string, args ...any) *Error {
	return refuse(InvalidSchema,
		`an entry is exactly {"ingestedAt":"2026-11-22T07:00:00.000Z","kind":"claim","record":"<64 hex digits>"}`,
		"not a log entry: "+format, args...)
}

// appendMillis writes a time in millisForm. Every entry is written several times, so the usual years
// avoid the slower time.AppendFormat.
func appendMillis(dst []byte, t time.Time) []byte {
	if t = t.UTC(); t.Year() < 0 || t.Year() > 9999 {
		return t.AppendFormat(dst, millisForm)
	}
	var buffer [len(millisForm) + 2]byte
	quoted := strictjson.AppendTime(buffer[:0], t)
	return append(dst, quoted[1:len(quoted)-1]...)
}

// parseMillis reads a time in millisForm from the year 1970 on.
func parseMillis(s string) (time.Time, bool) {
	if len(s) != len(millisForm) || s[17] == '6' || s[len(s)-1] != 'Z' { // no leap seconds
		return time.Time{}, false
	}
	t, ok := parseTimestamp(s)
	return t, ok && t.Year() >= 1970
}
