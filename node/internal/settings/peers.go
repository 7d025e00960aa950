package settings

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"mirnode/protocol"
)

// Peers has the settings of the nodes whose logs are mirrored.
type Peers struct {
	Domains         []string // domains of peers; their nodes are found by SRV record or well-known descriptor
	Addresses       []string // https:// URLs of nodes that are asked for their descriptor
	Admission       string   // AdmitListed, AdmitTransitive or AdmitOpen
	Block           []string
	Max             int
	Quorum          int
	PollEvery       time.Duration
	StaleAfter      time.Duration // see StaleLimit
	OutgoingAddress string        // the local address that connections to peers come from
	TrustErasures   []string      // domains of nodes whose erasure notices count for claims of any domain
	AcceptKeys      []string      // fingerprints of unlinked keys with which closed peers may return
	AcceptGaps      []string      // each is LOG=SIZE; see AcceptedGaps
}

// Gossip has the settings of memberlist, the second channel for hints. An empty Listen turns it off.
// Hints over HTTPS need no settings.
type Gossip struct {
	Listen    string
	Advertise string
	Keys      string // a file of keys
	Interval  time.Duration
}

// OriginLog has the settings of the node's local log.
type OriginLog struct {
	Epoch      int
	StartAlone bool
	SignedFile string // if "", a file beside the data folder
}

// The values of Peers.Admission.
const (
	AdmitListed = "allowlist" // the nodes of peers.domains
	AdmitOpen   = "open"      // every node of the network that becomes known
	// AdmitTransitive is AdmitListed, and also mirrors the logs that those nodes mirror.
	AdmitTransitive = "transitive"
)

const (
	maxEpoch  = 1_000 // each epoch is a separate log, which all peers keep
	maxPeers  = 1_000
	maxQuorum = 64
	minQuorum = 2
)

// federationSettings returns the settings of the node's log and its peers.
func (c *Config) federationSettings() []Setting {
	return []Setting{
		path("node_key", "FILE", "the node's private key in PEM; by default node-key.pem in data_dir, which is "+
			"created if necessary", &c.NodeKey),
		text("public_url", "URL", "the URL at which other nodes reach this one, as in https://node.example; by "+
			"default https:// followed by the domain", &c.PublicURL),
		list("peers.domains", "DOMAIN,…", "domains whose nodes are peers: their logs are mirrored here",
			&c.Peers.Domains),
		list("peers.addresses", "URL,…", "https:// URLs of nodes that cannot be found through their domain's DNS",
			&c.Peers.Addresses),
		text("peers.admission", "allowlist|transitive|open", "whose logs are mirrored: allowlist (the nodes of "+
			"peers.domains), transitive (also the logs that those nodes mirror) or open (every node that becomes "+
			"known), up to peers.max", &c.Peers.Admission),
		list("peers.block", "DOMAIN,…", "domains whose nodes are never peers", &c.Peers.Block),
		number("peers.max", "the maximum number of peers", &c.Peers.Max),
		number("peers.quorum", "how many nodes must have seen a key that its domain no longer publishes before a "+
			"claim signed with it is accepted; this node and the named peers count, one for each registrable domain",
			&c.Peers.Quorum),
		duration("peers.poll_every", "the time between polls of a peer, in addition to hints", &c.Peers.PollEvery),
		duration("peers.stale_after", "how long a log may go unconfirmed before answers say that they are stale; "+
			"the node waits at least three times peers.poll_every", &c.Peers.StaleAfter),
		text("peers.outgoing_address", "ADDR", "the local address of connections to peers; by default the system "+
			"chooses one", &c.Peers.OutgoingAddress),
		list("peers.trust_erasures", "DOMAIN,…", "nodes whose erasure notices count for claims of any domain; those "+
			"of other nodes only count for claims of the node's own domain", &c.Peers.TrustErasures),
		list("peers.accept_keys", "FINGERPRINT,…", "new keys with which a closed peer gets its vote back, although "+
			"they are not linked to its earlier key", &c.Peers.AcceptKeys),
		list("peers.accept_gaps", "LOG=SIZE,…", "ended logs whose entries up to that size no longer make answers "+
			"partial if too few peers vouch for them", &c.Peers.AcceptGaps),
		text("gossip.listen", "ADDR:PORT", "the UDP and TCP address of memberlist, an optional second channel for "+
			"hints; without it, the node gossips only over HTTPS", &c.Gossip.Listen),
		text("gossip.advertise", "ADDR:PORT",
			"the address at which other nodes reach gossip.listen, if that is different", &c.Gossip.Advertise),
		path("gossip.keys", "FILE", "the group's keys for memberlist, one per line, each 32 bytes in base64; the "+
			"first key encrypts; without keys, its messages are neither encrypted nor authenticated", &c.Gossip.Keys),
		duration("gossip.interval", "how often memberlist sends hints", &c.Gossip.Interval),
		number("origin.epoch", "the number of the node's current log; raise it by one if the node cannot continue "+
			"that log", &c.Origin.Epoch),
		toggle("origin.start_alone", "accept claims even though no peer has confirmed where the node's log ends; use "+
			"this only if the peers are permanently gone", &c.Origin.StartAlone),
		path("origin.signed_file", "FILE", "the file with the last signed checkpoint, which lets the node detect an "+
			"older copy of its data; it must be outside data_dir; by default the path of data_dir followed by .signed",
			&c.Origin.SignedFile),
	}
}

