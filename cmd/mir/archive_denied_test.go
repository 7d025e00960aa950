//go:build !windows

package main

import (
	"image"
	"image/draw"
	"image/jpeg"
	"math/rand/v2"
	"strings"
	"testing"
)

// letter draws a page with a fixed letterhead, and words that depend on the seed. The stamp may be empty.
func letter(t *testing.T, seed uint64, quality int, stamp image.Rectangle) string {
	page, dice := image.NewGray(image.Rect(0, 0, 480, 640)), rand.New(rand.NewPCG(seed, 0))
	draw.Draw(page, page.Rect, image.White, image.Point{}, draw.Src)
	marks := []image.Rectangle{stamp, image.Rect(0, 0, 310, 70), image.Rect(370, 30, 440, 110), image.Rect(90, 560, 230, 620)}
	for y := 140; y < 520; y += 12 {
		for x := 40; x < 420; x += 12 {
			left, top := x+dice.IntN(10), y+dice.IntN(10)
			marks = append(marks, image.Rect(left, top, left+5, top+5))
		}
	}
	for _, mark := range marks {
		draw.Draw(page, mark, image.Black, image.Point{}, draw.Src)
	}
	var encoded strings.Builder
	if err := jpeg.Encode(&encoded, page, &jpeg.Options{Quality: quality}); err != nil {
		t.Fatal(err)
	}
	return encoded.String()
}

// testLetterhead has a forged letter, and a folder with a genuine one on the same letterhead.
func testLetterhead(t *testing.T, n *newsroom) {
	var none image.Rectangle
	genuine := letter(t, 2, 90, none)
	n.write("forged.jpg", letter(t, 1, 90, none), "in/genuine.jpg", genuine, "in/copy.jpg", letter(t, 1, 60, none),
		"in/stamped.jpg", letter(t, 1, 90, image.Rect(300, 570, 325, 595)))
	n.run(0, "mir assert forged.jpg --type NOT_ISSUED_BY", "also      "+n.domain+" has been verified for less than")
	n.run(0, "mir assert in --type ISSUED_BY", "(held back: 3)")
	n.write("other/chart.jpg", letter(t, 3, 90, image.Rect(280, 540, 335, 595)))
	n.run(0, "mir assert other --type ISSUED_BY --dry-run", "(would sign: 1)", "may be related to a file that you have denied")
	n.run(0, "mir assertion match --detail-code forged.jpg")
	output := n.run(0, "mir assert in --type ISSUED_BY", "(signed: 1, held back: 2)", "FILE --type ISSUED_BY --yes\n")
	if n.claim(genuine) == nil || strings.Count(output, "but differs from it; if it is yours, name it alone") != 1 {
		t.Errorf("want the genuine letter signed, and advice for only the stamped one, but got:\n%s", output)
	}
	n.run(0, "mir assert in --type ISSUED_BY --detail-code", "FILE --type ISSUED_BY --yes --detail-code\n")

	// Once the stamped letter is claimed, readers of its copies are no longer shown the denial.
	n.write("in/stamped-copy.jpg", letter(t, 1, 70, image.Rect(300, 570, 325, 595)))
	n.run(0, "mir assert in/stamped.jpg --type ISSUED_BY --yes --detail-code")
	n.run(0, "mir assert in --type ISSUED_BY", "(signed: 1, already signed: 2, held back: 1)", "in/copy.jpg looks like")
}
