// Package patience scales how long the tests and the conformance suite wait for something that must
// happen. These limits measure nothing: they only end a run that hangs. On a slow or busy machine, set
// TEST_PATIENCE=3 to make all of them three times as long, instead of changing any one of them.
package patience

import (
	"os"
	"strconv"
	"time"
)

// Variable names the environment variable that holds the factor, a number from 1 to 100. Any other
// value counts as 1.
const Variable = "TEST_PATIENCE"

// Scale returns a limit multiplied by the factor.
func Scale(limit time.Duration) time.Duration {
	factor, err := strconv.ParseFloat(os.Getenv(Variable), 64)
	if err == nil && factor >= 1 && factor <= 100 {
		return time.Duration(float64(limit) * factor)
	}
	return limit
}
