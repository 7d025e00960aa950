package server

import (
	"io"
	"log"
	"log/slog"

	"mirnode/internal/base/lazyregexp"
)

// connectionLog logs at the debug level, because the errors of net/http are about clients that
// disconnect, and an operator cannot correct them. They name addresses only if showAddresses is set.
func connectionLog(logger *slog.Logger, showAddresses bool) *log.Logger {
	debug := slog.NewLogLogger(logger.Handler(), slog.LevelDebug)
	if showAddresses {
		return debug
	}
	return log.New(withoutAddresses{debug.Writer()}, "", 0)
}

// addressAndPort matches an end of a connection as package net writes it.
var addressAndPort = lazyregexp.New(`(\d+(\.\d+){3}|\[[[:xdigit:]:.]+(%[^\]]+)?\]):\d+`)

// withoutAddresses removes the addresses from each line that is written to it.
type withoutAddresses struct{ lines io.Writer }

func (w withoutAddresses) Write(line []byte) (int, error) {
	_, err := io.WriteString(w.lines, addressAndPort.ReplaceAllString(string(line), "(address)"))
	return len(line), err
}
