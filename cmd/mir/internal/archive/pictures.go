package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"mirnode/internal/format/website"
)

// This file decides once about each picture of a website, from all the articles that show it. Its
// credit may be in only one of them, and its statement names the earliest.

const (
	// A picture without a credit is a part of the site's design if manyArticles show it, or if at
	// least severalArticles do and they are a quarter of the run's.
	severalArticles = 4
	manyArticles    = 20
	// mostCompared bounds the work for a placeholder that every article has.
	mostCompared = 200
)

// showing is a picture as one article shows it.
type showing struct {
	website.Picture
	Article *Article `json:"article"`

	current bool     // this run has read the article
	changed bool     // the article is new or has been edited, so its files may have changed too
	lead    *showing // for a preview, the article's first picture
	decided *picture // nil until its files are passed on
}

// note remembers the pictures of an article until all articles have been read.
func (s *site) note(article *Article, pictures []website.Picture, changed bool) {
	s.articles[article.URL] = true
	var lead *showing
	for _, p := range pictures {
		shown := &showing{Picture: p, Article: article, current: true, changed: changed}
		if p.Unseen {
			shown.lead = lead
		}
		lead = cmp.Or(lead, shown)
		s.showings = append(s.showings, shown)
		for _, address := range p.Files {
			family := website.Family(address)
			if known := s.families[family]; len(known) == 0 || known[len(known)-1] != shown {
				s.families[family] = append(known, shown)
			}
		}
	}
}

// recall adds what earlier runs have read in articles that this one has not, and saves the result.
// A feed lists only the newest articles, which may reuse an old picture without its credit.
func (s *site) recall() error {
	changed := map[string]entry{}
	for family, all := range s.families {
		key := "picture " + family
		saved := s.cache.get(key).Content
		var earlier []*showing
		_ = json.Unmarshal(saved, &earlier) // there is nothing for a new picture
		all = append(all, slices.DeleteFunc(earlier, func(e *showing) bool {
			return e == nil || e.Article == nil || s.articles[e.Article.URL] || s.avoids(e.Article)
		})...)
		slices.SortStableFunc(all, byPublication)
		s.families[family] = all
		var kept []showing
		for _, shown := range all[:min(len(all), manyArticles)] {
			kept = append(kept, *shown)
			kept[len(kept)-1].Files = shown.Files[:min(len(shown.Files), 2)] // enough to tell it from a placeholder
		}
		content, err := json.Marshal(kept)
		if err != nil {
			return err
		}
		if !slices.Equal(content, saved) {
			changed[key] = entry{Content: content}
		}
		if len(changed) == entriesAtOnce {
			if err := s.cache.put(changed); err != nil {
				return err
			}
			clear(changed)
		}
	}
	return s.cache.put(changed)
}

// avoids reports whether the command or a saved rule keeps statements from naming an earlier article.
func (s *site) avoids(article *Article) bool {
	page := candidate{paths: []string{pathOf(article.URL)}, isPage: true}
	return s.excludes(page.paths...) || len(s.rules.heldBy(&file{argument: s.argument}, page)) > 0
}

// byPublication puts the earliest article first, and those without a date last.
func byPublication(a, b *showing) int {
	const unknown = "9999"
	return cmp.Compare(cmp.Or(a.Article.Published, unknown), cmp.Or(b.Article.Published, unknown))
}

// recurs reports whether so many articles show a picture without crediting it that it belongs to
// none.
func (s *site) recurs(all []*showing) bool {
	articles := map[string]bool{}
	for _, shown := range all {
		if len(shown.Credits)+len(shown.FeedCredits) > 0 {
			return false
		}
		if articles[shown.Article.URL] = true; len(articles) == manyArticles {
			return true
		}
	}
	return len(articles) >= severalArticles && 4*len(articles) >= len(s.articles)
}

// passOn passes the files of each picture to found together.
func (s *site) passOn(ctx context.Context, found func(...*file) error) error {
	if err := s.recall(); err != nil {
		return err
	}
	s.report.total.Add(int64(len(s.showings)))
	for _, shown := range s.showings {
		s.report.done.Add(1)
		if shown.decided != nil {
			continue
		}
		p, all := s.gather(shown)
		changed := slices.ContainsFunc(all, func(one *showing) bool { return one.changed })
		for _, one := range all {
			for _, address := range one.Files {
				if !one.current || !s.chooses(one, address) {
					continue
				}
				if err := s.readFile(ctx, p, address, changed); err != nil {
					return err
				}
			}
		}
		files := p.files
		p.files = nil
		if len(files) == 0 {
			close(p.known)
		}
		if err := found(files...); err != nil {
			return err
		}
	}
	return nil
}

