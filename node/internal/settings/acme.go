package settings

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path/filepath"
	"time"

	"mirnode/discovery"
	"mirnode/node/internal/server"
)

// maxAuthorityBytes bounds an answer of the certificate authority.
const maxAuthorityBytes = 1 << 20

// authorityTimeout bounds the wait for one answer. An authority may issue the certificate, and submit
// it to transparency logs, before it answers.
const authorityTimeout = time.Minute

// servesHTTPS reports whether the node has a certificate of its own.
func (c *Config) servesHTTPS() bool { return c.TLS.Cert != "" || c.TLS.ACME != "" }

func (c *Config) checkACME() error {
	if c.TLS.ACME == "" {
		return nil
	}
	directory, err := url.Parse(c.TLS.ACME)
	switch {
	case err != nil || directory.Scheme != "https" || directory.Hostname() == "":
		return fmt.Errorf("tls.acme: %q: write the https:// URL of the authority's directory", c.TLS.ACME)
	case c.TLS.Cert != "":
		return errors.New("tls: set either acme, or cert and key")
	case c.Domain == "":
		return errors.New("tls.acme: a certificate needs a domain: set domain")
	case c.Store.URL != "":
		return errors.New("tls.acme: the authority could reach any process of a node on PostgreSQL: let the load " +
			"balancer handle HTTPS, or set tls.cert")
	}
	return nil
}

// Certificates returns what the node serves HTTPS with, or nil if it serves plain HTTP. It sends nothing.
func (c Effective) Certificates(logger *slog.Logger) (*server.Certificates, error) {
	if c.TLS.Cert != "" {
		return server.LoadCertificates(c.TLS.Cert, c.TLS.Key, logger)
	}
	if c.TLS.ACME == "" {
		return nil, nil
	}
	directory, err := url.Parse(c.TLS.ACME)
	own, invalid := url.Parse(c.OwnURL())
	if err := errors.Join(err, invalid); err != nil {
		return nil, err
	}
	config, err := c.DiscoveryConfig(logger)
	if err != nil {
		return nil, err
	}
	outside, err := discovery.NewPeerClient(config,
		discovery.PeerOptions{HeaderTimeout: authorityTimeout, StallTimeout: authorityTimeout})
	if err != nil {
		return nil, err
	}
	return server.OrderCertificates(server.Authority{
		Directory: c.TLS.ACME, Host: own.Hostname(), Folder: filepath.Join(c.DataDir, "acme", directory.Hostname()),
		HTTP: &http.Client{Transport: guardedTransport{outside}}, Now: c.Now,
	}, logger), nil
}

// guardedTransport sends requests under the rules of key look-ups.
type guardedTransport struct{ *discovery.PeerClient }

// RoundTrip implements http.RoundTripper.
func (t guardedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := t.Do(r, maxAuthorityBytes)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // the caller's client adds the URL again
	}
	return answer, err
}
