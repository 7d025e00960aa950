package node

import (
	"bufio"
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/configs"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/damage"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
)

// letsEncrypt is the authority of --acme without a URL.
const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// setupAnswers has what the operator has chosen, with flags or in the interview.
type setupAnswers struct {
	configs.Server
	accounts   bool
	ownDomains []string
}

// NewSetupCommand returns `mir setup`.
func NewSetupCommand() *cobra.Command {
	var server setupAnswers
	cmd := &cobra.Command{
		Use:   "setup",
		Short: "Set up a node on this server, and list what is still missing",
		Long: "Writes " + cli.ServerConfig + ", the node's keys, its mir.json and its recovery file, and asks for\n" +
			"any value that you do not give as a flag. It then checks each step towards a live node. You can run\n" +
			"it again at any time, because it only adds what is missing and updates the recovery file. Its exit\n" +
			"code is then 1 as long as something is missing.",
		Example: "  mir setup\n  mir setup --domain mir.news.example --own-domain news.example --acme",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return runSetup(cmd, &server) },
	}
	f := cmd.Flags()
	f.StringVar(&server.Domain, "domain", "", "the node's domain, as in node.example")
	f.StringSliceVar(&server.ownDomains, flagOwnDomain, nil, "another `domain` of yours, which then has no storage "+
		"budget, with its subdomains; may be repeated, and also works on an existing node")
	f.StringVar(&server.ACME, "acme", "", "the node gets its own certificate from Let's Encrypt, or from the "+
		"authority in --acme=URL; you accept that authority's terms")
	f.Lookup("acme").NoOptDefVal = letsEncrypt
	f.BoolVar(&server.Proxy, "proxy", false, "a reverse proxy on this machine handles HTTPS")
	f.StringVar(&server.Cert, "tls-cert", "", "file with the certificate chain, if you provide the certificate")
	f.StringVar(&server.Key, "tls-key", "", "file with the private key for --tls-cert")
	f.StringVar(&server.Resolver, "resolver", "", "a validating DNS resolver: an address, or tls://ADDR:853#NAME "+
		"(default: one on this machine, or else the system's)")
	f.StringVar(&server.Network, "network", node.Production, "production, staging or development")
	f.StringVar(&server.Dir, "dir", "", "keep everything in this folder, instead of /etc and /var")
	f.BoolVar(&server.accounts, "accounts", true, "let people whom you invite log in and sign files in a browser; "+
		"--accounts=false declines this for a new node, and an existing node changes only with --accounts")
	f.Bool("recovery", false, "give an existing node a recovery file, and encrypt its backups for that file")
	cmd.MarkFlagsMutuallyExclusive("proxy", "tls-cert", "acme")
	cli.AddConfigFlag(cmd)
	return cmd
}

func runSetup(cmd *cobra.Command, server *setupAnswers) error {
	if err := checkOwnDomains(cmd, server.ownDomains); err != nil {
		return err
	}
	if cli.ConfigFile(cmd)+server.Dir+server.Domain == "" && cli.Getenv(cmd, "MIR_DOMAIN") != "" {
		return checkSetup(cmd)
	}
	file := cmp.Or(cli.ConfigFile(cmd), cli.ServerConfig)
	if server.Dir != "" {
		file = filepath.Join(server.Dir, "node.yaml")
	}
	before, err := textfile.Read(file, textfile.MaxSmall)
	fresh := errors.Is(err, os.ErrNotExist) || configs.IsUnset(before)
	if fresh {
		err = writeSettings(cmd, server, file)
	} else if err == nil && (server.Proxy || server.Domain+server.ACME+server.Cert+server.Resolver != "") {
		cli.Note(cmd,
			"warning: %s already exists, so the flags for the node's name, HTTPS and resolver are ignored. Edit that file "+
				"instead. To correct the node's name, follow the steps at /manual/guides/runbooks#a-mistyped-name", file)
	}
	if errors.Is(err, os.ErrPermission) {
		return cli.WithHint(err.Error(), "Run it as root, or give a folder of your own: --dir DIR")
	}
	if err != nil {
		return err
	}
	settings := cmd.Flags().Lookup("config")
	if err := settings.Value.Set(file); err != nil {
		return err
	}
	settings.Changed = settings.Changed || file != cli.ServerConfig // suggested commands need to name only other files
	config, err := loadConfig(cmd)
	wantsAccounts := server.accounts && (fresh || cmd.Flags().Changed("accounts"))
	if err == nil && wantsAccounts && config.Accounts.URL == "" {
		err = enableAccounts(file, &config)
		if err == nil && !fresh {
			cli.Note(cmd, "Turned accounts on in %s. Restart the node, so that people can log in.", file)
		}
	}
	if err == nil {
		err = addOwnDomains(cmd, file, &config, server.ownDomains, fresh)
	}
	newKey := err == nil && lacksFile(config.Expect().KeyPath)
	if err == nil {
		err = makeFiles(serviceOf(file), &config)
	}
	if err == nil {
		err = prepareRecovery(cmd, file, &config, fresh)
	}
	if err != nil {
		return err
	}
	missing, err := printSteps(cmd, file, &config, newKey)
	if err == nil && missing && !fresh {
		return cli.Rejected(nil)
	}
	return err
}

