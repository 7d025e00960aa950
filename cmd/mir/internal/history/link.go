package history

import (
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/amount"
	"mirnode/internal/format/reply"
	"mirnode/protocol"
)

// NewLinkCommand returns `mir link`.
func NewLinkCommand() *cobra.Command {
	invite := aboutPerson(&cobra.Command{
		Use:   "invite",
		Short: "Create a code with which a user can link their subject to their account",
		Long: "Prints a code. Show it only to that user, because anybody who has the code can see who asks\n" +
			"about the subject. If the subject is already linked, the command renews your signature for a year,\n" +
			"and prints an address at which the user can replace the link.",
		Example: "  mir link invite --user 4711\n" +
			"  mir link invite --subject SUBJECT --domain shop.example --key .mir/key.pem",
	}, invite)
	invite.Flags().String("key", "", "PEM file of your domain's private key, if you sign your claims yourself")
	invite.Flags().String("domain", "", "the domain of --key")
	invite.Flags().String("return-url", "", "the page on your verified domain to which the user returns afterwards")
	keyfile.AddPassphraseFileFlag(invite)
	return cli.Group("link", "Let your users see who asks about them, and share their history", invite,
		issuer.AtHomeOfKey(&cobra.Command{Use: "list", Short: "List the subjects that your users have linked"}, list),
		aboutPerson(&cobra.Command{Use: "status", Short: "Show whether a user has linked their subject"}, status),
		aboutPerson(&cobra.Command{Use: "end", Short: "Unlink a user's subject from their account"}, end))
}

func invite(cmd *cobra.Command, home *cli.Client, p client.Person) (err error) {
	if cli.Flag(cmd, "key")+cli.Flag(cmd, "domain") != "" {
		if p, err = signed(cmd, home, p); err != nil {
			return err
		}
	}
	p.ReturnURL = cli.Flag(cmd, "return-url")
	return cli.Show(home, http.MethodPost, "/links", p, func(s *client.LinkStatus) error {
		if s.Linked {
			if s.URL != "" {
				cli.Note(cmd, "To replace this link, the user opens %s before %s.",
					cli.Printable(s.URL), cli.FormatDate(s.Expires))
			}
			return printStatus(cmd, s)
		}
		if s.Warning != "" {
			cli.Note(cmd, "warning: %s", cli.Printable(s.Warning))
		}
		cli.Note(cmd, "The user opens %s, or enters this code at their own node. It works until %s:",
			cli.Printable(s.URL), cli.FormatDate(s.Expires))
		return cli.Print(cmd, "%s\n", s.Code)
	})
}

// signed returns the person as a link that the domain's own key signed.
func signed(cmd *cobra.Command, home *cli.Client, p client.Person) (client.Person, error) {
	if p.Subject == "" || cli.Flag(cmd, "key") == "" || cli.Flag(cmd, "domain") == "" {
		return p, cli.WithHint("--key, --domain and --subject go together",
			"`mir subject` derives the subject of a user.")
	}
	domain, err := cli.DomainFlag("domain", cli.Flag(cmd, "domain"))
	if err != nil {
		return p, err
	}
	key, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "key"))
	if err != nil {
		return p, err
	}
	node, _, err := cli.Get[client.Node](home, "/node")
	if err != nil {
		return p, err
	}
	if node.Domain == nil {
		return p, errors.New("the node has no domain, and so no issuers")
	}
	now := time.Now()
	link, err := protocol.LinkDraft{
		Domain: domain, Subject: p.Subject, Node: *node.Domain, Network: protocol.Network(node.Network), Issued: now,
		Expires: now.Add(protocol.MaxLinkLife),
	}.SignWith(key)
	if err != nil {
		return p, cli.WithoutCode(err)
	}
	return client.Person{Link: string(link.Raw())}, nil
}

// list prints every page as it arrives, so that a long list takes little memory.
func list(cmd *cobra.Command, home *cli.Client, _ []string) error {
	found := 0
	used := reply.Cursors{}
	for cursor := new(""); cursor != nil; {
		page, raw, err := cli.Get[client.PartnerLinks](home, "/partners/links?limit=200&cursor="+url.QueryEscape(*cursor))
		if err != nil {
			return err
		}
		if page.NextCursor != nil {
			if err := used.Advance(*cursor, *page.NextCursor); err != nil {
				return cli.WrongAnswer("%w", err)
			}
		}
		if err := printLinks(cmd, page.Links, raw); err != nil {
			return err
		}
		found += len(page.Links)
		cursor = page.NextCursor
	}
	cli.Note(cmd, "You have %s.", amount.Count(found, "link"))
	return nil
}

func printLinks(cmd *cobra.Command, links []client.LinkStatus, raw []byte) error {
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	for _, link := range links {
		renewal := "renew by " + cli.FormatDate(link.RenewBy)
		if link.RenewedByHome {
			renewal = "renewed by the node"
		}
		err := cli.Print(cmd, "subject %s  reference %s  %s\n",
			cli.Printable(link.Subject), cli.Printable(link.Reference), renewal)
		if err != nil {
			return err
		}
	}
	return nil
}

func statusPath(p client.Person) string {
	return "/links/status?" + url.Values{"subject": {p.Subject}, "userExternalId": {p.User}}.Encode()
}

func status(cmd *cobra.Command, home *cli.Client, p client.Person) error {
	return cli.Show(home, http.MethodGet, statusPath(p), nil, func(s *client.LinkStatus) error { return printStatus(cmd, s) })
}

func printStatus(cmd *cobra.Command, s *client.LinkStatus) error {
	if !s.Linked {
		return cli.Print(cmd, "not linked\n")
	}
	if s.Warning != "" {
		return cli.Print(cmd, "linked, but not active\n%s\n", cli.Printable(s.Warning))
	}
	if s.RenewedByHome {
		return cli.Print(cmd, "linked; the node renews your signature\n")
	}
	return cli.Print(cmd, "linked; invite again by %s to renew your signature\n", cli.FormatDate(s.RenewBy))
}

func end(cmd *cobra.Command, home *cli.Client, p client.Person) error {
	s, _, err := cli.Get[client.LinkStatus](home, statusPath(p))
	if err != nil {
		return err
	}
	if !s.Linked {
		return cli.Rejected(cli.WithHint("the subject is not linked",
			"A code that is still open ends when you make another."))
	}
	return cli.Show(home, http.MethodDelete, "/links/"+url.PathEscape(s.ID), nil,
		func(*client.Ended) error { return cli.Print(cmd, "ended\n") })
}
