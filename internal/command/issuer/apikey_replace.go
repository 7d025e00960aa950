package issuer

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/command/cli"
)

// longestOverlap is the longest that a node keeps a rotated API key valid.
const longestOverlap = 7 * 24 * time.Hour

// replacement is one run of `mir issuer api-key rotate --use`. A node shows a new key only once, so the
// old key must stay valid until the new one is in the file.
type replacement struct {
	cmd     *cobra.Command
	home    *cli.Client
	keys    string // the path of the issuer's API keys
	oldID   string
	overlap time.Duration
	ended   bool // the old key has ended together with the creation of the new one
}

func (r *replacement) run() error {
	// If this answer is lost, the node has one more key that nobody knows, and the old key still works.
	made, raw, err := r.create()
	if err != nil {
		if cli.AnswerLost(err) && !r.ended {
			cli.FaultOf(err).Hint = "The old key still works, so repeat the command now. Afterwards, `mir issuer " +
				"api-key list` may show an unused key from this attempt, which you can revoke."
		}
		return err
	}
	file := r.home.APIKeyFile
	// The file keeps its mode, because a service may read it through its group.
	if err := atomicfile.ReplaceFile(file, []byte(made.Secret+"\n"), 0o600); err != nil {
		hint := "Install the printed key yourself."
		if !r.ended {
			hint += " Then revoke the old one: " + r.revokeCommand()
		}
		unsaved := cli.WithHint(fmt.Sprintf("the new key could not be written to %s: %v", file, err), hint)
		return errors.Join(printNewKey(r.cmd, made, raw, ""), unsaved) // there is no other copy
	}
	// From here on, a failure leaves both keys valid, and the new one in use.
	if r.overlap == 0 && !r.ended {
		if err := r.revokeOld(made); err != nil {
			cli.Note(r.cmd, "The new key is in %s, but the old one may still be valid. To revoke it: %s", file,
				r.revokeCommand())
			return err
		}
	}
	return printNewKey(r.cmd, made, raw, file)
}

// create returns a new key with the label, the scopes and the expiry of the old one.
func (r *replacement) create() (*client.FreshAPIKey, []byte, error) {
	list, _, err := cli.Get[client.APIKeys](r.home, r.keys)
	if err != nil {
		return nil, nil, err
	}
	old := findAPIKey(list, r.oldID)
	if old == nil || (r.overlap != 0 && old.ReplacedBy == "") {
		return r.rotate(r.overlap) // the node explains an unknown ID
	}
	model := old
	if old.ReplacedBy != "" { // as after a lost answer; only the successor still has the original expiry
		if model = findAPIKey(list, old.ReplacedBy); model == nil || !model.LastUsedAt.IsZero() {
			return r.rotate(r.overlap) // the node explains that the key has been replaced
		}
		cli.Note(r.cmd, "An earlier rotation created %s, which has not been used. Revoke it if nobody has it.", model.ID)
	}
	draft := client.NewAPIKey{Label: model.Label, Scopes: model.Scopes, Expires: model.ExpiresAt}
	made, raw, err := cli.Send[client.FreshAPIKey](r.home, http.MethodPost, r.keys, draft)
	if model != old {
		return made, raw, err
	}
	// A leaked key must be replaceable even if the issuer has reached a limit on new keys.
	switch statusOf(err) {
	case http.StatusTooManyRequests:
		return r.rotate(longestOverlap)
	case http.StatusBadRequest:
		cli.Note(r.cmd, "warning: the old key ends before the new one is saved, because %s", cli.FaultOf(err).Message)
		return r.rotate(0)
	}
	return made, raw, err
}

func (r *replacement) rotate(overlap time.Duration) (*client.FreshAPIKey, []byte, error) {
	r.ended = overlap == 0
	return cli.Send[client.FreshAPIKey](r.home, http.MethodPost, r.oldPath()+"/rotate", rotation(overlap))
}

// revokeOld revokes the old key. If the answer is lost, it checks whether the key is gone.
func (r *replacement) revokeOld(made *client.FreshAPIKey) error {
	if slices.Contains(made.Key.Scopes, "manage") {
		r.home.APIKey = made.Secret
	}
	_, _, err := cli.Send[client.Revoked](r.home, http.MethodDelete, r.oldPath(), nil)
	if cli.AnswerLost(err) {
		if list, _, err := cli.Get[client.APIKeys](r.home, r.keys); err == nil && findAPIKey(list, r.oldID) == nil {
			return nil
		}
	}
	return err
}

func (r *replacement) oldPath() string { return r.keys + "/" + url.PathEscape(r.oldID) }

func (r *replacement) revokeCommand() string {
	return "mir issuer api-key revoke " + r.oldID + sameFlags(r.cmd)
}

// findAPIKey returns the key with an ID, or nil if the list lacks it.
func findAPIKey(list *client.APIKeys, id string) *client.APIKey {
	for i := range list.APIKeys {
		if list.APIKeys[i].ID == id {
			return &list.APIKeys[i]
		}
	}
	return nil
}