// checkSetup prints the remaining steps for a node whose settings are all in variables. It writes nothing.
func checkSetup(cmd *cobra.Command) error {
	const noFile = "this node's settings are in variables, which this command cannot change"
	if cli.Flag(cmd, "recovery") == "true" {
		return cli.WithHint(noFile, "Set MIR_BACKUP_RECIPIENTS to a public key from age-keygen. The backups then "+
			"contain both of the node's keys, so you need no recovery file.")
	}
	if cmd.Flags().Changed("accounts") {
		return cli.WithHint(noFile, "For accounts, set MIR_ACCOUNTS_URL to the node's address, and "+
			"MIR_ACCOUNTS_SIGNUP to invited.")
	}
	if cmd.Flags().Changed(flagOwnDomain) {
		return cli.WithHint(noFile, adviceOnExemptVariable)
	}
	config, err := loadConfig(cmd)
	if err != nil {
		return err
	}
	if config.NodeKey == "" && lacksFile(config.Expect().KeyPath) {
		return cli.WithHint("the node has no key yet", "Start the node, which creates one, and run this command again.")
	}
	missing, err := printSteps(cmd, "", &config, false)
	if err == nil && missing {
		return cli.Rejected(nil)
	}
	return err
}

// lacksFile reports whether a key belongs in a file that does not exist.
func lacksFile(path string) bool { return !secret.Fixed(path) && !cli.Exists(path) }

// enableAccounts lets invited people log in at the node's own address. It changes both c and its file.
func enableAccounts(file string, c *node.Config) error {
	c.Accounts.URL = cmp.Or(c.PublicURL, "https://"+c.Domain)
	c.Accounts.Signup = string(accounts.SignupInvited)
	if err := c.Validate(); err != nil {
		return err
	}
	return editSettings(file, func(text []byte) ([]byte, error) {
		text, err := withValue(text, "accounts", "signup", c.Accounts.Signup)
		if err != nil {
			return nil, err
		}
		return withValue(text, "accounts", "url", c.Accounts.URL)
	})
}

// prepareRecovery writes or updates the recovery file. A new node gets its master key now, so that the
// file has it from the start.
func prepareRecovery(cmd *cobra.Command, file string, c *node.Config, fresh bool) error {
	unused := fresh && c.Store.URL == "" && !cli.Exists(filepath.Join(c.DataDir, backup.LogFile))
	if path := c.Accounts.KeyFile; unused && lacksFile(path) {
		if _, err := masterkey.Read(path, true); err != nil {
			return err
		}
		if err := giveTo(serviceOf(file), path); err != nil {
			return err
		}
	}
	asked := cli.Flag(cmd, "recovery") == "true"
	written, err := updateRecovery(file, c, fresh || asked)
	if written {
		cli.Note(cmd, "Wrote the recovery file %s. Keep a secret copy of it on another machine: without it, you cannot "+
			"restore a backup.", recoveryPath(file))
	}
	if err == nil && asked && !fresh {
		cli.Note(cmd, "Restart the node, so that it encrypts its backups for the recovery file.")
	}
	return err
}

