package federation_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/seam"
	"mirnode/protocol"
)

// This file has the data of TestNoReadGrowsWithTheNode.

const (
	growingDomain  = "growing.test"
	growingUser    = "regular"
	growingPicture = "ISCC:EED4GQZQTY6J5DTHQ2DWCPDZHQOM6QZQTY6J5DTFZ2DWCPDZHQOMXDI"
)

// growingNode is the home of a shop that has just verified its domain, and of a rival that disputes its files.
type growingNode struct {
	*moving
	world       *world
	owner       *teamBrowser   // who is also the shop's customer
	reader      *client.Client // asks for pages
	shop, rival *newsroom
	key         issuerKey
	size        int
	values      map[string]string // for the names in requests
}

func startGrowingNode(t *testing.T) *growingNode {
	unlimited := func(int) []string {
		return []string{"--limits-assertion-write-per-second=0", "--limits-assertion-lookup-per-second=0"}
	}
	w := startWorld(t, cluster.Options{Nodes: 2, Accounts: true, Flags: unlimited})
	g := &growingNode{moving: &moving{Cluster: w.Cluster, t: t}, world: w, key: newIssuerKey("shop")}
	g.owner = g.logInByLink("owner@mail.test")
	var team client.Organisation
	g.owner.send("POST", "/orgs", jsonObject{"name": "News"}, &team)
	var issuer client.NewIssuer
	g.owner.send("POST", "/issuers", jsonObject{"name": "News", "organisation": team.ID}, &issuer)
	var apiKey client.FreshAPIKey
	scopes := []string{"lookup", "write", "manage", "claims", "events", "history", "audit"}
	g.owner.send("POST", "/issuers/"+issuer.ID+"/api-keys", jsonObject{"label": "all", "scopes": scopes}, &apiKey)
	g.shop = &newsroom{id: issuer.ID, home: g.Client(oldHome).WithAPIKey(apiKey.Secret)}
	g.addKeys(g.shop, g.key)
	g.Publish(growingDomain, g.key.public())
	g.verify(g.shop, growingDomain, g.key)
	g.rival = g.newNewsroom(oldHome, "Rival", newIssuerKey("rival"))

	own, peer := w.origin(oldHome).String(), w.origin(newHome).String()
	g.values = map[string]string{
		"domain": growingDomain, "issuerId": issuer.ID, "orgId": team.ID, "account": g.owner.account,
		"user": growingUser, "code": growingPicture, "hash": hashOfFile("0"), "id": hashOfFile("0"),
		"subject": protocol.Subject(growingDomain, "1"), "tile": "0/000.p/100", "index": "1", "ownOrigin": own,
		"origin": fmt.Sprintf("%x", sha256.Sum256([]byte(peer))), "log": fmt.Sprintf("%x", sha256.Sum256([]byte(own))),
	}
	var err error
	browser := &http.Client{Transport: askingForPages{&http.Transport{DialContext: seam.DialContext}}}
	t.Cleanup(browser.CloseIdleConnections)
	g.reader, err = client.New(g.Node(oldHome).URL, client.Options{HTTP: browser, Patience: client.NoRetries})
	g.Must(err)
	g.startEvents()
	return g
}

type askingForPages struct{ *http.Transport }

func (a askingForPages) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Accept", "text/html")
	return a.Transport.RoundTrip(r)
}

