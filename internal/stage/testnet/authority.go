package testnet

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"net"
	"sync"
	"time"

	"mirnode/internal/base/atomicfile"
)

const (
	authorityLife   = 90 * 24 * time.Hour
	certificateLife = 24 * time.Hour
	clockSkew       = time.Hour // certificates are valid from so long before they are made
	maxCertificates = 8192      // kept; beyond that all are dropped, and made again when asked for
)

// Authority is a certificate authority. Its methods may be called from several goroutines.
type Authority struct {
	now         func() time.Time
	key         *ecdsa.PrivateKey
	certificate *x509.Certificate

	mu     sync.Mutex
	issued map[string]*tls.Certificate // by kind and host; guarded by mu, so that each is made once
}

// NewAuthority makes an authority, whose key stays in memory. Where domains are given it is valid
// for names at or below them alone, so that a client that goes on trusting it risks no other name.
func NewAuthority(name string, now func() time.Time, domains ...string) (*Authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	serial := serialNumber()
	template := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: name + " " + hex.EncodeToString(serial.Bytes()[:4])},
		NotBefore: now().Add(-clockSkew), NotAfter: now().Add(authorityLife),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}
	if len(domains) > 0 {
		template.PermittedDNSDomainsCritical, template.PermittedDNSDomains = true, domains
		template.ExcludedIPRanges = []*net.IPNet{{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)},
			{IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	return authorityOf(key, certificate, now), err
}

func authorityOf(key *ecdsa.PrivateKey, certificate *x509.Certificate, now func() time.Time) *Authority {
	return &Authority{now: now, key: key, certificate: certificate, issued: map[string]*tls.Certificate{}}
}

// OpenAuthority reads an authority from its two files. Where there is none, or half of its life is
// over, it makes a new one and writes its key; the certificate is the caller's to write.
func OpenAuthority(name, keyFile, certificateFile string, now func() time.Time) (*Authority, error) {
	pair, err := tls.LoadX509KeyPair(certificateFile, keyFile)
	if err == nil && now().Before(pair.Leaf.NotAfter.Add(-authorityLife/2)) {
		if key, ok := pair.PrivateKey.(*ecdsa.PrivateKey); ok {
			return authorityOf(key, pair.Leaf, now), nil
		}
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	a, err := NewAuthority(name, now)
	if err != nil {
		return nil, err
	}
	data, err := keyPEM(a.key)
	if err == nil {
		err = atomicfile.WriteFile(keyFile, data, 0o600)
	}
	return a, err
}

// serialNumber is 127 random bits with the highest set: positive, and of a fixed length (RFC 5280,
// 4.1.2.2).
func serialNumber() *big.Int {
	b := make([]byte, 16)
	_, _ = rand.Read(b) // never fails
	b[0] = b[0]&0x7f | 0x40
	return new(big.Int).SetBytes(b)
}

// PEM is the authority's certificate.
func (a *Authority) PEM() []byte { return certificatePEM(a.certificate.Raw) }

// Certificate returns a certificate for the host. It is made on first use, and again when half of
// its life is over.
func (a *Authority) Certificate(host string) (*tls.Certificate, error) {
	return a.certificateFor("", host)
}

// PEMPair is Certificate as the two PEM files of a server.
func (a *Authority) PEMPair(host string) (certificate, key []byte, err error) {
	pair, err := a.Certificate(host)
	if err != nil {
		return nil, nil, err
	}
	key, err = keyPEM(pair.PrivateKey)
	return certificatePEM(pair.Certificate[0]), key, err
}

func certificatePEM(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func keyPEM(key any) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

// certificateFor returns the certificate of a kind (see Domain.Certificate) for a host.
func (a *Authority) certificateFor(kind, host string) (*tls.Certificate, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	name := kind + " " + host
	if have := a.issued[name]; have != nil && a.now().Before(have.Leaf.NotAfter.Add(-certificateLife/2)) {
		return have, nil
	}
	made, err := a.issue(kind, host)
	if err != nil {
		return nil, fmt.Errorf("issue a certificate for %s: %w", host, err)
	}
	if len(a.issued) >= maxCertificates {
		clear(a.issued)
	}
	a.issued[name] = made
	return made, nil
}

func (a *Authority) issue(kind, host string) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	now := a.now()
	template := &x509.Certificate{
		// without a common name, which holds 64 bytes at most, and which nobody reads
		SerialNumber: serialNumber(), DNSNames: []string{host},
		NotBefore: now.Add(-clockSkew), NotAfter: now.Add(certificateLife),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	signer, signerKey := a.certificate, a.key
	switch kind {
	case "self-signed":
		signer, signerKey = template, key
	case "other-name":
		template.DNSNames = []string{"other." + host}
	case "expired":
		template.NotBefore, template.NotAfter = now.Add(-certificateLife), now.Add(-clockSkew)
	}
	der, err := x509.CreateCertificate(rand.Reader, template, signer, key.Public(), signerKey)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}
