package conformance

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/report"
	"mirnode/internal/base/atomicfile"
)

// conformanceOutput has the format and files of the report.
type conformanceOutput struct {
	format, out, badge string
}

func (o *conformanceOutput) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.format, "format", string(report.Text), "the format of the report: "+
		strings.Join(cli.Words(report.Formats()), ", "))
	cmd.Flags().StringVar(&o.out, "out", "", "write the report to this file (default: standard output)")
	cmd.Flags().StringVar(&o.badge, "badge", "", "write a badge to this file, an SVG picture")
}

// complete refuses unknown formats, and files that would overwrite each other.
func (o *conformanceOutput) complete(caOut string) error {
	for _, pair := range []struct{ flag, path, other, otherPath string }{
		{"--out", o.out, "--badge", o.badge}, {"--out", o.out, "--ca-out", caOut}, {"--badge", o.badge, "--ca-out",
			caOut},
	} {
		if samePath(pair.path, pair.otherPath) {
			return cli.WithHint(fmt.Sprintf("%s and %s name the same file", pair.flag, pair.other),
				"Each would overwrite the other.")
		}
	}
	if _, err := report.ParseFormat(o.format); err != nil {
		return cli.WithHint("--format: "+err.Error(), "")
	}
	return nil
}

// samePath reports whether both paths name the same file, existing or not. Two empty paths are the
// same.
func samePath(a, b string) bool {
	if a == "" || b == "" {
		return false
	}
	wholeA, errA := filepath.Abs(a)
	wholeB, errB := filepath.Abs(b)
	if errA == nil && errB == nil && wholeA == wholeB {
		return true
	}
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// conformanceFiles are the files of a report. They are created before the run, so that it does not
// fail at its end. Old files stay until the new ones are complete.
type conformanceFiles struct {
	o          *conformanceOutput
	stdout     io.Writer
	out, badge *atomicfile.Pending // nil: not requested
}

func (o *conformanceOutput) open(stdout io.Writer) (*conformanceFiles, error) {
	f := &conformanceFiles{o: o, stdout: stdout}
	for _, file := range []struct {
		flag, path string
		pending    **atomicfile.Pending
	}{{"--out", o.out, &f.out}, {"--badge", o.badge, &f.badge}} {
		if file.path == "" {
			continue
		}
		pending, err := atomicfile.Begin(file.path, 0o644)
		if err != nil {
			f.discard()
			return nil, cli.Misuse(fmt.Errorf("%s: %s: %w", file.flag, file.path, errors.Unwrap(err)))
		}
		*file.pending = pending
	}
	return f, nil
}

// write writes the report and the badge.
func (f *conformanceFiles) write(result *conformance.Result) error {
	defer f.discard()
	format, err := report.ParseFormat(f.o.format)
	if err != nil {
		return err
	}
	if f.out == nil {
		err = report.Write(f.stdout, format, result)
	} else if err = report.Write(f.out, format, result); err == nil {
		err = f.out.Commit()
	}
	if f.badge != nil && err == nil {
		if err = report.Badge(f.badge, result); err == nil {
			err = f.badge.Commit()
		}
	}
	return err
}

// discard removes unfinished files and keeps the old ones.
func (f *conformanceFiles) discard() {
	for _, pending := range []*atomicfile.Pending{f.out, f.badge} {
		if pending != nil {
			pending.Discard()
		}
	}
}
