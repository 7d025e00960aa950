// Package reply decides whether an answer of success is a node's answer to the request that was sent.
// Proxies, caches and filters for robots answer with status 200 too, so the status proves nothing.
//
// A JSON answer must have the required member of its type, and must name the hash or the ID that was
// asked for (compare.go). A stream must have the media type that was asked for, and must be whole
// (stream.go). A list must not lead back to one of its pages (cursors.go).
//
// routes.go describes each route once for package client and the commands: what its answer repeats, whether
// the request may be sent again (repeat.go), and which command sends it.
//
// The checks require only what nodes have sent since 0.11. They compare no addresses or domains, which
// a node may spell differently. They catch accidents, and not a node that lies: signed records and
// proofs do that.
package reply

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
)

// Request is what a client has sent.
type Request struct {
	Method string // "" is GET
	Target string // the escaped path, with any query
	Body   []byte
}

// Decode reads the answer to a request into a pointer to a struct. Besides the errors of [Unmarshal],
// it fails if the answer is about something else, or contradicts an option of the request.
func Decode(r Request, body []byte, answer any) error {
	if err := Unmarshal(body, answer); err != nil {
		return err
	}
	return compare(r, body)
}

// Unmarshal reads a JSON answer into a pointer to a struct, and ignores unknown members. It fails if
// the member of a field with the tag answer:"required" is missing.
func Unmarshal(body []byte, answer any) error {
	if err := json.Unmarshal(body, answer); err != nil {
		return err
	}
	value := reflect.ValueOf(answer).Elem()
	if value.Kind() != reflect.Struct {
		return nil
	}
	var members object
	for _, field := range reflect.VisibleFields(value.Type()) {
		if field.Tag.Get("answer") != "required" || !value.FieldByIndex(field.Index).IsZero() {
			continue
		}
		if members == nil {
			members = objectOf(body)
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if err := members.require(name); err != nil {
			return err
		}
	}
	return nil
}

// Result checks the result for one document of a batch. A success must have an ID, which for a claim
// is that claim's own. Only the node knows the ID of an event.
func Result(document []byte, status int, claimID string) error {
	switch {
	case status < 200:
		return errors.New("it has no status for a claim")
	case status >= 300:
		return nil
	case claimID == "":
		return errors.New("it has no ID for a claim")
	}
	return differs("claimId", claimID, sentClaim(&question{body: document}))
}

// differs returns an error if a member does not have the wanted value, regardless of case. Any value
// passes if want is "".
func differs(member, got, want string) error {
	if want == "" || strings.EqualFold(got, want) {
		return nil
	}
	return fmt.Errorf("its %s is %.80q, but the request was for %s", member, got, want)
}

// object is a JSON object whose members are not yet decoded.
type object map[string]json.RawMessage

// objectOf returns an empty object for anything that is not a JSON object.
func objectOf(data []byte) (o object) {
	_ = json.Unmarshal(data, &o)
	return o
}

func (o object) require(name string) error {
	if _, ok := o[name]; !ok {
		return fmt.Errorf("it has no member %q", name)
	}
	return nil
}

// text returns the string at a path such as "assertion.id", or "" if there is none.
func (o object) text(path string) (text string) {
	name, rest, nested := strings.Cut(path, ".")
	if nested {
		return objectOf(o[name]).text(rest)
	}
	_ = json.Unmarshal(o[name], &text)
	return text
}
