package cluster

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"mirnode/internal/base/lazyregexp"
)

// maxTextBytes bounds one TXT value: about sixteen of its strings, more than any verification token
// or key needs.
const maxTextBytes = 4 << 10

// maxNameBytes is the longest domain name, without the final dot (RFC 1035, 2.3.4).
const maxNameBytes = 253

// textLabels are the labels before the domain in a TXT record's name.
var textLabels = lazyregexp.New(`^([a-z0-9_-]{1,63}\.)*$`)

// TextName returns the full name, in lower case and without a final dot, of a TXT record of the
// domain, as Domain.Texts has it. A name that is not the domain or below it is taken as relative:
// "_mir-verify", "_mir-verify.news.test" and "_mir-verify.news.test." are the same in news.test;
// "@" is the domain itself. A name with a final dot is complete, so one of another domain is an
// error.
func TextName(domain, name string) (string, error) {
	full := strings.ToLower(name)
	switch {
	case full == "@":
		full = domain
	case strings.HasSuffix(full, "."):
		full = strings.TrimSuffix(full, ".")
	case !below(domain, full):
		full += "." + domain
	}
	return full, checkTextName(domain, full)
}

// below reports whether name is the domain or a name below it.
func below(domain, name string) bool { return name == domain || strings.HasSuffix(name, "."+domain) }

func checkTextName(domain, name string) error {
	if !below(domain, name) {
		return fmt.Errorf("%q is not below %s", name, domain)
	}
	if len(name) > maxNameBytes || !textLabels.MatchString(strings.TrimSuffix(name, domain)) {
		return fmt.Errorf("%q is not a valid name for a TXT record: use labels of up to 63 letters, digits, hyphens "+
			"and underscores, as in _mir-verify.%s", name, domain)
	}
	return nil
}

// SetText publishes the values as the TXT records at name, which is as TextName returns it, and
// replaces those of earlier calls. No values withdraw them.
func (d *Domain) SetText(name string, values ...string) {
	if len(values) == 0 {
		delete(d.Texts, name)
		return
	}
	if d.Texts == nil {
		d.Texts = map[string][]string{}
	}
	d.Texts[name] = slices.Clone(values)
}

// RemoveText withdraws one TXT value at name, and returns ErrNotPublished if it was not published.
func (d *Domain) RemoveText(name, value string) error {
	left := slices.DeleteFunc(slices.Clone(d.Texts[name]), func(have string) bool { return have == value })
	if len(left) == len(d.Texts[name]) {
		return ErrNotPublished
	}
	d.SetText(name, left...)
	return nil
}

var (
	// textRecord matches a TXT record of a zone file: its name, and its strings up to a comment.
	textRecord = lazyregexp.New(`(?i)^(\S+)\s+(?:(?:[0-9]\w*|IN)\s+)*TXT\s+((?:"(?:[^"\\]|\\.)*"|[^";])*)`)
	textString = lazyregexp.New(`"((?:[^"\\]|\\.)*)"|([^\s"()]+)`)
)

// RemoveTextRecords withdraws those of Records that are TXT records at name, which is as TextName
// returns it, and whose value matches. Escapes in a value stay as they were written. It reports
// whether there were any.
func (d *Domain) RemoveTextRecords(domain, name string, matches func(value string) bool) bool {
	before := len(d.Records)
	d.Records = slices.DeleteFunc(d.Records, func(record string) bool {
		parts := textRecord.FindStringSubmatch(record)
		if parts == nil {
			return false
		}
		var value strings.Builder
		for _, text := range textString.FindAllStringSubmatch(parts[2], -1) {
			value.WriteString(text[1] + text[2])
		}
		owner, err := TextName(domain, parts[1])
		return err == nil && owner == name && matches(value.String())
	})
	return len(d.Records) < before
}

func (d *Domain) checkTexts(domain string) error {
	count := 0
	for name, values := range d.Texts {
		if err := checkTextName(domain, name); err != nil {
			return err
		}
		for _, value := range values {
			if value == "" || len(value) > maxTextBytes {
				return fmt.Errorf("a TXT value at %s must have 1 to %d bytes; this one has %d", name, maxTextBytes,
					len(value))
			}
			if !utf8.ValidString(value) {
				return fmt.Errorf("a TXT value at %s is not valid UTF-8, which published.json requires", name)
			}
		}
		if len(values) == 0 {
			return fmt.Errorf("%s has no TXT value", name)
		}
		count += len(values)
	}
	if count > maxRecords {
		return fmt.Errorf("over %d TXT values", maxRecords)
	}
	return nil
}
