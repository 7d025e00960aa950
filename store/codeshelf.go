package store

import (
	"mirnode/internal/base/hamming"
	"mirnode/internal/base/mapped"
	"mirnode/iscc"
	"mirnode/store/internal/logdb"
)

// shelf is an index of codes, with the records that they come from. All but a few megabytes of it are
// in mapped files, so a node's memory does not grow with the number of codes. The caller holds the
// lock of the codeIndex.
type shelf struct {
	index   hamming.Index
	owners  mapped.List[uint32] // positions in records, by the codes' numbers in index
	records mapped.List[indexedCode]
}

// indexedCode is a record with one or more codes.
type indexedCode struct {
	seq          uint64
	home, issuer uint32
	first        uint32 // the number of its first code in the shelf's index
	medium       iscc.Medium
	further      bool
}

// add adds a record, and the bodies of its codes as putCode has written them.
func (s *shelf) add(record indexedCode, bodies []byte) {
	record.first = uint32(s.index.Len())
	for ; len(bodies) > 0; bodies = bodies[logdb.CodeBodyBytes:] {
		s.index.Append([4]uint64{beUint64(bodies), beUint64(bodies[8:]), beUint64(bodies[16:]), beUint64(bodies[24:])})
		s.owners.Append(s.index.Folder, uint32(s.records.Len()))
	}
	s.records.Append(s.index.Folder, record)
}

// code returns a code by its number, and the position of its record.
func (s *shelf) code(number int) (code iscc.Code, owner uint32) {
	owner = s.owners.At(number)
	return iscc.Code{Medium: s.records.At(int(owner)).medium, Bits: iscc.MaxBits, Body: s.index.Body(number)}, owner
}

// codesFrom returns the codes of the record that begins with this number, or none after clear.
func (s *shelf) codesFrom(first int) (codes []iscc.Code) {
	for number := first; number < s.owners.Len() && s.owners.At(number) == s.owners.At(first); number++ {
		code, _ := s.code(number)
		codes = append(codes, code)
	}
	return codes
}

// clear empties the shelf and frees its files.
func (s *shelf) clear() {
	s.index.Clear()
	s.owners.Clear()
	s.records.Clear()
}

// has reports whether a record was added with these codes. It reads the whole list of records.
func (s *shelf) has(seq uint64, bodies []byte) bool {
	for i := range s.records.Len() {
		if r := s.records.At(i); r.seq == seq && s.index.Body(int(r.first))[0] == beUint64(bodies) {
			return true
		}
	}
	return false
}
