package peers_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"slices"
	"testing"
	"time"

	reference "mirnode/conformance/reference/peers"
	"mirnode/internal/format/loglist"
	"mirnode/protocol"
)

func TestVectorsOfDescriptorsAndLogLists(t *testing.T) {
	var vectors struct {
		Origin, Key           string
		Now                   time.Time
		Descriptors, LogLists []struct {
			Name, Document, Note string
			Valid                bool
			Logs                 []string
		}
	}
	if err := json.Unmarshal(reference.Vectors, &vectors); err != nil || len(vectors.Descriptors)*len(vectors.LogLists) == 0 {
		t.Fatalf("the vectors cannot be read: %v", err)
	}
	key, _ := base64.RawURLEncoding.DecodeString(vectors.Key)
	origin, _ := protocol.ParseOrigin(vectors.Origin)
	for _, v := range vectors.Descriptors {
		d, err := protocol.ParseDescriptor([]byte(v.Document))
		if valid := err == nil && ed25519.Verify(key, d.Canonical(), d.Signature()) && d.Valid(vectors.Now); valid != v.Valid {
			t.Errorf("the descriptor %q: valid is %v (%v)", v.Name, valid, err)
		}
	}
	for _, v := range vectors.LogLists {
		logs, err := loglist.Open([]byte(v.Note), origin, key)
		var origins []string
		for _, l := range logs {
			origins = append(origins, l.Origin.String())
		}
		if (err == nil) != v.Valid || !slices.Equal(origins, v.Logs) {
			t.Errorf("the log list %q: got %q, %v", v.Name, origins, err)
		}
	}
}
