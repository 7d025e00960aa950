package logdb

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// DeclarationsBucket has a key for each term of each declaration, and one for the empty term: the
// [TermPrefix], and then the record's sequence. The values are empty.
// It also has a key without a sequence for each roster of confirmations.
var DeclarationsBucket = []byte("declarations")

// kindsKey has the kinds of declarations that the entries were processed with, separated by spaces.
var kindsKey = []byte("kinds")

// kindsSumKey has the checksum of that list, so that a changed byte is not taken for a newer kind.
var kindsSumKey = []byte("kinds checksum")

func putKinds(meta kv.Bucket, list []byte) error {
	sum := Seal(dbfile.MetaBucket, kindsKey, list)[len(list):]
	return errors.Join(meta.Put(kindsKey, list), meta.Put(kindsSumKey, sum))
}

// TermPrefix returns the 16 bytes with which the keys of a kind's declarations with this term begin.
func TermPrefix(kind protocol.Kind, term string) []byte {
	sum := sha256.Sum256([]byte(string(kind) + " " + term))
	return sum[:16:16]
}

// addDeclarations is the step to version 5 of log.db. Further kinds of declarations need no step.
func addDeclarations(tx kv.Tx) error {
	_, err := tx.CreateBucket(DeclarationsBucket)
	return err
}

// learnKinds has the bodies fetched whose kinds this program knows and the last one skipped. It
// refuses a file that was used with kinds which this program does not know, because it would ignore
// such records, and some of them are revocations.
func (l *File) learnKinds() error {
	err := l.Write(func(tx kv.Tx) error {
		names, err := l.usedKinds(tx)
		if err != nil {
			return err
		}
		var added []protocol.Kind
		for _, kind := range protocol.DeclaredKinds() {
			if !slices.Contains(names, string(kind)) {
				added, names = append(added, kind), append(names, string(kind))
			}
		}
		if added == nil {
			return dbfile.ErrNothingToDo
		}
		if err := missSkipped(tx, added...); err != nil {
			return err
		}
		return putKinds(tx.Bucket(dbfile.MetaBucket), []byte(strings.Join(names, " ")))
	})
	if errors.Is(err, dbfile.ErrNothingToDo) {
		return nil
	}
	return err
}

// usedKinds returns the kinds of declarations that the file was used with, if this program knows them all.
func (l *File) usedKinds(tx kv.Tx) ([]string, error) {
	meta := tx.Bucket(dbfile.MetaBucket)
	list := meta.Get(kindsKey)
	if sum := meta.Get(kindsSumKey); len(sum) == ChecksumBytes && len(list) < maxMendedValue {
		if mended := UnsealMended(dbfile.MetaBucket, kindsKey, slices.Concat(list, sum)); mended != nil {
			list = mended
		}
	}
	names := strings.Fields(string(list))
	for _, name := range names {
		if !protocol.Kind(name).Declared() {
			return nil, fmt.Errorf("%w: %s was used with records of the kind %.32q, which this program does not know",
				dbfile.ErrNewerFormat, l.Path, name)
		}
	}
	return names, nil
}
