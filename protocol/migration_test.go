package protocol_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

// migrationRecords returns one record of each kind with which an issuer acts without its home, and
// the payloads in them. Parsers verify no signature, so the signatures are zeros.
func migrationRecords(t testing.TB) (records []protocol.Record, payloads [][]byte) {
	t.Helper()
	from, to := protocol.IssuerID("old.test", "1"), protocol.IssuerID("new.test", "1")
	at := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	signer, sig := strings.Repeat("a", 64), make([]byte, protocol.SignatureBytes)
	payloads = [][]byte{
		(&protocol.RevocationPayload{
			Action: protocol.ActionRevoke, AssertionID: protocol.AssertionID([32]byte{1}), IssuerID: to,
			Timestamp: at.Format(time.RFC3339),
		}).Encode(),
		(&protocol.IssuerKeyRevocationPayload{
			IssuerID: from, Fingerprint: strings.Repeat("b", 64), Time: at, CompromisedAt: at.Add(-time.Hour),
		}).Encode(),
		(&protocol.MovePayload{
			IssuerID: from, To: to, Domain: "news.test", LogSize: 7, Time: at,
			Log: protocol.Origin{Domain: "old.test", Network: protocol.Production, Epoch: 2},
		}).Encode(),
	}
	usual, err := protocol.NewRevocation(payloads[0], signer, sig)
	if err != nil {
		t.Fatal(err)
	}
	add := func(record protocol.Record, err error) {
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, record)
	}
	add(protocol.NewDirectRevocation(usual, from))
	add(protocol.NewIssuerKeyRevocation(payloads[1], signer, sig))
	add(protocol.NewMove(payloads[2], signer, sig))
	return records, payloads
}

func TestMigrationPayloadsFitOneKindOnly(t *testing.T) {
	_, payloads := migrationRecords(t)
	signer, sig := strings.Repeat("a", 64), make([]byte, protocol.SignatureBytes)
	for i, payload := range payloads {
		_, asRevocation := protocol.NewRevocation(payload, signer, sig)
		_, asKeyRevocation := protocol.NewIssuerKeyRevocation(payload, signer, sig)
		_, asMove := protocol.NewMove(payload, signer, sig)
		for kind, err := range []error{asRevocation, asKeyRevocation, asMove} {
			if (err == nil) != (kind == i) {
				t.Errorf("%s as the kind %d: %v", payload, kind, err)
			}
		}
	}
}

func TestMigrationRecordsAreStrict(t *testing.T) {
	records, _ := migrationRecords(t)
	keyRevocation, move := records[1], records[2]
	for _, c := range []struct {
		name     string
		record   protocol.Record
		from, to string
	}{
		{"a key dates its own compromise", keyRevocation, strings.Repeat("b", 64), strings.Repeat("a", 64)},
		{"a compromise in the future", keyRevocation, "T02:04", "T04:04"},
		{"another action", keyRevocation, "REVOKE_KEY", "MOVE"},
		{"a move to the same ID", move, protocol.IssuerID("new.test", "1"), protocol.IssuerID("old.test", "1")},
		{"an empty log", move, `\":7`, `\":0`},
		{"a payload with white space", move, `\":7`, `\": 7`},
	} {
		changed := strings.Replace(string(c.record.Raw()), c.from, c.to, 1)
		if _, err := protocol.ParseRecord(c.record.Kind(), []byte(changed)); err == nil {
			t.Errorf("%s: accepted %s", c.name, changed)
		}
	}
}

func TestAMoveCoversTheOldLogUpToItsSize(t *testing.T) {
	records, _ := migrationRecords(t)
	move := records[2].(*protocol.Move)
	for _, c := range []struct {
		origin string
		index  uint64
		want   bool
	}{
		{"old.test/mir/2", 6, true}, {"old.test/mir/2", 7, false}, {"old.test/mir", 900, true},
		{"old.test/mir/3", 0, false}, {"new.test/mir", 0, false},
	} {
		if got := move.Covers(c.origin, c.index); got != c.want {
			t.Errorf("entry %d of %s: got %t", c.index, c.origin, got)
		}
	}
}

func FuzzMigrationRecords(f *testing.F) {
	records, _ := migrationRecords(f)
	for _, record := range records {
		f.Add(record.Raw())
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, seed := range records {
			record, err := protocol.ParseRecord(seed.Kind(), data)
			if err == nil && !bytes.Equal(record.Raw(), bytes.Trim(data, " \t\r\n")) {
				t.Errorf("%s has a second encoding, %s", record.Raw(), data)
			}
		}
	})
}
