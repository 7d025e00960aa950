package assertions_test

import (
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// This file has the stage for newsroom_test.go: a home that logs anything, and nodes that mirror it.

// play is one run.
type play struct {
	t      *testing.T
	random *rand.Rand
	done   []string // the acts so far
	live   *mirror  // it has seen everything as it happened
	logged []logged
	made   int

	verified        []party // the issuers that have a domain
	newsroom, elder party   // the elder's domain was verified first
	outranked       bool    // the elder has spoken
	endorsement     position.Endorsement
	stolen, revoked time.Time // what the newsroom has declared about its published key

	stated  position.Statement   // the newsroom's statement
	wanted  map[[32]byte]string  // its sentence on the page of each file
	records []position.Statement // about the picture in the newsroom's name, as a reader gets them
}

// logged is a record in the home's log.
type logged struct {
	at    time.Time
	apply func(*mirror)
}

// The keys in each issuer's record.
const (
	publishedKey = iota
	endorsedKey
	homesKey
)

// party is an issuer, and one of its keys.
type party struct {
	id, domain string
	draft      *protocol.IssuerDraft
	key        int
}

func (as party) using(key int) party {
	as.key = key
	return as
}

func (as party) fingerprint() string { return as.draft.Keys[as.key].Fingerprint }

var playKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

// mirror is an honest node that is not the issuers' home.
type mirror struct {
	t         *testing.T
	play      *play
	clock     *clock
	store     *store.Store
	anchors   *anchors.Registry
	directory *issuers.Directory
	service   *assertions.Service
}

func newMirror(p *play) *mirror {
	n := &mirror{t: p.t, play: p, clock: &clock{now: noon}}
	origin := protocol.Origin{Domain: home, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), playKey)
	must(n.t, err)
	n.anchors, err = anchors.New(anchors.Options{
		Home: home, Now: n.clock.Now,
		Declared: func(domain, key string) timeline.Key {
			declared := !p.revoked.IsZero() && !n.clock.Now().Before(p.revoked)
			if declared && domain == herald && key == p.newsroom.fingerprint() {
				return timeline.Key{Revoked: p.revoked, Stolen: p.stolen}
			}
			return timeline.Key{}
		},
	})
	must(n.t, err)
	n.store, err = store.Open(n.t.TempDir(), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer}, Now: n.clock.Now, MayEnd: n.anchors.MayEnd,
		Learned: func(r protocol.Record) { n.directory.Learned(r) },
	})
	must(n.t, err)
	n.t.Cleanup(func() { must(n.t, n.store.Close()) })
	n.directory, err = issuers.New(issuers.Options{
		Store: n.store, DNS: emptyDNS{}, Keys: emptyDNS{}, Home: home, Anchors: n.anchors, Now: n.clock.Now,
	})
	must(n.t, err)
	n.startService()
	return n
}

// startService replaces the service by one that knows only what the store has, as after a restart.
func (n *mirror) startService() {
	var err error
	n.service, err = assertions.New(assertions.Options{Store: n.store, Issuers: n.directory, Now: n.clock.Now})
	must(n.t, err)
}

// look has the node find an issuer's token and key at its domain.
func (n *mirror) look(at party) {
	n.directory.Confirmed(at.id, at.domain, at.draft.Nonce, n.clock.Now())
	n.anchors.Answered(at.id, other, at.domain, anchors.Answer{Published: []string{at.fingerprint()}})
}

// endorse has the node learn that an issuer's published key has endorsed another, at the time when
// that was logged.
func (n *mirror) endorse(of party) {
	now := n.clock.Now()
	n.clock.now = n.play.endorsement.Logged
	n.anchors.Rule().Learned(&protocol.Endorsement{
		IssuerID: of.id, KeyFingerprint: n.play.endorsement.By, Endorsed: n.play.endorsement.Key,
	})
	n.clock.now = now
}

// tick lets a second pass.
func (p *play) tick() time.Time {
	p.live.clock.advance(time.Second)
	return p.live.clock.Now()
}

