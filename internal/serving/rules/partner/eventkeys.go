package partner

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/events"
	"mirnode/protocol"
)

// ShowKeys describes the keys that sign an issuer's events. The asker pays for the look-ups.
func (e *Events) ShowKeys(ctx context.Context, asker netip.Addr, issuer string) (*client.EventKeys, error) {
	domain, err := e.Domain(ctx, issuer)
	if err != nil {
		return nil, err
	}
	return e.CheckKeys(ctx, asker, issuer, domain)
}

// Beginning has an issuer's choices when it begins with events.
type Beginning struct {
	Visibility events.Visibility
	NewSecret  bool // the domain wants the node's own secret, even if it has a past
}

// begin creates a domain's key and secret, and records the choices.
func (e *Events) begin(ctx context.Context, issuer, domain string, chosen Beginning) error {
	if err := e.Service.Begin(ctx, issuer, domain, chosen.Visibility); err != nil || !chosen.NewSecret {
		return err
	}
	return e.Service.ChooseNewSecret(ctx, issuer, domain)
}

// Begin creates an issuer's first key and its subject secret, unless it has them already. A choice
// of visibility applies to all events from then on.
func (e *Events) Begin(
	ctx context.Context, asker netip.Addr, issuer string, chosen Beginning,
) (*client.EventKeys, error) {
	if chosen.Visibility == events.Private && e.Private == nil {
		return nil, errNoPrivateEvents
	}
	domain, err := e.Domain(ctx, issuer)
	if err != nil {
		return nil, err
	}
	isFirst := len(e.Service.Keys(issuer, domain)) == 0
	if err := e.begin(ctx, issuer, domain, chosen); err != nil {
		return nil, err
	}
	if isFirst {
		return e.KnownKeys(ctx, issuer, domain)
	}
	return e.CheckKeys(ctx, asker, issuer, domain)
}

// RotateKey creates the key that replaces the present one. It asks the domain first, because only a
// key that is known to be published gets a successor.
func (e *Events) RotateKey(ctx context.Context, asker netip.Addr, issuer string) (*client.EventKeys, error) {
	domain, err := e.Domain(ctx, issuer)
	if err != nil {
		return nil, err
	}
	if _, _, err := e.Service.Check(ctx, issuer, domain, e.lookUpFor(asker)); err != nil {
		return nil, err
	}
	if err := e.Service.Rotate(ctx, issuer, domain); err != nil {
		return nil, err
	}
	if err := e.linkKeys(ctx, issuer, domain); err != nil {
		return nil, err // another call keeps the new key, and logs the link
	}
	return e.CheckKeys(ctx, asker, issuer, domain)
}

// linkKeys logs that the new key continues the old one. A link that is refused, for example because
// the old key is revoked, does not stop the rotation.
func (e *Events) linkKeys(ctx context.Context, issuer, domain string) error {
	if e.Declarations == nil {
		return nil
	}
	link, err := e.Service.Succession(issuer, domain, e.Declarations.Network)
	if link == nil {
		return err
	}
	_, err = e.Declarations.Submit(ctx, link)
	if _, refused := errors.AsType[*protocol.Error](err); refused {
		return nil
	}
	return err
}

// replaceRevoked tells an issuer how to replace a revoked key.
func replaceRevoked(issuer string) string {
	return "delete the revoked key with DELETE /issuers/" + issuer + "/events/key, and create a new one with POST " +
		"/issuers/" + issuer + "/events/key. Your users keep their subjects"
}

// WithdrawKeys removes all keys of an issuer. The issuer does not need a verified domain for that.
func (e *Events) WithdrawKeys(ctx context.Context, issuer string) (client.WithdrawnEvents, error) {
	if e.Service == nil {
		return client.WithdrawnEvents{}, refusal.ErrNoHome
	}
	return client.WithdrawnEvents{IssuerID: issuer, Withdrawn: true}, e.Service.Withdraw(ctx, issuer)
}

// ExportKeys returns the private keys of the issuer's domain.
func (e *Events) ExportKeys(ctx context.Context, issuer string) (client.ExportedEventKeys, error) {
	domain, err := e.Domain(ctx, issuer)
	if err != nil {
		return client.ExportedEventKeys{}, err
	}
	keys, err := e.Service.Export(issuer, domain)
	return client.ExportedEventKeys{Domain: domain, PrivateKeys: keys}, err
}

// CheckKeys asks an issuer's verified domain which of the keys it publishes, and says what the
// issuer should do next.
func (e *Events) CheckKeys(ctx context.Context, asker netip.Addr, issuer, domain string) (*client.EventKeys, error) {
	published, silent, err := e.Service.Check(ctx, issuer, domain, e.lookUpFor(asker))
	if err != nil {
		return nil, err
	}
	return e.describeKeys(ctx, issuer, domain, published, silent)
}

// KnownKeys describes the keys as the node last saw them, without asking the domain. Use it while a
// key is too new to be published, because the resolver would remember that its record is missing.
func (e *Events) KnownKeys(ctx context.Context, issuer, domain string) (*client.EventKeys, error) {
	published := map[string]bool{}
	for _, key := range e.Service.Keys(issuer, domain) {
		published[key.Fingerprint] = !key.Seen.IsZero()
	}
	return e.describeKeys(ctx, issuer, domain, published, false)
}

