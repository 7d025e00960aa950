// Package node has the commands that set a node up, run it, and look after it.
package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/node"
)

// otherVariables are MIR_* variables that are not settings of a node.
var otherVariables = []string{
	cli.EnvConfig, cli.EnvNode, cli.EnvOperator, cli.EnvIdentity, cli.EnvAPIKey, cli.EnvClusterDir, "MIR_VECTORS",
	keyfile.EnvSignCommand, keyfile.EnvSignLimit, "MIR_OWN_MIRROR",
}

// NewCommand returns `mir node`.
func NewCommand() *cobra.Command {
	var file string
	var check, inspect, stopWithStdin bool
	given := make(map[string]*rawValue)
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run a node: it verifies claims, stores them and serves them",
		Long: "Run a node: it verifies claims, stores them and serves them.\n\n" +
			"Settings come from the flags, then from the MIR_* variables, then from the YAML file, then from the\n" +
			"defaults. Without any of them this is a development node on 127.0.0.1:8080 with its data in\n" +
			"./mir-data.\n\n" +
			"SIGTERM and Ctrl-C shut the node down after it has answered the running requests. A second Ctrl-C\n" +
			"ends it at once. Acknowledged submissions are never lost. SIGHUP reloads the certificate.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			sources := node.Sources{
				File: orEnvironment(cmd, file, cli.EnvConfig), Environ: cli.Environ(cmd), Foreign: otherVariables,
				Flags: flagValues(given),
			}
			config, err := node.Load(sources)
			if err != nil {
				return cli.Misuse(err)
			}
			if check {
				if err := checkAsOwner(cli.Flag(cmd, "user"), sources.File, &config); err != nil {
					return cli.Misuse(err)
				}
				return printValid(cmd, config.Warnings())
			}
			if cmd.Flags().Changed("user") {
				return errors.New("--user only applies to --check: start the node as that user instead")
			}
			if inspect {
				if err := forInspection(cmd, &config); err != nil {
					return cli.Misuse(err)
				}
			}
			ctx := cmd.Context()
			if stopWithStdin {
				ctx = withInput(ctx, cmd.InOrStdin())
			}
			return runNode(ctx, cmd, config)
		},
	}
	cmd.Flags().StringVar(&file, "config", "", "YAML file with settings (env "+cli.EnvConfig+")")
	cmd.Flags().BoolVar(&check, "check", false, "check the configuration and exit")
	cmd.Flags().BoolVar(&inspect, "inspect", false,
		"serve a restored copy of the data on this machine only; the copy signs nothing and contacts nobody")
	cmd.Flags().String("user", "",
		"with --check, as root: the user whose permissions are checked (default: the owner of data_dir)")
	cmd.Flags().BoolVar(&stopWithStdin, "stop-with-stdin", false, "stop when standard input ends, for programs "+
		"that start nodes")
	addSettingFlags(cmd.Flags(), given)
	cli.MarkOtherMeaning(cmd, cli.FlagCAFile)
	return cmd
}

// printValid prints the result of --check for a valid configuration.
func printValid(cmd *cobra.Command, warnings []string) error {
	for _, warning := range warnings {
		cli.Note(cmd, "warning: %s", warning)
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, struct {
			Valid    bool     `json:"valid"`
			Warnings []string `json:"warnings"`
		}{true, append([]string{}, warnings...)})
	}
	return cli.Print(cmd, "the configuration is valid\n")
}

