// Package account has the commands for people who log in at a node, and for its operator.
package account

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/textfile"
)

const deviceGrant = "urn:ietf:params:oauth:grant-type:device_code"

// login is the file in which a log-in is kept, for this user of the machine alone.
type login struct {
	Node  string `json:"node"`
	Token string `json:"token"`
}

// loginFile returns its path.
func loginFile(cmd *cobra.Command) (string, error) {
	dir, err := cli.ConfigDir(cmd)
	if err != nil {
		return "", cli.WithHint("there is no folder for settings: "+err.Error(), "Set HOME.")
	}
	return filepath.Join(dir, "mir", "login.json"), nil
}

func (l *login) save(cmd *cobra.Command) (string, error) {
	file, err := loginFile(cmd)
	if err != nil {
		return "", err
	}
	data, err := json.Marshal(l)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(file), 0o700)
	}
	if err == nil {
		err = atomicfile.WriteFile(file, append(data, '\n'), 0o600)
	}
	return file, err
}

// readLogin returns the log-in that is kept, and a client of its node.
func readLogin(cmd *cobra.Command) (*cli.Client, error) {
	file, err := loginFile(cmd)
	if err != nil {
		return nil, err
	}
	data, err := textfile.Read(file, textfile.MaxSmall)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, cli.WithHint("you are not logged in", "mir login --node URL")
	}
	var kept login
	if err == nil {
		err = json.Unmarshal(data, &kept)
	}
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("%s cannot be read: %v", file, err), "Log in again: mir login")
	}
	node, err := cli.NewClientOf(cmd, kept.Node)
	if err == nil {
		node.Token = kept.Token
	}
	return node, err
}

// tokenAnswer is the answer of POST /auth/token: a token, or the reason why there is none yet.
type tokenAnswer struct {
	client.AccessToken
	client.OAuthError
}

// NewLoginCommand returns `mir login`.
func NewLoginCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "login",
		Short: "Log in to a node by approving this program in your browser",
		Long: "Shows a code. Enter it on your account's page at the node, and approve this program there. The\n" +
			"program can then see who you are, but it cannot change or delete anything in your account.",
		Args: cobra.NoArgs,
		RunE: runLogin,
	}
	cli.AddNodeFlags(cmd, cli.AsksAnyNode)
	return cmd
}

// systemName names the system and not the computer, which often has its owner's name: the node keeps it.
func systemName() string {
	return cmp.Or(map[string]string{"linux": "Linux", "darwin": "macOS", "windows": "Windows"}[runtime.GOOS],
		runtime.GOOS)
}

func runLogin(cmd *cobra.Command, _ []string) error {
	node, err := cli.NewClient(cmd)
	if err != nil {
		return err
	}
	var c client.DeviceCodes
	if err := sendForm(node, "/auth/device", url.Values{"client_id": {"mir on " + systemName()}}, &c); err != nil {
		return doubtPath(node.Base, err)
	}
	if c.DeviceCode == "" || c.UserCode == "" || c.VerificationURI == "" {
		return cli.WrongAnswer("it contains no codes")
	}
	cli.Note(cmd, "Open %s and type this code there, within %d minutes:", c.VerificationURI, c.ExpiresInSeconds/60)
	cli.Note(cmd, "    %s", c.UserCode)
	pause := time.Duration(max(c.IntervalSeconds, 1)) * time.Second
	for until := time.Now().Add(time.Duration(c.ExpiresInSeconds) * time.Second); time.Now().Before(until); {
		if !cli.Sleep(cmd.Context(), pause) {
			return cmd.Context().Err()
		}
		var g tokenAnswer
		form := url.Values{"grant_type": {deviceGrant}, "device_code": {c.DeviceCode}}
		err := sendForm(node, "/auth/token", form, &g)
		switch {
		case g.Code == "slow_down":
			pause += 5 * time.Second
		case g.Code == "authorization_pending":
		case err != nil:
			return err
		case g.Token == "":
			return cli.WrongAnswer("it contains no token")
		default:
			return keep(cmd, node, g.Token)
		}
	}
	return cli.WithHint("the log-in was not approved in time", "mir login")
}

// doubtPath sets the hint of an error that may come from the URL of a page in place of the node's.
func doubtPath(base *url.URL, err error) error {
	fault, ok := errors.AsType[*cli.Fault](err)
	if ok && errors.Is(err, cli.ErrNoRoutes) && len(base.Path) > 1 {
		fault.Hint = "Leave the path out: mir login --node " + base.Scheme + "://" + base.Host
	}
	return err
}

// endSession ends the log-in of a client at its node.
func endSession(node *cli.Client) error {
	_, _, err := cli.Send[client.Ended](node, http.MethodPost, "/auth/logout", nil)
	fault, ok := errors.AsType[*cli.Fault](err)
	if ok && fault.Refusal != nil && fault.Refusal.Status == http.StatusUnauthorized { // it has ended already
		return nil
	}
	return err
}

// keep writes the log-in down, ends the one that it replaces, and says who it is.
func keep(cmd *cobra.Command, node *cli.Client, token string) error {
	node.Token = token
	replaced, unread := readLogin(cmd)
	file, err := (&login{Node: node.Base.String(), Token: token}).save(cmd)
	if err != nil {
		return err
	}
	if unread == nil {
		if err := endSession(replaced); err != nil {
			cli.Note(cmd, "warning: the previous session at %s could not be ended (%s): end it on your account page",
				replaced.Base, cli.FaultOf(err).Message)
		}
	}
	return cli.Show(node, http.MethodGet, "/auth/session", nil, func(l *client.LogIn) error {
		cli.Note(cmd, "The session is saved in %s.", file)
		return cli.Print(cmd, "logged in as %s\n", l.Session.Email)
	})
}

// sendForm sends a form. The answer is decoded also if it is a refusal.
func sendForm(node *cli.Client, path string, values url.Values, into any) error {
	answer, err := node.Ask(http.MethodPost, path, "application/x-www-form-urlencoded", []byte(values.Encode()))
	if err != nil {
		return err
	}
	if err := json.Unmarshal(answer.Body, into); err != nil && answer.Status < 400 {
		return cli.WrongAnswer("%w", err)
	}
	return answer.Err()
}

// NewWhoamiCommand returns `mir whoami`.
func NewWhoamiCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "whoami",
		Short: "Show the account and the node that you are logged in to",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			node, err := readLogin(cmd)
			if err != nil {
				return err
			}
			return cli.Show(node, http.MethodGet, "/auth/session", nil, func(l *client.LogIn) error {
				for _, w := range l.Warnings {
					cli.Note(cmd, "warning: a log-in link was opened in %s on %s, and was refused", w.Device,
						w.Time.Local().Format(time.DateTime))
				}
				return cli.Print(cmd, "%s at %s, until %s\n", l.Session.Email, node.Base,
					l.Session.Expires.Local().Format(time.DateOnly))
			})
		},
	}
	cli.AddRetryFlag(cmd)
	cli.AddCAFlag(cmd)
	return cmd
}

// NewLogoutCommand returns `mir logout`.
func NewLogoutCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "logout",
		Short: "Log out of the node",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			node, err := readLogin(cmd)
			if err != nil {
				return err
			}
			if err := endSession(node); err != nil {
				return err
			}
			file, err := loginFile(cmd)
			if err == nil {
				err = os.Remove(file)
			}
			if err != nil {
				return err
			}
			return cli.Print(cmd, "logged out\n")
		},
	}
	cli.AddRetryFlag(cmd)
	cli.AddCAFlag(cmd)
	return cmd
}
