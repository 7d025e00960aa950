package cli

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
)

// FlagYes answers all of a command's questions with yes.
const FlagYes = "yes"

// Attended reports whether a person can answer a question. It does not matter where the output goes, or
// whether it is JSON.
func Attended(cmd *cobra.Command) bool {
	keyboard, typed := Terminal(cmd.InOrStdin())
	_, shown := Terminal(cmd.ErrOrStderr())
	return typed && (shown || isInForeground(keyboard))
}

// SaidYes reports whether the command was given --yes.
func SaidYes(cmd *cobra.Command) bool { return Flag(cmd, FlagYes) == "true" }

// MayAsk reports whether a person is there to answer a question, and has not answered it with --yes.
// Write everything that they need for the answer to standard error.
func MayAsk(cmd *cobra.Command) bool { return Attended(cmd) && !SaidYes(cmd) }

// Confirm asks a question, and reports whether the answer is yes. The only error is ErrInterrupted.
func Confirm(cmd *cobra.Command, question string) (bool, error) {
	screen := cmd.ErrOrStderr()
	if _, shown := Terminal(screen); !shown && Attended(cmd) { // as with 2>&1 | tee log
		if terminal, err := os.OpenFile(ownTerminal, os.O_WRONLY, 0); err == nil {
			defer terminal.Close() //nolint:errcheck // a terminal buffers nothing
			screen = terminal
			question = "The output of " + cmd.CommandPath() + " has the details. " + question
		}
	}
	fmt.Fprint(screen, question, " [y/N] ")
	answers := make(chan string, 1)
	go func() { // a terminal read cannot be cancelled, so the goroutine may stay
		answer, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // no answer means no
		answers <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case <-cmd.Context().Done():
		return false, ErrInterrupted
	case answer := <-answers:
		return answer == "y" || answer == "yes", nil
	}
}
