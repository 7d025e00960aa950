// Package patience scales how long the tests and the conformance suite wait for something that must
// happen. These limits measure nothing: they only end a run that hangs. On a slow or busy machine,
// set TEST_PATIENCE=3 to make all of them three times as long, instead of changing any one of them.
//
// The project's own tests share their machine with each other, so they wait four times as long
// unless TEST_PATIENCE says otherwise.
package patience

import (
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"
)

// Variable names the environment variable that holds the factor, a number from 1 to 100. Any other
// value is ignored.
const Variable = "TEST_PATIENCE"

// inTests is the default factor in a test binary.
const inTests = 4

// maxFactor is the largest factor that the variable can set.
const maxFactor = 100

// Scale returns a limit multiplied by the factor. Use it for a limit that only a failing run
// reaches.
func Scale(limit time.Duration) time.Duration { return time.Duration(float64(limit) * factor()) }

// Brief returns a limit that a passing test waits out, to show that something does not happen. Only
// TEST_PATIENCE makes it longer.
func Brief(limit time.Duration) time.Duration { return time.Duration(float64(limit) * factorOr(1)) }

// Setting returns the factor as NAME=VALUE, for the environment of a program that should be as
// patient as this one.
func Setting() string { return fmt.Sprint(Variable, "=", factor()) }

// Advice returns the words that follow the message of a time limit that has run out. They begin with a
// space, and suggest three times the present factor.
func Advice() string {
	return fmt.Sprintf(" (on a slow or busy machine, set %s=%g)", Variable, min(3*factor(), maxFactor))
}

func factor() float64 {
	if testing.Testing() {
		return factorOr(inTests)
	}
	return factorOr(1)
}

func factorOr(fallback float64) float64 {
	if chosen, err := strconv.ParseFloat(os.Getenv(Variable), 64); err == nil && chosen >= 1 && chosen <= maxFactor {
		return chosen
	}
	return fallback
}
