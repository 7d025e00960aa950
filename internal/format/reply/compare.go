package reply

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"strings"

	"mirnode/internal/format/filename"
	"mirnode/protocol"
)

// question is a parsed request.
type question struct {
	path  string // escaped
	query url.Values
	body  []byte
}

// compare returns an error if an answer does not belong to a request.
func compare(r Request, body []byte) error {
	route := RouteOf(r.Method, r.Target)
	target, query, _ := strings.Cut(r.Target, "?")
	q := &question{path: target, body: r.Body}
	q.query, _ = url.ParseQuery(query) // a node refuses a malformed query
	if e := route.echo; e.member != "" {
		if err := differs(e.member, objectOf(body).text(e.member), e.want(q)); err != nil {
			return err
		}
	}
	if route.check == nil {
		return nil
	}
	return route.check(q, objectOf(body))
}

// segment returns the function that reads the nth segment of the path, counted from 1.
func segment(n int) func(*question) string {
	return func(q *question) string {
		text, _ := url.PathUnescape(strings.Split(q.path, "/")[n])
		return text
	}
}

// namedID returns the function that reads the second segment of the path if it is an ID with a prefix. Other
// routes, such as GET /assertions/similar, have a word there.
func namedID(prefix string) func(*question) string {
	return func(q *question) string {
		if id := segment(2)(q); strings.HasPrefix(id, prefix) {
			return id
		}
		return ""
	}
}

func parameter(name string) func(*question) string {
	return func(q *question) string { return q.query.Get(name) }
}

// askedRecord returns the hash of the record whose receipt is wanted. A receipt has no claim's or
// assertion's ID.
func askedRecord(q *question) string {
	if id := q.query.Get("id"); !strings.Contains(id, "_") {
		return id
	}
	return ""
}

// The following functions return "" for a document that they cannot parse, since a newer node may
// accept it.

func sentSubject(q *question) string { return objectOf(q.body).text("subject") }

func sentClaim(q *question) string {
	claim, err := protocol.ParseClaim(q.body)
	if err != nil {
		return ""
	}
	return claim.ID()
}

func sentDeclaration(q *question) string {
	declaration, err := protocol.ParseDeclaration(protocol.Kind(segment(2)(q)), q.body)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%x", declaration.RecordHash())
}

func sentAssertion(q *question) string { return assertionID(objectOf(q.body)) }

// assertionID reads a signed payload, which is sent as an object or as a string.
func assertionID(sent object) string {
	payload, err := protocol.ParsePayload([]byte(cmp.Or(sent.text("payload"), string(sent["payload"]))))
	if err != nil {
		return ""
	}
	return payload.ID()
}

func sentKey(q *question) string {
	key, err := protocol.ParseIssuerKey("", objectOf(q.body).text("publicKey"))
	if err != nil {
		return ""
	}
	return key.Fingerprint
}

// checkSubjects checks that a list has only claims about the subject that was asked for.
func checkSubjects(q *question, answer object) error {
	if !q.query.Has("subject") {
		return nil
	}
	var claims []object
	_ = json.Unmarshal(answer["claims"], &claims) // the caller's type has checked the form
	for _, stored := range claims {
		if err := differs("subject", stored.text("claim.subject"), q.query.Get("subject")); err != nil {
			return err
		}
	}
	return nil
}

// checkVerdict checks the ID in a verdict on a claim. A rejection may have none.
func checkVerdict(q *question, answer object) error {
	if id := answer.text("claimId"); id != "" {
		return differs("claimId", id, sentClaim(q))
	}
	return nil
}

// checkKeyFacts requires the node's verdict on each key that has compromise notices. A missing
// verdict would look as if none of the notices counted.
func checkKeyFacts(_ *question, answer object) error {
	var keys []object
	_ = json.Unmarshal(answer["keyFacts"], &keys) // the caller's type has checked the form
	for _, facts := range keys {
		if facts["compromises"] != nil && facts["thefts"] == nil {
			return errors.New("it does not say which notices of a theft count")
		}
	}
	return nil
}

// checkLookups checks that every file has its own answer.
func checkLookups(q *question, answer object) error {
	var hashes []string
	_ = json.Unmarshal(objectOf(q.body)["hashes"], &hashes) // a look-up by content codes has none
	results := objectOf(answer["results"])
	for _, hash := range hashes {
		if err := differs("artifactHash", results.text(strings.ToLower(hash)+".artifactHash"), hash); err != nil {
			return err
		}
	}
	return nil
}

// checkWrites checks that each proof in the answer to a batch is about the assertion that its write
// has created or named.
func checkWrites(q *question, answer object) error {
	var writes []object
	var results []struct { // one pass, because the proofs are most of an import's bytes
		Proven struct{ Assertion struct{ ID string } }
	}
	_ = json.Unmarshal(objectOf(q.body)["writes"], &writes) // the caller compares their numbers
	_ = json.Unmarshal(answer["results"], &results)
	for i, write := range writes[:min(len(writes), len(results))] {
		got := results[i].Proven.Assertion.ID
		if got == "" { // a refusal, or a content code
			continue
		}
		want := cmp.Or(assertionID(objectOf(write["assertion"])), assertionID(objectOf(write["supersession"])),
			write.text("assertionId"))
		if err := differs("assertion.id", got, want); err != nil {
			return err
		}
	}
	return nil
}

// checkEdit checks that an assertion has the values that an edit has sent, because a read of the same path gets
// the same kind of answer.
func checkEdit(q *question, answer object) error {
	assertion := objectOf(answer["assertion"])
	if assertion["withheld"] != nil || answer["withheld"] != nil { // its texts are not shown
		return nil
	}
	metadata := objectOf(assertion["metadata"])
	edit := objectOf(q.body)
	if filename.Repeats(edit.text("displayName"), edit.text("originalFilename")) { // the home drops it
		delete(edit, "displayName")
	}
	for name, sent := range edit {
		got := metadata[name]
		isPrivate := name == "note" || name == "originalFilename" || name == "noContentCode"
		if isPrivate {
			got = answer[name]
		}
		isShown := !isPrivate || got != nil
		if isShown && !reflect.DeepEqual(valueOf(got), valueOf(sent)) {
			return fmt.Errorf("its %s is not the one that was sent", name)
		}
	}
	return nil
}

// valueOf decodes a member of an edit. It returns nil for each way of writing that there is none.
func valueOf(raw json.RawMessage) (value any) {
	_ = json.Unmarshal(raw, &value) // a missing member stays nil
	if list, isList := value.([]any); value == "" || (isList && len(list) == 0) {
		return nil
	}
	return value
}

// checkStart checks that events have a key now, and the visibility that was chosen.
func checkStart(q *question, answer object) error {
	if valueOf(answer["keys"]) == nil {
		return errors.New("it has no key for events")
	}
	return differs("visibility", answer.text("visibility"), objectOf(q.body).text("visibility"))
}

// checkPeerOrder requires the member that confirms an order about a peer. All these orders share one
// type, which therefore has no required member.
func checkPeerOrder(q *question, answer object) error {
	members := map[string]string{
		"retry": "asked", "block": "blocked", "unblock": "unblocked", "add": "added", "remove": "removed",
	}
	return answer.require(members[segment(4)(q)])
}
