package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/url"

	"github.com/klauspost/compress/zstd"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/progress"
)

// fetchBackup has a running node make a backup, and waits for as long as the node is working on it.
func fetchBackup(ctx context.Context, operator *cli.Client, api *client.Client, w io.Writer) error {
	body, err := api.Stream(ctx, client.Request{Path: "/admin/backup"})
	if failed, isSilent := errors.AsType[*url.Error](err); isSilent && ctx.Err() == nil {
		return cli.Unreachable(cli.WithHint("the node stopped answering during the backup: "+failed.Err.Error(),
			"No backup was saved. Check `mir status` and the node's log, and then run the command again."))
	}
	if err != nil {
		return operator.Explain(err)
	}
	err = receiveBackup(w, io.TeeReader(body, progress.Begin(ctx, "receiving the backup", 0)))
	return cmp.Or(err, body.Close())
}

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
