// Package rootcerts decides which certificate authorities a TLS client trusts.
package rootcerts

import "crypto/x509"

// With returns the value of [crypto/tls.Config.RootCAs] that trusts the system's authorities and some
// extra ones. On a system without any, it trusts only the extra ones.
//
// Without extra ones, it returns nil, which means the system's. They are then read at the first
// handshake, and many commands never make one. Reading them takes longer than starting the program.
func With(extra []*x509.Certificate) *x509.CertPool {
	if len(extra) == 0 {
		return nil
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	for _, authority := range extra {
		pool.AddCert(authority)
	}
	return pool
}
