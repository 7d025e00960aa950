//go:build !windows

package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// letterAsPDF returns a page whose words are black bars, so that drawing it needs no fonts.
func letterAsPDF(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	var page strings.Builder
	for y := 80; y < 760; y += 22 {
		for x, end := 60, 250+random.IntN(230); x < end; x += 12 {
			width := 15 + random.IntN(45)
			fmt.Fprintf(&page, "%d %d %d 8 re f\n", x, y, width)
			x += width
		}
	}
	return fmt.Sprintf(`%%PDF-1.4
1 0 obj <</Type /Catalog /Pages 2 0 R>> endobj
2 0 obj <</Type /Pages /Kids [3 0 R] /Count 1>> endobj
3 0 obj <</Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R>> endobj
4 0 obj <</Length %d>> stream
%sendstream endobj
trailer <</Root 1 0 R>>
`, page.Len(), &page)
}

func TestDocuments(t *testing.T) {
	testtier.Program(t, "pdftoppm")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "documents.test")
	n.write("forged.pdf", letterAsPDF(1), "resaved.pdf", letterAsPDF(1)+"% saved again\n", "in/own.pdf", letterAsPDF(2),
		"broken.pdf", "%PDF-1.7\n", "memo.txt", "One memo.", "other.txt", "Another memo.")

	output := n.run(0, "mir assert forged.pdf --type NOT_ISSUED_BY --detail-code",
		"only its first page", "Its detail code is published")
	if strings.Contains(output, "unless it has a detail code") {
		t.Errorf("signing with --detail-code warns that there is none:\n%s", output)
	}
	const denied = "This looks like a document that documents.test says is not theirs"
	n.run(1, "pdftoppm -r 80 -png -singlefile forged.pdf page; mir lookup page.png", denied)
	n.run(1, "mir lookup resaved.pdf", denied)
	n.run(0, "mir assert broken.pdf --type NOT_ISSUED_BY", "only exact copies", "cannot draw its first page")

	// Without the font, pdftoppm draws the rest of the page and exits with 0, as it does without a language pack.
	n.write("fontless.pdf", strings.Replace(letterAsPDF(4), "stream\n", "stream\nBT /J 9 Tf (Pay) Tj ET\n", 1))
	n.run(0, "mir assert fontless.pdf --type ISSUED_BY", "only exact copies", "poppler-data")

	n.run(0, `mir=$(command -v mir); PATH= "$mir" assert in --type ISSUED_BY`, "(signed: 1)", "poppler-utils")
	n.run(0, "mir assert in --type ISSUED_BY", "(codes added: 1)")

	n.run(0, "mir assert memo.txt --type NOT_ISSUED_BY --detail-code", "gets no detail code", "only this exact file")
	n.run(1, "mir lookup other.txt", "copies of this kind of file cannot be")
	n.run(0, "mir assert other.txt --type NOT_ISSUED_BY", "only exact copies of other.txt")

	// This pdftoppm loses the last line of the page, so the signer publishes slightly wrong codes.
	n.write("third.pdf", letterAsPDF(3), "faulty/pdftoppm", "#!/bin/sh\nPATH=${PATH#*:} exec pdftoppm -H 1420 \"$@\"\n")
	n.run(0, `chmod +x faulty/*; PATH="$PWD/faulty:$PATH" mir assert third.pdf --type NOT_ISSUED_BY`)
	n.run(0, "mir assertion match third.pdf", "filled in: content code")
	n.run(0, "mir assertion match third.pdf", "is complete")
}
