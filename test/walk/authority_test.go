package walk_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"time"

	"mirnode/internal/stage/testnet"
)

// newAuthority returns a certificate authority that outlasts every story. That of testnet ends after 90 days.
func (w *world) newAuthority() *testnet.Authority {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	w.must(err)
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "walk"},
		NotBefore: time.Now().Add(-day), NotAfter: time.Now().Add(longestStory),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	w.must(err)
	encoded, err := x509.MarshalPKCS8PrivateKey(private)
	w.must(err)
	keyFile := w.write(w.dir+"/ca.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded}))
	file := w.write(w.dir+"/ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	authority, err := testnet.OpenAuthority("walk", keyFile, file, time.Now)
	w.must(err)
	return authority
}