// runNode serves until ctx ends.
func runNode(ctx context.Context, cmd *cobra.Command, config node.Config) (err error) {
	hangups, stopCatching := catchSignals()
	defer stopCatching()
	logger := node.NewLogger(cmd.ErrOrStderr(), config.Log)
	go limitGarbage(ctx)
	n, err := node.New(ctx, config, logger)
	if err != nil && ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // stopped before it started
	}
	if err != nil {
		return cli.Misuse(err)
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	go reloadOn(running, hangups, n)
	var telling sync.WaitGroup
	defer telling.Wait()
	if _, isMirror := n.MirrorStatus(); isMirror {
		telling.Go(func() { tellOfMirror(running, cmd.OutOrStdout(), n, config) })
	} else {
		fmt.Fprintln(cmd.OutOrStdout(), announcement(config, n))
	}
	announced := make(chan error, 1)
	go func() { announced <- announceReady(running, n, stop) }()
	failed := n.Run(running)
	stop()
	if err := <-announced; err != nil {
		return cli.Misuse(errors.Join(fmt.Errorf("ready_file: %w", err), failed))
	}
	if err := errors.Join(failed, n.RemoveReady()); err != nil {
		return cli.Unreachable(err)
	}
	return nil
}

// announceReady tells supervisors when the node has finished starting. It calls stop if it cannot write
// the ready file.
func announceReady(ctx context.Context, n *node.Node, stop func()) error {
	if n.AwaitStart(ctx); ctx.Err() != nil {
		return nil //nolint:nilerr // the node is stopping already
	}
	if err := n.WriteReady(); err != nil {
		stop()
		return err
	}
	notifySystemd(ctx, "READY=1")
	return nil
}

// notifySystemd sends a state as sd_notify(3) does, if systemd has started the node.
func notifySystemd(ctx context.Context, state string) {
	socket := os.Getenv("NOTIFY_SOCKET")
	if socket == "" {
		return
	}
	// After a failure, systemd itself reports that the service has not started.
	if connection, err := new(net.Dialer).DialContext(ctx, "unixgram", socket); err == nil {
		_, _ = io.WriteString(connection, state)
		_ = connection.Close()
	}
}

// announcement is the line that says where the node listens.
func announcement(c node.Config, n *node.Node) string {
	who := "development node"
	if c.Domain != "" {
		who = fmt.Sprintf("%s node of %s", c.Network, c.Domain)
	}
	if c.Inspect {
		who = "copy of " + c.Domain + " for inspection"
	}
	address := cli.WorkingURL(&c, n.URL())
	line := fmt.Sprintf("mir: %s on %s (manual: %s/manual), data in %s", who, address, address, c.DataDir)
	if operator := n.Operator(); operator != "" {
		line += ", operator on " + operator
	}
	return line
}

// withInput returns a context that ends with the input, or with ctx.
func withInput(ctx context.Context, in io.Reader) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		_, _ = io.Copy(io.Discard, in) // any end of the input counts
		cancel()
	}()
	return ctx
}

// rawValue keeps a flag's text unparsed. It is parsed together with the configuration file and
// the environment.
type rawValue struct {
	setting node.Setting
	values  []string
}

func (g *rawValue) String() string {
	if g.setting.Key == "" {
		return "" // pflag calls this on a zero value
	}
	return g.setting.Value()
}

func (g *rawValue) Set(value string) error { g.values = append(g.values, value); return nil }

// IsList reports whether the flag may be repeated.
func (g *rawValue) IsList() bool { return g.setting.IsList() }

func (g *rawValue) Type() string { return g.setting.Unit }

// addSettingFlags adds a flag for each setting.
func addSettingFlags(flags *pflag.FlagSet, given map[string]*rawValue) {
	defaults := node.Default()
	for _, setting := range defaults.Settings() {
		value := &rawValue{setting: setting}
		given[setting.Key] = value
		flag := flags.VarPF(value, setting.Flag(), "", setting.Help+" (env "+setting.Env()+")")
		flag.Annotations = map[string][]string{cli.SettingAnnotation: nil}
		if setting.IsSwitch() {
			flag.NoOptDefVal = "true"
		}
	}
}

func flagValues(given map[string]*rawValue) map[string][]string {
	flags := make(map[string][]string)
	for key, g := range given {
		if len(g.values) > 0 {
			flags[key] = g.values
		}
	}
	return flags
}

// orEnvironment returns the flag's value, or the variable if the flag is not given.
func orEnvironment(cmd *cobra.Command, value, variable string) string {
	if value != "" {
		return value
	}
	return strings.TrimSpace(cli.Getenv(cmd, variable))
}
