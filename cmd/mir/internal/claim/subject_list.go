package claim

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"golang.org/x/text/unicode/norm"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/internal/base/userid"
	"mirnode/internal/format/eventlist"
	"mirnode/protocol"
)

const (
	// maxUserIDBytes bounds a user's ID.
	maxUserIDBytes = 4096
	// usersAtOnce is how many IDs of a list are processed in one block.
	usersAtOnce = 1000

	byteOrderMark = "\ufeff"
)

// subjects derives the subjects of users, with the domain's secret if there is one. It is safe for
// concurrent use.
type subjects struct {
	cmd    *cobra.Command
	secret []byte
	asIs   bool     // IDs are used byte for byte
	warned sync.Map // the texts of warnings: one of each is enough

	allowGuessable bool // a guessable ID gets a plain hash, as the domain's earlier subjects have
}

func newSubjects(cmd *cobra.Command) (*subjects, error) {
	secret, err := readSecret(cmd)
	asIs := cli.Flag(cmd, flagUserAsIs) == "true"
	allowGuessable := cli.Flag(cmd, flagGuessable) == "true"
	return &subjects{cmd: cmd, secret: secret, asIs: asIs, allowGuessable: allowGuessable}, err
}

var errGuessable = cli.Rejected(cli.WithHint(
	"the ID is short enough to be guessed, so anybody could find this user's claims under its plain hash",
	"Add --"+flagSecretFile+" with your domain's secret, or create one with `openssl rand -hex 32`. A new secret "+
		"changes your existing subjects. To continue or erase claims that you have signed without one, add --"+
		flagGuessable+"."))

// warn warns about an ID that may be wrong, once for all IDs.
func (s *subjects) warn(text string) {
	if _, before := s.warned.LoadOrStore(text, true); !before {
		cli.Note(s.cmd, "warning: %s", text)
	}
}

// of derives the subject of the domain's user. text is normalised by clean, unless it is used as
// it is.
func (s *subjects) of(host, text string) (string, error) {
	user, err := text, boundedID(text)
	if err == nil && !s.asIs {
		user, err = s.clean(text)
	}
	if err != nil {
		return "", err
	}
	if s.secret != nil {
		return protocol.SubjectHMAC(s.secret, host, user), nil
	}
	if kind := identifying(user); kind != "" {
		return "", cli.Rejected(cli.WithHint("the ID looks like "+kind+", and a plain hash of one can be guessed",
			"Give a secret with --secret-file for HMAC-SHA256, or use an ID that reveals nothing about the user."))
	}
	if guessable(user) && !s.allowGuessable {
		return "", errGuessable
	}
	return protocol.Subject(host, user), nil
}

// clean returns the ID in text, and warns about what may be wrong with it.
func (s *subjects) clean(text string) (string, error) {
	user, err := userID(text)
	if err != nil {
		return "", err
	}
	if user != text {
		s.warn("white space or a byte order mark around the ID was left out. If subjects were derived with it, --" +
			flagUserAsIs + " keeps them the same")
	}
	if doubt := CheckListedID(user); doubt != nil {
		s.warn(cli.FaultOf(doubt).Message)
	}
	if !norm.NFC.IsNormalString(user) {
		s.warn(decomposedWarning)
	}
	return user, nil
}

const decomposedWarning = "the ID contains decomposed letters (Unicode NFD, as in file names on a Mac): " +
	"typed elsewhere, it gives another subject"

var errNoUser = errors.New("the user's ID is empty")

// asIsHint is the hint how to use an ID that is refused.
const asIsHint = " If subjects were derived from this ID before: `mir subject --user ID --" + flagUserAsIs + "`."

// boundedID refuses an ID that is empty or too long.
func boundedID(user string) error {
	switch {
	case user == "":
		return errNoUser
	case len(user) > maxUserIDBytes:
		return fmt.Errorf("the user's ID has more than %d bytes", maxUserIDBytes)
	}
	return nil
}

// userID returns the ID in text without what programs add around it. It refuses text that would
// give the same person different subjects.
func userID(text string) (string, error) {
	user := trimID(text)
	switch {
	case user == "":
		return "", errNoUser
	case strings.ContainsRune(user, utf8.RuneError):
		return "",
			cli.WithHint("the user's ID is not in UTF-8, and would give another subject than the same ID in UTF-8",
				"Save the text as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8."+asIsHint)
	case strings.ContainsFunc(user, unicode.IsControl):
		return "", cli.WithHint("the user's ID contains a line break, a tab or another control character",
			"To give several users, put one ID on each line."+asIsHint)
	case userid.Shortened(user):
		return "",
			cli.WithHint(fmt.Sprintf("the ID %s is a number that a spreadsheet shortened: its last digits are lost",
				user),
				"Format its column as Text, and export the table again from a source that has the complete numbers."+
					asIsHint)
	}
	return user, nil
}

