package federation_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirnode/client"
	"mirnode/internal/testkit/bubble"
)

const (
	// smallSize fills the longest page, so that no answer grows merely by becoming complete.
	smallSize, largeSize = 210, 2100
	maxGrowth            = 3

	wholeFeed  = "GET /feed/events?cursor=0"
	feedAlerts = wholeFeed + "&alerts=true"
	feedOfType = wholeFeed + "&types=log.forked"
)

// readSamples has the requests for each GET whose path is not enough, and for each POST that only reads.
// A sample is the query of a GET, or the body of a POST. Names after a dollar sign are filled in.
var readSamples = map[string][]string{
	"GET /a/{id}":                  {"", "?domain=$domain"},
	"GET /assertions":              {"?hash=$hash", "?hash=$hash&prove=true"},
	"GET /assertions/lookup":       {"?hash=$hash"},
	"GET /audit/events":            {"", "?order=newest", "?subject=$rare", "?after=$lately", "?outcome=failure"},
	"GET /badge":                   {"?hash=$hash"},
	"GET /claims":                  {"?subject=$subject", "?domain=$domain", "?domain=$domain&type=mir.account.created"},
	"GET /domains/{domain}":        {"", "?show=denials"},
	"GET /history":                 {"?userExternalId=$user"},
	"GET /issuers":                 {"?name=News"},
	"GET /links/status":            {"?userExternalId=$user"},
	"GET /log/entries":             {"?start=0&end=200"},
	"GET /log/index/keys":          {"?log=$ownOrigin&entries=1,2,3"},
	"GET /log/index/selection":     {"?log=$ownOrigin&hash=$hash&issuer=$issuerId"},
	"GET /log/proof":               {"?id=$claimId"},
	"GET /mirror/{origin}/entries": {"?start=0&end=200"},
	"GET /mirror/{origin}/tail":    {"?start=0"},
	"GET /node/challenge":          {"?nonce=$rare"},
	"GET /partners/link/status":    {"?userExternalId=$user"},
	"GET /portal":                  {"?issuer=$issuerId"},
	"GET /portal/dns":              {"?issuer=$issuerId&domain=$domain"},
	"GET /portal/{tab}":            {"?issuer=$issuerId"},
	"GET /sign/preview":            {"?issuer=$issuerId&hash=$hash&type=ISSUED_BY"},
	"GET /v1/resolve":              {"?userExternalId=$user"},
	"GET /feed/events": {
		"?cursor=0", "?cursor=0&alerts=true", "?cursor=0&types=log.forked", "?cursor=0&subject=$rare",
	},

	"POST /a/{id}":             {`{"code":"$code"}`},
	"POST /a/{id}/answer":      {`{"code":"$code"}`},
	"POST /assertions/check":   {`{"type":"ISSUED_BY","files":[{"hash":"$hash"}]}`},
	"POST /assertions/lookup":  {`{"hashes":["$hash"]}`},
	"POST /assertions/similar": {`{"code":"$code"}`},
	"POST /assertions/states":  {`{"hashes":["$hash"]}`},
	"POST /records/fetch":      {`{"records":["$hash"]}`},
	"POST /resolve":            {`{"userExternalId":"$user"}`},
	"POST /v1/resolve":         {`{"userExternalId":"$user"}`},
	"POST /verify":             {"$claim"},
}

// readPaths has the paths for each pattern whose parameters are not filled in by their names alone.
var readPaths = map[string][]string{
	"/auth/ui/{file}":                  {"/auth/ui/common.js"},
	"/declarations/{kind}":             {"/declarations/domain-sighting"},
	"/docs/{file}":                     {"/docs/swagger-ui.css"},
	"/events/{claimId}":                {"/events/$eventId"},
	"/js/{file}":                       {"/js/mir.js"},
	"/links/{linkId}/events/{claimId}": {"/links/$linkId/events/$eventId"},
	"/proof/{id}":                      {"/proof/$assertionId"},
	"/static/{file}":                   {"/static/site.css"},
	"/manual/{section}":                {"/manual/guides"},
	"/manual/{section}/{page}":         {"/manual/guides/replace-a-key"},
	"/portal/{tab}": {
		"/portal/sign", "/portal/keys", "/portal/lost", "/portal/assertions", "/portal/events", "/portal/customers",
		"/portal/team", "/portal/domain", "/portal/webhooks", "/portal/usage", "/portal/audit", "/portal/api-keys",
	},
}

// readPages has the addresses at which a browser gets a page in place of a program's answer.
var readPages = []string{
	"/", "/?q=News", "/a/$id", "/claims?domain=$domain", "/claims/$claimId", "/issuers?name=News", "/issuers/$issuerId",
}

