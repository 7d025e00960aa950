package federation_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
)

// generators has a function for each kind of record. It returns a valid record about an issuer or its
// domain, with as many optional members as possible, which TestOddRecords then makes odd. Records that
// end a key name a spare one.
var generators = map[protocol.Kind]func(s *oddStory, g *guest) unsigned{
	protocol.KindClaim:               oddClaim,
	protocol.KindIssuer:              oddIssuer,
	protocol.KindAssertion:           oddAssertion,
	protocol.KindRevocation:          oddRevocation,
	protocol.KindDirectRevocation:    oddDirectRevocation,
	protocol.KindMetadata:            oddEdit,
	protocol.KindContentCode:         oddContentCode,
	protocol.KindFurtherCodes:        oddFurtherCodes,
	protocol.KindDetailCode:          oddDetailCode,
	protocol.KindAttachment:          oddAttachment,
	protocol.KindEndorsement:         oddEndorsement,
	protocol.KindPredecessor:         oddPredecessor,
	protocol.KindDomainChange:        oddDomainChange,
	protocol.KindIssuerKeyRevocation: oddIssuerKeyRevocation,
	protocol.KindMove:                oddMove,
	protocol.KindKeyRevocation:       oddKeyRevocation,
	protocol.KindKeyCompromise:       oddKeyCompromise,
	protocol.KindKeySuccession:       oddKeySuccession,
	protocol.KindErasureRequest:      oddErasureRequest,
	protocol.KindErasure:             oddErasure,
	protocol.KindDescriptor:          oddDescriptor,
	protocol.KindObservation:         oddObservation,
	protocol.KindConfirmation:        oddConfirmation,
	protocol.KindDomainSighting:      oddSighting,
	protocol.KindLateEntries:         oddLateEntries,
	protocol.KindDecision:            oddDecision,

	protocol.KindAuditRoot:    withoutRecords(protocol.KindAuditRoot),
	protocol.KindIndexRoot:    withoutRecords(protocol.KindIndexRoot),
	protocol.KindPrivateClaim: withoutRecords(protocol.KindPrivateClaim),
	protocol.KindLink:         withoutRecords(protocol.KindLink),
	"of-a-later-version":      withoutRecords("of-a-later-version"),
}

// The package protocol lists only the kinds of declarations, so the others are taken from its source.
func TestEveryKindHasAGenerator(t *testing.T) {
	constant := regexp.MustCompile(`\bKind = "(?P<kind>[a-z-]+)"`)
	files, err := filepath.Glob("../../protocol/*.go")
	if err != nil {
		t.Fatal(err)
	}
	kinds := make(map[protocol.Kind]bool)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range constant.FindAllSubmatch(source, -1) {
			kinds[protocol.Kind(match[constant.SubexpIndex("kind")])] = true
		}
	}
	if !kinds[protocol.KindClaim] {
		t.Fatalf("the source has the kinds %v, want %s among them", kinds, protocol.KindClaim)
	}
	for _, kind := range protocol.DeclaredKinds() {
		kinds[kind] = true
	}
	for kind := range kinds {
		if generators[kind] == nil {
			t.Errorf("records of the kind %s have no generator: add one to generators", kind)
		}
	}
}

// withoutRecords returns a generator for a kind whose entries name no record that a node knows.
func withoutRecords(kind protocol.Kind) func(*oddStory, *guest) unsigned {
	return func(s *oddStory, _ *guest) unsigned { return s.ofNode(kind, rawObject{"note": s.newName()}) }
}

func oddClaim(_ *oddStory, g *guest) unsigned { return g.claim() }

func oddIssuer(_ *oddStory, g *guest) unsigned { return g.record() }

func fullMetadata() rawObject {
	return rawObject{
		"displayName": "A photo", "originalFilename": "photo.jpg", "artifactMimeType": "image/jpeg",
		"artifactByteSize": 1234, "context": "From the archive", "tags": []any{"news", "archive"},
	}
}

func oddAssertion(s *oddStory, g *guest) unsigned {
	payload := rawObject{
		"artifactHash": s.newFile(), "type": string(oneOf(s.random, protocol.AssertionTypes()...)),
		"context": "Taken on Monday", "scope": "print", "artifactMimeType": "image/jpeg", "artifactByteSize": 1234,
	}
	if payload["type"] == string(protocol.Dispute) {
		payload["disputes"] = s.logDenial(g).ID()
	}
	record := g.signed(protocol.KindAssertion, "mirAssertion", payload)
	record.members["metadata"] = fullMetadata()
	return record
}

func withdrawalOf(s *oddStory, g *guest) rawObject {
	return rawObject{"action": "REVOKE", "assertionId": s.logDenial(g).ID(), "reason": "A mistake"}
}

func oddRevocation(s *oddStory, g *guest) unsigned {
	return g.signed(protocol.KindRevocation, "mirRevocation", withdrawalOf(s, g))
}

