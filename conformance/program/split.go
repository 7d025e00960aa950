package program

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// MaxCommand bounds a command line, in bytes.
const MaxCommand = 16 << 10

// Split splits a command line into words like a POSIX shell, and nothing more: blanks separate
// words; single quotes keep their content; within double quotes a backslash escapes a quote, a
// backslash, a dollar and a backquote; elsewhere it escapes any character. Variables, globs and
// pipes have no meaning. An error reports an open quote, or that there is no word.
func Split(line string) ([]string, error) {
	if len(line) > MaxCommand {
		return nil, fmt.Errorf("the command has %d bytes; at most %d are allowed", len(line), MaxCommand)
	}
	if strings.ContainsRune(line, 0) {
		return nil, errors.New("the command contains a NUL byte")
	}
	var words []string
	var word strings.Builder
	begun := false // a word has started, though it may be empty: ''
	for i := 0; i < len(line); i++ {
		switch c := line[i]; c {
		case ' ', '\t', '\n', '\r':
			if begun {
				words = append(words, word.String())
			}
			word.Reset()
			begun = false
		case '\'', '"':
			text, length, err := quotedPart(line[i:])
			if err != nil {
				return nil, err
			}
			word.WriteString(text)
			i += length - 1
			begun = true
		case '\\':
			if i++; i == len(line) {
				return nil, errors.New("the command ends with a backslash")
			}
			if line[i] != '\n' { // which a backslash escapes
				word.WriteByte(line[i])
				begun = true
			}
		default:
			word.WriteByte(c)
			begun = true
		}
	}
	if begun {
		words = append(words, word.String())
	}
	if len(words) == 0 || words[0] == "" {
		return nil, errors.New("the command names no program")
	}
	return words, nil
}

// quotedPart reads a quoted text at the start of s, and returns how many bytes it took including
// the quotes.
func quotedPart(s string) (text string, length int, err error) {
	quote := s[0]
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch c := s[i]; {
		case c == quote:
			return b.String(), i + 1, nil
		case c == '\\' && quote == '"' && i+1 < len(s) && strings.IndexByte("\"\\$`\n", s[i+1]) >= 0:
			if i++; s[i] != '\n' {
				b.WriteByte(s[i])
			}
		default:
			b.WriteByte(c)
		}
	}
	return "", 0, fmt.Errorf("the command has an unclosed %c", quote)
}

// quoted writes words so that Split reads them back.
func quoted(words []string) []string {
	out := make([]string, len(words))
	for i, w := range words {
		if w == "" || strings.ContainsAny(w, " \t\r\n'\"\\$`*?[]{}()<>|&;#~!") {
			w = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
		out[i] = w
	}
	return out
}

// knownPlaceholders finds placeholders before the run that would not be replaced: misspelt ones,
// those of another kind of program, or options within a word. A placeholder is a word {letters}, or
// the end of a word behind an equals sign.
func knownPlaceholders(words []string, placeholder string) error {
	for _, word := range words[1:] {
		holder := word[strings.LastIndexByte(word, '=')+1:]
		inner, opens := strings.CutPrefix(holder, "{")
		inner, closes := strings.CutSuffix(inner, "}")
		if !opens || !closes || inner == "" ||
			strings.Trim(inner, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-") != "" ||
			holder == placeholder {
			continue
		}
		switch {
		case placeholder == "":
			return fmt.Errorf("the command has %s, but no placeholder is filled in here", holder)
		case placeholder == keyWord:
			return fmt.Errorf("the command has %s, but only %s is filled in here", holder, placeholder)
		case holder == optionsWord && word != holder:
			return fmt.Errorf("%s must be a separate word, because it expands to several words or none", holder)
		case holder != optionsWord:
			return fmt.Errorf(
				"the command has %s, but only %s and %s are filled in here", holder, placeholder, optionsWord)
		}
	}
	return nil
}

// findProgram finds out before the run that there is no such program, instead of a finding in every
// case.
func findProgram(name string) error {
	if _, err := exec.LookPath(name); err != nil {
		if errors.Is(err, exec.ErrDot) {
			return fmt.Errorf("the program %s is in the current folder: write ./%s", name, name)
		}
		return fmt.Errorf("the program %s cannot be run: %w", name, err)
	}
	return nil
}
