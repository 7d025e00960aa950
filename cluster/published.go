package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/protocol"
)

// Bounds of published.json: far above what a laptop's federation needs, and small enough that the
// whole file is read at once.
const (
	maxDomains       = 10_000
	maxKeysPerDomain = 64
	maxRecords       = 64
	maxDocumentBytes = 1 << 20 // above discovery's limit, so that a document can be too large
	maxPublishedSize = 64 << 20
)

// Published is the content of published.json: what the cluster's DNS and HTTPS servers answer. A
// name that is not in it does not exist.
type Published struct {
	Serial  uint32             `json:"serial"` // grows with each change; the serial of every SOA record
	Domains map[string]*Domain `json:"domains"`
}

// Domain is what one domain publishes. The zero value is a domain that exists, has the address of
// the cluster's servers, and no keys.
type Domain struct {
	// Addresses are the domain's A and AAAA records; nil: the address of the cluster's HTTPS server
	// (127.0.0.1, unless OpenNames was given another); empty: none.
	Addresses []netip.Addr `json:"addresses,omitzero"`
	Keys      []Key        `json:"keys,omitempty"`
	// Records are further records in the form of a zone file ("_mir-key.example.test. CNAME
	// keys.example.net."); a name without a final dot is below the domain. They are served
	// unchecked, so that a script can publish mistakes.
	Records []string `json:"records,omitempty"`
	// Texts are TXT records by full name in lower case, such as "_mir-verify.example.test", at or
	// below the domain. See SetText.
	Texts map[string][]string `json:"texts,omitempty"`
	// Document, if not nil, is served as /.well-known/mir.json instead of the one that is made from
	// Keys.
	Document *Document `json:"document,omitempty"`
	// Rcode, if not empty, answers every DNS question about the domain: "SERVFAIL", "REFUSED", …
	Rcode string `json:"rcode,omitempty"`
}

// Key is a domain key and where it is published. Only the well-known document has Created and
// Expires; nil: unspecified, never.
type Key struct {
	Public   string             `json:"pub"` // base64url, 43 characters
	Channels []protocol.Channel `json:"channels"`
	Created  *time.Time         `json:"created,omitempty"`
	Expires  *time.Time         `json:"expires,omitempty"`
}

// Document is an answer of the HTTPS server.
type Document struct {
	Status      int    `json:"status"`
	ContentType string `json:"contentType"`
	Location    string `json:"location,omitempty"`
	Body        string `json:"body"`
}

// ErrNotPublished reports that what should be withdrawn was not published.
var ErrNotPublished = errors.New("not published")

// ReadPublished reads published.json of the folder dir.
func ReadPublished(dir string) (*Published, error) {
	file, err := os.Open(publishedPath(dir))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // a file that was only read
	return decodePublished(file)
}

// UpdatePublished changes what the cluster on the folder dir publishes. Change gets the present
// state; what it leaves there is checked, and replaces published.json in one step. Several
// processes may call it at once: a lock file serialises them. The servers follow from the next
// question on. An error of change is returned unchanged, and nothing is written.
func UpdatePublished(dir string, change func(*Published) error) error {
	lock := newLock(filepath.Join(dir, "published.lock"))
	if err := lock.Lock(); err != nil {
		return fmt.Errorf("lock the published names: %w", err)
	}
	defer lock.Unlock() //nolint:errcheck // the end of the process unlocks it too
	p, err := ReadPublished(dir)
	if err != nil {
		return err
	}
	if err := change(p); err != nil {
		return err
	}
	p.Serial++
	return writePublished(dir, p)
}

func writePublished(dir string, p *Published) error {
	if err := p.check(); err != nil {
		return err
	}
	data, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	if len(data) > maxPublishedSize {
		return fmt.Errorf("published.json would be over %d bytes", maxPublishedSize)
	}
	return atomicfile.WriteFile(publishedPath(dir), append(data, '\n'), 0o600)
}

func publishedPath(dir string) string { return filepath.Join(dir, "published.json") }