func oddDirectRevocation(s *oddStory, g *guest) unsigned {
	record := g.signed(protocol.KindDirectRevocation, "mirDirectRevocation", withdrawalOf(s, g))
	record.members["assertedBy"] = g.id
	return record
}

func oddEdit(s *oddStory, g *guest) unsigned {
	return s.ofNode(protocol.KindMetadata, rawObject{
		"mirAssertionMetadata": 1, "home": faultyDomain, "assertionId": s.logDenial(g).ID(), "issuerId": g.id,
		"metadata": fullMetadata(), "sequence": 1, "issuedAt": time.Now(),
	})
}

func (s *oddStory) imageCode() string {
	code := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	for i := range code.Body {
		code.Body[i] = s.random.Uint64()
	}
	return code.String()
}

func codePayload(s *oddStory, g *guest, member string, codes any) rawObject {
	artifact := s.logDenial(g).Payload.Artifact
	return rawObject{"algorithm": iscc.Algorithm, "artifactHash": hex.EncodeToString(artifact[:]), member: codes}
}

func oddContentCode(s *oddStory, g *guest) unsigned {
	return g.signed(protocol.KindContentCode, "mirContentCode", codePayload(s, g, "value", s.imageCode()))
}

func oddFurtherCodes(s *oddStory, g *guest) unsigned {
	payload := codePayload(s, g, oneOf(s.random, "crops", "frames"), []any{s.imageCode(), s.imageCode()})
	return g.signed(protocol.KindFurtherCodes, "mirFurtherCodes", payload)
}

// noise returns up to so many random bytes, in base64url.
func (s *oddStory) noise(most int) string {
	data := make([]byte, 1+s.random.IntN(most))
	for i := range data {
		data[i] = byte(s.random.Uint32())
	}
	return base64.RawURLEncoding.EncodeToString(data)
}

func oddDetailCode(s *oddStory, g *guest) unsigned {
	payload := rawObject{"assertionId": s.logDenial(g).ID(), "detail": s.noise(1_506)}
	return g.signed(protocol.KindDetailCode, "mirDetailCode", payload)
}

func oddAttachment(s *oddStory, g *guest) unsigned {
	return g.signed(protocol.KindAttachment, "mirAttachment", rawObject{
		"assertionId": s.logDenial(g).ID(), "assertionType": string(protocol.NotIssuedBy), "attachment": "keypoints",
		"data": s.noise(2_048),
	})
}

// signedAsText returns a record of which the issuer signs a line: a prefix, its ID, and the values of
// some members.
func (g *guest) signedAsText(kind protocol.Kind, members rawObject, prefix string, names ...string) unsigned {
	members["issuerId"] = g.id
	return unsigned{kind: kind, members: members, key: g.keys[0], message: func(members rawObject) string {
		line := fmt.Sprint(prefix, ":", members["issuerId"])
		for _, name := range names {
			value := members[name]
			if at, isTime := value.(time.Time); isTime {
				value = millisecondsOf(at)
			}
			line += fmt.Sprint(":", value)
		}
		return line
	}}
}

func oddEndorsement(s *oddStory, g *guest) unsigned {
	members := rawObject{"mirEndorsement": 1, "endorsedKey": s.logSpareKey(g).fingerprint()}
	return g.signedAsText(protocol.KindEndorsement, members, "mir-key-endorsement:1", "endorsedKey")
}

func oddPredecessor(s *oddStory, g *guest) unsigned {
	members := rawObject{"mirPredecessor": 1, "previousKey": s.logSpareKey(g).fingerprint(), "until": time.Now()}
	return g.signedAsText(protocol.KindPredecessor, members, "mir-key-predecessor:1", "previousKey", "until")
}

func oddDomainChange(_ *oddStory, g *guest) unsigned {
	members := rawObject{"mirDomainChange": 1, "from": "former-" + g.domain, "to": g.domain, "issuedAt": time.Now()}
	return g.signedAsText(protocol.KindDomainChange, members, "mir-domain-change:1", "from", "to", "issuedAt")
}

func oddIssuerKeyRevocation(s *oddStory, g *guest) unsigned {
	return g.signed(protocol.KindIssuerKeyRevocation, "mirIssuerKeyRevocation", rawObject{
		"action": "REVOKE_KEY", "fingerprint": s.logSpareKey(g).fingerprint(), "compromisedAt": s.began,
	})
}

// oddMove moves an issuer that has no later records, so that the given one goes on.
func oddMove(s *oddStory, _ *guest) unsigned {
	leaving, next := s.newGuest(s.newName()), s.newGuest(s.newName())
	next.domain, next.keys = leaving.domain, leaving.keys
	leaving.publish(next)
	s.guests = append(s.guests, leaving, next)
	s.append(leaving.record().sign())
	s.append(next.record().sign())
	s.logDenial(leaving)
	return leaving.signed(protocol.KindMove, "mirIssuerMove", rawObject{
		"action": "MOVE", "domain": leaving.domain, "to": next.id,
		"log": s.log.Origin(), "logSize": int(s.log.Size()),
	})
}

