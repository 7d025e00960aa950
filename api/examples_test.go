package api_test

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
)

func TestTheDemosCaptionsAreTranslated(t *testing.T) {
	picture := &fstest.MapFile{Data: []byte("a picture")}
	folder := fstest.MapFS{"1-original-photo.jpg": picture, "2-harbour.jpg": picture}
	f := newFixture(t, func(s *setup) { s.api.Examples = folder })
	answered(t, "the Spanish page", f.get(t, "/?lang=es", "Accept", "text/html"), 200, ">Foto original<", ">Harbour<")
}

func TestTheFrontPageOffersOnlyThePicturesOfItsFolder(t *testing.T) {
	folder := fstest.MapFS{
		"1-harbour-at-night.JPG": {Data: []byte("a picture")},
		"<b> #2.png":             {Data: []byte("another picture")},
		"key.pem":                {Data: []byte("a secret")},
		"link.png":               {Data: []byte("key.pem"), Mode: fs.ModeSymlink},
		"._hidden.png":           {},
		"huge.png":               {Data: make([]byte, 1<<20+1)},
	}
	f := newFixture(t, func(s *setup) { s.api.Examples = folder })
	page := f.get(t, "/", "Accept", "text/html")
	answered(t, "the front page", page, 200, ">Harbour at night<", ">&lt;b&gt; #2<", "example-%3Cb%3E%20%232.png")
	if got := strings.Count(page.Body.String(), `src="/static/example-`); got != 2 {
		t.Errorf("the front page offers %d examples, want 2", got)
	}
	answered(t, "an example", f.get(t, "/static/example-1-harbour-at-night.JPG"), 200, "a picture")
	for _, name := range []string{"key.pem", "link.png", "._hidden.png", "huge.png", "missing.png"} {
		answered(t, name, f.get(t, "/static/example-"+name), 404)
	}
}
