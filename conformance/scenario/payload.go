package scenario

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"mirnode/internal/base/strictjson"
)

// member is one member of a payload or of a request's body.
type member struct {
	name  string
	value json.RawMessage
}

// members is a JSON object with ordered members: the order is signed, and up to the signer.
type members []member

// text adds a string member.
func (m members) text(name, value string) members {
	return append(m, member{name, strictjson.AppendString(nil, value)})
}

// changed returns the object with some members set, new ones sorted by name, and others removed.
func (m members) changed(set map[string]json.RawMessage, remove []string) members {
	out := slices.DeleteFunc(slices.Clone(m), func(one member) bool { return slices.Contains(remove, one.name) })
	for _, name := range slices.Sorted(maps.Keys(set)) {
		if at := slices.IndexFunc(out, func(one member) bool { return one.name == name }); at >= 0 {
			out[at].value = set[name]
		} else {
			out = append(out, member{name, set[name]})
		}
	}
	return out
}

// The layouts of a payload.
const (
	layoutCanonical = "canonical" // names sorted, no white space
	// as JSON.stringify writes an object: in insertion order, without white space
	layoutWritten = "written"
	layoutSpaced  = "spaced" // the same order, indented
)

// write encodes the object. Values are simple: strings in canonical encoding, all else without
// white space.
func (m members) write(layout string) ([]byte, error) {
	open, between, colon, end := "{", ",", ":", "}"
	switch layout {
	case layoutCanonical:
		m = slices.Clone(m)
		slices.SortFunc(m, func(a, b member) int { return cmp.Compare(a.name, b.name) })
	case layoutWritten:
	case layoutSpaced:
		open, between, colon, end = "{\n  ", ",\n  ", ": ", "\n}"
	default:
		return nil, fmt.Errorf("no layout %q: %s, %s or %s", layout, layoutCanonical, layoutWritten, layoutSpaced)
	}
	out := []byte(open)
	for i, one := range m {
		if i > 0 {
			out = append(out, between...)
		}
		out = append(strictjson.AppendString(out, one.name), colon...)
		value, err := canonicalValue(one.value)
		if err != nil {
			return nil, fmt.Errorf("member %s: %w", one.name, err)
		}
		out = append(out, value...)
	}
	return append(out, end...), nil
}

// canonicalValue writes one value: a string with canonical escapes, all else unchanged but for
// white space.
func canonicalValue(value json.RawMessage) ([]byte, error) {
	var text string
	if len(value) > 0 && value[0] == '"' {
		if err := json.Unmarshal(value, &text); err != nil {
			return nil, fmt.Errorf("read a string: %w", err)
		}
		return strictjson.AppendString(nil, text), nil
	}
	var out bytes.Buffer
	if err := json.Compact(&out, value); err != nil {
		return nil, fmt.Errorf("read a value: %w", err)
	}
	return out.Bytes(), nil
}
