package assertion

import (
	"os"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/labels"
	"mirnode/internal/reading/words"
)

// This file has what a reader can still learn about a file of which nothing is on record.
// api/pages/js/miss.js says the same in a browser.

// labels returns what a file claims about its own origin.
func (a *artifact) labels(cmd *cobra.Command) labels.Labels {
	path := a.scan(cmd).Path()
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return labels.Labels{}
	}
	var found labels.Labels
	file, err := os.Open(path)
	if err == nil {
		defer file.Close() //nolint:errcheck // nothing was written
		found, err = labels.Read(file, info.Size())
	}
	if err != nil {
		cli.Note(cmd, "warning: the labels of %s cannot be read: %v.", a.path, err)
	}
	return found
}

// describeLabels writes the file's own labels with a place to check them.
func describeLabels(page *cli.Page, found labels.Labels) {
	say := func(key string, values ...any) { page.Sentence(cli.Trusted(words.Text(key, values...))) }
	if found.Source != "" {
		say("js.label." + found.Source)
	}
	switch {
	case found.Credentials == "ai" && found.Source == "":
		say("js.label.credentials.ai")
	case found.Credentials != "":
		say("js.label.credentials")
	case found.Source != "":
		say("js.label.verify", "https://getpmd.iptc.org")
	}
	if found.Credentials != "" {
		say("js.label.credentials.verify", "https://contentcredentials.org/verify")
	}
}
