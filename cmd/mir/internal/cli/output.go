package cli

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"reflect"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/secret"
	"mirnode/internal/base/strictjson"
)

// PrintJSON prints a command's result as one line of JSON.
func PrintJSON(cmd *cobra.Command, v any) error { return WriteJSON(cmd.OutOrStdout(), v) }

// WriteJSON writes a value as one line of JSON. On a terminal, characters that would control it
// are written as JSON escapes.
func WriteJSON(w io.Writer, v any) error {
	line, err := strictjson.Marshal(v)
	if err != nil {
		return err
	}
	return WriteData(w, append(line, '\n'))
}

// Print prints a command's result as text. Arguments that are text are made printable.
func Print(cmd *cobra.Command, format string, args ...any) error {
	for i, arg := range args {
		if v := reflect.ValueOf(arg); v.Kind() == reflect.String {
			args[i] = Printable(v.String())
		}
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), suggestedFormat(cmd, format), args...)
	return err
}

// Note writes one line for people to the error stream.
func Note(cmd *cobra.Command, format string, args ...any) {
	fmt.Fprintln(cmd.ErrOrStderr(), Printable(secret.Blank(fmt.Sprintf(suggestedFormat(cmd, format), args...))))
}

// NewLogger returns a logger that writes text for people.
func NewLogger(out io.Writer, level slog.Level) *slog.Logger {
	return slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: level}))
}

// WriteData writes bytes unchanged, but makes them safe if out is a terminal.
func WriteData(out io.Writer, data []byte) error {
	if _, on := Terminal(out); on {
		lines := strings.Split(string(data), "\n")
		for i, line := range lines {
			lines[i] = Printable(line)
		}
		data = []byte(strings.Join(lines, "\n"))
	}
	_, err := out.Write(data)
	return err
}

// PrintRaw writes a JSON document unchanged, on its own line.
func PrintRaw(cmd *cobra.Command, body []byte) error {
	return WriteData(cmd.OutOrStdout(), append(bytes.TrimSpace(body), '\n'))
}

// WantsJSON reports whether the user asked for JSON output.
func WantsJSON(cmd *cobra.Command) bool {
	return Flag(cmd, "json") == "true"
}
