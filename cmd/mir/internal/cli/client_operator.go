package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/seam"
)

const (
	flagOperator = "operator"
	// EnvOperator names the operator listener of a node.
	EnvOperator = "MIR_OPERATOR"
	// defaultOperator is the operator listener in the example configuration for one machine.
	defaultOperator = "http://127.0.0.1:8081"
	// serviceSocket is that of the Debian package's service. It comes first, if it is there.
	serviceSocket = "/run/mirnode/operator.sock"

	// maxReadyBytes bounds a node's ready file.
	maxReadyBytes = 64 << 10
)

// AddOperatorFlag gives a command the flags that NewOperatorClient reads.
func AddOperatorFlag(cmd *cobra.Command) {
	cmd.Flags().String(flagOperator, defaultOperator, "the node's operator listener: its URL, unix:PATH, its ready "+
		"file, or a cluster's folder, which selects its first node (env "+EnvOperator+"; else the listener in the "+
		"node's settings)")
	AddRetryFlag(cmd)
	addSettingsFlag(cmd)
}

// NamesOperator reports whether the user has chosen a node by its listener rather than by its settings.
func NamesOperator(cmd *cobra.Command) bool {
	return cmd.Flags().Changed(flagOperator) || Getenv(cmd, EnvOperator) != "" && namedSettings(cmd) == ""
}

// NewOperatorClient returns a client of a node's operator listener. It needs no key: whoever can
// connect is authorised. Every command finds its node here, by the first of --operator, --config,
// MIR_CONFIG, MIR_OPERATOR, the package's settings, the package's socket and the default address.
func NewOperatorClient(cmd *cobra.Command) (*Client, error) {
	value := Setting(cmd, flagOperator, EnvOperator)
	if !NamesOperator(cmd) {
		listen, err := listenerInSettings(cmd)
		switch {
		case err != nil:
			return nil, err
		case listen != "":
			return operatorInSettings(cmd, listen)
		case Exists(serviceSocket):
			value = serviceSocket
		}
	}
	value, err := operatorAddress(value, Source(cmd, flagOperator, EnvOperator))
	if err != nil {
		return nil, err
	}
	return operatorClient(cmd, value)
}

// operatorInSettings returns a client of the value of operator_listen.
func operatorInSettings(cmd *cobra.Command, listen string) (*Client, error) {
	if !strings.HasPrefix(listen, "unix:") {
		listen = "http://" + listen
	}
	c, err := operatorClient(cmd, listen)
	if err == nil {
		c.hint = "Start the node, or run this command as root. If you installed the package, check: systemctl status " +
			"mirnode"
	}
	return c, err
}

// namingTransport tells the user which node a command has changed, once.
type namingTransport struct {
	http.RoundTripper
	cmd     *cobra.Command
	address string
	once    sync.Once
}

// RoundTrip implements http.RoundTripper.
func (t *namingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := t.RoundTripper.RoundTrip(r)
	if err == nil && r.Method != http.MethodGet && answer.StatusCode < http.StatusMultipleChoices && !WantsJSON(t.cmd) {
		t.once.Do(func() { // a node without a domain sends no name
			Note(t.cmd, "Acting on %s at %s.", cmp.Or(answer.Header.Get("Mir-Node"), "the node"), t.address)
		})
	}
	return answer, err
}

func operatorClient(cmd *cobra.Command, value string) (_ *Client, err error) {
	c := &Client{
		cmd: cmd, contacts: contactsOf(cmd), Patience: RetryFor(cmd), what: "the operator listener",
		hint: "The listener is at the address in the node's operator_listen setting, on the node's own machine. Use " +
			"--" + flagOperator + " or " + EnvOperator + " to name it, or to name the folder " +
			"of a running `mir cluster`. A plain `mir node` has no such listener: start it with " +
			"--operator-listen " + strings.TrimPrefix(defaultOperator, "http://") + ".",
	}
	transport := &http.Transport{DialContext: seam.DialContext} // no proxy: it is on this machine
	c.HTTP = &http.Client{
		Timeout: client.DefaultTimeout, Transport: &namingTransport{RoundTripper: transport, cmd: cmd, address: value},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	if path, ok := strings.CutPrefix(value, "unix:"); ok {
		c.Base, c.shown = &url.URL{Scheme: "http", Host: "localhost"}, value
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", path)
		}
		return c, nil
	}
	if c.Base, err = nodeURL(value); err != nil || c.Base.Scheme != "http" {
		return nil, WithHint(fmt.Sprintf(
			"%s %q is not an operator listener", Source(cmd, flagOperator, EnvOperator), value),
			"Write a URL like "+defaultOperator+", unix:PATH, or name a node's ready file or a cluster's folder.")
	}
	return c, nil
}

// operatorAddress reads the address from a ready file or a cluster's folder, if one is named. Errors
// begin with source.
func operatorAddress(value, source string) (string, error) {
	if strings.HasPrefix(value, "unix:") || strings.Contains(value, "://") {
		return value, nil
	}
	info, err := os.Stat(value)
	if errors.Is(err, fs.ErrNotExist) {
		return "", Unreachable(WithHint(fmt.Sprintf("%s: there is no %s", source, value),
			"A node's ready file only exists while the node is running."))
	} else if err != nil {
		return "", fmt.Errorf("%s: %w", source, err)
	}
	if info.Mode()&fs.ModeSocket != 0 {
		return "unix:" + value, nil
	}
	if info.IsDir() {
		address, err := clusterOperator(value)
		if err != nil {
			return "", Unreachable(fmt.Errorf("%s: %w", source, err))
		}
		return orNoOperator(address, value)
	}
	data, err := ReadFile(value, maxReadyBytes)
	if err != nil {
		return "", fmt.Errorf("%s: %w", source, err)
	}
	var ready struct {
		Operator string `json:"operator"`
	}
	if err := json.Unmarshal(data, &ready); err != nil {
		return "", WithHint(fmt.Sprintf("%s %s is not a node's ready file", source, value),
			"A node writes that file to the path in its ready_file setting.")
	}
	return orNoOperator(ready.Operator, value)
}

func orNoOperator(address, from string) (string, error) {
	if address == "" {
		return "", WithHint("the node of "+from+" has no operator listener",
			"Set operator_listen in its settings.")
	}
	return address, nil
}
