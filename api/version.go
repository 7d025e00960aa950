package api

import (
	"runtime/debug"

	"mirnode/internal/base/version"
)

// Version is the version of the node's program.
type Version struct {
	Version  string // as the module system has it; "devel" for a build from a work tree
	Revision string // the commit; "" if the build does not know it
	Go       string
}

// BuildVersion returns the version of the running program.
func BuildVersion() Version {
	v := Version{Version: "devel"}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	v.Go = info.GoVersion
	if m := version.Or(info.Main.Version); m != "" && m != "(devel)" {
		v.Version = m
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			v.Revision = s.Value
		}
	}
	return v
}
