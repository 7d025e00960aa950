// Command bundle joins the scripts that must be a single file with everything that they import: the
// module /js/mir.js, the script inside a saved proof, the worker /js/hasher.js, which needs only a
// small part of mir.js, and the modules whose parts lie in a folder, such as /js/detail.js.
//
// The results are committed, so that building the node needs no bundler. After
// changing a script in api/pages/js, run:
//
//	go generate ./api/pages
package main

import (
	"errors"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	esbuild "github.com/evanw/esbuild/pkg/api"
)

func main() {
	files, err := bundle(".")
	if err != nil {
		log.Fatal(err)
	}
	for _, file := range files {
		if err := os.WriteFile(file.Path, file.Contents, 0o644); err != nil { //nolint:gosec // source code is public
			log.Fatal(err)
		}
	}
}

const banner = "// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.\n" +
	"// Every node serves the manual for this code at /manual/guides/look-up-a-file."

// bundle returns the bundles of the scripts below dir, which is the folder of package pages.
func bundle(dir string) ([]esbuild.OutputFile, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	result := esbuild.Build(esbuild.BuildOptions{
		AbsWorkingDir: dir,
		EntryPoints: []string{
			"js/mir.js", "js/saved.js", "js/hasher.js", "js/detail.js", "js/footage.js", "js/sound.js", "js/verify.js",
			"js/claimcheck.js",
		},
		External: []string{"./picture.js", "./detail.js", "./decoded.js"}, // the worker loads them on demand
		Outdir:   "bundles",
		Bundle:   true,
		Format:   esbuild.FormatESModule,
		Banner:   map[string]string{"js": banner},
	})
	if faults := slices.Concat(result.Errors, result.Warnings); len(faults) > 0 {
		return nil, errors.New(strings.Join(esbuild.FormatMessages(faults, esbuild.FormatMessagesOptions{}), ""))
	}
	return result.OutputFiles, nil
}
