package assertion

import (
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

// filter has the flags of `mir lookup` that select issuers, by their names in the API.
type filter map[string]string

var filterNames = []string{"domain", "issuer"}

func addFilterFlags(cmd *cobra.Command) {
	cmd.Flags().String("domain", "", "show only what the issuers with exactly this verified domain assert")
	cmd.Flags().String("issuer", "", "show only what the issuer with this ID asserts")
}

// filterOf returns the filter that the flags give. An empty value is kept for the node to refuse, so
// that an unset variable in a script does not select everybody.
func filterOf(cmd *cobra.Command) filter {
	f := filter{}
	for _, name := range filterNames {
		if flag := cmd.Flags().Lookup(name); flag != nil && flag.Changed {
			f[name] = flag.Value.String()
		}
	}
	return f
}

// query returns the filter as further parameters of a query.
func (f filter) query() string {
	var b strings.Builder
	for _, name := range filterNames {
		if value, set := f[name]; set {
			b.WriteString("&" + name + "=" + url.QueryEscape(value))
		}
	}
	return b.String()
}

// batch returns the body of a look-up of several files.
func (f filter) batch(hashes []string) map[string]any {
	body := map[string]any{"hashes": hashes}
	for name, value := range f {
		body[name] = value
	}
	return body
}

// describe says that the answer is filtered, and reports whether the answer has nothing else to show.
// The usual headline would claim that nobody has said anything.
func (f filter) describe(page *cli.Page, l *lookup) (nothing bool) {
	if len(f) == 0 {
		return false
	}
	who := strings.TrimSpace(f["issuer"] + " " + f["domain"])
	if len(f) > 1 {
		who = f["issuer"] + " at " + f["domain"]
	}
	who = cli.Printable(who)
	if len(l.Assertions) == 0 && len(l.similar.Matches) == 0 {
		page.Text("\nThis node has no assertion by " + who + " about this file. That is not evidence of anything.")
		return true
	}
	page.Text("Only the assertions by " + who + " are shown.")
	return false
}
