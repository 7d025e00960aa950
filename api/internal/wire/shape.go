package wire

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/nearest"
	"mirnode/internal/base/strictjson"
)

// Shape describes the members of a JSON object in a request. Each occurs once, and unknown ones are
// refused by name. See [ReadShape].
type Shape []Slot

// Slot is one member of a [Shape].
type Slot struct {
	Name     string
	Required bool
	// Take stores the value. where names the value in errors. null counts as a missing member, and
	// is passed to take only if nulls is set.
	Take  func(v strictjson.Value, where string) error
	nulls bool
}

// ReadShape parses a body that is one object. limits bound its values before they take memory. hint
// is an example of such a body, for errors without a better hint. The error is a *problem, caused
// by a *strictjson.Error if the body is not valid JSON.
func ReadShape(document []byte, limits strictjson.Limits, hint string, s Shape) error {
	v, err := strictjson.Parse(document, limits)
	if err != nil {
		if errors.Is(err, strictjson.ErrDuplicateName) {
			hint = "name each member once"
		}
		return &Problem{Status: http.StatusBadRequest, Message: err.Error(), Hint: hint, Cause: err}
	}
	if v.Kind() != strictjson.Object {
		return BadRequest(hint, "the body is %s, but must be an object", v.Kind())
	}
	return s.Read(v, "", hint)
}

// Read parses an object. where is its name in the body, or "" for the body itself.
func (s Shape) Read(v strictjson.Value, where, hint string) error {
	for i := range v.Len() {
		m := v.Member(i)
		p := s.slot(m.Name)
		if p == nil {
			return s.unknown(m.Name.Text, where)
		}
		if m.Value.Kind() == strictjson.Null && !p.nulls {
			continue
		}
		if err := p.Take(m.Value, memberOf(where, p.Name)); err != nil {
			return err
		}
	}
	for i := range s {
		if !s[i].Required {
			continue
		}
		if m, ok := v.Lookup(s[i].Name); !ok || m.Kind() == strictjson.Null {
			return BadRequest(hint, "%s is missing", memberOf(where, s[i].Name))
		}
	}
	return nil
}

func (s Shape) slot(name strictjson.Name) *Slot {
	for i := range s {
		if s[i].Name == name.Text && !name.Bad {
			return &s[i]
		}
	}
	return nil
}

// unknown is the error for an unknown member. It suggests a similar name.
func (s Shape) unknown(name, where string) error {
	known := make([]string, len(s))
	for i := range s {
		known[i] = s[i].Name
	}
	hint := "allowed members: " + strings.Join(known, ", ")
	if len(known) == 0 {
		hint = "send an empty object, or no body"
	} else if near := nearest.Name(name, known); near != "" {
		hint = fmt.Sprintf("did you mean %q?", near)
	}
	if where != "" {
		return BadRequest(hint, "unknown member %.60q in %s", name, where)
	}
	return BadRequest(hint, "unknown member %.60q", name)
}

// memberOf returns a member's name as errors have it: "revocation.signature".
func memberOf(where, name string) string {
	if where == "" {
		return name
	}
	return where + "." + name
}

// Needs returns an error for a value of another kind.
func Needs(v strictjson.Value, kind strictjson.Kind, where string) error {
	if v.Kind() != kind {
		return BadRequest("send "+kind.String(), "%s is %s, but must be %s", where, v.Kind(), kind)
	}
	if v.Bad() {
		return BadRequest("send text in UTF-8, without lone surrogates", "%s is not text", where)
	}
	return nil
}

// TakeText accepts a string.
func TakeText(to *string) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		*to = v.Text()
		return Needs(v, strictjson.String, where)
	}
}

// TakeTexts accepts a list of at most so many strings.
func TakeTexts(to *[]string, most int) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		if err := Needs(v, strictjson.Array, where); err != nil {
			return err
		}
		if v.Len() > most {
			return BadRequest(fmt.Sprintf("send at most %d", most), "%s has %d items, but at most %d are allowed",
				where, v.Len(), most)
		}
		*to = make([]string, v.Len())
		for i := range *to {
			item := v.Element(i)
			if err := Needs(item, strictjson.String, fmt.Sprintf("%s[%d]", where, i)); err != nil {
				return err
			}
			(*to)[i] = item.Text()
		}
		return nil
	}
}

// TakeBool accepts true and false.
func TakeBool(to *bool) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		*to = v.Literal() == "true"
		return Needs(v, strictjson.Bool, where)
	}
}

// TakeSize accepts an integer from 0 to 2^53-1, which every JSON parser reads exactly.
func TakeSize(to **uint64) func(strictjson.Value, string) error {
	const most = 1<<53 - 1
	return func(v strictjson.Value, where string) error {
		if err := Needs(v, strictjson.Number, where); err != nil {
			return err
		}
		n, err := strconv.ParseUint(v.Literal(), 10, 64)
		if err != nil || n > most {
			return BadRequest("send a whole number, without a fraction or quotes",
				"%s is not a whole number from 0 to %d",
				where, uint64(most))
		}
		*to = &n
		return nil
	}
}

// TakeTime accepts a time.
func TakeTime(to *time.Time) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) (err error) {
		if err := Needs(v, strictjson.String, where); err != nil {
			return err
		}
		if *to, err = time.Parse(time.RFC3339, v.Text()); err != nil {
			return BadRequest("write it like 2026-02-16T15:30:00Z", "%s is not a time with a zone (RFC 3339)", where)
		}
		return nil
	}
}

// TakeObject accepts an object, as JSON.
func TakeObject(to *json.RawMessage) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		*to = json.RawMessage(v.Literal())
		return Needs(v, strictjson.Object, where)
	}
}

// TakeEach accepts a list of 1 to most objects, and passes each to take.
func TakeEach(most int, hint string, take func(strictjson.Value, string) error) func(strictjson.Value, string) error {
	return func(list strictjson.Value, where string) error {
		if err := Needs(list, strictjson.Array, where); err != nil {
			return err
		}
		if list.Len() == 0 || list.Len() > most {
			return BadRequest(hint, "%s has %d items, but must have 1 to %d", where, list.Len(), most)
		}
		for i := range list.Len() {
			item := fmt.Sprintf("%s[%d]", where, i)
			if err := Needs(list.Element(i), strictjson.Object, item); err != nil {
				return err
			}
			if err := take(list.Element(i), item); err != nil {
				return err
			}
		}
		return nil
	}
}
