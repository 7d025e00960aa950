package pages

import (
	"io/fs"
	"path"

	"mirnode/docs"
)

// Files returns the scripts, styles and pictures by their paths.
func Files() map[string][]byte {
	files := map[string][]byte{}
	for _, pattern := range []string{"js/*.js", "static/*"} {
		names, _ := fs.Glob(embedded, pattern) // the patterns are valid
		for _, name := range names {
			files["/"+name] = []byte(read(name))
		}
	}
	pictures, _ := fs.Glob(docs.Pages, "*/*.png") // as above
	for _, name := range pictures {
		files["/static/"+path.Base(name)], _ = docs.Pages.ReadFile(name) // it was listed
	}
	bundles := []string{"mir.js", "hasher.js", "detail.js", "footage.js", "sound.js", "verify.js", "claimcheck.js"}
	for _, name := range bundles {
		files["/js/"+name] = []byte(read("bundles/" + name))
	}
	return files
}

func read(name string) string {
	data, err := embedded.ReadFile(name)
	if err != nil {
		panic(err) // an embedded file, which tests read
	}
	return string(data)
}
