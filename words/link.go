package words

import (
	"net/url"
	"strings"

	"mirnode/client"
)

// Query returns the query, with its "?", that makes the page of the file show this reading again. It is
// "" if the file's hash is enough, or if the reading is nil.
//
// The parameter domain names the domain that the reader asked about. The parameter like names each
// statement about a similar file that has a sentence, so a link reveals no content code. The parameter
// differs names those whose files differ from the copy, so that a shared warning does not read as support.
func (r *Reading) Query() string {
	if r == nil || r.asked == "" && len(r.resembled) == 0 {
		return ""
	}
	query := url.Values{}
	if r.asked != "" {
		query.Set("domain", r.asked)
	}
	for _, id := range r.resembled {
		query.Add("like", strings.TrimPrefix(id, "assertion_"))
	}
	for _, id := range r.differing {
		query.Add("differs", strings.TrimPrefix(id, "assertion_"))
	}
	return "?" + query.Encode()
}

// OfCopy reports whether any of the reading's sentences is about a similar file.
func (r *Reading) OfCopy() bool { return len(r.resembled) > 0 }

// link makes the reading's link name a statement about a similar file.
func (r *Reading) link(like *alike) {
	r.resembled = append(r.resembled, like.ID)
	if like.compared == client.ComparedDifferent {
		r.differing = append(r.differing, like.ID)
	}
}
