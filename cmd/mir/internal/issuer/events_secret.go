package issuer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// A subject secret travels with the digests of the users whom its domain has erased. Other programs read
// the secret's file, so the digests are in a second file beside it, as a JSON list.

const (
	// maxSubjectSecret bounds a file with a subject secret, in bytes.
	maxSubjectSecret = 2 << 10
	// erasedSuffix follows the name of a secret's file in that of its erased users.
	erasedSuffix = ".erased"
	// maxErasedUsers bounds what a home can make this program hold, and maxErasedBytes bounds their file.
	maxErasedUsers = 2_000_000
	maxErasedBytes = 128 * maxErasedUsers

	flagNewSecret = "new-secret"
)

// secretPath returns the path of an issuer's subject secret at its home.
func secretPath(issuer string) string { return "/issuers/" + issuer + "/events/subject-secret" }

// exportSecret returns the secret of a domain, or of the verified one for "", with all its erased users.
func exportSecret(home *cli.Client, issuer, domain string) (*client.ExportedSecret, error) {
	var erased []client.ErasedUser
	order := struct {
		Domain string `json:"domain,omitempty"`
		Cursor string `json:"cursor,omitempty"`
	}{Domain: domain}
	for range maxErasedUsers / client.MaxErasedUsers {
		page, _, err := cli.Send[client.ExportedSecret](home, http.MethodPost, secretPath(issuer)+"/export", order)
		if err != nil {
			return nil, err
		}
		if len(page.ErasedUsers) > client.MaxErasedUsers {
			break
		}
		erased = append(erased, page.ErasedUsers...)
		if page.NextCursor == "" {
			page.ErasedUsers = erased
			return page, nil
		}
		order.Cursor = page.NextCursor
	}
	return nil, cli.WrongAnswer("its list of erased users is too long")
}

// importSecret sends the erased users first, because the home accepts events as soon as it has the secret.
func importSecret(
	home *cli.Client, issuer string, s *client.ExportedSecret,
) (_ *client.ImportedSecret, raw []byte, _ error) {
	path := secretPath(issuer) + "/import"
	for page := range slices.Chunk(s.ErasedUsers, client.MaxErasedUsers) {
		body := map[string][]client.ErasedUser{"erasedUsers": page}
		if _, _, err := cli.Send[client.ImportedSecret](home, http.MethodPost, path, body); err != nil {
			return nil, nil, err
		}
	}
	return cli.Send[client.ImportedSecret](home, http.MethodPost, path, map[string]string{"secret": s.Secret})
}

// readSecret reads a subject secret, and the erased users beside it.
func readSecret(cmd *cobra.Command, file string) (*client.ExportedSecret, error) {
	data, err := cli.ReadInput(cmd, file, maxSubjectSecret)
	if err != nil {
		return nil, secret.File(err) // the argument may be the secret itself
	}
	cli.WarnOfReaders(cmd, file)
	read := new(client.ExportedSecret)
	read.Secret = strings.TrimRight(string(data), "\r\n")
	if file != cli.StdinName && !secret.Fixed(file) {
		read.ErasedUsers, err = readErased(file)
	}
	return read, err
}

