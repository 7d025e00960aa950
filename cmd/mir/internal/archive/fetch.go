package archive

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/textfile"
	"mirnode/internal/format/website"
)

// This file fetches files and documents, unless the cache has them.

// download saves a file, unless the site says that it is still the one in the cache.
func (s *site) download(ctx context.Context, f *file, accept string) error {
	header := http.Header{"Accept": {accept}}
	if f.cached.Facts != nil {
		f.cached.addConditions(header)
	}
	save := func(answer *http.Response, _ *url.URL) error {
		if answer.StatusCode == http.StatusNotModified && f.cached.Facts != nil {
			f.current = true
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

// fetchDocument returns what parse makes of a page or a list, and whether that was fetched anew. It
// comes from the cache if the site says that it is unchanged, or if the list gives an article the
// same version as last time. The version of a sitemap proves nothing, because many indexes do not
// keep it up to date.
func fetchDocument[T any](
	ctx context.Context, s *site, of website.Entry, limit int64,
	parse func(document []byte, contentType string, at *url.URL) (T, error),
) (content T, changed bool, _ error) {
	// A feed and a sitemap give the same page different versions. The first word changes when more
	// is read.
	form := "list5 "
	if _, isPage := any(content).(shownPage); isPage {
		form = "document4 "
	}
	key := form + s.start + " " + of.URL
	cached, header := s.cache.get(key), http.Header{"Accept-Encoding": {"gzip"}}
	known := json.Unmarshal(cached.Content, &content) == nil
	page, isPage := any(content).(shownPage)
	if known && isPage && !page.isProvisional() && cached.hasVersion(of.Version) {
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
	if u, err := url.Parse(of.URL); err == nil {
		delete(s.silence, u.Host)
	}
	cached.Version, cached.Fetched = of.Version, today()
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
	served, _, _ := strings.Cut(strings.ToLower(h.Get("Content-Type")), ";")
	modern := served == "image/avif" || served == "image/webp"
	varies := strings.FieldsFunc(strings.ToLower(strings.Join(h.Values("Vary"), ",")), func(r rune) bool {
		return r == ',' || r == ' '
	})
	return entry{
		ETag: h.Get("ETag"), LastModified: h.Get("Last-Modified"), Served: served,
		Negotiated: modern && slices.Contains(varies, "accept"),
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

// hasVersion reports whether a page is known to be unchanged. A version that is only a date proves
// nothing about a page that was fetched before that day had ended everywhere.
func (e *entry) hasVersion(version string) bool {
	day, err := time.Parse(time.DateOnly, version)
	if err == nil && e.Fetched <= day.AddDate(0, 0, 1).Format(time.DateOnly) {
		return false
	}
	return version != "" && version == e.Version
}
