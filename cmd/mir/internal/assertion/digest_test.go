package assertion

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/encodingtest"
)

const someHash = "87428fc522803d31065e7bce3cf03fe475096631e5e07bbd7a0fde60c4cf25c7"

func TestDigestIsFoundInWhatToolsPrint(t *testing.T) {
	big := strings.ToUpper(someHash)
	const otherHash = "0263829989b6fd954f72baaf2fc64bc2e2f01d692d4de72986ea808f6e99813f"
	const inBase64 = "h0KPxSKAPTEGXnvOPPA/5HUJZjHl4Hu9eg/eYMTPJcc="
	pairs := strings.TrimSpace(regexp.MustCompile("..").ReplaceAllString(someHash, "$0 "))
	eights := strings.TrimSpace(regexp.MustCompile("........").ReplaceAllString(big, "$0 "))
	heading := "\r\nAlgorithm       Hash                                   Path\r\n---------       ----                                   ----\r\n"
	sha1, sha512 := someHash[:40], someHash+otherHash
	texts := map[string][]string{
		someHash: {
			someHash, someHash + "\r\n", "  " + big + "\n\n", "sha256:" + someHash, "SHA256:" + big, "alpine@sha256:" + someHash,
			someHash + "  a.txt\n", "\\" + someHash + " *a\\nb\n", big + " a.txt", someHash + ";a.txt", someHash + "\ta.txt", "a.txt: " + someHash,
			"SHA256(a.txt)= " + someHash, "SHA256 (a.txt) = " + someHash + "\n", "SHA2-256(a (1).txt)= " + someHash, "(stdin)= " + someHash,
			someHash + "  sha512.txt", "sha1.txt: " + someHash, someHash + "  " + sha1 + ".jpg",
			heading + "SHA256          " + big + "       C:\\Users\\a b\\a.txt\r\n\r\n\r\n",
			heading + "SHA256          " + big + "       C:\\" + strings.Repeat("a folder\\", 25) + "a.txt\r\n",
			"\r\nAlgorithm : SHA256\r\nHash      : " + big + "\r\nPath      : C:\\a.txt\r\n\r\n",
			"\"Algorithm\",\"Hash\",\"Path\"\r\n\"SHA256\",\"" + big + "\",\"C:\\a.txt\"\r\n",
			"{\r\n    \"Algorithm\":  \"SHA256\",\r\n    \"Hash\":  \"" + big + "\",\r\n    \"Path\":  \"C:\\\\a.txt\"\r\n}\r\n",
			"SHA256-Hash von a.txt:\r\n" + someHash + "\r\nCertUtil: -hashfile-Befehl wurde erfolgreich ausgeführt.\r\n",
			"SHA256 hash of file a.txt:\r\n" + pairs + "\r\nCertUtil: -hashfile command completed successfully.\r\n",
			strings.ToUpper(strings.ReplaceAll(pairs, " ", "-")) + "\r\n",
			"a.txt: " + eights[:62] + "\n       " + eights[63:] + "\n",
			"-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n" + someHash + "  a.txt\n-----BEGIN PGP SIGNATURE-----\n\n" +
				strings.Repeat(strings.Repeat("iQIz", 16)+"\n", 13) + "-----END PGP SIGNATURE-----\n",
			"sha256-" + inBase64, "sha512-" + strings.Repeat("A", 86) + "== sha256-" + inBase64, "sha-256=:" + inBase64 + ":",
			"sha256-" + someHash, "https://node.test/assertions?hash=" + someHash,
			"SHA1 (a.txt) = " + sha1 + "\nSHA256 (a.txt) = " + someHash + "\nSHA512 (a.txt) = " + sha512 + "\n",
			"The hash is " + someHash + ".",
			// files that are named by a hash
			someHash + "  " + otherHash + ".mp4", "SHA256 (" + otherHash + ".mp4) = " + someHash,
			// wrapped by e-mail
			"SHA-256: " + someHash[:32] + "\r\n" + someHash[32:] + "\r\n", someHash[:50] + "\n" + someHash[50:], "> " + someHash[:60] + "\n> " + someHash[60:] + "\n",
			"https://eu.links.test/?url=https%3A%2F%2Fnode.test%2Fassertions%3Fhash%3D" + someHash + "&data=05", "hash=3D" + someHash,
		},
		"join its lines: mir lookup " + someHash: {someHash[:32] + "\n" + someHash[32:] + "\n"},
		"a list": {
			someHash + "\n" + otherHash, someHash + "  a\n" + otherHash + "  b\n", strings.Repeat(someHash+"  a.jpg\n"+otherHash+"  b.jpg\n", 100),
			heading + "SHA256          87428FC522803D31065E7BCE3CF03FE475096631E5E0...       C:\\a.txt", "SHA256   87428FC522…   C:\\...",
		},
		"by their SHA-256": {
			sha1 + "  a.txt", sha512 + "  a.txt", "sha512-" + strings.Repeat("A", 86) + "==", someHash[:32], "SHA3-256(a.txt)= " + someHash,
			"SHA1 " + someHash, "BLAKE2s-256 (a.txt) = " + someHash,
			sha1 + "  " + someHash + ".mp4", sha512 + " *" + someHash, someHash[:32] + "  dir/" + someHash + "\n",
			"SHA1(" + someHash + ".mp4)= " + sha1, "MD5 (" + someHash + ") = " + someHash[:32],
			heading + "MD5             " + big[:32] + "       C:\\" + someHash + ".mp4\r\n",
			"\r\nAlgorithm : MD5\r\nHash      : " + big[:32] + "\r\nPath      : C:\\" + someHash + ".mp4\r\n\r\n",
			"{\r\n    \"Algorithm\":  \"SHA512\",\r\n    \"Hash\":  \"" + sha512 + "\",\r\n    \"Path\":  \"C:\\\\" + someHash + ".mp4\"\r\n}\r\n",
		},
		"not a complete SHA-256": {
			someHash[1:], someHash + "0", "x" + someHash, "assertion_" + someHash, inBase64 + "\n",
		},
		"": {
			"", "\n", "hello", "\x00\x01" + someHash, "deadbeef", strings.Repeat("A press release of many words. ", 20) + someHash,
			"{\"data\":\"" + strings.Repeat("x", 500) + "\",\"sha256\":\"" + someHash + "\"}", someHash + "  a.jpg\n" + strings.Repeat("word ", 2000),
			"id,hash\n" + strings.Repeat(strings.Repeat("some words of a row ", 10)+someHash+"\n", 100),
		},
	}
	for name, encode := range encodingtest.Encodings() {
		for want, list := range texts {
			for _, text := range list {
				switch hash, err := findDigest(encode(text)); {
				case want == someHash || want == "":
					if hash != want || err != nil {
						t.Errorf("%s: %.200q: %q, %v", name, text, hash, err)
					}
				case hash != "" || err == nil || !strings.Contains(err.Error()+cli.FaultOf(err).Hint, want):
					t.Errorf("%s: %.200q: %q, %v, want an error with %q", name, text, hash, err, want)
				}
			}
		}
	}
}

func TestNothingButAHashIsTakenAsOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.SliceOfN(rapid.Byte(), 0, 300).Draw(t, "text")
		if hash, _ := findDigest(text); hash != "" && !hashPattern.MatchString(hash) {
			t.Fatalf("%q is said to be %q", text, hash)
		}
	})
}
