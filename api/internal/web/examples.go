package web

import (
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// Limits on the files that the front page offers as examples.
const (
	maxExamples     = 6
	maxExampleBytes = 1 << 20
)

var exampleTypes = map[string]string{
	".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".png": "image/png", ".mp4": "video/mp4",
}

func exampleType(name string) string { return exampleTypes[strings.ToLower(path.Ext(name))] }

// examples returns the names of the examples, in order. The folder is read for each request,
// because a demo fills it after its nodes have started.
func (a *API) examples() (names []string) {
	if a.Examples == nil {
		return nil
	}
	entries, _ := fs.ReadDir(a.Examples, ".") // the front page works without examples too
	for _, entry := range entries {
		name := entry.Name()
		if exampleType(name) == "" || strings.HasPrefix(name, ".") || !entry.Type().IsRegular() {
			continue
		}
		if info, err := entry.Info(); err == nil && info.Size() <= maxExampleBytes {
			names = append(names, name)
		}
		if len(names) == maxExamples {
			break
		}
	}
	return names
}

// staticFile is GET /static/{file}, which has the examples beside the built-in files.
func (a *API) staticFile(c *gin.Context) error {
	name, isExample := strings.CutPrefix(c.Param("file"), "example-")
	if !isExample || !slices.Contains(a.examples(), name) {
		return pageFile(c)
	}
	content, err := fs.ReadFile(a.Examples, name)
	if err != nil {
		return err
	}
	wire.WriteBody(c, http.StatusOK, []string{exampleType(name)}, content)
	return nil
}
