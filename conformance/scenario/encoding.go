package scenario

import (
	"crypto/elliptic"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"mirnode/conformance/vectors"
)

// lineWidth is where base64 programs break lines, in characters (RFC 2045 and openssl base64).
const lineWidth = 64

// encodeSignature encodes a signature by applying a list of words in order. These words change the
// signature's bytes:
//
//	high-s, low-s  use the high or the low value of s (ES256)
//	plus-order     add the group's order to S (Ed25519)
//	flip           flip the last bit
//	zero           replace the signature with zeros
//	cut            remove the last byte
//	long           add one byte
//	der            encode the signature in DER
//
// At most one further word chooses how the bytes are written as text: base64 (the default),
// base64url, base64-unpadded, base64url-unpadded, lines, hex, or trailing-bits, which leaves the
// unused bits non-zero.
func encodeSignature(signature []byte, words []string) (string, error) {
	signature = slices.Clone(signature)
	texts := map[string]func([]byte) string{
		"base64": base64.StdEncoding.EncodeToString, "base64-unpadded": base64.RawStdEncoding.EncodeToString,
		"base64url": base64.URLEncoding.EncodeToString, "base64url-unpadded": base64.RawURLEncoding.EncodeToString,
		"hex": hex.EncodeToString, "lines": brokenLines, "trailing-bits": trailingBits,
	}
	text := texts["base64"]
	for _, word := range words {
		if texts[word] != nil {
			text = texts[word]
			continue
		}
		var err error
		if signature, err = reshape(signature, word); err != nil {
			return "", err
		}
	}
	return text(signature), nil
}

// reshape changes a signature's bytes for one word.
func reshape(signature []byte, word string) ([]byte, error) {
	if len(signature) == 0 {
		return nil, fmt.Errorf("there is no signature to make %q", word)
	}
	half := len(signature) / 2
	switch word {
	case "flip":
		signature[len(signature)-1] ^= 1
	case "zero":
		clear(signature)
	case "cut":
		signature = signature[:len(signature)-1]
	case "long":
		signature = append(signature, 0)
	case "high-s", "low-s":
		order := elliptic.P256().Params().N
		s := new(big.Int).SetBytes(signature[half:])
		mirrored := new(big.Int).Sub(order, s)
		if (word == "high-s") == (mirrored.Cmp(s) > 0) {
			s = mirrored
		}
		return joinECDSA(new(big.Int).SetBytes(signature[:half]), s, half), nil
	case "plus-order":
		if len(signature) != 64 {
			return nil, fmt.Errorf("plus-order is for Ed25519 signatures of 64 bytes, but this one has %d",
				len(signature))
		}
		return vectors.AddOrder(signature, 1), nil
	case "der":
		r, s := new(big.Int).SetBytes(signature[:half]), new(big.Int).SetBytes(signature[half:])
		return asn1.Marshal(struct{ R, S *big.Int }{r, s})
	default:
		return nil, fmt.Errorf("unknown way to encode a signature: %q", word)
	}
	return signature, nil
}

// brokenLines is base64 with line breaks, as in e-mail.
func brokenLines(raw []byte) string {
	var lines []string
	for line := range slices.Chunk([]byte(base64.StdEncoding.EncodeToString(raw)), lineWidth) {
		lines = append(lines, string(line))
	}
	return strings.Join(lines, "\n") + "\n"
}

// trailingBits is unpadded base64url whose last character has unused bits set: a second encoding of
// the same bytes.
func trailingBits(raw []byte) string {
	text := base64.RawURLEncoding.EncodeToString(raw)
	if len(raw)%3 == 0 || text == "" {
		return text + "A" // no unused bits: one more character
	}
	last := len(text) - 1
	return text[:last] + vectors.SpareBits(text[last])
}
