//go:build !windows

package main

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/cmd/mir/command"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/seam"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/tlstest"
	"mirnode/node"
	"mirnode/protocol"
)

// hosting has a resolver, two name servers and two web servers for shop.test, at their usual ports in
// a bubble's network.
type hosting struct {
	t                         *testing.T
	dir                       string
	environment               []string
	cache, primary, secondary dnstest.Records
	validating                atomic.Bool
	ca                        *tlstest.CA
	second                    atomic.Pointer[tls.Certificate] // of the second web server
}

func newHosting(t *testing.T) *hosting {
	h := &hosting{t: t, dir: t.TempDir(), ca: tlstest.NewCA(t)}
	h.write("ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: h.ca.Certificate.Raw}))
	h.environment = []string{"MIR_CA_FILE=" + h.dir + "/ca.pem", "MIR_ALLOW_RANGES=127.0.0.0/8"}
	h.cache.Set(".", "30 IN SOA ns. root. 1 1 1 1 30")
	h.cache.Set("shop.test", "30 IN NS a.shop.test.", "30 IN NS b.shop.test.", "30 IN A 127.0.0.2", "30 IN A 127.0.0.3")
	h.cache.Set("a.shop.test", "30 IN A 127.0.0.2")
	h.cache.Set("b.shop.test", "30 IN A 127.0.0.3")
	h.serveDNS("127.0.0.1:53", &h.cache)
	h.serveDNS("127.0.0.2:53", &h.primary)
	h.serveDNS("127.0.0.3:53", &h.secondary)
	valid := h.ca.Issue(t, tlstest.Leaf{Names: []string{"shop.test"}})
	h.second.Store(&valid)
	h.serveWeb("127.0.0.2:443", func() *tls.Certificate { return &valid })
	h.serveWeb("127.0.0.3:443", h.second.Load)
	return h
}

func (h *hosting) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *hosting) write(name string, data []byte) { h.must(os.WriteFile(h.dir+"/"+name, data, 0o600)) }

func (h *hosting) serveDNS(address string, records *dnstest.Records) {
	socket, err := seam.ListenPacket(h.t.Context(), address)
	h.must(err)
	h.t.Cleanup(func() { _ = socket.Close() })
	go func() {
		buffer := make([]byte, dns.MinMsgSize)
		for {
			var query, reply dns.Msg
			n, from, err := socket.ReadFrom(buffer)
			if err != nil || query.Unpack(buffer[:n]) != nil || reply.Unpack(records.Answer(&query, "udp")) != nil {
				return
			}
			reply.Authoritative = true // as CoreDNS says of everything in its cache
			reply.RecursionAvailable = records == &h.cache
			reply.AuthenticatedData = h.validating.Load()
			_, _ = socket.WriteTo(dnstest.Pack(&reply), from)
		}
	}()
}

func (h *hosting) serveWeb(address string, certificate func() *tls.Certificate) {
	listener, err := seam.Listen(h.t.Context(), address)
	h.must(err)
	server := &http.Server{
		ErrorLog: log.New(io.Discard, "", 0),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=300")
			http.ServeFile(w, r, h.dir+"/mir.json")
		}),
		TLSConfig: &tls.Config{
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certificate(), nil },
		},
	}
	go func() { _ = server.ServeTLS(listener, "", "") }()
	h.t.Cleanup(func() { _ = server.Close() })
}

// expect runs a command line, and checks that its output has each of the texts. It returns the output.
func (h *hosting) expect(line string, texts ...string) string {
	h.t.Helper()
	var output bytes.Buffer
	command.Run(cli.WithEnvironment(h.t.Context(), h.environment), strings.Fields(line),
		cli.Streams{In: strings.NewReader(""), Out: &output, Err: &output})
	for _, text := range texts {
		if !strings.Contains(output.String(), text) {
			h.t.Errorf("mir %s prints:\n%s\nwant %q", line, &output, text)
		}
	}
	return output.String()
}

// publish puts two keys into the document, and only the first into DNS, as the installation guide does.
func (h *hosting) publish() {
	var document protocol.KeyDocument
	for seed := range byte(2) {
		public := publicOf(seededKey(seed))
		document.Keys = append(document.Keys,
			protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public), Created: time.Now()})
	}
	h.write("mir.json", document.JSON())
	record := fmt.Sprintf(" IN TXT %q", protocol.KeyRecord(document.Keys[0].Public))
	h.cache.Set("_mir-key.shop.test", "30"+record)
	h.primary.Set("_mir-key.shop.test", "300"+record)
	h.secondary.Set("_mir-key.shop.test", "300"+record)
}

func TestSetupFindsAValidatingResolver(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, network *bubble.Network) {
		h := newHosting(t)
		h.environment = append(h.environment, "MIR_OPERATOR_LISTEN=127.0.0.1:81")
		const setup = "setup --domain shop.test --proxy --dir "
		h.validating.Store(true)
		h.expect(setup+h.dir, "the validating resolver at udp://127.0.0.1:53", "cannot tell a validator")
		h.publish()
		h.environment = append(h.environment, "MIR_CONFIG="+h.dir+"/node.yaml")
		h.expect("domain check shop.test", "shop.test: pass", "the TTL of the TXT records is 5m0s", "(DNSSEC)")
		h.must(os.Remove(h.dir + "/data/node-key.pem"))
		h.must(pemfile.WriteKey(h.dir+"/data/node-key.pem", seededKey(0)))
		h.must(pemfile.WriteKey(h.dir+"/key.pem", seededKey(1)))
		output := h.expect("domain check shop.test --key "+h.dir+"/key.pem", "shop.test: pass")
		if strings.Contains(output, "not yours") {
			t.Errorf("the check prints:\n%s\nwant no doubt about the node's own key", output)
		}

		config, err := node.Load(node.Sources{
			File: h.dir + "/node.yaml", Environ: h.environment, Foreign: []string{cli.EnvConfig},
		})
		h.must(err)
		config.Backup.Dir = ""
		process := network.NewProcess(t.Context(), config)
		ended := make(chan error, 1)
		go func() { ended <- process.Run(slog.New(slog.DiscardHandler)) }()
		h.expect("status --wait 10s --verbose", "  answers are validated")
		h.validating.Store(false)
		h.expect("status --verbose", "answers are not validated")
		process.Stop()
		h.must(<-ended)

		h.environment = append(h.environment, "MIR_RESOLVERS=udp://127.0.0.1:53") // instead of the system's
		h.expect(setup+t.TempDir(), "No validating resolver was found")
	})
}

func TestDomainCheckNamesTheServerThatDiffers(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		h := newHosting(t)
		h.publish()
		const check = "domain check shop.test --resolver udp://127.0.0.1:53"
		h.expect(check, "each name server gives the same", "each address gives the same", "but not in DNS")

		h.secondary.Set("_mir-key.shop.test")
		h.second.Store(new(h.ca.Issue(t, tlstest.Leaf{Names: []string{"other.test"}})))
		h.expect(check, "the name server b.shop.test has no key, whereas a.shop.test has 1 key",
			"the address 127.0.0.3 fails (the server's certificate is for another name), whereas 127.0.0.2 has 2 keys")

		h.cache.Set("b.shop.test", "30 IN A 127.0.0.4")
		h.second.Store(new(tlstest.NewCA(t).Issue(t, tlstest.Leaf{Names: []string{"shop.test"}})))
		h.expect(check, "b.shop.test gives this machine no answer", "no intermediate certificate")

		h.cache.Set("a.shop.test", "30 IN A 127.0.0.4")
		h.expect(check, "pass  the resolver keeps the TXT records for 30s")
	})
}
