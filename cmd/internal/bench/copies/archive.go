package copies

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"mirnode/iscc"
)

// archived has the codes of one of many pictures, both a signer's and a reader's.
type archived struct {
	Path         string
	Own          iscc.Code
	Crops, Views []iscc.Code
}

// FindPictures returns the JPEG and PNG files below a folder, in lexical order.
func FindPictures(dir string) (paths []string, _ error) {
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if slices.Contains([]string{".jpg", ".jpeg", ".png"}, strings.ToLower(filepath.Ext(path))) {
			paths = append(paths, path)
		}
		return err
	})
	return paths, err
}

// readArchive returns the codes of the pictures below a folder. If cache names a file, it reads only
// the pictures whose paths that file lacks, and then saves all codes there.
func readArchive(ctx context.Context, dir, cache string) ([]archived, error) {
	paths, err := FindPictures(dir)
	if err != nil {
		return nil, err
	}
	known, err := loadCache(cache)
	if err != nil {
		return nil, err
	}
	pictures := make([]archived, len(paths))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, path := range paths {
		if pictures[i] = known[path]; pictures[i].Path != "" {
			continue
		}
		group.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			own, crops, views, err := openPicture(path).All(ctx)
			if err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
			pictures[i] = archived{path, own, crops.List, views.List}
			return nil
		})
	}
	err = group.Wait() // what was read before an interruption is saved too
	return pictures, errors.Join(err, saveCache(cache, known, pictures))
}

func loadCache(path string) (map[string]archived, error) {
	known := map[string]archived{}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return known, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	if err := gob.NewDecoder(file).Decode(&known); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s is not a cache of content codes: %w", path, err)
	}
	return known, nil
}

func saveCache(path string, known map[string]archived, pictures []archived) error {
	before := len(known)
	for _, picture := range pictures {
		if picture.Path != "" {
			known[picture.Path] = picture
		}
	}
	if path == "" || len(known) == before {
		return nil
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(gob.NewEncoder(file).Encode(known), file.Close())
}