// interview asks for what the flags left open, unless they said all that is needed.
func interview(cmd *cobra.Command, s *setupAnswers) {
	if s.Domain != "" && (s.Proxy || s.Cert+s.ACME != "") {
		return
	}
	answers := bufio.NewScanner(cli.StandardInput(cmd))
	ask := func(to *string, question string) bool {
		if *to != "" {
			return true
		}
		fmt.Fprint(cmd.ErrOrStderr(), question, ": ")
		answered := answers.Scan()
		*to = strings.TrimSpace(answers.Text())
		return answered
	}
	ask(&s.Domain, "The node's domain, as in node.example")
	const certificate = "The file with its certificate chain (type acme to get one from Let's Encrypt and accept its " +
		"terms, or leave empty if Caddy or nginx handles HTTPS)"
	if !s.Proxy && s.ACME == "" && ask(&s.Cert, certificate) {
		s.Proxy = s.Cert == ""
		if s.Cert == "acme" {
			s.Cert, s.ACME = "", letsEncrypt
		}
	}
	if s.Cert != "" {
		ask(&s.Key, "The file with the certificate's key")
	}
	ask(&s.Resolver,
		"The address of a validating resolver (leave empty for one on this machine, or else the system's)")
	if !cmd.Flags().Changed("accounts") {
		var answer string
		ask(&answer, "Should people whom you invite be able to log in and sign files in a browser? (Y/n)")
		s.accounts = !strings.HasPrefix(strings.ToLower(answer), "n")
	}
}

// writeSettings writes only settings that are valid.
func writeSettings(cmd *cobra.Command, s *setupAnswers, file string) (err error) {
	if interview(cmd, s); s.Domain == "" || !s.Proxy && s.ACME == "" && (s.Cert == "" || s.Key == "") {
		return cli.WithHint("an answer is missing", "Give --domain, and one of --acme, --proxy, or --tls-cert with --tls-key.")
	}
	if s.Domain, err = cli.DomainFlag("domain", s.Domain); err != nil {
		return err
	}
	if address, err := netip.ParseAddr(s.Resolver); err == nil {
		s.Resolver = netip.AddrPortFrom(address, 53).String()
	}
	if s.Resolver != "" && !strings.Contains(s.Resolver, "://") {
		s.Resolver = "udp://" + s.Resolver
	}
	s.Document = filepath.Join(filepath.Dir(file), "mir.json")
	for _, path := range []*string{&s.Cert, &s.Key, &s.Dir, &s.Document} {
		if *path != "" && !strings.HasPrefix(*path, "~/") {
			*path, _ = filepath.Abs(*path) // it fails only without a working directory
		}
	}
	trial := node.Default()
	trial.Domain, trial.Network, trial.Discovery.Resolvers = s.Domain, s.Network, strings.Fields(s.Resolver)
	trial.TLS.ACME = s.ACME
	if err := trial.Validate(); err != nil {
		return err
	}
	if s.Resolver == "" {
		s.Resolver = findLocalResolver(cmd)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil { //nolint:gosec // settings have no secrets
		return err
	}
	return atomicfile.ReplaceFile(file, []byte(s.Settings()), 0o644)
}

// giveTo makes a file the user's, if one is named.
func giveTo(name, path string) error {
	if name == "" {
		return nil
	}
	account, err := user.Lookup(name)
	if err != nil {
		return err
	}
	return os.Lchown(path, number(account.Uid), number(account.Gid))
}

// makeFolders makes those that are missing. It gives the owner only what it has made.
func makeFolders(owner string, dirs ...string) error {
	for _, dir := range dirs {
		if _, err := os.Stat(dir); dir == "" || !errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		if err := giveTo(owner, dir); err != nil {
			return err
		}
	}
	return nil
}

// makeFiles makes the folders, the key and the key's document, as far as they are missing.
func makeFiles(owner string, c *node.Config) error {
	if c.Domain == "" {
		return errors.New("the settings have no domain: enter one, or move the file away to start again")
	}
	err := makeFolders(owner, c.DataDir, c.Backup.Dir, filepath.Dir(c.Origin.SignedFile),
		filepath.Dir(c.Accounts.KeyFile))
	if err != nil {
		return err
	}
	path := c.Expect().KeyPath
	if lacksFile(path) {
		if c.HasSigned() {
			return cli.WithHint(path+" is missing, and this node has signed with it", damage.BeforeLostKey+node.LostKeyMend)
		}
		_, private, _ := ed25519.GenerateKey(nil) // it never fails
		if err := pemfile.WriteKey(path, private); err != nil {
			return err
		}
		if err := giveTo(owner, path); err != nil {
			return err
		}
	}
	public, err := pemfile.ReadPublicKey(path)
	if err != nil {
		return err
	}
	if files := c.Publish[c.Domain]; len(files) == 1 && strings.HasSuffix(files[0], ".json") && !cli.Exists(files[0]) {
		if err := atomicfile.ReplaceFile(files[0], documentOf(public), 0o644); err != nil {
			return err
		}
		return os.Chmod(files[0], 0o644) //nolint:gosec // it is public
	}
	return nil
}
