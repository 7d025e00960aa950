package accounts

import (
	"bytes"
	"strings"

	"mirnode/internal/format/language"
)

// A Device is what a link is bound to beside the browser's nonce: the browser's family and the
// system that it runs on. It has no version, so that an update locks nobody out, and nothing else
// by which a browser could be recognised.
type Device struct {
	Browser string // as in Firefox; "" if it is unknown
	System  string // as in Windows; "" if it is unknown
}

// families are the parts of a User-Agent header that tell a browser or a system. The first one that
// is found counts: most browsers name others too.
type families []struct{ part, name string }

var (
	browsers = families{
		{"Edg", "Edge"}, {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"Firefox/", "Firefox"},
		{"FxiOS/", "Firefox"}, {"CriOS/", "Chrome"}, {"Chromium/", "Chromium"}, {"Chrome/", "Chrome"},
		{"Safari/", "Safari"}, {"curl/", "curl"},
	}
	systems = families{
		{"Android", "Android"}, {"iPhone", "iOS"}, {"iPad", "iOS"}, {"Windows", "Windows"}, {"CrOS", "ChromeOS"},
		{"Mac OS X", "macOS"}, {"Macintosh", "macOS"}, {"Linux", "Linux"},
	}
)

func (f families) in(userAgent string) string {
	for _, family := range f {
		if strings.Contains(userAgent, family.part) {
			return family.name
		}
	}
	return ""
}

// DeviceOf reads a User-Agent header.
func DeviceOf(userAgent string) Device {
	return Device{Browser: browsers.in(userAgent), System: systems.in(userAgent)}
}

// String names the device for its owner, as in "Firefox on Windows".
func (d Device) String() string { return d.describe(language.English) }

func (d Device) describe(in *language.Language) string {
	switch {
	case d.Browser == "" && d.System == "":
		return in.Text("device.unknown")
	case d.System == "":
		return d.Browser
	case d.Browser == "":
		return in.Text("device.system", d.System)
	}
	return in.Text("device", d.Browser, d.System)
}

// TranslateDevice returns the Device of a stored session or event, which is in English, in another
// language. It returns a text that it does not know, such as a program's name, unchanged.
func TranslateDevice(stored string, in *language.Language) string {
	if key, known := otherActors[stored]; known {
		return in.Text(key)
	}
	// Device.String writes the names of the families, so they can be read back from its result.
	device := Device{Browser: browsers.namedIn(stored), System: systems.namedIn(stored)}
	if device.String() != stored {
		return stored
	}
	return device.describe(in)
}

// otherActors has the keys of the texts for what an event names in place of a device.
var otherActors = map[string]string{
	byPlatform: "device.platform", byInvitation: "device.invitation", byOperator: "device.operator",
}

// namedIn returns the name of a family that is part of a description, or "".
func (f families) namedIn(description string) string {
	for _, family := range f {
		if strings.Contains(" "+description+" ", " "+family.name+" ") {
			return family.name
		}
	}
	return ""
}

// fingerprint is the keyed hash of a device, which is stored with a link.
func (k *keys) fingerprint(d Device) []byte { return keyedHash(k.device, d.Browser+"\n"+d.System) }

func (k *keys) isDevice(fingerprint []byte, d Device) bool {
	return bytes.Equal(fingerprint, k.fingerprint(d))
}
