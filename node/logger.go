package node

import (
	"io"
	"log/slog"
	"time"

	"mirnode/internal/base/secret"
)

// NewLogger returns a logger that writes to w as the settings say.
func NewLogger(network io.Writer, l Log) *slog.Logger {
	var level slog.Level
	_ = level.UnmarshalText([]byte(l.Level)) // Validate has checked it; the zero level is info
	options := &slog.HandlerOptions{Level: level, ReplaceAttr: withoutSecrets}
	if l.Format == "json" {
		options.ReplaceAttr = func(groups []string, a slog.Attr) slog.Attr {
			return milliseconds(groups, withoutSecrets(groups, a))
		}
		return slog.New(slog.NewJSONHandler(network, options))
	}
	return slog.New(slog.NewTextHandler(network, options))
}

// withoutSecrets blanks keys, since somebody may have put one where a name belongs, and errors
// repeat names.
func withoutSecrets(_ []string, a slog.Attr) slog.Attr {
	switch a.Value.Kind() {
	case slog.KindString:
		a.Value = slog.StringValue(secret.Blank(a.Value.String()))
	case slog.KindAny:
		if err, ok := a.Value.Any().(error); ok {
			a.Value = slog.StringValue(secret.Blank(err.Error()))
		}
	}
	return a
}

// milliseconds writes a duration in milliseconds, under a name with the unit: took becomes tookMs.
// slog writes a plain number of nanoseconds in JSON.
func milliseconds(_ []string, a slog.Attr) slog.Attr {
	if a.Value.Kind() != slog.KindDuration {
		return a
	}
	return slog.Float64(a.Key+"Ms", float64(a.Value.Duration())/float64(time.Millisecond))
}
