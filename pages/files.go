package pages

import (
	"io/fs"
	"path"
	"regexp"
	"strings"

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
	pictures, _ := fs.Glob(docs.Pages, "*.png") // as above
	for _, name := range pictures {
		files["/static/"+name], _ = docs.Pages.ReadFile(name) // it was listed
	}
	files["/js/mir.js"] = []byte(joined("js/mir.js"))
	return files
}

func read(name string) string {
	data, err := embedded.ReadFile(name)
	if err != nil {
		panic(err) // an embedded file, which tests read
	}
	return string(data)
}

var (
	importLine = regexp.MustCompile(`(?m)^((?:import|export) \{.*\}) from "(\..*)";\n`)
	exportWord = regexp.MustCompile(`(?m)^export (\{.*\};\n)?`)
)

// joined returns a module with all that it imports, as one text that exports what the module does. So the modules'
// top-level names must differ, and each import must be one line.
func joined(name string) string { return join(name, map[string]bool{}) }

func join(name string, done map[string]bool) string {
	if done[name] {
		return ""
	}
	done[name] = true
	return importLine.ReplaceAllStringFunc(read(name), func(line string) string {
		parts := importLine.FindStringSubmatch(line)
		text := exportWord.ReplaceAllString(join(path.Join(path.Dir(name), parts[2]), done), "")
		if strings.HasPrefix(line, "export") {
			text += parts[1] + ";\n"
		}
		return text
	})
}
