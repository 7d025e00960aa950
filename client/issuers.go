package client

import (
	"context"
	"iter"
	"net/http"
	"time"

	"mirnode/protocol"
)

// Issuer is an organisation that makes assertions, as the answering node sees it.
type Issuer struct {
	ID           string                `json:"id"`
	Name         string                `json:"name"` // "" where the node does not know the issuer
	Status       protocol.IssuerStatus `json:"status"`
	Verified     bool                  `json:"verified"` // Status is VERIFIED
	Home         string                `json:"home"`     // the domain of its home node
	Verification *Verification         `json:"verification"`
	Detail       string                `json:"detail,omitzero"` // of the verification, in words

	// DomainUnchecked means that the issuer's home lists a domain which the answering node has not been
	// able to check, for example because its resolver fails. Verification is then nil.
	DomainUnchecked bool `json:"domainUnchecked,omitzero"`
	// HasAnchoredKey means that the issuer's domain vouches, or has vouched, for at least one of its keys.
	HasAnchoredKey bool       `json:"hasAnchoredKey,omitzero"`
	Namesakes      *Namesakes `json:"namesakes,omitzero"` // nil if there are none
	// AnchorsUnchecked means that the answering node has had no room to remember which keys the issuer's domain
	// publishes. The anchor "home" then says nothing about that domain.
	AnchorsUnchecked bool `json:"anchorsUnchecked,omitzero"`

	// FormerNames has the latest three earlier names, newest first. MoreNames means that there are, or
	// may be, older ones: see [IssuerRecord].
	FormerNames *FormerNames `json:"formerNames,omitempty"`
	MoreNames   bool         `json:"moreNames,omitzero"`
	// NamedSince is when the issuer took its present name, or when this node learned of that. It is zero
	// if the issuer has never had a name that looks different.
	NamedSince time.Time `json:"namedSince,omitzero"`

	// MovedTo is the present ID of an issuer that has left this one. Name, Status and Verification are
	// then those of the present ID, unless AfterMove is set. See [Issuer.Party].
	MovedTo   *Move `json:"movedTo,omitzero"`
	MovedFrom *Move `json:"movedFrom,omitzero"` // the ID that the issuer had before this one
	// AfterMove means that the old home logged the assertion after the issuer had left. It does not
	// speak for the issuer.
	AfterMove bool `json:"afterMove,omitzero"`

	Withheld *Withheld `json:"withheld,omitzero"` // set if the node withholds the name, which is then ""
}

// Verification is how an issuer was verified.
type Verification struct {
	By        string    `json:"by"`                 // "domain" or "activity"
	Domain    string    `json:"domain,omitzero"`    // the issuer's; the answering node saw its DNS record itself
	VouchedBy string    `json:"vouchedBy,omitzero"` // the home node, for "activity"
	Since     time.Time `json:"since"`
	// FirstSight means that Since is only when the answering node first saw the domain's record. The
	// domain may have been verified earlier.
	FirstSight bool `json:"firstSight,omitzero"`
	// InheritedSince is since when an earlier domain had been verified, if the issuer has signed its
	// change from that domain to this one. It then counts as the age instead of Since.
	InheritedSince time.Time `json:"inheritedSince,omitzero"`
	// Recent means that the node knows that Domain has been verified for less than 30 days. A first
	// sight alone does not show that.
	Recent bool `json:"recent,omitzero"`
	// ByNamedNodes means that a mirror's resolver hides Domain, so the mirror relies on its named nodes.
	ByNamedNodes bool `json:"byNamedNodes,omitzero"`
}

// IssuerRecord is an issuer with its keys and the record that its home signed.
type IssuerRecord struct {
	Issuer       Issuer      `json:"issuer" answer:"required"`
	DomainSeenAt time.Time   `json:"domainSeenAt"` // when this node last saw the issuer's domain vouch for it
	Keys         []IssuerKey `json:"keys"`
	Sequence     uint64      `json:"sequence"` // the record's number
	IssuedAt     time.Time   `json:"issuedAt"`
	Record       string      `json:"record"`  // as signed: protocol.ParseIssuer; "" if it is withheld
	Origin       string      `json:"origin"`  // the home's log; "" while this node has not got the whole of it
	Index        uint64      `json:"index"`   // the record's position there
	Receipt      string      `json:"receipt"` // proves that

	FormerNames []FormerName `json:"formerNames,omitempty"` // all that the node knows, newest first
}