// gather returns a picture with what all articles say about it, and its showings from the earliest
// on.
func (s *site) gather(first *showing) (*picture, []*showing) {
	p := newPicture()
	if first.lead != nil {
		p.cropOf = first.lead.decided
	}
	first.decided = p
	all, met := []*showing{first}, map[string]bool{}
	for i := 0; i < len(all); i++ {
		for _, address := range all[i].Files {
			family := website.Family(address)
			if met[family] || s.recurs(s.families[family]) {
				continue
			}
			met[family] = true
			others := s.families[family]
			for _, other := range others[:min(len(others), mostCompared)] {
				if other.decided == nil && other.SameAs(&all[i].Picture, address) {
					other.decided = p
					all = append(all, other)
				}
			}
		}
	}
	slices.SortStableFunc(all, byPublication)
	for _, one := range all {
		p.add(credits{fields: one.FeedCredits, lines: one.Credits, captions: one.Captions})
		if p.article.URL == "" {
			p.article = *one.Article
		}
	}
	return p, all
}

// chooses reports whether a file is to be fetched. It tells the user once about any other.
func (s *site) chooses(shown *showing, address string) bool {
	leave := func(reason string) bool {
		if s.isNew(reason + address) {
			s.report.add(outcome{File: address, Outcome: unselected, Reason: reason})
		}
		return false
	}
	origin := website.Origin(address)
	for _, asked := range []string{address, origin} {
		_, err := s.browser.permit(asked)
		if other, ok := errors.AsType[*otherHostError](err); ok {
			if s.isNew(address) {
				s.report.add(outcome{File: address, Outcome: otherHost, host: other.host})
			}
			return false
		}
	}
	paths := []string{pathOf(address), pathOf(origin), pathOf(shown.Article.URL)}
	switch all := s.families[website.Family(address)]; {
	case !s.choosesPath(paths...):
		return leave("is ruled out by --include or --exclude")
	case shown.Link != "" && s.excludes(pathOf(shown.Link)):
		return leave("leads to a page that is excluded")
	case s.recurs(all):
		return leave(fmt.Sprintf("is in %d articles without a credit, like a logo or an advertisement", len(all)))
	case s.isHeld(address, candidate{paths: paths}):
		return false
	case shown.Link != "" && s.isHeld(address, candidate{paths: []string{pathOf(shown.Link)}, isPage: true}):
		return false
	}
	return s.isNew(address)
}

func pathOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Path
}

// readFile adds a file to a picture, in each format that the site gives to browsers. It asks the
// site about a known file only if one of its articles has changed.
func (s *site) readFile(ctx context.Context, p *picture, address string, changed bool) error {
	u, err := s.browser.permit(address)
	if err != nil {
		return s.passOver(ctx, address, err)
	}
	for _, accept := range []string{acceptModern, acceptWebP, acceptAny} {
		if accept == acceptWebP && p.files[len(p.files)-1].cached.format() != "avif" {
			continue
		}
		f := &file{name: u.String(), argument: s.argument, picture: p, key: u.String() + " " + accept}
		f.cached = s.cache.get(f.key)
		f.download = func(ctx context.Context) error { return s.download(ctx, f, accept) }
		if f.cached.Facts == nil || changed || f.cached.Facts.Type == "text/html" {
			if err := f.download(ctx); err != nil {
				p.incomplete = p.incomplete || errors.Is(err, errSiteDown)
				return s.passOver(ctx, f.name, err)
			}
			delete(s.silence, u.Host)
		}
		p.files = append(p.files, f)
		// Some sites convert a picture without saying that the answer depends on the request.
		format := f.cached.format()
		converted := (format == "avif" || format == "webp") && !strings.HasSuffix(strings.ToLower(u.Path), "."+format)
		if !f.cached.Negotiated && !converted {
			break
		}
	}
	return nil
}
