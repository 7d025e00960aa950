package feed

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// pollEvery is the pause between requests once all of an issuer's alerts are shown.
const pollEvery = 3 * time.Second

// follow prints an issuer's public alerts as any node reports them. It sends no API key.
func follow(cmd *cobra.Command, argument string, q client.FeedQuery, count uint) error {
	issuer, err := cli.IssuerArgument(argument)
	if err != nil {
		return err
	}
	node, err := cli.NewReader(cmd)
	if err != nil {
		return err
	}
	// The alerts of a mistyped ID would never come, so the issuer must be known.
	record, _, err := cli.Get[client.IssuerRecord](node, "/issuers/"+issuer)
	if err != nil {
		return err
	}
	node = node.Pinned()
	if record.Issuer.Home == node.Base.Hostname() {
		cli.Note(cmd, "This node is the issuer's home. To be alerted to what the home itself does, name another node "+
			"with --node.")
	}
	for cursor, answered := cmp.Or(q.Cursor, "now"), false; ; answered = true {
		page, _, err := cli.Get[client.FeedPage](node, "/issuers/"+issuer+"/alerts?cursor="+url.QueryEscape(cursor))
		if err != nil {
			if refusal := cli.FaultOf(err).Refusal; !answered || refusal != nil && client.Final(refusal) {
				return err
			}
			cause, _, _ := strings.Cut(err.Error(), "\n") // without the hint
			cli.Note(cmd, "%s: trying again", cause)
			page = &client.FeedPage{Cursor: cursor}
		}
		for i := range page.Events {
			event := &page.Events[i]
			if len(q.Types) > 0 && event.Type != client.FeedGap && !slices.Contains(q.Types, event.Type) {
				continue
			}
			if err := printEvent(cmd, event); err != nil || count == 1 {
				return err
			}
			count -= min(count, 1)
		}
		if cursor = page.Cursor; !page.More && !cli.Sleep(cmd.Context(), pollEvery) {
			return nil
		}
	}
}
