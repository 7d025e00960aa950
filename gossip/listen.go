package gossip

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// reopenMin is the pause before memberlist's state and address are checked a second time. It
// doubles with each check, up to joinMax.
const reopenMin = time.Second

// listenForHints opens the sockets of memberlist. It sends nothing. If this machine does not have
// the address yet, keepChannel tries again later; any other fault is an error in the settings.
func (f *Federation) listenForHints() error {
	at, err := netip.ParseAddrPort(f.o.Hints.Listen)
	if err != nil {
		return fmt.Errorf("gossip: %q is not an address and port to listen on", f.o.Hints.Listen)
	}
	f.hintsAt = at
	f.socket, err = f.listen()
	switch {
	case err == nil:
		f.hintsAt = netip.AddrPortFrom(at.Addr(), uint16(f.socket.port()))
	case at.Port() == 0 || !errors.Is(err, syscall.EADDRNOTAVAIL):
		return fmt.Errorf("%w: stop the program that is listening there, or change gossip.listen", err)
	}
	if len(f.o.Hints.Keys) == 0 && !at.Addr().IsLoopback() {
		f.log.Warn("memberlist has no key, so anybody who can reach its port can send hints; set gossip.keys",
			"listen", f.hintsAt.String())
	}
	return nil
}

// listen opens the UDP and TCP sockets.
func (f *Federation) listen() (*transport, error) {
	source := f.o.Source
	if ip := f.hintsAt.Addr().Unmap(); !source.IsValid() && !ip.IsUnspecified() {
		source = ip
	}
	t, err := listen(f.hintsAt, source, f.o.Outside.Permit, log.New(&logBridge{f.log}, "", 0))
	if err != nil {
		return nil, fmt.Errorf("gossip: listening for hints on %s: %w", f.hintsAt, err)
	}
	return t, nil
}

// hintHost is the host and port where other nodes reach memberlist: gossip.advertise, the address
// that it listens on, or the host of the node's URL. The descriptor has it.
func (f *Federation) hintHost() (host, port string) {
	port = strconv.Itoa(int(f.hintsAt.Port()))
	if o := f.o.Hints.Advertise; o != "" {
		host, port, _ = net.SplitHostPort(o) // withDefaults checked it
		return host, port
	}
	if !f.hintsAt.Addr().IsUnspecified() {
		return f.hintsAt.Addr().String(), port
	}
	if u, err := url.Parse(f.o.URL); err == nil {
		host = u.Hostname()
	}
	return host, port
}

// keepChannel keeps memberlist running with the right address. A host name may resolve only later,
// or to another address, and an interface may come up later. Until then hints go over HTTP.
func (f *Federation) keepChannel(ctx context.Context) {
	if f.o.Hints.Listen == "" {
		return
	}
	last := ""
	for pause := reopenMin; ; pause = min(2*pause, joinMax) {
		err := f.renewChannel(ctx)
		if ctx.Err() != nil {
			return
		}
		text := "" // log each fault once
		if err != nil {
			text = err.Error()
		}
		switch open := f.channel.Load() != nil; {
		case text == last:
		case err == nil:
			f.log.Info("memberlist is running again")
		case open:
			f.log.Warn("other nodes may be unable to reach memberlist; its address will be looked up again",
				"error", err)
		default:
			f.log.Warn("memberlist cannot start yet and will be retried; meanwhile, hints are sent over HTTP",
				"error", err)
		}
		last = text
		if !sleep(ctx, jitter(pause), nil) {
			return
		}
	}
}

// renewChannel starts memberlist if it does not run, and restarts it if its advertised address is
// not this node's any more.
func (f *Federation) renewChannel(ctx context.Context) (err error) {
	host, port := f.hintHost()
	addresses, unknown := f.addressesOf(ctx, host)
	if c := f.channel.Load(); c != nil {
		if unknown != nil || slices.Contains(addresses, c.advertised) {
			return unknown
		}
		f.channel.Store(nil)
		if err := c.close(); err != nil {
			return err
		}
	}
	if f.socket == nil {
		if f.socket, err = f.listen(); err != nil {
			return errors.Join(unknown, err)
		}
	}
	var advertised netip.AddrPort
	if unknown == nil {
		number, _ := strconv.ParseUint(port, 10, 16)
		advertised = netip.AddrPortFrom(addresses[0], uint16(number))
	}
	c, err := f.startChannel(f.socket, advertised)
	f.socket = nil
	if err != nil {
		return errors.Join(unknown, fmt.Errorf("gossip: starting memberlist: %w", err))
	}
	f.channel.Store(c)
	wake(f.joinNow)
	return unknown
}

// addressesOf returns the addresses of a host, at least one, or an error.
func (f *Federation) addressesOf(ctx context.Context, host string) ([]netip.Addr, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	list, err := f.o.Outside.Resolve(ctx, host)
	if err == nil && len(list) == 0 {
		err = errors.New("it has no address")
	}
	if err != nil {
		return nil, fmt.Errorf("the advertised address %q cannot be resolved now: %w", host, err)
	}
	return list, nil
}