// mayGrow gives the reason for each request whose cost may grow with the node.
var mayGrow = map[string]string{
	"GET /audit/events?outcome=failure":      "The access log has no index for it, and a page reads at most 20,000 rows.",
	feedAlerts:                               "The feed has no index for it, and a page passes over at most 5,000 events.",
	feedOfType:                               "The feed has no index for it, and a page passes over at most 5,000 events.",
	wholeFeed + "&subject=$rare":             "The feed keeps no subjects, and a page reads at most 5,000 claims.",
	"GET /portal?issuer=$issuerId":           "The totals count the shop's latest events, at most 5,000.",
	"GET /portal/customers?issuer=$issuerId": "The totals count the shop's latest events, at most 5,000.",
}

// notMeasured gives the reason for each GET that has no cost to compare.
var notMeasured = map[string]string{
	"/feed":                     "The stream never ends. It reads events in the same way as /feed/events.",
	"/.well-known/mir.json":     "It returns a file from the settings.",
	"/.well-known/security.txt": "It returns a setting.",
}

// TestNoReadGrowsWithTheNode asks every read operation of the OpenAPI document at two sizes. It counts the
// allocations of the whole process, so it must not run in parallel with other tests.
func TestNoReadGrowsWithTheNode(t *testing.T) {
	options := bubble.Seeded(t)
	options.Latency = 0 // no time passes during a request, so the nodes' periodic work stays out of the count
	bubble.Run(t, options, func(t *testing.T, _ *bubble.Network) {
		g := startGrowingNode(t)
		requests := g.readRequests()
		g.growTo(smallSize)
		small := g.costs(requests)
		g.growTo(largeSize)
		large := g.costs(requests)
		for _, r := range slices.Sorted(maps.Keys(small)) {
			t.Logf("%7d %7d  %s", small[r], large[r], r)
			if large[r] > maxGrowth*small[r] && mayGrow[r] == "" {
				t.Errorf("%s makes %d allocations at size %d and %d at size %d, want at most %d times as many",
					r, small[r], smallSize, large[r], largeSize, maxGrowth)
			}
		}
		for _, r := range []string{feedAlerts, feedOfType} {
			if large[r] > maxGrowth*large[wholeFeed] {
				t.Errorf("%s makes %d allocations, want at most %d times the %d of an unfiltered page",
					r, large[r], maxGrowth, large[wholeFeed])
			}
		}
	})
}

type readRequest struct {
	method, target, body string
	asPage               bool
}

func (r readRequest) String() string {
	if r.asPage {
		return "the page " + r.target
	}
	return r.method + " " + r.target
}

// readRequests returns the requests for all GETs in the node's document, and for the POSTs that have samples.
func (g *growingNode) readRequests() (all []readRequest) {
	var document struct {
		Paths map[string]map[string]json.RawMessage
	}
	g.owner.send("GET", "/openapi.json", nil, &document)
	byName := strings.NewReplacer("{", "$", "}", "")
	for _, pattern := range slices.Sorted(maps.Keys(document.Paths)) {
		paths := readPaths[pattern]
		if paths == nil {
			paths = []string{byName.Replace(pattern)}
		}
		queries := readSamples["GET "+pattern]
		if queries == nil && document.Paths[pattern]["get"] != nil && notMeasured[pattern] == "" {
			queries = []string{""}
		}
		for _, path := range paths {
			for _, query := range queries {
				all = append(all, readRequest{method: http.MethodGet, target: path + query})
			}
			for _, body := range readSamples["POST "+pattern] {
				all = append(all, readRequest{method: http.MethodPost, target: path, body: body})
			}
		}
	}
	for _, target := range readPages {
		all = append(all, readRequest{method: http.MethodGet, target: target, asPage: true})
	}
	return all
}

// costs returns the allocations of each request. Each is the least of three runs, because a run may
// have to fill a cache or a pool.
func (g *growingNode) costs(requests []readRequest) map[string]uint64 {
	costs := map[string]uint64{}
	for _, r := range requests {
		request := g.fillIn(r)
		sender := g.senderOf(r)
		var runs []uint64
		for range 3 {
			synctest.Wait()
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			_, err := sender.Do(g.t.Context(), request)
			runtime.ReadMemStats(&after)
			g.Must(err)
			runs = append(runs, after.Mallocs-before.Mallocs)
		}
		costs[r.String()] = slices.Min(runs)
	}
	return costs
}

// senderOf returns a client for which a request succeeds: with the shop's API key, or in its owner's session.
func (g *growingNode) senderOf(r readRequest) *client.Client {
	senders := []*client.Client{g.shop.home, g.owner.Client}
	if r.asPage {
		senders = []*client.Client{g.reader}
	}
	var answer *client.Answer
	for _, sender := range senders {
		var err error
		answer, err = sender.Do(g.t.Context(), g.fillIn(r))
		g.Must(err)
		if answer.Status == http.StatusOK {
			return sender
		}
	}
	g.t.Fatalf("%s is answered with %d %.300q, want 200: give it a sample", r, answer.Status, answer.Body)
	return nil
}
