package node

import (
	"context"
	"errors"
	"io"

	"github.com/klauspost/compress/zstd"

	"mirnode/cmd/mir/internal/cli"
)

// receiveBackup copies a backup from a node, and decompresses it on the way to check that it is whole.
// A proxy may end the answer early without an error, and once the backup is encrypted, only a restore
// would notice. A fault of the download gives exit code 3, unlike one of the disk.
func receiveBackup(w io.Writer, body io.Reader) error {
	disk := &watchedWriter{Writer: w}
	plain, err := zstd.NewReader(io.TeeReader(body, disk), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer plain.Close()
	size, err := io.Copy(io.Discard, plain)
	if err == nil && size == 0 {
		err = io.ErrUnexpectedEOF
	}
	switch {
	case disk.err != nil:
		return disk.err
	case err == nil || errors.Is(err, context.Canceled):
		return err
	}
	return cli.Unreachable(cli.WithHint("the node's backup did not arrive completely: "+err.Error(),
		"No backup was saved. Run the command again. If it fails again, check the node's log and any proxy."))
}

// watchedWriter keeps the first error of its writer.
type watchedWriter struct {
	io.Writer
	err error
}

func (w *watchedWriter) Write(data []byte) (int, error) {
	n, err := w.Writer.Write(data)
	if w.err == nil {
		w.err = err
	}
	return n, err
}
