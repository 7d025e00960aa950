package federation_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/pemfile"
)

// ownMembers matches the members of answers that describe the answering node itself: when and how it
// got a record, when it last looked at DNS, and the log position and checkpoint with which it proves a
// record. docs/spec/federation.md lists the same ones.
var ownMembers = regexp.MustCompile(`^(?:` + strings.Join([]string{
	`(?:\.claims\.\w+)?\.(?:ingestedAt|ageAtIngestSeconds|verified)`,
	`.*\.seenAt`, `\.domainSeenAt`, `\.coverage`,
	`\.(?:origin|index|receipt)`, `\.proof\.(?:receipt|issuerReceipt|(?:revocation|reportedRevocation)\.receipt)`,
	`\.(?:fetchedAt|expiresAt|history|historyNext)`,
}, "|") + `)$`)

// questions returns the paths of all that can be asked about the story.
func (s *story) questions() (paths []string) {
	for _, claim := range s.logged {
		paths = append(paths, "/claims/"+claim.ID())
	}
	for _, domain := range []string{s.shop.domain, s.robbed.domain, s.sold.domain} {
		paths = append(paths, "/claims?limit=100&domain="+domain, "/history?subject="+customerOf(domain),
			"/domains/"+domain+"/keys")
	}
	paths = append(paths, "/domains/"+s.Node(careful).Domain+"/keys", "/domains/"+s.Node(unlucky).Domain+"/keys")
	for _, file := range s.files {
		paths = append(paths, "/assertions?hash="+hashOfFile(file))
	}
	for _, id := range s.ids {
		paths = append(paths, "/assertions/"+id)
	}
	for _, id := range s.issuers {
		paths = append(paths, "/issuers/"+id, "/issuers/"+id+"/assertions")
	}
	return paths
}

// reader returns a client of the i-th node that may ask for histories.
func (w *world) reader(i int) *client.Client {
	w.t.Helper()
	issuer, apiKey, err := w.Operator(i).CreateIssuer(w.t.Context(), "A reader at "+w.Node(i).Name)
	w.Must(err)
	key, err := w.Client(i).WithAPIKey(apiKey).NewAPIKey(w.t.Context(), issuer.ID,
		client.NewAPIKey{Label: "histories", Scopes: []string{"history"}})
	w.Must(err)
	return w.Client(i).WithAPIKey(key.Secret)
}

// diagnostics matches the members about a domain's keys that are meant for its owner, and that a mirror does
// not remember.
var diagnostics = regexp.MustCompile(`^\.(?:findings|(?:dns|wellKnown)\.(?:detail|ttlSeconds))`)

// wantSameAtMirror waits until a mirror answers like a node. It leaves out the questions that need an API key.
func (s *story) wantSameAtMirror(node int, m *ownMirror) {
	s.t.Helper()
	s.wantAnswersOf(s.Client(node), m.Client, diagnostics, slices.DeleteFunc(s.questions(), func(path string) bool {
		return strings.HasPrefix(path, "/history")
	}))
}

// wantSameAnswers waits until two nodes answer all questions alike.
func (s *story) wantSameAnswers(a, b int) {
	s.t.Helper()
	s.awaitSameLogs()
	s.wantAnswersOf(s.reader(a), s.reader(b), nil, s.questions())
}

// wantAnswersOf waits until the second node answers like the first. It asks again only the questions whose
// answers differ, since a new node is still checking domains.
func (s *story) wantAnswersOf(first, second *client.Client, ignored *regexp.Regexp, open []string) {
	s.t.Helper()
	s.Await("both nodes give the same answers", func(ctx context.Context) error {
		var errs []error
		open = slices.DeleteFunc(open, func(path string) bool {
			err := sameAnswer(ctx, first, second, path, ignored)
			errs = append(errs, err)
			return err == nil
		})
		return errors.Join(errs...)
	})
}

// sameAnswer returns an error that names each member in which the answers of two nodes differ, unless
// it is ignored.
func sameAnswer(ctx context.Context, a, b *client.Client, path string, ignored *regexp.Regexp) error {
	want, err := membersOf(ctx, a, path)
	if err != nil {
		return err
	}
	got, err := membersOf(ctx, b, path)
	if err != nil {
		return err
	}
	both := maps.Clone(want)
	maps.Copy(both, got)
	var differences string
	for _, member := range slices.Sorted(maps.Keys(both)) {
		if want[member] != got[member] && (ignored == nil || !ignored.MatchString(member)) {
			differences += fmt.Sprintf("\n  %s: %.100q at the first, %.100q at the second",
				member, want[member], got[member])
		}
	}
	if differences != "" {
		return errors.New(path + differences)
	}
	return nil
}

