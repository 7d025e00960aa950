package issuer

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// This file has a key vouch for the past of the keys that it replaces.

const flagVouch = "vouch"

func newKeyVouchCommand() *cobra.Command {
	var until string
	cmd := &cobra.Command{
		Use:   "vouch FINGERPRINT [--until TIME]",
		Short: "Confirm what an earlier key signed, so that it can leave your DNS",
		Long: "Signs a statement that an earlier key spoke for you until it was revoked or stolen. Its assertions\n" +
			"then stay provable when your domain publishes only its successor. The earlier key is not needed, and\n" +
			"gains no new power. `mir issuer key revoke` does this for you if it can.\n\n" +
			"Vouch only for a key that you know to be yours, because you cannot take it back. Any node accepts\n" +
			"the statement, and no API key is needed.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var limit time.Time
			if err := cli.ParseTime(&limit, "until", until); err != nil {
				return err
			}
			return runVouch(cmd, strings.ToLower(args[0]), limit)
		},
	}
	addIssuerFlag(cmd)
	addNodeFlags(cmd, "URL or domain of the node that is to log the statement")
	cmd.Flags().StringVar(&until, "until", "",
		"confirm only what was logged before this time (default: the key's theft or revocation, or else now)")
	AddSigningFlags(cmd)
	return cmd
}

func runVouch(cmd *cobra.Command, previous string, until time.Time) error {
	// A home could make a key of its own whose fingerprint starts with the same digits.
	if !cli.SubjectPattern.MatchString(previous) {
		return cli.WithHint(fmt.Sprintf("%q is not a whole fingerprint", previous), "It has 64 hex digits.")
	}
	id, err := ReadIdentity(cmd)
	if err != nil {
		return err
	}
	node, err := id.Connect()
	if err != nil {
		return err
	}
	v, err := newVoucher(cmd, id, node)
	if err != nil {
		return err
	}
	key := v.listed(previous)
	if key.Fingerprint == "" {
		return cli.Rejected(cli.WithHint("the issuer has no key "+previous, "`mir issuer key list` lists its keys."))
	}
	until = cmp.Or(until, endOf(key), time.Now())
	declared, err := v.vouch(previous, until)
	switch {
	case err != nil:
		return err
	case cli.WantsJSON(cmd):
		return cli.PrintJSON(cmd, declared)
	}
	return cli.Print(cmd, "%s: vouched for until %s\n", previous, cli.FormatTime(until))
}

// endOf returns when a key was stolen, or else when it was revoked, or the zero time.
func endOf(key client.IssuerKey) time.Time { return cmp.Or(key.CompromisedAt, key.RevokedAt) }

// voucher signs statements about an issuer's earlier keys.
type voucher struct {
	cmd    *cobra.Command
	id     *Identity
	node   *cli.Client
	record *client.IssuerRecord
}

func newVoucher(cmd *cobra.Command, id *Identity, node *cli.Client) (*voucher, error) {
	record, _, err := cli.Get[client.IssuerRecord](node, "/issuers/"+id.IssuerID)
	return &voucher{cmd: cmd, id: id, node: node, record: record}, err
}

// listed returns one of the issuer's keys, or the zero value.
func (v *voucher) listed(fingerprint string) client.IssuerKey {
	for _, key := range v.record.Keys {
		if key.Fingerprint == fingerprint {
			return key
		}
	}
	return client.IssuerKey{}
}

func (v *voucher) vouch(previous string, until time.Time) (*client.Declaration, error) {
	draft := protocol.Predecessor{IssuerID: v.id.IssuerID, Previous: previous, Until: until}
	return declareText(v.cmd, v.id, v.node, draft.Text(), draft.WithSignature)
}

// declareText signs a declaration's text with the identity's key, and submits the record.
func declareText[T protocol.Record](
	cmd *cobra.Command, id *Identity, node *cli.Client, text []byte, complete func(string, []byte) (T, error),
) (*client.Declaration, error) {
	key, err := id.Key(cmd)
	if err != nil {
		return nil, err
	}
	record, err := SignRecord(key, text, func(_ []byte, fingerprint string, sig []byte) (T, error) {
		return complete(fingerprint, sig)
	})
	if err != nil {
		return nil, err
	}
	return Declare(node, record)
}

// vouchForRevoked has the identity's key vouch for a key if that one is revoked. stolen is the time of
// the theft that the user has given, or zero. Only an unreachable node is an error.
func vouchForRevoked(cmd *cobra.Command, id *Identity, node *cli.Client, revoked string, stolen time.Time) error {
	if cli.Flag(cmd, flagVouch) != "true" {
		return nil
	}
	v, err := newVoucher(cmd, id, node)
	if unreachable(err) {
		return err
	}
	if err != nil {
		cli.Note(cmd, "warning: no key has vouched for the past of the earlier key: %s", firstLine(err))
		return nil
	}
	key := v.listed(revoked)
	if !v.record.Issuer.HasAnchoredKey || key.RevokedAt.IsZero() {
		return nil
	}
	until := endOf(key)
	if !stolen.IsZero() && stolen.Before(until) {
		until = stolen
	}
	if err := v.offer(key, until); err != nil || key.CompromisedAt.IsZero() {
		return err
	}
	return v.repeatSince(revoked, until)
}

