package assertion

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"syscall"
	"unicode"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/document"
	"mirnode/internal/format/sharelink"
)

// argumentArtifact reads what an argument names: a file, "-" for standard input, or a remote file
// by its SHA-256, which is given as a tool prints it or in a look-up link. A file that exists is always
// read, because anybody can name a forgery after the genuine file's hash.
func argumentArtifact(cmd *cobra.Command, arg string) (*artifact, error) {
	if info, err := os.Stat(arg); err == nil && !info.IsDir() {
		return readArtifact(cmd, arg)
	}
	text := strings.TrimSpace(arg)
	if hash, ok := hashArgument(text); ok {
		return remoteArtifact(hash), nil
	}
	if isPasted([]string{arg}) {
		return nil, cli.WithHint("this is the text of a claim, and not a file or its SHA-256",
			"To check the claim, save it as a file and run: mir lookup FILE")
	}
	linked := ""
	if q, ok := sharelink.SoleQuestionIn(text); ok && !q.IsOfAssertion() {
		linked = q.ID
	} else if !ok && strings.Contains(text, "://") && !sharelink.HasID(text) {
		linked = sharelink.LinkedHash(text)
	}
	if strings.HasPrefix(text, "https://") || strings.HasPrefix(text, "http://") {
		// The address may be that of another site, or a line may end within it.
		if a, err := linkedArtifact(text); err == nil || linked == "" || errors.Is(err, errUserInLink) {
			return a, err
		}
	}
	if linked != "" {
		return artifactIn(text, linked)
	}
	if text == cli.StdinName {
		return readArtifact(cmd, cli.StdinName)
	}
	if _, err := os.Lstat(arg); err == nil {
		return readArtifact(cmd, arg)
	}
	besideID, isQuestion := sharelink.HashBesideID(text)
	if besideID != "" && !isQuestion {
		return nil, explained("this", errIDAndHash)
	}
	if sharelink.EndsLikeFileName(text) && !sharelink.IsChecksumLine(text) {
		return readNamed(cmd, text)
	}
	hash, err := findDigest([]byte(arg))
	if err == nil {
		hash = cmp.Or(hash, besideID) // findDigest passes over a long text
	}
	if hash != "" {
		return artifactIn(text, hash)
	}
	if strings.HasPrefix(text, "claim_") || strings.HasPrefix(text, "assertion_") {
		return nil, cli.WithHint(fmt.Sprintf("%q is not a file or its SHA-256", text),
			"`mir lookup` also takes an ID, which is claim_ or assertion_ followed by 64 hex digits.")
	}
	if err != nil {
		return nil, explained(fmt.Sprintf("%q", arg), err)
	}
	return readNamed(cmd, text)
}

var errIDAndHash = cli.WithHint("a text with both an ID and a hash",
	"Give only one of the two as the argument: the ID of the claim or the statement, or the file's SHA-256.")

// readNamed is readArtifact for an argument, and says what else the user can give if the file is missing.
func readNamed(cmd *cobra.Command, name string) (*artifact, error) {
	a, err := readArtifact(cmd, name)
	if !errors.Is(err, os.ErrNotExist) && !errors.Is(err, syscall.ENAMETOOLONG) {
		return a, err
	}
	hint := "A SHA-256 has 64 hex digits. Look-up links work too: https://…/assertions?hash=…"
	if digestWord.MatchString(name) {
		hint = "Check the name and the folder. If you mean the ID or the hash in this text, give it by itself, but " +
			"the answer then says nothing about a file with this name."
	}
	return nil, cli.WithHint(fmt.Sprintf("there is no such file: %q is neither a file nor a SHA-256", name), hint)
}

// remoteArtifact returns a file of which only the hash is known.
func remoteArtifact(hash string) *artifact {
	a := &artifact{path: hash, hash: hash, remote: true}
	if hash == emptySHA256 {
		a.placeholder = "is the hash of every empty file and of every failed download"
	}
	return a
}

// artifactIn is remoteArtifact for a hash in a text. It keeps the question of any link to that hash.
func artifactIn(text, hash string) (*artifact, error) {
	a := remoteArtifact(hash)
	q := sharelink.QuestionIn(text, hash)
	if q.Query() != "" {
		a.link = q
	}
	if err := checkLink(q); err != nil {
		return nil, err
	}
	return a, nil
}

// checkLink returns an error with a hint if the question of a link cannot be answered.
func checkLink(q sharelink.Question) error {
	if err := q.Check(); err != nil {
		return cli.WithHint(err.Error(), "Ask for the link again, or look up the file itself.")
	}
	return nil
}

// sharePath is that of a file's page or proof, also at the end of a sentence.
var sharePath = lazyregexp.New(`^(.*)/(?:a|proof)/([0-9a-fA-F]{64})\b`)

var errUserInLink = errors.New("this is not a look-up link: it has a user name before the host")

