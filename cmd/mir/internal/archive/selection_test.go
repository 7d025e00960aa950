package archive

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestPatterns(t *testing.T) {
	for _, c := range []struct {
		pattern, path string
		want          bool
	}{
		{"*.jpg", "2024/A.JPG", true}, {"*.jpg", "a.jpg.xmp", false}, {"*.{jpg,png}", "a/b.png", true},
		{"drafts", "2024/drafts/a.jpg", true}, {"drafts", "old-drafts/a.jpg", false}, {"drafts/", "a/drafts/b.jpg", true},
		{"2024/*.jpg", "2024/a.jpg", true}, {"2024/*.jpg", "2024/may/a.jpg", false}, {"2024/*.jpg", "old/2024/a.jpg", false},
		{"2024/**/raw", "2024/raw/a.cr2", true}, {"2024/**/raw", "2024/may/1/raw/a.cr2", true}, {`.\2024\may`, "2024/may/a.jpg", true},
		{"IMG_[0-4]?.jpg", "img_31.jpg", true}, {"IMG_[!0-4]?.jpg", "img_31.jpg", false}, {"a (1).jpg", "a (1).jpg", true},
		{"[old]", "[old]/a.jpg", true}, {"[2024] private/*", "[2024] private/a.jpg", true},
		{"https://n.test/caf%C3%A9/", "/café/1/", true},
		{"caf\u00e9", "cafe\u0301/a.jpg", true}, // as macOS spells it
	} {
		s := Selection{Include: []string{c.pattern}}
		if err := s.compile(); err != nil || s.choosesPath(c.path) != c.want {
			t.Errorf("%q should match %q: %t (%v)", c.pattern, c.path, c.want, err)
		}
	}
}

func TestCreditsComeFromEachKindOfMetadata(t *testing.T) {
	sized := func(extra int, content string) string {
		return string(binary.BigEndian.AppendUint16(nil, uint16(len(content)+extra))) + content
	}
	exif := "Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01" + "\x01\x3b\x00\x02\x00\x00\x00\x06\x00\x00\x00\x1a" + "\x00\x00\x00\x00Ada M\x00"
	// The IPTC data declares no encoding, and has one name in UTF-8 and one in Latin-1.
	iptc := "Photoshop 3.0\x008BIM\x04\x04\x00\x00\x00\x00" +
		sized(0, "\x1c\x02\x50"+sized(0, "Zoë")+"\x1c\x02\x6e"+sized(0, "Bj\xf8rn")+"\x1c\x02\x74"+sized(0, "(c) Wire")+"\x1c\x02\x78"+sized(0, "A caption"))
	xmp := "http://ns.adobe.com/xap/1.0/\x00" + `<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">` +
		`<rdf:Description xmlns:dc="http://purl.org/dc/elements/1.1/"><dc:creator><rdf:Seq><rdf:li>Cem</rdf:li><rdf:li>Zoë</rdf:li></rdf:Seq></dc:creator>` +
		`</rdf:Description></rdf:RDF></x:xmpmeta>`
	path := filepath.Join(t.TempDir(), "a.jpg")
	content := "\xff\xd8\xff\xe1" + sized(2, exif) + "\xff\xed" + sized(2, iptc) + "\xff\xe1" + sized(2, xmp) + "\xff\xda\x00\x02"
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	got, want := readCredits(path, "image/jpeg"), []string{"(c) Wire", "Ada M", "Bjørn", "Cem", "Zoë"}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("the credits are %q, want %q", got, want)
	}
}
