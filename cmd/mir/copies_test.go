//go:build !windows

package main

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/drawing"
	"mirnode/internal/testkit/testtier"
)

// TestForwardedCopies signs pictures with detail codes, and looks up what people make of them.
func TestForwardedCopies(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	for name, run := range map[string]func(*testing.T, *newsroom){
		"crops": testCrops, "quote": testForgedQuote, "post": testTextPost, "series": testDailyCards,
	} {
		t.Run(name, func(t *testing.T) { run(t, newNewsroom(t, c, name+".test")) })
	}
}

const (
	denyInDetail    = "mir assert --detail-code --type NOT_ISSUED_BY "
	publishInDetail = "mir assert --detail-code --type ISSUED_BY "
)

// readerSees looks up a compressed copy, checks the start of the answer, and returns the answer.
func (n *newsroom) readerSees(t *testing.T, name string, picture drawing.Picture, headline string) string {
	t.Helper()
	n.write(name, picture.JPEG(70))
	output := n.run(1, "mir lookup "+name+" --domain "+n.domain) // the exit code counts only exact matches
	answer, _, _ := strings.Cut(strings.Join(strings.Fields(output), " "), "How we know")
	if !strings.Contains(answer, name+" "+headline) {
		t.Errorf("mir lookup %s printed\n%s\nwant the headline %q", name, output, headline)
	}
	return answer
}

func testCrops(t *testing.T, n *newsroom) {
	fake := drawing.Photo(1, 480, 320)
	square := fake.Cropped(80, 0, 320, 320)
	n.write("fakes/fake.jpg", fake.JPEG(90), "ours/square.jpg", square.JPEG(90))
	n.run(0, denyInDetail+"fakes", "(signed: 1)")
	const denied = "one that crops.test says is not theirs"
	n.readerSees(t, "square.jpg", square, "This picture matches only part of a larger "+denied)
	collage := drawing.Photo(2, 800, 400).With(fake.Mirrored(), 300, 40)
	n.readerSees(t, "collage.jpg", collage, "Only part of this picture matches "+denied)
	answer := n.readerSees(t, "meme.jpg", square.WithText(30, 240, 40, "LOOK AT THIS"), "Only a possible match")
	if !strings.Contains(answer, "has a part in common with "+denied) {
		t.Errorf("the answer about a crop with a caption is %q, want it to mention the shared part", answer)
	}
	n.run(0, publishInDetail+"ours", "(signed: 1)") // a shared part holds nothing back
}

func testForgedQuote(t *testing.T, n *newsroom) {
	genuine := drawing.Photo(3, 480, 320)
	forged := drawing.Plain(480, 400, 230).With(genuine, 0, 0).WithText(20, 340, 28, "“We knew it all along”, she said")
	n.write("genuine.jpg", genuine.JPEG(90), "forged.jpg", forged.JPEG(90))
	n.run(0, denyInDetail+"forged.jpg", "keypoints are published")
	answer := n.readerSees(t, "photo.jpg", genuine, "This picture matches only part of a larger one")
	if !strings.Contains(answer, "A genuine photo also matches a fake") {
		t.Errorf("the answer about the genuine photo is %q, want the caveat that it may be genuine", answer)
	}
	n.run(0, publishInDetail+"genuine.jpg")
	answer = n.readerSees(t, "photo.jpg", genuine, "This looks like a picture that quote.test has published")
	if strings.Contains(answer, "not theirs") {
		t.Errorf("the answer about the published photo is %q, want no denial", answer)
	}
	n.readerSees(t, "quote.jpg", forged, "This looks like a picture that quote.test says is not theirs")
}

func testTextPost(t *testing.T, n *newsroom) {
	post := func(claim string) drawing.Picture {
		return drawing.Plain(640, 400, 255).WithText(110, 80, 26, "City Council @council", claim,
			"Please tell your neighbours, and", "keep your windows shut until noon.", "9:41 · 12 March · 4,310 views")
	}
	screenshot := func(p drawing.Picture) drawing.Picture {
		return drawing.Plain(680, 1000, 200).WithText(20, 10, 30, "Family group").With(p, 20, 300)
	}
	fake := post("All schools will close tomorrow.")
	n.write("fake.jpg", fake.JPEG(100))
	n.run(0, "mir assert --type NOT_ISSUED_BY fake.jpg && mir assertion match --detail-code fake.jpg")
	// Compression moves the edge of the white margin, and with it the content code.
	n.readerSees(t, "copy.jpg", fake.Scaled(400, 250), "This looks like a picture that post.test says is not theirs")
	n.readerSees(t, "screenshot.jpg", screenshot(fake), "Only part of this picture matches one that post.test says is")
	n.readerSees(t, "genuine.jpg", screenshot(post("Roadworks begin on Monday.")), "Only a possible match")
}

func testDailyCards(t *testing.T, n *newsroom) {
	template := drawing.Photo(4, 300, 200).With(drawing.Plain(90, 30, 150), 105, 85)
	card := func(day int) drawing.Picture { return template.WithText(110, 86, 22, fmt.Sprint(100000+day*37337)) }
	for day := range 12 {
		n.write(fmt.Sprintf("%d/%d.jpg", day/11, day), card(day).JPEG(90))
	}
	n.run(0, publishInDetail+"0 && "+publishInDetail+"1")
	n.readerSees(t, "last.jpg", card(11), "This looks like a picture that series.test has published")
	n.readerSees(t, "forged.jpg", card(20), "This picture differs from a similar one that series.test has published")
	if got := n.run(1, "mir lookup forged.jpg --json --domain series.test"); strings.Count(got, `"regions"`) < 12 {
		t.Errorf("a forged card was compared with fewer than all 12 cards:\n%s", got)
	}
}
