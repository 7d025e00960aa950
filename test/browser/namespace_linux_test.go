package browser_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/miekg/dns"
	"golang.org/x/sys/unix"

	"mirnode/internal/testkit/clustertest"
)

// namespace is a machine of its own, with a network namespace that has only loopback. Its only ways out are
// relays to a cluster's DNS and HTTPS servers, which record what passes. Every IPv4 address is routed to
// loopback, where a capture records each packet for anywhere else.
type namespace struct {
	t       *testing.T
	cluster *clustertest.Cluster
	tasks   chan func() // run on the thread that is in the namespace

	mu      sync.Mutex
	ports   []uint16 // of the relays and of the namespace's own servers
	traffic []string
}

// newNamespace needs root. Programs in it may talk to each other at the port of local.
func newNamespace(t *testing.T, c *clustertest.Cluster, local netip.AddrPort) *namespace {
	n := &namespace{t: t, cluster: c, tasks: make(chan func()), ports: []uint16{local.Port()}}
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		for task := range n.tasks {
			task()
		}
	}()
	t.Cleanup(func() { close(n.tasks) })
	err := n.inside(func() error { return unix.Unshare(unix.CLONE_NEWNET) })
	if err != nil && os.Getenv("DEPLOY_TESTS") != "required" {
		t.Skip("this needs root, for a network namespace:", err)
	}
	c.Must(err)
	c.Must(n.inside(exec.CommandContext(t.Context(), "sh", "-c",
		"PATH=$PATH:/usr/sbin; ip link set lo up && ip route add local default dev lo").Run))

	state := c.State()
	n.relayDNS(state.DNS)
	ports := []string{strconv.Itoa(state.WellKnownPort)}
	for _, node := range state.Nodes {
		public, err := url.Parse(node.PublicURL)
		c.Must(err)
		ports = append(ports, public.Port())
	}
	slices.Sort(ports)
	for _, port := range slices.Compact(ports) {
		n.relayHTTPS(port)
	}
	n.capture()
	return n
}

// inside runs a function in the namespace. The sockets and the processes that it creates stay there.
func (n *namespace) inside(do func() error) error {
	done := make(chan error)
	n.tasks <- func() { done <- do() }
	return <-done
}

func (n *namespace) record(format string, values ...any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.traffic = append(n.traffic, fmt.Sprintf(format, values...))
}

// take returns the traffic that has left since the last call.
func (n *namespace) take() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	traffic := n.traffic
	n.traffic = nil
	return traffic
}

func (n *namespace) relayDNS(address string) {
	server := &dns.Server{Handler: dns.HandlerFunc(func(w dns.ResponseWriter, question *dns.Msg) {
		n.record("DNS %s", question.Question[0].Name)
		if answer, err := dns.Exchange(question, address); err == nil {
			_ = w.WriteMsg(answer) // the asker may have given up
		}
	})}
	n.cluster.Must(n.inside(func() (err error) {
		server.PacketConn, err = new(net.ListenConfig).ListenPacket(n.t.Context(), "udp4", address)
		return err
	}))
	n.ports = append(n.ports, netip.MustParseAddrPort(address).Port())
	go server.ActivateAndServe() // it ends with an error when its socket closes
	n.t.Cleanup(func() { _ = server.PacketConn.Close() })
}

// relayHTTPS reads each request with the cluster's own certificates, and passes it on to the same address outside.
func (n *namespace) relayHTTPS(port string) {
	authority, err := os.ReadFile(n.cluster.State().CAFile)
	n.cluster.Must(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, ctx.Value(http.LocalAddrContextKey).(net.Addr).String())
		},
	}
	server := &http.Server{
		TLSConfig: &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			return n.cluster.Certificate(hello.ServerName)
		}},
		Handler: fullDuplex(&httputil.ReverseProxy{Transport: transport, Rewrite: func(r *httputil.ProxyRequest) {
			n.record("%s %s%s", r.In.Method, r.In.TLS.ServerName, r.In.URL.RequestURI())
			r.SetURL(&url.URL{Scheme: "https", Host: r.In.Host})
		}}),
	}
	var listener net.Listener
	n.cluster.Must(n.inside(func() (err error) {
		listener, err = new(net.ListenConfig).Listen(n.t.Context(), "tcp4", ":"+port)
		return err
	}))
	n.ports = append(n.ports, netip.MustParseAddrPort(listener.Addr().String()).Port())
	go server.ServeTLS(listener, "", "") // it ends with an error when it is closed
	n.t.Cleanup(func() { _ = server.Close() })
}

// fullDuplex keeps a request's body open while a proxy answers. Otherwise the server closes it when the answer begins,
// and a proxy that has not yet seen the body's end cuts that answer off.
func fullDuplex(proxy http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).EnableFullDuplex() // Go's own servers all support it
		proxy.ServeHTTP(w, r)
	})
}

// capture records the packets that belong to no relay and to no server in the namespace.
func (n *namespace) capture() {
	var socket *os.File
	n.cluster.Must(n.inside(func() error {
		ipv4 := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))
		fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, int(ipv4))
		if err != nil {
			return err
		}
		socket = os.NewFile(uintptr(fd), "capture")
		return unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, 64<<20) // so that none is dropped
	}))
	n.t.Cleanup(func() { _ = socket.Close() })
	go func() {
		for packet := make([]byte, 128); ; {
			if _, err := socket.Read(packet); err != nil {
				return
			}
			ports := packet[4*(packet[0]&0x0f):]
			from, to := binary.BigEndian.Uint16(ports), binary.BigEndian.Uint16(ports[2:])
			known := slices.Contains(n.ports, from) || slices.Contains(n.ports, to)
			if !known && packet[9] != unix.IPPROTO_ICMP { // ICMP only refuses another packet
				n.record("a packet to %v", netip.AddrPortFrom(netip.AddrFrom4([4]byte(packet[16:20])), to))
			}
		}
	}()
}
