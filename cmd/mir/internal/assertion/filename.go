package assertion

import (
	"sync"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/filename"
)

// This file decides when a file's name is sent. No command publishes one.

// flagNoName keeps a file's name from the home too.
const flagNoName = "no-filename"

const noNameHelp = "do not send the file's name to your home, where your team and its operator can see it"

// policyOf returns a function that asks a home once what it keeps. A home of an earlier release would
// publish the names of files.
func policyOf(home *cli.Client) func() (client.Policy, error) {
	return sync.OnceValues(func() (client.Policy, error) {
		about, _, err := cli.Get[client.Node](home, "/node")
		if err != nil {
			return client.Policy{}, err
		}
		return about.Policy, nil
	})
}

// protectName removes a title that only repeats the file's name. It also removes the name, unless the
// user allows it and the home will keep it private. A dry run's request could be sent to any home.
func (signer *assertionSigner) protectName(m *metadataPart) error {
	name := m.OriginalFilename
	m.OriginalFilename = ""
	if filename.Repeats(m.DisplayName, name) {
		m.DisplayName = ""
	}
	if name == "" || signer.flags.withoutName || signer.flags.dryRun {
		return nil
	}
	policy, err := signer.policy()
	if policy.PrivateFileNames {
		m.OriginalFilename = name
	}
	return err
}

// fileNameOf returns the private name of an assertion's file, or else a name that is public.
func fileNameOf(a *client.Assertion, private string) string {
	if private != "" || a.Metadata == nil {
		return private
	}
	return a.Metadata.OriginalFilename
}

// checkKeepsNames returns an error unless a home keeps file names private.
func checkKeepsNames(home *cli.Client) error {
	policy, err := policyOf(home)()
	if err != nil || policy.PrivateFileNames {
		return err
	}
	return cli.Rejected(cli.WithHint("your home runs an earlier release, which would publish the file's name",
		"Ask its operator to upgrade it, or keep the name in the assertion's note with --note."))
}
