package server

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/crypto/acme"

	"mirnode/internal/base/atomicfile"
)

// An authority counts a certificate once it has issued it, whether or not the node receives it, and
// Let's Encrypt allows five in a week. So the node saves each order with its key before it asks for
// the certificate, and resumes that order after a lost answer or a restart.

const (
	// orderLifetime is how long an order is resumed. Let's Encrypt allows a further certificate every
	// 34 hours, so giving up after this time cannot exhaust its limit.
	orderLifetime = 48 * time.Hour
	// nonceRetries is how often a request is repeated with a new nonce (RFC 8555, section 6.5).
	nonceRetries = 10
)

// pendingOrder is an order whose certificate the node does not have yet. The zero value means none.
type pendingOrder struct {
	URL     string    `json:"url"`
	Key     []byte    `json:"key"` // the certificate's private key, in PEM
	Started time.Time `json:"started"`
}

func (o *ordering) orderFile() string { return filepath.Join(o.Folder, o.Host+".order") }

// loadPending reads the order that an earlier process has left. A damaged file counts as none.
func (o *ordering) loadPending() {
	var saved pendingOrder
	text, err := os.ReadFile(o.orderFile())
	if err == nil && json.Unmarshal(text, &saved) == nil && parseKey(saved.Key) != nil {
		o.pending = saved
	}
}

// order completes the pending order, or a new one, and returns the key and its certificate chain in PEM.
func (o *ordering) order(ctx context.Context) ([]byte, error) {
	account, err := o.accountKey()
	if err != nil {
		return nil, err
	}
	client := &acme.Client{
		Key: account, DirectoryURL: o.Directory, HTTPClient: o.HTTP, UserAgent: "mirnode", RetryBackoff: retryBadNonce,
	}
	_, err = client.Register(ctx, &acme.Account{}, acme.AcceptTOS)
	if err != nil && !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return nil, err
	}
	order, err := o.resume(ctx, client)
	if err == nil && order == nil {
		order, err = o.begin(ctx, client)
	}
	if err != nil {
		return nil, err
	}
	chain, err := o.complete(ctx, client, order)
	text := slices.Clone(o.pending.Key)
	for _, der := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return text, err
}

// retryBadNonce lets the library repeat only a request whose nonce was refused, which is the one
// answer with status 400 that it asks about. By default it also waits out rate limits and outages,
// and the operator would not hear of them meanwhile.
func retryBadNonce(attempts int, _ *http.Request, answer *http.Response) time.Duration {
	if answer.StatusCode == http.StatusBadRequest && attempts <= nonceRetries {
		return 100 * time.Millisecond
	}
	return 0
}

// resume returns the present state of the pending order, or nil if there is none that can succeed.
func (o *ordering) resume(ctx context.Context, client *acme.Client) (*acme.Order, error) {
	if o.Now().Sub(o.pending.Started) > orderLifetime {
		return nil, nil
	}
	order, err := client.GetOrder(ctx, o.pending.URL)
	if refusal, ok := errors.AsType[*acme.Error](err); ok {
		if refusal.StatusCode < http.StatusInternalServerError && refusal.StatusCode != http.StatusTooManyRequests {
			return nil, nil // the authority has forgotten the order, or the account is a new one
		}
	}
	if err != nil || order.Status == acme.StatusInvalid {
		return nil, err
	}
	return order, nil
}

// begin places a new order, and makes it the pending one.
func (o *ordering) begin(ctx context.Context, client *acme.Client) (*acme.Order, error) {
	_, key, err := newKey()
	if err != nil {
		return nil, err
	}
	order, err := client.AuthorizeOrder(ctx, acme.DomainIDs(o.Host))
	if err != nil {
		return nil, err
	}
	o.pending = pendingOrder{URL: order.URI, Key: key, Started: o.Now()}
	text, err := json.Marshal(o.pending)
	if err != nil {
		return nil, err
	}
	// A full disk must not let the certificate expire. Saving the certificate will report it.
	_ = atomicfile.WriteFile(o.orderFile(), text, 0o600)
	return order, nil
}

// complete takes the steps that the pending order still needs, and returns its certificate chain.
func (o *ordering) complete(ctx context.Context, client *acme.Client, order *acme.Order) ([][]byte, error) {
	if order.Status == acme.StatusPending {
		for _, address := range order.AuthzURLs {
			if err := o.validate(ctx, client, address); err != nil {
				return nil, err
			}
		}
	}
	order, err := client.WaitOrder(ctx, o.pending.URL)
	if err != nil {
		return nil, err
	}
	if order.Status == acme.StatusValid {
		return client.FetchCert(ctx, order.CertURL, true)
	}
	names := &x509.CertificateRequest{DNSNames: []string{o.Host}}
	request, err := x509.CreateCertificateRequest(rand.Reader, names, parseKey(o.pending.Key))
	if err != nil {
		return nil, err
	}
	chain, _, err := client.CreateCertFromOrder(ctx, order, request, true)
	return chain, err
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
	if authorization.Challenges[i].Status == acme.StatusPending { // an earlier attempt may have accepted it
		if _, err := client.Accept(ctx, authorization.Challenges[i]); err != nil {
			return err
		}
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
	if key := parseKey(text); key != nil {
		return key, nil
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

// parseKey reads the PEM that newKey returns. It returns nil if the text is damaged.
func parseKey(text []byte) *ecdsa.PrivateKey {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}
	key, _ := x509.ParseECPrivateKey(block.Bytes)
	return key
}
