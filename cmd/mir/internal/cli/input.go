package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/textfile"
	"mirnode/internal/format/document"
	"mirnode/protocol"
)

// StdinName names standard input where a file is expected.
const StdinName = "-"

// ReadFile reads a file, a pipe or env:NAME of at most max bytes.
func ReadFile(path string, max int64) ([]byte, error) {
	f, err := textfile.Open(path, max)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // a file that was only read
	data, err := textfile.ReadBounded(f, max)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

// ReadInput reads the named file, or standard input for "-", of at most max bytes.
func ReadInput(cmd *cobra.Command, name string, max int64) ([]byte, error) {
	return readInput(cmd, name, max, textfile.ReadBounded)
}

func readInput(cmd *cobra.Command, name string, max int64,
	readAll func(io.Reader, int64) ([]byte, error)) ([]byte, error) {
	in, err := openSmall(cmd, name, max)
	if err != nil {
		return nil, err
	}
	defer in.Close() //nolint:errcheck // a file that was only read
	data, err := readAll(in, max)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", InputName(name), err)
	}
	return data, nil
}

func openSmall(cmd *cobra.Command, name string, max int64) (io.ReadCloser, error) {
	if name == StdinName {
		return OpenInput(cmd, name)
	}
	return textfile.Open(name, max)
}

// InputName returns the name of an input for people.
func InputName(name string) string {
	if name == StdinName {
		return "standard input"
	}
	return name
}

// ReadText reads a file or standard input as textfile.Read does, so it accepts all usual encodings and line
// ends. The limit counts bytes of UTF-8. Read secrets with ReadInput: there each byte counts.
func ReadText(cmd *cobra.Command, name string, max int64) ([]byte, error) {
	return readInput(cmd, name, max, textfile.ReadAll)
}

// ByteOrderMark returns the encoding of a byte order mark at the beginning, "" if there is none.
// Use it where each byte counts and a mark must be refused.
func ByteOrderMark(data []byte) string {
	switch {
	case bytes.HasPrefix(data, []byte("\xef\xbb\xbf")):
		return "UTF-8"
	case bytes.HasPrefix(data, []byte("\xff\xfe")), bytes.HasPrefix(data, []byte("\xfe\xff")):
		return "UTF-16"
	}
	return ""
}

// UnixLines converts CR LF and CR line ends to LF.
func UnixLines(text string) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
}

// FlagText cleans a flag's text that may come from a file, as in --context "$(cat FILE)". The shell
// removes trailing LF only, which leaves the CR of Windows line ends.
func FlagText(value string) string {
	value = strings.TrimPrefix(value, "\ufeff")
	if !strings.Contains(value, "\r") {
		return value
	}
	return strings.TrimRight(UnixLines(value), "\n")
}

// FlagTexts applies FlagText to several texts in place.
func FlagTexts(list []string, texts ...*string) {
	for i := range list {
		texts = append(texts, &list[i])
	}
	for _, text := range texts {
		*text = FlagText(*text)
	}
}

// StandardInput returns standard input. On a terminal it explains how to end it. Unless it is a
// regular file, reading stops on an interrupt.
func StandardInput(cmd *cobra.Command) io.Reader {
	in := cmd.InOrStdin()
	f, ok := in.(*os.File)
	if !ok {
		return in
	}
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		return in
	}
	if _, on := Terminal(f); on {
		Note(cmd, "Reading standard input; end it with Ctrl-D.")
	}
	return interruptible(cmd.Context(), in)
}

// interruptible reads in until ctx ends, then returns ErrInterrupted. A read that is blocked cannot
// be stopped and its goroutine stays.
func interruptible(ctx context.Context, in io.Reader) io.Reader {
	out, w := io.Pipe()
	context.AfterFunc(ctx, func() { w.CloseWithError(ErrInterrupted) })
	go func() {
		_, err := io.Copy(w, in)
		w.CloseWithError(err)
	}()
	return out
}

// InputArgument returns the single argument of a command that takes one input, or "-".
func InputArgument(args []string) string {
	if len(args) == 0 {
		return StdinName
	}
	return args[0]
}

// OpenInput opens the named file, or standard input for "-", as a stream.
func OpenInput(cmd *cobra.Command, name string) (io.ReadCloser, error) {
	if name == StdinName {
		return io.NopCloser(StandardInput(cmd)), nil
	}
	return os.Open(name)
}

// ReadDocument reads an input that should be one claim. If it is over MaxDocumentBytes, the result
// is too large for a claim too, or is a saved proof. A file may have a byte order mark. Standard
// input is read byte for byte, because implementations of the protocol are tested through it.
func ReadDocument(cmd *cobra.Command, name string) ([]byte, error) {
	data, err := readInput(cmd, name, document.MaxProofBytes, func(in io.Reader, max int64) ([]byte, error) {
		if name == StdinName {
			return textfile.ReadBounded(in, max)
		}
		// A file that is not text gets a verdict too, in which the parser names the cause.
		text, err := textfile.ReadBounded(textfile.NewDecoder(in), max)
		return textfile.WithLineFeeds(text), err
	})
	tooLarge := len(data) > MaxDocumentBytes && document.Identify(data).Kind != document.Proof
	if tooLarge || errors.Is(err, textfile.ErrTooLarge) {
		return make([]byte, MaxDocumentBytes+1), nil // too large for a claim
	}
	return data, err
}

// MaxDocumentBytes bounds an input that should be one claim. It is well above the protocol's limit,
// so that a claim that is too large still gets a verdict and white space around a valid one is
// accepted.
const MaxDocumentBytes = 16 * protocol.MaxClaimBytes

// Exists reports whether a file, folder or link exists at path.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
