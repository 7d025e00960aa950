package checklist

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// TokenRecord returns the missing record with a domain's verification token.
func TokenRecord(domain, token string) Record {
	record := client.TXTRecord{Name: protocol.VerifyLabel + domain, Value: token}
	return Record{TXTRecord: record, Purpose: Verifies, Status: Missing}
}

// KeyRecord returns the record with which a domain publishes a key.
func KeyRecord(domain string, key *client.TeamKey, status string) Record {
	record := client.TXTRecord{Name: "_mir-key." + domain, Value: "mir-key=" + key.Public}
	return Record{TXTRecord: record, Purpose: Anchors, Status: status, Key: key}
}

// EarlierKeys returns those of an issuer's keys that a domain has ever published, and that have been neither
// revoked nor reported.
func EarlierKeys(issuer *issuers.State, domain string, keys []client.TeamKey) []client.TeamKey {
	keyring := issuer.Keyring(domain)
	return slices.DeleteFunc(slices.Clone(keys), func(key client.TeamKey) bool {
		anchor, _ := keyring.Anchor(position.Signature{Key: key.Fingerprint})
		barred := keyring.Barred(position.Signature{Key: key.Fingerprint, Logged: anchors.FromNowOn})
		return key.State != client.TeamKeyActive || anchor != client.AnchorDomain || barred
	})
}
