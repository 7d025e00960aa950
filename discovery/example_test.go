package discovery_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log"
	"net"

	"github.com/miekg/dns"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
	"mirnode/protocol"
)

// This example asks a domain for two keys, and tells "no such key" apart from "no answer".
func Example() {
	published, _, _ := ed25519.GenerateKey(nil)
	unknown, _, _ := ed25519.GenerateKey(nil)
	resolver, stop := serveKeyRecord("shop.example", published)
	defer stop()

	// On the public internet, the zero Config is enough.
	keys, err := discovery.New(discovery.Config{Resolvers: []string{resolver}})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = keys.Close() }()

	for _, key := range []ed25519.PublicKey{published, unknown} {
		found, err := keys.FindKey(context.Background(), "shop.example", protocol.Fingerprint(key))
		verdict, isVerdict := errors.AsType[*protocol.Error](err)
		switch {
		case isVerdict:
			fmt.Println("the domain has answered:", verdict.Code)
		case err != nil:
			fmt.Println("there is no answer, so try again later:", err)
		default:
			fmt.Println(found.Domain, "publishes the key")
		}
	}
	// Output:
	// shop.example publishes the key
	// the domain has answered: KEY_NOT_FOUND
}

// serveKeyRecord stands in for the DNS of a domain that has one key and no website.
func serveKeyRecord(domain string, key ed25519.PublicKey) (resolver string, stop func()) {
	var records dnstest.Records
	records.Set(domain)
	records.Set("_mir-key."+domain, `300 IN TXT "`+protocol.KeyRecord(key)+`"`)
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		log.Panic(err)
	}
	answer := dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		_, _ = w.Write(records.Answer(query, "udp")) // the client may be gone
	})
	go func() { _ = dns.ActivateAndServe(nil, socket, answer) }() // ends when the socket is closed
	return "udp://" + socket.LocalAddr().String(), func() { _ = socket.Close() }
}
