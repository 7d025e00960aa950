package hosted

import (
	"crypto/rand"
	"crypto/sha256"
	"hash/crc32"
	"strings"

	"mirnode/protocol"
)

// An API key is a prefix that names the network, 43 random letters and digits, and 6 more that are
// the checksum of all before them. log2(62^43) is 256 random bits. It has no other characters, so
// that a double click selects all of it. Keys of release e69e753 have no checksum.
const (
	alphabet      = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	secretChars   = 43
	checksumChars = 6  // 62^6 is more than 2^32
	keyIDChars    = 12 // 71 bits: identifies a key among an issuer's 32, and is not secret
	keyIDPrefix   = "key_"
)

// prefixes are those of API keys. The shortest comes last, because the others begin with it.
var prefixes = []struct {
	network protocol.Network
	prefix  string
}{
	{protocol.Staging, "mir_staging_"},
	{protocol.Development, "mir_dev_"},
	{protocol.Production, "mir_"},
}

// newSecret returns a new API key of a network.
func newSecret(network protocol.Network) string {
	for _, p := range prefixes {
		if p.network == network {
			text := p.prefix + randomText(secretChars)
			return text + checksum(text)
		}
	}
	panic("hosted: no such network: " + string(network)) // New has checked it
}

// checksum returns the CRC-32 (IEEE, as in gzip) of a text in base 62 with the digits of alphabet,
// the most significant first.
func checksum(text string) string {
	sum := crc32.ChecksumIEEE([]byte(text))
	digits := make([]byte, checksumChars)
	for i := range digits {
		digits[len(digits)-1-i] = alphabet[sum%uint32(len(alphabet))]
		sum /= uint32(len(alphabet))
	}
	return string(digits)
}

// misspelt reports whether the text has the form of an API key with a checksum, which is wrong.
func misspelt(secret string) bool {
	at := len(secret) - checksumChars
	for _, p := range prefixes {
		if len(secret) == len(p.prefix)+secretChars+checksumChars && strings.HasPrefix(secret, p.prefix) {
			return checksum(secret[:at]) != secret[at:]
		}
	}
	return false
}

// networkOf returns the network that an API key is for. ok is false if the text does not have the
// form of an API key, with or without a checksum.
func networkOf(secret string) (network protocol.Network, ok bool) {
	for _, p := range prefixes {
		rest, found := strings.CutPrefix(secret, p.prefix)
		length := len(rest) == secretChars || len(rest) == secretChars+checksumChars
		if found && length && strings.Trim(rest, alphabet) == "" {
			return p.network, true
		}
	}
	return "", false
}

// hashed returns the hash that is stored of an API key. A plain SHA-256 is enough for 256 random
// bits.
func hashed(secret string) [sha256.Size]byte { return sha256.Sum256([]byte(secret)) }

// randomText returns n characters of the alphabet, all equally likely.
func randomText(n int) string {
	const fair = 256 / len(alphabet) * len(alphabet) // higher bytes would favour the first letters
	text, chance := make([]byte, 0, n), make([]byte, 2*n)
	for len(text) < n {
		_, _ = rand.Read(chance) // never fails: it crashes the program instead
		for _, b := range chance {
			if int(b) < fair && len(text) < n {
				text = append(text, alphabet[int(b)%len(alphabet)])
			}
		}
	}
	return string(text)
}
