package protocol

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// MinSubjectSecret is the least number of bytes in a subject secret, which makes 128 bits if each is random.
const MinSubjectSecret = 16

// ParseSubjectSecret returns the secret for [SubjectHMAC] that a file or an environment variable holds. Line breaks
// at the end are not part of it, so the subjects are those of `mir subject`, the node and the JavaScript package.
// The result shares the memory of data.
//
// It refuses a secret of fewer than [MinSubjectSecret] bytes, such as that of an unset variable, because anybody
// could compute its subjects. It also refuses a byte order mark, which some editors add.
func ParseSubjectSecret(data []byte) ([]byte, error) {
	for _, mark := range []string{"\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"} {
		if bytes.HasPrefix(data, []byte(mark)) {
			return nil, errors.New("the subject secret begins with a byte order mark, which would change every subject")
		}
	}
	secret := bytes.TrimRight(data, "\r\n")
	if len(secret) < MinSubjectSecret {
		return nil, fmt.Errorf("the subject secret has %d bytes, and needs at least %d", len(secret), MinSubjectSecret)
	}
	return secret, nil
}

// Subject derives a subject by the protocol's basic derivation: the lower-case hex SHA-256 of
// "{domain}:{externalID}", with the domain in lower case. Anybody who can guess the external ID can
// compute the subject. IDs with less than 128 bits of entropy, and e-mail addresses and the like
// always, therefore require [SubjectHMAC].
func Subject(domain, externalID string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(domain) + ":" + externalID))
	return hex.EncodeToString(sum[:])
}

// SubjectHMAC derives a subject by the recommended derivation: the lower-case hex HMAC-SHA256 of
// "{domain}:{externalID}" under the domain's secret, with the domain in lower case. The secret must
// stay the same for as long as subjects have to match. Every byte of it counts, so read it with
// [ParseSubjectSecret].
func SubjectHMAC(secret []byte, domain, externalID string) string {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(strings.ToLower(domain) + ":" + externalID))
	return hex.EncodeToString(mac.Sum(nil))
}
