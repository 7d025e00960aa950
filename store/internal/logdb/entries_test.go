package logdb_test

import (
	"encoding/hex"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
)

func TestEntriesKeepTheirFormat(t *testing.T) {
	record := strings.Repeat("00", 31) + "07"
	for kind, want := range map[protocol.Kind]string{
		protocol.KindClaim: "0000000000000102" + "01" + record,
		"new":              "0000000000000102" + "00" + record + "6e6577",
	} {
		entry := protocol.Entry{IngestedAt: time.UnixMilli(0x102).UTC(), Kind: kind, Record: [32]byte{31: 7}}
		value := logdb.EncodeEntry(entry)
		if got := hex.EncodeToString(value); got != want {
			t.Errorf("%s: stored %s, want %s", kind, got, want)
		}
		if got, ok := logdb.DecodeEntry(value); !ok || got != entry {
			t.Errorf("%s: read %+v", kind, got)
		}
		if _, ok := logdb.DecodeEntry(value[:logdb.EntryBytes-1]); ok {
			t.Errorf("%s: a value that is cut off is accepted", kind)
		}
	}
}
