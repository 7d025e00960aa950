package gossip

import (
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/hashicorp/memberlist"
)

// maxKeys bounds the memberlist keys. More than two are needed only while keys are changed.
const maxKeys = 16

// ParseKeys parses a file of memberlist keys: one key a line, 16, 24 or 32 bytes in base64. It
// ignores empty lines and lines that start with #. The first key encrypts and all decrypt, so that
// keys can be changed one node at a time. The error names a line, but not its content.
func ParseKeys(file []byte) ([][]byte, error) {
	var keys [][]byte
	number := 0
	for line := range strings.Lines(strings.TrimPrefix(string(file), "\ufeff")) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || memberlist.ValidateKey(key) != nil {
			return nil, fmt.Errorf("line %d is not a key: write 32 random bytes in base64, such as the output of "+
				"`openssl rand -base64 32`", number)
		}
		if keys = append(keys, key); len(keys) > maxKeys {
			return nil, fmt.Errorf("more than %d keys", maxKeys)
		}
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("the file contains no key: write one key per line, as 32 random bytes in base64")
	}
	return keys, nil
}