// readErased returns the erased users beside a secret's file, if there are any.
func readErased(secretFile string) (users []client.ErasedUser, _ error) {
	data, err := textfile.Read(secretFile+erasedSuffix, maxErasedBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && json.Unmarshal(data, &users) != nil {
		err = cli.WithHint(secretFile+erasedSuffix+" is not a list of erased users",
			"Put your copy of that file back, or move this one away.")
	}
	return users, err
}

// keepErased adds erased users to those beside a secret's file. It removes none, because a home that was
// restored may have lost some.
func keepErased(secretFile string, users []client.ErasedUser) error {
	if len(users) == 0 {
		return nil
	}
	kept, err := readErased(secretFile)
	if err != nil {
		return err
	}
	times := latestErasures(slices.Concat(kept, users))
	merged := make([]client.ErasedUser, 0, len(times))
	for _, digest := range slices.Sorted(maps.Keys(times)) {
		merged = append(merged, client.ErasedUser{Digest: digest, ErasedAt: times[digest]})
	}
	data, err := json.Marshal(merged)
	if err != nil {
		return err
	}
	return atomicfile.ReplaceSecret(secretFile+erasedSuffix, append(data, '\n'))
}

// latestErasures returns the time of each user's latest erasure, by digest.
func latestErasures(users []client.ErasedUser) map[string]time.Time {
	times := make(map[string]time.Time, len(users))
	for _, user := range users {
		if user.ErasedAt.After(times[user.Digest]) {
			times[user.Digest] = user.ErasedAt
		}
	}
	return times
}

func newExportSecretCommand() *cobra.Command {
	cmd := newExportCommand("export-secret", "the subject secret",
		"Whoever has it can find out which subject is which of your users. `mir subject --secret-file FILE` "+
			"reads it.\nKeep a copy: without it, your users get other subjects if the node loses it.\n\n"+
			"If you have erased users, their digests go into FILE"+erasedSuffix+". Keep both files together.",
		func(cmd *cobra.Command, home *cli.Client, issuer, file string) (_ string, err error) {
			domain := cli.Flag(cmd, flagDomain)
			if domain != "" {
				if domain, err = cli.DomainFlag(flagDomain, domain); err != nil {
					return "", err
				}
			}
			exported, err := exportSecret(home, issuer, domain)
			if err != nil {
				return "", err
			}
			if exported.State == client.SecretNeeded {
				cli.Note(cmd, "warning: the node has created this secret, but does not use it, because the domain "+
					"may have had another. %s", chooseSecretHint)
			}
			if err := keepErased(file, exported.ErasedUsers); err != nil {
				return "", err
			}
			if erased := len(exported.ErasedUsers); erased > 0 {
				cli.Note(cmd, "%s has the digests of %s. Keep it beside the secret.", file+erasedSuffix,
					amount.Count(erased, "erased user"))
			}
			return exported.Secret, nil // without a line feed, which a program might take for a part of it
		})
	cmd.Flags().String(flagDomain, "", "a former domain of the issuer (default: its domain)")
	return cmd
}

const chooseSecretHint = "Import the secret that the domain has used before with `mir issuer events import-secret " +
	"FILE`. If it has never had one, run `mir issuer events start --" + flagNewSecret + "`."

func addNewSecretFlag(cmd *cobra.Command) {
	cmd.Flags().Bool(flagNewSecret, false, "use a new subject secret although the domain has public claims or has "+
		"moved here; users who already have subjects get new ones")
}

func wantsNewSecret(cmd *cobra.Command) bool {
	wanted, _ := cmd.Flags().GetBool(flagNewSecret) // false if the command lacks the flag
	return wanted
}

// checkNewSecret refuses --new-secret while the identity's folder has another secret that the home would take,
// because all users would get new subjects for good. The domain is "" for the verified one.
func checkNewSecret(cmd *cobra.Command, id *Identity, home *cli.Client, domain string) error {
	if !wantsNewSecret(cmd) {
		return nil
	}
	key, err := home.OwnKey()
	if err != nil || key == nil { // a home without that route knows no new secrets either
		return err
	}
	domain = cmp.Or(domain, key.Domain)
	shop, err := readShopFiles(cmd, id, id.IssuerID, domain)
	if err != nil {
		return err
	}
	saved, err := shop.secret()
	if err != nil || saved.Secret == "" {
		return err
	}
	held, err := exportSecret(home, id.IssuerID, domain)
	if err != nil && !refusedWith(err, http.StatusNotFound) {
		return err
	}
	if err == nil && (held.Secret == saved.Secret || held.State == client.SecretUsed) {
		return nil
	}
	return cli.Rejected(cli.WithHint(shop.secretFile()+" has the secret from which your users' subjects are derived",
		"To keep their subjects, run `mir issuer events setup "+cli.Printable(domain)+"` without --"+flagNewSecret+
			". To give all users new subjects, move that file away first."))
}

func newImportSecretCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import-secret FILE|-",
		Short: "Derive subjects from your own secret, as you did before",
		Long: "Use this if your domain has derived subjects with `mir subject --secret-file`, with its own program\n" +
			"or at another home, so that your users keep their subjects. Run it before you send the first event.\n" +
			"After that, the node refuses a different secret, because your users would get different subjects.\n\n" +
			"The command also imports the erased users in FILE" + erasedSuffix + ", which export-secret writes.\n" +
			"It keeps a copy of both in the identity's folder.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runImportSecret(cmd, args[0]) },
	}
	AddIssuerFlags(cmd)
	return cmd
}

func runImportSecret(cmd *cobra.Command, file string) error {
	id, home, err := Home(cmd, true)
	if err != nil {
		return err
	}
	read, err := readSecret(cmd, file)
	if err != nil {
		return err
	}
	answer, raw, err := importSecret(home, id.IssuerID, read)
	if err != nil {
		return err
	}
	if id.File.IssuerID == id.IssuerID {
		// An outdated copy would be imported at the next home.
		if err := keepImported(cmd, id, answer.Domain, read); err != nil {
			cli.Note(cmd, "warning: the secret is imported, but %s has no copy of it: %s", id.Folder(), firstLine(err))
		}
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	with := ""
	if erased := len(read.ErasedUsers); erased > 0 {
		with = fmt.Sprintf(", with %s", amount.Count(erased, "erased user"))
	}
	return cli.Print(cmd, "imported for %s%s\n", cli.Printable(answer.Domain), with)
}

func keepImported(cmd *cobra.Command, id *Identity, name string, imported *client.ExportedSecret) error {
	domain, err := cli.DomainArgument(name) // it becomes part of a file's name
	if err != nil {
		return err
	}
	shop, err := readShopFiles(cmd, id, id.IssuerID, domain)
	if err != nil {
		return err
	}
	return shop.keep(imported)
}
