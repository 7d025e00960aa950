package assertion

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/mediatype"
)

// NewHashCommand returns `mir hash`.
func NewHashCommand() *cobra.Command {
	return &cobra.Command{
		Use:         "hash [FILE|-]...",
		Short:       "Print the SHA-256 of files",
		Annotations: map[string]string{onlyHashes: "true"},
		Long: "Prints the SHA-256 of each file (or of standard input), in the form of shasum -a 256 and sha256sum.\n" +
			"Files of any size are read as a stream.",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				args = []string{cli.StdinName}
			}
			return hashAll(cmd, args)
		},
	}
}

// hashAll hashes small files on all processors, and others one by one, with their progress.
func hashAll(cmd *cobra.Command, names []string) (failed error) {
	out, asJSON := bufio.NewWriter(cmd.OutOrStdout()), cli.WantsJSON(cmd)
	_, onTerminal := cli.Terminal(cmd.OutOrStdout())
	err := cli.InOrder(cmd.Context(), 4*runtime.GOMAXPROCS(0), func(give func(func() []*artifact) error) error {
		for block := range slices.Chunk(names, 256) {
			if err := give(func() []*artifact { return hashSmall(block) }); err != nil {
				return err
			}
		}
		return nil
	}, func(block []*artifact) error {
		for _, a := range block {
			if a.hash == "" {
				_ = out.Flush() // the last one returns the error
				if a = hashOrReport(cmd, a.path); a == nil {
					failed = cli.Misuse(nil)
					continue
				}
			}
			if a.placeholder != "" {
				cli.Note(cmd, "warning: %s %s", a.path, a.placeholder)
			}
			if !asJSON {
				printHash(out, a.hash, a.path, onTerminal)
			} else if err := cli.PrintJSON(cmd, hashed{a.hash, strings.ToValidUTF8(a.path, "\uFFFD")}); err != nil {
				return err
			}
		}
		return out.Flush()
	}, out.Flush)
	return cmp.Or(err, failed)
}

type hashed struct {
	SHA256 string `json:"sha256"`
	File   string `json:"file"`
}

func hashOrReport(cmd *cobra.Command, name string) *artifact {
	a, err := readArtifact(cmd, name)
	if hash, ok := hashArgument(name); ok && errors.Is(err, fs.ErrNotExist) {
		err = cli.WithHint("this is already a SHA-256, and no file has that name",
			"To look up its file: mir lookup "+hash)
	}
	if err != nil {
		cli.PrintError(cmd, err)
	}
	return a
}

// hashSmall leaves those without a hash that are no small regular files.
func hashSmall(names []string) (block []*artifact) {
	buffer := make([]byte, hashBufferBytes/4)
	for _, name := range names {
		a := &artifact{path: name}
		block = append(block, a)
		data := readSmall(name, buffer)
		if len(data) == 0 {
			continue
		}
		// Detecting the type takes longer than hashing, and only a text contradicts a name.
		if start := data[:min(len(data), mediatype.SniffBytes)]; utf8.Valid(start[:min(len(start), 16)]) &&
			slices.Contains(mediaExtensions(), strings.ToLower(filepath.Ext(name))) {
			a.mime = mediatype.Of(name, start)
		}
		sum := sha256.Sum256(data)
		a.hash = hex.EncodeToString(sum[:])
		a.placeholder, _ = placeholder(name, data[:min(len(data), maxDigestText+1)], a.mime)
	}
	return block
}

// readSmall returns nil unless it reads all of a regular file. It avoids os.Open, which makes five more system calls.
func readSmall(name string, buffer []byte) []byte {
	info, err := os.Stat(name)
	if name == cli.StdinName || err != nil || !info.Mode().IsRegular() || info.Size() >= int64(len(buffer)) {
		return nil
	}
	file, err := syscall.Open(name, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(file) //nolint:errcheck // it is only read
	if n, err := syscall.Read(file, buffer); err == nil && int64(n) == info.Size() {
		return buffer[:n]
	}
	return nil
}

// printHash writes a line like sha256sum: a name with a line break or a backslash is escaped and
// marked. On a terminal, the other control characters are escaped too; a pipe gets them unchanged, so
// that `sha256sum --check` finds the file.
func printHash(out io.Writer, sum, name string, onTerminal bool) {
	bom := ""
	if strings.ContainsAny(name, "\\\n\r") {
		bom = `\`
		name = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`).Replace(name)
	}
	if onTerminal {
		name = cli.Printable(name)
	}
	fmt.Fprintf(out, "%s%s  %s\n", bom, sum, name)
}
