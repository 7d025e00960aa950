package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/iscc"
	"mirnode/protocol"
)

// Everything here is signed at the first node, and read at both. The tests use only routes that
// earlier releases have too, so with TEST_SOCKETS=real and TEST_PROGRAM set to one, they fail on what a
// reader is shown.
func TestNobodyPutsWordsInADomainsMouth(t *testing.T) {
	for name, scene := range map[string]func(*world){
		"a thief withdraws a denial after the runbook":  aThiefActsAfterTheRunbook,
		"a thief acts before the theft is declared":     aThiefActsBeforeTheRunbook,
		"the home attaches a detail code":               theHomeAttachesADetailCode,
		"a successor inherits the detail code":          aSuccessorInheritsTheDetailCode,
		"the home attaches a content code":              theHomeAttachesACode,
		"another domain claims a denied file":           anotherDomainClaimsADeniedFile,
		"a new domain disputes on the publisher's site": aNewDomainDisputesOnThePublishersSite,
		"ten new domains copy a content code":           tenDomainsCopyACode,
		"the home suspends the newsroom":                theHomeSuspendsTheNewsroom,
		"the home drops the verification":               theHomeDropsTheVerification,
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) { scene(startQuickWorld(t, cluster.Options{Nodes: 2})) })
		})
	}
}

func aThiefActsAfterTheRunbook(w *world) {
	news, fake := w.newNewsroom("gazette.test"), fileOf(w, "fake")
	denial := news.mustAssert(protocol.NotIssuedBy, fake)
	news.declareTheft("gazette.test", nextMillisecond())
	if err := news.withdraw(denial); status(err) != http.StatusBadRequest {
		w.t.Errorf("the home answered the thief's withdrawal with %v, want the status 400", err)
	}
	w.previewsShow(pageOf(fake), `^gazette.test says this file is not theirs`)
	w.Await("the second node lists the key as revoked and stolen", func(ctx context.Context) error {
		found, err := w.Client(1).Issuer(ctx, news.id)
		if err != nil {
			return err
		}
		if key := found.Keys[0]; key.RevokedAt.IsZero() || key.CompromisedAt.IsZero() {
			return fmt.Errorf("the key is %+v", key)
		}
		page, err := w.Client(1).Do(ctx, client.Request{Path: "/domains/gazette.test"})
		if err != nil {
			return err
		}
		if strings.Contains(string(page.Body), "In use") {
			return errors.New("the domain's page says that the key is in use")
		}
		return hasAll("the domain's page", string(page.Body), []string{"has been reported as stolen since"})
	})
}

func aThiefActsBeforeTheRunbook(w *world) {
	news, fake, forged := w.newNewsroom("courier.test"), fileOf(w, "fake"), fileOf(w, "forged")
	denial := news.mustAssert(protocol.NotIssuedBy, fake)
	w.previewsShow(pageOf(fake), `^courier.test says this file is not theirs`)
	stolen := nextMillisecond()
	w.Must(news.withdraw(denial))
	news.mustAssert(protocol.IssuedBy, fake)
	news.mustAssert(protocol.IssuedBy, forged)
	news.declareTheft("courier.test", stolen)
	w.previewsShow(pageOf(fake), `^courier.test says this file is not theirs \| .*A withdrawal .* stolen`)
	w.previewsShow(pageOf(forged),
		`^Someone using a key reported as stolen from courier.test says this file is theirs \| .*courier.test reports .* stolen`)
}

func theHomeAttachesACode(w *world) {
	news, fake, other := w.newNewsroom("observer.test"), fileOf(w, "fake"), fileOf(w, "any other picture")
	denial := news.deny(fake, looksOf(fake))
	operator := news.withAnotherKey()
	operator.attach(denial, fake, looksOf(other))
	operator.mustAssert(protocol.Method, other) // so that a node which shows this has the code too
	w.previewsShow(pageOf(other)+codesOf(other), `^Someone using a key that observer.test has not`)
	w.previewsShow(pageOfCopy(other), `^Nobody has said anything`)
	w.previewsShow(pageOfCopy(fake), `^Not compared in detail: observer.test says a picture like this one is not theirs`)
}

func anotherDomainClaimsADeniedFile(w *world) {
	news, forger, fake := w.newNewsroom("herald.test"), w.newNewsroom("cheap.test"), fileOf(w, "fake")
	news.mustAssert(protocol.NotIssuedBy, fake)
	forger.mustAssert(protocol.IssuedBy, fake)
	const both = `^herald.test says this file is not theirs \| .*cheap.test says this file is theirs\.`
	w.previewsShow(pageOf(fake), both)
	news.mustAssert(protocol.Dispute, fake)
	w.awaitAssertions(fmt.Sprintf("%x", fake), 3)
	w.previewsShow(pageOf(fake), both)
	w.previewsShow(pageOf(fake)+"?domain=cheap.test", `^cheap.test says this file is theirs \| .*herald.test says .* not`)
}

