package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

// renewalCheck is how often a service looks for certificates to renew. They are renewed at half of
// their life.
const renewalCheck = time.Hour

// ExternalNode is a node that runs in another container or on another machine.
type ExternalNode struct {
	Domain string
	At     netip.AddrPort // where it serves its API
}

// Service serves the names for nodes that run elsewhere, such as those of docker-compose.yml.
// Besides what Names does, it makes a folder for each node, named for the node's domain, with all
// that the node needs to be found and trusted:
//
//	node-key.pem               the node's key, whose public half is published in DNS
//	mir.json                   the document of that key, for the node to serve itself
//	tls-cert.pem, tls-key.pem  its certificate, renewed in time
//	ca.pem                     the authority
//	gossip.key                 the key of the nodes' gossip, the same for all
//
// so that each node can be given its own folder alone. The authority's key stays in the service's
// folder.
type Service struct {
	names  *Names
	o      NamesOptions
	nodes  []ExternalNode
	unlock func()
	close  func() error
}

// StartService starts the names for the nodes. The folder is created if missing; one on which
// another service or cluster runs is refused.
func StartService(o NamesOptions, nodes []ExternalNode) (*Service, error) {
	var err error
	if o.Dir, err = filepath.Abs(o.Dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFolder, err)
	}
	unlock, err := lockFolder(o.Dir)
	if err != nil {
		return nil, err
	}
	o.KeepAuthority = true
	if o.Now == nil {
		o.Now = time.Now
	}
	s := &Service{o: o, nodes: nodes, unlock: unlock}
	s.close = sync.OnceValue(s.stop)
	if s.names, err = OpenNames(o); err != nil {
		unlock()
		return nil, err
	}
	if err := s.prepare(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// prepare makes the nodes' folders, publishes the nodes, and writes cluster.json.
func (s *Service) prepare() error {
	state := s.names.state(s.o.Now())
	if err := makeGossipKey(gossipKeyPath(s.o.Dir)); err != nil {
		return err
	}
	for _, node := range s.nodes {
		url := "https://" + net.JoinHostPort(node.Domain, strconv.Itoa(int(node.At.Port())))
		n := Node{Name: node.Domain, Domain: node.Domain, Status: External, URL: url, PublicURL: url,
			KeyFile: filepath.Join(s.folder(node), "node-key.pem")}
		if err := s.prepareNode(node, n); err != nil {
			return fmt.Errorf("%s: %w", node.Domain, err)
		}
		state.Domains, state.Nodes = append(state.Domains, node.Domain), append(state.Nodes, n)
	}
	return state.write()
}

func (s *Service) folder(node ExternalNode) string { return filepath.Join(s.o.Dir, node.Domain) }

func (s *Service) prepareNode(node ExternalNode, n Node) error {
	folder := s.folder(node)
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if err := makeNodeKey(n.KeyFile); err != nil {
		return err
	}
	public, err := pemfile.ReadPublicKey(n.KeyFile)
	if err != nil {
		return err
	}
	gossipKey, err := os.ReadFile(gossipKeyPath(s.o.Dir))
	if err != nil {
		return err
	}
	document := protocol.KeyDocument{Keys: []protocol.DomainKey{{Public: public,
		Fingerprint: protocol.Fingerprint(public)}}}.JSON()
	for name, data := range map[string][]byte{"ca.pem": s.names.authority.PEM(), "gossip.key": gossipKey,
		"mir.json": document} {
		if err := atomicfile.WriteFile(filepath.Join(folder, name), data, 0o600); err != nil {
			return err
		}
	}
	if err := s.writeCertificate(node); err != nil {
		return err
	}
	return UpdatePublished(s.o.Dir, func(p *Published) error {
		d := p.Domain(node.Domain)
		d.Addresses = []netip.Addr{node.At.Addr()}
		return n.publish(d)
	})
}

// writeCertificate writes the node's certificate, if it has changed.
func (s *Service) writeCertificate(node ExternalNode) error {
	certificate, key, err := s.names.authority.PEMPair(node.Domain)
	if err != nil {
		return err
	}
	certificateFile := filepath.Join(s.folder(node), "tls-cert.pem")
	if there, err := os.ReadFile(certificateFile); err == nil && bytes.Equal(there, certificate) {
		return nil
	}
	// A node that reads between the two writes finds a pair that does not match, keeps the one that
	// it has, and reads again later.
	return errors.Join(atomicfile.WriteFile(filepath.Join(s.folder(node), "tls-key.pem"), key, 0o600),
		atomicfile.WriteFile(certificateFile, certificate, 0o600))
}

// Names returns the servers.
func (s *Service) Names() *Names { return s.names }

// Run renews the nodes' certificates until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	for wait.For(ctx, renewalCheck) {
		if err := s.Renew(); err != nil {
			return err
		}
	}
	return nil
}

// Renew renews the certificates that are due.
func (s *Service) Renew() error {
	for _, node := range s.nodes {
		if err := s.writeCertificate(node); err != nil {
			return fmt.Errorf("%s: %w", node.Domain, err)
		}
	}
	return nil
}

// Close stops the servers within a few seconds. The folder stays. Later calls return the same.
func (s *Service) Close() error { return s.close() }

func (s *Service) stop() error {
	defer s.unlock()
	err := os.Remove(statePath(s.o.Dir))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, s.names.Close())
}
