package dnsclient

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/miekg/dns"

	"mirnode/internal/base/seam"
)

const (
	// udpSize is the EDNS buffer size that avoids IP fragments (DNS flag day 2020).
	udpSize = 1232
	// udpBuffer has room for the replies of servers that ignore udpSize.
	udpBuffer = 4096
	// firstResend is the time after which an unanswered datagram is sent again. Most resolvers
	// answer sooner, and one that is still working recognises the repeated query.
	firstResend = 400 * time.Millisecond
	// maxStray bounds the datagrams that do not match the question: late answers and forged ones.
	maxStray = 32
)

var (
	errMismatch  = errors.New("the answer does not match the question")
	errTruncated = errors.New("the answer is truncated even over TCP")
)

// resolver is a server to query.
type resolver struct {
	name     string // as the operator wrote it
	network  string // "udp", "tcp" or "tls"
	address  string // host:port
	tls      *tls.Config
	idle     chan idleConn // of TLS; nil for others
	trustsAD bool
}

// parseResolver parses the form in the package comment; an address without a scheme means udp.
func parseResolver(s string) (resolver, error) {
	bad := func(why string) (resolver, error) {
		return resolver{}, fmt.Errorf("resolver %q: %s (write udp://ADDRESS:PORT, tcp://ADDRESS:PORT or "+
			"tls://ADDRESS:PORT#SERVERNAME)", s, why)
	}
	text := s
	ip, err := netip.ParseAddr(s)
	if bare := err == nil && ip.Is6(); bare || !strings.Contains(s, "%25") {
		text = strings.Replace(s, "%", "%25", 1) // an IPv6 zone, escaped as in URLs (RFC 6874)
		if bare {
			text = "[" + text + "]"
		}
	}
	if !strings.Contains(text, "://") {
		text = "udp://" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return bad("cannot be read")
	}
	if u.User != nil || u.Path != "" || u.RawQuery != "" {
		return bad("has more parts than an address")
	}
	if ip, err = netip.ParseAddr(u.Hostname()); err != nil {
		return bad("must be an IP address, because names cannot be resolved yet")
	}
	port := u.Port()
	r := resolver{name: s, network: u.Scheme, trustsAD: maySetAD(ip)}
	switch u.Scheme {
	case "udp", "tcp":
		if u.Fragment != "" {
			return bad("only tls:// has a server name")
		}
		if port == "" {
			port = "53"
		}
	case "tls":
		if port == "" {
			port = "853"
		}
		r.trustsAD = true
		r.idle = make(chan idleConn, maxIdle)
		r.tls = &tls.Config{MinVersion: tls.VersionTLS12, ServerName: u.Fragment}
		if u.Fragment == "" {
			r.tls.ServerName = ip.String()
		}
	default:
		return bad("unknown scheme")
	}
	if !isPort(port) {
		return bad("bad port")
	}
	r.address = net.JoinHostPort(ip.String(), port)
	return r, nil
}

func isPort(s string) bool {
	n, err := strconv.ParseUint(s, 10, 16)
	return err == nil && n > 0
}

// dockerResolver is the address of Docker's embedded resolver in every container. It does not
// validate, and forwards the AD bit of other resolvers.
var dockerResolver = netip.AddrFrom4([4]byte{127, 0, 0, 11})

// maySetAD reports whether the AD bit of an answer from this address, without TLS, can only have
// been set by the resolver itself.
func maySetAD(ip netip.Addr) bool {
	ip = ip.Unmap()
	return ip.IsLoopback() && ip != dockerResolver
}

// question returns a query that requests the AD bit.
func question(name string, qtype uint16) *dns.Msg {
	query := new(dns.Msg)
	query.SetQuestion(name, qtype)
	query.AuthenticatedData = true
	query.SetEdns0(udpSize, false)
	return query
}

// uncheckedQuestion returns a query without DNSSEC validation. It has the DO bit, because some
// forwarders otherwise ignore CD, or mix up the answers in their cache.
func uncheckedQuestion(name string, qtype uint16) *dns.Msg {
	query := new(dns.Msg)
	query.SetQuestion(name, qtype)
	query.CheckingDisabled = true
	query.SetEdns0(udpSize, true)
	return query
}

// ask sends one query and returns the matching reply. For servers without EDNS it repeats the query
// without it (RFC 6891 section 6.2.2).
func (r resolver) ask(ctx context.Context, query *dns.Msg) (*dns.Msg, error) {
	reply, err := r.exchange(ctx, query)
	if err == nil && (reply.Rcode == dns.RcodeFormatError || reply.Rcode == dns.RcodeNotImplemented ||
		reply.Rcode == dns.RcodeBadVers) {
		query.Extra = nil
		query.Id = dns.Id()
		return r.exchange(ctx, query)
	}
	return reply, err
}

