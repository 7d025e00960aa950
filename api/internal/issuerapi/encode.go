package issuerapi

import (
	"encoding/base64"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// DescribeKeys describes the keys of an issuer's record.
func DescribeKeys(keys []protocol.IssuerKey) []client.IssuerKey {
	list := make([]client.IssuerKey, len(keys))
	for i := range keys {
		list[i] = describeKey(&keys[i])
	}
	return list
}

// describeKey describes a key of an issuer's record.
func describeKey(k *protocol.IssuerKey) client.IssuerKey {
	return client.IssuerKey{
		Algorithm: k.Algorithm, Created: k.Created, Fingerprint: k.Fingerprint,
		Public: base64.RawURLEncoding.EncodeToString(k.Public), RevokedAt: k.RevokedAt, CompromisedAt: k.CompromisedAt,
	}
}

// keyAnswer has a key that was added or revoked.
func keyAnswer(key protocol.IssuerKey, err error) (any, error) {
	return client.KeyAnswer{Key: describeKey(&key)}, err
}

// FreshKeyAnswer has a new API key with its description. No other answer has the key itself.
func FreshKeyAnswer(secret string, key hosted.APIKey, err error) (any, error) {
	return client.FreshAPIKey{Secret: secret, Key: describeAPIKey(&key)}, err
}

func describeAPIKey(k *hosted.APIKey) client.APIKey {
	return client.APIKey{
		ID: k.ID, Label: k.Label, Scopes: wire.Texts(k.Scopes), CreatedAt: k.Created, ExpiresAt: k.Expires,
		LastUsedAt: k.LastUsed, ReplacedBy: k.ReplacedBy, CreatedBy: k.CreatedBy, IssuerOnly: k.IssuerOnly,
	}
}
