package issuer

import (
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/strictjson"
)

func newVerifyDomainCommand() *cobra.Command {
	var check, anchor bool
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "verify-domain DOMAIN [--check | --wait DURATION]",
		Short: "Prove with a TXT record that a domain belongs to the issuer",
		Long: "Without a flag, prints the TXT record to set in the domain's DNS. The record never changes.\n" +
			"Once you have added it, --check makes the node look for it, and --wait waits for it. Keep the\n" +
			"record, because the node checks it every day, and so do other nodes. An issuer has one domain. A new\n" +
			"one replaces it. If your key is anchored, it signs that change, so that earlier assertions are found\n" +
			"under both domains.\n\n" +
			"Exit code 0: the record was printed, or the domain is verified. 1: it is not verified. 3: the node\n" +
			"does not answer.",
		Example: "  mir issuer verify-domain news.example.com\n  mir issuer verify-domain news.example.com --wait 10m",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckWait(wait); err != nil {
				return err
			}
			domain, err := cli.DomainArgument(args[0])
			if err != nil {
				return err
			}
			home, path, _, err := atHome(cmd, nil)
			if err != nil {
				return err
			}
			v := &domainVerification{cmd: cmd, home: home, issuer: path, domain: domain, anchor: anchor}
			if id, err := ReadIdentity(cmd); err == nil {
				v.signingKey = id.fingerprint()
			}
			present := v.presentDomain()
			v.verified = present == domain
			if !v.verified {
				v.replaced = present
			}
			if err := v.readFrom(); err != nil {
				return err
			}
			deadline := time.Now().Add(wait)
			if wait > 0 && v.verified {
				// A record that is still in place need not be shown again.
				found, _, err := v.look()
				check = err == nil && found.Verified
			}
			if !check {
				task, err := v.start(wait == 0)
				if err != nil || wait == 0 {
					return err
				}
				if err := v.awaitPropagation(task, deadline); err != nil {
					return err
				}
			}
			if err := v.check(deadline); err != nil {
				return err
			}
			v.signChange()
			return nil
		},
	}
	AddIssuerFlags(cmd)
	AddSigningFlags(cmd)
	cli.AddDiscoveryFlags(cmd)
	cmd.Flags().String(flagFrom, "",
		`sign the change from this earlier domain, or from none with "" (default: the domain that is replaced)`)
	cmd.Flags().BoolVar(&check, "check", false, "look now")
	cmd.Flags().BoolVar(&anchor, "anchor", true, "also show the DNS record that anchors the signing key in the domain")
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait this long for the record to reach the domain's name servers")
	cmd.MarkFlagsMutuallyExclusive("check", "wait")
	return cmd
}

// domainVerification proves that a domain belongs to an issuer.
type domainVerification struct {
	cmd    *cobra.Command
	home   *cli.Client
	issuer string // its path

	domain   string
	verified bool   // the issuer is verified by this domain already
	replaced string // the domain that is verified until now; "" for none, and for the same
	from     string // the domain whose change is to be signed, or ""

	anchor     bool   // the record for the signing key is shown too
	signingKey string // the fingerprint of the key that signs here; "" if it is not known
}

// presentDomain returns the domain by which the issuer is verified now; "" if there is none, or
// if the node does not answer.
func (v *domainVerification) presentDomain() string {
	record, _, err := cli.Get[client.IssuerRecord](v.home, v.issuer)
	if err != nil || record.Issuer.Verification == nil {
		return ""
	}
	return record.Issuer.Verification.Domain
}