// trimID removes invisible characters around an ID.
func trimID(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' })
}

// singleUser reads the only ID of an input.
func singleUser(in io.Reader, asIs bool) (string, error) {
	var users []string
	err := eachUser(in, asIs, func(text string) error {
		users = append(users, text)
		if len(users) > 1 {
			return errSeveralUsers
		}
		return nil
	}, func() error { return nil })
	if len(users) > 1 {
		return "", errSeveralUsers
	}
	return strings.Join(users, ""), err
}

// errSeveralUsers is returned for a list where one claim is created.
var errSeveralUsers = cli.WithHint("standard input has several lines, but a claim is about one user",
	"For a list: `mir claim sign` signs a table (CSV), one claim per row; `mir subject --user -` derives one subject "+
		"per line.")

// errTable is returned for a table where a list of IDs is expected.
var errTable = cli.WithHint("this looks like a table, not a list of IDs",
	"Give only the ID column, without its heading. `mir claim sign` signs a table, one claim per row. "+
		aloneHint)

// eachUser calls do for each ID of a list with one ID per line, and flush before it may have to
// wait for more input. It stops at the first line that is empty or invalid, and the error names the
// line. Blank lines before the first and after the last ID are skipped. With asIs the IDs are all
// bytes of their lines, unchecked.
func eachUser(in io.Reader, asIs bool, do func(text string) error, flush func() error) error {
	mark := ""
	if !asIs {
		raw := bufio.NewReader(in)
		// An error is returned again by the next read.
		if start, _ := raw.Peek(len(byteOrderMark)); cli.ByteOrderMark(start) != "" {
			mark = byteOrderMark
		}
		if start, _ := raw.Peek(raw.Buffered()); eventlist.IsWorkbook(start) {
			return cli.WithHint("this is a workbook or another archive, not text",
				"Save the ID column as CSV (in UTF-8), and use that file.")
		}
		in = textfile.NewReader(raw)
	}
	lines := cli.NewLineReader(in)
	var first cli.InputLine
	last := 0
	for {
		block, readErr := lines.Block(usersAtOnce)
		if last == 0 && len(block) == 1 && lines.Buffered() > 0 { // there is a second line
			var next []cli.InputLine
			next, readErr = lines.Block(1)
			block = append(block, next...)
		}
		for i, line := range block {
			text := strings.TrimRight(string(line.Text), "\r")
			switch {
			case last > 0 && line.Number > last+1:
				return atLine(last+1, errNoUser)
			case asIs: // no checks
			case last == 0:
				first = line
				if i+1 < len(block) && isColumnTitle(text, string(block[i+1].Text)) {
					return atLine(line.Number, errTable)
				}
				if len(block) == 1 { // a single ID was once derived with its mark: of warns
					text = mark + text
				}
			case last == first.Number && isColumnTitle(string(first.Text), text): // it arrived later
				return atLine(first.Number, errTable)
			}
			last = line.Number
			var err error
			if !asIs {
				err = checkListLine(text)
			}
			if err == nil {
				err = do(text)
			}
			if err != nil {
				return atLine(line.Number, err)
			}
		}
		if err := flush(); err != nil {
			return err
		}
		switch {
		case errors.Is(readErr, io.EOF) && last == 0:
			return errNoUser
		case errors.Is(readErr, io.EOF):
			return nil
		case readErr != nil:
			return readErr
		}
	}
}

// checkListLine refuses a line of a list that is no ID.
func checkListLine(text string) error {
	if _, err := userID(text); err != nil && userid.Shortened(trimID(text)) {
		return err // no option accepts it, so its hint is another
	}
	err := CheckListedID(text)
	if err == nil && strings.ContainsAny(trimID(text), ",;\t") {
		return errTable
	}
	return err
}

// atLine adds the line number to an error.
func atLine(line int, err error) error { return atPosition(fmt.Sprintf("line %d", line), err) }

// atPosition adds a position in the input to an error, and keeps its hint, code and exit code.
func atPosition(position string, err error) error {
	located := *cli.FaultOf(err)
	located.Message = position + ": " + located.Message
	if e, ok := errors.AsType[*cli.Exit](err); ok {
		return &cli.Exit{Code: e.Code, Err: &located}
	}
	return &located
}
