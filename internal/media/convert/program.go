// Package convert runs the programs that read what Go cannot: ffmpeg, libheif and Poppler.
//
// The paths of pictures and documents must be absolute, and pictures are written as PNG files whose
// names end in ".png". Videos and sound begin with [Open]. If a program for pictures is not
// installed, the error wraps [exec.ErrNotFound].
package convert

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"

	"mirnode/internal/base/secret"
)

// runProgram runs a program that reads a file, and returns its last messages. If the program fails,
// the error is its last line, without the file's name.
func runProgram(program *exec.Cmd, name string) (messages string, err error) {
	var stderr tail
	if program.Stderr == nil {
		program.Stderr = &stderr
	} else {
		program.Stderr = io.MultiWriter(program.Stderr, &stderr)
	}
	program.Env = secret.CleanEnviron() // a decoder works on files from strangers
	err = program.Run()
	messages = strings.TrimSpace(strings.ReplaceAll(string(stderr), name+": ", ""))
	if _, failed := errors.AsType[*exec.ExitError](err); failed {
		err = fmt.Errorf("%.200s", cmp.Or(messages[strings.LastIndexByte(messages, '\n')+1:], err.Error()))
	}
	return messages, err
}

// tail keeps the end of what is written to it, since a damaged video can cause a message for each frame.
type tail []byte

// Write never fails.
func (t *tail) Write(p []byte) (int, error) {
	const keptBytes = 16 << 10
	*t = append(*t, p...)
	*t = (*t)[max(0, len(*t)-keptBytes):]
	return len(p), nil
}

// lines passes each line that is written to it to take, cut to its first kilobyte.
type lines struct {
	take    func(line string)
	pending []byte
}

// Write never fails.
func (l *lines) Write(p []byte) (int, error) {
	const keptBytes = 1 << 10
	for part := range bytes.Lines(p) {
		l.pending = append(l.pending, part[:min(len(part), keptBytes-len(l.pending))]...)
		if bytes.HasSuffix(part, []byte("\n")) {
			l.take(strings.TrimRight(string(l.pending), "\r\n"))
			l.pending = l.pending[:0]
		}
	}
	return len(p), nil
}
