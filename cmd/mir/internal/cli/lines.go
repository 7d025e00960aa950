package cli

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"
)

// maxLineBytes bounds one line of an NDJSON input. A longer one is invalid, and only its beginning
// is read.
const maxLineBytes = MaxDocumentBytes

// LineWork configures ProcessLines.
type LineWork struct {
	PerBlock int // lines that one goroutine processes in a row
	Ahead    int // blocks that are processed at the same time, or wait to be written
}

// ProcessLines reads lines, calls do for each that is not blank with its number (from 1), and
// writes what do appends to its buffer, in the order of the lines. Blocks of lines are processed in
// parallel. A block ends early if no more input is available, so that an interactive client gets
// its answer at once. The output is flushed before waiting for the next answer. Errors are those of
// reading and writing.
func ProcessLines(ctx context.Context, in io.Reader, out io.Writer, work LineWork,
	do func(number int, line, answer []byte) []byte) error {
	w := bufio.NewWriterSize(out, 64<<10)
	err := InOrder(ctx, work.Ahead, func(give func(func() []byte) error) error {
		lines := NewLineReader(in)
		for {
			block, err := lines.Block(work.PerBlock)
			if len(block) > 0 {
				stopped := give(func() []byte {
					var answers []byte
					for _, line := range block {
						answers = do(line.Number, line.Text, answers)
					}
					return answers
				})
				if stopped != nil {
					return stopped
				}
			}
			if errors.Is(err, io.EOF) {
				return nil
			} else if err != nil {
				return err
			}
		}
	}, func(answers []byte) error {
		_, err := w.Write(answers)
		return err
	}, w.Flush)
	if flushed := w.Flush(); err == nil {
		err = flushed
	}
	return err
}

// LineReader reads lines of bounded length and skips blank ones.
type LineReader struct {
	*bufio.Reader
	number int // of the last line read, from 1
}

// NewLineReader returns a reader of in.
func NewLineReader(in io.Reader) *LineReader {
	return &LineReader{Reader: bufio.NewReaderSize(in, 2*maxLineBytes)}
}

// ErrSpansLines means that a JSON document spans several lines.
var ErrSpansLines = WithHint(
	"the input does not have one claim per line: its first line is only the beginning of a claim",
	"Put each claim on its own line with jq -c . FILE, or for an array with jq -c '.[]' FILE")

// WarnSpansLines warns if the documents of a stream are indented: each line is then refused.
func WarnSpansLines(cmd *cobra.Command, number int, line []byte) {
	if SpansLines(number, line) {
		f := FaultOf(ErrSpansLines)
		Note(cmd, "note: %s. %s", f.Message, f.Hint)
	}
}

// SpansLines reports whether the first line of a stream shows that its documents are indented.
func SpansLines(number int, line []byte) bool {
	text := string(bytes.TrimSpace(line))
	return number == 1 && (text == "{" || text == "[")
}

// InputLine is a line without its end.
type InputLine struct {
	Number int
	Text   []byte
}

// Block returns up to max lines, or fewer if it would have to wait for the next. An error may come
// together with lines.
func (r *LineReader) Block(max int) ([]InputLine, error) {
	var lines []InputLine
	for len(lines) < max && (len(lines) == 0 || r.hasLine()) {
		text, err := r.line()
		r.number++
		if len(bytes.TrimSpace(text)) > 0 {
			lines = append(lines, InputLine{r.number, text})
		}
		if err != nil {
			return lines, err
		}
	}
	return lines, nil
}

// hasLine reports whether the buffer holds a whole line.
func (r *LineReader) hasLine() bool {
	waiting, err := r.Peek(r.Buffered())
	return err == nil && bytes.IndexByte(waiting, '\n') >= 0
}

// line returns a copy of the next line without its end. Of a line over maxLineBytes it returns the
// beginning and a NUL, which makes it invalid, and skips the rest.
func (r *LineReader) line() ([]byte, error) {
	var line []byte
	for {
		part, err := r.ReadSlice('\n')
		if left := maxLineBytes + 1 - len(line); left > 0 {
			line = append(line, part[:min(left, len(part))]...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			if len(line) > maxLineBytes && line[maxLineBytes] != '\n' {
				line = append(line[:maxLineBytes], 0)
			}
			return bytes.TrimSuffix(line, []byte("\n")), err
		}
	}
}
