package assertion

import (
	"context"
	"runtime"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/contain"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/picture"
	"mirnode/internal/reading/gather"
)

// startLookAhead makes the codes of the next pictures on all processors, while the answers are printed
// in order. A picture is begun only shortly before its turn, so few decoded ones are held however slow
// the node is. Other files wait for their turn, because they print notes, and ffmpeg has its own threads.
//
// Call reach with each file's index before its turn. stop ends the remaining work and waits for it, so
// that no converter or temporary file is left behind.
func startLookAhead(cmd *cobra.Command, files []*artifact) (reach func(turn int), stop func()) {
	if len(files) == 1 || cli.Flag(cmd, flagNoCode) == "true" {
		return func(int) {}, func() {}
	}
	ctx, cancel := context.WithCancel(cmd.Context())
	room := picture.NewRoom()
	var running sync.WaitGroup
	next := 0
	reach = func(turn int) {
		for end := min(len(files), turn+1+runtime.GOMAXPROCS(0)); next < end; next++ {
			a := files[next]
			if a.remote || !strings.HasPrefix(a.mime, "image/") {
				continue
			}
			scanned, made := a.scan(cmd), make(chan *gather.File, 1)
			a.ahead = made
			running.Go(func() {
				// After a bug, the picture is decoded again in its turn, where the bug is reported.
				file, _ := contain.Value(nil, func() (*gather.File, error) { return codesIn(ctx, room, scanned) })
				made <- file
			})
		}
	}
	return reach, func() {
		cancel()
		running.Wait()
	}
}

// codesIn makes a picture's codes as soon as there is room for it.
func codesIn(ctx context.Context, room *picture.Room, scanned *scan.File) (*gather.File, error) {
	if err := scanned.CheckRegular(); err != nil {
		return nil, err
	}
	leave, err := room.Enter(ctx, scanned.Path())
	if err != nil {
		return nil, err
	}
	defer leave()
	return gather.Of(ctx, scanned), nil
}

// codes returns the file with its codes, which may have been made ahead of its turn.
func (a *artifact) codes(cmd *cobra.Command) *gather.File {
	if made := a.ahead; made != nil {
		a.ahead = nil
		if file := <-made; file != nil {
			return file
		}
		a.forgetPicture()
	}
	return gather.Of(cmd.Context(), a.scan(cmd))
}
