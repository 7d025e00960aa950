package node

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/dnswait"
	"mirnode/internal/base/ownaddress"
	"mirnode/internal/base/pemfile"
	"mirnode/node"
	"mirnode/protocol"
)

// packagedExamples is where the Debian package installs the files of package configs.
const packagedExamples = "/usr/share/mirnode"

// step is one on the way to a live node.
type step struct {
	What string `json:"what"`
	Done bool   `json:"done"`
	How  string `json:"how,omitzero"` // of one that is not done
}

func documentOf(key ed25519.PublicKey) []byte {
	created := time.Now().UTC().Truncate(24 * time.Hour)
	return protocol.KeyDocument{Keys: []protocol.DomainKey{{Public: key, Fingerprint: protocol.Fingerprint(key),
		Created: created}}}.JSON()
}

// probeDomain does not exist, and every resolver can say so (RFC 6761).
const probeDomain = "mir-node.invalid"

// lookUpKeys returns what the node's domain publishes. A key that was created just now cannot be there
// yet, and the resolver would remember that (RFC 2308). For such a key it only tests the resolver.
func lookUpKeys(ctx context.Context, c *node.Config, newKey bool) *discovery.Report {
	if newKey {
		probe := *c
		probe.Domain = probeDomain
		if found, err := probe.LookUpOwn(ctx); err == nil && found.DNS.Status != discovery.StatusUnreachable {
			return &discovery.Report{}
		}
	}
	found, err := c.LookUpOwn(ctx)
	if err != nil {
		return &discovery.Report{DNS: discovery.ChannelReport{Status: discovery.StatusUnreachable, Detail: err.Error()}}
	}
	return found
}

// whenToExpect says when the node will see a record that DNS lacks so far.
func whenToExpect(dns *discovery.ChannelReport) string {
	if dns.Status == "" || dns.Status == discovery.StatusUnreachable {
		return "do so before you check again, because a resolver can remember that the record was missing"
	}
	return dnswait.Advice(dns.TTL)
}

// describeDocument says why the node's key was not found in its domain's key document.
func describeDocument(document *discovery.ChannelReport) string {
	if document.Status == "" {
		return "it has not been checked yet"
	}
	return cmp.Or(document.Detail, "it lacks the key")
}

// noteClosedLog says ahead of the steps why the node's log takes no entries. Otherwise, a node whose disk is not
// mounted would seem to need only its new key published.
func noteClosedLog(cmd *cobra.Command, status *client.Status) {
	for _, check := range status.Checks {
		if check.Name == "log" && !check.OK {
			cli.Note(cmd, "warning: %s", cli.Printable(check.Detail))
		}
	}
}