func (r resolver) exchange(ctx context.Context, query *dns.Msg) (*dns.Msg, error) {
	packed, err := query.Pack()
	if err != nil {
		return nil, fmt.Errorf("packing the question: %w", err)
	}
	if r.network == "udp" {
		reply, err := r.overUDP(ctx, query, packed)
		if err != nil || !reply.Truncated {
			return reply, err
		}
	}
	reply, err := r.overStream(ctx, query, packed)
	if err == nil && reply.Truncated {
		return nil, errTruncated
	}
	return reply, err
}

// overUDP sends a datagram from a new port and waits for the reply. Without one it sends the
// datagram again, doubling the wait each time.
func (r resolver) overUDP(ctx context.Context, query *dns.Msg, packed []byte) (*dns.Msg, error) {
	conn, err := r.dial(ctx, "udp")
	if err != nil {
		return nil, err
	}
	defer conn.Close() //nolint:errcheck // nothing is buffered
	defer endWith(ctx, conn)()
	buffer := make([]byte, udpBuffer)
	strays := 0
	for wait := firstResend; ; wait *= 2 {
		if _, err := conn.Write(packed); err != nil {
			return nil, err
		}
		_ = conn.SetReadDeadline(time.Now().Add(wait)) // if it fails, Read fails too
		if err := ctx.Err(); err != nil {
			// the context may have ended before SetReadDeadline, which would have overwritten its
			// deadline
			return nil, err
		}
		for ; strays < maxStray; strays++ {
			n, err := conn.Read(buffer)
			if errors.Is(err, os.ErrDeadlineExceeded) && ctx.Err() == nil {
				break
			}
			if err != nil {
				return nil, err
			}
			reply, err := decode(query, buffer[:n])
			if errors.Is(err, errMismatch) {
				continue // a late reply or a forged one
			}
			return reply, err
		}
		if strays == maxStray {
			return nil, errMismatch
		}
	}
}

// Connections with TLS are used again for a short time (RFC 7858 section 3.4).
const maxIdle, idleTime = 4, 5 * time.Second

type idleConn struct {
	net.Conn
	closing *time.Timer
}

// overStream sends the question over TCP or TLS. A server may have closed an idle connection.
func (r resolver) overStream(ctx context.Context, query *dns.Msg, packed []byte) (*dns.Msg, error) {
	select {
	case idle := <-r.idle:
		idle.closing.Stop()
		if reply, err := r.overConn(ctx, idle.Conn, query, packed); err == nil {
			return reply, nil
		}
	default:
	}
	conn, err := r.dial(ctx, "tcp")
	if err != nil {
		return nil, err
	}
	return r.overConn(ctx, conn, query, packed)
}

// overConn asks, and then keeps or closes the connection.
func (r resolver) overConn(ctx context.Context, conn net.Conn, query *dns.Msg, packed []byte) (*dns.Msg, error) {
	detach := endWith(ctx, conn)
	reply, err := askFramed(conn, query, packed)
	if detach() && err == nil {
		closing := time.AfterFunc(idleTime, func() { _ = conn.Close() })
		select {
		case r.idle <- idleConn{conn, closing}:
			return reply, nil
		default:
			closing.Stop()
		}
	}
	_ = conn.Close()
	return reply, err
}

// askFramed has two octets of length before each message (RFC 7766 section 8).
func askFramed(conn net.Conn, query *dns.Msg, packed []byte) (*dns.Msg, error) {
	framed := binary.BigEndian.AppendUint16(nil, uint16(len(packed)))
	if _, err := conn.Write(append(framed, packed...)); err != nil {
		return nil, err
	}
	var size [2]byte
	if _, err := io.ReadFull(conn, size[:]); err != nil {
		return nil, fmt.Errorf("reading the answer's length: %w", err)
	}
	message := make([]byte, binary.BigEndian.Uint16(size[:]))
	if _, err := io.ReadFull(conn, message); err != nil {
		return nil, fmt.Errorf("reading the answer: %w", err)
	}
	return decode(query, message)
}

func (r resolver) dial(ctx context.Context, network string) (net.Conn, error) {
	if r.tls != nil {
		return (&tls.Dialer{Config: r.tls}).DialContext(ctx, network, r.address)
	}
	return seam.Dial(ctx, new(net.Dialer), network, r.address)
}

// endWith makes reads and writes end with ctx. detach reports whether that has not happened.
func endWith(ctx context.Context, conn net.Conn) (detach func() bool) {
	return context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
}

// describe returns a short text for a resolver's error.
func describe(err error) string {
	var (
		certificate *tls.CertificateVerificationError
		socket      *net.OpError
		call        *os.SyscallError
	)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, context.DeadlineExceeded):
		return "no answer in time"
	case errors.As(err, &certificate):
		return "its certificate is not valid: " + certificate.Err.Error()
	case errors.As(err, &call):
		return call.Err.Error() // without the local port and the name of the system call
	case errors.As(err, &socket):
		return socket.Err.Error()
	}
	return err.Error()
}
