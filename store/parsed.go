package store

import (
	"bytes"
	"crypto/sha256"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/internal/base/recent"
	"mirnode/protocol"
)

// Every question about one of a domain's keys reads the same observations and confirmations, and parsing
// them is most of its cost.

// maxParsed bounds the parsed records. An observation takes about 2 KB, and a confirmation up to 16 KB.
const maxParsed = 2_048

// parsedRecords has recently parsed records, by the hash of their bytes. They must not be changed.
type parsedRecords = recent.Cache[[sha256.Size]byte, protocol.Record]

func newParsedRecords() parsedRecords {
	cache, _ := lru.New[[sha256.Size]byte, protocol.Record](maxParsed) // it fails only for a size below 1
	return cache
}

// parseOnce returns the result of parse, from the cache if possible. It does not keep raw.
func parseOnce[R protocol.Record](cache parsedRecords, raw []byte, parse func([]byte) (R, error)) (R, error) {
	hash := sha256.Sum256(raw)
	cached, _ := cache.Get(hash)
	if record, found := cached.(R); found {
		return record, nil
	}
	record, err := parse(bytes.Clone(raw))
	if err == nil {
		cache.Add(hash, record)
	}
	return record, err
}
