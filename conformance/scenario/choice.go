package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// choiceArgs are the members of "choice".
type choiceArgs struct {
	// The expectation with which the last answer is compared.
	When expectation `json:"when"`
	// The choice to report if the last answer matches.
	Text string `json:"says"`
	// The choice to report if it does not match.
	Else string `json:"else"`
}

// choose reports which option the target chose, judging by the last answer. It fails if the node
// did not process the request.
func choose(_ context.Context, p *play, args *choiceArgs) error {
	if p.answer == nil {
		return fmt.Errorf("%w: no answer was given before", errSteps)
	}
	if p.answer.limited {
		return errors.New("it is not possible to tell what the target chose" + p.answer.lastOutput())
	}
	when, err := p.expandExpectation(&args.When)
	if err != nil {
		return fmt.Errorf("%w: %w", errSteps, err)
	}
	got := args.Text
	if when.check(p.answer) != nil {
		got = args.Else
	}
	if got, err = p.expandText(got, 0); err != nil {
		return fmt.Errorf("%w: %w", errSteps, err)
	}
	if got != "" {
		p.choice = strings.Join(append(slices.DeleteFunc([]string{p.choice}, func(s string) bool { return s == "" }),
			got), "; ")
	}
	return nil
}
