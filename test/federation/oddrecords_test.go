package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/conformance/peer"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

var oddLogs = flag.Uint64("odd-logs", 1, "how many logs TestOddRecords plays, with the seeds from TEST_SEED on")

const (
	oddOfEachKind = 4 // records in one log
	oddIssuers    = 8 // who share them
)

// TestOddRecords has a node of another implementation log validly signed records of every kind with odd
// values. A fuzzer of bytes would never get past the signatures. Whichever of them the nodes accept,
// nobody crashes, stalls or fails to answer, every accepted statement can be proved, and the nodes that
// read the log directly agree with the mirrors that get it relayed.
func TestOddRecords(t *testing.T) {
	for n := range *oddLogs {
		seed := testtier.Seed(t) + n
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) { playOddRecords(t, seed) })
		})
	}
}

func playOddRecords(t *testing.T, seed uint64) {
	s := &oddStory{faultyHome: startFaultyHome(t), random: rand.New(rand.NewPCG(seed, 0))}
	early := s.newMirror(0, 1).start().awaitReady()
	s.logValidRecords()
	s.logOddRecords()
	last := s.logDenial(s.logGuest())

	s.awaitSettled(last, s.Client(0), s.Client(1), early.Client)
	s.Must(s.Stop(1))
	s.restart(1)
	late := s.newMirror(0, 1).start().awaitReady()
	others := map[string]*client.Client{
		"the restarted node": s.Client(1), "the early mirror": early.Client, "the late mirror": late.Client,
	}
	for name, other := range others {
		s.awaitSettled(last, other)
		s.Await(name+" agrees with the first node", func(ctx context.Context) error {
			return s.compare(ctx, s.Client(0), other)
		})
	}
	asked := oneOf(s.random, s.Client(1), late.Client) // pages take most of the time, so only one renders them
	s.wantProofs(asked)
	s.wantPages(asked)
}

// oddStory is the state of one such log.
type oddStory struct {
	*faultyHome

	random *rand.Rand
	logged []peer.Record // the whole log
	guests []*guest
	files  []string // their hashes
}

func (s *oddStory) append(record peer.Record) {
	s.t.Helper()
	s.logged = append(s.logged, record)
	s.faultyHome.append(record)
}

// newName returns a name that nothing else has.
func (s *oddStory) newName() string { return fmt.Sprint("n", s.made.Add(1)) }

func (s *oddStory) newFile() string {
	s.files = append(s.files, hashOfFile(s.newName()))
	return s.files[len(s.files)-1]
}

// The next functions log valid records, to which an odd one can refer.

func (s *oddStory) logGuest() *guest {
	g := s.newGuest(s.newName())
	s.guests = append(s.guests, g)
	s.append(g.record().sign())
	return g
}

func (s *oddStory) logSpareKey(g *guest) issuerKey {
	key := newIssuerKey(s.newName())
	g.keys = append(g.keys, key)
	s.append(g.record().sign())
	return key
}

func (s *oddStory) logDenial(g *guest) *protocol.Assertion {
	name := s.newName()
	s.files = append(s.files, hashOfFile(name))
	record := g.denial(name).sign()
	s.append(record)
	denial, err := protocol.ParseAssertion(record.Body)
	s.Must(err)
	return denial
}

func (s *oddStory) logClaim(g *guest) *protocol.Claim {
	draft := g.claim()
	draft.members["subject"] = protocol.Subject(g.domain, s.newName())
	record := draft.sign()
	s.append(record)
	claim, err := protocol.ParseClaim(record.Body)
	s.Must(err)
	return claim
}

