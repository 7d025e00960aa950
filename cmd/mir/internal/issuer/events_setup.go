package issuer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	domainkeys "mirnode/cmd/mir/internal/domain"
)

func newEventsSetupCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "setup DOMAIN [--api-key-file FILE]",
		Short: "Set up a shop in this folder, and print the two TXT records that it needs",
		Long: "Name the file with the API key that your node's operator gave you. The command prints the record that\n" +
			"proves your domain, and the record of the key with which the node signs your events. It also writes\n" +
			cli.DefaultIdentity + " and a new API key with all scopes, so that other commands need no flags in " +
			"this folder.\n\n" +
			"Add both records to your DNS, and run the command again to check them. You can repeat it at any time.\n" +
			"It never changes who can see your events, which are private unless you have chosen otherwise.\n\n" +
			"The command saves your subject secret beside the identity. After a move or a restore, it gives the node\n" +
			"that secret and your erased users, and links the keys that `mir issuer migrate` has saved.\n\n" +
			"The exit code is 1 if a check finds that a record is missing, or that you have to choose your secret.",
		Example: "  mir issuer events setup shop.example --api-key-file owner.key --node https://mir.example.com\n" +
			"  mir issuer events setup shop.example",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			domain, err := cli.DomainArgument(args[0])
			if err != nil {
				return err
			}
			return (&shopSetup{cmd: cmd, domain: domain}).run()
		},
	}
	AddHomeFlags(cmd)
	addNewSecretFlag(cmd)
	cli.MarkOtherMeaning(cmd, cli.FlagAPIKeyFile) // later commands use the identity's own key
	return cmd
}

// shopSetup is one run of `mir issuer events setup`.
type shopSetup struct {
	cmd    *cobra.Command
	domain string

	id       *Identity
	home     *cli.Client
	verified bool // the issuer has verified the domain
	task     *client.DomainTask
	keys     *client.EventKeys
	check    *client.DomainCheck // nil unless the node has looked for the domain's record
}

// run takes the steps in an order that makes it harmless to stop after any of them. The node answers a
// repeated request for a record with the same record, and the identity is written once it has both.
func (s *shopSetup) run() error {
	if err := s.connect(); err != nil {
		return err
	}
	if err := s.identify(); err != nil {
		return err
	}
	isRepeat, err := s.useOwnKey()
	if err != nil {
		return err
	}
	if err := s.fetchRecords(); err != nil {
		return err
	}
	// The first run asks no DNS, because the node's resolver would remember that the records are missing.
	if isRepeat {
		err = s.checkDomain()
	} else {
		err = s.saveIdentity()
	}
	if err != nil {
		return err
	}
	err = s.keepSubjects()
	if err := cmp.Or(s.printRecords(), err); err != nil {
		return err
	}
	return s.report(isRepeat)
}

func (s *shopSetup) issuerPath() string { return "/issuers/" + s.id.IssuerID }

// connect reads the folder's identity or drafts a new one, and makes a client of its home.
func (s *shopSetup) connect() (err error) {
	s.id = &Identity{cli.ReadContext(s.cmd)}
	if !cli.Exists(s.id.File.Path()) {
		if err := s.id.File.CheckFolder(); err != nil {
			return err
		}
		s.id.File.Begin()
		s.home, err = s.id.HomeOfKey()
		return err
	}
	if err := s.id.NeedIssuer(); err != nil {
		return err
	}
	named, err := s.id.Connect()
	if err != nil {
		return err
	}
	if !named.IsAt(s.id.File.Node) {
		return cli.WithHint(fmt.Sprintf("%s already names an issuer at %s", s.id.File.Path(), s.id.File.Node),
			"If that issuer has moved, repeat `mir issuer migrate` in this folder. "+otherShopHint)
	}
	s.home, err = s.id.HomeOfKey()
	return err
}

const otherShopHint = "To set up another shop, use another folder, or name another file with --" +
	cli.FlagIdentity + "."

// identify asks whose API key this is. It refuses to replace the folder's issuer, or the issuer's domain.
func (s *shopSetup) identify() error {
	key, err := s.home.OwnKey()
	switch {
	case err != nil:
		return err
	case key == nil:
		return cli.Rejected(cli.WithHint("the node's version is too old for this command",
			"Ask its operator to upgrade it. Or run `mir issuer verify-domain DOMAIN` and then `mir issuer events "+
				"start`, each with --"+cli.FlagIssuer+" and --"+cli.FlagAPIKeyFile+"."))
	case s.id.IssuerID != "" && s.id.IssuerID != key.IssuerID:
		return cli.WithHint(fmt.Sprintf("%s already names %s, but the API key in %s belongs to %s", s.id.File.Path(),
			s.id.IssuerID, s.home.APIKeyFile, key.IssuerID), otherShopHint)
	case key.Domain != "" && key.Domain != s.domain:
		return s.otherDomain(key.Domain)
	}
	s.id.IssuerID = key.IssuerID
	s.verified = key.Domain == s.domain
	return nil
}

