package main

import (
	"strings"
	"testing"
)

func TestTheWholeReference(t *testing.T) {
	text, err := reference("..", nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"${unique}", "oneOf", "plus-order", "withheld-bodies", "### claim\n", "### withdraw\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("the reference does not contain %q", want)
		}
	}
	for line := range strings.Lines(text) {
		if strings.HasSuffix(line, "|  |\n") {
			t.Errorf("this member has no comment: %s", line)
		}
	}
}

func TestOneVerb(t *testing.T) {
	text, err := reference("..", []string{"publish"})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(text, "### publish\n") || strings.Count(text, "### ") != 1 ||
		!strings.Contains(text, "| `channels` |") {
		t.Errorf("got\n%s\nwant only the verb publish, with the members of its keys", text)
	}
	if _, err := reference("..", []string{"publsh"}); err == nil || !strings.Contains(err.Error(), "publish") {
		t.Errorf("a mistyped verb gave %v, want an error that lists the verbs", err)
	}
}