// logValidRecords checks that the generators' records are accepted, or their odd forms would test little.
func (s *oddStory) logValidRecords() {
	g := s.logGuest()
	var valid []peer.Record
	for _, kind := range slices.Sorted(maps.Keys(generators)) {
		record := generators[kind](s, g).sign()
		s.append(record)
		if kind.Known() {
			valid = append(valid, record)
		}
	}
	s.Await("a valid record of each kind is accepted", func(ctx context.Context) error {
		held, err := heldRecords(ctx, s.Client(0), valid)
		for _, record := range valid {
			if !held[record.Hash] {
				err = errors.Join(err, fmt.Errorf("the node lacks %s", record.Body))
			}
		}
		return err
	})
}

func (s *oddStory) logOddRecords() {
	var guests []*guest
	for range oddIssuers {
		guests = append(guests, s.logGuest())
	}
	kinds := slices.Repeat(slices.Sorted(maps.Keys(generators)), oddOfEachKind)
	s.random.Shuffle(len(kinds), func(a, b int) { kinds[a], kinds[b] = kinds[b], kinds[a] })
	for _, kind := range kinds {
		if kind == protocol.KindIssuer {
			s.logOddIssuer()
		} else {
			s.append(s.oddRecord(generators[kind](s, oneOf(s.random, guests...))))
		}
		switch s.random.IntN(40) {
		case 0:
			s.append(oneOf(s.random, s.logged...))
		case 1:
			time.Sleep(2 * time.Second) // so that the records arrive in several pulls
		}
	}
}

// logOddIssuer logs an issuer's odd first or second record, and a statement that depends on it. It takes
// a new issuer, because an accepted odd record often lets no valid one follow.
func (s *oddStory) logOddIssuer() {
	g := s.newGuest(s.newName())
	s.guests = append(s.guests, g)
	if s.random.IntN(2) == 0 {
		s.append(g.record().sign())
	}
	s.append(s.oddRecord(generators[protocol.KindIssuer](s, g)))
	s.logDenial(g)
}

// oddRecord signs an odd form of a record. Most odd values end at the parser, so for two of three
// records it looks for ones that get further.
func (s *oddStory) oddRecord(valid unsigned) (record peer.Record) {
	for range oneOf(s.random, 1, 30, 30) {
		odd := valid
		odd.members = cloneValue(valid.members).(rawObject)
		for range oneOf(s.random, 1, 1, 2, 3) {
			makeOdd(s.random, odd.members)
		}
		record = odd.sign()
		if _, err := protocol.ParseRecord(odd.kind, record.Body); err == nil {
			break
		}
	}
	return record
}

func cloneValue(value any) any {
	switch value := value.(type) {
	case rawObject:
		clone := make(rawObject)
		for name, member := range value {
			clone[name] = cloneValue(member)
		}
		return clone
	case []any:
		var clone []any
		for _, element := range value {
			clone = append(clone, cloneValue(element))
		}
		return clone
	case asPayload:
		return asPayload{cloneValue(value.rawObject).(rawObject)}
	}
	return value
}

// awaitSettled waits until the nodes hold nothing of the log back, and show its last statement.
func (s *oddStory) awaitSettled(last *protocol.Assertion, nodes ...*client.Client) {
	s.t.Helper()
	s.awaitLog("", nodes...)
	for _, node := range nodes {
		s.Await("the statement after the odd records is shown", func(ctx context.Context) error {
			_, err := node.Assertion(ctx, last.ID())
			return err
		})
	}
}

// heldRecords returns the hashes of those records that a node serves.
func heldRecords(ctx context.Context, node *client.Client, records []peer.Record) (map[[32]byte]bool, error) {
	var hashes []string
	for _, record := range records {
		hashes = append(hashes, hex.EncodeToString(record.Hash[:]))
	}
	answers, err := node.Records(ctx, hashes)
	held := make(map[[32]byte]bool)
	for i, answer := range answers {
		held[records[i].Hash] = answer.Body != ""
	}
	return held, err
}

// observed matches the members that depend on when a node or its observers saw a name, a token or a key.
// The nodes count the faulty one as an observer, and the mirrors do not.
var observed = regexp.MustCompile(`\.(?:\w*[sS]ince|compromisedAt|issuer\.detail|domainWhenLogged\..*|namesakes\..*)$`)

