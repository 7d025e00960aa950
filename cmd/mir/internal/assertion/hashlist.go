package assertion

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/document"
	"mirnode/internal/format/sharelink"
)

// This file lets `mir lookup -` take a list with one SHA-256 on each line.

const (
	// takesHashLists annotates a command that reads such a list from standard input.
	takesHashLists = "takes-hash-lists"
	// maxHashList bounds the list, in bytes. That is room for a million hashes.
	maxHashList = 64 << 20
)

// hashList collects the text of a list while standard input is hashed. A nil list discards what it gets.
type hashList struct{ text []byte }

// newHashList returns a list if an input begins with two lines that each have a hash, and otherwise nil. The hashes
// in a claim must stay on this machine, so a claim is never a list.
func newHashList(head []byte) *hashList {
	text := string(textfile.WithLineFeeds(textfile.Decode(head)))
	hashes := 0
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		if hashInLine(line) == "" {
			return nil
		}
		if hashes++; hashes == 2 {
			break
		}
	}
	if hashes < 2 || document.IsPrivate(text) {
		return nil
	}
	return new(hashList)
}

// Write implements [io.Writer].
func (l *hashList) Write(p []byte) (int, error) {
	if l == nil {
		return len(p), nil
	}
	if len(l.text)+len(p) > maxHashList {
		return 0, cli.WithHint(fmt.Sprintf("the list of hashes is larger than %d MiB", maxHashList>>20),
			"Divide it, for example with `split -l 100000`.")
	}
	l.text = append(l.text, p...)
	return len(p), nil
}

// artifacts returns the files that the list names. A line that names none is an error, because the exit code
// would otherwise say nothing about its file.
func (l *hashList) artifacts() (files []*artifact, _ error) {
	number := 0
	for data := range bytes.Lines(textfile.WithLineFeeds(textfile.Decode(l.text))) {
		number++
		line := strings.TrimSpace(string(data))
		if line == "" {
			continue
		}
		hash := hashInLine(line)
		if hash == "" || document.IsPrivate(line) {
			return nil, cli.WithHint(
				fmt.Sprintf("line %d of standard input is not one file's SHA-256, so nothing was looked up", number),
				"Put one SHA-256 on each line, by itself or as sha256sum prints it.")
		}
		file, err := artifactIn(line, hash)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// hashInLine returns the SHA-256 that a line gives for a file, or "" if there is not exactly one.
func hashInLine(line string) string {
	if hash, ok := hashArgument(line); ok {
		return hash
	}
	if besideID, isQuestion := sharelink.HashBesideID(line); besideID != "" && !isQuestion {
		return ""
	}
	hash, _ := findDigest([]byte(line)) // the caller names the line
	return hash
}

// lookupArtifacts returns the file that an argument of `mir lookup` names, or those of a list on standard input.
func lookupArtifacts(cmd *cobra.Command, arg string) ([]*artifact, error) {
	a, err := argumentArtifact(cmd, arg)
	if err != nil {
		return nil, err
	}
	if a.list != nil {
		cli.Note(cmd, "Standard input is a list of SHA-256s, so the look-up is about the files with those hashes.")
		return a.list.artifacts()
	}
	if a, err = meantArtifact(cmd, a); err != nil {
		return nil, err
	}
	return []*artifact{a}, nil
}
