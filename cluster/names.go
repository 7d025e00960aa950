package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// recordTTL is the TTL of all records and the max-age of all documents, in seconds: that of a real
// domain. The cluster's own nodes and tools cache for keyTTL, so that a script which publishes need
// not wait.
const recordTTL = 60

// localhost is where a cluster's servers listen.
var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// Names is the half of a cluster that stands in for the internet: a DNS server and an HTTPS server
// that answer with what published.json holds at that moment. Safe for concurrent use.
type Names struct {
	network   *testnet.Network
	shared    bool // the network is the caller's, and has other domains too
	authority *testnet.Authority
	dir       string
	log       *slog.Logger

	mu sync.Mutex
	// file is the version of published.json that is in force, kept open so that its inode cannot be
	// used again; guarded by mu.
	file *os.File
	seen os.FileInfo
}

// NamesOptions say where the names are served.
type NamesOptions struct {
	Dir string // the folder of published.json
	// Address is where both servers listen, and the address of every domain that names no other;
	// the zero value: 127.0.0.1.
	Address            netip.Addr
	DNSPort, HTTPSPort uint16 // 0: any that is free
	// KeepAuthority keeps the authority's key in ca-key.pem, so that certificates and ca.pem stay
	// valid over a restart.
	KeepAuthority bool
	Now           func() time.Time // the clock of the certificates; nil: time.Now
	Logger        *slog.Logger     // nil: silent
	// Network, if not nil, publishes the names beside its own, in place of servers started here. The
	// fields above but Dir do not count then, and a domain once published stays until Network closes.
	// Its type is internal, so this field may change in any release.
	Network *testnet.Network
}

// StartNames starts both servers on the folder dir, on free ports of 127.0.0.1, with a new
// authority. now is the clock of the certificates.
func StartNames(dir string, now func() time.Time, log *slog.Logger) (*Names, error) {
	return OpenNames(NamesOptions{Dir: dir, Now: now, Logger: log})
}