// IssuerKey is a signing key of an issuer.
type IssuerKey struct {
	Algorithm     protocol.Algorithm `json:"algorithm"`
	Created       time.Time          `json:"created"`
	Fingerprint   string             `json:"fingerprint"`
	Public        string             `json:"pub"` // raw, in base64url
	RevokedAt     time.Time          `json:"revokedAt,omitzero"`
	CompromisedAt time.Time          `json:"compromisedAt,omitzero"`
	Anchor        string             `json:"anchor,omitzero"`     // who vouches for the key: see [Assertion]
	EndorsedBy    string             `json:"endorsedBy,omitzero"` // the fingerprint of the key that endorsed it
}

// Issuer returns an issuer by its ID ("issuer_" and 32 hex digits).
func (c *Client) Issuer(ctx context.Context, id string) (*IssuerRecord, error) {
	return get[IssuerRecord](ctx, c, path("issuers", id), nil)
}

// AssertionPage is one page of an issuer's assertions, newest first.
type AssertionPage struct {
	IssuerID   string      `json:"issuerId"`
	Assertions []Assertion `json:"assertions" answer:"required"`
	NextCursor string      `json:"nextCursor"` // "": there are no more
	// Blocked has the blocks because of which this node lacks records that might belong here.
	Blocked []Block `json:"blocked,omitempty"`
}

// IssuerAssertions returns a page of an issuer's assertions, revoked ones included: at most limit
// (up to 200; 0: the node's default), from the cursor of the page before on, or from the newest for
// "".
func (c *Client) IssuerAssertions(
	ctx context.Context, issuer string, limit int, cursor string,
) (*AssertionPage, error) {
	return get[AssertionPage](ctx, c, path("issuers", issuer, "assertions"), query("limit", number(limit), "cursor",
		cursor))
}

// AllIssuerAssertions yields all assertions of an issuer, newest first. An error ends the sequence.
func (c *Client) AllIssuerAssertions(ctx context.Context, issuer string) iter.Seq2[*Assertion, error] {
	return all(func(cursor string) ([]Assertion, string, error) {
		page, err := c.IssuerAssertions(ctx, issuer, 0, cursor)
		if err != nil {
			return nil, "", err
		}
		return page.Assertions, page.NextCursor, nil
	})
}

// Challenge is a text to sign with a new key, to show that one holds it.
type Challenge struct {
	Challenge string    `json:"challenge"`
	Text      string    `json:"text" answer:"required"` // what is to be signed
	ExpiresAt time.Time `json:"expiresAt"`
}

// NewKey is a signing key to register. Its Signature is one of the Challenge's Text.
type NewKey struct {
	Algorithm protocol.Algorithm `json:"algorithm,omitzero"` // "": the key decides
	PublicKey string             `json:"publicKey"`          // PEM, or base64 of the DER or raw form
	Challenge string             `json:"challenge"`
	Signature []byte             `json:"signature"`
}

// KeyChallenge begins the registration of a signing key. This and what follows is for the issuer
// itself, at its home node, with an API key that has the scope "manage".
func (c *Client) KeyChallenge(ctx context.Context, issuer string) (*Challenge, error) {
	return post[Challenge](ctx, c, path("issuers", issuer, "keys", "challenge"), nil)
}

// KeyAnswer is the answer about one signing key.
type KeyAnswer struct {
	Key IssuerKey `json:"key" answer:"required"`
	// Warning says that a revocation has not recorded the given date, and what to do about that.
	Warning string `json:"warning,omitzero"`
}

