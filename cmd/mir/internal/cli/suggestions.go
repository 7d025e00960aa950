package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/secret"
)

// This file makes a suggested command act on the same node, settings and issuer as the command that prints it.
// Note and Print do that for their formats, and PrintError for an error. Any other text of ours that suggests
// a command has to go through one of the three forms of Suggested.

// repeatedFlags say on which node, settings and issuer a command acts.
var repeatedFlags = []string{
	"config", flagOperator, FlagIdentity, FlagIssuer, FlagAPIKeyFile, FlagNode, FlagOwnMirror, FlagCAFile,
}

// The annotations of flags.
const (
	otherMeaning = "other-meaning"
	takesList    = "takes-list" // a --node that can name several
)

// MarkOtherMeaning keeps suggestions from repeating flags that mean something else for this command than for
// the others, as the --node of `mir issuer migrate` does.
func MarkOtherMeaning(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		annotate(cmd, name, otherMeaning)
	}
}

func hasOtherMeaning(cmd *cobra.Command, name string) bool {
	flag := cmd.Flags().Lookup(name)
	return flag != nil && flag.Annotations[otherMeaning] != nil
}

func annotate(cmd *cobra.Command, flag, annotation string) {
	if err := cmd.Flags().SetAnnotation(flag, annotation, []string{"true"}); err != nil {
		panic(err) // the command has no such flag
	}
}

// quotation matches the ways in which our messages quote other people's text and the names of files.
const quotation = `"(?:[^"\\\n]|\\.)*"|“[^”\n]*”|(?:^|\s)'[^'\n]*'`

var (
	suggestionOrQuotation = lazyregexp.New(quotation + `|\bmir(?: [a-z][a-z-]*)+`)
	codeOrQuotation       = lazyregexp.New(quotation + "|`mir [^`]*`")
	password              = lazyregexp.New(`(?:^|//|,)[^/,]*:[^/,]*@`)
	suggestionEnd         = lazyregexp.New("[`\n)]|[.,;] | mir ")
)

// Suggested adds flags to each command in one of our own texts. These are the flags that the user has given
// to say on which node, settings and issuer cmd acts, and any that are named in more. A command gets those
// that it takes with the same meaning, and does not name itself. Quotations stay as they are.
func Suggested(cmd *cobra.Command, text string, more ...string) string {
	return withFlags(cmd, text, givenFlags(cmd, more))
}

// Suggested adds the user's flags to the commands that a text suggests. If a link or the identity
// has chosen the client's node, it also names that node for each command that would ask another.
func (c *Client) Suggested(text string) string {
	given := givenFlags(c.cmd, nil)
	node := givenFlag{name: FlagNode, value: c.Base.String()}
	switch {
	case c.Linked:
		given = append(without(given, FlagNode), node)
	case c.context != nil && c.context.NodeFrom == FromIdentity && c.context.variableNode != node.value:
		node.onlyLookUps = c.context.variableNode == ""
		given = append(given, node)
	}
	return withFlags(c.cmd, text, given)
}

// Suggested adds the flags of the command that prints the page to the commands that a text suggests.
func (page *Page) Suggested(text string) string {
	if output, ok := page.out.(*checkedOutput); ok && output.cmd != nil {
		return Suggested(output.cmd, text)
	}
	return text
}

type givenFlag struct {
	name, value string
	onlyLookUps bool // other commands come to the same value without the flag
}

func without(given []givenFlag, name string) []givenFlag {
	return slices.DeleteFunc(given, func(flag givenFlag) bool { return flag.name == name })
}

func givenFlags(cmd *cobra.Command, more []string) (given []givenFlag) {
	for _, name := range slices.Concat(repeatedFlags, more) {
		value, isGiven := givenValue(cmd, name)
		if !isGiven || hasOtherMeaning(cmd, name) {
			continue
		}
		hasSecret := secret.Blank(value) != value || password.MatchString(value)
		if value != "" && !hasSecret { // commands refuse the other values, but may still print a hint
			given = append(given, givenFlag{name: name, value: value})
		}
	}
	return given
}

