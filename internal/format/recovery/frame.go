package recovery

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// frameMagic begins a skippable frame of Zstandard (RFC 8878), which decompressors ignore. The length
// of its content follows in four little-endian bytes.
var frameMagic = []byte{0x5d, 0x2a, 0x4d, 0x18}

// ErrIncomplete describes a backup that was written without some of the files. A node's status has
// only the text of an error, so `mir status` recognises such a backup by these words.
var ErrIncomplete = errors.New("it has the data, but not all of the settings and secrets")

// Before returns a function that writes the files, without the key, and then a backup's archive. The
// files are secret, so the result must be encrypted.
func (r *Recovery) Before(archive func(io.Writer) error) func(io.Writer) error {
	return func(w io.Writer) error {
		data := r.marshal()
		header := binary.LittleEndian.AppendUint32(bytes.Clone(frameMagic), uint32(len(data)))
		if _, err := w.Write(append(header, data...)); err != nil {
			return err
		}
		return archive(w)
	}
}

// FromBackup reads the files from the beginning of a decrypted backup. It reads nothing and returns nil
// if the backup has none.
func FromBackup(backup *bufio.Reader) (*Recovery, error) {
	header, _ := backup.Peek(len(frameMagic) + 4)
	length, found := bytes.CutPrefix(header, frameMagic)
	if !found || len(length) < 4 {
		return nil, nil
	}
	frame := make([]byte, len(header)+int(min(binary.LittleEndian.Uint32(length), MaxBytes)))
	r := new(Recovery)
	_, err := io.ReadFull(backup, frame)
	if err == nil {
		err = r.unmarshal(frame[len(header):])
	}
	if err != nil {
		return nil, fmt.Errorf("the file is truncated, damaged or too new, so the settings in the backup cannot be "+
			"read: %w", err)
	}
	return r, nil
}
