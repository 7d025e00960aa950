package store

import (
	"context"

	"mirnode/store/kv"
)

// This file keeps what an issuer's team has said about a file: its name, and that no content codes
// are to be published for it. Each row needs an assertion, which bounds them.

// FileName is what an issuer's team calls a file. Like a note, it is this node's own: no record and
// no log has it, and no peer gets it.
type FileName struct {
	Issuer   string   // the issuer's ID
	Artifact [32]byte // the file's SHA-256
	Name     string   // "" removes the name
}

// marked is the value of a row whose key says everything.
var marked = []byte{1}

func fileKey(issuer string, artifact [32]byte) []byte {
	return append([]byte(issuer), artifact[:]...)
}

// PutFileName sets or removes a name, and returns when that is safe on disk. The caller bounds the
// name. [Private] sets a file's first name without a commit of its own. The errors are those of writing.
func (s *Store) PutFileName(ctx context.Context, name FileName) error {
	return s.putTeamRow(ctx, fileNames, fileKey(name.Issuer, name.Artifact), []byte(name.Name))
}

// PutNoContentCode sets or removes an issuer's mark that a file is to have no content codes, and returns
// when that is safe on disk. The errors are those of writing.
func (s *Store) PutNoContentCode(ctx context.Context, issuer string, artifact [32]byte, none bool) error {
	var value []byte
	if none {
		value = marked
	}
	return s.putTeamRow(ctx, noCodes, fileKey(issuer, artifact), value)
}

func (s *Store) putTeamRow(ctx context.Context, b teamBucket, key, value []byte) error {
	return s.submit(ctx, &request{weight: 1, bytes: int64(len(value)),
		work: func(t *transaction) (refused, failed error) { return nil, b.set(t, key, value) }}).err
}

// describeFile stores what comes with an assertion about its file. A file that has a name keeps it.
func (t *transaction) describeFile(issuer string, artifact [32]byte, p *Private) error {
	key := fileKey(issuer, artifact)
	if p.NoContentCode {
		if err := noCodes.set(t, key, marked); err != nil {
			return err
		}
	}
	if p.FileName == "" {
		return nil
	}
	if earlier, _ := fileNames.get(t.tx, key); earlier != nil { // a damaged name is replaced
		return nil
	}
	return fileNames.set(t, key, []byte(p.FileName))
}

// FileName returns an issuer's name for a file, or "" if there is none. A damaged name is an error.
func (s *Store) FileName(ctx context.Context, issuer string, artifact [32]byte) (string, error) {
	name, err := s.teamRow(ctx, fileNames, fileKey(issuer, artifact))
	return string(name), err
}

// NoContentCode reports whether an issuer has marked a file to have no content codes. A damaged mark is
// an error.
func (s *Store) NoContentCode(ctx context.Context, issuer string, artifact [32]byte) (bool, error) {
	mark, err := s.teamRow(ctx, noCodes, fileKey(issuer, artifact))
	return mark != nil, err
}

func (s *Store) teamRow(ctx context.Context, b teamBucket, key []byte) (value []byte, err error) {
	err = s.view(ctx, func(tx kv.Tx) (err error) {
		value, err = b.get(tx, key)
		return err
	})
	return value, err
}
