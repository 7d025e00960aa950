//go:build !windows

package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"sync"
	"testing"

	"mirnode/internal/base/proxied"
)

// testEditedFiles edits pictures as photo tools do, which keep a file's size and time.
func testEditedFiles(t *testing.T, n *newsroom) {
	const sign = "mir assert in --type ISSUED_BY --credit 'Example News'"
	save := func(name, content string) {
		n.write(name, content)
		n.run(0, "touch -t 202001020304 "+name)
	}
	miscredited := photo(400, 120, "Example News")
	save("in/wire.jpg", miscredited)
	save("in/own.jpg", photo(401, 120, "Example News 1"))
	n.run(0, sign+" --dry-run", "(would sign: 2)")
	save("in/wire.jpg", photo(400, 120, "Harbour Wire"))
	n.run(0, sign, "(signed: 1, not selected: 1)")
	if n.claim(miscredited) != nil {
		t.Error("the run has claimed the bytes that a file had before its credit was corrected")
	}

	edited := photo(401, 120, "Example News 2")
	save("in/own.jpg", edited)
	n.run(0, sign, "(signed: 1, not selected: 1)")
	if n.claim(edited) == nil {
		t.Error("the run has not claimed a file that was edited after it had been signed")
	}
	n.run(0, "chmod 400 in/*; "+sign, "(already signed: 1, not selected: 1)")
}

// testEditDuringARun changes the content of one file and the mode of another, after both have been read.
func testEditDuringARun(t *testing.T, n *newsroom) {
	n.write("a.txt", "meanwhile 1", "b.txt", "meanwhile b")
	n.run(0, "touch -t 202001020304 a.txt")
	home, err := url.Parse(n.cluster.Node(0).URL)
	n.cluster.Must(err)
	proxy := httputil.NewSingleHostReverseProxy(home)
	edit := sync.OnceFunc(func() {
		if err := n.command("printf 'meanwhile 2' > a.txt; touch -t 202001020304 a.txt; chmod 400 b.txt").Run(); err != nil {
			t.Errorf("editing the files: %v", err)
		}
	})
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/assertions/check" {
			edit()
		}
		proxied.Serve(proxy, w, r)
	}))
	defer front.Close()
	n.run(1, "mir assert a.txt b.txt --type ISSUED_BY --api-key-file desk.key --node "+front.URL,
		"a.txt: it has changed since it was read", "ISSUED_BY  b.txt")
	n.wantLinks(map[string]string{"meanwhile 1": ""})
}

// testReplacedPicture has a site that replaces a picture after a dry run, and leaves its article alone.
func testReplacedPicture(_ *testing.T, n *newsroom) {
	before, after := photo(402, 120, ""), photo(403, 120, "")
	n.publish("/sitemap.xml", sitemapOf("/a"), "/a", story(`<img src="/a.jpg"><img src="/b.jpg">`),
		"/a.jpg", before, "/b.jpg", photo(404, 120, ""))
	n.serve(n)
	n.run(0, signSite+"--dry-run", "(would sign: 2)")
	n.publish("/a.jpg", after)
	n.run(1, signSite, "/a.jpg: it has changed since it was read", "(signed: 1, failed: 1)")
	n.run(0, signSite, "(signed: 1, already signed: 1)")
	n.wantLinks(map[string]string{before: "", after: "/a"})
}

func testDryUndo(_ *testing.T, n *newsroom) {
	const undo = "mir assertion revoke --run last"
	n.write("in/a.txt", "undo a", "in/b.txt", "undo b", "in/c.txt", "undo c")
	n.run(0, "mir assert in --type ISSUED_BY", "(signed: 3)")
	n.run(0, "mir assertion revoke "+n.claim("undo b").ID)
	n.run(0, `printf 'assertion_%064d %064d lost.txt\n' 0 0 | tee -a .mir/runs/*.txt`)
	n.run(0, undo+" --dry-run", "(would revoke: 2, already revoked: 1, never signed: 1)")
	n.run(0, undo, "(revoked: 2, already revoked: 1, never signed: 1)")
	n.run(0, undo+" --dry-run", "(already revoked: 3, never signed: 1)")

	// A folder in the place of a file stops root too, whom permissions do not.
	n.write("in/d.txt", "undo d")
	n.run(2, "rm -r .mir/runs; touch .mir/runs; mir assert in --type ISSUED_BY", "the run's list cannot be written")
	n.run(2, "rm .mir/imports.db; mkdir .mir/imports.db; mir assert in --type ISSUED_BY", "cannot be used")
	if os.Geteuid() != 0 {
		n.run(2, "rmdir .mir/imports.db; chmod 500 .mir; trap 'chmod 700 .mir' EXIT; mir assert in --type ISSUED_BY",
			"make that folder writable")
	}
}
