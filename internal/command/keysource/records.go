package keysource

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"mirnode/protocol"
)

// keyRecord finds the value of a key's TXT record in a line, unless it is in a comment.
var keyRecord = regexp.MustCompile(`^(?:[^;#]*[\s"])?(?P<value>mir-key=[^\s"]*)`)

// parseKeyFile reads a file of keys in JSON, or of TXT records as dig and zone files write them. A
// shop whose node signs its events has only such a record, and no mir.json.
func parseKeyFile(data []byte) (protocol.KeyFile, error) {
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return protocol.ParseKeyFile(data)
	}
	var file protocol.KeyFile
	for i, line := range strings.Split(string(data), "\n") {
		match := keyRecord.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		public, _, err := protocol.ParseKeyRecord(match[keyRecord.SubexpIndex("value")])
		if err != nil {
			return protocol.KeyFile{}, fmt.Errorf("line %d: %w", i+1, err)
		}
		key := protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}
		file.Keys = append(file.Keys, protocol.NamedKey{Key: key})
	}
	if file.Keys == nil {
		return protocol.ParseKeyFile(data) // it explains what a file of keys looks like
	}
	return file, nil
}
