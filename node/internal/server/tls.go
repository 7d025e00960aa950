package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"mirnode/internal/base/textfile"
)

// certificateCheck is the time between checks of the certificate files.
const certificateCheck = time.Minute

// Certificates provides the current certificate, and reads it again when its files change. It is
// safe for concurrent use.
type Certificates struct {
	certFile, keyFile string
	logger            *slog.Logger
	current           atomic.Pointer[loadedCertificate]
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
	cert, err := textfile.Read(c.certFile, textfile.MaxSmall)
	if err != nil {
		return nil, fmt.Errorf("tls.cert: %w", err)
	}
	key, err := textfile.Read(c.keyFile, textfile.MaxSmall)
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
		info, err := os.Stat(path)
		if err != nil {
			return times, fmt.Errorf("%s: %w", settings[i], err)
		}
		times[i] = info.ModTime()
	}
	return times, nil
}

// Reload reads the files. If that fails, the current certificate stays.
func (c *Certificates) Reload() {
	loaded, err := c.load()
	if err != nil {
		c.logger.Error("cannot read the certificate, so the previous one stays in use", "error", err)
		return
	}
	c.current.Store(loaded)
	c.logger.Info("certificate loaded", "names", loaded.pair.Leaf.DNSNames, "until", loaded.pair.Leaf.NotAfter)
}

// Watch reloads the certificate when its files change, until ctx ends.
func (c *Certificates) Watch(ctx context.Context) {
	tick := time.NewTicker(certificateCheck)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			if changed, err := c.changed(); err == nil && changed != c.current.Load().changed {
				c.Reload()
			}
		}
	}
}

// Expires returns the end of the current certificate's validity.
func (c *Certificates) Expires() time.Time { return c.current.Load().pair.Leaf.NotAfter }

func (c *Certificates) config() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"h2", "http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &c.current.Load().pair, nil
		},
	}
}