// AddKey registers a signing key.
func (c *Client) AddKey(ctx context.Context, issuer string, key NewKey) (*IssuerKey, error) {
	answer, err := post[KeyAnswer](ctx, c, path("issuers", issuer, "keys"), key)
	if err != nil {
		return nil, err
	}
	return &answer.Key, nil
}

// RevokeKey revokes a signing key. compromised is since when others may have had it; zero: nobody
// has.
func (c *Client) RevokeKey(
	ctx context.Context, issuer, fingerprint string, compromised time.Time,
) (*IssuerKey, error) {
	answer, err := post[KeyAnswer](ctx, c, path("issuers", issuer, "keys", fingerprint, "revoke"), struct {
		CompromisedAt time.Time `json:"compromisedAt,omitzero"`
	}{compromised})
	if err != nil {
		return nil, err
	}
	return &answer.Key, nil
}

// DomainTask is the DNS record that verifies a domain.
type DomainTask struct {
	Domain    string    `json:"domain"`
	Name      string    `json:"name"`                    // of the TXT record
	Value     string    `json:"value" answer:"required"` // of the TXT record
	Record    string    `json:"record"`
	ExpiresAt time.Time `json:"expiresAt"`
}

// DomainCheck is what a node found in a domain's DNS.
type DomainCheck struct {
	Verified  bool      `json:"verified" answer:"required"`
	Answered  bool      `json:"answered"` // false: the domain did not answer, so nothing is known
	Domain    string    `json:"domain"`
	Name      string    `json:"name"`
	Value     string    `json:"value"` // that the record must have
	CheckedAt time.Time `json:"checkedAt"`
	Detail    string    `json:"detail"`
	Hint      string    `json:"hint"`
	Found     []string  `json:"found"` // the values that are there
}

// StartDomain returns the DNS record with which the issuer verifies that a domain is its own.
func (c *Client) StartDomain(ctx context.Context, issuer, domain string) (*DomainTask, error) {
	return post[DomainTask](ctx, c, path("issuers", issuer, "domain"), map[string]string{"domain": domain})
}

// CheckDomain has the node look for that record. That it is not there is a result, not an error.
func (c *Client) CheckDomain(ctx context.Context, issuer string) (*DomainCheck, error) {
	return post[DomainCheck](ctx, c, path("issuers", issuer, "domain", "check"), nil)
}

// APIKey describes an API key. Only a [FreshAPIKey] has the key itself.
type APIKey struct {
	ID         string    `json:"id"`
	Label      string    `json:"label"`
	Scopes     []string  `json:"scopes"` // such as "send"; docs/spec/http.md lists them
	CreatedAt  time.Time `json:"createdAt"`
	ExpiresAt  time.Time `json:"expiresAt,omitzero"`
	LastUsedAt time.Time `json:"lastUsedAt,omitzero"`
	ReplacedBy string    `json:"replacedBy,omitzero"` // the ID of the key that replaced this one
	// CreatedBy is the ID of the account that created the key, directly or with another key. It is
	// empty if that account is not known.
	CreatedBy string `json:"createdBy,omitzero"`
	// IssuerOnly is set for a key from before its issuer joined its organisation. Such a key
	// reaches neither the rest of the organisation's access log nor the domains of its other
	// issuers.
	IssuerOnly bool `json:"issuerOnly,omitzero"`
}

// FreshAPIKey is a new API key. The node keeps its hash alone, and never shows it again.
type FreshAPIKey struct {
	Secret string `json:"apiKey" answer:"required"`
	Key    APIKey `json:"key"`
}

// NewAPIKey is an API key to make.
type NewAPIKey struct {
	Label   string    `json:"label"`
	Scopes  []string  `json:"scopes,omitzero"`  // nil: all
	Expires time.Time `json:"expires,omitzero"` // zero: never
	// Succeeds is the ID of a key that this one will replace, so that both are the same maker of runs. That
	// key stays valid. Only a home with [Policy.Runs] accepts it.
	Succeeds string `json:"succeeds,omitzero"`
}

