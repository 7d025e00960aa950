package cli

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// DomainFlag parses a flag's domain and returns it in lower case. An invalid one is misuse.
func DomainFlag(flag, value string) (string, error) {
	domain, err := protocol.ParseDomain(value)
	return domain, AboutFlag(flag, value, err)
}

// AboutFlag adds a flag and its value to the protocol's error about them, and removes the code.
func AboutFlag(flag, value string, err error) error {
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		return WithHint(fmt.Sprintf("--%s %q: %s", flag, value, refusal.Message), refusal.Hint)
	}
	return err
}

// DomainArgument parses a domain argument. An invalid one is misuse.
func DomainArgument(text string) (string, error) {
	domain, err := protocol.ParseDomain(text)
	refusal, refused := errors.AsType[*protocol.Error](err)
	if !refused {
		return domain, err
	}
	hint := refusal.Hint
	if u, err := url.Parse(text); err == nil && u.Hostname() != "" {
		text = u.Hostname()
	}
	if meant, err := protocol.ParseDomain(strings.TrimSuffix(text, ".")); err == nil {
		hint = "give only the name: " + meant
	}
	return "", WithHint(refusal.Message, hint)
}

// ParseTime parses a flag's time into t, if the value is not empty. It is in RFC 3339, or a date,
// which means midnight UTC.
func ParseTime(t *time.Time, flag, value string) error {
	if value == "" {
		return nil
	}
	layout := time.RFC3339
	if !strings.Contains(value, "T") {
		layout = time.DateOnly
	}
	parsed, err := time.Parse(layout, value)
	if err != nil {
		return fmt.Errorf("--%s %q: give a time like 2026-02-16T15:30:00Z, or a date like 2026-02-16", flag, value)
	}
	*t = parsed.UTC().Truncate(time.Second)
	return nil
}

// ParseEnd is ParseTime for the end of a validity: a date means the last second of that day in UTC.
func ParseEnd(t *time.Time, flag, value string) error {
	if _, err := time.Parse(time.DateOnly, value); err == nil {
		value += "T23:59:59Z"
	}
	return ParseTime(t, flag, value)
}

// TimeFilter checks the time of --after or --before, and returns it in RFC 3339. A date means midnight UTC.
// A node leaves out both bounds, so --after with a date gives the last instant of the day before. Lists of
// consecutive days or months then have every record once.
func TimeFilter(flag, value string) (string, error) {
	var t time.Time
	if err := ParseTime(&t, flag, value); err != nil {
		return "", err
	}
	if strings.Contains(value, "T") {
		return value, nil // keeps fractions of a second
	}
	if flag == "after" {
		t = t.Add(-time.Nanosecond)
	}
	return t.Format(time.RFC3339Nano), nil
}

// SubjectPattern matches a subject, and any other SHA-256 in hex.
var SubjectPattern = lazyregexp.New(`^[0-9a-f]{64}$`)

// Flag returns the value of a flag as text; "" if the command has no such flag.
func Flag(cmd *cobra.Command, name string) string {
	if f := cmd.Flags().Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// eachGivenFlag reads a command line again, because the parsed flags show neither a repetition nor a list's
// empty item.
func eachGivenFlag(cmd *cobra.Command, line []string, visit func(flag *pflag.Flag, value string)) error {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.AddFlagSet(cmd.Flags())
	return flags.ParseAll(line, func(flag *pflag.Flag, value string) error {
		visit(flag, value)
		return nil
	})
}

// RequireFlags marks flags as required.
func RequireFlags(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // the flag is defined
		}
	}
}

// WithoutCode removes the protocol's error code from err: the flags are wrong, not a claim.
func WithoutCode(err error) error {
	if e, ok := errors.AsType[*protocol.Error](err); ok {
		return WithHint(e.Message, e.Hint)
	}
	return err
}

// IssuerArgument parses an issuer's ID, in upper or lower case.
func IssuerArgument(text string) (string, error) {
	if id := strings.ToLower(text); protocol.IsIssuerID(id) {
		return id, nil
	}
	return "", WithHint(fmt.Sprintf("%q is not an issuer ID", text),
		"An issuer ID is issuer_ followed by 32 hex digits, as `mir admin issuer new` prints it.")
}

// FlagLogKey gives the public key of a log.
const FlagLogKey = "key"
