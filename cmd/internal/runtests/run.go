package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// maxEventBytes bounds a line of `go test -json`, which splits long output itself.
const maxEventBytes = 16 << 20

// run runs `go test` with the arguments, of which those that begin with a dot are packages.
func run(ctx context.Context, log string, leftBy, args []string, out io.Writer) (err error) {
	if err := os.MkdirAll(filepath.Dir(log), 0o750); err != nil {
		return err
	}
	events, err := os.Create(log + ".json")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, events.Close()) }()
	text, err := os.Create(log + ".log")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, text.Close()) }()

	end := event{Action: actionEnd, Seed: os.Getenv("TEST_SEED"), Race: slices.Contains(args, "-race")}
	if len(leftBy) > 0 {
		earlier, err := readLogs(leftBy)
		if err != nil {
			return err
		}
		args = selectLeft(earlier, args)
	}
	if slices.ContainsFunc(args, isPackage) {
		began := time.Now()
		state, err := goTest(ctx, args, events, text, out)
		if err != nil {
			return err
		}
		end.Failed = !state.Success()
		fmt.Fprintf(out, "The stage %q took %v, and %v of processor time.\n", filepath.Base(log),
			time.Since(began).Round(time.Second), (state.UserTime() + state.SystemTime()).Round(time.Second))
	}
	return json.NewEncoder(events).Encode(end)
}

func isPackage(arg string) bool { return strings.HasPrefix(arg, ".") }

// selectLeft restricts the arguments of `go test` to the tests that earlier runs have left.
func selectLeft(earlier []*results, args []string) []string {
	var patterns, packages []string
	for _, r := range earlier {
		for _, t := range r.tests {
			if t.left && slices.Contains(args, t.folder()) {
				patterns = append(patterns, t.pattern())
				packages = append(packages, t.folder())
			}
		}
	}
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool {
		return isPackage(arg) && !slices.Contains(packages, arg)
	})
	return append([]string{"-run", strings.Join(patterns, "|")}, args...)
}

// goTest runs `go test`, and copies its events and their text to the two files. It tells out of each
// package's result.
func goTest(ctx context.Context, args []string, events, text, out io.Writer) (*os.ProcessState, error) {
	command := exec.CommandContext(ctx, "go", append([]string{"test", "-json"}, args...)...) //nolint:gosec // the Makefile's
	command.Stderr = io.MultiWriter(text, os.Stderr)
	pipe, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(io.TeeReader(pipe, events))
	lines.Buffer(nil, maxEventBytes)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			e.Output = lines.Text() + "\n"
		}
		fmt.Fprint(text, e.Output)
		if e.Test == "" && (strings.HasPrefix(e.Output, "ok  \t") || strings.HasPrefix(e.Output, "FAIL\t")) {
			fmt.Fprint(out, e.Output)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, errors.Join(err, command.Process.Kill())
	}
	_ = command.Wait() // the state says how it ended
	return command.ProcessState, nil
}
