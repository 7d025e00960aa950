package bench

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"mirnode/cluster"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// fewListed is how many denials, other assertions and claims the small newsroom has. It fills every
	// page, so that the pages of both newsrooms are equally long.
	fewListed = 30
	// listedShare is how many of Options.Assertions go to one assertion of the large newsroom, and
	// pagesShare how many of Options.Requests go to one request for a page.
	listedShare, pagesShare = 10, 200

	newsroomDomain = "news.example.com"
)

// benchDirectory compares the pages of a newsroom that has very many assertions and claims with those
// of a small one, which is alone at another node. The denials of both are their oldest assertions.
func benchDirectory(ctx context.Context, w *suite) (all []Measurement, err error) {
	others := max(w.Assertions/listedShare, fewListed)
	large, err := w.openNewsroom(ctx, "large", others, max(w.Held, fewListed))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, large.close()) }()
	small, err := w.openNewsroom(ctx, "small", fewListed, fewListed)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, small.close()) }()
	const denial = "Denial 29"
	for _, page := range []struct{ name, path, whole string }{
		{fmt.Sprintf("an issuer's page, %d assertions", others), "/issuers/" + large.issuer.record.ID, denial},
		{fmt.Sprintf("a domain's page, these and %d claims", w.Held), "/domains/" + newsroomDomain, denial},
		{"that domain's feed", "/domains/" + newsroomDomain + "/feed.atom", denial},
		{"a page of that domain's claims", "/claims?domain=" + newsroomDomain, "cursor="},
	} {
		request := get(page.path, "Accept: text/html")
		rates, err := ratesOfPage(ctx, request, page.whole, max(w.Requests/pagesShare, 1), large, small)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", page.name, err)
		}
		limit := fmt.Sprintf("with %d of each", fewListed)
		measured := Measurement{Name: page.name, Value: rates[0], Unit: "/s"}
		all = append(all, against(measured, limit, rates[1]))
	}
	return all, nil
}

// ratesOfPage returns how often a second each node answers a request. The nodes take turns, and their
// answers must contain whole.
func ratesOfPage(ctx context.Context, request []byte, whole string, count int, nodes ...*newsroom) ([]float64, error) {
	for _, node := range nodes {
		answer, err := exchange(ctx, node.address, request)
		if err != nil {
			return nil, err
		}
		if !bytes.Contains(answer, []byte(whole)) {
			return nil, fmt.Errorf("the page lacks %q", whole)
		}
	}
	rounds := make([][]float64, len(nodes))
	for range lookupRounds {
		for i, node := range nodes {
			result, err := profiled(ctx, load{
				address: node.address, connections: 2, total: count, want: http.StatusOK,
				request: func(int) []byte { return request },
			}.run)
			if err != nil {
				return nil, err
			}
			rounds[i] = append(rounds[i], result.rate)
		}
	}
	var rates []float64
	for _, measured := range rounds {
		rates = append(rates, median(measured))
	}
	return rates, nil
}

// newsroom is a node that holds the records of one issuer and its domain.
type newsroom struct {
	*wholeNode
	issuer corpusIssuer
}

// openNewsroom builds a newsroom, publishes the records of its domain, and starts its node.
func (w *suite) openNewsroom(ctx context.Context, name string, others, claims int) (*newsroom, error) {
	n := new(newsroom)
	err := w.withStore(name, func(s *store.Store) error { return w.fillNewsroom(ctx, n, s, others, claims) })
	if err != nil {
		return nil, err
	}
	if err := w.startNames(); err != nil {
		return nil, err
	}
	err = cluster.UpdatePublished(w.dir, func(p *cluster.Published) error {
		token := protocol.DomainToken(n.issuer.record.ID, newsroomDomain, n.issuer.record.DomainNonce)
		p.Domain(newsroomDomain).SetText(protocol.VerifyLabel+newsroomDomain, token)
		return nil
	})
	if err != nil {
		return nil, err
	}
	n.wholeNode, err = w.startNode(ctx, name)
	return n, err
}

// fillNewsroom appends an issuer with a verified domain, its denials, its other assertions and the
// domain's claims.
func (w *suite) fillNewsroom(ctx context.Context, n *newsroom, to *store.Store, others, claims int) error {
	corpus, err := newAssertionCorpus(1, 1)
	if err != nil {
		return err
	}
	n.issuer = corpus.issuers[0]
	draft := n.issuer.record.Draft()
	draft.VerifiedBy, draft.Domain, draft.DomainNonce = protocol.ByDomain, newsroomDomain, strings.Repeat("5a", 16)
	draft.Sequence, draft.Issued = 1, corpus.start
	if n.issuer.record, err = draft.Sign(corpus.node); err != nil {
		return err
	}
	if err := appendNew(ctx, to, []store.RecordToAppend{{Record: n.issuer.record}}); err != nil {
		return err
	}
	assertion := func(i int) (protocol.Record, error) {
		payload := payloadAbout(i, protocol.IssuedBy, n.issuer.record.ID, corpus.time(i))
		title := fmt.Sprintf("Photo %d", i)
		if i < fewListed {
			payload.Type, title = protocol.NotIssuedBy, fmt.Sprintf("Denial %d", i)
		}
		signed := payload.Encode()
		return record(protocol.NewAssertion(signed, n.issuer.record.Keys[0].Fingerprint,
			ed25519.Sign(n.issuer.key, signed), metadata(i, title)))
	}
	for i := range fewListed { // one at a time, so that the last is the newest
		if err := appendAll(ctx, to, i, i+1, assertion); err != nil {
			return err
		}
	}
	if err := appendAll(ctx, to, fewListed, fewListed+others, assertion); err != nil {
		return err
	}
	w.print("  %d assertions built", fewListed+others)
	err = appendAll(ctx, to, 0, claims, func(i int) (protocol.Record, error) {
		draft := protocol.Draft{
			Type: w.corpus.types[0], Domain: newsroomDomain, Subject: w.corpus.subject(i),
			Timestamp: w.corpus.start.Add(time.Duration(i) * time.Second).Format(time.RFC3339),
		}
		return record(draft.Sign(w.corpus.keys[0]))
	})
	w.print("  %d claims built", claims)
	return errors.Join(err, to.FlushIndex(ctx))
}