// startEvents has the node sign private events for the shop, erase those of one customer, and link another.
func (g *growingNode) startEvents() {
	shop := &teamBrowser{Client: g.shop.home, m: g.moving}
	path := "/issuers/" + g.shop.id + "/events"
	var keys client.EventKeys
	shop.send("POST", path+"/key", jsonObject{"visibility": "private"}, &keys)
	public, _, err := protocol.ParseKeyRecord(keys.Keys[0].Value)
	g.Must(err)
	g.Publish(growingDomain, public)
	time.Sleep(time.Minute)
	shop.send("GET", path+"/key", nil, nil)

	g.sendEvents([]string{"leaver"})
	var erasure client.ErasureStatus
	shop.send("POST", path+"/erase", jsonObject{"userExternalId": "leaver"}, &erasure)
	g.values["erasureId"] = erasure.ID

	g.values["eventId"] = g.sendEvents(slices.Repeat([]string{growingUser}, 10))
	var invitation struct{ Code string }
	shop.send("POST", "/links", jsonObject{"userExternalId": growingUser}, &invitation)
	var link client.Link
	g.owner.send("POST", "/links/accept", jsonObject{"code": invitation.Code}, &link)
	g.values["linkId"] = link.ID
	for range smallSize { // the customer's list of queries is full before the test adds its own
		shop.send("POST", "/resolve", jsonObject{"userExternalId": growingUser}, nil)
	}
}

// sendEvents sends an event for each entry of a list of users, and returns the ID of the last one.
func (g *growingNode) sendEvents(users []string) (claimID string) {
	var events []client.Event
	for i, user := range users {
		at := time.Now().Add(-time.Duration(i) * time.Hour).UTC().Format(time.RFC3339)
		events = append(events, client.Event{UserExternalID: user, Type: "transaction.completed", OccurredAt: at})
	}
	for result, err := range g.shop.home.SendEvents(g.t.Context(), slices.Values(events), client.SubmitOptions{}) {
		g.Must(err)
		g.Must(result.Err())
		claimID = result.ClaimID
	}
	return claimID
}

// growTo adds claims at both nodes, and the shop's events, statements and logged requests, until there are so
// many of each. It adds a quarter as many disputes, and a tenth as many issuers.
func (g *growingNode) growTo(size int) {
	ctx := g.t.Context()
	var claims []*protocol.Claim
	var users []string
	for i := g.size; i < size; i++ {
		users = append(users, fmt.Sprint("customer-", i))
		claims = append(claims, g.world.claimOf(signer{growingDomain, g.key.PrivateKey}))
	}
	g.world.submit(oldHome, claims...)
	g.world.submit(newHome, g.world.claims(size-g.size)...)
	g.sendEvents(users)
	for ; g.size < size; g.size++ {
		file := fmt.Sprint(g.size)
		kind := []protocol.AssertionType{protocol.IssuedBy, protocol.NotIssuedBy}[g.size%2]
		g.values["assertionId"] = g.assert(g.shop, g.key, file, kind)
		_, err := g.shop.home.Claims(ctx, client.ClaimQuery{Subject: hashOfFile(file)})
		g.Must(err)
		if g.size%4 == 0 {
			g.assert(g.rival, newIssuerKey("rival"), file, protocol.Dispute)
		}
		if g.size%10 == 0 {
			g.newNewsroom(oldHome, "News "+file)
		}
	}
	time.Sleep(10 * time.Second) // the feed, the index and the peer catch up

	g.values["claim"], g.values["claimId"] = string(claims[0].Raw()), claims[0].ID()
	g.values["lately"] = time.Now().Add(-time.Second).UTC().Format(time.RFC3339)
	g.values["rare"] = hashOfFile(fmt.Sprint("rare ", size))
	_, err := g.shop.home.Claims(ctx, client.ClaimQuery{Subject: g.values["rare"]})
	g.Must(err)
}

func (g *growingNode) fillIn(r readRequest) client.Request {
	valueOf := func(name string) string {
		if g.values[name] == "" {
			g.t.Errorf("%s has the name %q, want a value for it", r, name)
		}
		return g.values[name]
	}
	path, rawQuery, _ := strings.Cut(os.Expand(r.target, valueOf), "?")
	query, err := url.ParseQuery(rawQuery)
	g.Must(err)
	request := client.Request{Method: r.method, Path: path, Query: query}
	if r.body != "" {
		request.Body = []byte(os.Expand(r.body, valueOf))
	}
	return request
}
