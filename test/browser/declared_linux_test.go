package browser_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/miekg/dns"
)

const (
	mirrorName = "mirror.office.test"
	// askedByReader begins the record of a question at the resolver that only readers use.
	askedByReader = "a reader's DNS question for "
)

// nameMirror gives the mirror at an address a host name, and returns the settings for readers. They get a
// resolver of their own, so that their questions cannot be taken for the mirror's.
func (n *namespace) nameMirror(mirror netip.AddrPort) []string {
	front := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.2"), mirror.Port())
	resolver := &dns.Server{Handler: dns.HandlerFunc(func(w dns.ResponseWriter, request *dns.Msg) {
		question := request.Question[0]
		n.record("%s%s", askedByReader, question.Name)
		answer := new(dns.Msg).SetReply(request)
		answer.RecursionAvailable = true
		if strings.HasPrefix(question.Name, mirrorName) && question.Qtype == dns.TypeA {
			header := dns.RR_Header{Name: question.Name, Rrtype: dns.TypeA, Class: dns.ClassINET, Ttl: 60}
			answer.Answer = []dns.RR{&dns.A{Hdr: header, A: front.Addr().AsSlice()}}
		}
		_ = w.WriteMsg(answer) // the asker may have given up
	})}
	server := &http.Server{Handler: fullDuplex(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: mirror.String()})
	}, Transport: &http.Transport{DialContext: n.dial}})}
	var listener net.Listener
	n.cluster.Must(n.inside(func() (err error) {
		var config net.ListenConfig
		if resolver.PacketConn, err = config.ListenPacket(n.t.Context(), "udp4", front.String()); err == nil {
			listener, err = config.Listen(n.t.Context(), "tcp4", front.String())
		}
		return err
	}))
	go resolver.ActivateAndServe() // both end with an error when they are closed
	go server.Serve(listener)
	n.t.Cleanup(func() {
		_ = resolver.PacketConn.Close()
		_ = server.Close()
	})
	return []string{
		"MIR_OWN_MIRROR=http://" + net.JoinHostPort(mirrorName, strconv.Itoa(int(front.Port()))),
		"MIR_RESOLVERS=udp://" + front.String(),
	}
}

// dial connects to a server in the namespace.
func (n *namespace) dial(ctx context.Context, network, address string) (connection net.Conn, _ error) {
	err := n.inside(func() (err error) {
		connection, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return connection, err
}

// checkDeclaredMirror runs readers who have declared the mirror under a host name. Their environment also
// names a node and a proxy, where the namespace would record any packet.
func (n *namespace) checkDeclaredMirror(mirror netip.AddrPort, settings []string) {
	const elsewhere = "http://127.0.0.9:9"
	others := []string{"MIR_NODE=" + elsewhere, "SITE=" + elsewhere, "HTTP_PROXY=" + elsewhere}
	script := scriptCommand(n.t, "mirror/declared.test.mjs", slices.Concat(settings, others, n.nameMirror(mirror))...)
	n.cluster.Must(n.inside(script.Start), script.Wait())
	added := slices.DeleteFunc(n.take(), following.MatchString)
	slices.Sort(added)
	added = slices.Compact(added)
	// The system may append a search domain to the name.
	isOther := func(traffic string) bool { return !strings.HasPrefix(traffic, askedByReader+mirrorName+".") }
	if len(added) == 0 || slices.ContainsFunc(added, isOther) {
		n.t.Errorf("with a declared mirror, the traffic was %q, want only questions for its name", added)
	}
}
