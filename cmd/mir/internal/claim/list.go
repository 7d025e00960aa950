package claim

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// listFilters are the flags of `mir claim list` that become query parameters of the same name.
var listFilters = []struct {
	name, usage string
	check       func(flag, value string) (string, error) // converts the value for the node; nil: unchanged
}{
	{"subject", "claims about this subject", subjectFilter},
	{"domain", "claims of this domain", cli.DomainFlag},
	{"type", "claims of this type", nil},
	{"after", "claims later than a time like 2026-02-16T15:30:00Z, or from a day like 2026-02-16 on", cli.TimeFilter},
	{"before", "claims with an earlier timestamp", cli.TimeFilter},
}

func newClaimListCommand() *cobra.Command {
	list := cli.List{Noun: "claim", Header: "TIMESTAMP\tTYPE\tDOMAIN\tSUBJECT\tCLAIM\tKEY"}
	cmd := &cobra.Command{
		Use:   "list (--subject HEX | --domain DOMAIN)",
		Short: "List a node's claims about a subject or of a domain",
		Long: "Lists claims as a table, newest first. With --json, it prints each page of the node's answer on\n" +
			"a line. The command does not verify the claims, so use `mir claim get --verify` to check one.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			query, err := listQuery(cmd)
			if err != nil {
				return err
			}
			node, err := cli.NewReader(cmd)
			if err != nil {
				return err
			}
			var warned bool
			err = cli.PrintList(&list, node, "/claims", query, func(page *client.ClaimPage) ([][]string, string, error) {
				if !warned {
					warned = cli.NoteListCoverage(cmd, page.Coverage)
				}
				return rows(page, query)
			})
			if err == nil {
				cli.Note(cmd, "This list is the node's word. To verify a claim, run: mir claim get CLAIM-ID --verify")
			}
			if err == nil && node.Several() {
				cli.Note(cmd, "Answered by the node at %s", node.Base)
			}
			return err
		},
	}
	for _, f := range listFilters {
		cmd.Flags().String(f.name, "", f.usage)
	}
	list.AddFlags(cmd)
	cli.AddReaderFlags(cmd, cli.LooksUp)
	return cmd
}

// listQuery builds the query from the flags and validates it, because the node's errors would be
// about its URL.
func listQuery(cmd *cobra.Command) (url.Values, error) {
	query := url.Values{}
	for _, f := range listFilters {
		value := cli.Flag(cmd, f.name)
		if value == "" {
			continue
		}
		if f.check != nil {
			var err error
			if value, err = f.check(f.name, value); err != nil {
				return nil, err
			}
		}
		query.Set(f.name, value)
	}
	if !query.Has("subject") && !query.Has("domain") {
		return nil, errors.New("whose claims? Give --subject HEX or --domain DOMAIN")
	}
	return query, nil
}

func subjectFilter(flag, value string) (string, error) {
	if value = strings.ToLower(value); !cli.SubjectPattern.MatchString(value) {
		return "", cli.WithHint(fmt.Sprintf("--%s %q is not a subject, which has 64 hex digits", flag, value),
			"`mir subject` derives one from your own ID of a user.")
	}
	return value, nil
}

// rows returns a page of a list as the rows of a table. It refuses a claim that the query did not ask for.
func rows(page *client.ClaimPage, query url.Values) (rows [][]string, next string, err error) {
	for _, stored := range page.Claims {
		claim, err := protocol.ParseClaim(stored.Claim)
		if err != nil {
			return nil, "", cli.WrongAnswer("%q is not a claim: %w", stored.ClaimID, err)
		}
		for name, value := range map[string]string{"domain": claim.Host(), "subject": claim.Subject} {
			if query.Has(name) && !strings.EqualFold(query.Get(name), value) {
				return nil, "", cli.WrongAnswer("%s has another %s than you asked for", claim.ID(), name)
			}
		}
		rows = append(rows, []string{
			claim.Timestamp, claim.Type, claim.Domain, claim.Subject[:12] + "…", claim.ID(), keyColumn(stored.Key),
		})
	}
	return rows, page.NextCursor, nil
}

// keyColumn says in a few words what has become of a claim's key.
func keyColumn(k *client.ClaimKey) string {
	if k == nil {
		return "-"
	}
	text := k.Status
	if !k.Since.IsZero() {
		text += " " + cli.FormatDate(k.Since)
	}
	if !k.ExpiredAt.IsZero() {
		text += ", expired " + cli.FormatDate(k.ExpiredAt)
	}
	if !k.CompromisedSince.IsZero() {
		text += ", compromised " + cli.FormatDate(k.CompromisedSince)
	}
	if k.LoggedAfterEnd {
		return text + ", LOGGED AFTER THAT"
	}
	if k.PredatesKey {
		return text + ", newer than the claim"
	}
	return text
}
