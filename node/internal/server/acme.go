package server

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"

	"mirnode/internal/base/atomicfile"
)

const (
	// orderTimeout bounds one attempt to get a certificate.
	orderTimeout = 5 * time.Minute
	// The pause after a failed attempt doubles from firstRetry to lastRetry, because authorities limit
	// failed validations.
	firstRetry, lastRetry = time.Minute, 32 * time.Minute
	// renewalCheck is the pause while the certificate is good.
	renewalCheck = time.Hour
)

// Authority says where a node gets its certificate by ACME (RFC 8555).
//
// The node orders it in the background. Package autocert would order it during a stranger's handshake,
// and would not tell the operator why a validation has failed.
type Authority struct {
	Directory string // the URL of the authority's directory
	Host      string // the name to certify
	Folder    string // keeps the account's key and the certificate
	HTTP      *http.Client
	Now       func() time.Time
}

// ordering is the state of a Certificates that has an Authority.
type ordering struct {
	Authority
	challenge atomic.Pointer[tls.Certificate] // answers a validation that is under way (RFC 8737)
	fault     atomic.Pointer[error]           // of the last attempt
	retry     chan struct{}                   // capacity 1: the operator wants another attempt now
}

// OrderCertificates returns Certificates that Watch gets from an authority, and renews. It sends nothing,
// and has no certificate at first unless the folder has one.
func OrderCertificates(a Authority, logger *slog.Logger) *Certificates {
	file := filepath.Join(a.Folder, a.Host+".pem") // with its key, so that one rename replaces both
	c := &Certificates{certFile: file, keyFile: file, logger: logger}
	c.ordering = &ordering{Authority: a, retry: make(chan struct{}, 1)}
	if loaded, err := c.load(); err == nil { // any other file is replaced
		c.current.Store(loaded)
	}
	return c
}

// Doubt returns why the last attempt to get a certificate failed, or "".
func (c *Certificates) Doubt() string {
	if c.ordering == nil {
		return ""
	}
	if fault := c.ordering.fault.Load(); fault != nil {
		return fmt.Sprintf("the node cannot get a certificate for %s: %v", c.ordering.Host, *fault)
	}
	return ""
}

// keepOrdering gets a certificate whenever one is due, until ctx ends.
func (c *Certificates) keepOrdering(ctx context.Context) {
	o := c.ordering
	defer o.HTTP.CloseIdleConnections()
	for retry := firstRetry; ; {
		pause := renewalCheck
		switch err := c.renewIfDue(ctx); {
		case ctx.Err() != nil:
			return
		case err != nil:
			pause, retry = retry, min(2*retry, lastRetry)
			o.fault.Store(&err)
			c.logger.Error("cannot get a certificate", "host", o.Host, "error", err, "retry", pause)
		default:
			retry = firstRetry
			o.fault.Store(nil)
		}
		select {
		case <-ctx.Done():
			return
		case <-o.retry:
		case <-time.After(pause):
		}
	}
}

// renewIfDue orders a certificate if there is none, or if two thirds of its lifetime have passed.
func (c *Certificates) renewIfDue(ctx context.Context) error {
	if current := c.current.Load(); current != nil {
		leaf := current.pair.Leaf
		if leaf.NotAfter.Sub(c.ordering.Now()) > leaf.NotAfter.Sub(leaf.NotBefore)/3 {
			return nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	text, err := c.ordering.order(ctx)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return err
	}
	c.current.Store(&loadedCertificate{pair: pair}) // first, so that a full disk cannot let it expire
	c.logger.Info("got a certificate", "host", c.ordering.Host, "until", pair.Leaf.NotAfter)
	return atomicfile.WriteFile(c.certFile, text, 0o600)
}

// order returns a new key and its certificate chain in PEM.
func (o *ordering) order(ctx context.Context) ([]byte, error) {
	account, err := o.accountKey()
	if err != nil {
		return nil, err
	}
	client := &acme.Client{Key: account, DirectoryURL: o.Directory, HTTPClient: o.HTTP, UserAgent: "mirnode"}
	_, err = client.Register(ctx, &acme.Account{}, acme.AcceptTOS)
	if err != nil && !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return nil, err
	}
	order, err := client.AuthorizeOrder(ctx, acme.DomainIDs(o.Host))
	if err != nil {
		return nil, err
	}
	for _, address := range order.AuthzURLs {
		if err := o.validate(ctx, client, address); err != nil {
			return nil, err
		}
	}
	if _, err := client.WaitOrder(ctx, order.URI); err != nil {
		return nil, err
	}
	key, text, err := newKey()
	if err != nil {
		return nil, err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{o.Host}}, key)
	if err != nil {
		return nil, err
	}
	chain, _, err := client.CreateCertFromOrder(ctx, order, request, true)
	for _, der := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return text, err
}

// validate proves that the host leads to this node's port 443, unless the authority knows that already.
func (o *ordering) validate(ctx context.Context, client *acme.Client, address string) error {
	authorization, err := client.GetAuthorization(ctx, address)
	if err != nil || authorization.Status == acme.StatusValid {
		return err
	}
	i := slices.IndexFunc(authorization.Challenges, func(c *acme.Challenge) bool { return c.Type == "tls-alpn-01" })
	if i < 0 {
		return errors.New("the authority does not offer the challenge tls-alpn-01")
	}
	answer, err := client.TLSALPN01ChallengeCert(authorization.Challenges[i].Token, o.Host)
	if err != nil {
		return err
	}
	o.challenge.Store(&answer)
	defer o.challenge.Store(nil)
	if _, err := client.Accept(ctx, authorization.Challenges[i]); err != nil {
		return err
	}
	_, err = client.WaitAuthorization(ctx, address)
	return err
}

// accountKey reads the key of the node's account at the authority. An account is free, so a key that is
// missing or damaged is replaced.
func (o *ordering) accountKey() (crypto.Signer, error) {
	path := filepath.Join(o.Folder, "account.key")
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if block, _ := pem.Decode(text); block != nil {
		if key, err := x509.ParseECPrivateKey(block.Bytes); err == nil {
			return key, nil
		}
	}
	key, text, err := newKey()
	if err := errors.Join(err, os.MkdirAll(o.Folder, 0o700)); err != nil {
		return nil, err
	}
	return key, atomicfile.WriteFile(path, text, 0o600)
}

// newKey returns a new P-256 key, also in PEM.
func newKey() (*ecdsa.PrivateKey, []byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	return key, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), err
}