func defaultPeers() Peers {
	// Strangers get half of the places, which is enough for a federation of a hundred nodes. A proof
	// of a look-up covers at most 256 logs.
	return Peers{Admission: AdmitListed, Max: 250, Quorum: 2, PollEvery: 10 * time.Second, StaleAfter: 10 * time.Minute}
}

// StaleLimit returns the age at which a log is stale. It leaves time for three polls, so that a node
// with a long peers.poll_every is not always stale.
func (p Peers) StaleLimit() time.Duration { return max(p.StaleAfter, 3*p.PollEvery) }

// checkFederation checks the settings of the node's log and its peers, and converts domains to
// lower case.
func (c *Config) checkFederation() error {
	p := &c.Peers
	faults := []error{
		oneOf("peers.admission", p.Admission, AdmitListed, AdmitTransitive, AdmitOpen),
		checkDomains("peers.domains", p.Domains), checkDomains("peers.block", p.Block),
		checkDomains("peers.trust_erasures", p.TrustErasures),
		c.checkPublicURL(),
		atMost("peers.max", p.Max, maxPeers), atMost("peers.quorum", p.Quorum, maxQuorum),
		atMost("origin.epoch", c.Origin.Epoch, maxEpoch),
	}
	if p.Quorum < minQuorum {
		faults = append(faults, fmt.Errorf("peers.quorum: write a number above zero, and at least %d: one dishonest "+
			"peer must not be enough", minQuorum))
	}
	for _, address := range p.Addresses {
		faults = append(faults, checkURL("peers.addresses", address))
	}
	if p.OutgoingAddress != "" {
		if _, err := netip.ParseAddr(p.OutgoingAddress); err != nil {
			faults = append(faults, fmt.Errorf("peers.outgoing_address: %q is not an address: write one of this "+
				"machine's, as in 192.0.2.7", p.OutgoingAddress))
		}
	}
	if c.Domain == "" && p.Admission == AdmitOpen && !c.effective().IsMirror() {
		faults = append(faults, errors.New("peers: no peer can find a node without a domain: set domain, or name a peer"))
	}
	return errors.Join(append(faults, c.checkSignedFile(), c.checkGossip(), c.checkConsent())...)
}

// checkSignedFile checks that the file is not in the data folder, since a restored copy of the
// folder would replace it.
func (c *Config) checkSignedFile() error {
	if c.Origin.SignedFile == "" {
		return nil
	}
	inside, err := c.inDataDir(c.Origin.SignedFile)
	if inside {
		err = errors.New("origin.signed_file: it is in data_dir, and would be restored with it: name a file elsewhere")
	}
	return err
}

func (c *Config) inDataDir(file string) (bool, error) {
	dir, err := filepath.Abs(c.DataDir)
	if err != nil {
		return false, err
	}
	file, err = filepath.Abs(file)
	return strings.HasPrefix(file, dir+string(filepath.Separator)), err
}

func (c *Config) checkGossip() error {
	g := &c.Gossip
	if g.Listen == "" {
		if g.Advertise != "" {
			return errors.New("gossip.advertise: there is nothing to advertise without gossip.listen")
		}
		return nil
	}
	if c.Domain == "" {
		return errors.New("gossip.listen: a node without a domain has nobody to gossip with: set domain")
	}
	if err := checkAddress(g.Listen); err != nil {
		return fmt.Errorf("gossip.listen: %w", err)
	}
	if g.Advertise == "" {
		return nil
	}
	host, port, err := net.SplitHostPort(g.Advertise)
	switch {
	case err == nil && (everywhere(host) || port == "0"):
		return fmt.Errorf("gossip.advertise: %s is not an address that others can reach", g.Advertise)
	case err != nil || !protocol.IsGossipAddress(net.JoinHostPort(host, port)):
		return fmt.Errorf("gossip.advertise: %q: write HOST:PORT, as in 192.0.2.7:7946 or node.example:7946",
			g.Advertise)
	}
	return nil
}

func checkDomains(key string, domains []string) error {
	for i, name := range domains {
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return fmt.Errorf("%s: %q is not a domain: write it like node.example", key, name)
		}
		domains[i] = domain
	}
	return nil
}

// checkPublicURL applies the protocol's rule, unless the node has no domain and so signs no descriptor.
func (c *Config) checkPublicURL() error {
	if err := checkURL("public_url", c.PublicURL); err != nil {
		return err
	}
	if c.Domain != "" && c.PublicURL != "" && !protocol.IsNodeURL(c.PublicURL) {
		return fmt.Errorf("public_url: %q: other nodes accept only a domain in ASCII and an optional port, as in "+
			"https://node.example or https://node.example:8443", c.PublicURL)
	}
	return nil
}

// checkURL checks that a URL is https://HOST or https://HOST:PORT.
func checkURL(key, s string) error {
	if s == "" {
		return nil
	}
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil || strings.Trim(u.Path, "/") != "" ||
		u.RawQuery != "" || u.Fragment != "" {
		return fmt.Errorf("%s: %q: write https:// and a host, as in https://node.example or "+
			"https://node.example:8443", key, s)
	}
	return nil
}

func atMost(key string, value, limit int) error {
	if value > limit {
		return fmt.Errorf("%s: %d is out of range: write a number from 1 to %d", key, value, limit)
	}
	return nil
}
