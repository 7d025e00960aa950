package domain

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/discovery"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// remark is a part of the one finding that each key gets.
type remark struct {
	fingerprint string
	level       discovery.Level
	text        string // continues "the key …", as in "expires soon"
	fix         string
}

// keyPlaces says where each key is published. The portal tells editors to use DNS alone, so that needs no warning.
// A key that only the website has does, unless the operator has put it into this server's own document.
func (c *domainCheck) keyPlaces(report *discovery.Report) (list []remark) {
	for _, key := range report.Keys {
		r := remark{fingerprint: key.Fingerprint, level: discovery.Pass, text: "is in the well-known document"}
		hasExpired := !key.Expires.IsZero() && !key.Expires.After(c.now()) // which a TXT record could not say
		switch {
		case len(key.Channels) > 1:
			r.text = "is in DNS and in the well-known document"
		case slices.Contains(key.Channels, protocol.DNS):
			r.text = "is in DNS"
		case report.Agreement != discovery.Disagree, hasExpired:
		case c.isServedHere(key.Public):
			r.text = "is only in this server's own mir.json, which is enough"
		default:
			r.level = discovery.Warn
			r.text += " but not in DNS"
			r.fix = "if the key is yours, add this record:\n" + c.records(key.Public)
		}
		list = append(list, r)
	}
	return list
}

// keyLines joins the remarks about each key into one finding, which has the level of the worst. It replaces the
// report's own finding about where that key is.
func keyLines(remarks []remark) (list []finding) {
	severity := []discovery.Level{discovery.Pass, discovery.Warn, discovery.Fail}
	places := make(map[string]int) // in list, by fingerprint
	for _, r := range remarks {
		at, known := places[r.fingerprint]
		if !known {
			places[r.fingerprint] = len(list)
			name := "the key " + r.fingerprint
			list = append(list, finding{discovery.Finding{Level: r.level, Message: name + " " + r.text, Fix: r.fix}, name})
			continue
		}
		f := &list[at]
		f.Message += "; it " + r.text
		f.Fix = strings.TrimSpace(f.Fix + "\n" + r.fix)
		if slices.Index(severity, r.level) > slices.Index(severity, f.Level) {
			f.Level = r.level
		}
	}
	return list
}

// offerReport says how to report a key, because the check cannot know which keys are the owner's. It says nothing
// about the user's key, that of this server's node, or the domain's only one.
func (c *domainCheck) offerReport(keys []protocol.DomainKey) []finding {
	unknown := slices.DeleteFunc(slices.Clone(keys), func(key protocol.DomainKey) bool {
		return key.Public.Equal(c.public) || key.Public.Equal(c.nodeKey)
	})
	if len(unknown) == 0 || (len(keys) == 1 && c.public == nil) {
		return nil
	}
	which, fingerprint := "one of them", "FINGERPRINT"
	if len(unknown) == 1 {
		fingerprint = unknown[0].Fingerprint
		which = "the key " + short(fingerprint)
	}
	return []finding{{Finding: discovery.Finding{
		Level: discovery.Pass, Message: "the domain publishes " + amount.Count(len(keys), "key"),
		Fix: fmt.Sprintf("if %s is not yours, remove it, and run this to see what it signed and to report it:\n"+
			"mir key compromised %s --stolen %s", which, c.domain, fingerprint),
	}}}
}
