package protocol

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/strictjson"
)

// Every node stores every other node's list of keys and sightings, so an item is one short string
// and not an object. The parsers here may accept other spellings, because the check of the canonical
// form refuses whatever the formatters would not write.

// dnssecChannel stands for the channel DNS in a listed key whose TXT record was authenticated.
const dnssecChannel = "dnssec"

// readItems reads a list of strings, which may be absent. No item was seen after seenAt.
func readItems[T any](
	r *memberReader, name string, seenAt time.Time, parse func(fields []string, seenAt time.Time) (T, bool),
) []T {
	v, present := r.root.Lookup(name)
	if !present {
		return nil
	}
	if v.Kind() != strictjson.Array {
		r.fail("", "%s is %v instead of a list", name, v.Kind())
		return nil
	}
	items := make([]T, v.Len())
	for i := range items {
		text := v.Element(i).Text()
		item, valid := parse(strings.Split(text, " "), seenAt)
		if !valid {
			r.fail("", "%s has the invalid item %s", name, quote(text))
		}
		items[i] = item
	}
	return items
}

// writeItems writes a list of strings, unless it is empty.
func writeItems[T any](w *memberWriter, name string, items []T, format func(*T) []string) {
	texts := make([]string, len(items))
	for i := range items {
		texts[i] = strings.Join(format(&items[i]), " ")
	}
	if len(texts) > 0 {
		w.texts(name, texts)
	}
}

// parseListedKey reads "DOMAIN PUB CHANNELS FIRSTSEEN", which "CREATED EXPIRES" may follow.
func parseListedKey(fields []string, seenAt time.Time) (k ObservationDraft, valid bool) {
	if len(fields) != 4 && len(fields) != 6 {
		return k, false
	}
	public, err := ParsePublicKey(fields[1])
	if err != nil {
		return k, false
	}
	k.Domain, k.Key = fields[0], DomainKey{Public: public, Fingerprint: Fingerprint(public)}
	channels := strings.Split(fields[2], ",")
	k.DNSSEC = slices.Contains(channels, dnssecChannel)
	if k.DNSSEC || slices.Contains(channels, string(DNS)) {
		k.Key.Channels = append(k.Key.Channels, DNS)
	}
	if slices.Contains(channels, string(WellKnown)) {
		k.Key.Channels = append(k.Key.Channels, WellKnown)
	}
	k.FirstSeen = parseUnixMillis(fields[3])
	if len(fields) == 6 {
		k.Key.Created, k.Key.Expires = parseUnixMillis(fields[4]), parseUnixMillis(fields[5])
	}
	return k, validLowerDomain(k.Domain) && len(k.Key.Channels) > 0 && inOrder(k.FirstSeen, seenAt)
}

func formatListedKey(k *ObservationDraft) []string {
	var channels []string
	switch inDNS := slices.Contains(k.Key.Channels, DNS); {
	case inDNS && k.DNSSEC:
		channels = append(channels, dnssecChannel)
	case inDNS:
		channels = append(channels, string(DNS))
	}
	if slices.Contains(k.Key.Channels, WellKnown) {
		channels = append(channels, string(WellKnown))
	}
	fields := []string{
		k.Domain, EncodePublicKey(k.Key.Public), strings.Join(channels, ","), formatUnixMillis(k.FirstSeen),
	}
	if k.Key.Created.IsZero() && k.Key.Expires.IsZero() {
		return fields
	}
	return append(fields, formatUnixMillis(k.Key.Created), formatUnixMillis(k.Key.Expires))
}

// parseListedSighting reads "ISSUER DOMAIN SINCE UNTIL".
func parseListedSighting(fields []string, seenAt time.Time) (s DomainSightingDraft, valid bool) {
	if len(fields) != 4 {
		return s, false
	}
	s.IssuerID, s.Domain = fields[0], fields[1]
	s.Since, s.Until = parseUnixMillis(fields[2]), parseUnixMillis(fields[3])
	return s, IsIssuerID(s.IssuerID) && validLowerDomain(s.Domain) && inOrder(s.Since, s.Until, seenAt)
}

func formatListedSighting(s *DomainSightingDraft) []string {
	return []string{s.IssuerID, s.Domain, formatUnixMillis(s.Since), formatUnixMillis(s.Until)}
}

// inOrder reports whether times are in chronological order, from 1970 on.
func inOrder(times ...time.Time) bool {
	return times[0].Unix() >= 0 && slices.IsSortedFunc(times, time.Time.Compare)
}

// parseUnixMillis returns the zero time for anything but a time in the years 1 to 9999.
func parseUnixMillis(text string) time.Time {
	millis, err := strconv.ParseInt(text, 10, 64)
	if t := time.UnixMilli(millis).UTC(); err == nil && t.Year() >= 1 && t.Year() <= 9999 {
		return t
	}
	return time.Time{}
}

func formatUnixMillis(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return strconv.FormatInt(t.UnixMilli(), 10)
}
