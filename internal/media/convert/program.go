// Package convert runs the programs that read what Go cannot: ffmpeg, libheif and Poppler.
//
// All paths must be absolute, and pictures are written as PNG files whose names end in ".png". If a
// program is not installed, the error wraps [exec.ErrNotFound].
package convert

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// runProgram runs a program that reads a file, and returns its last messages. If the program fails,
// the error is its last line, without the file's name.
func runProgram(program *exec.Cmd, name string) (messages string, err error) {
	var stderr tail
	program.Stderr = &stderr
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
