package restart_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/stage/testnet"
	"mirnode/iscc"
	"mirnode/protocol"
)

// firstDay is when the story begins. Each chapter takes place within one hour of the clock.
var firstDay = time.Date(2030, time.March, 1, 0, 10, 0, 0, time.UTC)

// chapter is a part of the story. The nodes are stopped between two chapters.
type chapter struct {
	name    string
	begins  time.Duration // after firstDay
	play    func(*world)
	clock   time.Duration // how far the home's clock is ahead at first
	prepare func(*world)  // what happens before the nodes start; may be nil
}

var story = []chapter{
	{name: "claims", play: shopsSendClaims, clock: -40 * time.Second},
	{name: "clock", begins: 1 * time.Hour, play: theClockIsWrong, clock: time.Hour},
	{name: "issuers", begins: 4 * time.Hour, play: newsroomsBegin},
	{name: "statements", begins: 5 * time.Hour, play: newsroomsChangeTheirMinds},
	{name: "keys", begins: 6 * time.Hour, play: keysAreReplaced},
	{name: "customers", begins: 7 * time.Hour, play: aCustomerComesAndGoes},
	{name: "accounts", begins: 8 * time.Hour, play: peopleUseTheirAccounts},
	{name: "next-day", begins: 36 * time.Hour, prepare: recordsLeaveDNS, play: theDailyWorkIsDue},
	{name: "moves", begins: 37 * time.Hour, play: newsroomsMove},
	{name: "disputed-clock", begins: 38 * time.Hour, prepare: thePeersClockIsSlow, play: aSightingHasToWait},
	{name: "index-root", begins: 39 * time.Hour, prepare: indexRootsAreDueSoon, play: func(*world) {}},
}

// The domains of the shops. Each one's first key has the same name.
const shop, bakery, florist, spammer = "shop.test", "bakery.test", "florist.test", "spam.test"

// shopsSendClaims has the home's clock a little slow, so the peer finds that it has dated entries too early.
func shopsSendClaims(w *world) {
	for _, domain := range []string{shop, bakery} {
		w.publishKeys(domain, domain)
	}
	w.claim(w.home, shop, shop, "alice", "bob")
	w.claim(w.peer, bakery, bakery, "alice", "bob")
}

// theClockIsWrong has the home mirror claims while it must log nothing, and then restart.
func theClockIsWrong(w *world) {
	w.publishKeys(florist, florist)
	w.claim(w.peer, florist, florist, "alice", "bob", "carol")
	w.home.setClock(0)
	// The peer has refused the heads from the future, and may not ask for another until a heartbeat later.
	w.pass(logindex.DefaultHeartbeat)
}

func newsroomsBegin(w *world) {
	herald := w.newIssuer("herald", w.home, "The Herald", "herald.test", "herald")
	w.adopt(herald)
	w.step("add a webhook", func(ctx context.Context) error {
		listed, err := w.desk(herald).Webhooks(ctx)
		if err == nil && len(listed.Webhooks) == 0 {
			_, err = w.desk(herald).AddWebhook(ctx, "https://"+receiver, nil, false)
		}
		return err
	})
	post := w.newIssuer("post", w.peer, "The Post", "post.test", "post")
	w.assert(herald, "photo", protocol.IssuedBy)
	w.assert(post, "report", protocol.IssuedBy)
}

