package issuer

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

const adminIssuers = "/admin/issuers"

// NewAdminIssuerCommand returns `mir admin issuer`.
func NewAdminIssuerCommand() *cobra.Command {
	return cli.Group("issuer", "Create and manage a node's issuers, and their API keys",
		newAdminNewCommand(), newAdminListCommand(), newAdminShowCommand(), newAdminStatusCommand(),
		newAdminPlanCommand(), newAdminRecheckCommand(),
		cli.Group("api-key", "Create and revoke an issuer's API keys",
			newAPIKeyNewCommand(&cobra.Command{
				Use:   "new ISSUER-ID --label TEXT",
				Short: "Create an API key for an issuer, for example after it has lost its own",
				Args:  cobra.ExactArgs(1),
			}, asOperator, cli.AddOperatorFlag, "lookup, write, manage"),
			newAPIKeyRevokeCommand(&cobra.Command{
				Use:   "revoke ISSUER-ID KEY-ID",
				Short: "Revoke an API key of an issuer",
				Args:  cobra.ExactArgs(2),
			}, asOperator, cli.AddOperatorFlag)))
}

// asOperator is a connection to the operator's listener, about the issuer in the first argument.
func asOperator(cmd *cobra.Command, args []string) (node *cli.Client, path string, rest []string, err error) {
	id, err := cli.IssuerArgument(args[0])
	if err != nil {
		return nil, "", nil, err
	}
	node, err = cli.NewOperatorClient(cmd)
	return node, adminIssuers + "/" + id, args[1:], err
}

// forOperator replaces the issuer's commands in the hint of a refusal by the operator's, if the path
// is one of the operator listener.
func forOperator(path string, err error) error {
	id, ok := strings.CutPrefix(path, adminIssuers+"/")
	refused, isFault := errors.AsType[*cli.Fault](err)
	if ok && isFault {
		refused.Hint = strings.NewReplacer(
			"mir issuer api-key list", "mir admin issuer show "+id,
			"mir issuer api-key new", "mir admin issuer api-key new "+id,
			"mir issuer api-key revoke", "mir admin issuer api-key revoke "+id).Replace(refused.Hint)
	}
	return err
}

func newAdminNewCommand() *cobra.Command {
	var name, out string
	cmd := &cobra.Command{
		Use:   "new NAME",
		Short: "Create an issuer, and its first API key",
		Long: "Creates an issuer on the node, and an API key with the scopes lookup, write and manage. The key is\n" +
			"shown only once, and is not stored. Give the ID and the key to the organisation over a secure channel.\n" +
			"The organisation then uses `mir issuer new` to create its own signing key, which you never see. A shop\n" +
			"that sends events uses `mir issuer events setup` instead.",
		Example: "  mir admin issuer new \"Example News\"\n  mir admin issuer new \"Example News\" --api-key-file " +
			"api-key.txt",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := issuerName(cmd, name, args)
			if err != nil {
				return err
			}
			if err := checkFree(out); err != nil {
				return err
			}
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			made, raw, err := cli.Send[client.HostedAnswer](operator, http.MethodPost, adminIssuers,
				map[string]string{"name": name})
			if cli.AnswerLost(err) {
				cli.FaultOf(err).Hint = "The node may have created the issuer, and repeating this command would " +
					"create a second issuer. If `mir admin issuer list` shows it, give it an API key instead: " +
					"mir admin issuer api-key new ISSUER-ID --label first"
			}
			if err != nil {
				return err
			}
			id, err := cli.IssuerArgument(made.Issuer.ID)
			if err != nil {
				return cli.WrongAnswer("%w", err)
			}
			if err := saveKey(cmd, made.APIKey, out); err != nil {
				return err
			}
			switch {
			case cli.WantsJSON(cmd) && out != "":
				return cli.PrintJSON(cmd, map[string]string{"issuerId": id, "apiKeyFile": out})
			case cli.WantsJSON(cmd):
				return cli.PrintRaw(cmd, raw)
			}
			err = cli.Print(cmd, "issuer   %s\nAPI key  %s\n", id, shownKey(made.APIKey, out))
			cli.Note(cmd,
				"The API key is not shown again. The organisation continues with: mir issuer new --issuer %s --%s "+
					"FILE --%s URL", id, cli.FlagAPIKeyFile, cli.FlagNode)
			cli.Note(cmd, "A shop continues with: mir issuer events setup DOMAIN --%s FILE --%s URL",
				cli.FlagAPIKeyFile, cli.FlagNode)
			return err
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "the organisation's name, instead of NAME")
	cmd.Flags().StringVar(&out, cli.FlagAPIKeyFile, "", outUsage)
	cli.MarkOtherMeaning(cmd, cli.FlagAPIKeyFile)
	cli.AddOperatorFlag(cmd)
	return cmd
}

