// Package erasure has `mir erasure`: asking all nodes to erase claims of one's own domain, and seeing
// which of them have.
package erasure

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// listedWithSubject is how many of a subject's claims a request lists.
const listedWithSubject = "4"

// NewCommand returns `mir erasure`.
func NewCommand() *cobra.Command {
	return cli.Group("erasure", "Erase claims of your domain at all nodes", newRequestCommand(), newStatusCommand())
}

func newRequestCommand() *cobra.Command {
	var order client.ErasureOrder
	var users []string
	var patience time.Duration
	cmd := &cobra.Command{
		Use:   "request (--user ID... | --user-file FILE | --subject SUBJECT | CLAIM-ID...)",
		Short: "Ask all nodes to erase people's claims, or single claims",
		Long: "Logs a signed erasure request, and shows which nodes have applied it. An erasure cannot be undone.\n\n" +
			"If your home node signs your events, it also signs the request, and the API key needs the scope\n" +
			"erase. Otherwise give --domain and --key. That key must be published, and must be the one that\n" +
			"signed the claims or continue it (see `mir key link`).\n\n" + exitCodes,
		Example: "  mir erasure request --user 4711 --user 4712\n" +
			"  mir erasure request --user-file customers.txt\n" +
			"  mir erasure request --subject SUBJECT --domain shop.example --key .mir/key.pem",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			order.Claims = args
			cli.FlagTexts(users, &order.Subject)
			users, err := usersToErase(cmd, users)
			if err != nil {
				return err
			}
			hasPerson := len(users) > 0 || order.Subject != ""
			if hasPerson == (len(args) > 0) || len(users) > 0 && order.Subject != "" {
				return errors.New("say what to erase with one of --user, --user-file, --subject and claim IDs")
			}
			if len(users) > 0 {
				order.User = users[0]
			}
			if cli.Flag(cmd, "key") == "" && cli.Flag(cmd, "domain") == "" {
				return requestAtHome(cmd, order, users, patience)
			}
			cli.DeclareKind(cmd, cli.AsksAnyNode) // a domain's key needs no issuer
			node, id, err := requestWithKey(cmd, order)
			if err != nil {
				return err
			}
			noteLogged(cmd, node, id)
			return report(cmd, node, id, patience)
		},
	}
	cmd.Flags().StringArrayVar(&users, "user", nil, "your own `ID` of a user, if the node signs your events (repeatable)")
	cmd.Flags().String(flagUserFile, "", "a `FILE` with one user's ID on each line, or - for standard input")
	cmd.Flags().StringVar(&order.Subject, "subject", "", "the subject, as mir subject prints it")
	cmd.Flags().String("key", "", "PEM file of your domain's private key, if you sign your claims yourself")
	cmd.Flags().String("domain", "", "the domain of --key")
	cmd.Flags().DurationVar(&patience, "wait", 10*time.Second, waitUsage)
	keyfile.AddPassphraseFileFlag(cmd)
	issuer.AddIssuerFlags(cmd)
	return cmd
}

// requestWithKey signs the request here, and submits it to any node.
func requestWithKey(cmd *cobra.Command, order client.ErasureOrder) (node *cli.Client, id string, _ error) {
	if order.User != "" || cli.Flag(cmd, "key") == "" || cli.Flag(cmd, "domain") == "" {
		return nil, "", cli.WithHint("--key and --domain go together, with --subject or claim IDs",
			"`mir subject` derives the subject of a user.")
	}
	if order.Subject != "" && !cli.SubjectPattern.MatchString(order.Subject) {
		return nil, "", cli.WithHint("--subject must be 64 lower-case hex digits", "`mir subject` derives it.")
	}
	domain, err := cli.DomainFlag("domain", cli.Flag(cmd, "domain"))
	if err != nil {
		return nil, "", err
	}
	key, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "key"))
	if err != nil {
		return nil, "", err
	}
	if node, err = cli.NewClient(cmd); err != nil {
		return nil, "", err
	}
	draft, err := newDraft(cmd, node, domain, order)
	if err != nil {
		return nil, "", err
	}
	request, err := draft.SignWith(key)
	if err != nil {
		return nil, "", cli.WithoutCode(err)
	}
	// A submission can also get 404 for other reasons, so first ask whether the node supports requests.
	answer, err := node.Ask(http.MethodGet, "/erasures/"+request.ID(), "", nil)
	if err != nil {
		return nil, "", err
	}
	if answer.Refuses(http.StatusNotFound) {
		return nil, "", cli.Rejected(cli.WithHint("this node does not accept erasure requests",
			"Any other node will do: name it with --"+cli.FlagNode+"."))
	}
	_, _, err = cli.Send[client.Declaration](node, http.MethodPost, "/declarations/"+string(request.Kind()),
		request.Raw())
	return node, request.ID(), err
}

// newDraft drafts a request for the node's network. For a subject it lists a few of its claims.
func newDraft(
	cmd *cobra.Command, node *cli.Client, domain string, order client.ErasureOrder,
) (draft protocol.ErasureRequestDraft, _ error) {
	about, _, err := cli.Get[client.Node](node, "/node")
	if err != nil {
		return draft, err
	}
	draft = protocol.ErasureRequestDraft{
		Domain: domain, Network: protocol.Network(about.Network), Claims: order.Claims, Subject: order.Subject,
		Issued: time.Now(),
	}
	if order.Subject == "" {
		return draft, nil
	}
	query := url.Values{"subject": {order.Subject}, "domain": {domain}, "limit": {listedWithSubject}}
	page, _, err := cli.Get[client.ClaimPage](node, "/claims?"+query.Encode())
	if err != nil {
		return draft, fmt.Errorf("looking for the subject's claims: %w", err)
	}
	for _, stored := range page.Claims {
		claim, err := protocol.ParseClaim(stored.Claim)
		if err != nil {
			return draft, cli.WrongAnswer("%q is not a claim: %w", stored.ClaimID, err)
		}
		draft.Claims = append(draft.Claims, claim.ID())
	}
	if len(draft.Claims) == 0 {
		cli.Note(cmd, "warning: this node has no claim of %s about the subject. Check the subject.", domain)
	}
	return draft, nil
}

func noteLogged(cmd *cobra.Command, node *cli.Client, id string) {
	cli.Note(cmd, "The request is logged. To check on it later, run: %s",
		node.Suggested("mir erasure status "+cli.Printable(id)))
}