// offer vouches for a key if it is known to be the issuer's own, and otherwise says how to do so.
func (v *voucher) offer(key client.IssuerKey, until time.Time) error {
	err := errors.New("this command cannot tell that the key was yours")
	switch {
	case v.isOwn(key.Fingerprint):
		_, err = v.vouch(key.Fingerprint, until)
	case key.Anchor == client.AnchorEndorsement:
		return nil // its past stands with that of its endorser
	}
	if unreachable(err) {
		return err
	}
	if err != nil {
		arguments := key.Fingerprint
		if until.Before(key.RevokedAt) {
			arguments += " --until " + until.UTC().Format(time.RFC3339)
		}
		cli.Note(v.cmd, "No key has vouched for the past of %.8s, because %s.", key.Fingerprint, firstLine(err))
		cli.Note(v.cmd, "If your domain has published that key, run this with its successor to keep its assertions "+
			"provable: mir issuer key vouch %s", arguments)
		return nil
	}
	advice := "You can remove the earlier key from DNS once the current one is published there, unless the earlier " +
		"key has also signed claims."
	if !key.CompromisedAt.IsZero() {
		advice = "If your domain still publishes the stolen key, remove it now. Until you do, it can sign claims."
	}
	cli.Note(v.cmd, "Your current key has vouched for what %.8s signed until %s. %s",
		key.Fingerprint, cli.FormatTime(until), advice)
	return nil
}

// repeatSince offers again what a stolen key has vouched for since the theft, which no longer counts.
func (v *voucher) repeatSince(stolen string, since time.Time) error {
	statements, err := predecessors(v.node, protocol.EndorserTerm(v.id.IssuerID, stolen))
	if err != nil {
		return err
	}
	for _, declared := range statements {
		inTime := slices.ContainsFunc(declared.Logs, func(p client.LogPosition) bool {
			return p.IngestedAt.Before(since)
		})
		p, err := protocol.ParsePredecessor([]byte(declared.Body))
		if err != nil || inTime {
			continue
		}
		if key := v.listed(p.Previous); !key.RevokedAt.IsZero() {
			if err := v.offer(key, endOf(key)); err != nil {
				return err
			}
		}
	}
	return nil
}

// notePredecessors says which keys have vouched for the past of others. The table of keys shows only
// who vouches for a key now, which is no longer the domain once the key has left DNS.
func notePredecessors(cmd *cobra.Command, node *cli.Client, record *client.IssuerRecord) {
	if !record.Issuer.HasAnchoredKey {
		return
	}
	statements, _ := predecessors(node, record.Issuer.ID) // the table is complete without them
	for _, declared := range statements {
		if p, err := protocol.ParsePredecessor([]byte(declared.Body)); err == nil {
			cli.Note(cmd, "The key %.8s has vouched for what %.8s signed until %s.",
				p.KeyFingerprint, p.Previous, cli.FormatTime(p.Until))
		}
	}
}

// predecessors returns the statements about earlier keys that a node has filed under a term.
func predecessors(node *cli.Client, term string) ([]client.Declaration, error) {
	page, _, err := cli.Get[client.DeclarationPage](node, "/declarations/"+string(protocol.KindPredecessor)+"?term="+term)
	if err != nil {
		return nil, ifUnreachable(err) // a node need not support this kind
	}
	return page.Declarations, nil
}

// isOwn reports whether a key was registered on this machine, or is in the identity's folder. The
// node's word is not enough, because the key that the user revokes may be one that the node has added.
func (v *voucher) isOwn(fingerprint string) bool {
	if mark, err := ownKeyMark(v.cmd, v.id.IssuerID, fingerprint); err == nil && cli.Exists(mark) {
		return true
	}
	files, _ := os.ReadDir(v.id.Folder()) // without the folder, there are no keys in it
	return v.id.File.Node != "" && slices.ContainsFunc(files, func(file os.DirEntry) bool {
		isKey := strings.HasSuffix(file.Name(), ".pem")
		return isKey && keyfile.FingerprintOf(filepath.Join(v.id.Folder(), file.Name())) == fingerprint
	})
}

// ownKeyMark returns the path of the empty file that says that the user has had an issuer's key.
func ownKeyMark(cmd *cobra.Command, issuer, fingerprint string) (string, error) {
	base, err := cli.ConfigDir(cmd)
	return filepath.Join(base, "mir", "keys", fmt.Sprintf("%x", sha256.Sum256([]byte(issuer+fingerprint)))), err
}

// markOwnKey remembers a key, so that it is recognised even if its file is encrypted or lost. After
// a failure, the user is merely asked to run `mir issuer key vouch` when the key is revoked.
func markOwnKey(cmd *cobra.Command, issuer string, key keyfile.SigningKey) {
	fingerprint, _ := key.Fingerprint() // the key has just signed
	if mark, err := ownKeyMark(cmd, issuer, fingerprint); err == nil {
		_ = writeMark(mark, "")
	}
}

// firstLine returns an error's message without its code and its hint.
func firstLine(err error) string {
	if _, isFault := errors.AsType[*cli.Fault](err); !isFault {
		err = cli.WithoutCode(err)
	}
	message, _, _ := strings.Cut(cli.FaultOf(err).Message, "\n")
	return message
}