func newsroomsChangeTheirMinds(w *world) {
	herald := w.Issuers["herald"]
	denial := w.assert(herald, "fake", protocol.NotIssuedBy)
	whole := protocol.ContentCodePayload{
		Artifact: sha256.Sum256([]byte("fake")), IssuerID: herald.ID, Timestamp: w.timestamp(),
	}
	crops := whole
	whole.Code = looksOf("fake")
	crops.Further = &protocol.FurtherCodes{Crops: []iscc.Code{looksOf("a crop")}}
	detail := protocol.DetailCodePayload{
		AssertionID: denial, IssuerID: herald.ID, Time: w.began,
		Code: append([]byte{40, 30, 0x84, 0x9a, 20, 20}, bytes.Repeat([]byte{1}, 40*30)...),
	}
	keypoints := protocol.AttachmentPayload{
		AssertionID: denial, AssertionType: protocol.NotIssuedBy, IssuerID: herald.ID, Time: w.began,
		Name: keypoint.Attachment, Data: []byte{0x80, 0},
	}
	for n := range byte(12) {
		word := sha256.Sum256([]byte{n})
		keypoints.Data = append(append(keypoints.Data, word[:8]...), 1, 2, 60)
	}
	for _, payload := range [][]byte{whole.Encode(), crops.Encode(), detail.Encode(), keypoints.Encode()} {
		w.send(w.desk(herald), http.MethodPost, "/assertions/"+denial+"/content-code", herald.signed(payload), nil)
	}
	w.send(w.desk(herald), http.MethodPatch, "/assertions/"+denial, object{"displayName": "A fake"}, nil)

	mistake := w.assert(herald, "mistake", protocol.IssuedBy)
	revocation := herald.signed(w.revocation(herald, mistake))
	w.send(w.desk(herald), http.MethodPost, "/assertions/"+mistake+"/revoke", revocation, nil)

	impostor := w.newIssuer("impostor", w.peer, "The Herald", "heraid.test", "impostor")
	w.assert(impostor, "fake", protocol.IssuedBy)

	post := w.Issuers["post"]
	payload := w.revocation(post, w.assert(post, "rumour", protocol.IssuedBy))
	usual, err := protocol.NewRevocation(payload, post.key().fingerprint(), post.key().sign(payload))
	w.must(err)
	w.home.declare(protocol.NewDirectRevocation(usual, post.ID))
}

func keysAreReplaced(w *world) {
	stolen, next := keyOf(shop), keyOf("the shop's next key")
	w.publishKeys(shop, shop, next.name)
	succession := protocol.KeySuccessionDraft{Domain: shop, Network: protocol.Development, Issued: w.began}
	w.home.declare(succession.Sign(stolen.PrivateKey, next.PrivateKey))
	w.claim(w.peer, shop, next.name, "carol")
	w.peer.declare(protocol.NewKeyRevocation(shop, protocol.Development, stolen.PrivateKey))
	w.home.declare(protocol.KeyCompromiseDraft{
		Domain: shop, Network: protocol.Development, Compromised: stolen.fingerprint(), Since: w.began, Issued: w.began,
	}.Sign(next.PrivateKey))

	post := w.Issuers["post"]
	old := post.key()
	post.Key = "the Post's next key"
	w.publishKeys(post.Domain, old.name, post.Key)
	w.addKey(post, post.key())
	before := protocol.Predecessor{IssuerID: post.ID, Previous: old.fingerprint(), Until: w.began}
	w.peer.declare(before.WithSignature(post.key().fingerprint(), post.key().sign(before.Text())))

	herald, phone := w.Issuers["herald"], keyOf("a reporter's phone")
	signer := herald.key()
	w.addKey(herald, phone)
	endorsement := signer.sign(protocol.EndorsementText(herald.ID, phone.fingerprint()))
	w.home.declare(protocol.NewEndorsement(herald.ID, phone.fingerprint(), signer.fingerprint(), endorsement))
	lost := protocol.IssuerKeyRevocationPayload{IssuerID: herald.ID, Fingerprint: phone.fingerprint(), Time: w.began}
	w.peer.declare(protocol.NewIssuerKeyRevocation(lost.Encode(), signer.fingerprint(), signer.sign(lost.Encode())))
}

