package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/address"
	"mirnode/internal/reading/ownmirror"
)

// This file lets a reader declare their own mirror. The command then contacts nothing else: NewReader
// returns only that mirror, and DiscoveryConfig refuses to prepare any other look-up.

const (
	// FlagOwnMirror names the reader's own mirror.
	FlagOwnMirror = "own-mirror"
	// EnvOwnMirror is the variable for FlagOwnMirror. It affects only the commands that have the flag.
	EnvOwnMirror = "MIR_OWN_MIRROR"

	// HintLeaveMirror says how to run a command without the declared mirror.
	HintLeaveMirror = "If others may learn what you are checking, run the command without --" + FlagOwnMirror +
		" and " + EnvOwnMirror + "."
)

// AddOwnMirrorFlag gives a command the flag that OwnMirror reads.
func AddOwnMirrorFlag(cmd *cobra.Command) {
	cmd.Flags().String(FlagOwnMirror, "", "URL of your own mirror, which is trusted for domains' keys; nothing "+
		"else is contacted (env "+EnvOwnMirror+"; both take precedence over "+EnvNode+")")
}

// HasOwnMirror reports whether the user has declared a mirror for this command. An empty flag counts,
// so that a script's unset variable is an error instead of a public look-up.
func HasOwnMirror(cmd *cobra.Command) bool {
	flag := cmd.Flags().Lookup(FlagOwnMirror)
	return flag != nil && (flag.Changed || Getenv(cmd, EnvOwnMirror) != "")
}

// NotPrivate returns the misuse of asking for something, such as a flag, that would go beyond the mirror.
func NotPrivate(what string) error {
	return Misuse(WithHint(what+" would contact somebody other than your own mirror", HintLeaveMirror))
}

type ownMirrorKey struct{}

// OwnMirror returns a client of the declared mirror, which uses no proxy and follows no redirect. The
// first call in a command confirms that the address is a mirror's.
func OwnMirror(cmd *cobra.Command) (*Client, error) {
	if confirmed, ok := cmd.Context().Value(ownMirrorKey{}).(Client); ok {
		return &confirmed, nil
	}
	declared := Setting(cmd, FlagOwnMirror, EnvOwnMirror)
	warning, err := ownmirror.CheckAddress(declared)
	if err != nil {
		return nil, fmt.Errorf("--%s or %s: %w", FlagOwnMirror, EnvOwnMirror, err)
	}
	if cmd.Flags().Changed(FlagNode) && !sameAddress(Flag(cmd, FlagNode), declared) {
		return nil, Misuse(WithHint("--"+FlagNode+" names an address other than your own mirror's",
			"Leave out --"+FlagNode+" to ask your mirror. "+HintLeaveMirror))
	}
	c, transport, err := newUnaddressed(cmd)
	if err != nil {
		return nil, err
	}
	if c.Base, err = nodeURL(declared); err != nil {
		return nil, fmt.Errorf("your own mirror's address %w", err)
	}
	c.isOwnMirror = true
	transport.Proxy = nil
	c.HTTP.CheckRedirect = refuseRedirect
	if warning != "" {
		Note(cmd, "warning: %s", warning)
	}
	if err := ownmirror.Confirm(cmd.Context(), c); err != nil {
		return nil, c.unconfirmed(err)
	}
	cmd.SetContext(context.WithValue(cmd.Context(), ownMirrorKey{}, *c))
	return c, nil
}

// IsLocalMirror reports whether the node at Base is a mirror on this machine, which counts as the user's own
// without being declared. It asks the node.
func (c *Client) IsLocalMirror() bool {
	return address.NamesLoopback(c.Base.Host) && ownmirror.Confirm(c.cmd.Context(), c.Pinned()) == nil
}

// sameAddress reports whether two URLs differ at most in a final slash.
func sameAddress(a, b string) bool { return strings.TrimSuffix(a, "/") == strings.TrimSuffix(b, "/") }

// unconfirmed explains an error of ownmirror.Confirm. Its exit code is never 1, which would be a verdict.
func (c *Client) unconfirmed(err error) error {
	if errors.Is(err, ownmirror.ErrNoMirror) {
		return Misuse(WithHint(c.Base.String()+": "+err.Error(), "Give the address that `mir mirror` prints."))
	}
	if _, explained := errors.AsType[*Exit](err); explained {
		return err
	}
	return Unreachable(FaultOf(c.Explain(err)))
}