func (s *shopSetup) otherDomain(verified string) error {
	change := "mir issuer verify-domain " + s.domain
	if s.id.File.Node == "" && s.home.APIKeyFile != "" { // there is no identity that has a key
		change += " --" + cli.FlagAPIKeyFile + " " + cli.ShellQuote(s.home.APIKeyFile)
	}
	return cli.Rejected(cli.WithHint(
		fmt.Sprintf("the issuer has already verified %s, and an issuer has only one domain", cli.Printable(verified)),
		"Check how you have spelt the domain. A second shop needs an issuer of its own. If this shop is moving, "+
			"change its domain first, after which the node refuses events for the old one: "+change))
}

// useOwnKey continues with the identity's API key if an earlier run has saved one, and reports whether
// that is so. A key that is lost, revoked or lacks a scope does not count, so the run will replace it.
func (s *shopSetup) useOwnKey() (bool, error) {
	file, err := s.id.File.Resolve(s.id.File.APIKeyFile)
	if err != nil || file == "" {
		return false, err
	}
	own := *s.home
	if own.APIKeyFile != file {
		if own.APIKey, err = cli.ReadAPIKey(s.cmd, file); err != nil {
			return false, nil //nolint:nilerr // the key is lost
		}
		own.APIKeyFile = file
	}
	key, err := own.OwnKey()
	if refusedWith(err, http.StatusUnauthorized) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	lacks := func(scope string) bool { return !slices.Contains(key.Scopes, scope) }
	if key == nil || key.IssuerID != s.id.IssuerID || slices.ContainsFunc(allScopes(), lacks) {
		return false, nil
	}
	s.home = &own
	return true, nil
}

// fetchRecords begins the verification and creates the key for events, unless both exist. It sends no
// visibility, so the shop's choice stays as it is.
func (s *shopSetup) fetchRecords() (err error) {
	body := map[string]string{"domain": s.domain}
	if s.task, _, err = cli.Send[client.DomainTask](s.home, http.MethodPost, s.issuerPath()+"/domain", body); err != nil {
		return err
	}
	if err := checkNewSecret(s.cmd, s.id, s.home, s.domain); err != nil {
		return err
	}
	order := eventsOrder{Domain: s.domain, NewSecret: wantsNewSecret(s.cmd)}
	s.keys, _, err = cli.Send[client.EventKeys](s.home, http.MethodPost, s.issuerPath()+"/events/key", order)
	return err
}

// saveIdentity creates an API key with all scopes, and writes the identity that names it. The user's own
// key file stays as it is.
func (s *shopSetup) saveIdentity() error {
	if err := s.id.MakeFolder(); err != nil {
		return err
	}
	keysPath := s.issuerPath() + "/api-keys"
	draft := client.NewAPIKey{Label: "events setup", Scopes: allScopes()}
	made, _, err := cli.Send[client.FreshAPIKey](s.home, http.MethodPost, keysPath, draft)
	if cli.AnswerLost(err) {
		cli.FaultOf(err).Hint = "Run this command again. If the node has created an API key, nobody has received it, " +
			"and you can revoke it afterwards. It is the one that was never used in `mir issuer api-key list`."
	}
	if err != nil {
		return err
	}
	if s.id.File.Node == "" {
		s.id.File.Node, s.id.File.IssuerID = s.id.Node, s.id.IssuerID
	}
	file, err := s.id.keepAPIKey(made.Secret, "")
	if err == nil {
		err = s.id.File.Write(s.cmd)
	}
	if err != nil {
		// Repeated failures must not fill the issuer's list of keys. An unused key is harmless otherwise.
		_, _ = s.home.Ask(http.MethodDelete, keysPath+"/"+made.Key.ID, "", nil)
		return err
	}
	cli.Note(s.cmd, "%s now names your issuer, and %s has its new API key with all scopes. Keep that key secret.",
		s.id.File.Path(), file)
	warnOfAnchoredKey(s.cmd, s.home, s.issuerPath())
	return nil
}

// checkDomain has the node look for the domain's record, and then for the key. The node rechecks a verified
// domain by itself, and a check from here could complete the verification of another one instead.
func (s *shopSetup) checkDomain() (err error) {
	if s.verified {
		return nil
	}
	s.check, _, err = cli.Send[client.DomainCheck](s.home, http.MethodPost, s.issuerPath()+"/domain/check", nil)
	switch {
	case err != nil || !s.check.Verified:
		return err
	case s.check.Domain != s.domain:
		return s.otherDomain(s.check.Domain)
	}
	s.verified = true
	s.keys, _, err = cli.Get[client.EventKeys](s.home, s.issuerPath()+"/events/key")
	return err
}

