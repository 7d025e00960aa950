package issuer

import (
	"cmp"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
)

func newKeyNewCommand() *cobra.Command {
	var making keyFlags
	var use, endorse bool
	cmd := &cobra.Command{
		Use:   "new",
		Short: "Create another signing key, register it, and sign with it from now on",
		Long: "Creates a signing key and registers it with the issuer's home. An issuer may have several: one for\n" +
			"each machine, or a new key before the old one is revoked. The identity signs with the new one from\n" +
			"now on, unless --use=false. If the key that has signed here until now is anchored, it endorses the\n" +
			"new one.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			id, home, err := Home(cmd, true)
			if err != nil {
				return err
			}
			defer func() { making.conclude(cmd, id.IssuerID, err) }()
			registered, path, err := making.register(cmd, id, home, making.nextKeyName(cmd, id))
			if err != nil {
				return err
			}
			if endorse {
				if err := endorseNewKey(cmd, id, home, registered.Fingerprint); err != nil {
					return err
				}
			}
			before := id.keyPath()
			previous := id.fingerprint()
			isOthers := id.File.IssuerID != "" && !strings.EqualFold(id.File.IssuerID, id.IssuerID)
			if use && isOthers {
				cli.Note(cmd, "%s belongs to another issuer, and stays as it is. To sign with the new key, add --%s %s.",
					id.File.Path(), keyfile.FlagIssuerKey, cli.ShellQuote(path))
			}
			if use && id.File.Node != "" && !isOthers {
				if id.File.KeyFile, err = id.File.RelativePath(path); err != nil {
					return err
				}
				if err := vouchForRevoked(cmd, id, home, previous, time.Time{}); err != nil {
					return err
				}
				// This comes last, so that a repeated command still knows the previous key.
				if err := id.File.Write(cmd); err != nil {
					return err
				}
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]string{"keyFile": path, "algorithm": string(registered.Algorithm),
					"fingerprint": registered.Fingerprint})
			}
			err = cli.Print(cmd, "key          %s, %s\nfingerprint  %s\n", path, registered.Algorithm,
				registered.Fingerprint)
			if use && before != "" && before != id.keyPath() {
				cli.Note(cmd, "%s signs with it from now on. The previous key, %s, %s", id.File.Path(), before,
					previousState(cmd, home, id.IssuerID, previous))
				NoteUnpublishedKey(cmd, home, "/issuers/"+id.IssuerID, previous)
			}
			return err
		},
	}
	AddIssuerFlags(cmd)
	making.addFlags(cmd)
	cmd.Flags().BoolVar(&endorse, "endorse", true, "endorse it with the key that signs here, if that key is anchored")
	cmd.Flags().Bool(flagVouch, true, "vouch for the past of the key that has signed here, if that key is revoked")
	cmd.Flags().BoolVar(&use, "use", true, "sign with it from now on")
	return cmd
}

// previousState says whether the key that signed before is still valid, and how to end it.
func previousState(cmd *cobra.Command, home *cli.Client, issuer, fingerprint string) string {
	record, _, err := cli.Get[client.IssuerRecord](home, "/issuers/"+issuer)
	if err == nil && slices.ContainsFunc(record.Keys, func(k client.IssuerKey) bool {
		return k.Fingerprint == fingerprint && !k.RevokedAt.IsZero()
	}) {
		return "is revoked."
	}
	return cli.Suggested(cmd, "stays valid until you revoke it: mir issuer key revoke ") + cmp.Or(fingerprint, "FINGERPRINT")
}

// nextKeyName returns the first free file name for another key. The present key keeps its name even
// if its file is missing, because a copy that is put back later would overwrite the new key.
// The file of an unfinished run counts as free.
func (k *keyFlags) nextKeyName(cmd *cobra.Command, id *Identity) string {
	taken := func(file string) bool {
		path := filepath.Join(id.Folder(), file)
		return file == id.File.KeyFile || (cli.Exists(path) && !k.isUnfinished(cmd, id.IssuerID, path))
	}
	name := keyfile.DefaultIssuerFile
	for n := 2; taken(filepath.Base(name)); n++ {
		name = strings.TrimSuffix(keyfile.DefaultIssuerFile, ".pem") + fmt.Sprintf("-%d.pem", n)
	}
	return name
}

func newKeyListCommand() *cobra.Command {
	return publicCommand(&cobra.Command{
		Use:   "list [ISSUER-ID]",
		Short: "List an issuer's keys, including revoked ones",
	}, func(cmd *cobra.Command, node *cli.Client, issuer *client.IssuerRecord) error {
		if err := printKeys(cmd, issuer.Keys, true); err != nil {
			return err
		}
		notePredecessors(cmd, node, issuer)
		return nil
	})
}

// minFingerprintChars is the minimum length of an abbreviated fingerprint.
const minFingerprintChars = 8