// start gets the DNS record and prints it: as the command's output if nothing follows.
func (v *domainVerification) start(last bool) (*client.DomainTask, error) {
	task, raw, err := cli.Send[client.DomainTask](v.home, http.MethodPost, v.issuer+"/domain",
		map[string]string{"domain": v.domain})
	switch {
	case err != nil:
		return nil, err
	case cli.WantsJSON(v.cmd) && last:
		return task, cli.PrintRaw(v.cmd, raw)
	case cli.WantsJSON(v.cmd):
		return task, nil
	}
	if v.replaced != "" {
		cli.Note(v.cmd, "warning: an issuer has one domain. Once %[1]s is verified, it replaces %[2]s. Earlier assertions "+
			"keep %[2]s, but its events are refused from then on. To keep both, create another issuer for %[1]s.",
			v.domain, v.replaced)
	}
	if v.verified {
		cli.Note(v.cmd, "DNS: %s is already verified, so keep its record as it is:", v.domain)
	} else {
		cli.Note(v.cmd, "DNS: add this record. For a zone file, use the line below. In a web form, enter:")
	}
	cli.Note(v.cmd, "  type   TXT")
	cli.Note(v.cmd, "  name   %s", task.Name)
	cli.Note(v.cmd, "  value  %s", task.Value)
	if !v.verified {
		cli.Note(v.cmd, "The node must see it by %s.", cli.FormatTime(task.ExpiresAt))
	}
	err = cli.Print(v.cmd, "%s\n", task.Record)
	if v.anchor {
		v.offerAnchor()
	}
	if last {
		cli.Note(v.cmd, "Then: mir issuer verify-domain %s --check%s", v.domain, v.fromFlag())
	}
	return task, err
}

// look makes the node check the domain now.
func (v *domainVerification) look() (found *client.DomainCheck, raw []byte, err error) {
	found, raw, err = cli.Send[client.DomainCheck](v.home, http.MethodPost, v.issuer+"/domain/check", nil)
	if err != nil || found.Domain == "" || found.Domain == v.domain {
		return found, raw, err
	}
	// The token of another domain is pending. This one may be verified nevertheless.
	record, _, err := cli.Get[client.IssuerRecord](v.home, v.issuer)
	if err == nil && record.Issuer.Verification != nil && record.Issuer.Verification.Domain == v.domain {
		raw, err = strictjson.Marshal(struct {
			Domain   string   `json:"domain"`
			Verified bool     `json:"verified"`
			Detail   string   `json:"detail"`
			Hint     string   `json:"hint"`
			Found    []string `json:"found"`
		}{Domain: v.domain, Verified: true, Detail: "it is already verified"})
		return &client.DomainCheck{Verified: true, Domain: v.domain}, raw, err
	}
	return &client.DomainCheck{
		Domain: v.domain, Detail: "the node is checking the token of " + found.Domain,
		Hint: cli.Suggested(v.cmd, "Start with this domain: mir issuer verify-domain "+v.domain),
	}, raw, nil
}

// check makes the node check the domain until the record is there or the time is up.
func (v *domainVerification) check(deadline time.Time) error {
	for pause := cli.FirstPoll; ; pause = min(pause*2, cli.SlowestPoll) {
		found, raw, err := v.look()
		left := time.Until(deadline)
		switch {
		case err != nil:
			busy := cli.FaultOf(err).Refusal
			if busy == nil || !client.Busy(busy.Status) || left <= 0 {
				return err
			}
			pause = max(pause, busy.RetryAfter)
		case !found.Verified && left > 0:
			cli.Note(v.cmd, "not yet: %s", found.Detail)
			if pause == cli.FirstPoll && found.Hint != "" { // the hint says how long to wait
				cli.Note(v.cmd, "  %s", cli.Suggested(v.cmd, found.Hint))
			}
		case !cli.WantsJSON(v.cmd):
			if found.Verified && v.replaced != "" {
				cli.Note(v.cmd, "%s replaces %s for new assertions.", v.domain, v.replaced)
			}
			v.noteResolver(found)
			return printCheck(v.cmd, found)
		default:
			if err := cli.PrintRaw(v.cmd, raw); err != nil || found.Verified {
				return err
			}
			return cli.Rejected(nil)
		}
		if !cli.Sleep(v.cmd.Context(), min(pause, left)) {
			return cli.ErrInterrupted
		}
	}
}

// printCheck prints what a node found in a domain's DNS, and returns the command's exit.
func printCheck(cmd *cobra.Command, found *client.DomainCheck) error {
	if found.Verified {
		return cli.Print(cmd, "%s: verified\n", found.Domain)
	}
	for _, text := range found.Found {
		cli.Note(cmd, "found there: %s", text)
	}
	result := " is not verified: "
	if !found.Answered {
		result = " could not be checked: "
	}
	return cli.Rejected(cli.WithHint(cli.OrDash(found.Domain)+result+found.Detail, found.Hint))
}
