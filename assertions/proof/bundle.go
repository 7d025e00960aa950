package proof

import (
	"encoding/json"
	"fmt"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

// bundle is a parsed answer. Its other members are compared with what the proof proves.
type bundle struct {
	shown                           strictjson.Value // the member assertion
	migration                       strictjson.Value // the proof's member of that name, if it has one
	record, receipt                 string
	issuer, issuerReceipt           string
	revocation, successor, metadata *loggedRecord
	reported                        *loggedRecord // a revocation that does not count
}

// loggedRecord is a record with its receipt.
type loggedRecord struct{ record, receipt string }

// maxBundleValues is above the number of JSON values in any answer.
const maxBundleValues = 512

func parse(data []byte) (*bundle, error) {
	if len(data) > MaxBundleBytes {
		return nil, malformed("it has %d bytes, and at most %d are read", len(data), MaxBundleBytes)
	}
	root, err := strictjson.Parse(data, strictjson.Limits{Depth: 8, Values: maxBundleValues})
	if err != nil {
		return nil, malformed("%v", err)
	}
	proof, _ := root.Lookup("proof")
	b := new(bundle)
	b.migration, _ = proof.Lookup("migration")
	if b.shown, _ = root.Lookup("assertion"); b.shown.Kind() != strictjson.Object || proof.Kind() != strictjson.Object {
		return nil, malformed("the members assertion and proof are missing, or are not objects")
	}
	if _, incomplete := proof.Lookup("withheld"); incomplete {
		return nil, &protocol.Error{Code: protocol.InvalidSchema,
			Message: "the proof is incomplete, because the node withholds one of its records",
			Hint:    "This says nothing about the assertion. Get the proof from another node."}
	}
	for _, m := range []struct {
		name string
		text *string
	}{{"record", &b.record}, {"receipt", &b.receipt}, {"issuer", &b.issuer}, {"issuerReceipt", &b.issuerReceipt}} {
		if *m.text, err = textOf(proof, m.name); err != nil {
			return nil, err
		}
	}
	for _, m := range []struct {
		name string
		into **loggedRecord
	}{
		{"revocation", &b.revocation}, {"reportedRevocation", &b.reported}, {"successor", &b.successor},
		{"metadata", &b.metadata},
	} {
		v, ok := proof.Lookup(m.name)
		if !ok || v.Kind() == strictjson.Null {
			continue
		}
		f := new(loggedRecord)
		if f.record, err = textOf(v, "record"); err != nil {
			return nil, err
		}
		if f.receipt, err = textOf(v, "receipt"); err != nil {
			return nil, err
		}
		*m.into = f
	}
	return b, nil
}

// assertion returns what the answer shows, as a client reads it.
func (b *bundle) assertion() (*client.Assertion, error) {
	shown := new(client.Assertion)
	if err := json.Unmarshal([]byte(b.shown.Literal()), shown); err != nil {
		return nil, malformed("its assertion: %v", err)
	}
	return shown, nil
}

// textOf returns a member that must be a string. A node writes null for a receipt that it cannot
// give yet.
func textOf(of strictjson.Value, name string) (string, error) {
	v, ok := of.Lookup(name)
	switch {
	case ok && v.Kind() == strictjson.Null:
		return "", malformed("the proof's %s is null: the node does not have the home's whole log yet; ask again, or "+
			"ask the issuer's home", name)
	case v.Kind() != strictjson.String || v.Bad():
		return "", malformed("the proof has no text %s", name)
	}
	return v.Text(), nil
}

func malformed(format string, args ...any) error {
	return &protocol.Error{Code: protocol.InvalidSchema,
		Message: fmt.Sprintf("this is not an answer about an assertion: "+format, args...),
		Hint:    "Save the whole answer of GET /assertions/{id}, as `mir assertion get --json` prints it."}
}
