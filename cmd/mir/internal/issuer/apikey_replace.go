package issuer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
)

// longestOverlap is the longest that a node keeps a rotated API key valid.
const longestOverlap = 7 * 24 * time.Hour

// replacement is one run of `mir issuer api-key rotate`. A node shows a new key only once, so the key
// in use must stay valid until the new one is saved or printed.
type replacement struct {
	cmd     *cobra.Command
	home    *cli.Client
	keys    string // the path of the issuer's API keys
	oldID   string
	overlap time.Duration
	use     bool   // the new key goes to the file of the key in use
	out     string // or to this new file; with neither, it is printed

	direct bool      // the node was simply asked to rotate the key, which cannot be repeated
	oldEnd time.Time // the end that an earlier rotation has given the old key, or zero
}

func (r *replacement) run() error {
	made, raw, err := r.create()
	if err != nil {
		if cli.AnswerLost(err) && !r.direct {
			cli.FaultOf(err).Hint = "The old key still works, so repeat the command now. Afterwards, `mir issuer " +
				"api-key list` may show an unused key from this attempt, which you can revoke."
		}
		return err
	}
	file, err := r.deliver(made, raw)
	if err != nil {
		if !r.direct {
			cli.Note(r.cmd, "The old key still works. If you do not have the new one, repeat the command now. "+
				"Otherwise install it, and revoke the old one: %s", r.revokeCommand())
		}
		return err
	}
	// From here on, a failure leaves both keys valid, and the user has the new one.
	if r.overlap == 0 && !r.direct {
		if err := r.revokeOld(made); err != nil {
			cli.Note(r.cmd, "The new key is in %s, but the old one may still be valid. To revoke it: %s",
				cmp.Or(file, "the output"), r.revokeCommand())
			return err
		}
	}
	if file == "" {
		return nil
	}
	return printNewKey(r.cmd, made, raw, file)
}

// deliver saves the new key and returns its file, or prints the key and returns "".
func (r *replacement) deliver(made *client.FreshAPIKey, raw []byte) (string, error) {
	if r.out != "" {
		return r.out, saveKey(r.cmd, made.Secret, r.out)
	}
	if !r.use {
		return "", printNewKey(r.cmd, made, raw, "")
	}
	file := r.home.APIKeyFile
	// The file keeps its mode, because a service may read it through its group.
	if err := atomicfile.ReplaceFile(file, []byte(made.Secret+"\n"), 0o600); err != nil {
		unsaved := cli.WithHint(fmt.Sprintf("the new key could not be written to %s: %v", file, err),
			"Install the printed key yourself.")
		return "", errors.Join(printNewKey(r.cmd, made, raw, ""), unsaved) // there is no other copy
	}
	return file, nil
}

// create returns a new key with the label, the scopes and the expiry of the old one.
func (r *replacement) create() (*client.FreshAPIKey, []byte, error) {
	list, _, err := cli.Get[client.APIKeys](r.home, r.keys)
	if err != nil {
		return nil, nil, err
	}
	old := findAPIKey(list, r.oldID)
	switch {
	case old == nil: // the node explains an unknown ID
		return r.rotateDirectly()
	case !r.use && !mayBeInUse(old):
		return r.rotateDirectly()
	case old.ReplacedBy != "":
		return r.resume(list, old)
	case r.overlap != 0:
		return r.rotate(old.ID, r.overlap)
	}
	made, raw, err := r.copyOrRotate(old, longestOverlap)
	if statusOf(err) != http.StatusBadRequest {
		return made, raw, err
	}
	// There is no room for both keys, but a leaked key must still be replaceable.
	if r.cmd.Flags().Changed("overlap") {
		cli.Note(r.cmd, "warning: the old key ends before the new one is saved, because %s", cli.FaultOf(err).Message)
		return r.rotateDirectly()
	}
	cli.FaultOf(err).Hint = "Nothing has changed. Make room with `mir issuer api-key revoke`, and repeat the command. " +
		"If the key has leaked, add --overlap 0 to replace it in one step. A lost answer then costs you both keys."
	return nil, nil, err
}