// ofDomain returns a record that a key signs for the issuer's domain.
func (g *guest) ofDomain(kind protocol.Kind, key issuerKey, members rawObject) unsigned {
	maps.Copy(members, rawObject{"domain": g.domain, "network": "development"})
	return unsigned{kind: kind, members: members, key: key}
}

func oddKeyRevocation(s *oddStory, g *guest) unsigned {
	key := newIssuerKey(s.newName())
	return g.ofDomain(protocol.KindKeyRevocation, key, rawObject{"mirKeyRevocation": 1, "key": key.encoded()})
}

func oddKeyCompromise(s *oddStory, g *guest) unsigned {
	return g.ofDomain(protocol.KindKeyCompromise, g.keys[0], rawObject{
		"mirKeyCompromise": 1, "compromised": s.logSpareKey(g).fingerprint(), "since": s.began, "issuedAt": time.Now(),
	})
}

func oddKeySuccession(s *oddStory, g *guest) unsigned {
	previous := newIssuerKey(s.newName())
	record := g.ofDomain(protocol.KindKeySuccession, g.keys[0], rawObject{
		"mirKeySuccession": 1, "key": g.keys[0].encoded(), "previous": previous.encoded(), "issuedAt": time.Now(),
	})
	record.message = func(members rawObject) string {
		members["previousSig"] = signatureOf(previous, encodeValue(members))
		return encodeValue(members)
	}
	return record
}

func oddErasureRequest(s *oddStory, g *guest) unsigned {
	claim := s.logClaim(g)
	tag := protocol.ErasureTag(g.domain, claim.Subject)
	return g.ofDomain(protocol.KindErasureRequest, g.keys[0], rawObject{
		"mirErasureRequest": 1, "claims": []any{claim.ID()}, "subjectTag": hex.EncodeToString(tag[:]),
		"issuedAt": time.Now(),
	})
}

func oddErasure(s *oddStory, g *guest) unsigned {
	hash := s.logClaim(g).RecordHash()
	return s.ofNode(protocol.KindErasure, rawObject{
		"mirErasure": 1, "node": faultyDomain, "record": hex.EncodeToString(hash[:]), "claimDomain": g.domain,
		"reason": "asked for", "erasedAt": time.Now(),
	})
}

func oddDescriptor(s *oddStory, _ *guest) unsigned {
	return s.ofNode(protocol.KindDescriptor, rawObject{
		"mirNode": 1, "domain": faultyDomain, "origin": s.log.Origin(), "sequence": 1,
		"url":      fmt.Sprintf("https://%s:%d", faultyDomain, s.names.HTTPS().Port()),
		"logKey":   protocol.EncodePublicKey(s.log.Key().Public().(ed25519.PublicKey)),
		"issuedAt": time.Now(), "expires": time.Now().Add(day),
	})
}

func oddObservation(s *oddStory, g *guest) unsigned {
	return s.ofNode(protocol.KindObservation, rawObject{
		"mirObservation": 1, "observer": faultyDomain, "domain": g.domain, "pub": g.keys[0].encoded(),
		"fingerprint": g.keys[0].fingerprint(), "channels": []any{"dns"}, "dnssec": false, "gone": false,
		"created": s.began, "expires": time.Now().Add(year), "firstSeen": s.began, "lastSeen": time.Now(),
	})
}

func oddConfirmation(s *oddStory, g *guest) unsigned {
	since := s.began.UnixMilli()
	return s.ofNode(protocol.KindConfirmation, rawObject{
		"mirConfirmation": 1, "log": s.log.Origin(), "roster": s.began, "seenAt": time.Now(), "count": 2, "first": 1,
		"except":    "gA",
		"keys":      []any{fmt.Sprintf("%s %s dns %d", g.domain, g.keys[0].encoded(), since)},
		"sightings": []any{fmt.Sprintf("%s %s %d %d", g.id, g.domain, since, time.Now().UnixMilli())},
	})
}

func oddSighting(s *oddStory, g *guest) unsigned {
	return s.ofNode(protocol.KindDomainSighting, rawObject{
		"mirDomainSighting": 1, "observer": faultyDomain, "issuerId": g.id, "domain": g.domain, "since": s.began,
		"until": time.Now(), "issuedAt": time.Now(),
	})
}

func oddLateEntries(s *oddStory, _ *guest) unsigned {
	return s.ofNode(protocol.KindLateEntries, rawObject{
		"mirLateEntries": 1, "observer": faultyDomain, "log": s.origin(0).String(), "from": 1, "notBefore": time.Now(),
	})
}

func oddDecision(s *oddStory, g *guest) unsigned {
	return s.ofNode(protocol.KindDecision, rawObject{
		"mirDecision": 1, "node": faultyDomain, "topic": "block", "action": "block", "target": g.domain,
		"reason": "Spam", "decidedAt": time.Now(), "issuedAt": time.Now(),
	})
}
