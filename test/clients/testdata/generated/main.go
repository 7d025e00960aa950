// This program signs, submits and finds claims and assertions through the generated package api. It prints
// three answers about assertions, as the generated types encode them.
//
// Usage: generated URL API-KEY ISSUER-ID DOMAIN PRIVATE-KEY
package main

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"time"

	_ "github.com/oapi-codegen/runtime" // keeps the generated code's module in go.mod

	"generated/api"
)

type signer struct {
	node           *api.ClientWithResponses
	issuer, domain string
	key            ed25519.PrivateKey
}

func main() {
	authorise := api.WithRequestEditorFn(func(_ context.Context, request *http.Request) error {
		request.Header.Set("X-Api-Key", os.Args[2])
		return nil
	})
	s := signer{
		node:   must(api.NewClientWithResponses(os.Args[1], authorise)),
		issuer: os.Args[3], domain: os.Args[4], key: must(hex.DecodeString(os.Args[5])),
	}
	ctx := context.Background()
	for _, timestamp := range []string{
		"2026-05-01T10:00:00.000Z", "2026-05-01T10:00:00.120Z", "2026-05-01T10:00:00+00:00", "2016-12-31T23:59:60Z",
	} {
		s.claim(ctx, timestamp)
	}
	s.registerKey(ctx)
	s.assertions(ctx)
}

// claim submits a claim, reads it back in two ways, and requires that its signature is still valid.
func (s signer) claim(ctx context.Context, timestamp string) {
	claim := api.Claim{
		Mir: 1, Type: "mir.account.created", Domain: s.domain, Subject: hash([]byte(timestamp)),
		Timestamp: timestamp, KeyFingerprint: hash(s.public()),
	}
	unsigned := members(claim)
	delete(unsigned, "sig")
	claim.Sig = s.sign(must(json.Marshal(unsigned)))
	submitted := must(s.node.SubmitClaimWithResponse(ctx, nil, claim))
	want(submitted.JSON201 != nil, "a new claim", submitted.Body)

	stored := must(s.node.GetClaimWithResponse(ctx, submitted.JSON201.ClaimId, nil)).JSON200
	again := must(s.node.SubmitClaimWithResponse(ctx, nil, stored.Claim))
	want(again.JSON200 != nil, "a duplicate", again.Body)

	page := must(s.node.FindClaimsWithResponse(ctx, &api.FindClaimsParams{Subject: &claim.Subject})).JSON200
	verdict := must(s.node.VerifyWithResponse(ctx, nil, members(page.Claims[0].Claim)))
	want(verdict.JSON200 != nil && verdict.JSON200.Result == "ACCEPT", "ACCEPT", verdict.Body)
}

func (s signer) registerKey(ctx context.Context) {
	challenge := must(s.node.ChallengeKeyWithResponse(ctx, s.issuer)).JSON200
	registered := must(s.node.RegisterKeyWithResponse(ctx, s.issuer, api.NewKey{
		PublicKey: s.public(), Challenge: challenge.Challenge, Signature: s.sign([]byte(challenge.Text)),
	}))
	want(registered.JSON201 != nil, "a new key", registered.Body)
}

// assertions signs a file, looks it up, edits and replaces the assertion, and revokes its successor.
func (s signer) assertions(ctx context.Context) {
	file := hash([]byte(s.domain))
	payload := api.AssertionPayload{Version: 1, ArtifactHash: file, Type: "ISSUED_BY", IssuerId: s.issuer, Timestamp: now()}
	request := api.NewAssertion{Signature: s.sign(must(json.Marshal(payload)))}
	check(request.Payload.FromAssertionPayload(payload))
	created := must(s.node.CreateAssertionWithResponse(ctx, nil, request))
	want(created.JSON201 != nil, "a new assertion", created.Body)
	first := created.JSON201.Assertion.Id
	s.save(ctx, first)

	found := must(s.node.LookUpAssertionsWithResponse(ctx, &api.LookUpAssertionsParams{Hash: &file}))
	want(must(found.JSON200.AsLookup()).Assertions[0].Id == first, first, found.Body)
	batch := must(s.node.LookUpManyWithResponse(ctx, api.LookUpManyJSONRequestBody{Hashes: &[]string{file}}))
	want(len(must(batch.JSON200.AsManyAssertions()).Results) == 1, "one result", batch.Body)
	edited := must(s.node.EditAssertionWithResponse(ctx, first, api.Metadata{DisplayName: new("A file")}))
	want(edited.JSON200 != nil, "an edit", edited.Body)

	payload.Supersedes = &first
	text := must(json.Marshal(payload))
	replacement := api.Supersession{Revocation: s.revocation("SUPERSEDE", first), Signature: s.sign(text)}
	check(replacement.Payload.FromPayloadText(string(text)))
	replaced := must(s.node.SupersedeAssertionWithResponse(ctx, first, nil, replacement))
	want(replaced.JSON201 != nil, "a successor", replaced.Body)
	s.save(ctx, first)

	second := replaced.JSON201.Assertion.Id
	revoked := must(s.node.RevokeAssertionWithResponse(ctx, second, s.revocation("REVOKE", second)))
	want(revoked.JSON200 != nil, "a revocation", revoked.Body)
	s.save(ctx, second)
}

func (s signer) revocation(action api.RevocationPayloadAction, id string) api.SignedRevocation {
	payload := api.RevocationPayload{Version: 1, Action: action, AssertionId: id, IssuerId: s.issuer, Timestamp: now()}
	signed := api.SignedRevocation{Signature: s.sign(must(json.Marshal(payload)))}
	check(signed.Payload.FromRevocationPayload(payload))
	return signed
}

// save prints an answer with its unsigned times in another zone, so that their spelling always changes.
func (s signer) save(ctx context.Context, id string) {
	answer := must(s.node.GetAssertionWithResponse(ctx, id, nil)).JSON200
	shown := &answer.Assertion
	for _, at := range []*time.Time{&shown.CreatedAt, shown.RevokedAt, shown.Issuer.Verification.Since} {
		if at != nil {
			*at = at.In(time.FixedZone("", 3600))
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(answer))
}

func (s signer) public() []byte { return s.key.Public().(ed25519.PublicKey) }

func (s signer) sign(message []byte) string {
	return base64.RawURLEncoding.EncodeToString(ed25519.Sign(s.key, message))
}

// now ends in zeros, which a time.Time would drop.
func now() string { return time.Now().UTC().Format("2006-01-02T15:04:05") + ".000Z" }

func hash(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

func members(claim api.Claim) (all map[string]any) {
	check(json.Unmarshal(must(json.Marshal(claim)), &all))
	return all
}

func want(holds bool, wanted string, got []byte) {
	if !holds {
		panic(fmt.Sprintf("got %s, want %s", got, wanted))
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
