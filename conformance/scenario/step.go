package scenario

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/conformance/cases"
	"mirnode/internal/base/nearest"
	"mirnode/internal/base/strictjson"
)

// Bounds of a step.
const (
	maxWithin = 60 * time.Second // for "within" in a case
	// untilForgotten, as a "within", is World.KeysKept and some time more.
	untilForgotten = "forgotten"
	// defaultKeysKept is how long nodes of this program cache keys at least, by default.
	defaultKeysKept = time.Minute
	forgottenGrace  = 15 * time.Second
	maxTimes        = 20000
	maxDepth        = 64
	maxValues       = 50_000
)

// step is one step as in the case's file, before templates are replaced.
type step struct {
	verb   string
	args   json.RawMessage
	common common
	// prepares means that the step does not test the rule of its case: see markPreparation.
	prepares bool
}

// common are the members of every step.
type common struct {
	Within   string            `json:"within,omitzero"`
	Each     string            `json:"each,omitzero"`
	Times    int               `json:"times,omitzero"`
	Save     map[string]string `json:"save,omitzero"`
	Expect   *expectation      `json:"expect,omitzero"`
	Limited  bool              `json:"limited,omitzero"`
	OrSkip   string            `json:"orSkip,omitzero"`
	Prepares *bool             `json:"prepares,omitzero"`
	Note     string            `json:"note,omitzero"` // unless note is the verb
}

// commonMembers are their names.
func commonMembers() []string {
	return []string{"within", "each", "times", "save", "expect", "limited", "orSkip", "prepares", "note"}
}

// parseStep reads a step, and finds its verb. In a step with a note alone, "note" is the verb.
func parseStep(raw json.RawMessage) (step, error) {
	var members map[string]json.RawMessage
	if _, err := strictjson.Parse(raw, strictjson.Limits{Depth: maxDepth, Values: maxValues}); err != nil {
		return step{}, err
	}
	if err := json.Unmarshal(raw, &members); err != nil {
		return step{}, fmt.Errorf("a step is an object: %w", err)
	}
	var s step
	table := verbs()
	beside := map[string]json.RawMessage{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		_, isVerb := table[name]
		switch {
		case isVerb && (name != "note" || len(members) == 1):
			if s.verb != "" {
				return step{}, fmt.Errorf("a step has one verb, but this one has %q and %q", s.verb, name)
			}
			s.verb, s.args = name, members[name]
		case slices.Contains(commonMembers(), name):
			beside[name] = members[name]
		default:
			return step{}, unknown("verb or member", name, append(slices.Sorted(maps.Keys(table)), commonMembers()...))
		}
	}
	if s.verb == "" {
		return step{}, errors.New("a step needs a verb: one of " + strings.Join(slices.Sorted(maps.Keys(table)), ", "))
	}
	if err := decode(beside, &s.common); err != nil {
		return step{}, err
	}
	return s, s.check(table[s.verb])
}

// check validates the common members.
func (s *step) check(v verb) error {
	if s.common.Within != "" && s.common.Within != untilForgotten {
		d, err := time.ParseDuration(s.common.Within)
		if err != nil || d <= 0 || d > maxWithin {
			return fmt.Errorf("within: %q is not a duration of at most %v", s.common.Within, maxWithin)
		}
	}
	if s.common.Each != "" && s.common.Each != "nodes" {
		return fmt.Errorf("each: %q: only \"nodes\" is known", s.common.Each)
	}
	if s.common.Times < 0 || s.common.Times > maxTimes {
		return fmt.Errorf("times: from 1 to %d", maxTimes)
	}
	if !v.answers && (s.common.Expect != nil || s.common.Save != nil) {
		return fmt.Errorf("%s gives no answer, so it cannot have expect or save", s.verb)
	}
	return nil
}

// Check validates all steps of a case without running them: every verb and member must be known,
// and every template well-formed. The error names the case and the step. Other cases than scenarios
// have no steps, and are valid.
func Check(c *cases.Case) error {
	for i, raw := range c.Steps {
		s, err := parseStep(raw)
		if err == nil {
			err = checkTemplates(raw)
		}
		if err == nil {
			err = verbs()[s.verb].check(s.args)
		}
		if err != nil {
			return fmt.Errorf("%s: step %d: %w", c.ID, i+1, err)
		}
	}
	return nil
}

// unknown is the error for an unknown name, with a suggestion.
func unknown(what, name string, known []string) error {
	if meant := nearest.Name(name, known); meant != "" {
		return fmt.Errorf("unknown %s %q: did you mean %q?", what, name, meant)
	}
	return fmt.Errorf("unknown %s %q: the known ones are %s", what, name, strings.Join(known, ", "))
}

// limit is how long a step with a "within" is repeated.
func (c *common) limit(w *World) (time.Duration, error) {
	if c.Within == untilForgotten {
		return cmp.Or(w.KeysKept, defaultKeysKept) + forgottenGrace, nil
	}
	return time.ParseDuration(c.Within)
}
