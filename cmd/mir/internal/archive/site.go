package archive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/website"
)

const (
	maxPageBytes = 10 << 20
	maxFileBytes = 8 << 30
	// maxDepth is how deep sitemap indexes may be nested.
	maxDepth = 3
	// maxSilence is after how many requests in a row without an answer the run checks on the host.
	maxSilence = 10

	// Many sites choose a picture's format by the header Accept. These are a browser's, an older
	// browser's and a program's.
	acceptModern = "image/avif,image/webp,image/*,*/*;q=0.8"
	acceptWebP   = "image/webp,image/*,*/*;q=0.8"
	acceptAny    = "*/*"
)

// IsAddress reports whether an argument is a web address.
func IsAddress(arg string) bool {
	arg = strings.ToLower(strings.TrimSpace(arg))
	return strings.HasPrefix(arg, "https://") || strings.HasPrefix(arg, "http://")
}

// site finds the pictures and videos of the articles that sitemaps and feeds list. It first reads
// all articles, and then fetches their files (pictures.go).
type site struct {
	*run
	browser  *browser
	seen     map[[16]byte]bool // digests of the sitemaps and files that the run has met
	silence  map[string]int    // by host, how many requests in a row had no answer
	start    string            // the address that the user has named
	argument string            // the same, as it was typed

	articles map[string]bool // the addresses of those that the run has read
	showings []*showing
	families map[string][]*showing // by [website.Family]
}

// newSite asks the home for the issuer's verified domain, which decides which hosts may be asked.
func (r *run) newSite() (*site, error) {
	record, _, err := cli.Get[client.IssuerRecord](r.Home, "/issuers/"+r.Issuer)
	if err != nil {
		return nil, err
	}
	verification := record.Issuer.Verification
	if verification == nil || verification.Domain == "" {
		return nil, cli.Rejected(cli.WithHint("only an issuer with a verified domain can sign a website",
			"Verify the site's domain first: mir issuer verify-domain DOMAIN"))
	}
	config, err := cli.DiscoveryConfig(r.cmd)
	if err != nil {
		return nil, err
	}
	guarded, err := discovery.NewPeerClient(config, discovery.PeerOptions{HeaderTimeout: slowPage, StallTimeout: slowPage})
	if err != nil {
		return nil, err
	}
	return &site{
		run: r, seen: map[[16]byte]bool{}, silence: map[string]int{}, articles: map[string]bool{},
		families: map[string][]*showing{},
		browser: &browser{
			client: guarded, domain: verification.Domain, hosts: r.Hosts, port: config.WellKnownPort, delay: r.Delay,
			robots: map[string]*website.Robots{}, down: map[string]bool{},
		},
	}, nil
}

// source returns the source for the address of a sitemap or a feed. It leaves the files to passOn.
func (s *site) source(address string) (source, error) {
	u, err := s.browser.permit(strings.TrimSpace(address))
	if other, ok := errors.AsType[*otherHostError](err); ok {
		return nil, cli.WithHint(fmt.Sprintf("%s is not your verified domain, %s", other.host, s.browser.domain),
			"If that host is yours too, add --host "+cli.ShellQuote(other.host)+".")
	}
	if err != nil { // not shown: it may contain a password
		return nil, errors.New("this is not a valid web address")
	}
	return func(ctx context.Context, _ func(...*file) error) error {
		s.start = u.String()
		s.argument = address
		return s.readList(ctx, website.Entry{URL: s.start}, 0)
	}, nil
}

// isNew reports whether the run meets an address for the first time.
func (s *site) isNew(address string) bool {
	digest := sha256.Sum256([]byte(address))
	key := [16]byte(digest[:])
	met := s.seen[key]
	s.seen[key] = true
	return !met
}

