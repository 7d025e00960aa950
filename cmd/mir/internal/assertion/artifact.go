package assertion

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/document"
	"mirnode/internal/format/filename"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/mediatype"
	"mirnode/internal/reading/gather"
)

// artifact is a file that an assertion is about. The file itself never leaves the machine.
type artifact struct {
	path   string             // as it was named; "-" is standard input
	hash   string             // SHA-256, in lower-case hex
	remote bool               // only the hash is known
	node   string             // URL of the node in the look-up link that named the file; "" if no link did
	link   sharelink.Question // what that link asks; it has no ID if the file's hash is all
	size   uint64
	mime   string // type/subtype

	signed  signedText // what kind of document it is, if the command checks signatures
	private bool       // the hashes in its text may be those of a claim, and must not be sent
	scanned *scan.File // see scan; nil if the file is remote

	ahead <-chan *gather.File // see startLookAhead, which uses scanned until it has sent the result

	// What a short text is, or a file that its owner may take for another one.
	digest      string // the SHA-256 in the text
	digestText  string // the text itself, if it has that digest
	digestError error  // why the text's digests name no single SHA-256
	placeholder string // what it is instead of the real file, as in "is empty"
	pointer     bool   // the placeholder contains the hash of the real file

	list *hashList // nil unless standard input is a list of hashes, and the command takes one
}

// name returns the file's name without folders, shortened for metadata; "" for standard input, and
// if no valid character is left.
func (a *artifact) name() string {
	if a.path == cli.StdinName || a.remote {
		return ""
	}
	return filename.Clean(filepath.Base(a.path))
}

func (a *artifact) isSound() bool { return !a.remote && scan.IsSound(a.mime) }

// scan returns what decodes the file, and keeps it decoded until forgetPicture. The user hears at once if it
// is a video that is too long to compare.
func (a *artifact) scan(cmd *cobra.Command) *scan.File {
	if a.scanned == nil {
		a.scanned = scan.NewFile("", a.mime)
	}
	a.scanned.OnLongVideo = func() {
		cli.Note(cmd, "%s lasts more than two hours, so its frames cannot be compared. Making its content codes "+
			"can take many minutes.", a.path)
	}
	return a.scanned
}

// forgetPicture frees the decoded picture, since one command can name thousands of files.
func (a *artifact) forgetPicture() {
	if a.scanned != nil {
		a.scanned.Forget()
	}
}

// readArtifact reads a file once, as a stream: hash, size, type.
func readArtifact(cmd *cobra.Command, path string) (*artifact, error) {
	in, err := cli.OpenInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close() //nolint:errcheck // a file that was only read
	whole := int64(0)
	if f, ok := in.(*os.File); ok {
		info, err := f.Stat()
		if err != nil {
			return nil, err
		}
		if info.IsDir() {
			return nil, cli.WithHint(path+" is a folder", "Name the files in it, or an archive of them.")
		}
		whole = info.Size()
	}
	return hashStream(cmd, path, in, whole)
}

// hashStream is readArtifact for an open file. whole is its size, 0 if unknown.
func hashStream(cmd *cobra.Command, path string, in io.Reader, whole int64) (*artifact, error) {
	counted := &countedInput{ctx: cmd.Context(), in: in, name: path, whole: whole, meter: cli.NewMeter(cmd)}
	buffered := bufio.NewReaderSize(counted, int(min(cmp.Or(whole, hashBufferBytes), hashBufferBytes))+headBytes)
	head, err := buffered.Peek(headBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	start := slices.Clone(head[:min(len(head), maxDigestText+1)]) // reading on overwrites the buffer
	a := &artifact{path: path, mime: mediatype.Of(path, start[:min(len(start), mediatype.SniffBytes)])}
	a.signed = newSignedText(cmd, head)
	a.digest, a.digestError = findDigest(start)
	if a.digestError != nil && sharelink.FindRecords(string(start)) != nil {
		a.digestError = cli.WithHint("a text with the ID of a record, and not a file's SHA-256",
			"To check that record, give its ID as the argument: mir lookup ID")
	}
	if a.digest != "" {
		a.digestText = string(textfile.Decode(start))
		if besideID, isQuestion := sharelink.HashBesideID(string(start)); besideID != "" && !isQuestion {
			a.digest, a.digestError = "", errIDAndHash
		}
	}
	if a.digest != "" || a.digestError != nil {
		a.private = a.signed.Kind != document.File || document.IsPrivate(string(textfile.Decode(head)))
	}
	if path == cli.StdinName && a.digest == "" && cmd.Annotations[takesHashLists] != "" {
		a.list = newHashList(head)
	}
	spool := new(scan.Spool)
	if cmd.Annotations[onlyHashes] == "" {
		spool = scan.NewSpool(in, path, a.mime)
	}
	if spool.Copies() {
		cli.AtEnd(cmd, spool.Close)
	}
	h := sha256.New()
	size, err := io.Copy(io.MultiWriter(h, spool, &a.signed, a.list), buffered)
	counted.meter.Clear()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	a.hash, a.size = hex.EncodeToString(h.Sum(nil)), uint64(size)
	a.scanned = spool.Open(cmd.Context())
	a.mime = cmp.Or(a.scanned.MediaType(), a.mime)
	a.placeholder, a.pointer = placeholder(path, start, a.mime)
	return a, nil
}

// onlyHashes annotates a command that decodes nothing, and so needs no copy of a pipe.
const onlyHashes = "only-hashes"

const (
	// hashBufferBytes is the read size: large enough that SHA-256 takes most of the time.
	hashBufferBytes = 1 << 20
	// headBytes is enough of a file to tell what it is, and whether it goes on.
	headBytes = document.HeadBytes + 1
	// hashQuiet is the delay before progress is shown: most files are done by then.
	hashQuiet = time.Second
)

// countedInput reads until the context ends. On a terminal it shows the progress of a large file.
type countedInput struct {
	ctx         context.Context
	in          io.Reader
	name        string
	done, whole int64 // bytes; whole is 0 if unknown
	meter       *cli.Meter
}

func (c *countedInput) Read(p []byte) (int, error) {
	if c.ctx.Err() != nil {
		return 0, cli.ErrInterrupted
	}
	n, err := c.in.Read(p)
	c.done += int64(n)
	c.meter.Show(hashQuiet, c.progress)
	return n, err
}

// progress describes the progress after some seconds.
func (c *countedInput) progress(seconds float64) string {
	const megabyte = 1e6
	rate := float64(c.done) / seconds
	if c.whole <= c.done {
		return fmt.Sprintf("hashing %s: %.0f MB, %.0f MB/s", cli.Printable(c.name), float64(c.done)/megabyte,
			rate/megabyte)
	}
	left := time.Duration(float64(c.whole-c.done) / max(rate, 1) * float64(time.Second))
	return fmt.Sprintf("hashing %s: %d %% of %.0f MB, %.0f MB/s, %v left", cli.Printable(c.name),
		c.done*100/c.whole, float64(c.whole)/megabyte, rate/megabyte, left.Round(time.Second))
}
