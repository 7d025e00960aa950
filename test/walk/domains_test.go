package walk_test

import (
	"cmp"
	"crypto/ed25519"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// ttl is that of all records, and also how long a lagging resolver keeps an old answer.
const ttl = time.Minute

type key struct {
	private                   ed25519.PrivateKey
	public, fingerprint, file string
	ended                     time.Time // when it was first stolen, revoked, removed or expired
	expired                   bool
	accuses                   *key // the key about which its thief has signed a false notice, or nil
	clears                    *key // the key about which it has undone such a notice, or nil
}

func (k *key) noteEnd() { k.ended = cmp.Or(k.ended, time.Now()) }

func (w *world) newKey(dir string) *key {
	public, private, err := ed25519.GenerateKey(nil)
	file := filepath.Join(dir, w.unique("key%d.pem"))
	w.must(err, pemfile.WriteKey(file, private))
	k := &key{
		private: private, file: file,
		public: protocol.EncodePublicKey(public), fingerprint: protocol.Fingerprint(public),
	}
	w.keys[k.fingerprint] = k
	return k
}

// change changes what a domain publishes. At first, only the shops have websites.
func (w *world) change(name string, change func(*testnet.Domain)) {
	d := testnet.Domain{TTL: int(ttl.Seconds()), Texts: map[string][]string{}}
	if !slices.Contains([]string{"shop.test", "bakery.test"}, name) {
		d.Addresses = []netip.Addr{}
	}
	if before := w.domains[name]; before != nil {
		d = *before
		d.Keys = slices.Clone(d.Keys)
		d.Texts = maps.Clone(d.Texts)
	}
	change(&d)
	w.must(w.names.Publish(name, d))
	w.naming.Lock()
	w.domains[name] = &d
	w.naming.Unlock()
	for _, m := range w.members {
		if m.lagging {
			time.AfterFunc(ttl, m.refresh)
		} else {
			m.refresh()
		}
	}
}

// refresh brings the node's resolver up to date.
func (m *member) refresh() {
	m.naming.Lock()
	defer m.naming.Unlock()
	if m.misled != nil && m.misled != m {
		return
	}
	for name, d := range m.domains {
		seen := *d
		if m.resolverDown {
			seen.Rcode = "SERVFAIL"
		}
		m.view.Publish(name, seen) // change has checked it
	}
}

// publish adds a key to a domain. The bakery publishes its keys only on its website.
func (w *world) publish(domain string, k *key) {
	listed := testnet.Key{
		Public: k.public, Fingerprint: k.fingerprint,
		Created: []byte(`"2030-01-01T00:00:00Z"`), Expires: []byte("null"),
	}
	if domain == "bakery.test" {
		listed.Channels = []string{testnet.WellKnown}
	}
	w.change(domain, func(d *testnet.Domain) { d.Keys = append(d.Keys, listed) })
}

func (w *world) publishes(domain string, k *key) bool {
	return slices.ContainsFunc(w.domains[domain].Keys, func(listed testnet.Key) bool {
		return listed.Fingerprint == k.fingerprint
	})
}

func (w *world) remove(domain string, k *key) {
	k.noteEnd()
	w.change(domain, func(d *testnet.Domain) {
		d.Keys = slices.DeleteFunc(d.Keys, func(listed testnet.Key) bool { return listed.Public == k.public })
	})
}

// expire lets a key expire now. DNS cannot show an expiry, so the key moves to the website.
func (w *world) expire(domain string, k *key) {
	k.noteEnd()
	k.expired = true
	w.change(domain, func(d *testnet.Domain) {
		d.Addresses = nil
		for i := range d.Keys {
			if listed := &d.Keys[i]; listed.Public == k.public {
				listed.Channels = []string{testnet.WellKnown}
				listed.Expires = fmt.Appendf(nil, "%q", timestamp(time.Now()))
			}
		}
	})
}