func withFlags(cmd *cobra.Command, text string, given []givenFlag) string {
	if len(given) == 0 || !strings.Contains(text, "mir ") {
		return text
	}
	var result strings.Builder
	done := 0
	for _, match := range suggestionOrQuotation.FindAllStringIndex(text, -1) {
		target, path := commandIn(cmd.Root(), text[match[0]:match[1]])
		if target == nil {
			continue
		}
		end := match[0] + len(path)
		result.WriteString(text[done:end] + flagsFor(cmd, target, text[end:], given))
		done = end
	}
	return result.String() + text[done:]
}

// commandIn returns the command with which some words begin, and the words that name it. It returns nil
// if they do not begin with "mir".
func commandIn(root *cobra.Command, words string) (_ *cobra.Command, path string) {
	rest, found := strings.CutPrefix(words, "mir ")
	if !found {
		return nil, ""
	}
	target, path := root, "mir"
	for word := range strings.SplitSeq(rest, " ") {
		i := slices.IndexFunc(target.Commands(), func(child *cobra.Command) bool { return child.Name() == word })
		if i < 0 {
			break
		}
		target = target.Commands()[i]
		path += " " + word
	}
	return target, path
}

// flagsFor returns the flags that a suggested command lacks, each after a space. rest is the text after its name.
func flagsFor(cmd, target *cobra.Command, rest string, given []givenFlag) (flags string) {
	if end := suggestionEnd.FindStringIndex(rest); end != nil {
		rest = rest[:end[0]]
	}
	named := strings.Fields(rest)
	if slices.Contains(named, "--help") {
		return ""
	}
	for _, one := range given {
		if one.name == FlagIssuer && len(named) == 0 && strings.HasSuffix(target.Use, "[ISSUER-ID]") {
			flags += " " + ShellQuote(one.value)
			continue
		}
		flag := target.Flags().Lookup(one.name)
		if flag == nil || flag.Annotations[otherMeaning] != nil || slices.Contains(named, "--"+one.name) {
			continue
		}
		if one.onlyLookUps && KindOf(target) != LooksUp {
			continue
		}
		if one.name == FlagNode && needsHome(target) && cmd.Flags().Lookup(FlagAPIKeyFile) == nil {
			continue // cmd works at any node, so its --node need not be the home
		}
		if one.name == FlagNode && flag.Annotations[takesList] == nil {
			one.value, _, _ = strings.Cut(one.value, ",")
		}
		flags += " --" + one.name + " " + ShellQuote(one.value)
	}
	return flags
}

// needsHome reports whether a command's --node must be the issuer's home.
func needsHome(cmd *cobra.Command) bool {
	return KindOf(cmd) == ActsForIssuer && cmd.Flags().Lookup(FlagAPIKeyFile) != nil
}

// suggestedFormat is Suggested for the format of a message, whose arguments may be other people's text.
func suggestedFormat(cmd *cobra.Command, format string) string {
	if !strings.Contains(format, "mir ") {
		return format
	}
	given := givenFlags(cmd, nil)
	for i := range given {
		given[i].value = strings.ReplaceAll(given[i].value, "%", "%%")
	}
	return withFlags(cmd, format, given)
}

// suggestedInError is Suggested for the text of an error. A message often has the name of a file, so only the
// commands in backticks count there. An erasure's reason is somebody else's text.
func suggestedInError(cmd *cobra.Command, fault *Fault, text string) string {
	given := givenFlags(cmd, nil)
	if fault.needsOtherKey {
		given = without(given, FlagAPIKeyFile)
	}
	text = strings.Replace(text, fault.Hint, withFlags(cmd, fault.Hint, given), 1)
	if fault.Reason != "" {
		return text
	}
	return codeOrQuotation.ReplaceAllStringFunc(text, func(code string) string { return withFlags(cmd, code, given) })
}
