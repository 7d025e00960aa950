package node

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

// addToSetting adds a plain value to a list such as peers.domains in a valid file of settings, unless the
// list has it.
func addToSetting(file, group, name, value string) error {
	return editSettings(file, func(text []byte) ([]byte, error) { return withListItem(text, group, name, value) })
}

var errNotListed = errors.New("the list does not have the value")

// removeFromSetting removes a plain value from a list in a valid file of settings. It returns
// errNotListed if the list lacks the value.
func removeFromSetting(file, group, name, value string) error {
	return editSettings(file, func(text []byte) ([]byte, error) { return withoutListItem(text, group, name, value) })
}

// editSettings replaces the text of a file of settings, which keeps its owner and its permissions.
func editSettings(file string, edit func(text []byte) ([]byte, error)) error {
	text, err := textfile.Read(file, textfile.MaxSmall)
	if err != nil {
		return err
	}
	if text, err = edit(text); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return atomicfile.ReplaceFile(file, text, 0o600)
}

// withListItem changes only the line of a list that is written as [a, b]. In any other case the
// document is written anew, which can change its white space.
func withListItem(text []byte, group, name, value string) ([]byte, error) {
	document, err := parseSettings(text)
	if err != nil {
		return nil, err
	}
	list := listOf(document, group, name)
	if slices.ContainsFunc(list.Content, func(n *yaml.Node) bool { return strings.EqualFold(n.Value, value) }) {
		return text, nil
	}
	if list.Style == yaml.FlowStyle {
		return insertAfterBracket(text, list, value), nil
	}
	list.Content = append(list.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: value})
	return encodeSettings(document)
}

// withoutListItem changes only the line of a list that is written as [a, b] on one line. In any other
// case the document is written anew, which can change its white space.
func withoutListItem(text []byte, group, name, value string) ([]byte, error) {
	document, err := parseSettings(text)
	if err != nil {
		return nil, err
	}
	list := listOf(document, group, name)
	before := flowText(list)
	list.Content = slices.DeleteFunc(list.Content, func(n *yaml.Node) bool { return strings.EqualFold(n.Value, value) })
	after := flowText(list)
	if after == before {
		return nil, errNotListed
	}
	lines := yamlLines(text)
	if list.Style == yaml.FlowStyle && list.Line <= len(lines) && strings.Count(lines[list.Line-1], before) == 1 {
		lines[list.Line-1] = strings.Replace(lines[list.Line-1], before, after, 1)
		return []byte(strings.Join(lines, "")), nil
	}
	if len(list.Content) == 0 {
		*list = yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"} // [] would be misplaced after a comment
	}
	return encodeSettings(document)
}

// flowText writes a list of plain values as [a, b].
func flowText(list *yaml.Node) string {
	var items []string
	for _, item := range list.Content {
		items = append(items, item.Value)
	}
	return "[" + strings.Join(items, ", ") + "]"
}

// listOf returns a setting as a sequence, and adds it to the document if it is missing.
func listOf(document *yaml.Node, group, name string) *yaml.Node {
	list := entryOf(document.Content[0], group+"."+name)
	if list == nil {
		list = needEntry(needEntry(document.Content[0], group), name)
	}
	if list.Kind != yaml.SequenceNode { // it is empty, or a text with commas
		items := strings.FieldsFunc(list.Value, func(r rune) bool { return r == ',' || r == ' ' })
		if list.Tag == "!!null" {
			items = nil
		}
		*list = yaml.Node{Kind: yaml.SequenceNode, LineComment: list.LineComment}
		for _, item := range items {
			list.Content = append(list.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: item})
		}
	}
	return list
}

// withValue gives a setting a value. It only inserts a line if the setting is new and its group is
// written as an indented block. Otherwise the document is written anew, with its comments.
func withValue(text []byte, group, name, value string) ([]byte, error) {
	document, err := parseSettings(text)
	if err != nil {
		return nil, err
	}
	entry := entryOf(document.Content[0], group+"."+name)
	if entry == nil {
		block := needEntry(document.Content[0], group)
		if block.Kind == yaml.MappingNode && block.Style != yaml.FlowStyle && entryOf(block, name) == nil {
			first := block.Content[0]
			line := fmt.Sprintf("%s%s: %q\n", strings.Repeat(" ", first.Column-1), name, value)
			lines := slices.Insert(yamlLines(text), first.Line-1, line)
			return []byte(strings.Join(lines, "")), nil
		}
		entry = needEntry(block, name)
	}
	*entry = yaml.Node{Kind: yaml.ScalarNode, Value: value, LineComment: entry.LineComment}
	return encodeSettings(document)
}

// yamlLine matches a line as the YAML parser counts them, with its end.
var yamlLine = lazyregexp.New(`[^\r\n\x{85}\x{2028}\x{2029}]*(?:\r\n|[\r\n\x{85}\x{2028}\x{2029}]|$)`)

// yamlLines splits a text so that the line numbers of its YAML nodes refer to the result.
func yamlLines(text []byte) []string { return yamlLine.FindAllString(string(text), -1) }

// parseSettings returns a document whose first node is a mapping.
func parseSettings(text []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	if len(document.Content) == 0 || document.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("the file has no settings")
	}
	return &document, nil
}

func encodeSettings(document *yaml.Node) ([]byte, error) {
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(document), encoder.Close())
	return out.Bytes(), err
}

func insertAfterBracket(text []byte, list *yaml.Node, value string) []byte {
	if len(list.Content) > 0 {
		value += ", "
	}
	lines := yamlLines(text)
	line := []rune(lines[list.Line-1])
	before, after, _ := strings.Cut(string(line[list.Column-1:]), "[")
	lines[list.Line-1] = string(line[:list.Column-1]) + before + "[" + value + after
	return []byte(strings.Join(lines, ""))
}

// entryOf returns the value of a key in a mapping, or nil.
func entryOf(mapping *yaml.Node, key string) *yaml.Node {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if pair[0].Value == key {
			return pair[1]
		}
	}
	return nil
}

// needEntry is entryOf, but adds a key that is missing. An empty node becomes a mapping.
func needEntry(mapping *yaml.Node, key string) *yaml.Node {
	if mapping.Kind != yaml.MappingNode {
		*mapping = yaml.Node{Kind: yaml.MappingNode}
	}
	value := entryOf(mapping, key)
	if value == nil {
		value = &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
		mapping.Content = append(mapping.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: key}, value)
	}
	return value
}
