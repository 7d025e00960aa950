package cli

import (
	"bufio"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// Attended reports whether a person sees the command's output and can answer a question.
func Attended(cmd *cobra.Command) bool {
	_, typed := Terminal(cmd.InOrStdin())
	_, shown := Terminal(cmd.OutOrStdout())
	return typed && shown
}

// Confirm asks a question, and reports whether the answer is yes. The only error is ErrInterrupted.
func Confirm(cmd *cobra.Command, question string) (bool, error) {
	fmt.Fprint(cmd.ErrOrStderr(), question, " [y/N] ")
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