// membersOf returns the values in a node's answer by their paths, without ownMembers.
func membersOf(ctx context.Context, node *client.Client, path string) (map[string]string, error) {
	address, err := url.Parse(path)
	if err != nil {
		return nil, err
	}
	answer, err := node.Do(ctx, client.Request{Path: address.Path, Query: address.Query()})
	if err != nil {
		return nil, err
	}
	var body any
	if err := json.Unmarshal(answer.Body, &body); err != nil || answer.Status != http.StatusOK {
		return nil, fmt.Errorf("GET %s = %d %s, want 200 with JSON", path, answer.Status, answer.Body)
	}
	members := make(map[string]string)
	flatten(members, "", body)
	return members, nil
}

func flatten(members map[string]string, path string, value any) {
	if ownMembers.MatchString(path) {
		return
	}
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			flatten(members, path+"."+name, member)
		}
	case []any:
		for i, element := range value {
			flatten(members, path+"."+placeOf(i, element), element)
		}
	default:
		members[path] = fmt.Sprint(value)
	}
}

// placeOf names an element of a list. A node lists claims in the order in which it got them, so they go
// by their IDs.
func placeOf(i int, element any) string {
	if object, ok := element.(map[string]any); ok && object["claimId"] != nil {
		return fmt.Sprint(object["claimId"])
	}
	return fmt.Sprint(i)
}

// wantFacts checks that the answers on which the nodes agree are also the right ones.
func (s *story) wantFacts(i int) {
	s.t.Helper()
	ctx, node := s.t.Context(), s.reader(i)
	for _, claim := range s.logged {
		held, err := node.Claim(ctx, claim.ID())
		s.Must(err)
		if k := held.Key; k.LoggedAfterEnd != (claim == s.forged) ||
			k.PredatesKey != (claim == s.backdated) {
			s.t.Errorf("the claim of %s from %s has the key %s", claim.Domain, claim.Timestamp, asJSON(k))
		}
		verdict, err := node.Verify(ctx, claim.Raw(), client.VerifyOptions{})
		s.Must(err)
		if asJSON(verdict.KeyStatus) != asJSON(held.Key) {
			s.t.Errorf("the verdict is %s, and the stored claim has the key %s", asJSON(verdict), asJSON(held.Key))
		}
	}
	for domain, excluded := range map[string]uint64{s.shop.domain: 0, s.robbed.domain: 1, s.sold.domain: 0} {
		h, err := node.History(ctx, client.Person{Subject: customerOf(domain)})
		s.Must(err)
		if h.Excluded != excluded || h.LastLogged.Sub(h.FirstLogged) < 8*year {
			s.t.Errorf("the history at %s is %s", domain, asJSON(h))
		}
	}
	const sellers = `now unverified, then "gazette.test", succeeded, like gazette.test, anchor domain`
	for file, want := range map[string][]string{
		"wrong":        {"now herald.test, anchor domain, revoked"},
		"kept":         {"now herald.test, anchor domain"},
		"the last day": {"now herald.test, anchor domain"},
		"sold":         {"now gazette.test, anchor domain", sellers},
		"corrected":    {sellers + ", revoked"},
		"unwelcome":    {sellers},
	} {
		found, err := node.LookUp(ctx, hashOfFile(file), "")
		s.Must(err)
		var got []string
		for _, a := range found.Assertions {
			facts := domainFacts(&a) + ", anchor " + a.Anchor
			if a.Revoked {
				facts += ", revoked"
			}
			got = append(got, facts)
		}
		if !slices.Equal(got, want) {
			s.t.Errorf("about %q the node states %q, want %q", file, got, want)
		}
	}
}

// nodeSigner returns the i-th node's domain with its present key.
func (w *world) nodeSigner(i int) signer {
	w.t.Helper()
	key, err := pemfile.ReadPrivateKey(w.Node(i).KeyFile)
	w.Must(err)
	return signer{w.Node(i).Domain, key}
}