func aNewDomainDisputesOnThePublishersSite(w *world) {
	news, heckler, photo := w.newNewsroom("tribune.test"), w.newNewsroom("heckler.test"), fileOf(w, "photo")
	news.mustAssert(protocol.IssuedBy, photo)
	heckler.mustAssert(protocol.Dispute, photo)
	w.awaitAssertions(fmt.Sprintf("%x", photo), 2)
	request, err := http.NewRequestWithContext(w.t.Context(), http.MethodPost, w.Node(1).URL+"/assertions/states",
		strings.NewReader(fmt.Sprintf(`{"hashes":["%x"]}`, photo)))
	w.Must(err)
	request.Header.Set("Origin", "https://www.tribune.test")
	answer, err := http.DefaultClient.Do(request)
	w.Must(err)
	body, err := io.ReadAll(answer.Body)
	w.Must(err, answer.Body.Close())
	badge := markup.ReplaceAllString(string(body), "")
	if strings.Contains(badge, "heckler") {
		w.t.Errorf("the badge on the publisher's own site names the stranger: %.400s", badge)
	}
	w.Must(hasAll("the badge", badge, []string{"tribune.test says this file is theirs", "Others have objected"}))
}

func tenDomainsCopyACode(w *world) {
	news, photo := w.newNewsroom("times.test"), fileOf(w, "photo")
	news.attach(news.mustAssert(protocol.IssuedBy, photo), photo, looksOf(photo))
	var last [32]byte
	for n := range 10 {
		last = fileOf(w, fmt.Sprint("junk ", n))
		copier := w.newNewsroom(fmt.Sprintf("copier%d.test", n))
		copier.deny(last, looksOf(photo))
		copier.mustAssert(protocol.Method, last) // so that a node which shows this has the code too
	}
	w.awaitAssertions(fmt.Sprintf("%x", last), 2)
	w.previewsShow(pageOfCopy(photo),
		`^Not compared in detail: times.test has published a picture .* \| .*copier0.test says .* not theirs`)
}

func theHomeSuspendsTheNewsroom(w *world) {
	news, forger, fake := w.newNewsroom("post.test"), w.newNewsroom("forger.test"), fileOf(w, "fake")
	news.mustAssert(protocol.NotIssuedBy, fake)
	forger.mustAssert(protocol.IssuedBy, fake)
	news.setStatus(protocol.IssuerSuspended)
	w.previewsShow(pageOf(fake),
		`^post.test says this file is not theirs \| forger.test says .* The server node1.test has suspended the account of post.test\.`)
}

func theHomeDropsTheVerification(w *world) {
	news, fake, later := w.newNewsroom("mercury.test"), fileOf(w, "fake"), fileOf(w, "later fake")
	denial := news.mustAssert(protocol.NotIssuedBy, fake)
	news.setStatus(protocol.IssuerUnverified)
	laterDenial := news.mustAssert(protocol.NotIssuedBy, later)
	for _, path := range []string{"/domains/mercury.test", "/domains/mercury.test/feed.atom"} {
		w.Await(path+" has both denials at the second node", func(ctx context.Context) error {
			answer, err := w.Client(1).Do(ctx, client.Request{Path: path})
			if err != nil {
				return err
			}
			return hasAll(path, string(answer.Body), []string{denial, laterDenial})
		})
	}
	w.previewShows(1, pageOf(later), `^mercury.test says this file is not theirs \| .*The server node1.test no longer lists`)
}

// fileOf returns the hash of a file that no other test has.
func fileOf(w *world, name string) [32]byte { return sha256.Sum256([]byte(w.t.Name() + name)) }

// looksOf returns a content code for a file. Those of different files are not similar.
func looksOf(file [32]byte) iscc.Code {
	code := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	for i := range code.Body {
		code.Body[i] = binary.BigEndian.Uint64(file[8*i:])
	}
	return code
}

func pageOf(file [32]byte) string { return fmt.Sprintf("/a/%x", file) }

// pageOfCopy returns the page of a re-encoded copy of a picture.
func pageOfCopy(file [32]byte) string {
	return pageOf(sha256.Sum256(file[:])) + codesOf(file)
}

// codesOf returns what follows a page's path, after a space, to search by a picture's codes too.
func codesOf(file [32]byte) string {
	view := looksOf(file)
	view.Body[3] ^= 0xff // a match is strong only if a second view agrees
	return fmt.Sprintf(` {"code":"%s","views":["%s"]}`, looksOf(file), view)
}

var linkPreview = regexp.MustCompile(`"og:title" content="([^"]*)">\s*<meta property="og:description" content="([^"]*)"`)

// previewsShow waits until a page's link preview, as "title | description", matches at both nodes.
func (w *world) previewsShow(path, pattern string) {
	w.t.Helper()
	w.previewShows(0, path, pattern)
	w.previewShows(1, path, pattern)
}

