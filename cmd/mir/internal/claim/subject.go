package claim

import (
	"bufio"
	"errors"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
)

const (
	flagUser       = "user"
	flagUserAsIs   = "user-as-is"
	flagSecretFile = "secret-file"
	flagSecretAsIs = "secret-as-is"
	flagGuessable  = "guessable-ids"
)

// NewSubjectCommand returns `mir subject`.
func NewSubjectCommand() *cobra.Command {
	var domain string
	cmd := &cobra.Command{
		Use:   "subject --domain DOMAIN --user ID [--secret-file FILE]",
		Short: "Derive a subject from a user's ID",
		Long: "Prints the subject that stands for a user in a domain's claims: the hex SHA-256 of \"domain:ID\", or\n" +
			"with a secret its HMAC-SHA256, which cannot be guessed. Only long, random IDs such as UUIDs are\n" +
			"accepted without a secret. Keep the secret: with another one, the same user gets another subject.\n\n" +
			"With --user - it reads a list from standard input, one ID per line, and prints one subject per line in\n" +
			"the same order. It stops at the first line without a valid ID, and the error names it. Rows of a\n" +
			"table, the name of a column, and what spreadsheets write into broken cells are not valid IDs.\n" +
			"White space around an ID is ignored, with a warning. With --user-as-is, every byte of the ID is used.",
		Example: `  mir subject --domain shop.example.com --user 5f0c2b1e-7d7f-4a53-9f1c-0d6c5ce2f9aa
  openssl rand -hex 32 > .mir/subject.secret
  mir subject --domain shop.example.com --secret-file .mir/subject.secret --user - < users.txt > subjects.txt`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runSubject(cmd, domain) },
	}
	cmd.Flags().StringVar(&domain, "domain", "", "domain that the user belongs to")
	addUserFlags(cmd, "your own ID of the user, or - to read a list of them from standard input, one per line")
	cli.RequireFlags(cmd, "domain", flagUser)
	return cmd
}

// addUserFlags adds the flags that deriveSubject reads.
func addUserFlags(cmd *cobra.Command, usage string) {
	cmd.Flags().String(flagUser, "", usage)
	cmd.Flags().Bool(flagUserAsIs, false, "use every byte of the ID, including white space around it, without "+
		"checking it;\n"+
		"use this if earlier subjects were derived that way")
	addSecretFlags(cmd)
}

func runSubject(cmd *cobra.Command, domain string) error {
	host, err := cli.DomainFlag("domain", domain)
	if err != nil {
		return err
	}
	derived, err := newSubjects(cmd)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(cmd.OutOrStdout())
	show := func(text string) error {
		subject, err := derived.of(host, text)
		if err != nil {
			return err
		}
		if cli.WantsJSON(cmd) {
			return cli.WriteJSON(out, map[string]string{"subject": subject})
		}
		return cli.WriteData(out, []byte(subject+"\n"))
	}
	if user := cli.Flag(cmd, flagUser); user == cli.StdinName {
		err = eachUser(cli.StandardInput(cmd), derived.asIs, show, out.Flush)
	} else {
		err = show(user)
	}
	return errors.Join(err, out.Flush())
}

// deriveSubject derives the subject of the user in --user or on standard input.
func deriveSubject(cmd *cobra.Command, domain string) (string, error) {
	host, err := cli.DomainFlag("domain", domain)
	if err != nil {
		return "", err
	}
	derived, err := newSubjects(cmd)
	if err != nil {
		return "", err
	}
	user := cli.Flag(cmd, flagUser)
	if user == cli.StdinName {
		if user, err = singleUser(cli.StandardInput(cmd), derived.asIs); err != nil {
			return "", err
		}
	}
	return derived.of(host, user)
}

var (
	mailPattern  = lazyregexp.New(`^[^@\s]+@[^@\s]+\.[^@\s.]+$`)
	phonePattern = lazyregexp.New(`^((\+|00|\()[0-9 ()./-]{6,24}|[0-9]{2,5}[ ()./-][0-9 ()./-]{4,20}|` +
		`[0-9]{10,15})$`)
)

// identifying names the kind of personal data that an ID looks like, "" if none.
func identifying(user string) string {
	user = strings.TrimSpace(user)
	switch {
	case mailPattern.MatchString(user):
		return "an email address"
	case phonePattern.MatchString(user):
		return "a phone number"
	}
	return ""
}

// minEntropyBits is the protocol's minimum for hashing an ID without a secret (section 3).
const minEntropyBits = 128

var (
	idPart = lazyregexp.New(`[\pL\pN]+`)
	// idWords matches a part of an ID that probably has fixed words, as in gid://shop/Customer/4711 or
	// customerNumber4711.
	idWords = lazyregexp.New(`^(?:\p{Lu}?\p{Ll}{2,16}(?:\p{Lu}\p{Ll}{2,16})*|\p{Lu}{3,16})(?P<number>[0-9]*)$`)
	hexPart = lazyregexp.New(`^[0-9a-fA-F]*$`)
)

// guessable reports whether an ID has less than minEntropyBits even if each character outside its words
// was random. Digits count as hexadecimal, because a random ID may happen to have no letter.
func guessable(user string) bool {
	var random strings.Builder
	for _, part := range idPart.FindAllString(user, -1) {
		if !hexPart.MatchString(part) {
			part = idWords.ReplaceAllString(part, "${number}")
		}
		random.WriteString(part)
	}
	text := random.String()
	characters, alphabet := utf8.RuneCountInString(text), 36.0
	switch {
	case hexPart.MatchString(text):
		alphabet = 16
	case text != strings.ToLower(text) && text != strings.ToUpper(text): // base64, whose signs count too
		characters, alphabet = utf8.RuneCountInString(user), 64
	}
	return float64(characters)*math.Log2(alphabet) < minEntropyBits
}
