package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// Metrics has the settings of the listener for Prometheus.
type Metrics struct{ Listen, TokenFile string }

func (c *Config) metricsSettings() []Setting {
	return []Setting{
		text("metrics.listen", "ADDR:PORT", "an address that serves only GET /metrics; with tls.cert it uses HTTPS, "+
			"unless it is a loopback address", &c.Metrics.Listen),
		path("metrics.token_file", "FILE",
			"a file with the bearer token that metrics.listen requires", &c.Metrics.TokenFile),
	}
}

// tokenForm is compiled only when it is needed, because that takes longer than many a command.
var tokenForm = lazyregexp.New(`^[!-~]{16,512}$`)

// token returns "" without a listener.
func (m Metrics) token() (string, error) {
	if m.Listen == "" {
		return "", nil
	}
	if err := checkAddress(m.Listen); err != nil {
		return "", fmt.Errorf("metrics.listen: %w", err)
	}
	text, err := textfile.Read(m.TokenFile, textfile.MaxSmall)
	if err != nil && m.TokenFile != "" {
		return "", fmt.Errorf("metrics.token_file: %w", secret.File(err))
	}
	if token := strings.TrimSpace(string(text)); tokenForm.MatchString(token) {
		return token, nil
	}
	return "", errors.New("metrics.token_file: name a file with one word of at least 16 characters: openssl rand -hex 32")
}

// rotating returns a function that reads the token again. While the file is unusable, as in the middle
// of its replacement, the last token stays valid.
func (m Metrics) rotating(last string) func() string {
	var mu sync.Mutex
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		if token, err := m.token(); err == nil {
			last = token
		}
		return last
	}
}

func onLoopback(address string) bool {
	at, _ := netip.ParseAddrPort(address)
	return at.Addr().IsLoopback() || strings.HasPrefix(address, "localhost:")
}