// compare returns an error unless two nodes hold the same records of the log, and answer alike about them.
func (s *oddStory) compare(ctx context.Context, first, second *client.Client) error {
	want, wantErr := heldRecords(ctx, first, s.logged)
	got, gotErr := heldRecords(ctx, second, s.logged)
	err := errors.Join(wantErr, gotErr)
	for i, record := range s.logged {
		if got[record.Hash] != want[record.Hash] {
			err = errors.Join(err, fmt.Errorf("entry %d is held: %v, want %v: %.2000s",
				i, got[record.Hash], want[record.Hash], record.Body))
		}
	}
	if err != nil {
		return err
	}
	for _, g := range s.guests {
		// An odd record may be the issuer's only one, or name a domain that does not exist. A mirror cannot
		// tell that from a domain which its resolver hides.
		issuer, failure := first.Issuer(ctx, g.id)
		namesOther := failure == nil && !strings.Contains(issuer.Record, `"domain":"`+g.domain+`"`)
		if namesOther || status(failure) == http.StatusNotFound {
			continue
		}
		for _, path := range []string{"/issuers/" + g.id, "/issuers/" + g.id + "/assertions?limit=100"} {
			err = errors.Join(err, sameAnswer(ctx, first, second, path, observed))
		}
	}
	return err
}

// wantProofs checks that a node can prove each statement that it has accepted.
func (s *oddStory) wantProofs(node *client.Client) {
	ctx := s.t.Context()
	held, err := heldRecords(ctx, node, s.logged)
	s.Must(err)
	options := proof.Options{
		Keys: proof.Of(faultyDomain, s.log.Key().Public().(ed25519.PublicKey)), Network: protocol.Development,
	}
	for i, record := range s.logged {
		assertion, err := protocol.ParseAssertion(record.Body)
		if err != nil || !held[record.Hash] {
			continue
		}
		answer, err := node.Assertion(ctx, assertion.ID())
		if err == nil {
			_, err = proof.VerifyProof(answer.Raw, options)
		}
		if err != nil {
			s.t.Errorf("entry %d is accepted, but cannot be proved: %v: %s", i, err, record.Body)
		}
		file := hex.EncodeToString(assertion.Payload.Artifact[:])
		s.wantAnswer(node, "/a/"+file, http.StatusOK)
		s.wantAnswer(node, "/proof/"+file, http.StatusOK)
	}
}

// wantPages checks that a node can show what it has stored.
func (s *oddStory) wantPages(node *client.Client) {
	log := fmt.Sprintf("/logs/%x", sha256.Sum256([]byte(s.log.Origin())))
	for _, path := range []string{"/", "/status", "/peers", "/logs", log, "/log/index", "/assertions/changes"} {
		s.wantAnswer(node, path, http.StatusOK)
	}
	for i := range s.logged {
		s.wantAnswer(node, fmt.Sprint(log, "/", i), http.StatusOK)
	}
	for _, g := range s.guests {
		domain := "/domains/" + g.domain
		for _, path := range []string{domain, domain + "/keys", domain + "/feed.atom", "/claims?domain=" + g.domain} {
			// The issuer's only record may have been refused, and a mirror asks no domain for a reader.
			s.wantAnswer(node, path, http.StatusOK, http.StatusNotFound, http.StatusMisdirectedRequest)
		}
	}
}

func (s *oddStory) wantAnswer(node *client.Client, path string, statuses ...int) {
	s.t.Helper()
	address, err := url.Parse(path)
	s.Must(err)
	answer, err := node.Do(s.t.Context(), client.Request{Path: address.Path, Query: address.Query()})
	s.Must(err)
	if !slices.Contains(statuses, answer.Status) {
		s.t.Errorf("GET %s = %d %.300s, want one of %v", path, answer.Status, answer.Body, statuses)
	}
}