func (w *world) previewShows(node int, path, pattern string) {
	w.t.Helper()
	w.Await(fmt.Sprintf("%s shows %q", w.Node(node).Name, pattern), func(ctx context.Context) error {
		target, codes, hasCodes := strings.Cut(path, " ")
		method := http.MethodGet
		if hasCodes {
			method = http.MethodPost
		}
		request, err := http.NewRequestWithContext(ctx, method, w.Node(node).URL+target, strings.NewReader(codes))
		if err != nil {
			return err
		}
		request.Header.Set("Content-Type", "application/json")
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		page, err := io.ReadAll(answer.Body)
		found := linkPreview.FindSubmatch(page)
		if err != nil || found == nil {
			return fmt.Errorf("%s has the status %d and no preview: %w", path, answer.StatusCode, err)
		}
		shown := html.UnescapeString(fmt.Sprintf("%s | %s", found[1], found[2]))
		if !regexp.MustCompile(pattern).MatchString(shown) {
			return fmt.Errorf("the preview is %q", shown)
		}
		return nil
	})
}

// newNewsroom creates an issuer whose domain publishes its token and its key, as both nodes have seen.
func (w *world) newNewsroom(domain string) *crowdIssuer {
	w.t.Helper()
	i := w.newCrowdIssuer(domain, "")
	w.Publish(domain, i.key.Public().(ed25519.PublicKey))
	i.verify(domain)
	for node := range 2 {
		w.Await(w.Node(node).Name+" sees the key at "+domain, func(ctx context.Context) error {
			found, err := w.Client(node).Issuer(ctx, i.id)
			if err == nil && (len(found.Keys) == 0 || found.Keys[0].Anchor != client.AnchorDomain) {
				return fmt.Errorf("the keys are %+v", found.Keys)
			}
			return err
		})
	}
	return i
}

// withAnotherKey adds a key that the issuer's domain knows nothing of, as the home's operator can.
func (i *crowdIssuer) withAnotherKey() *crowdIssuer {
	public, key, err := ed25519.GenerateKey(nil)
	i.w.Must(err)
	challenge, err := i.home.KeyChallenge(i.w.t.Context(), i.id)
	i.w.Must(err)
	_, err = i.home.AddKey(i.w.t.Context(), i.id, client.NewKey{
		Algorithm: protocol.Ed25519, PublicKey: base64.StdEncoding.EncodeToString(public),
		Challenge: challenge.Challenge, Signature: ed25519.Sign(key, []byte(challenge.Text)),
	})
	i.w.Must(err)
	return &crowdIssuer{i.w, i.home, i.id, key}
}

func (i *crowdIssuer) mustAssert(typ protocol.AssertionType, file [32]byte) string {
	i.w.t.Helper()
	id, err := i.assert(typ, file)
	i.w.Must(err)
	return id
}

func (i *crowdIssuer) attach(id string, file [32]byte, code iscc.Code) {
	i.w.t.Helper()
	p := protocol.ContentCodePayload{
		Artifact: file, Code: code, IssuerID: i.id, Timestamp: time.Now().UTC().Format(time.RFC3339Nano),
	}
	_, err := i.home.AddContentCode(i.w.t.Context(), id, i.signed(p.Encode()))
	i.w.Must(err)
}

func (i *crowdIssuer) withdraw(id string) error {
	p := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: id, IssuerID: i.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	_, err := i.home.RevokeAssertion(i.w.t.Context(), id, i.signed(p.Encode()))
	return err
}

// setStatus has the home change the issuer's status, and waits until the second node has the record.
func (i *crowdIssuer) setStatus(to protocol.IssuerStatus) {
	w := i.w
	w.t.Helper()
	operator := &newsdesk{w: w, folder: w.t.TempDir()}
	operator.mir("admin", "issuer", "status", i.id, string(to), "--reason", "none")
	w.Await("the second node has the status", func(ctx context.Context) error {
		found, err := w.Client(1).Issuer(ctx, i.id)
		if err == nil && found.Issuer.Status != to {
			return fmt.Errorf("it is %s", found.Issuer.Status)
		}
		return err
	})
}

// declareTheft follows the runbook for a stolen key, which is the issuer's.
func (i *crowdIssuer) declareTheft(domain string, since time.Time) {
	w, network := i.w, protocol.Development
	w.t.Helper()
	public, next, err := ed25519.GenerateKey(nil)
	w.Must(err)
	link, err := protocol.KeySuccessionDraft{Domain: domain, Network: network, Issued: time.Now()}.Sign(i.key, next)
	w.Must(err)
	revocation, err := protocol.NewKeyRevocation(domain, network, i.key)
	w.Must(err)
	notice, err := protocol.KeyCompromiseDraft{
		Domain: domain, Network: network, Compromised: revocation.Fingerprint, Since: since, Issued: time.Now(),
	}.Sign(next)
	w.Must(err)
	declare := func(d protocol.Declaration) {
		w.Await("the first node logs the "+string(d.Kind()), func(ctx context.Context) error {
			_, err := w.Client(0).Declare(ctx, d)
			return err
		})
	}
	declare(link)
	nextMillisecond() // a statement of the revocation's own millisecond counts as logged after it
	declare(revocation)
	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		p.Domain(domain).Keys = nil
		return nil
	}))
	w.Publish(domain, public)
	declare(notice)
}
