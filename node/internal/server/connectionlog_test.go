package server

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
)

func TestFailedConnectionsShowAddressesOnlyOnRequest(t *testing.T) {
	for _, address := range []string{"127.0.0.7:4711", "[::1]:4711", "[::ffff:127.0.0.7]:4711", "[fe80::1%lo]:4711"} {
		for _, show := range []bool{false, true} {
			var out bytes.Buffer
			logger := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
			connectionLog(logger, show).Printf("http: TLS handshake error from %[1]s: read tcp 127.0.0.1:443->%[1]s: reset", address)
			if got := out.String(); strings.Contains(got, address) != show || !strings.Contains(got, "TLS handshake error") {
				t.Errorf("with log.clients %t, the log has %q, want the error, and %s only if that is set", show, got, address)
			}
		}
	}
}