// readList goes through a sitemap or a feed. Its error ends the run.
func (s *site) readList(ctx context.Context, of website.Entry, depth int) error {
	if !s.isNew(of.URL) {
		return nil
	}
	parse := func(document []byte, _ string, at *url.URL) (*website.List, error) {
		return website.ParseList(document, at)
	}
	list, _, err := fetchDocument(ctx, s, of, website.MaxListBytes, parse)
	switch {
	case err != nil && depth == 0:
		return explainStart(of.URL, err)
	case err != nil:
		return s.passOver(ctx, of.URL, err)
	case depth == maxDepth && len(list.Sitemaps) > 0:
		return s.passOver(ctx, of.URL, fmt.Errorf("sitemaps are nested more than %d deep", maxDepth))
	}
	if list.HasStrayBytes && s.report.shows != silent {
		cli.Note(s.cmd, "warning: %s has bytes that are not valid UTF-8, so headlines and links with such bytes are not signed. "+
			"If it uses another encoding, it must declare that encoding in its XML declaration.", of.URL)
	}
	s.report.total.Add(int64(len(list.Pages)))
	for _, page := range list.Pages {
		if err := s.readPage(ctx, page); err != nil {
			return err
		}
		s.report.done.Add(1)
	}
	for _, inner := range list.Sitemaps {
		if err := s.readList(ctx, inner, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// explainStart returns the error for an address that the user has named, and that cannot be read.
func explainStart(address string, err error) error {
	const usual = "Sites usually have a sitemap at /sitemap.xml, and a feed at /feed/, /rss/ or /rss.xml."
	_, elsewhere := errors.AsType[*otherHostError](err)
	switch {
	case errors.Is(err, errSiteDown), errors.Is(err, context.Canceled):
		return cli.Unreachable(fmt.Errorf("%s: %w", address, err))
	case elsewhere:
		return cli.Rejected(cli.WithHint(address+" redirects to an address that "+err.Error(),
			"If that host is yours too, name it with --host."))
	case errors.Is(err, errGone):
		return cli.Rejected(cli.WithHint(address+" "+err.Error(), usual))
	}
	return cli.Rejected(cli.WithHint(address+": "+err.Error(), usual))
}

// passOver reports an address that cannot be read. It returns an error only if the run has to end.
func (s *site) passOver(ctx context.Context, address string, err error) error {
	other, elsewhere := errors.AsType[*otherHostError](err)
	closed, _ := errors.AsType[*disallowedError](err)
	_, fatal := errors.AsType[*cli.Exit](err)
	switch {
	case ctx.Err() != nil || fatal:
		return cmp.Or(ctx.Err(), err)
	case elsewhere:
		s.report.add(outcome{File: address, Outcome: otherHost, host: other.host})
	case errors.Is(err, errGone), errors.Is(err, errUnlisted), closed != nil:
		s.report.add(outcome{File: address, Outcome: leftOut, Reason: err.Error(), closed: closed})
	default:
		s.report.add(failure(address, err))
	}
	if errors.Is(err, errSiteDown) {
		return s.noteSilence(ctx, address, err)
	}
	return nil
}

// noteSilence counts a failed request, and returns an error if the site itself has stopped
// answering. Broken pictures are no reason to give up, and neither is another host.
func (s *site) noteSilence(ctx context.Context, address string, cause error) error {
	u, err := url.Parse(address)
	if err != nil {
		return err
	}
	if s.silence[u.Host]++; s.silence[u.Host] < maxSilence {
		return nil
	}
	delete(s.silence, u.Host)
	root := "https://" + u.Host + "/"
	if !strings.HasPrefix(s.start, root) {
		s.browser.hasStopped(ctx, u.Host, root+"robots.txt")
	} else if s.browser.hasStopped(ctx, u.Host, s.start) {
		return cli.Unreachable(fmt.Errorf("%d requests in a row have failed, and so has %s: %w", maxSilence, s.start, cause))
	}
	return nil
}

// readPage notes the pictures of one article: those that the list names, and those that the page
// shows.
func (s *site) readPage(ctx context.Context, listed website.Entry) error {
	address, err := s.browser.permit(listed.URL)
	switch {
	case err != nil:
		return s.passOver(ctx, listed.URL, err)
	case website.IsMedia(address): // a sitemap may list a file itself
		s.note(&Article{}, []website.Picture{{Files: []string{listed.URL}}}, true)
		return nil
	case s.leavesOut(listed, address.Path):
		return nil
	case listed.TooLarge: // its credits are not known
		return s.passOver(ctx, listed.URL, fmt.Errorf("its entry in the list has over %d elements", website.MaxElements))
	}
	page, changed, err := fetchDocument(ctx, s, listed, maxPageBytes, s.pageParser(address))
	if other, ok := errors.AsType[*otherHostError](err); ok && website.NamesWall(other.host) {
		err = wallError(other.host)
	}
	if err != nil {
		// A page behind a paywall cannot be read, but the files that the list names may still be
		// public. They have to wait if the page may have a credit that excludes them.
		stop := s.passOver(ctx, listed.URL, err)
		if stop != nil || errors.Is(err, errGone) || errors.Is(err, errDisallowed) || s.excludesCredits() {
			return stop
		}
	} else if s.leavesOut(listed, page.Path) || s.isRepublished(listed, page.Canonical) {
		return nil
	}
	dropTracking(address)
	article := &Article{URL: address.String(), Headline: page.Headline}
	if page.Headline == "" || isGarbled(page.Headline) {
		article.Headline = listed.Headline
	}
	article.Public = s.publicAddress(address, listed, page.Canonical)
	article.Published = page.PublishedWith(&listed, time.Now())
	s.note(article, website.Merge(page.Pictures, listed.Pictures), changed)
	return nil
}

// shownPage is what the cache keeps of an article.
type shownPage struct {
	website.Page
	Path string `json:"path"` // after any redirects
}

// isProvisional reports whether a page has to be fetched again although its list calls it
// unchanged. Whatever is not an article may be an error page that stood in for one.
func (p shownPage) isProvisional() bool { return p.Kind != website.Article }

var errUnlisted = errors.New("is not an article, and asks robots to ignore it")

func wallError(shown string) error {
	return fmt.Errorf("the site shows %s instead of the article; let the user agent %q past any page that asks for "+
		"consent or a login", shown, robotName)
}

// pageParser returns the parser for the page at an address. It refuses a page that stands in for
// the article.
func (s *site) pageParser(asked *url.URL) func([]byte, string, *url.URL) (shownPage, error) {
	return func(document []byte, contentType string, at *url.URL) (shownPage, error) {
		page, err := website.ParsePage(document, contentType, at, time.Now())
		if err != nil {
			return shownPage{}, err
		}
		moved := strings.Trim(at.Path, "/") != strings.Trim(asked.Path, "/")
		sendsBack := strings.Contains(at.Query().Encode(), url.QueryEscape(asked.Path))
		switch {
		case s.excludes(at.Path):
		case moved && strings.Trim(at.RequestURI(), "/") == "":
			return shownPage{}, errGone
		case moved && page.Published == "" && (sendsBack || page.Kind != website.Article && website.NamesWall(at.Path)),
			moved && (page.Kind == website.Wall || page.Kind == website.Unlisted):
			return shownPage{}, wallError(at.Path)
		case page.Kind == website.Wall && !website.NamesWall(asked.Path): // a site may list its own login page
			return shownPage{}, wallError(fmt.Sprintf("%q", cmp.Or(page.Headline, "another page")))
		case page.Kind == website.Unlisted:
			return shownPage{}, errUnlisted
		}
		return shownPage{*page, at.Path}, nil
	}
}

// isRepublished reports whether a page names an original on another site, and tells the user if it
// does.
func (s *site) isRepublished(listed website.Entry, canonical string) bool {
	_, err := s.browser.permit(cmp.Or(canonical, listed.URL))
	other, elsewhere := errors.AsType[*otherHostError](err)
	if elsewhere {
		s.report.add(outcome{File: listed.URL, Outcome: otherHost, Reason: "is a copy of " + canonical, host: other.host})
	}
	return elsewhere
}

// leavesOut reports whether a path of a page is excluded or held, and tells the user if it is.
func (s *site) leavesOut(page website.Entry, path string) bool {
	excluded := s.excludes(path)
	if excluded {
		s.report.add(outcome{File: page.URL, Outcome: unselected, Reason: "is excluded"})
	}
	return excluded || s.isHeld(page.URL, candidate{paths: []string{path}, isPage: true})
}

// isHeld reports whether a saved rule holds an article or a file, and tells the user once if it does.
func (s *site) isHeld(address string, c candidate) bool {
	f := &file{name: address, argument: s.argument}
	rules := s.rules.heldBy(f, c)
	isHeld := s.holds(f, rules)
	if isHeld && s.isNew("held "+address) {
		s.report.add(outcome{File: address, Outcome: leftOut, Reason: reasonOf(rules)})
	}
	return isHeld
}

// excludesCredits reports whether the command or a saved rule leaves out any credit.
func (s *site) excludesCredits() bool {
	unread := candidate{picture: &picture{incomplete: true}}
	return s.awaits(unread.picture) || (!s.Yes && len(s.rules.heldBy(&file{argument: s.argument}, unread)) > 0)
}

// postNumber matches the query of WordPress's plain permalinks.
var postNumber = lazyregexp.New(`^p=[0-9]+$`)

// publicAddress returns an address of an article that is known to be public, or "". It prefers the
// page's canonical address, because the links in a list for subscribers often contain a token.
func (s *site) publicAddress(address *url.URL, listed website.Entry, canonical string) string {
	hasPublicQuery := listed.InSitemap || postNumber.MatchString(address.RawQuery)
	original, err := s.browser.permit(canonical)
	// Some sites name their front page in every article.
	if err == nil && original.RequestURI() != "/" && !isGarbledAddress(canonical) {
		dropTracking(original)
		mayRepeatRequest := original.RawQuery != "" && original.RawQuery == address.RawQuery
		if hasPublicQuery || !mayRepeatRequest {
			return original.String()
		}
	}
	if hasPublicQuery {
		return address.String()
	}
	return ""
}

// dropTracking removes the parameters by which a feed counts its readers.
func dropTracking(u *url.URL) {
	u.RawQuery = strings.Join(slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(parameter string) bool {
		return strings.HasPrefix(parameter, "utm_")
	}), "&")
}
