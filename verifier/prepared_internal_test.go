package verifier

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"mirnode/protocol"
)

// Tables change no verdict, so only a test inside the package can see which of them are made.
func TestEquallyActiveKeysRarelyDisplaceEachOther(t *testing.T) {
	const places, rounds = 4, 1_000
	prepared := newPreparedKeys(places, promoteAfter)
	keys := publicKeys(4 * places)
	tables := map[*hotKey]bool{}
	withoutTable := 0
	for range rounds {
		for _, key := range keys {
			if table := tableOf(t, prepared, key); table != nil {
				tables[table] = true
			} else {
				withoutTable++
			}
		}
	}
	uses := rounds * len(keys)
	if most := uses / 100; len(tables) > most {
		t.Errorf("%d uses made %d tables, want at most %d", uses, len(tables), most)
	}
	if most := 2 * promoteAfter * len(keys); withoutTable > most {
		t.Errorf("%d of %d uses had no table, want at most %d", withoutTable, uses, most)
	}
}

func TestABusyKeyDisplacesAnIdleOneEveryTime(t *testing.T) {
	prepared := newPreparedKeys(1, promoteAfter)
	keys := publicKeys(2)
	for turn := range 5 {
		busy := keys[turn%2]
		for range displaceAfter {
			tableOf(t, prepared, busy)
		}
		if !prepared.hot.Contains(publicKey(busy)) {
			t.Fatalf("in turn %d, the key has no large table after %d uses, want one", turn, displaceAfter)
		}
	}
}

func publicKeys(count byte) (keys []ed25519.PublicKey) {
	for seed := range count {
		private := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
		keys = append(keys, private.Public().(ed25519.PublicKey))
	}
	return keys
}

// tableOf uses a key once, and returns nil if it has no table.
func tableOf(t *testing.T, prepared *preparedKeys, key ed25519.PublicKey) *hotKey {
	t.Helper()
	found, err := prepared.get(key, protocol.Fingerprint(key))
	if err != nil {
		t.Fatal(err)
	}
	table, _ := found.(*hotKey)
	return table
}
