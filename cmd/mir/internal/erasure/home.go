package erasure

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
)

// requestAtHome has the issuer's home erase its private events, and sign a request for each domain that
// has public claims. If there are several users, it sends one order for each.
func requestAtHome(cmd *cobra.Command, order client.ErasureOrder, users []string, patience time.Duration) error {
	identity, home, err := issuer.Home(cmd, true)
	if err != nil {
		return err
	}
	if err := home.BeforeWriting(); err != nil {
		return err
	}
	api, err := home.Node()
	if err != nil {
		return err
	}
	erase := func(order client.ErasureOrder) (*client.ErasureStatus, error) {
		return api.EraseEvents(cmd.Context(), identity.IssuerID, order)
	}
	if len(users) > 1 {
		return eraseUsers(cmd, home, users, patience, erase)
	}
	status, err := erase(order)
	if err != nil {
		return home.Explain(err)
	}
	return conclude(cmd, home, order, status, patience)
}

// conclude shows what an order has erased, and fails if any claims are left.
func conclude(
	cmd *cobra.Command, home *cli.Client, order client.ErasureOrder, status *client.ErasureStatus,
	patience time.Duration,
) error {
	if err := summarise(cmd, order, status); err != nil {
		return err
	}
	// The totals of the answer include the earlier domains.
	domains := append([]client.ErasureStatus{*status}, status.EarlierDomains...)
	for _, earlier := range status.EarlierDomains {
		domains[0].Erased, domains[0].Kept = domains[0].Erased-earlier.Erased, domains[0].Kept-earlier.Kept
	}
	for i := range domains {
		if len(domains) > 1 && !domains[i].Unlogged {
			cli.Note(cmd, "For %s:", cli.Printable(domains[i].Domain))
		}
		if err := follow(cmd, home, &domains[i], patience); err != nil {
			return err
		}
	}
	if cli.WantsJSON(cmd) {
		if err := cli.PrintJSON(cmd, joined(domains)); err != nil {
			return err
		}
	}
	return verdictOfAll(domains, home)
}

func foundNothing(status *client.ErasureStatus) bool {
	return status.State == client.ErasureApplied && len(status.EarlierDomains) == 0 &&
		status.ErasedPrivate+status.Erased+status.Kept == 0
}

// summarise says what has happened to the private events.
func summarise(cmd *cobra.Command, order client.ErasureOrder, status *client.ErasureStatus) error {
	if foundNothing(status) {
		warnOfNoEvents(cmd, order)
	}
	if status.Warning != "" {
		cli.Note(cmd, "warning: %s.", cli.Printable(status.Warning))
	}
	erased := amount.Count(status.ErasedPrivate, "private event")
	switch {
	case !status.Unlogged || len(status.EarlierDomains) > 0:
		if status.ErasedPrivate > 0 {
			cli.Note(cmd, "The node has erased %s.", erased)
		}
		return nil
	case cli.WantsJSON(cmd):
		return nil
	case foundNothing(status):
		return cli.Print(cmd, "Nothing was erased, and no request was logged.\n")
	}
	return cli.Print(cmd, "The node has erased %s. It found no public claims, so no request was logged.\n", erased)
}

// warnOfNoEvents follows an order that has erased nothing, which usually means that an ID was mistyped.
func warnOfNoEvents(cmd *cobra.Command, order client.ErasureOrder) {
	if len(order.Claims) > 0 {
		cli.Note(cmd, "warning: no events were found with these claim IDs. They may have been erased before.")
		return
	}
	cli.Note(cmd, "warning: no events were found for this ID. Is it written exactly as in your events, with the same "+
		"capitals? The events may also have been erased before.")
	cli.Note(cmd, "If you send events for this ID that have happened by now, the node will refuse them.")
}

// follow waits for the request of one domain to spread, if one was logged, and updates its status.
func follow(cmd *cobra.Command, home *cli.Client, status *client.ErasureStatus, patience time.Duration) error {
	if status.Unlogged {
		return nil
	}
	noteLogged(cmd, home, status.ID)
	latest, _, err := await(cmd, home, status.ID, patience)
	if err != nil {
		return err
	}
	status.ErasureProgress, status.Peers, status.MorePeers = latest.ErasureProgress, latest.Peers, latest.MorePeers
	if cli.WantsJSON(cmd) {
		return nil
	}
	return printNodes(cmd, status)
}

// joined returns the statuses of the present domain and the earlier ones in the form of the home's answer.
func joined(domains []client.ErasureStatus) client.ErasureStatus {
	all := domains[0]
	all.EarlierDomains = domains[1:]
	for _, earlier := range all.EarlierDomains {
		all.Erased, all.Kept = all.Erased+earlier.Erased, all.Kept+earlier.Kept
	}
	return all
}

// verdictOfAll fails if any domain's claims are left, and says how to erase them.
func verdictOfAll(domains []client.ErasureStatus, home *cli.Client) error {
	kept, commands := 0, []string{"Erase them with the key that signed them, which `mir issuer events stop` and " +
		"`mir issuer migrate` save. The domain must still publish it. Otherwise ask the nodes' operators."}
	for _, d := range domains {
		if d.Kept > 0 && d.Subject != "" {
			kept += d.Kept
			commands = append(commands, fmt.Sprintf("mir erasure request --key FILE --domain %s --subject %s --node %s",
				cli.Printable(d.Domain), cli.Printable(d.Subject), home.Base))
		} else if err := verdict(d.ErasureProgress); err != nil {
			return err
		}
	}
	if kept == 0 {
		return nil
	}
	return cli.Rejected(cli.WithHint("the node has no key that may erase "+amount.Count(kept, "public claim"),
		strings.Join(commands, "\n")))
}