func stepsOf(cmd *cobra.Command, file string, c *node.Config, key ed25519.PublicKey, newKey bool) []step {
	faults := checkAsOwner("", file, c)
	operator, status, _, silent := askStatus(cmd)
	otherNode := ""
	if silent == nil && status.Node.Domain != nil && *status.Node.Domain != c.Domain {
		otherNode = *status.Node.Domain
	}
	isRunning := silent == nil && otherNode == ""
	if isRunning {
		noteClosedLog(cmd, status)
		if outcome := retryCertificate(operator, status); outcome != "" {
			cli.Note(cmd, "%s", cli.Printable(outcome))
		}
	}
	found := lookUpKeys(cmd.Context(), c, newKey)
	has := func(channel discovery.ChannelReport) bool {
		return slices.ContainsFunc(channel.Keys, func(k protocol.DomainKey) bool { return key.Equal(k.Public) })
	}
	start, reach := "systemctl enable --now mirnode",
		"Point the domain's A or AAAA record at this server, and open port 443."
	if file == "" {
		start = "mir node"
	} else if file != cli.ServerConfig {
		start = "mir node --config " + cli.ShellQuote(file)
	}
	if isRunning {
		start = "The node is not accepting claims. Before you continue, find out why: mir status"
	}
	if c.TLS.ACME != "" {
		reach += "\nThe running node then gets its certificate. If that fails, `mir status` says why."
	} else if c.TLS.Cert == "" {
		examples := "the repository's configs folder"
		if cli.Exists(packagedExamples) {
			examples = packagedExamples
		}
		reach += "\nConfigure the proxy to forward requests to " + c.Listen + ": see Caddyfile and nginx.conf in " +
			examples + "."
	}
	if found.WellKnown.Status == discovery.StatusUnreachable {
		reach += "\n" + ownaddress.Advice
	}
	if len(found.WellKnown.Keys) > 0 {
		reach = "Keep the keys that it already lists: `mir key publish --merge FILE --write` adds a key."
	}
	if otherNode != "" {
		start = "The running node is " + otherNode + ". If that name was a mistake, follow the steps at " +
			"/manual/guides/runbooks#a-mistyped-name\nOtherwise, give each node its own settings and folders."
		reach = "This step has to wait until the right node is running."
	}
	return []step{
		{"the node can read and write its files", faults == nil, fmt.Sprint(faults)},
		{"the resolver answers", found.DNS.Status != discovery.StatusUnreachable,
			found.DNS.Detail + "\nCheck that it is running (apt-get install unbound), and that outgoing port 53 is open " +
				"for UDP and TCP.\nOtherwise correct discovery.resolvers in " + cmp.Or(file, "MIR_RESOLVERS")},
		{"DNS has its key", has(found.DNS),
			"Add this record at your DNS provider;\n" + whenToExpect(&found.DNS) + ":\n" +
				discovery.TXTRecord(c.Domain, protocol.KeyRecord(key))},
		{"the node is running", isRunning && status.Ready, start},
		{"https://" + c.Domain + "/.well-known/mir.json has its key", has(found.WellKnown),
			fmt.Sprintf("Now: %s\n%s\nThe node serves %s there, which needs this key:\n%s",
				describeDocument(&found.WellKnown), reach,
				cmp.Or(strings.Join(c.Publish[c.Domain], ", "), "the file in the publish setting"), documentOf(key))},
	}
}

// adviceOnAccounts says how a live node gets its first editor.
func adviceOnAccounts(c *node.Config) string {
	if c.Accounts.URL == "" {
		return "Accounts are off, so nobody can sign files in a browser. To turn them on, run: mir setup --accounts"
	}
	advice := "To invite somebody to sign files, run: mir admin account invite EMAIL"
	if c.Accounts.SMTP+c.Accounts.MailDir == "" {
		advice += "\nThe node has no mail server, so it sends no security alerts, and people log in only with passkeys."
	}
	return advice
}

// printSteps checks them live, and reports whether any is not done.
func printSteps(cmd *cobra.Command, file string, c *node.Config, newKey bool) (missing bool, _ error) {
	key, err := pemfile.ReadPublicKey(c.Expect().KeyPath)
	if err != nil {
		return false, err
	}
	steps, page := stepsOf(cmd, file, c, key, newKey), cli.NewPage(cmd.OutOrStdout())
	page.Text(fmt.Sprintf("The node of %s has its settings in %s, and its key in %s.\n", c.Domain,
		cmp.Or(file, "MIR_* variables"), c.Expect().KeyPath))
	if file != "" && file != cli.ServerConfig {
		absolute, err := filepath.Abs(file) // the variable has to work in any folder
		if err != nil {
			return false, err
		}
		page.Text(fmt.Sprintf("For mir status, backup and admin: export %s=%s\n", cli.EnvConfig,
			cli.ShellQuote(absolute)))
	}
	for i, s := range steps {
		if s.Done {
			steps[i].How = ""
			page.Text(fmt.Sprintf("%d. %s %s", i+1, page.Green("done:"), s.What))
			continue
		}
		missing = true
		page.Text(fmt.Sprintf("%d. %s %s", i+1, page.Yellow("not yet:"), s.What))
		for line := range strings.SplitSeq(strings.TrimSpace(page.Suggested(s.How)), "\n") {
			page.Text("     " + cli.Printable(line))
		}
	}
	var publication *client.Publication
	if missing {
		page.Text("\nThen run this command again.")
	} else {
		publication = awaitPublication(cmd)
		page.Text("\n" + page.Suggested(setupVerdict(publication)))
		page.Text(page.Suggested(adviceOnAccounts(c)))
	}
	for _, warning := range c.Warnings() {
		cli.Note(cmd, "warning: %s", warning)
	}
	if cli.WantsJSON(cmd) {
		return missing, cli.PrintJSON(cmd, map[string]any{
			"config": file, "live": !missing, "steps": steps, "publication": publication,
		})
	}
	return missing, page.Print()
}