// linkedArtifact parses a public look-up link, as `mir assert` prints it. Other words may follow the link.
func linkedArtifact(text string) (*artifact, error) {
	address := text
	if end := strings.IndexFunc(text, unicode.IsSpace); end >= 0 {
		address = text[:end]
	}
	link, err := url.Parse(address)
	if err != nil || link.Host == "" { // not shown: it may contain a password
		return nil, errors.New("this is not a look-up link: it is malformed, or has no host")
	}
	if link.User != nil {
		return nil, errUserInLink
	}
	hash, ok := hashArgument(link.Query().Get("hash"))
	if parts := sharePath.FindStringSubmatch(link.Path); parts != nil && !ok {
		hash, ok, link.Path = strings.ToLower(parts[2]), true, parts[1]+"/assertions"
	}
	if inner := cmp.Or(link.Query().Get("url"), link.Query().Get("u")); !ok &&
		(strings.Contains(inner, "/assertions") || strings.Contains(inner, "/a/")) {
		// A mail program or a social network has wrapped the link in its own.
		return linkedArtifact(inner + text[len(address):])
	}
	if !ok {
		return nil, cli.WithHint(fmt.Sprintf("the link %s contains no SHA-256", text),
			"A link to a file or a record ends in 64 hex digits. To look up a file on the web, download it first.")
	}
	a, err := artifactIn(text, hash)
	if err != nil {
		return nil, err
	}
	node := &url.URL{Scheme: link.Scheme, Host: link.Host}
	for _, path := range []string{"/assertions/lookup", "/assertions"} {
		if prefix, ok := strings.CutSuffix(strings.TrimRight(link.Path, "/"), path); ok {
			node.Path = prefix
			a.node = node.String()
			break
		}
	}
	return a, nil
}

// lookupArtifact is argumentArtifact for look-ups. It refuses the text of a hash, and a pointer to
// a file: nobody makes assertions about these, and the empty answer would be taken for one about
// the real file.
func lookupArtifact(cmd *cobra.Command, arg string) (*artifact, error) {
	a, err := argumentArtifact(cmd, arg)
	if err != nil {
		return nil, err
	}
	return meantArtifact(cmd, a)
}

// meantArtifact returns the file that a look-up is about, which may be one whose hash is in the given file.
func meantArtifact(cmd *cobra.Command, a *artifact) (*artifact, error) {
	if a.private && a.path == cli.StdinName && a.signed.Kind == document.File {
		cli.Note(cmd, "Standard input looks like a part of a claim, so the hashes in it stay on this machine, and the "+
			"look-up is about the text itself. To look up a file by its hash, give only that hash.")
	}
	if a.private {
		a.digest, a.digestError = "", nil
	}
	a.signed.noteUnchecked(cmd, a.path)
	switch input := a.path == cli.StdinName; {
	case input && a.placeholder != "" && !a.pointer:
		return nil, cli.WithHint("standard input "+a.placeholder,
			"Perhaps the previous command failed. To hash the text itself, use: mir hash -")
	case input && a.digestError != nil:
		return nil, explained("standard input", a.digestError)
	case input && a.digest != "":
		cli.Note(cmd,
			"Standard input contains a SHA-256, so the look-up is about the file with that hash. To hash the text "+
				"itself, use: mir hash -")
		return artifactIn(a.digestText, a.digest)
	case a.pointer && a.digest != "":
		cli.Note(cmd,
			"%s %s. The look-up uses the hash in the pointer, so it is about the real file.", a.path, a.placeholder)
		a.hash = a.digest
	case a.placeholder != "":
		cli.Note(cmd, "warning: %s %s.", a.path, a.placeholder)
	case errors.Is(a.digestError, errUnmarkedUTF16):
		cli.Note(cmd, "warning: %s is in UTF-16 without a byte order mark, so the look-up is only about the "+
			"file itself. If it contains a claim or a proof, save it as UTF-8.", a.path)
	case a.digest != "":
		cli.Note(cmd,
			"%s is a text that contains a SHA-256, and the look-up is about the text. To look up the file with that "+
				"hash, run: mir lookup %s", a.path, a.digest)
	}
	return a, nil
}

// checkSignable refuses to sign an assertion about a file that its owner probably takes for another
// one.
func (a *artifact) checkSignable() error {
	const asIs = "If you mean this file itself, add --" + flagAsIs
	name := a.path
	if name == cli.StdinName {
		name = "standard input"
	}
	switch {
	case a.placeholder != "" && !a.pointer && a.digest != "":
		return cli.WithHint(name+" "+a.placeholder, "It contains a SHA-256. For the file with that hash: --hash "+
			a.digest+". "+asIs)
	case a.placeholder != "" && !a.pointer:
		return cli.WithHint(name+" "+a.placeholder, asIs)
	case a.placeholder != "":
		return cli.WithHint(name+" "+a.placeholder, "For the real file: --hash "+cmp.Or(a.digest, "SHA-256")+
			". "+asIs)
	case a.path == cli.StdinName && a.digest != "":
		return cli.WithHint(name+" is a text that contains a SHA-256, not the file",
			"For the file with that hash: --hash "+a.digest+". "+asIs)
	case a.path == cli.StdinName && a.digestError != nil:
		return cli.WithHint(name+" is "+cli.FaultOf(a.digestError).Message, asIs)
	}
	return nil
}

// explained adds the name of the text to an error of findDigest.
func explained(name string, err error) error {
	f := cli.FaultOf(err)
	return cli.WithHint(name+" is "+f.Message, f.Hint)
}
