package domain

import (
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/dnswait"
	"mirnode/internal/format/misplaced"
	"mirnode/protocol"
)

const (
	maxShown     = 60 // characters that are shown of a foreign value
	shortLife    = time.Minute
	longLife     = 24 * time.Hour
	expiresSoon  = 30 * 24 * time.Hour
	keptAfterEnd = 365 * 24 * time.Hour // how long a retired key stays listed (protocol, section 2)
)

// misplacedRecords checks TXT records at the right name that are not keys, and keys at wrong names.
func (c *domainCheck) misplacedRecords(
	ctx context.Context, d *discovery.Discoverer, report *discovery.Report,
) []finding {
	if report.DNS.Status == discovery.StatusUnreachable {
		return nil // already reported, and no name would resolve
	}
	var list []finding
	if answer, err := d.TXT(ctx, report.DNS.Where); err == nil {
		for _, value := range answer.Values {
			list = append(list, c.recordMistake(value, report.Keys)...)
		}
		if len(report.DNS.Keys) == 0 {
			list = append(list, wildcardFinding(ctx, d, report.DNS.Where, answer.Values)...)
		}
	}
	names := misplaced.Places(misplaced.KeyLabel, c.domain)
	if len(report.Keys) > 0 { // the domain above has keys of its own
		names = slices.DeleteFunc(names, func(p misplaced.Place) bool { return p.OfParent })
	}
	found := make([][]finding, len(names))
	var looking sync.WaitGroup
	for i, n := range names {
		looking.Go(func() {
			answer, err := d.TXT(ctx, n.Name)
			if err != nil {
				return // no answer for a wrong name means no record there
			}
			for _, value := range answer.Values {
				found[i] = append(found[i], c.misplacedKey(n, value, len(report.DNS.Keys) > 0)...)
			}
			found[i] = slices.Compact(found[i])
		})
	}
	looking.Wait()
	return append(list, slices.Concat(found...)...)
}

// wildcardFinding says so if the TXT values at a name come from the zone's wildcard. That is no fault.
func wildcardFinding(ctx context.Context, d *discovery.Discoverer, name string, values []string) []finding {
	if len(values) == 0 {
		return nil
	}
	unused, err := d.TXT(ctx, dnswait.UnusedSibling(name))
	if err != nil || !dnswait.SameRecords(unused.Values, values) {
		return nil
	}
	return []finding{{Finding: discovery.Finding{
		Channel: protocol.DNS, Level: discovery.Pass,
		Message: name + " has no TXT record of its own, so the zone's wildcard answers with " + displayValue(values[0]),
	}}}
}

// recordMistake explains a TXT value at the right name. known are the keys that the domain does
// publish.
func (c *domainCheck) recordMistake(value string, known []protocol.DomainKey) []finding {
	_, ours, err := protocol.ParseKeyRecord(value)
	replaces := fmt.Sprintf("_mir-key.%s: the record %q is ignored", c.domain, value)
	if c.isSeed(value) {
		return privateKeyFinding(protocol.DNS, "a TXT record", "it is the private key that you named with --key",
			replaces)
	}
	meant, named := intendedKey(value)
	if !named {
		meant = value
	}
	shown := "the TXT record " + displayValue(value)
	if named && changedCase(meant) != "" {
		return []finding{{c.caseFinding(shown, meant, known), replaces}}
	}
	if ours && err == nil {
		return nil
	}
	public, noKey := protocol.ParsePublicKey(meant)
	fingerprinted := c.withFingerprint(meant, known)
	m, found := keyMistake(meant)
	f := finding{discovery.Finding{Channel: protocol.DNS, Level: discovery.Fail}, replaces}
	switch {
	case noKey == nil && changedCase(meant) == "":
		f.Message, f.Fix = shown+" contains a key, but does not start with exactly mir-key=", c.records(public)
	case fingerprinted != nil:
		f.Message, f.Fix = shown+" is not a key but the key's fingerprint", c.records(fingerprinted)
	case m.private:
		return privateKeyFinding(protocol.DNS, "a TXT record", m.what, replaces)
	case found:
		f.Message, f.Fix = shown+" is not a key: "+m.what, c.recordOf(m)
	case ours:
		f.Message, f.Fix = shown+" is not a key: "+reason(err), c.recordOf(m)
	case named:
		f.Message, f.Fix = shown+" is not a key: "+reason(noKey), c.recordOf(m)
	default:
		f.Level, f.Message = discovery.Warn, shown+" has nothing to do with keys, and is ignored"
	}
	return []finding{f}
}

// recordOf returns the intended record, or how to get it.
func (c *domainCheck) recordOf(m mistake) string {
	switch {
	case len(m.keys) > 0:
		return c.records(m.keys...)
	case c.public != nil:
		return c.records(c.public)
	case m.useless:
		return c.newKey()
	}
	return "copy the whole record again, as this prints it:\nmir key publish --format dns " + c.domain
}

// newKey explains how to create a key.
func (c *domainCheck) newKey() string { return "mir key new\nmir key publish " + c.domain }

// reason returns an error's message without the code.
func reason(err error) string {
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		return refusal.Message
	}
	return err.Error()
}

// withFingerprint finds the known key whose fingerprint is the text.
func (c *domainCheck) withFingerprint(text string, known []protocol.DomainKey) ed25519.PublicKey {
	text = strings.ToLower(strings.TrimSpace(text))
	if c.public != nil && text == protocol.Fingerprint(c.public) {
		return c.public
	}
	for _, key := range known {
		if text == key.Fingerprint {
			return key.Public
		}
	}
	return nil
}

