package archive

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/website"
)

const (
	maxPageBytes = 10 << 20
	maxFileBytes = 8 << 30
	// maxDepth is how deep sitemap indexes may be nested.
	maxDepth = 3
	// maxSilence is after how many requests in a row without an answer the run gives up.
	maxSilence = 10

	// Many sites choose a picture's format by the header Accept. These are a browser's and a program's.
	acceptModern = "image/avif,image/webp,image/*,*/*;q=0.8"
	acceptAny    = "*/*"
)

// IsAddress reports whether an argument is a web address.
func IsAddress(arg string) bool {
	arg = strings.ToLower(strings.TrimSpace(arg))
	return strings.HasPrefix(arg, "https://") || strings.HasPrefix(arg, "http://")
}

// site finds the pictures and videos of the articles that sitemaps and feeds list.
type site struct {
	*run
	browser *browser
	seen    map[[16]byte]bool // digests of the sitemaps and files that the run has met
	silence int               // how many requests in a row had no answer

	start string // the address that the user has named
	found func(*file) error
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
	return &site{run: r, seen: map[[16]byte]bool{}, browser: &browser{
		client: guarded, domain: verification.Domain, hosts: r.Hosts, port: config.WellKnownPort, delay: r.Delay,
		robots: map[string]*website.Robots{},
	}}, nil
}

