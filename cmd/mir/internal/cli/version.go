package cli

import (
	"fmt"
	"io"
	"runtime/debug"

	"github.com/spf13/cobra"

	"mirnode/internal/base/version"
)

// FlagVersion is the flag of the root command that prints the version.
const FlagVersion = "version"

// BuildVersion is the program's build information.
type BuildVersion struct {
	Version  string `json:"version"`           // such as "0.6.0"
	Revision string `json:"revision,omitzero"` // of the source; absent if it was built outside a repository
	Modified bool   `json:"modified,omitzero"` // the source has uncommitted changes
	Time     string `json:"time,omitzero"`     // of the revision
	Go       string `json:"go"`
}

// NewVersionCommand returns `mir version`.
func NewVersionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version of the program",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return PrintVersion(cmd) },
	}
}

// PrintVersion prints the version as text or JSON.
func PrintVersion(cmd *cobra.Command) error {
	version := ReadVersion(debug.ReadBuildInfo())
	if WantsJSON(cmd) {
		return PrintJSON(cmd, version)
	}
	return version.print(cmd.OutOrStdout())
}

// ReadVersion returns the version in the build information, if ok.
func ReadVersion(info *debug.BuildInfo, ok bool) BuildVersion {
	if !ok {
		return BuildVersion{Version: version.Current(), Go: "unknown"} // built without modules
	}
	v := BuildVersion{Version: version.Current(), Go: info.GoVersion}
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			v.Revision = setting.Value
		case "vcs.modified":
			v.Modified = setting.Value == "true"
		case "vcs.time":
			v.Time = setting.Value
		}
	}
	return v
}

func (v BuildVersion) print(out io.Writer) error {
	text := "mir " + v.Version + "\n"
	if v.Revision != "" {
		text += "revision " + v.Revision + " of " + v.Time
		if v.Modified {
			text += ", modified"
		}
		text += "\n"
	}
	_, err := fmt.Fprintf(out, "%sbuilt with %s\n", text, v.Go)
	return err
}
