// Package program runs cases against programs in any language: verifiers, signers, and writers of
// canonical forms.
//
// A program is given by a command line, which is split into words like a shell's ([Split]) but not
// passed to a shell. It is started for each case, in a folder that is removed afterwards, with
// limits on time and output. Exit codes count for signers and canonicalisers alone: 0 is success, 1
// to 125 a refusal. A program that exits with 128 or more has crashed, and its verdict does not
// count; nor do the exit codes 126 and 127 of signers and canonicalisers, by which shells report
// that they could not run a program. Output is untrusted: a program that crashes, hangs or prints
// garbage gets a finding that says so. Many crashes have the exit code of a refusal, hence
// [Signer.Try] and [Canonicaliser.Try].
//
// All processes of a program end with its run. On Linux this includes those that have left its
// process group; they are recognised by an inherited variable, MIR_CONFORMANCE_RUN_ and random
// letters. Processes that clear their environment and leave the group, or run as another user,
// remain. The program also ends with the suite, even if that is killed. On other systems this holds
// for the process group alone, and a program outlives a suite that is killed. A killed suite also
// leaves the folder of the running case, mir-conformance-… in the folder for temporary files.
//
// # Verifiers
//
// The claim is on standard input, exactly as it was received. {keys} in the command becomes the
// path of a file with the key document of the claim's domain, in the form of mir.json; without
// {keys} the path is added as the last word. On standard output the program prints its verdict, in
// either of two forms:
//
//	{"result":"ACCEPT"}                           ACCEPT
//	{"result":"REJECT","code":"INVALID_SCHEMA"}   REJECT INVALID_SCHEMA
//
// Further members are ignored. {options}, as a word of its own, becomes the verifier's options if a
// case has some: --max-age 1h, --expect-domain shop.example.com, --no-expired-keys. Without
// {options} such cases are skipped.
//
// # Signers
//
// The draft, a claim without sig and usually without keyFingerprint, is on standard input; {key}
// becomes the path of a file with the private key, PKCS #8 in PEM (RFC 8410), or the path is added
// as the last word. The program prints the signed claim and exits with 0, or refuses with an exit
// code from 1 to 125.
//
// # Canonicalisers
//
// A claim is on standard input. The program prints the bytes that are signed, with or without a
// line feed at the end, and exits with 0; or it exits with 1 to 125 if the claim has no canonical
// form.
package program

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/conformance/cases"
	"mirnode/internal/base/patience"
)

const (
	// DefaultTimeout bounds one run of a program.
	DefaultTimeout = 10 * time.Second
	// MaxOutput bounds what a program may print on standard output, in bytes: a claim has 16 KiB at
	// most.
	MaxOutput = 64 << 10
	// maxErrors bounds what is kept of the end of standard error, in bytes.
	maxErrors = 4 << 10
)

// Options limit a program's runs.
type Options struct {
	Timeout time.Duration // of one run; 0 is DefaultTimeout
}

// command is a command line with placeholders.
type command struct {
	words       []string
	placeholder string // becomes the path of a file; "": there is none
	timeout     time.Duration
}

// newCommand splits a command line, in which placeholder becomes the path of a file, and finds the
// program.
func newCommand(line, placeholder string, o Options) (*command, error) {
	words, err := Split(line)
	if err != nil {
		return nil, err
	}
	if err := knownPlaceholders(words, placeholder); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(words, func(w string) bool { return strings.Contains(w, placeholder) }) &&
		placeholder != "" {
		words = append(words, placeholder)
	}
	return &command{words, placeholder, cmp.Or(o.Timeout, patience.Scale(DefaultTimeout))}, findProgram(words[0])
}

// result is the result of one run.
type result struct {
	output    []byte
	exit      int    // the exit code; -1 where a signal ended it
	leftovers int    // processes outside its process group that were killed
	problem   string // the program did not exit by itself, or printed too much: a finding
	stderr    string // the end of standard error
	exchange  cases.Exchange
}

// run runs the program once. The placeholder becomes the path of a file that only the program's
// user can read, and that is removed afterwards. An error is the suite's: it could not write the
// file.
func (c *command) run(ctx context.Context, file string, data []byte, options []string, input []byte) (
	r result, err error,
) {
	path := ""
	if c.placeholder != "" {
		dir, err := os.MkdirTemp("", "mir-conformance-") // 0700
		if err != nil {
			return r, err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
		path = filepath.Join(dir, file)
		if err := os.WriteFile(path, data, 0o600); err != nil {
			return r, err
		}
	}
	var words []string
	for _, w := range c.words {
		switch {
		case w == optionsWord:
			words = append(words, options...)
		case path != "":
			words = append(words, strings.ReplaceAll(w, c.placeholder, path))
		default:
			words = append(words, w)
		}
	}
	r = execute(ctx, words, input, c.timeout)
	received := r.output
	if r.stderr != "" {
		received = slices.Concat(received, []byte("\n[standard error]\n"+r.stderr))
	}
	if r.leftovers > 0 {
		received = fmt.Appendf(received, "\n[processes that it left behind, and that were ended: %d]\n", r.leftovers)
	}
	r.exchange = cases.Exchange{
		What: strings.Join(quoted(words), " "), Sent: cases.Cut(input), Received: cases.Cut(received),
		Unanswered: r.problem != "" && len(r.output) == 0,
	}
	return r, nil
}

// broken returns why a run of a signer or a canonicaliser is neither a result nor a refusal, or "".
func (r *result) broken() string {
	switch {
	case r.problem != "":
		return r.problem
	case r.exit == notExecutable || r.exit == notFound:
		return fmt.Sprintf("its exit code %d means that it could not be run", r.exit)
	case r.exit >= signalled:
		return fmt.Sprintf("its exit code %d means that it crashed; refusals use 1 to %d", r.exit,
			notExecutable-1)
	}
	return ""
}

// refusal is the error for a program that refuses what it must accept.
func (r *result) refusal(what string) error {
	if broken := r.broken(); broken != "" {
		return fmt.Errorf("at %s %s; %s", what, broken, r.outputText())
	}
	if r.exit != 0 {
		return fmt.Errorf("it refuses %s: %s", what, r.outputText())
	}
	return nil
}

// outputText describes what a program printed, and its exit code if it exited by itself.
func (r *result) outputText() string {
	const most = 200
	output := "no output"
	if text := strings.TrimSpace(string(r.output)); text != "" {
		output = "it printed " + beginning(text, most)
	} else if last := lastLine(r.stderr); last != "" {
		output = "no output; standard error ends: " + beginning(last, most)
	}
	if r.exit < 0 {
		return output
	}
	return fmt.Sprintf("%s (exit code %d)", output, r.exit)
}

// lastLine is the last line of a text that is not blank: crashes give their reason there, below the
// stack.
func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return strings.TrimSpace(text[strings.LastIndexAny(text, "\r\n")+1:])
}

// beginning quotes the beginning of a text, with escapes if it cannot be printed.
func beginning(s string, most int) string {
	s, more := strings.ToValidUTF8(s, "\ufffd"), ""
	if len(s) > most {
		s, more = strings.ToValidUTF8(s[:most], ""), " …"
	}
	if strconv.CanBackquote(s) {
		return "“" + s + "”" + more
	}
	return strconv.Quote(s) + more
}
