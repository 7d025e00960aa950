package discovery

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/protocol"
)

// recordTTL is the TTL of proposed records, in seconds.
const recordTTL = 300

// TXTRecord returns the DNS record that publishes a key of the domain, as a line of a zone file.
// The value is that of [protocol.KeyRecord].
func TXTRecord(domain, value string) string {
	return fmt.Sprintf("%s%s. %d IN TXT %q", keyLabel, domain, recordTTL, value)
}

// findings returns the findings for the domain's owner.
func findings(r *Report) []Finding {
	list := make([]Finding, 0, 8)
	document := channelFinding(r, r.WellKnown, r.DNS, func(domain string, keys []protocol.DomainKey) string {
		return DocumentFix(domain, keys, r.FetchedAt)
	})
	document.Channel = protocol.WellKnown
	record := channelFinding(r, r.DNS, r.WellKnown, func(domain string, keys []protocol.DomainKey) string {
		return recordFix(domain, slices.DeleteFunc(slices.Clone(keys), r.hasExpired))
	})
	record.Channel = protocol.DNS
	list = append(list, document, record)
	if r.WellKnown.unlimited && len(r.WellKnown.Keys) > 0 {
		list = append(list, Finding{Channel: protocol.WellKnown, Level: Warn, Fix: "Cache-Control: max-age=300",
			Message: "the document has no max-age, so a key that you withdraw stays valid for up to an hour"})
	}
	list = append(list, problemFindings(r)...)
	list = append(list, agreementFindings(r)...)
	if r.DNS.Status != StatusUnreachable && len(r.DNS.Notes) > 0 { // otherwise the error contains them
		list = append(list, Finding{
			Channel: protocol.DNS, Level: Warn, Message: "the resolver reports on the TXT records: " +
				strings.Join(r.DNS.Notes, "; "),
		})
	}
	if f, ok := dnssecFinding(r); ok {
		list = append(list, f)
	}
	if len(r.Keys) == 0 && !r.unreachable() {
		text := "no key was found"
		if r.Missing {
			text += ", since " + noSuchDomain
		}
		text += ": every claim of " + r.Domain + " is rejected with " + string(protocol.KeyNotFound)
		if r.WellKnown.slip != nil {
			text += ", but a node that knows a key in the faulty document gives no verdict for up to seven days"
		}
		list = append(list, Finding{Level: Fail, Message: text, Fix: recordFix(r.Domain, nil)})
	}
	for i, f := range list {
		if f.Channel == protocol.WellKnown && f != document { // whose detail has the redirect already
			list[i].Message = r.WellKnown.Locate(f.Message)
		}
	}
	return list
}

func (r *Report) hasExpired(k protocol.DomainKey) bool {
	return !k.Expires.IsZero() && !k.Expires.After(r.FetchedAt)
}

// recordFix returns the TXT records that publish the keys, or a template if there are no keys.
func recordFix(domain string, keys []protocol.DomainKey) string {
	if len(keys) == 0 {
		return TXTRecord(domain, "mir-key=<public key, 43 characters>")
	}
	lines := make([]string, len(keys))
	for i, k := range keys {
		lines[i] = TXTRecord(domain, protocol.KeyRecord(k.Public))
	}
	return strings.Join(lines, "\n")
}

// DocumentFix returns the document that publishes the keys, and where to serve it; without keys, a
// template. Keys without a time of creation, which TXT records do not have, get the time now in
// whole seconds.
func DocumentFix(domain string, keys []protocol.DomainKey, now time.Time) string {
	line := fmt.Sprintf("serve at https://%s%s, as application/json:\n", domain, wellKnownPath)
	if len(keys) == 0 {
		return line +
			`{"keys":[{"pub":"<public key, 43 characters>","fingerprint":"<64 hex>",` +
			`"alg":"Ed25519","created":"<time>","expires":null}]}`
	}
	dated := slices.Clone(keys)
	for i := range dated {
		if dated[i].Created.IsZero() {
			dated[i].Created = now.UTC().Truncate(time.Second)
		}
	}
	return line + string(protocol.KeyDocument{Keys: dated}.JSON())
}

