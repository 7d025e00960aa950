package media

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"

	"mirnode/internal/format/convert"
)

// containers leaves out playlists, which would have ffmpeg open other files and addresses.
const containers = "mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf"

// filterVideo runs ffmpeg's filters over the pictures of a video, which all get the size of the first.
// ffmpeg runs in dir with the given output arguments, and stdout may be nil. The error says what the
// user can do.
func filterVideo(
	ctx context.Context, path, mediaType, filters string, stdout io.Writer, dir string, output ...string,
) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	// Without this option and the first filter, a change of size would start the filters again.
	input := []string{"-format_whitelist", containers, "-reinit_filter", "0"}
	// A transport stream may begin and end anywhere, and joined segments look like lost packets.
	if mediaType != "video/mp2t" {
		input = append(input, "-xerror")
	}
	output = append([]string{"-an", "-sn", "-vf", "scale," + filters}, output...)
	switch err := convert.FFmpeg(ctx, input, path, output, stdout, dir); {
	case errors.Is(err, exec.ErrNotFound):
		return errors.New("videos need the program ffmpeg, which is not installed. With it, `mir assertion " +
			"match FILE` adds a missing code")
	case err != nil && ctx.Err() == nil:
		return fmt.Errorf("ffmpeg cannot read it as a complete video (%w). If it is cut off, get it again", err)
	default:
		return err
	}
}