// mayBeInUse reports whether a key can be the one that has just listed the keys.
func mayBeInUse(key *client.APIKey) bool {
	return slices.Contains(key.Scopes, "manage") && !key.LastUsedAt.IsZero()
}

// resume continues after a rotation whose answer was lost. Only the successor has the original expiry.
func (r *replacement) resume(list *client.APIKeys, old *client.APIKey) (*client.FreshAPIKey, []byte, error) {
	successor := findSuccessor(list, old)
	if successor == nil || !successor.LastUsedAt.IsZero() {
		return r.rotateDirectly() // the node explains that the key has been replaced
	}
	r.oldEnd = old.ExpiresAt
	cli.Note(r.cmd, "An earlier rotation created %s, which has not been used. It is replaced if no key can be added. "+
		"Otherwise, revoke it if nobody has it.", successor.ID)
	return r.copyOrRotate(successor, 0)
}

// findSuccessor returns the key that has replaced old, or nil. If that key was itself replaced in one
// step, the node keeps no link, so the result is the newest later key with the same label and scopes.
func findSuccessor(list *client.APIKeys, old *client.APIKey) *client.APIKey {
	if named := findAPIKey(list, old.ReplacedBy); named != nil {
		return named
	}
	for _, key := range slices.Backward(list.APIKeys) {
		if key.ID == old.ID {
			break
		}
		if key.Label == old.Label && slices.Equal(key.Scopes, old.Scopes) {
			return &key
		}
	}
	return nil
}

// copyOrRotate adds a key like the model, which leaves the model untouched. If the issuer may not add
// a key, it rotates the model instead. That has no daily limit, and needs no room without an overlap.
func (r *replacement) copyOrRotate(model *client.APIKey, overlap time.Duration) (*client.FreshAPIKey, []byte, error) {
	if model.IssuerOnly { // a copy could act for the whole organisation
		return r.rotate(model.ID, overlap)
	}
	draft := client.NewAPIKey{Label: model.Label, Scopes: model.Scopes, Expires: model.ExpiresAt}
	about, _, err := cli.Get[client.Node](r.home, "/node")
	if err != nil {
		return nil, nil, err
	}
	if about.Policy.Runs { // the new key takes over the runs and the saved rules
		draft.Succeeds = model.ID
	}
	made, raw, err := cli.Send[client.FreshAPIKey](r.home, http.MethodPost, r.keys, draft)
	switch statusOf(err) {
	case http.StatusTooManyRequests, http.StatusBadRequest, http.StatusForbidden:
		return r.rotate(model.ID, overlap)
	}
	return made, raw, err
}

func (r *replacement) rotateDirectly() (*client.FreshAPIKey, []byte, error) {
	r.direct = true
	return r.rotate(r.oldID, r.overlap)
}

func (r *replacement) rotate(id string, overlap time.Duration) (*client.FreshAPIKey, []byte, error) {
	return cli.Send[client.FreshAPIKey](r.home, http.MethodPost, r.path(id)+"/rotate", rotation(overlap))
}

// revokeOld revokes the old key. If the answer is lost, it checks whether the key is gone.
func (r *replacement) revokeOld(made *client.FreshAPIKey) error {
	_, _, err := cli.Send[client.Revoked](r.home, http.MethodDelete, r.path(r.oldID), nil)
	if cli.AnswerLost(err) {
		home := *r.home
		if slices.Contains(made.Key.Scopes, "manage") {
			home.APIKey = made.Secret
		}
		if list, _, err := cli.Get[client.APIKeys](&home, r.keys); err == nil && findAPIKey(list, r.oldID) == nil {
			return nil
		}
	}
	return err
}

// remaining says how long the old key stays valid after a rotation with an overlap.
func (r *replacement) remaining() string {
	if r.oldEnd.IsZero() {
		return "for another " + r.overlap.String()
	}
	return "until " + cli.FormatTime(r.oldEnd)
}

func (r *replacement) path(id string) string { return r.keys + "/" + url.PathEscape(id) }

func (r *replacement) revokeCommand() string {
	return cli.Suggested(r.cmd, "mir issuer api-key revoke "+r.oldID)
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