// log appends a record to the home's log. A mirror has verified its signature by the time it is stored.
func (p *play) log(record protocol.Record, err error) {
	p.t.Helper()
	must(p.t, err)
	e := logged{p.live.clock.Now(), func(n *mirror) {
		_, err := n.store.AppendRecords(p.t.Context(), []store.RecordToAppend{{Record: record}})
		must(p.t, err)
	}}
	e.apply(p.live)
	p.logged = append(p.logged, e)
}

// change has the home sign an issuer's next record, and returns the issuer's ID.
func (p *play) change(of party, edit func(*protocol.IssuerDraft)) string {
	of.draft.Keys = slices.Clone(of.draft.Keys)
	edit(of.draft)
	of.draft.Sequence++
	of.draft.Issued = p.tick()
	record, err := of.draft.Sign(playKey)
	p.log(record, err)
	return record.ID
}

func (p *play) newDomain() string { return fmt.Sprintf("stranger%d.test", p.made) }

// newcomer creates an issuer, which verifies the domain unless that is empty.
func (p *play) newcomer(domain string) party {
	p.made++
	created := party{domain: domain, draft: &protocol.IssuerDraft{
		Home: other, Nonce: fmt.Sprintf("%032x", p.made), Network: protocol.Development,
		Name: fmt.Sprint("Issuer ", p.made), Status: protocol.IssuerUnverified,
	}}
	created.id = p.change(created, func(d *protocol.IssuerDraft) {
		for n := range homesKey + 1 {
			key := newEd25519(p.t, byte(n)).key
			key.Created = p.live.clock.Now()
			d.Keys = append(d.Keys, key)
		}
		if domain != "" {
			d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByDomain, p.live.clock.Now()
			d.Domain, d.DomainNonce = domain, d.Nonce
		}
	})
	if domain != "" {
		p.verified = append(p.verified, created)
		p.live.look(created)
	}
	return created
}

func (p *play) anyType() protocol.AssertionType {
	types := []protocol.AssertionType{protocol.IssuedBy, protocol.NotIssuedBy, protocol.Dispute, protocol.Method}
	return types[p.random.IntN(len(types))]
}

func (p *play) say(as party, typ protocol.AssertionType, file [32]byte) {
	signed := position.Signature{Key: as.fingerprint(), Logged: p.tick()}
	payload := protocol.AssertionPayload{Artifact: file, Type: typ, IssuerID: as.id, Timestamp: millis(signed.Logged)}
	record, err := protocol.NewAssertion(payload.Encode(), signed.Key, unchecked, nil)
	p.log(record, err)
	if as.id == p.newsroom.id {
		p.records = append(p.records,
			position.Statement{ID: record.ID(), Issuer: as.id, Domain: herald, Type: typ, Signature: signed})
	}
}

// attach signs a content code which says that one file looks like another.
func (p *play) attach(as party, file, looksLike [32]byte) {
	payload := protocol.ContentCodePayload{
		Artifact: file, Code: looksOf(looksLike), IssuerID: as.id, Timestamp: millis(p.tick()),
	}
	p.log(protocol.NewContentCode(payload.Encode(), as.fingerprint(), unchecked))
}

// revoke signs a revocation of the newsroom's statement.
func (p *play) revoke(as party) {
	signed := position.Signature{Key: as.fingerprint(), Logged: p.tick()}
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: p.stated.ID, IssuerID: as.id, Timestamp: millis(signed.Logged),
	}
	p.log(protocol.NewRevocation(payload.Encode(), signed.Key, unchecked))
	p.records[0].Revocations = append(p.records[0].Revocations, signed)
}

// followRunbook has the newsroom revoke its published key, remove it, and declare the theft.
func (p *play) followRunbook() {
	if !p.revoked.IsZero() {
		return
	}
	if p.revoked = p.tick(); p.stolen.IsZero() {
		p.stolen = p.revoked
	}
	p.live.anchors.Answered(p.newsroom.id, other, herald, anchors.Answer{Gone: []string{p.newsroom.fingerprint()}})
}