// source returns the source for the address of a sitemap or a feed.
func (s *site) source(address string) (source, error) {
	u, err := s.browser.permit(strings.TrimSpace(address))
	if other, ok := errors.AsType[*otherHostError](err); ok {
		return nil, cli.WithHint(fmt.Sprintf("%s is not your verified domain, %s", other.host, s.browser.domain),
			"If that host is yours too, add --host "+cli.ShellQuote(other.host)+".")
	}
	if err != nil { // not shown: it may contain a password
		return nil, errors.New("this is not a valid web address")
	}
	return func(ctx context.Context, found func(*file) error) error {
		s.start, s.found = u.String(), found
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
	list, _, err := fetchDocument(ctx, s, of, website.MaxListBytes,
		func(document []byte, _ string, at *url.URL) (*website.List, error) {
			return website.ParseList(document, at)
		})
	switch {
	case err != nil && depth == 0:
		return explainStart(of.URL, err)
	case err != nil:
		return s.passOver(ctx, of.URL, err)
	case depth == maxDepth && len(list.Sitemaps) > 0:
		return s.passOver(ctx, of.URL, fmt.Errorf("sitemaps are nested more than %d deep", maxDepth))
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
	_, fatal := errors.AsType[*cli.Exit](err)
	switch {
	case ctx.Err() != nil || fatal:
		return cmp.Or(ctx.Err(), err)
	case elsewhere:
		s.report.add(outcome{File: address, Outcome: otherHost, host: other.host})
	case errors.Is(err, errGone), errors.Is(err, errDisallowed):
		s.report.add(outcome{File: address, Outcome: leftOut, Reason: err.Error()})
	default:
		s.report.add(failure(address, err))
	}
	if errors.Is(err, errSiteDown) {
		if s.silence++; s.silence == maxSilence {
			return cli.Unreachable(fmt.Errorf("%d requests in a row have failed: %w", maxSilence, err))
		}
	}
	return nil
}

// readPage finds the files of one article: those that the list names, and those that the page shows.
func (s *site) readPage(ctx context.Context, page website.Entry) error {
	article, err := s.browser.permit(page.URL)
	if err != nil {
		return s.passOver(ctx, page.URL, err)
	}
	if website.IsMedia(article) { // a sitemap may list a file itself
		return s.readFile(ctx, website.Media{URL: page.URL}, &url.URL{}, true)
	}
	if s.leavesOut(page, article.Path) {
		return nil
	}
	shown, changed, err := fetchDocument(ctx, s, page, maxPageBytes, parsePage)
	if err == nil && s.leavesOut(page, shown.Path) {
		return nil
	}
	if err != nil {
		// A page behind a paywall cannot be read, but the files that the list names may still be public.
		if stop := s.passOver(ctx, page.URL, err); stop != nil || errors.Is(err, errGone) || errors.Is(err, errDisallowed) {
			return stop
		}
	}
	dropTracking(article)
	files := slices.Concat(page.Media, shown.Media)
	website.ShareCredits(files)
	for _, media := range files {
		if err := s.readFile(ctx, media, article, changed); err != nil {
			return err
		}
	}
	return nil
}

// shownPage is what the cache keeps of an article.
type shownPage struct {
	Path  string          `json:"path"` // after any redirects
	Media []website.Media `json:"media"`
}

func parsePage(document []byte, contentType string, at *url.URL) (shownPage, error) {
	return shownPage{at.Path, website.PageMedia(document, contentType, at)}, nil
}

// leavesOut reports whether a path of a page is excluded, and tells the user if it is.
func (s *site) leavesOut(page website.Entry, path string) bool {
	excluded := s.excludes(path)
	if excluded {
		s.report.add(outcome{File: page.URL, Outcome: unselected, Reason: "is excluded"})
	}
	return excluded
}

// dropTracking removes the parameters by which a feed counts its readers.
func dropTracking(u *url.URL) {
	u.RawQuery = strings.Join(slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(parameter string) bool {
		return strings.HasPrefix(parameter, "utm_")
	}), "&")
}

// readFile passes a file on, in each format that the site has for it. It asks the site about a known file
// only if its page has changed.
func (s *site) readFile(ctx context.Context, media website.Media, article *url.URL, pageChanged bool) error {
	u, err := s.browser.permit(media.URL)
	switch {
	case err == nil && !s.choosesPath(u.Path, article.Path):
		s.report.add(outcome{File: media.URL, Outcome: unselected, Reason: "is ruled out by --include or --exclude"})
		return nil
	case !s.isNew(media.URL):
		return nil
	case err != nil:
		return s.passOver(ctx, media.URL, err)
	}
	for _, accept := range []string{acceptModern, acceptAny} {
		f := &file{name: u.String(), article: article.String(), credits: media.Credits, key: u.String() + " " + accept}
		f.cached = s.cache.get(f.key)
		f.download = func(ctx context.Context) error { return s.download(ctx, f, accept) }
		if f.cached.Facts == nil || pageChanged {
			if err := f.download(ctx); err != nil {
				return s.passOver(ctx, f.name, err)
			}
			s.silence = 0
		}
		negotiated := f.cached.Negotiated
		if err := s.found(f); err != nil || !negotiated {
			return err
		}
	}
	return nil
}

// download saves a file, unless the site says that it is still the one in the cache.
func (s *site) download(ctx context.Context, f *file, accept string) error {
	header := http.Header{"Accept": {accept}}
	if f.cached.Facts != nil {
		f.cached.addConditions(header)
	}
	save := func(answer *http.Response, _ *url.URL) error {
		if answer.StatusCode == http.StatusNotModified && f.cached.Facts != nil {
			return nil
		}
		if err := os.MkdirAll(s.cache.downloads, 0o700); err != nil {
			return err
		}
		saved, err := os.CreateTemp(s.cache.downloads, "")
		if err != nil {
			return err
		}
		f.path, f.cached = saved.Name(), entryOf(answer)
		f.bytes, err = io.Copy(saved, answer.Body)
		if err = errors.Join(err, saved.Close()); err != nil {
			f.discardDownload()
		}
		return err
	}
	return s.browser.get(ctx, fetch{address: f.name, header: header, limit: maxFileBytes, read: save})
}

// fetchDocument returns what parse makes of a page or a list, and whether that was fetched anew. It comes
// from the cache if the list gives the same version as last time, or if the site says that it is unchanged.
func fetchDocument[T any](
	ctx context.Context, s *site, of website.Entry, limit int64,
	parse func(document []byte, contentType string, at *url.URL) (T, error),
) (content T, changed bool, _ error) {
	key := s.start + " " + of.URL // a feed and a sitemap give the same page different versions
	cached, header := s.cache.get(key), http.Header{"Accept-Encoding": {"gzip"}}
	known := json.Unmarshal(cached.Content, &content) == nil
	if known && cached.hasVersion(of.Version) {
		return content, false, nil
	}
	if known {
		cached.addConditions(header)
	}
	read := func(answer *http.Response, at *url.URL) error {
		if answer.StatusCode == http.StatusNotModified && known {
			return nil
		}
		document, err := readUnpacked(answer.Body, limit)
		if err != nil {
			return err
		}
		if content, err = parse(document, answer.Header.Get("Content-Type"), at); err != nil {
			return err
		}
		cached, changed = entryOf(answer), true
		cached.Content, err = json.Marshal(content)
		return err
	}
	err := s.browser.get(ctx, fetch{address: of.URL, header: header, limit: limit, named: of.URL == s.start, read: read})
	if err != nil {
		return content, false, err
	}
	s.silence = 0
	cached.Version, cached.Fetched = of.Version, time.Now().UTC().Format(time.DateOnly)
	return content, changed, s.cache.put(map[string]entry{key: cached})
}

// readUnpacked reads a document that may be compressed: for the transfer, as a .gz file, or both.
func readUnpacked(body io.Reader, limit int64) ([]byte, error) {
	document, err := textfile.ReadBounded(body, limit)
	for range 2 {
		if err != nil || !bytes.HasPrefix(document, []byte("\x1f\x8b")) {
			break
		}
		if body, err = gzip.NewReader(bytes.NewReader(document)); err == nil {
			document, err = textfile.ReadBounded(body, limit)
		}
	}
	return document, err
}

func entryOf(answer *http.Response) entry {
	h := answer.Header
	modern := slices.Contains([]string{"image/avif", "image/webp"}, h.Get("Content-Type"))
	varies := strings.FieldsFunc(strings.ToLower(strings.Join(h.Values("Vary"), ",")), func(r rune) bool {
		return r == ',' || r == ' '
	})
	return entry{
		ETag: h.Get("ETag"), LastModified: h.Get("Last-Modified"), Negotiated: modern && slices.Contains(varies, "accept"),
	}
}

// addConditions lets the site answer that nothing has changed.
func (e *entry) addConditions(h http.Header) {
	if e.ETag != "" {
		h.Set("If-None-Match", e.ETag)
	}
	if e.LastModified != "" {
		h.Set("If-Modified-Since", e.LastModified)
	}
}

// hasVersion reports whether a page is known to be unchanged. A version that is only a date proves nothing
// about a page that was fetched before that day had ended everywhere.
func (e *entry) hasVersion(version string) bool {
	day, err := time.Parse(time.DateOnly, version)
	if err == nil && e.Fetched <= day.AddDate(0, 0, 1).Format(time.DateOnly) {
		return false
	}
	return version != "" && version == e.Version
}