func (e *Events) describeKeys(
	ctx context.Context, issuer, domain string, published map[string]bool, silent bool,
) (*client.EventKeys, error) {
	secretState, err := e.Service.SecretState(ctx, issuer, domain)
	if err != nil {
		return nil, err
	}
	keys := e.Service.Keys(issuer, domain)
	answer := &client.EventKeys{
		IssuerID: issuer, Domain: domain, Keys: make([]client.EventKey, len(keys)),
		Next: nextStep(issuer, domain, keys, silent), Visibility: string(e.Service.Visibility(issuer, domain)),
		SecretState: secretState,
	}
	isPublished := func(k events.Key) bool { return !k.Seen.IsZero() }
	if secretState == client.SecretNeeded && slices.ContainsFunc(keys, isPublished) {
		answer.Next = events.SecretHint(issuer)
	}
	for i := range keys {
		answer.Keys[i] = describeKey(&keys[i], published)
	}
	if len(keys) > 0 && e.KeyStatus.Revoked(domain, keys[len(keys)-1].Fingerprint) {
		answer.Next = replaceRevoked(issuer)
	}
	if _, sealed := e.Service.Signer(issuer, domain); sealed != nil && len(keys) > 0 {
		answer.Next = sealed.Error() // nothing helps until the master key is back
	}
	return answer, nil
}

func describeKey(k *events.Key, published map[string]bool) client.EventKey {
	described := client.EventKey{
		Fingerprint: k.Fingerprint, State: "unknown", CreatedAt: k.Created, Name: k.Name, Value: k.Value,
		Record: k.Record,
	}
	if on, known := published[k.Fingerprint]; on {
		described.State, described.PublishedSince = "published", k.Seen
	} else if known {
		described.State = "missing"
	}
	return described
}

func nextStep(issuer, domain string, keys []events.Key, silent bool) string {
	if len(keys) == 0 {
		return "begin with POST /issuers/" + issuer + "/events/key, which returns the TXT record to publish"
	}
	newest := &keys[len(keys)-1]
	switch {
	case newest.Seen.IsZero() && len(keys) > 1:
		return "publish the TXT record " + newest.Name + " of the new key alongside the old record; the old key " +
			"keeps signing until then" + ifPublished(domain, silent)
	case newest.Seen.IsZero():
		return publishRecord(newest) + ifPublished(domain, silent)
	case silent:
		return "the keys of " + domain + " cannot be looked up now; try again in a few minutes, or find the cause " +
			"with `mir domain check " + domain + "`"
	case len(keys) > 1:
		return "the new key is now signing. The record with the value " + keys[0].Value +
			" belongs to the old key. Keep it, or nobody can verify the claims that the old key signed"
	}
	return "send events with POST /events, and keep the TXT record " + newest.Name + " in your DNS"
}

// publishedKey returns what signs a domain's links and erasure requests, and the place of the key among its Keys.
// If the domain publishes none of them, the error is a refusal of kind Forbidden.
func (e *Events) publishedKey(
	ctx context.Context, asker netip.Addr, issuer, domain string,
) (*events.Signer, int, error) {
	signer, key, err := e.Service.Choose(ctx, issuer, domain, e.lookUpFor(asker))
	if errors.Is(err, events.ErrNotPublished) {
		err = e.notPublished(issuer, domain)
	}
	return signer, key, err
}

// notPublished returns the final refusal for a domain that publishes none of the keys for its events.
func (e *Events) notPublished(issuer, domain string) *refusal.Error {
	refused := &refusal.Error{
		Kind: refusal.Forbidden, Code: string(protocol.KeyNotFound),
		Message: "nothing was signed: " + domain + " does not publish the key that signs its events",
		Hint:    nextStep(issuer, domain, nil, false),
	}
	if keys := e.Service.Keys(issuer, domain); len(keys) > 0 {
		refused.Hint = publishRecord(&keys[len(keys)-1]) + "; a new record can take a few minutes to appear"
	}
	return refused
}

func publishRecord(key *events.Key) string {
	return "publish the TXT record " + key.Name + " with the value " + key.Value
}

// ifPublished continues the advice to publish a record, in case the look-up has failed. The fault is often that
// of a website, which does not matter once the record exists.
func ifPublished(domain string, silent bool) string {
	if !silent {
		return ""
	}
	return "; if the record exists already, `mir domain check " + domain + "` shows why the node cannot see it"
}

// explainSilence rewords the failed look-up of a key that has never been seen, because waiting does not help
// until its record is published. It returns other errors unchanged.
func (e *Events) explainSilence(err error, issuer, domain string) error {
	silence, isSilent := errors.AsType[*protocol.UnreachableError](err)
	keys := e.Service.Keys(issuer, domain)
	if !isSilent || len(keys) != 1 || !keys[0].Seen.IsZero() {
		return err
	}
	return &refusal.Error{
		Kind: refusal.Waiting, RetryAfter: max(time.Second, silence.RetryAfter),
		Message: "nothing was signed: the node has not found the key that signs the events of " + domain,
		Hint:    publishRecord(&keys[0]) + ifPublished(domain, true),
	}
}
