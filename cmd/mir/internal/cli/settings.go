//go:build !windows

package cli

import (
	"cmp"
	"errors"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/configs"
	"mirnode/internal/base/textfile"
	"mirnode/node"
)

const (
	// EnvConfig names the file with a node's settings.
	EnvConfig = "MIR_CONFIG"
	// ServerConfig is where the Debian package keeps the settings.
	ServerConfig = "/etc/mirnode/node.yaml"

	envOperatorListen = "MIR_OPERATOR_LISTEN"
)

// AddConfigFlag gives a command the flag that ConfigFile reads. AddOperatorFlag includes it.
func AddConfigFlag(cmd *cobra.Command) { addSettingsFlag(cmd) }

func addSettingsFlag(cmd *cobra.Command) {
	cmd.Flags().String("config", "", "the node's settings (env "+EnvConfig+"; default: "+ServerConfig+", if it exists)")
}

// namedSettings returns the file that --config or MIR_CONFIG names, or "".
func namedSettings(cmd *cobra.Command) string {
	return cmp.Or(Flag(cmd, "config"), strings.TrimSpace(Getenv(cmd, EnvConfig)))
}

// ConfigFile returns the file with the settings of the node that a command is about, or "" if there is none.
func ConfigFile(cmd *cobra.Command) string {
	if _, err := os.Stat(ServerConfig); !errors.Is(err, os.ErrNotExist) {
		return cmp.Or(namedSettings(cmd), ServerConfig)
	}
	return namedSettings(cmd)
}

// HasSettings reports whether a file or the environment describes a node.
func HasSettings(cmd *cobra.Command) bool {
	variables := cmp.Or(Getenv(cmd, "MIR_DOMAIN"), Getenv(cmd, "MIR_DATA_DIR"), Getenv(cmd, envOperatorListen))
	return ConfigFile(cmd) != "" || variables != ""
}

// ReadConfig loads the settings in ConfigFile. Unlike a node, it ignores MIR_* variables that are not
// settings, because an operator's shell may have those of any command. After an error, the result has
// the settings that could be read.
func ReadConfig(cmd *cobra.Command) (node.Config, error) {
	defaults := node.Default()
	settings := defaults.Settings()
	environ := slices.DeleteFunc(Environ(cmd), func(line string) bool {
		sets := func(s node.Setting) bool { return strings.HasPrefix(line, s.Env()+"=") }
		return strings.HasPrefix(line, "MIR_") && !slices.ContainsFunc(settings, sets)
	})
	return node.Load(node.Sources{File: ConfigFile(cmd), Environ: environ})
}

// listenerInSettings returns the operator_listen of the settings, or "" if no node has been set up.
// A mistake elsewhere in the file does not keep the operator from a node that is running.
func listenerInSettings(cmd *cobra.Command) (string, error) {
	file, named := ConfigFile(cmd), namedSettings(cmd) != ""
	text, _ := textfile.Read(file, textfile.MaxSmall)
	unset := !named && (file == "" || configs.IsUnset(text))
	if unset && Getenv(cmd, envOperatorListen) == "" {
		return "", nil
	}
	config, err := ReadConfig(cmd)
	switch {
	case config.OperatorListen != "":
		return config.OperatorListen, nil
	case !named && Exists(serviceSocket):
		return "", nil
	case err != nil:
		return "", err
	}
	return orNoOperator("", file)
}

// WorkingURL returns the URL at which a client on a node's machine can use it. listener is the URL of its socket,
// which will not do if the node has a certificate, because that is for its public name.
func WorkingURL(c *node.Config, listener string) string {
	if c.Domain == "" || !strings.HasPrefix(listener, "https:") {
		return listener
	}
	if c.PublicURL != "" {
		return strings.TrimRight(c.PublicURL, "/")
	}
	if _, port, err := net.SplitHostPort(strings.TrimPrefix(listener, "https://")); err == nil && port != "443" {
		return "https://" + net.JoinHostPort(c.Domain, port)
	}
	return "https://" + c.Domain
}

// nodeInSettings returns the URL of the node that readable settings describe, or "".
func nodeInSettings(cmd *cobra.Command) string {
	if !HasSettings(cmd) {
		return ""
	}
	config, err := ReadConfig(cmd)
	if err != nil {
		return ""
	}
	host, port, err := net.SplitHostPort(config.Listen)
	if err != nil || port == "0" {
		return ""
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	scheme := "http://"
	if config.TLS.Cert != "" || config.TLS.ACME != "" {
		scheme = "https://"
	}
	return WorkingURL(&config, scheme+net.JoinHostPort(host, port))
}

// EnvClusterDir names the folder of the cluster on which the commands of `mir cluster` work.
const EnvClusterDir = "MIR_CLUSTER_DIR"
