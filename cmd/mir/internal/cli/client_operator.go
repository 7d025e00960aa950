package cli

import (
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

	"github.com/spf13/cobra"

	"mirnode/client"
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

// AddOperatorFlag gives a command the flag that NewOperatorClient reads.
func AddOperatorFlag(cmd *cobra.Command) {
	cmd.Flags().String(flagOperator, defaultOperator, "the node's operator listener: its URL, unix:PATH, its ready "+
		"file, or a cluster's folder, which selects its first node "+
		"(env "+EnvOperator+"; else "+serviceSocket+", if it "+
		"exists)")
}

// NewOperatorClient returns a client of a node's operator listener. It needs no key: whoever can
// connect is authorised.
func NewOperatorClient(cmd *cobra.Command) (*Client, error) {
	value := Setting(cmd, flagOperator, EnvOperator)
	if !cmd.Flags().Changed(flagOperator) && os.Getenv(EnvOperator) == "" && Exists(serviceSocket) {
		value = serviceSocket
	}
	value, err := operatorAddress(value)
	if err != nil {
		return nil, err
	}
	return operatorClient(cmd, value)
}

// OperatorAt returns a client of the operator_listen in a file of settings.
func OperatorAt(cmd *cobra.Command, listen, file string) (*Client, error) {
	if _, err := orNoOperator(listen, file); err != nil {
		return nil, err
	}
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

func operatorClient(cmd *cobra.Command, value string) (_ *Client, err error) {
	c := &Client{
		cmd: cmd, what: "the operator listener",
		hint: "The listener is at the address in the node's operator_listen setting, on the node's own machine. Use " +
			"--" + flagOperator + " or " + EnvOperator + " to name it, or to name the folder " +
			"of a running `mir cluster`.",
	}
	transport := new(http.Transport) // no proxy: it is on this machine
	c.HTTP = &http.Client{
		Timeout: client.DefaultTimeout, Transport: transport,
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
			"--%s %q is not an operator listener", flagOperator, value), "Write a URL like "+
			defaultOperator+", unix:PATH, or name a node's ready file or a cluster's folder.")
	}
	return c, nil
}

// operatorAddress reads the address from a ready file or a cluster's folder, if one is named.
func operatorAddress(value string) (string, error) {
	if strings.HasPrefix(value, "unix:") || strings.Contains(value, "://") {
		return value, nil
	}
	info, err := os.Stat(value)
	if errors.Is(err, fs.ErrNotExist) {
		return "", Unreachable(WithHint(fmt.Sprintf("--%s: there is no %s", flagOperator, value),
			"A node's ready file only exists while the node is running."))
	} else if err != nil {
		return "", fmt.Errorf("--%s: %w", flagOperator, err)
	}
	if info.Mode()&fs.ModeSocket != 0 {
		return "unix:" + value, nil
	}
	if info.IsDir() {
		address, err := clusterOperator(value)
		if err != nil {
			return "", Unreachable(fmt.Errorf("--%s: %w", flagOperator, err))
		}
		return orNoOperator(address, value)
	}
	data, err := ReadFile(value, maxReadyBytes)
	if err != nil {
		return "", fmt.Errorf("--%s: %w", flagOperator, err)
	}
	var ready struct {
		Operator string `json:"operator"`
	}
	if err := json.Unmarshal(data, &ready); err != nil {
		return "", WithHint(fmt.Sprintf("--%s %s is not a node's ready file", flagOperator, value),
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