// OpenNames starts both servers. published.json is made if it is not there; ca.pem, the certificate
// of the authority that signs the HTTPS server's, is written at each start.
func OpenNames(o NamesOptions) (*Names, error) {
	if !o.Address.IsValid() {
		o.Address = localhost
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if _, err := os.Stat(publishedPath(o.Dir)); errors.Is(err, os.ErrNotExist) {
		if err := writePublished(o.Dir, &Published{Domains: map[string]*Domain{}}); err != nil {
			return nil, err
		}
	}
	n := &Names{dir: o.Dir, log: o.Logger, network: o.Network, shared: o.Network != nil}
	var err error
	switch {
	case n.shared:
		n.authority = o.Network.Authority()
	case o.KeepAuthority:
		n.authority, err = testnet.OpenAuthority(authorityName, filepath.Join(o.Dir, "ca-key.pem"), n.CAFile(), o.Now)
	default:
		n.authority, err = testnet.NewAuthority(authorityName, o.Now)
	}
	if err != nil {
		return nil, fmt.Errorf("make a certificate authority: %w", err)
	}
	if err := atomicfile.WriteFile(n.CAFile(), n.authority.PEM(), 0o600); err != nil {
		return nil, err
	}
	if !n.shared {
		n.network, err = testnet.Start(testnet.Options{
			DNSListen:   netip.AddrPortFrom(o.Address, o.DNSPort).String(),
			HTTPSListen: netip.AddrPortFrom(o.Address, o.HTTPSPort).String(),
			Authority:   n.authority, Logger: o.Logger,
			RealNameNote: "this answer comes from the DNS of a local `mir cluster`, which knows no real domains; " +
				"for those, use a shell without the cluster's variables",
		})
		if err != nil {
			return nil, err
		}
	}
	n.mu.Lock()
	err = n.reload()
	n.mu.Unlock()
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	n.network.SetRefresh(n.refresh)
	return n, nil
}

const authorityName = "mir cluster CA"

// DNS is where the DNS server listens, over UDP and TCP.
func (n *Names) DNS() netip.AddrPort { return n.network.DNS() }

// WellKnown is where the HTTPS server listens. Its port takes the place of 443 in every look-up of
// the cluster.
func (n *Names) WellKnown() netip.AddrPort { return n.network.HTTPS() }

// CAFile is the PEM file of the authority's certificate.
func (n *Names) CAFile() string { return filepath.Join(n.dir, "ca.pem") }

// state is the part of a State that is about the names.
func (n *Names) state(startedAt time.Time) State {
	return State{
		Version: stateVersion, PID: os.Getpid(), StartedAt: startedAt.UTC().Truncate(time.Second), Dir: n.dir,
		DNS: n.DNS().String(), WellKnownAddress: n.WellKnown().String(), WellKnownPort: int(n.WellKnown().Port()),
		CAFile: n.CAFile(), PublishedFile: publishedPath(n.dir),
	}
}

// Close stops the servers within a few seconds, unless they are the caller's.
func (n *Names) Close() error {
	n.network.SetRefresh(nil)
	var err error
	if !n.shared {
		err = n.network.Close()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.file != nil {
		err = errors.Join(err, n.file.Close())
	}
	return err
}

// refresh publishes the newest published.json. One that was edited by hand and cannot be read is
// logged, and the last good one stays in force.
func (n *Names) refresh() {
	n.mu.Lock()
	defer n.mu.Unlock()
	now, err := os.Stat(publishedPath(n.dir))
	if err == nil && n.seen != nil && os.SameFile(now, n.seen) && now.ModTime().Equal(n.seen.ModTime()) &&
		now.Size() == n.seen.Size() {
		return
	}
	if err == nil {
		err = n.reload()
	}
	if err != nil {
		n.log.Error("published.json is unusable, so the last valid version stays in use", "error", err)
	}
}

// reload reads published.json. Its caller holds mu.
func (n *Names) reload() error {
	file, err := os.Open(publishedPath(n.dir))
	if err != nil {
		return err
	}
	seen, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	if n.file != nil {
		_ = n.file.Close() // a file that was only read
	}
	n.file, n.seen = file, seen // also of a bad version, which is read and logged once
	p, err := decodePublished(file)
	if err != nil {
		return err
	}
	domains := map[string]testnet.Domain{strings.TrimSuffix(testnet.NameServer, "."): {TTL: recordTTL}}
	for name, d := range p.Domains {
		domains[name] = d.served()
	}
	if !n.shared {
		return n.network.Replace(p.Serial, domains)
	}
	for name, d := range domains {
		err = errors.Join(err, n.network.Publish(name, d))
	}
	return err
}

// served is the domain as the servers publish it.
func (d *Domain) served() testnet.Domain {
	s := testnet.Domain{
		TTL: recordTTL, Addresses: d.Addresses, Texts: d.Texts, Rcode: d.Rcode,
		Records: append([]string{"@ NS " + testnet.NameServer}, d.Records...),
	}
	var documented []protocol.DomainKey
	for _, k := range d.Keys {
		if slices.Contains(k.Channels, protocol.DNS) {
			s.Keys = append(s.Keys, testnet.Key{Public: k.Public, Channels: []string{testnet.DNS}})
		}
		public, err := protocol.ParsePublicKey(k.Public)
		if err != nil || !slices.Contains(k.Channels, protocol.WellKnown) {
			continue // an invalid key is refused when published.json is read
		}
		key := protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}
		if k.Created != nil {
			key.Created = *k.Created
		}
		if k.Expires != nil {
			key.Expires = *k.Expires
		}
		documented = append(documented, key)
	}
	if doc := d.Document; doc != nil {
		s.Document = &testnet.Document{Status: doc.Status, Headers: map[string]string{"Content-Type": doc.ContentType},
			Location: doc.Location, Body: doc.Body}
	} else if len(documented) > 0 {
		s.Document = &testnet.Document{Body: string(protocol.KeyDocument{Keys: documented}.JSON())}
	}
	return s
}