// channelFinding returns the finding about one channel, which should have the other's keys too.
func channelFinding(r *Report, c, other ChannelReport, fix func(string, []protocol.DomainKey) string) Finding {
	wanted := other.Keys
	if len(c.Keys) > 0 {
		wanted = r.Keys
	}
	switch c.Status {
	case StatusOK:
		if len(c.Keys) == 0 {
			return Finding{Level: Fail, Message: c.Where + " holds no usable key", Fix: fix(r.Domain, wanted)}
		}
		text := fmt.Sprintf("%s: %s", c.Where, c.Detail)
		if len(c.Chain) > 0 {
			text += ", through " + clip(strings.Join(c.Chain, ", "))
		}
		return Finding{Level: Pass, Message: text}
	case StatusAbsent:
		return Finding{
			Level: Warn, Message: fmt.Sprintf("%s was not found: %s", c.Where, c.Detail), Fix: fix(r.Domain, wanted),
		}
	case StatusUnreachable:
		text := fmt.Sprintf("%s did not answer: %s", c.Where, c.Detail)
		if len(c.Keys) > 0 {
			text += fmt.Sprintf("; its keys from %s ago are used for another %s",
				age(r.FetchedAt.Sub(c.FetchedAt)), age(c.ExpiresAt.Sub(r.FetchedAt)))
		}
		if r.DNS.noResolver {
			return Finding{Level: Fail, Message: text,
				Fix: "the fault is not the domain's: check that outgoing port 53 is open, or name another --resolver"}
		}
		return Finding{Level: Fail, Message: text,
			Fix: "repair the web server or name server named above, then check again: mir domain check " +
				r.Domain + " --wait 5m"}
	case StatusRefused:
		return Finding{Level: Fail, Message: fmt.Sprintf("%s was not read: %s", c.Where, c.Detail),
			Fix: "point the domain to a public address; " + splitDNS}
	}
	return Finding{
		Level: Fail, Message: fmt.Sprintf("%s is not a key document: %s", c.Where, c.Detail),
		Fix: fix(r.Domain, wanted),
	}
}

func problemFindings(r *Report) []Finding {
	var list []Finding
	for _, p := range r.WellKnown.Problems {
		list = append(list, Finding{Channel: protocol.WellKnown, Level: Fail, Message: r.WellKnown.Where + ": " + p})
	}
	for _, p := range r.DNS.Problems {
		list = append(list, Finding{Channel: protocol.DNS, Level: Fail, Message: r.DNS.Where + ": " + p})
	}
	return list
}

// agreementFindings returns a finding for each key that only one of the channels has. An expired
// key belongs only in the document, because a TXT record cannot say that it has expired.
func agreementFindings(r *Report) []Finding {
	switch r.Agreement {
	case Agree:
		return []Finding{{Level: Pass, Message: "DNS and the well-known document hold the same keys"}}
	case Disagree:
	default:
		return nil
	}
	var list []Finding
	for _, k := range r.Keys {
		only := []protocol.DomainKey{k}
		switch {
		case len(k.Channels) > 1:
		case k.Channels[0] == protocol.DNS:
			list = append(list, Finding{
				Channel: protocol.WellKnown, Level: Warn, Message: disagreement(k),
				Fix: DocumentFix(r.Domain, r.Keys, r.FetchedAt),
			})
		case !r.hasExpired(k):
			list = append(list, Finding{
				Channel: protocol.DNS, Level: Warn, Message: disagreement(k), Fix: recordFix(r.Domain, only),
			})
		}
	}
	return list
}

func disagreement(k protocol.DomainKey) string {
	if k.Channels[0] == protocol.DNS {
		return "the key " + k.Fingerprint + " is in DNS but not in the well-known document"
	}
	return "the key " + k.Fingerprint + " is in the well-known document but not in DNS"
}

