package scenario

import (
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"strings"
	"time"

	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// publishArgs are the members of "publish".
type publishArgs struct {
	// The short name of one of the case's domains, or a full domain name. "www.@d1" is a subdomain
	// of d1.
	Domain string `json:"domain"`
	// The keys to publish.
	Keys []publishKey `json:"keys,omitzero"`
	// The TTL and max-age in seconds. The default is 60, and -1 stands for 0.
	TTL int `json:"ttl,omitzero"`
	// Further DNS records, as lines of a zone file. Names are relative to the domain.
	Records []string `json:"records,omitzero"`
	// A response to serve instead of the usual key document.
	Document *publishDoc `json:"document,omitzero"`
	// Further responses, by path.
	Documents map[string]publishDoc `json:"documents,omitzero"`
	// Answers every DNS query about the domain with this code, such as SERVFAIL. BLOCKED stands for
	// NXDOMAIN with the extended error 15.
	Rcode string `json:"rcode,omitzero"`
	// A response code for each relative name, such as _mir-key. "@" is the domain itself.
	RcodeOf map[string]string `json:"rcodeOf,omitzero"`
	// Delays every DNS answer by this duration, up to 30 seconds.
	DNSDelay string `json:"dnsDelay,omitzero"`
	// Leaves DNS queries for _mir-key unanswered.
	DropDNS bool `json:"dropDns,omitzero"`
	// Truncates answers over UDP, so that a resolver must ask again over TCP.
	Truncate bool `json:"truncate,omitzero"`
	// Serves an invalid certificate: self-signed, other-name or expired.
	Certificate string `json:"certificate,omitzero"`
	// The domain's A and AAAA records. The default is the suite's own address.
	Addresses *[]netip.Addr `json:"addresses,omitzero"`
}

// publishKey is a key as the domain publishes it. Members replace the key's own values.
type publishKey struct {
	// The name of one of the case's keys.
	Key string `json:"key"`
	// Where to publish the key: dns, well-known or both. The default is both.
	Channels []string `json:"channels,omitzero"`
	// Replaces the public key.
	Public string `json:"pub,omitzero"`
	// Replaces the fingerprint.
	Fingerprint string `json:"fingerprint,omitzero"`
	// Replaces the algorithm, which is otherwise Ed25519.
	Algorithm string `json:"alg,omitzero"`
	// The value of "created" in the key document. By default, it is left out.
	Created json.RawMessage `json:"created,omitzero"`
	// The value of "expires" in the key document. By default, it is left out.
	Expires json.RawMessage `json:"expires,omitzero"`
}

// publishDoc is an HTTP answer.
type publishDoc struct {
	// The HTTP status. The default is 200.
	Status int `json:"status,omitzero"`
	// The default is application/json, and "none" leaves the header out.
	ContentType string `json:"contentType,omitzero"`
	// Further response headers.
	Headers map[string]text `json:"headers,omitzero"`
	// The target of a redirect. HTTPS_PORT in it is replaced with the suite's port.
	Location string `json:"location,omitzero"`
	// The body as text.
	Body string `json:"body,omitzero"`
	// The body as a JSON value, instead of "body".
	JSON json.RawMessage `json:"json,omitzero"`
	// Compresses the body with gzip, and sets Content-Encoding.
	Gzip bool `json:"gzip,omitzero"`
	// How long to wait before the first byte, up to 30 seconds.
	Delay string `json:"delay,omitzero"`
	// How long to pause after each byte of the body.
	DripEvery string `json:"dripEvery,omitzero"`
	// Leaves the connection open without answering.
	Hang bool `json:"hang,omitzero"`
	// Closes the connection without answering.
	Close bool `json:"close,omitzero"`
}

// publish publishes a domain's keys and records, replacing whatever the domain published before.
func publish(_ context.Context, p *play, args *publishArgs) error {
	if p.world.names() == nil {
		return errors.New("the nodes do not see the suite's names: the case lacks \"names\" under needs")
	}
	name := p.fullName(args.Domain)
	d := testnet.Domain{
		TTL: max(cmp.Or(args.TTL, 60), 0), Records: args.Records, Rcode: args.Rcode, RcodeOf: args.RcodeOf,
		DropDNS: args.DropDNS, Truncate: args.Truncate, Certificate: args.Certificate,
	}
	var err error
	if d.DNSDelay, err = duration(args.DNSDelay); err != nil {
		return err
	}
	if args.Addresses != nil {
		d.Addresses = append([]netip.Addr{}, *args.Addresses...)
	}
	for i, k := range args.Keys {
		d.Keys = append(d.Keys, p.published(k))
		if i == 0 {
			p.domainKey[strings.ToLower(name)] = k.Key
		}
	}
	if args.Document != nil {
		if d.Document, err = args.Document.document(); err != nil {
			return err
		}
	}
	for path, doc := range args.Documents {
		made, err := doc.document()
		if err != nil {
			return err
		}
		if d.Documents == nil {
			d.Documents = map[string]testnet.Document{}
		}
		d.Documents[path] = *made
	}
	if err := p.world.names().Publish(name, d); err != nil {
		return fmt.Errorf("%w: %w", errSteps, err)
	}
	return nil
}

// published returns a key for the test network.
func (p *play) published(k publishKey) testnet.Key {
	public := publicOf(p.key(k.Key))
	return testnet.Key{
		Public:      cmp.Or(k.Public, protocol.EncodePublicKey(public)),
		Fingerprint: cmp.Or(k.Fingerprint, protocol.Fingerprint(public)),
		Algorithm:   k.Algorithm, Channels: k.Channels, Created: k.Created, Expires: k.Expires,
	}
}

func (d *publishDoc) document() (*testnet.Document, error) {
	made := &testnet.Document{Status: d.Status, ContentType: d.ContentType, Headers: map[string]string{},
		Location: d.Location, Body: d.Body, Hang: d.Hang, Close: d.Close}
	if d.JSON != nil {
		made.Body = string(d.JSON)
	}
	for name, value := range d.Headers {
		made.Headers[name] = string(value)
	}
	if d.Gzip {
		var packed strings.Builder
		w := gzip.NewWriter(&packed)
		_, err := io.WriteString(w, made.Body)
		if err = errors.Join(err, w.Close()); err != nil {
			return nil, err
		}
		made.Body = packed.String()
		made.Headers["Content-Encoding"] = "gzip"
	}
	var err error
	if made.Delay, err = duration(d.Delay); err != nil {
		return nil, err
	}
	made.DripEvery, err = duration(d.DripEvery)
	return made, err
}

// duration reads a Go duration; "" is none.
func duration(s string) (time.Duration, error) {
	if s == "" {
		return 0, nil
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", errSteps, err)
	}
	return d, nil
}

// fullName returns the full name of a domain: a short one is the case's own, "www.@d1" is a name
// below it, and one with a dot is complete.
func (p *play) fullName(name string) string {
	if below, short, ok := strings.Cut(name, "@"); ok {
		return below + p.domain(short)
	}
	if strings.Contains(name, ".") {
		return name
	}
	return p.domain(name)
}

// withdrawArgs are the members of "withdraw".
type withdrawArgs struct {
	// The short name of one of the case's domains, or a full domain name.
	Domain string `json:"domain"`
}

// withdraw removes a domain, so that it no longer exists.
func withdraw(_ context.Context, p *play, args *withdrawArgs) error {
	if p.world.names() == nil {
		return errors.New("the nodes do not see the suite's names")
	}
	p.world.names().Remove(p.fullName(args.Domain))
	return nil
}

// namesArgs are the members of "expectNames".
type namesArgs struct {
	// The short name of one of the case's domains, or a full domain name.
	Domain string `json:"domain"`
	// A matcher for the number of DNS queries for the domain's keys.
	DNS json.RawMessage `json:"dns,omitzero"`
	// A matcher for the number of HTTPS requests.
	HTTPS json.RawMessage `json:"https,omitzero"`
	// A matcher for the number of plain HTTP requests.
	Plain json.RawMessage `json:"plain,omitzero"`
	// The name of earlier counts to subtract.
	Since string `json:"since,omitzero"`
	// Saves the counts under this name, for "since" in a later step.
	SaveAs string `json:"saveAs,omitzero"`
}

// expectNames checks how many queries and requests the nodes have made about a domain.
func expectNames(_ context.Context, p *play, args *namesArgs) error {
	if p.world.names() == nil {
		return errors.New("the nodes do not see the suite's names")
	}
	counts := p.world.names().Queries(p.fullName(args.Domain))
	now := counts
	if args.Since != "" {
		before, ok := p.vars[args.Since].(testnet.Counts)
		if !ok {
			return fmt.Errorf("%w: no counts were saved as %q", errSteps, args.Since)
		}
		counts.DNS -= before.DNS
		counts.HTTPS -= before.HTTPS
		counts.Plain -= before.Plain
	}
	for _, channel := range []struct {
		name string
		want json.RawMessage
		got  int
	}{{"questions in DNS", args.DNS, counts.DNS}, {"requests over HTTPS", args.HTTPS, counts.HTTPS},
		{"requests in clear text", args.Plain, counts.Plain}} {
		if channel.want == nil {
			continue
		}
		if err := match(channel.want, json.Number(fmt.Sprint(channel.got)), true); err != nil {
			return fmt.Errorf("the nodes' %s about %s: %w", channel.name, p.fullName(args.Domain), err)
		}
	}
	if args.SaveAs != "" {
		p.vars[args.SaveAs] = now
	}
	return nil
}