// misplacedKey explains a TXT value at a wrong name. If the right name has keys too, it may be
// intended.
func (c *domainCheck) misplacedKey(at misplaced.Place, value string, harmless bool) []finding {
	public, ours, err := protocol.ParseKeyRecord(value)
	meant, named := intendedKey(value)
	if !ours && !named {
		return nil
	}
	if at.OfParent { // the key may belong to somebody else, so there is no record to propose
		return []finding{{Finding: discovery.Finding{
			Channel: protocol.DNS, Level: discovery.Warn, Message: "there is a key at " + at.Name + ", but " + at.Why,
		}}}
	}
	f := discovery.Finding{
		Channel: protocol.DNS, Level: discovery.Fail,
		Message: fmt.Sprintf("there is a key at %s (%s), where verifiers do not look: it belongs at _mir-key.%s",
			at.Name, at.Why, c.domain),
	}
	if harmless {
		f.Level = discovery.Warn
	}
	if changedCase(meant) != "" {
		f.Fix = c.recordOf(mistake{})
	} else if err == nil && ours {
		f.Fix = c.records(public)
	} else if m, _ := keyMistake(meant); m.private {
		return privateKeyFinding(protocol.DNS, "a TXT record at "+at.Name, m.what, "")
	} else {
		f.Fix = c.records(m.keys...)
	}
	return []finding{{Finding: f}}
}

// privateKeyFinding is the worst finding: removing the record does not make the key secret again.
func privateKeyFinding(channel protocol.Channel, where, what, replaces string) []finding {
	return []finding{{discovery.Finding{Channel: channel, Level: discovery.Fail,
		Message: where + " reveals a PRIVATE KEY: " + what + ". Anyone who has read it can sign in your name",
		Fix: "remove it now, create a new key (mir key new), publish its public key, and never sign with the old one " +
			"again"}, replaces}}
}

// isSeed reports whether the value reveals the user's private key.
func (c *domainCheck) isSeed(value string) bool {
	if c.private == nil {
		return false
	}
	seed := c.private.Seed()
	for _, encoding := range []string{base64.RawURLEncoding.EncodeToString(seed),
		base64.RawStdEncoding.EncodeToString(seed), hex.EncodeToString(seed)} {
		if strings.Contains(value, encoding) {
			return true
		}
	}
	return false
}

// records returns the TXT records of keys.
func (c *domainCheck) records(keys ...ed25519.PublicKey) string {
	lines := make([]string, len(keys))
	for i, public := range keys {
		lines[i] = discovery.TXTRecord(c.domain, protocol.KeyRecord(public))
	}
	return strings.Join(lines, "\n")
}

// documentMistakes reads a document without valid keys again, to find out what was intended.
func (c *domainCheck) documentMistakes(ctx context.Context, url string) []finding {
	client, err := discovery.NewHTTPClient(c.settings)
	if err != nil {
		return nil
	}
	defer client.CloseIdleConnections()
	body := readServed(ctx, client, url) // a failure has been reported already
	if strings.Contains(string(body), "PRIVATE KEY") || c.isSeed(string(body)) {
		return privateKeyFinding(protocol.WellKnown, url,
			"it contains it in PEM form, or the one that you named with --key", url+": keys[")
	}
	var document struct {
		Keys []struct {
			Public      string `json:"pub"`
			Fingerprint string `json:"fingerprint"`
		} `json:"keys"`
	}
	if json.Unmarshal(body, &document) != nil {
		return nil
	}
	var list []finding
	for i, entry := range document.Keys {
		list = append(list, c.entryMistake(i, entry.Public, entry.Fingerprint,
			fmt.Sprintf("%s: keys[%d] is ignored", url, i))...)
	}
	return list
}

// entryMistake explains the i-th entry of a document.
func (c *domainCheck) entryMistake(i int, text, fingerprint, replaces string) []finding {
	f := finding{discovery.Finding{Channel: protocol.WellKnown, Level: discovery.Fail}, replaces}
	if public, err := protocol.ParsePublicKey(text); err == nil {
		if fingerprint == protocol.Fingerprint(public) {
			return nil
		}
		f.Message = fmt.Sprintf(
			"keys[%d].fingerprint %s is not that of its key: it must be the SHA-256 of the 32 raw bytes, in "+
				"lower-case hex", i, displayValue(fingerprint))
		f.Fix = entries(public)
		return []finding{f}
	}
	m, found := keyMistake(text)
	switch {
	case m.private:
		return privateKeyFinding(protocol.WellKnown, fmt.Sprintf("keys[%d].pub", i), m.what, replaces)
	case text == "":
		return nil // the report explains it
	case !found:
		_, err := protocol.ParsePublicKey(text)
		m.what = reason(err)
	}
	f.Message = fmt.Sprintf("keys[%d].pub %s is not a key: %s", i, displayValue(text), m.what)
	switch {
	case len(m.keys) > 0:
		f.Fix = entries(m.keys...)
	case m.useless:
		f.Fix = c.newKey()
	default:
		f.Fix = "copy the whole document again, as this prints it:\nmir key publish --format well-known " + c.domain
	}
	return []finding{f}
}

// entries returns the correct members of each key's entry.
func entries(keys ...ed25519.PublicKey) string {
	lines := make([]string, len(keys))
	for i, public := range keys {
		lines[i] = fmt.Sprintf(`"pub": %q, "fingerprint": %q`, protocol.EncodePublicKey(public),
			protocol.Fingerprint(public))
	}
	return strings.Join(lines, "\n")
}

// displayValue shortens a foreign value and makes it safe to print.
func displayValue(value string) string {
	if len(value) > maxShown {
		return fmt.Sprintf("%q…", value[:maxShown])
	}
	return fmt.Sprintf("%q", value)
}
