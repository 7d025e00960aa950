package settings

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	goyaml "github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/parser"
	"go.yaml.in/yaml/v3"

	"mirnode/internal/base/lazyregexp"
)

// checkUTF8 returns an error that names the first line which is not valid UTF-8.
func checkUTF8(data []byte) error {
	if utf8.Valid(data) {
		return nil
	}
	line := 1
	for text := range bytes.Lines(data) {
		if !utf8.Valid(text) {
			break
		}
		line++
	}
	return fmt.Errorf("line %d: it is not UTF-8: save the file as UTF-8", line)
}

// quoted has the characters that begin something other than text in YAML.
const quoted = "[{*&!%@`|>"

var (
	// settingLine matches the line of a setting: its indentation, its name and its value.
	settingLine = lazyregexp.New(`^( *)([\w.-]+):(?: +(.*))?$`)
	// gluedSetting matches a setting whose value follows the name without a space, or after "=".
	gluedSetting = lazyregexp.New(`^([\w.-]+)\s*([:=])\s*\S`)
	// textAfterQuote matches a value that goes on after its closing quote.
	textAfterQuote = lazyregexp.New(`^("[^"]*"|'[^']*')\s*[^\s#]`)
)

// syntaxFault returns an error for invalid YAML with the line and a hint. A second parser finds the
// line, since the first one often reports a wrong one.
func syntaxFault(data []byte, fault error) error {
	lines := strings.Split(strings.ReplaceAll(string(data), "\r\n", "\n"), "\n")
	_, err := parser.ParseBytes(data, 0)
	found, ok := errors.AsType[goyaml.Error](err)
	if ok && found.GetToken() != nil {
		if number := found.GetToken().Position.Line; number >= 1 && number <= len(lines) {
			return explainLine(lines, number, found.GetMessage())
		}
	}
	for i, line := range lines {
		if reason := specialCharacters(line); reason != "" && yaml.Unmarshal([]byte(line), new(yaml.Node)) != nil {
			return fmt.Errorf("line %d: %s", i+1, reason)
		}
	}
	return fault
}

// explainLine returns the error for a line that the parser rejects with that message.
func explainLine(lines []string, number int, message string) error {
	line := lines[number-1]
	reason := specialCharacters(line)
	setting := settingLine.FindStringSubmatch(line)
	switch {
	case reason != "":
	case strings.Contains(message, "end character of"):
		reason = "a quote is not closed: write the same quote at the end of the value"
	case strings.Contains(message, "escape character"):
		reason = `\ has a meaning between double quotes: use single quotes`
	case strings.Contains(message, "must be specified"):
		reason = "a comma or a closing bracket is missing, here or above"
	case setting == nil:
		reason = notSetting(line)
	case textAfterQuote.MatchString(setting[3]):
		reason = fmt.Sprintf("the value of %s continues after its closing quote: quote all of it", setting[2])
	case strings.Contains(message, "not allowed in this context"):
		if next := nextLine(lines, number); setting[3] != "" && indentation(lines[next-1]) > len(setting[1]) {
			return fmt.Errorf("line %d: it is indented further than line %d, which has a value: start both in the "+
				"same column", next, number)
		}
		reason = "its indentation is wrong: start all settings of a group in the same column"
	default:
		reason = "it is not valid YAML: " + message
	}
	return fmt.Errorf("line %d: %s", number, reason)
}

// specialCharacters returns what to do about characters in a line that have a meaning in YAML, or
// none at all; "" if there are none.
func specialCharacters(line string) string {
	indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	setting := settingLine.FindStringSubmatch(line)
	switch {
	case strings.Contains(indent, "\t"):
		return "it is indented with a tab: use spaces"
	case strings.Contains(line, "\u00a0"):
		return "it contains a no-break space: replace it with a plain space"
	case strings.ContainsFunc(line, func(r rune) bool { return r < ' ' && r != '\t' }):
		return "it contains a control character: type the line again"
	case setting != nil && setting[3] != "" &&
		(strings.ContainsRune(quoted, rune(setting[3][0])) || strings.Contains(setting[3], ": ")):
		return fmt.Sprintf(
			"the value of %s contains characters that are special in YAML: quote it, as in %[1]s: \"…\"", setting[2])
	}
	return ""
}

// notSetting returns what to do about text where a setting is expected.
func notSetting(text string) string {
	glued := gluedSetting.FindStringSubmatch(strings.TrimSpace(text))
	switch {
	case glued == nil:
		return "write a setting, as in\n  key: value"
	case glued[2] == ":":
		return fmt.Sprintf("write a space after the colon, as in\n  %s: value", glued[1])
	}
	return fmt.Sprintf("write a colon and a space in place of =, as in\n  %s: value", glued[1])
}

// secondDocument returns the error for a file that goes on after its first document. The parser also
// ends the document where the first lines are no settings, or are indented.
func secondDocument(data []byte, first *yaml.Node, fault error) error {
	if first.Kind == yaml.ScalarNode && first.Tag != "!!null" {
		return fmt.Errorf("line %d: %s", first.Line, notSetting(first.Value))
	}
	for i, line := range strings.Split(string(data), "\n") {
		switch text := strings.TrimSpace(line); {
		case i < first.Line || text == "" || text[0] == '#':
		case strings.HasPrefix(line, "---") || strings.HasPrefix(line, "..."):
			return fmt.Errorf("line %d: a second document begins: put all settings into one, without this line", i+1)
		case indentation(line) < first.Column-1:
			return fmt.Errorf("line %d: it is indented less than line %d: start both in the same column", i+1,
				first.Line)
		}
	}
	return syntaxFault(data, fault)
}

// nextLine returns the number of the next line with content, or the same number at the end.
func nextLine(lines []string, number int) int {
	for i := number; i < len(lines); i++ {
		if text := strings.TrimSpace(lines[i]); text != "" && text[0] != '#' {
			return i + 1
		}
	}
	return number
}

func indentation(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
