package website

import (
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

// maxCrawlDelay bounds the pause that a robots.txt can ask for.
const maxCrawlDelay = time.Minute

// Robots has the rules of a robots.txt (RFC 9309) for one program. The zero value allows everything.
type Robots struct {
	Delay time.Duration // between requests, from Crawl-delay
	rules []robotRule
}

type robotRule struct {
	pattern *regexp.Regexp
	length  int // the longest matching rule decides
	allows  bool
	written string
}

// ParseRobots returns the rules for the program with this name in lower case, or else those for all.
// The only error is textfile.ErrNotText, for a file whose rules would all be missed.
func ParseRobots(document []byte, program string) (Robots, error) {
	if textfile.IsUnmarkedUTF16(document) {
		return Robots{}, textfile.ErrNotText
	}
	groups := map[string]*Robots{}
	var current []*Robots
	inRules := false
	lineBreak := func(r rune) bool { return r == '\n' || r == '\r' }
	for line := range strings.FieldsFuncSeq(string(textfile.Decode(document)), lineBreak) {
		line, _, _ = strings.Cut(line, "#")
		name, value, _ := strings.Cut(line, ":")
		name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
		switch name {
		case "user-agent":
			if inRules {
				current, inRules = nil, false
			}
			agent := strings.ToLower(value)
			if groups[agent] == nil {
				groups[agent] = new(Robots)
			}
			current = append(current, groups[agent])
		case "allow", "disallow", "crawl-delay":
			inRules = true
			for _, group := range current {
				group.add(name, value)
			}
		}
	}
	for _, agent := range []string{program, "*"} {
		if group := groups[agent]; group != nil {
			return *group, nil
		}
	}
	return Robots{}, nil
}

func (r *Robots) add(name, value string) {
	if name == "crawl-delay" {
		if seconds, err := strconv.ParseFloat(value, 64); err == nil && seconds > 0 {
			r.Delay = time.Duration(min(seconds, maxCrawlDelay.Seconds()) * float64(time.Second))
		}
		return
	}
	text, anchored := strings.CutSuffix(normalised(value), "$")
	text = strings.ReplaceAll(text, "$", "%24")
	expression := "^" + strings.ReplaceAll(regexp.QuoteMeta(text), `\*`, ".*")
	if anchored {
		expression += "$"
	}
	if pattern, err := regexp.Compile(expression); err == nil && value != "" {
		r.rules = append(r.rules, robotRule{pattern, len(normalised(value)), name == "allow", value})
	}
}

// Forbidding returns the rule that forbids the program to fetch an address, or "" if it may.
func (r *Robots) Forbidding(u *url.URL) string {
	target := literalSigns.Replace(normalised(u.RequestURI()))
	best := robotRule{allows: true}
	for _, rule := range r.rules {
		if (rule.length > best.length || rule.length == best.length && rule.allows) && rule.pattern.MatchString(target) {
			best = rule
		}
	}
	if best.allows {
		return ""
	}
	return best.written
}

// literalSigns writes the signs in an address as a rule has to, for which they have a meaning.
var literalSigns = strings.NewReplacer("*", "%2A", "$", "%24")

var (
	escapable  = lazyregexp.New(`%[0-9A-Fa-f]{2}|[^!-~]`)
	unreserved = lazyregexp.New(`^[A-Za-z0-9._~-]$`)
)

// normalised returns a path in the form in which RFC 9309 compares it: unreserved characters are
// decoded, reserved ones stay as they are written, and everything beyond ASCII is encoded.
func normalised(path string) string {
	return escapable.ReplaceAllStringFunc(path, func(written string) string {
		plain, err := url.PathUnescape(written)
		switch {
		case err != nil, plain == written:
			return url.PathEscape(written)
		case unreserved.MatchString(plain):
			return plain
		}
		return strings.ToUpper(written)
	})
}
