package api

import (
	"runtime/debug"

	"mirnode/internal/base/version"
)

// Version is the version of the node's program.
type Version struct {
	Version  string // such as "0.6.0", which a plus sign and details of the build may follow
	Revision string // the commit; "" if the build does not know it
	Go       string
}

// BuildVersion returns the version of the running program.
func BuildVersion() Version {
	v := Version{Version: version.Current()}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	v.Go = info.GoVersion
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			v.Revision = s.Value
		}
	}
	return v
}
