package walk_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirnode/internal/testkit/bubble"
)

const (
	// betweenSteps gives each step a later timestamp, even where timestamps have whole seconds.
	betweenSteps = 1100 * time.Millisecond
	day          = 24 * time.Hour
	longestStory = 3 * 365 * day
)

// An action carries out a step. It returns an error if the step was refused or made no sense.
type action func(w *world, args []string) error

// A verb is a kind of step.
type verb struct {
	usage  string // the name, and then the kinds of its arguments, which are keys of choices
	play   action
	weight int    // how often random stories choose it; with 0, only a scene or then brings it in
	then   string // the verb that follows some steps later in a random story, with the same arguments
}

func (v verb) name() string    { return strings.Fields(v.usage)[0] }
func (v verb) kinds() []string { return strings.Fields(v.usage)[1:] }

func verbs() []verb {
	return slices.Concat(shopVerbs, issuerVerbs, issuerKeyVerbs, operatorVerbs, faultVerbs, forgerVerbs,
		intruderVerbs, surroundingVerbs, reportVerbs, noticeVerbs, expectVerbs, settingVerbs)
}

// settingVerbs describe the whole story, so they take effect before it begins.
var settingVerbs = []verb{
	{usage: "founders COUNT", play: setFounders},
	{usage: "epilogue", play: addEpilogue},
}

func (v verb) isAmong(some []verb) bool {
	return slices.ContainsFunc(some, func(other verb) bool { return other.usage == v.usage })
}

func setFounders(w *world, args []string) error {
	count, err := strconv.Atoi(args[0])
	if err != nil || count < 1 || count > len(allFounders) {
		return fmt.Errorf("got %q founders, want 1 to %d", args[0], len(allFounders))
	}
	w.founders = allFounders[:count]
	return nil
}

func addEpilogue(w *world, _ []string) error {
	w.hasEpilogue = true
	return nil
}

type step struct {
	text   string
	prefix string // "try", "refused" or ""
	verb   verb
	args   []string
}

func parse(story string) ([]step, error) {
	var steps []step
	for text := range strings.SplitSeq(story, ";") {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		s, err := parseStep(text)
		if err != nil {
			return nil, fmt.Errorf("the step %q is invalid: %w", text, err)
		}
		steps = append(steps, s)
	}
	return steps, nil
}

func parseStep(text string) (step, error) {
	s := step{text: text}
	words := strings.Fields(text)
	if len(words) > 1 && (words[0] == "try" || words[0] == "refused") {
		s.prefix = words[0]
		words = words[1:]
	}
	all := verbs()
	i := slices.IndexFunc(all, func(v verb) bool { return v.name() == words[0] })
	if i < 0 {
		return s, fmt.Errorf("there is no verb %q", words[0])
	}
	s.verb = all[i]
	s.args = words[1:]
	if len(s.args) != len(s.verb.kinds()) {
		return s, fmt.Errorf("want %q", s.verb.usage)
	}
	return s, nil
}

// play plays a story in a new federation, and returns its failures, one to a line.
func play(t *testing.T, story string) string {
	t.Helper()
	return playWithEnding(t, story, (*world).judge)
}

// playWithEnding plays a story's steps, calls a function in place of the usual checks, and returns the failures.
func playWithEnding(t *testing.T, story string, ending func(*world)) string {
	t.Helper()
	steps, err := parse(story)
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld()
	if *reports != "" {
		defer w.saveReport(t, story)
	}
	var plot []step
	for _, s := range steps {
		if s.verb.isAmong(settingVerbs) {
			w.take(s)
		} else {
			plot = append(plot, s)
		}
	}
	options := bubble.Seeded(t)
	options.Longest = longestStory
	options.Write = func(store string, commit func() error) error {
		w.writes.Add(1)
		if hook := w.beforeWrite.Load(); hook != nil {
			(*hook)(store)
		}
		return commit()
	}
	bubble.Run(t, options, func(t *testing.T, n *bubble.Network) {
		w.begin(t, n)
		for _, s := range plot {
			w.take(s)
			time.Sleep(betweenSteps)
		}
		ending(w)
	})
	return w.summary()
}

func (w *world) take(s step) {
	w.logf("STEP %s", s.text)
	err := s.verb.play(w, s.args)
	switch {
	case err != nil && s.prefix == "":
		w.failf(fmt.Sprintf("the step %q fails", s.text), "%v", err)
	case err == nil && s.prefix == "refused":
		w.failf(fmt.Sprintf("the step %q fails", s.text), "it was accepted, want a refusal")
	case err != nil:
		w.logf("  it was not done: %v", err)
	}
}

func (w *world) saveReport(t *testing.T, story string) {
	path := filepath.Join(*reports, strings.ReplaceAll(t.Name(), "/", "-")+".txt")
	if err := os.WriteFile(path, []byte(story+"\n"+w.summary()+w.log.String()), 0o600); err != nil {
		t.Error(err)
	}
}
