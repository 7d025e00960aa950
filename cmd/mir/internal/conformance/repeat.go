package conformance

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/vectors"
)

// notRepeated are the flags that do not affect a case's result: which cases run, and how they are
// reported. The seed is that of the run, which may be random.
var notRepeated = []string{"only", "skip", "seed", "expected-failures", "format", "out", "badge", "json", "verbose",
	"parallel", "split", "timeout", "wait", "target-name"}

// repeatedFlags returns the flags that a run of a single case needs too, quoted for a shell.
func repeatedFlags(cmd *cobra.Command) string {
	var line strings.Builder
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains(notRepeated, f.Name) {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			line.WriteString(" --" + f.Name)
			if f.Value.Type() != "bool" {
				line.WriteString(" " + cli.ShellQuote(value))
			} else if value != "true" {
				line.WriteString("=" + value)
			}
		}
	})
	return line.String()
}

// again returns the command that repeats one case, up to the case's ID after --only. It is "" if
// the target has a name of its own: its command line may contain secrets.
func (r *conformanceRun) again() string {
	if r.targetName != "" {
		return ""
	}
	line := "mir conformance" + r.flags
	if r.static || r.seed != vectors.DefaultSeed {
		line += " --seed " + cli.ShellQuote(cmp.Or(r.shownSeed(), "SEED"))
	}
	return line
}

// shownSeed returns the seed for a report. It is "" for a secret one with --static, because reports
// are passed on, and that seed gives the private keys of names that stay published.
func (r *conformanceRun) shownSeed() string {
	if r.static && r.seed != vectors.DefaultSeed {
		return ""
	}
	return r.seed
}

// partialTarget is a target that takes only some cases of its kinds.
type partialTarget interface {
	takes(c *cases.Case) bool
}

// fits reports whether the case fits this kind of target.
func fits(target conformanceTarget, c *cases.Case) bool {
	partly, ok := target.(partialTarget)
	return slices.Contains(target.kinds(), c.Kind) && (!ok || partly.takes(c))
}

// selection describes which of the target's cases run.
func (r *conformanceRun) selection(p *conformancePlan) conformance.Selection {
	return conformance.Selection{
		Only: r.only, Skip: r.skip, Profile: cases.Profile(r.profile), Chosen: len(p.chosen), All: p.forTarget,
	}
}