// issuerName returns the public name of a new issuer: the argument, or --name.
func issuerName(cmd *cobra.Command, flag string, args []string) (string, error) {
	named := cmd.Flags().Changed("name")
	switch {
	case len(args) > 1:
		return "", cli.WithHint("the name must be one argument, but you gave "+strconv.Itoa(len(args)),
			"Put it in quotes: mir admin issuer new "+cli.ShellQuote(strings.Join(args, " ")))
	case named && len(args) == 1:
		return "", errors.New("the name is given twice: as an argument, and with --name")
	case !named && len(args) == 0:
		return "", cli.WithHint("which name? Everybody will see it", "mir admin issuer new \"Example News\"")
	case named:
		return flag, nil
	}
	return args[0], cli.RefuseSecret("the name", args[0])
}

func newAdminListCommand() *cobra.Command {
	var limit int
	var after string
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the issuers whose home is the node",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			query := url.Values{}
			if after != "" {
				query.Set("after", after)
			}
			if limit != 0 {
				query.Set("limit", strconv.Itoa(limit))
			}
			return cli.Show(operator, http.MethodGet, adminIssuers+"?"+query.Encode(), nil,
				func(page *client.HostedIssuerPage) error { return printIssuers(cmd, page) })
		},
	}
	cmd.Flags().IntVar(&limit, "limit", 0, "issuers per page (default: the node's page size)")
	cmd.Flags().StringVar(&after, "after", "", "continue after this issuer")
	cli.AddOperatorFlag(cmd)
	return cmd
}

func printIssuers(cmd *cobra.Command, page *client.HostedIssuerPage) error {
	var rows [][]string
	for _, i := range page.Issuers {
		rows = append(rows, []string{i.ID, hostedStatus(&i), i.Plan, i.Name})
	}
	err := cli.PrintTable(cmd, "ISSUER\tSTATUS\tPLAN\tNAME", rows)
	more := "."
	if page.NextAfter != "" {
		more = ", and there are more: --after " + cli.ShellQuote(page.NextAfter)
	}
	cli.Note(cmd, "%s%s", amount.Count(len(rows), "issuer"), more)
	return err
}

// hostedStatus describes the status and how it was earned.
func hostedStatus(i *client.HostedIssuer) string {
	switch i.VerifiedBy {
	case "":
		return string(i.Status)
	case "domain":
		return string(i.Status) + ", owns " + i.Domain
	}
	return string(i.Status) + ", by " + i.VerifiedBy
}

// adminCommand completes a command that changes or shows one issuer. ask returns the request, whose
// path is below that of the issuer.
func adminCommand(
	cmd *cobra.Command, ask func(args []string) (method, path string, body any, err error),
) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		operator, path, rest, err := asOperator(cmd, args)
		if err != nil {
			return err
		}
		method, below, body, err := ask(rest)
		if err != nil {
			return err
		}
		return cli.Show(operator, method, path+below, body,
			func(answer *client.HostedAnswer) error {
				err := printIssuer(cmd, &answer.Issuer)
				if answer.Usage != nil {
					err = errors.Join(err, cli.Print(cmd, "\n"), printCounts(cmd, answer.Usage))
				}
				if answer.Warning != "" {
					cli.Note(cmd, "warning: %s", cli.Printable(answer.Warning))
				}
				return err
			})
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

func printIssuer(cmd *cobra.Command, i *client.HostedIssuer) error {
	page := cli.NewPage(cmd.OutOrStdout())
	page.Cells = 17
	page.Line(cli.Span{Text: i.Name, Painted: page.Bold})
	for _, fact := range [][2]string{
		{"issuer", i.ID}, {"status", hostedStatus(i)}, {"reason", i.Reason},
		{"organisation", i.Organisation}, {"created by", i.CreatedBy}, {"plan", shownPlan(i)},
		{"created", cli.FormatTime(i.Created)}, {"domain checked", cli.FormatTime(i.DomainChecked)},
		{"no answer since", cli.FormatTime(i.SilentSince)}, {"next check", cli.FormatTime(i.NextCheck)},
		{"disputed", cli.FormatTime(i.Disputed)},
	} {
		page.Add(fact[0], fact[1])
	}
	page.Line()
	return errors.Join(page.Print(), printAPIKeys(cmd, i.APIKeys), cli.Print(cmd, "\n"), printKeys(cmd, i.Keys, false))
}