func decodePublished(r io.Reader) (*Published, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxPublishedSize+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxPublishedSize {
		return nil, fmt.Errorf("published.json is over %d bytes", maxPublishedSize)
	}
	p := new(Published)
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(p); err != nil {
		return nil, fmt.Errorf("published.json: %w", err)
	}
	if p.Domains == nil {
		p.Domains = map[string]*Domain{}
	}
	return p, p.check()
}

// Domain returns the entry of name, and creates it if need be. The name must be as
// protocol.ParseDomain returns it.
func (p *Published) Domain(name string) *Domain {
	d := p.Domains[name]
	if d == nil {
		d = new(Domain)
		p.Domains[name] = d
	}
	return d
}

// SetKey publishes k in its channels, and in no other one. Its times replace the earlier ones if
// they are given.
func (d *Domain) SetKey(k Key) {
	i := slices.IndexFunc(d.Keys, func(have Key) bool { return have.Public == k.Public })
	if i < 0 {
		d.Keys = append(d.Keys, k)
		return
	}
	have := &d.Keys[i]
	have.Channels = slices.Clone(k.Channels)
	if k.Created != nil {
		have.Created = k.Created
	}
	if k.Expires != nil {
		have.Expires = k.Expires
	}
}

// RemoveKeys withdraws the key public ("": every key) from the channels, and returns
// ErrNotPublished if there was nothing to withdraw. A key that is left in no channel is removed.
func (d *Domain) RemoveKeys(public string, channels []protocol.Channel) error {
	found := false
	for i := range d.Keys {
		k := &d.Keys[i]
		if public != "" && k.Public != public {
			continue
		}
		k.Channels = slices.DeleteFunc(k.Channels, func(c protocol.Channel) bool {
			gone := slices.Contains(channels, c)
			found = found || gone
			return gone
		})
	}
	if !found {
		return ErrNotPublished
	}
	d.Keys = slices.DeleteFunc(d.Keys, func(k Key) bool { return len(k.Channels) == 0 })
	return nil
}

// check enforces the bounds and formats, so that the servers never meet an entry that they cannot
// serve.
func (p *Published) check() error {
	if len(p.Domains) > maxDomains {
		return fmt.Errorf("published.json: over %d domains", maxDomains)
	}
	for name, d := range p.Domains {
		if lower, err := protocol.ParseDomain(name); err != nil {
			return fmt.Errorf("published.json: %w", err)
		} else if lower != name {
			return fmt.Errorf("published.json: %s: names must be in lower case", name)
		}
		if d == nil {
			return fmt.Errorf("published.json: %s: a domain must not be null", name)
		}
		if err := d.check(name); err != nil {
			return fmt.Errorf("published.json: %s: %w", name, err)
		}
	}
	return nil
}

func (d *Domain) check(name string) error {
	if len(d.Keys) > maxKeysPerDomain || len(d.Records) > maxRecords || len(d.Addresses) > maxRecords {
		return fmt.Errorf("over %d keys, or over %d records or addresses", maxKeysPerDomain, maxRecords)
	}
	for _, k := range d.Keys {
		if _, err := protocol.ParsePublicKey(k.Public); err != nil {
			return err
		}
		for _, channel := range k.Channels {
			if channel != protocol.DNS && channel != protocol.WellKnown {
				return fmt.Errorf(
					"%q is not a channel; the channels are %s and %s", channel, protocol.DNS, protocol.WellKnown)
			}
		}
	}
	if err := d.checkTexts(name); err != nil {
		return err
	}
	served := d.served()
	if err := served.Check(name); err != nil {
		return err
	}
	if doc := d.Document; doc != nil {
		if doc.Status < 200 || doc.Status > 599 {
			return fmt.Errorf("%d is not an HTTP status", doc.Status)
		}
		if len(doc.Body) > maxDocumentBytes {
			return fmt.Errorf("the document is over %d bytes", maxDocumentBytes)
		}
	}
	return nil
}