func dnssecFinding(r *Report) (Finding, bool) {
	switch {
	case r.DNS.Status != StatusOK:
		return Finding{}, false
	case r.DNS.DNSSEC:
		return Finding{
			Channel: protocol.DNS, Level: Pass,
			Message: "the TXT records are signed, and the resolver validated them (DNSSEC)",
		}, true
	case r.DNS.authoritative:
		return Finding{
			Channel: protocol.DNS, Level: Pass, Message: "the TXT records come from the domain's own name server; " +
				"only a validating resolver can determine whether DNSSEC protects them",
		}, true
	case r.DNS.TrustsAD:
		return Finding{Channel: protocol.DNS, Level: Warn, Message: "the TXT records are not protected by DNSSEC",
			Fix: "sign the zone and have its parent publish the DS record"}, true
	}
	return Finding{Channel: protocol.DNS, Level: Warn,
		Message: "it is not known whether DNSSEC protects the TXT records, because no validating resolver is " +
			"configured on this machine or over TLS"}, true
}

// warnings returns the warnings about a key for those who verify with it.
func warnings(r *Report, k protocol.DomainKey) []string {
	var list []string
	if r.Agreement == Disagree && len(k.Channels) == 1 {
		list = append(list, disagreement(k))
	}
	for _, c := range []struct {
		channel protocol.Channel
		report  ChannelReport
	}{{protocol.WellKnown, r.WellKnown}, {protocol.DNS, r.DNS}} {
		switch c.report.Status {
		case StatusUnreachable, StatusRefused, StatusInvalid:
			if !slices.Contains(k.Channels, c.channel) {
				list = append(list,
					fmt.Sprintf("%s could not be read (%s), so the key is known from only one channel",
						c.report.Where, c.report.Status))
			}
		}
	}
	return list
}

// reportText returns the hint for a key that was not found: what to do, and the results of the
// look-up.
func reportText(r *Report, now time.Time) string {
	text := fmt.Sprintf("publish this key unless it was removed on purpose (`mir key publish %s --key FILE` shows "+
		"how), and check it with `mir domain check %s --key FILE`; %sasked %s ago, %s: %s; %s: %s",
		r.Domain, r.Domain, fingerprintAdvice(r.Keys), age(now.Sub(r.FetchedAt)), r.WellKnown.Where,
		publicDetail(&r.WellKnown), r.DNS.Where, publicDetail(&r.DNS))
	if r.Missing && len(r.DNS.Notes) > 0 {
		text += "; the resolver reports: " + strings.Join(r.DNS.Notes, "; ")
	}
	if r.WellKnown.Status == StatusRefused {
		text += "; " + splitDNS
	}
	return text
}

// maxShownKeys bounds the fingerprints in a hint.
const maxShownKeys = 4

// fingerprintAdvice continues the hint for a key that was not found, in case it is published and only its fingerprint
// is wrong. It is empty for a domain without keys.
func fingerprintAdvice(keys []protocol.DomainKey) string {
	if len(keys) == 0 {
		return ""
	}
	var shown []string
	for _, key := range keys[:min(len(keys), maxShownKeys)] {
		shown = append(shown, key.Fingerprint)
	}
	list := strings.Join(shown, ", ")
	if more := len(keys) - len(shown); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return "if it is published, correct its fingerprint, which is the SHA-256 of the key's 32 raw bytes " +
		"(the domain publishes " + list + "); "
}

// splitDNS is the advice for a domain whose address is not public.
const splitDNS = "if only this network sees a private address (split DNS), allow it with a node's " +
	"discovery.allow_ranges or a command's --allow-range"

// publicDetail returns a channel's detail without the text of a failure, which can name the addresses
// of this node's resolvers.
func publicDetail(c *ChannelReport) string {
	if c.Status == StatusUnreachable {
		return "no answer, but the key was last seen only in the other channel"
	}
	if len(c.Problems) > 0 {
		return c.Detail + " (" + c.Problems[0] + ")"
	}
	return c.Detail
}
