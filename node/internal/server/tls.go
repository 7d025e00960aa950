package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// certificateCheck is the time between checks of the certificate files.
const certificateCheck = time.Minute

// Certificates provides the current certificate, and reads it again when its files change. It is
// safe for concurrent use.
type Certificates struct {
	certFile, keyFile string
	logger            *slog.Logger
	current           atomic.Pointer[loadedCertificate] // nil only until the first one has been ordered
	fault             atomic.Pointer[error]             // of the last attempt to load the files or to order one
	ordering          *ordering                         // nil if the operator provides the files
}

type loadedCertificate struct {
	pair    tls.Certificate
	changed [2]time.Time // modification times of the two files
}

// LoadCertificates reads a certificate chain and its key from PEM files.
func LoadCertificates(certFile, keyFile string, logger *slog.Logger) (*Certificates, error) {
	c := &Certificates{certFile: certFile, keyFile: keyFile, logger: logger}
	loaded, err := c.load()
	if err != nil {
		return nil, err
	}
	c.current.Store(loaded)
	return c, nil
}

func (c *Certificates) load() (*loadedCertificate, error) {
	changed, err := c.changed() // before the files are read, so that a later change is noticed
	if err != nil {
		return nil, err
	}
	cert, err := pemfile.ReadText(c.certFile, textfile.MaxSmall)
	if err != nil {
		return nil, fmt.Errorf("tls.cert: %w", err)
	}
	key, err := pemfile.ReadText(c.keyFile, textfile.MaxSmall)
	if err != nil {
		return nil, fmt.Errorf("tls.key: %w", err)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("tls.cert, tls.key: %s", strings.TrimPrefix(err.Error(), "tls: "))
	}
	return &loadedCertificate{pair: pair, changed: changed}, nil
}

func (c *Certificates) changed() (times [2]time.Time, err error) {
	settings := [2]string{"tls.cert", "tls.key"}
	for i, path := range []string{c.certFile, c.keyFile} {
		if secret.Fixed(path) {
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			return times, fmt.Errorf("%s: %w", settings[i], err)
		}
		times[i] = info.ModTime()
	}
	return times, nil
}

// Reload reads the files. If that fails, the current certificate stays. With an authority, it
// repeats a failed order instead.
func (c *Certificates) Reload() {
	if c.ordering != nil {
		select {
		case c.ordering.retry <- struct{}{}:
		default: // an attempt is due already
		}
		return
	}
	loaded, err := c.load()
	if err != nil {
		c.fault.Store(&err)
		c.logger.Error("cannot read the certificate, so the previous one stays in use", "error", err)
		return
	}
	c.current.Store(loaded)
	c.fault.Store(nil)
	c.logger.Info("certificate loaded", "names", loaded.pair.Leaf.DNSNames, "until", loaded.pair.Leaf.NotAfter)
}

// Watch reloads the certificate when its files change, or renews it at its authority, until ctx ends.
func (c *Certificates) Watch(ctx context.Context) {
	if c.ordering != nil {
		c.keepOrdering(ctx)
		return
	}
	tick := time.NewTicker(certificateCheck)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			if c.isReloadDue() {
				c.Reload()
			}
		}
	}
}

// isReloadDue reports whether the files may have changed, or could not be loaded last time.
func (c *Certificates) isReloadDue() bool {
	if c.fault.Load() != nil { // correcting a file's owner does not change its time
		return true
	}
	changed, err := c.changed()
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist) // a wrapper may provide the key only for the start
	}
	return changed != c.current.Load().changed
}

// Doubt returns why the last attempt to load the files or to order a certificate failed, or "".
func (c *Certificates) Doubt() string {
	fault := c.fault.Load()
	switch {
	case fault == nil:
		return ""
	case c.ordering == nil:
		return fmt.Sprintf("the node cannot load its certificate again, so it keeps the previous one: %v", *fault)
	}
	return fmt.Sprintf("the node cannot get a certificate for %s: %v", c.ordering.Host, *fault)
}

// Validity returns when the current certificate starts and ends, or zeros if there is none yet.
func (c *Certificates) Validity() (starts, ends time.Time) {
	if current := c.current.Load(); current != nil {
		return current.pair.Leaf.NotBefore, current.pair.Leaf.NotAfter
	}
	return time.Time{}, time.Time{}
}

func (c *Certificates) config() *tls.Config {
	config := &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"}, GetCertificate: c.choose}
	if c.ordering != nil {
		config.NextProtos = append(config.NextProtos, acme.ALPNProto)
	}
	return config
}

// choose returns the certificate for a handshake, which may be the authority's validation.
func (c *Certificates) choose(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if c.ordering != nil && hello.ServerName == c.ordering.Host {
		c.ordering.handshakes.Add(1)
	}
	if c.ordering != nil && slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
		if answer := c.ordering.challenge.Load(); answer != nil {
			return answer, nil
		}
	}
	if current := c.current.Load(); current != nil {
		return &current.pair, nil
	}
	return nil, errors.New("the node has no certificate yet")
}