// OwnAPIKey is what a node tells an API key about itself.
type OwnAPIKey struct {
	IssuerID string   `json:"issuerId" answer:"required"`
	Domain   string   `json:"domain,omitempty"` // that the issuer has verified; "" if there is none
	Scopes   []string `json:"scopes"`
}

// OwnAPIKey returns the issuer and the scopes of the client's API key. It needs no scope. Nodes
// before 1.0 answer with 404.
func (c *Client) OwnAPIKey(ctx context.Context) (*OwnAPIKey, error) {
	return get[OwnAPIKey](ctx, c, path("api-key"), nil)
}

// OwnIssuer stands for the issuer of the client's API key in the methods that say so. It costs a further request,
// which nodes before 1.0 refuse.
const OwnIssuer = ""

// issuerID returns an issuer's ID as it is, or asks the node for that of [OwnIssuer].
func (c *Client) issuerID(ctx context.Context, issuer string) (string, error) {
	if issuer != OwnIssuer {
		return issuer, nil
	}
	key, err := c.OwnAPIKey(ctx)
	if err != nil {
		return "", err
	}
	return key.IssuerID, nil
}

// APIKeys returns the issuer's API keys.
func (c *Client) APIKeys(ctx context.Context, issuer string) ([]APIKey, error) {
	answer, err := get[APIKeys](ctx, c, path("issuers", issuer, "api-keys"), nil)
	if err != nil {
		return nil, err
	}
	return answer.APIKeys, nil
}

// NewAPIKey makes an API key.
func (c *Client) NewAPIKey(ctx context.Context, issuer string, key NewAPIKey) (*FreshAPIKey, error) {
	return post[FreshAPIKey](ctx, c, path("issuers", issuer, "api-keys"), key)
}

// RotateAPIKey replaces an API key by one with the same label, scopes and end.
func (c *Client) RotateAPIKey(ctx context.Context, issuer, keyID string) (*FreshAPIKey, error) {
	return post[FreshAPIKey](ctx, c, path("issuers", issuer, "api-keys", keyID, "rotate"), nil)
}

// ReplaceAPIKey is RotateAPIKey with an overlap, of whole seconds and at most 7 days, for which the
// old key stays good.
func (c *Client) ReplaceAPIKey(
	ctx context.Context, issuer, keyID string, overlap time.Duration,
) (*FreshAPIKey, error) {
	return post[FreshAPIKey](ctx, c, path("issuers", issuer, "api-keys", keyID, "rotate"),
		map[string]int64{"overlapSeconds": int64(overlap / time.Second)})
}

// RevokeAPIKey ends an API key.
func (c *Client) RevokeAPIKey(ctx context.Context, issuer, keyID string) error {
	_, err := sendJSON[Revoked](ctx, c, http.MethodDelete, path("issuers", issuer, "api-keys", keyID), nil)
	return err
}

// Usage is what an issuer may use at its home, and has used.
type Usage struct {
	Payer     string       `json:"payer" answer:"required"` // the issuer, or its organisation
	Plan      string       `json:"plan,omitzero"`
	PlanUntil time.Time    `json:"planUntil,omitzero"` // when it ends; zero: never
	Tier      string       `json:"tier,omitzero"`      // the operator's name for the limits that apply
	Rates     []UsageRate  `json:"rates"`
	Counts    []UsageCount `json:"usage"`
}

// UsageRate is a limit that refills steadily.
type UsageRate struct {
	Use   string `json:"use"` // "lookups", "writes", "events", "claims"
	Limit int    `json:"limit"`
	Per   string `json:"per"` // "second", "minute", "hour"
}

// UsageCount is what was used of something in this day or month.
type UsageCount struct {
	Use      string    `json:"use"`
	Per      string    `json:"per"` // "day", "month"
	Used     int       `json:"used"`
	Limit    int       `json:"limit,omitzero"` // 0: none
	ResetsAt time.Time `json:"resetsAt"`
}

// Usage returns what the issuer, or its organisation, has used. It needs the scope "manage".
func (c *Client) Usage(ctx context.Context, issuer string) (*Usage, error) {
	return get[Usage](ctx, c, path("issuers", issuer, "usage"), nil)
}