func newKeyRevokeCommand() *cobra.Command {
	var since string
	cmd := &cobra.Command{
		Use:   "revoke FINGERPRINT [--compromised-at TIME]",
		Short: "Revoke a key: nodes no longer accept what it signs",
		Long: "Revokes a key permanently. Whatever it signed before stays valid. If the key was compromised,\n" +
			"say since when, so that readers can see which assertions are older than that. The first eight\n" +
			"digits of the fingerprint are enough.\n\n" +
			"If this machine has had the key, the key that signs here vouches for its past, so that you can remove\n" +
			"it from DNS (see `mir issuer key vouch`). With --compromised-at, it also declares the theft for your\n" +
			"domain, if your domain publishes it. Otherwise the command prints the steps that remain. If this\n" +
			"machine has never had the key, that notice may need a yes, as with `mir key compromised`.\n\n" +
			"If your home node is gone or refuses you, name any other node with --node. It needs no API key,\n" +
			"as long as your domain vouches for the key that signs the revocation.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var compromisedAt time.Time
			if err := cli.ParseTime(&compromisedAt, "compromised-at", since); err != nil {
				return err
			}
			return Revoker{
				AtHome: func() error { return revokeKeyAtHome(cmd, args[0], compromisedAt) },
				Direct: func(id *Identity, node *cli.Client) error {
					return revokeKeyDirectly(cmd, id, node, args[0], compromisedAt)
				},
			}.Run(cmd)
		},
	}
	AddIssuerFlags(cmd)
	AddSigningFlags(cmd)
	cmd.Flags().Bool(cli.FlagYes, false, "declare the theft for your domain in spite of any warning")
	cmd.Flags().Bool(flagVouch, true, "have the key that signs here vouch for what the revoked key signed before")
	cmd.Flags().StringVar(&since, "compromised-at", "",
		"the earliest time at which it may have been compromised, such as 2026-02-16T15:30:00Z or 2026-02-16; "+
			"you cannot change it to a later time")
	return cmd
}

// revokeKeyAtHome has the issuer's home revoke the key whose fingerprint starts with prefix.
func revokeKeyAtHome(cmd *cobra.Command, prefix string, compromisedAt time.Time) error {
	id, home, err := Home(cmd, true)
	if err != nil {
		return err
	}
	issuer := "/issuers/" + id.IssuerID
	fingerprint, err := wholeFingerprint(home, issuer, prefix)
	if err != nil {
		return err
	}
	body := struct {
		CompromisedAt time.Time `json:"compromisedAt,omitzero"`
	}{compromisedAt}
	revoked, raw, err := cli.Send[client.KeyAnswer](home, http.MethodPost, issuer+"/keys/"+fingerprint+"/revoke", body)
	if err != nil {
		return err
	}
	warnOfUnrecordedDate(cmd, &revoked.Key, compromisedAt)
	if err := unfinishedRevocation(cmd,
		confirmKeyRevocation(cmd, id, home, fingerprint, revoked.Key.RevokedAt, compromisedAt),
		vouchForRevoked(cmd, id, home, fingerprint, compromisedAt),
		declareTheft(cmd, id, home, fingerprint, compromisedAt),
	); err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	switch own := id.fingerprint(); {
	case own == revoked.Key.Fingerprint:
		cli.Note(cmd, "warning: this is the key that signs here, and nothing that it signs is accepted "+
			"from now on. To sign with a new one: mir issuer key new")
	case own == "" && id.File.KeyFile != "":
		cli.Note(cmd, "If this is the key that signs here, %s, create a new one: mir issuer key new", id.File.KeyFile)
	}
	return cli.Print(cmd, "%s: %s\n", revoked.Key.Fingerprint, keyState(&revoked.Key))
}

// warnOfUnrecordedDate warns if a key's revocation lacks the date that was given. declareTheft then either
// declares that date, or prints the commands that do.
func warnOfUnrecordedDate(cmd *cobra.Command, key *client.IssuerKey, given time.Time) {
	if !given.IsZero() && key.CompromisedAt.UnixMilli() != given.UnixMilli() {
		cli.Note(cmd, "warning: the key was already revoked, so its revocation does not record this date. Only your "+
			"domain can declare it now, with a key that it publishes (see `mir key compromised`).")
	}
}

// unfinishedRevocation returns the first error of the steps after a revocation, and says what to do.
func unfinishedRevocation(cmd *cobra.Command, results ...error) error {
	err := cmp.Or(results...)
	if err != nil {
		cli.Note(cmd, "The key is revoked, but some of the statements that go with that may be missing. "+
			"Repeat the command to send them.")
	}
	return err
}

// wholeFingerprint finds the issuer's only key whose fingerprint starts with text.
func wholeFingerprint(home *cli.Client, issuer, text string) (string, error) {
	text = strings.ToLower(text)
	if cli.SubjectPattern.MatchString(text) {
		return text, nil
	}
	if len(text) < minFingerprintChars || strings.Trim(text, "0123456789abcdef") != "" {
		return "", cli.WithHint(fmt.Sprintf("%q is not a fingerprint", text),
			fmt.Sprintf("It has 64 hex digits, and the first %d are enough: mir issuer key list",
				minFingerprintChars))
	}
	record, _, err := cli.Get[client.IssuerRecord](home, issuer)
	if err != nil {
		return "", err
	}
	found := ""
	for _, k := range record.Keys {
		if !strings.HasPrefix(k.Fingerprint, text) || !cli.SubjectPattern.MatchString(k.Fingerprint) {
			continue
		}
		if found != "" {
			return "", fmt.Errorf("two keys start with %s: give more of the fingerprint", text)
		}
		found = k.Fingerprint
	}
	if found == "" {
		return "", cli.Rejected(cli.WithHint("the issuer has no key whose fingerprint starts with "+text,
			"`mir issuer key list` lists them."))
	}
	return found, nil
}
