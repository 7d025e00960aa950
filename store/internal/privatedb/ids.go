package privatedb

import "mirnode/store/kv"

// IDs are random, so in one large index each new ID would change a page of its own. They are therefore
// spread over segments, which take turns. A request changes only the few pages of the current segment, and a
// look-up tries each segment once. Both numbers are a stored format.
const (
	segments      = 256
	claimsPerTurn = 4096
)

// idKey returns the key of the ID of the claim with this sequence.
func idKey(seq uint64, sigHash [32]byte) []byte {
	return keyIn((seq-firstSeq)/claimsPerTurn%segments, sigHash)
}

func keyIn(segment uint64, sigHash [32]byte) []byte {
	return append([]byte{byte(segment)}, sigHash[:markBytes]...)
}

// olderIDKey returns the key of an ID that was stored before version 11 of log.db.
func olderIDKey(sigHash [32]byte) []byte { return sigHash[:markBytes] }

// StateByID returns the state of the event whose claim has, or had, this sigHash. It reads at most 257 keys,
// for which a database server needs one round trip.
func (db DB) StateByID(sigHash [32]byte) State {
	keys := [][]byte{olderIDKey(sigHash)}
	for segment := range min(db.claims.Sequence()/claimsPerTurn+1, segments) {
		keys = append(keys, keyIn(segment, sigHash))
	}
	kv.Expect(db.ids, keys...)
	for _, key := range keys {
		if event := db.ids.Get(key); len(event) == len(Event{}) {
			return db.State(Event(event))
		}
	}
	return State{}
}

// idKeysOf returns the keys that the IDs of some claims have.
func (db DB) idKeysOf(claims []*Claim) [][]byte {
	keys := make([][]byte, len(claims))
	for i, claim := range claims {
		keys[i] = idKey(claim.Seq, claim.IDHash)
	}
	kv.Expect(db.ids, keys...)
	for i, claim := range claims {
		if db.ids.Get(keys[i]) == nil {
			keys[i] = olderIDKey(claim.IDHash)
		}
	}
	kv.Expect(db.ids, keys...)
	return keys
}
