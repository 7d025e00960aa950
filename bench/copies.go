package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image/jpeg"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"mirnode/iscc"
	"mirnode/iscc/media"
)

// reencoding is what a platform does to a file, in flags of ffmpeg.
type reencoding struct{ name, extension, flags string }

const (
	border = "-vf format=rgb24,pad=iw*1.2:ih*1.3:iw*0.1:ih*0.15:0x202428"
	h264   = " -an -preset veryfast -pix_fmt yuv420p"
)

var reencodings = map[string][]reencoding{
	"image/jpeg": {
		{"JPEG at 30", "jpg", ""}, // ffmpeg has no such scale: see writeJPEG
		{"WebP at 75", "webp", "-quality 75"},
		{"half size", "jpg", "-q 4 -vf scale=iw/2:ih/2"},
		{"20 % brighter", "jpg", "-q 4 -vf lutyuv=y=val*1.2"},
		{"a screenshot's border, PNG", "png", border},
		{"the same as JPEG", "jpg", "-q 4 " + border},
		{"5 % cropped", "jpg", "-q 4 -vf crop=iw*0.95:ih*0.95"},
		{"10 % cropped", "jpg", "-q 4 -vf crop=iw*0.9:ih*0.9"},
	},
	"video/mp4": {
		{"video, 180 lines at 60 kbit/s", "mp4", "-vf scale=-2:180 -b:v 60k" + h264},
		{"video, 12 frames a second", "mp4", "-r 12" + h264},
		{"video, first 2 seconds cut", "mp4", "-ss 2" + h264},
	},
}

// Copies re-encodes the files *.jpg and *.mp4 below a folder, each of which must show something else, and writes a
// table in Markdown: how many copies find their original, and how many another one. It needs ffmpeg.
func Copies(ctx context.Context, out io.Writer, dir string) error {
	files := map[string][]string{}
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		files[filepath.Ext(path)] = append(files[filepath.Ext(path)], path)
		return err
	})
	if err != nil || len(files[".jpg"])+len(files[".mp4"]) == 0 {
		return errors.Join(fmt.Errorf("%s has no *.jpg and no *.mp4", dir), err)
	}
	table := "| copy | files | found | missed | wrongly matched | distance ≤ 8 | ≤ 16 | ≤ 32 | ≤ 48 | ≤ 64 | " +
		"nearest other file |\n|" + strings.Repeat("---|", 11) + "\n"
	for _, kind := range [][2]string{{".jpg", "image/jpeg"}, {".mp4", "video/mp4"}} {
		codes := make([][]iscc.Code, len(files[kind[0]]))
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(runtime.GOMAXPROCS(0))
		for i, path := range files[kind[0]] {
			group.Go(func() (err error) {
				if codes[i], err = codesOfCopies(ctx, path, kind[1]); err != nil {
					return fmt.Errorf("%s: %w", path, err)
				}
				return nil
			})
		}
		if err := group.Wait(); err != nil {
			return err
		}
		for i := 0; i < len(reencodings[kind[1]]) && len(codes) > 0; i++ {
			table += copiesRow(reencodings[kind[1]][i].name, codes, 1+i)
		}
	}
	_, err = io.WriteString(out, table)
	return err
}

// codesOfCopies returns the code of a file, and then those of its re-encodings.
func codesOfCopies(ctx context.Context, path, mediaType string) (codes []iscc.Code, err error) {
	dir, err := os.MkdirTemp("", "mir-copies-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	paths, args := []string{path}, []string{"-nostdin", "-loglevel", "error", "-i", "file:" + path}
	for i, r := range reencodings[mediaType] {
		paths = append(paths, filepath.Join(dir, fmt.Sprint(i, ".", r.extension)))
		if r.flags == "" {
			err = writeJPEG(path, paths[1+i])
		} else {
			args = slices.Concat(args, strings.Fields(r.flags), paths[1+i:])
		}
	}
	//nolint:gosec // our own flags
	if said, failed := exec.CommandContext(ctx, "ffmpeg", args...).CombinedOutput(); failed != nil {
		return nil, fmt.Errorf("%w: %s", failed, said)
	}
	codes = make([]iscc.Code, len(paths))
	for i := 0; i < len(paths) && err == nil; i++ {
		codes[i], err = media.Code(ctx, paths[i], mediaType)
	}
	return codes, err
}

func writeJPEG(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	picture, err := jpeg.Decode(bytes.NewReader(data))
	if err != nil {
		return err
	}
	var out bytes.Buffer
	return errors.Join(jpeg.Encode(&out, picture, &jpeg.Options{Quality: 30}), os.WriteFile(to, out.Bytes(), 0o600))
}

// copiesRow compares one copy of each file with all originals.
func copiesRow(name string, codes [][]iscc.Code, copied int) string {
	found, wrong, nearest, own := 0, 0, iscc.MaxBits, []int{}
	for i := range codes {
		for j := range codes {
			distance, matches := codes[i][copied].Distance(codes[j][0]), &wrong
			if i == j {
				own, matches = append(own, distance), &found
			} else {
				nearest = min(nearest, distance)
			}
			if codes[i][copied].Similar(codes[j][0]) {
				*matches++
			}
		}
	}
	slices.Sort(own)
	row := fmt.Sprintf("| %s | %d | %d | %d | %d |", name, len(codes), found, len(codes)-found, wrong)
	for _, most := range []int{8, 16, 32, 48, 64} {
		within, _ := slices.BinarySearch(own, most+1)
		row += fmt.Sprintf(" %d |", within)
	}
	return fmt.Sprintf("%s %d |\n", row, nearest)
}