func (s *shopSetup) hasRecords() bool {
	return s.verified && slices.ContainsFunc(s.keys.Keys, isPublished)
}

func (s *shopSetup) isReady() bool {
	return s.hasRecords() && s.keys.SecretState != client.SecretNeeded
}

// report says what is left to do.
func (s *shopSetup) report(isRepeat bool) error {
	if s.id.HasVariableKey() {
		cli.Note(s.cmd, "warning: %s is set, and takes precedence over the identity's API key at the node that it is for",
			cli.EnvAPIKey)
	}
	again := "mir issuer events setup " + s.domain
	if s.keys.SecretState == client.SecretNeeded {
		if s.hasRecords() {
			return cli.Rejected(cli.WithHint(secretIsNeeded(s.domain), chooseSecretHint))
		}
		cli.Note(s.cmd, "warning: %s.", secretIsNeeded(s.domain))
		cli.Note(s.cmd, "%s", chooseSecretHint)
	}
	switch {
	case s.isReady():
		cli.Note(s.cmd, "%s is ready: it is verified, and it publishes the key for events.", s.domain)
		noteVisibility(s.cmd, s.keys)
		cli.Note(s.cmd, "Next: %s", cli.Suggested(s.cmd, cli.InCommands(s.keys.Next)))
		return nil
	case !isRepeat:
		cli.Note(s.cmd, "Add these TXT records to the DNS of %s, and leave them there. In a web form, enter:", s.domain)
		s.noteMissing()
		noteVisibility(s.cmd, s.keys)
		cli.Note(s.cmd, "Then check them: %s", cli.Suggested(s.cmd, again))
		return nil
	}
	cli.Note(s.cmd, "The node needs to see these TXT records:")
	s.noteMissing()
	missing, advice := s.whatIsMissing()
	return cli.Rejected(cli.WithHint(s.domain+" is not ready: "+missing, advice+". To check again, run: "+again))
}

// printRecords prints the records as lines of a zone file.
func (s *shopSetup) printRecords() error {
	records := []string{s.task.Record}
	for _, key := range s.keys.Keys {
		records = append(records, key.Record)
	}
	if cli.WantsJSON(s.cmd) {
		return cli.PrintJSON(s.cmd, struct {
			Identity   string   `json:"identity"`
			IssuerID   string   `json:"issuerId"`
			Domain     string   `json:"domain"`
			Records    []string `json:"records"`
			Verified   bool     `json:"verified"`
			Ready      bool     `json:"ready"`
			Visibility string   `json:"visibility"`
		}{s.id.File.Path(), s.id.IssuerID, s.domain, records, s.verified, s.isReady(), s.keys.Visibility})
	}
	var err error
	for _, record := range records {
		err = errors.Join(err, cli.Print(s.cmd, "%s\n", cli.Printable(record)))
	}
	return err
}

// noteMissing shows the records that the node has not seen, as a DNS provider's form asks for them.
func (s *shopSetup) noteMissing() {
	show := func(name, value string) {
		cli.Note(s.cmd, "  name   %s", name)
		cli.Note(s.cmd, "  value  %s", value)
	}
	if !s.verified {
		show(s.task.Name, s.task.Value)
	}
	for _, key := range s.keys.Keys {
		show(key.Name, key.Value)
	}
}

// whatIsMissing explains why a check has not found the shop ready.
func (s *shopSetup) whatIsMissing() (missing, advice string) {
	const wait = "a new record can take a few minutes to appear"
	isUnknown := func(k client.EventKey) bool { return k.State == "unknown" }
	mistakes := s.keyMistakes()
	switch {
	case len(mistakes) > 0:
		return strings.Join(mistakes, "; "), "correct the record, so that it has exactly the name and the value above"
	case s.verified && slices.ContainsFunc(s.keys.Keys, isUnknown):
		return "its keys cannot be looked up now", "`mir domain check " + s.domain + "` shows why"
	case s.verified:
		return "it is verified, but it does not publish the key for events", wait
	case s.check.Domain != s.domain: // the node describes only the latest of several verifications
		return "the node has not found the record " + cli.Printable(s.task.Name), wait
	}
	return cli.Printable(s.check.Detail), cli.Printable(cmp.Or(cli.InCommands(s.check.Hint), wait))
}

// keyMistakes says what is wrong with the record of the newest key, once that record is all that is missing.
func (s *shopSetup) keyMistakes() []string {
	if !s.verified || len(s.keys.Keys) == 0 {
		return nil
	}
	return domainkeys.RecordMistakes(s.cmd, s.domain, s.keys.Keys[len(s.keys.Keys)-1].Value)
}