// aCustomerComesAndGoes has a subscriber of the Herald, whose account is at the peer, link her history
// and then have it erased.
func aCustomerComesAndGoes(w *world) {
	herald := w.Issuers["herald"]
	w.sendEvents(herald, "erin", "frank")
	w.link(customer{"erin", w.peer.domain, "herald"}, triesAgain)
	w.link(customer{"frank", w.peer.domain, "herald"}, checksTheAccount)
	w.send(w.desk(herald), http.MethodPost, "/issuers/"+herald.ID+"/events/erase", client.ErasureOrder{User: "erin"}, nil)

	// The Herald also sends a wrong list, and undoes it.
	const run = "run_00000000000000000000000000000001"
	wrong := client.Event{UserExternalID: "frank", Type: "account.created", OccurredAt: w.timestamp()}
	w.send(w.desk(herald).InRun(run, ""), http.MethodPost, "/events", wrong, nil)
	w.send(w.desk(herald), http.MethodPost, "/issuers/"+herald.ID+"/runs/"+run+"/undo", nil, nil)

	w.claim(w.home, herald.Domain, herald.Key, "bob", "carol")
	request, err := protocol.ErasureRequestDraft{
		Domain: herald.Domain, Network: protocol.Development, Subject: protocol.Subject(herald.Domain, "bob"),
		Issued: w.began.Add(time.Second),
	}.Sign(herald.key().PrivateKey)
	w.peer.declare(request, err)
	w.Erasures = append(w.Erasures, request.ID())
}

// peopleUseTheirAccounts has the home as the node of customers, who link their histories at the Post
// and at the Herald. The Herald's editor also lets a new issuer leave the team.
func peopleUseTheirAccounts(w *world) {
	post := w.Issuers["post"]
	w.sendEvents(post, "grace", "heidi")
	w.link(customer{"grace", w.home.domain, "post"}, triesAgain)
	w.link(customer{"grace", w.home.domain, "herald"}, triesAgain)
	w.link(customer{"heidi", w.home.domain, "post"}, checksTheAccount)
	w.release("The Herald's archive")
}

func recordsLeaveDNS(w *world) {
	post := w.Issuers["post"]
	w.publishKeys(post.Domain, post.Key)
	w.changeDomain(w.Issuers["impostor"].Domain, func(d *testnet.Domain) { clear(d.Texts) })
}

// theDailyWorkIsDue begins with the checks of domains, the sightings and the confirmations.
func theDailyWorkIsDue(w *world) {
	w.publishKeys(spammer, spammer)
	w.claim(w.peer, spammer, spammer, "alice")
	w.send(w.home.operator, http.MethodPost, "/admin/blocks/"+spammer, client.BlockOrder{Reason: "Spam", Purge: true}, nil)
	for _, m := range []*member{w.home, w.peer} {
		w.send(m.operator, http.MethodPost, "/admin/audit/root", object{}, nil)
	}
	w.pass(20 * time.Second) // a node asks twice before it gives a token up
}

func newsroomsMove(w *world) {
	herald := w.Issuers["herald"]
	change := protocol.DomainChange{IssuerID: herald.ID, From: herald.Domain, To: "the-herald.test"}
	w.verify(herald, change.To)
	change.Issued = time.Now().UTC().Truncate(time.Second)
	w.home.declare(change.WithSignature(herald.key().fingerprint(), herald.key().sign(change.Text())))

	old := w.Issuers["post"]
	moved := w.newIssuer("moved", w.home, "The Post", old.Domain, old.Key)
	move := protocol.MovePayload{
		IssuerID: old.ID, To: moved.ID, Domain: old.Domain, Time: time.Now(),
		Log:     protocol.Origin{Domain: w.peer.domain, Network: protocol.Development, Epoch: 1},
		LogSize: uint64(len(w.peer.entries())),
	}
	w.home.declare(protocol.NewMove(move.Encode(), old.key().fingerprint(), old.key().sign(move.Encode())))
}

func thePeersClockIsSlow(w *world) { w.peer.settings["clock_offset"] = "-6m" }

// aSightingHasToWait ends a sighting while the home logs nothing by itself, because its only peer has
// another time.
func aSightingHasToWait(w *world) {
	w.verify(w.Issuers["impostor"], "first.test")
	w.pass(recoveryTakes)
	w.verify(w.Issuers["impostor"], "second.test")
	w.pass(recoveryTakes)
	w.peer.setClock(0)
	w.pass(recoveryTakes)
}

// indexRootsAreDueSoon saves the ten minutes for which a node runs before it logs the root of its index.
func indexRootsAreDueSoon(w *world) { w.indexRootEvery = 10 * time.Second }