func newAdminShowCommand() *cobra.Command {
	return adminCommand(&cobra.Command{
		Use:   "show ISSUER-ID",
		Short: "Show an issuer's status, plan, domain, keys, API keys and usage",
		Args:  cobra.ExactArgs(1),
	}, func([]string) (string, string, any, error) { return http.MethodGet, "", nil, nil })
}

func newAdminStatusCommand() *cobra.Command {
	var reason string
	cmd := adminCommand(&cobra.Command{
		Use:   "status ISSUER-ID STATUS [--reason TEXT]",
		Short: "Restrict, suspend or reinstate an issuer",
		Long: "RESTRICTED  under review: it may only deny files, and revoke assertions\n" +
			"SUSPENDED   it may only revoke\n" +
			"VERIFIED    reinstates an issuer that was verified before; no other can be made VERIFIED by hand\n" +
			"UNVERIFIED  reinstates an issuer, and removes its verification\n\n" +
			"Earlier assertions stay unchanged. The status is public. The reason stays on this node, and is shown\n" +
			"to the issuer when one of its requests is refused.",
		Example: "  mir admin issuer status issuer_0f5c… SUSPENDED --reason \"key stolen, says its owner\"",
		Args:    cobra.ExactArgs(2),
	}, func(args []string) (string, string, any, error) {
		status := strings.ToUpper(args[0])
		known := cli.Words([]protocol.IssuerStatus{protocol.IssuerVerified, protocol.IssuerUnverified,
			protocol.IssuerRestricted, protocol.IssuerSuspended})
		if !slices.Contains(known, status) {
			return "", "", nil, cli.WithHint(fmt.Sprintf("%q is not a status", args[0]),
				cli.Suggest(status, known, "It is "+strings.Join(known, ", ")+"."))
		}
		return http.MethodPost, "/status", map[string]string{"status": status, "reason": reason}, nil
	})
	cmd.Flags().StringVar(&reason, "reason", "", "why, up to 500 characters")
	return cmd
}

// shownPlan is the plan to show; "" for none.
func shownPlan(i *client.HostedIssuer) string {
	if i.Plan == "" {
		return ""
	}
	return planText(i.Plan, i.PlanUntil)
}

func newAdminPlanCommand() *cobra.Command {
	var until string
	cmd := adminCommand(&cobra.Command{
		Use:   "plan ISSUER-ID PLAN",
		Short: "Set an issuer's plan, if the node requires one; \"none\" removes it",
		Long: "If the plan is named after a tier in the setting issuers.tiers, it has that tier's limits. All\n" +
			"issuers of an organisation share one plan.",
		Example: "  mir admin issuer plan issuer_0f5c… press --until 2027-12-31",
		Args:    cobra.ExactArgs(2),
	}, func(args []string) (string, string, any, error) {
		order := struct {
			Plan  string    `json:"plan"`
			Until time.Time `json:"until,omitzero"`
		}{Plan: args[0]}
		if args[0] == "none" {
			order.Plan = ""
		}
		err := cli.ParseEnd(&order.Until, "until", until)
		return http.MethodPost, "/plan", order, err
	})
	cmd.Flags().StringVar(&until, "until", "", "when it ends, as a time or its last day (default: never)")
	return cmd
}

func newAdminRecheckCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "recheck ISSUER-ID",
		Short: "Check now whether the issuer's domain still has its token",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			operator, path, _, err := asOperator(cmd, args)
			if err != nil {
				return err
			}
			err = cli.Show(operator, http.MethodPost, path+"/domain/recheck", nil,
				func(found *client.DomainCheck) error { return printCheck(cmd, found) })
			refused, ok := errors.AsType[*cli.Fault](err)
			if ok && strings.Contains(refused.Message, "no verified domain") {
				refused.Hint = "The issuer can verify a domain with: mir issuer verify-domain DOMAIN"
			}
			return err
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}
