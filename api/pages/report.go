package pages

import (
	"net/url"
	"strings"

	"mirnode/internal/reading/words"
)

// ReportLink returns the link with which a reader reports something to the operator, or "" if the
// node names no contact. An email gets a subject with the ID, which may be "".
func (s Site) ReportLink(id string) string {
	if !strings.HasPrefix(s.Contact, "mailto:") {
		return s.Contact
	}
	subject := strings.TrimSpace(words.Text("report.subject", s.Name) + " " + id)
	return s.Contact + "?subject=" + strings.ReplaceAll(url.QueryEscape(subject), "+", "%20")
}

// withoutScheme returns a mailto: or https: address as people write it.
func withoutScheme(address string) string {
	return strings.TrimPrefix(strings.TrimPrefix(address, "mailto:"), "https://")
}
