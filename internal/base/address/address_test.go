package address_test

import (
	"net/netip"
	"testing"

	"mirnode/internal/base/address"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"192.0.2.1":                 "192.0.2.1",
		" 192.0.2.1\t":              "192.0.2.1",
		"192.0.2.1:51234":           "192.0.2.1",
		`"192.0.2.1:51234"`:         "192.0.2.1",
		"::ffff:192.0.2.1":          "192.0.2.1",
		"[::ffff:192.0.2.1]:443":    "192.0.2.1",
		"2001:db8::1":               "2001:db8::1",
		"[2001:db8::1]":             "2001:db8::1",
		`"[2001:db8::1]:443"`:       "2001:db8::1",
		"fe80::1%eth0":              "fe80::1",
		"[fe80::1%eth0]:443":        "fe80::1",
		"":                          "",
		"unknown":                   "",
		"_hidden":                   "",
		"192.0.2.1:port":            "",
		"[192.0.2.1":                "",
		"client.example:51234":      "",
		"192.0.2.1, 198.51.100.1":   "",
		"for=192.0.2.1;proto=https": "",
	} {
		got, err := address.Parse(text)
		if (err != nil) != (want == "") || err == nil && got != netip.MustParseAddr(want) {
			t.Errorf("%q is %v (%v), want %q", text, got, err, want)
		}
	}
}

func TestParseRange(t *testing.T) {
	for text, want := range map[string]string{
		"10.0.0.0/8":           "10.0.0.0/8",
		"10.1.2.3/8":           "10.0.0.0/8",
		"::ffff:10.0.0.0/104":  "10.0.0.0/8",
		"::ffff:127.0.0.1":     "127.0.0.1/32",
		"::ffff:127.0.0.1/128": "127.0.0.1/32",
		"::ffff:0:0/96":        "0.0.0.0/0",
		"::ffff:0:0/90":        "",
		"::1":                  "::1/128",
		"fe80::1%eth0":         "fe80::1/128",
		"fd00::/8":             "fd00::/8",
		"::/0":                 "::/0",
		"inside":               "",
		"10.0.0.0/33":          "",
	} {
		got, err := address.ParseRange(text)
		if (err != nil) != (want == "") || err == nil && got != netip.MustParsePrefix(want) {
			t.Errorf("%q is %v (%v), want %q", text, got, err, want)
		}
	}
}

func TestClient(t *testing.T) {
	for text, want := range map[string]string{
		"192.0.2.1": "192.0.2.1", "::ffff:192.0.2.1": "192.0.2.1",
		"2001:db8::1": "2001:db8::", "2001:db8::ffff:1": "2001:db8::", "2001:db8:0:1::1": "2001:db8:0:1::", "fe80::1%eth0": "fe80::",
	} {
		if got := address.Client(netip.MustParseAddr(text)); got != netip.MustParseAddr(want) {
			t.Errorf("%s counts as %s, want %s", text, got, want)
		}
	}
	if got := address.Client(netip.Addr{}); got.IsValid() {
		t.Errorf("the zero address counts as %s", got)
	}
}
