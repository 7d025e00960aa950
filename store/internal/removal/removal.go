// Package removal seals the removal of private claims into the 32 bytes of a log entry. Without the keys,
// those bytes look like the commitment to a private claim.
//
// # Format
//
//	plain text  the [Action] (1), the first 23 bytes of the name of what it removes
//	tag         the first 8 bytes of HMAC-SHA256(tag key, the log's origin, a zero byte, index (8), plain text)
//	entry       the tag, then the plain text under AES-256-CTR, whose first counter is the tag and 8 zero bytes
//
// The index is big-endian. It makes repeated removals differ, and ties an entry to its position.
package removal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
)

// Action says what a removal does. The values are a stored format.
type Action byte

// The actions.
const (
	EraseEvent Action = 1 // the name is a privatedb.Event
	UndoRun    Action = 2 // the name is the run's ID (16) and its shelf
	EraseUser  Action = 3 // the name is the user's privatedb.Event
)

const (
	// NameBytes is how much of a name a removal keeps.
	NameBytes = 23
	tagBytes  = 8
)

// Removal is the plain text of an entry.
type Removal [1 + NameBytes]byte

// New returns the removal of what has this name.
func New(action Action, name [32]byte) Removal {
	r := Removal{byte(action)}
	copy(r[1:], name[:])
	return r
}

// Action returns what the removal does.
func (r Removal) Action() Action { return Action(r[0]) }

// Name returns the beginning of the name, followed by zeros.
func (r Removal) Name() (name [32]byte) {
	copy(name[:], r[1:])
	return name
}

// Keys seal and open the removals of one store.
type Keys struct {
	tagKey []byte
	block  cipher.Block
}

// NewKeys takes two independent secrets of 32 bytes each.
func NewKeys(tagKey, cipherKey []byte) Keys {
	block, _ := aes.NewCipher(cipherKey) // only another length is an error
	return Keys{tagKey: tagKey, block: block}
}

// Seal returns the bytes of the entry that has a removal at this position of a log.
func (k Keys) Seal(origin string, index uint64, r Removal) (entry [32]byte) {
	tag := k.tag(origin, index, r)
	copy(entry[:], tag)
	k.stream(tag).XORKeyStream(entry[tagBytes:], r[:])
	return entry
}

// Open is the inverse of [Keys.Seal]. It returns false for any other entry.
func (k Keys) Open(origin string, index uint64, entry [32]byte) (r Removal, ok bool) {
	tag := entry[:tagBytes]
	k.stream(tag).XORKeyStream(r[:], entry[tagBytes:])
	return r, hmac.Equal(tag, k.tag(origin, index, r))
}

func (k Keys) tag(origin string, index uint64, r Removal) []byte {
	mac := hmac.New(sha256.New, k.tagKey)
	mac.Write(binary.BigEndian.AppendUint64([]byte(origin+"\x00"), index))
	mac.Write(r[:])
	return mac.Sum(nil)[:tagBytes]
}

func (k Keys) stream(tag []byte) cipher.Stream {
	var counter [aes.BlockSize]byte
	copy(counter[:], tag)
	return cipher.NewCTR(k.block, counter[:])
}
