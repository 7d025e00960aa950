package document

import (
	"encoding/json"
	"strings"
)

// maxDepth bounds the nesting of JSON, and with it how often findObjects reads any one byte. It leaves
// room around the deepest claim.
const maxDepth = 64

// value is what Identify needs to know about a JSON value.
type value struct {
	text      string            // as it is spelled
	members   map[string]string // the texts of an object's members, by their decoded names
	claims    []string          // the outermost claims in it, or the value itself
	duplicate bool              // it has an object with two members of one name, at any depth
}

func (v *value) has(name string) bool { return v.members[name] != "" }

// findObjects returns the outermost JSON objects in a text, and the rest of the text. Unlike package
// strictjson it reads past a duplicate member, so that a duplicate cannot hide a claim.
func findObjects(text string) (objects []value, rest string) {
	var outside strings.Builder
	for {
		start := strings.IndexByte(text, '{')
		if start < 0 {
			return objects, outside.String() + text
		}
		outside.WriteString(text[:start])
		text = text[start:]
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber() // a number may be too large for a float
		if object, ok := readValue(decoder, text, 1); ok {
			objects = append(objects, object)
			outside.WriteByte(' ')
			text = text[len(object.text):]
		} else {
			outside.WriteByte('{')
			text = text[1:]
		}
	}
}

// readValue reads the next value from a decoder of text, and reports whether there is one.
func readValue(decoder *json.Decoder, text string, depth int) (v value, ok bool) {
	start := decoder.InputOffset()
	token, err := decoder.Token()
	if err != nil {
		return v, false
	}
	if opening, nested := token.(json.Delim); nested {
		if depth > maxDepth || !v.readChildren(decoder, text, opening, depth) {
			return v, false
		}
	}
	v.text = strings.TrimLeft(text[start:decoder.InputOffset()], space+",:")
	if v.isClaim() {
		v.claims = []string{v.text}
	}
	return v, true
}

// readChildren reads the rest of an object or an array, and reports whether it is well-formed.
func (v *value) readChildren(decoder *json.Decoder, text string, opening json.Delim, depth int) bool {
	v.members = map[string]string{}
	for decoder.More() {
		var name json.Token
		if opening == '{' {
			var err error
			if name, err = decoder.Token(); err != nil {
				return false
			}
		}
		child, ok := readValue(decoder, text, depth+1)
		if !ok {
			return false
		}
		v.claims = append(v.claims, child.claims...)
		v.duplicate = v.duplicate || child.duplicate
		if name, isMember := name.(string); isMember {
			v.duplicate = v.duplicate || v.has(name)
			v.members[name] = child.text
		}
	}
	_, err := decoder.Token() // the closing bracket
	return err == nil
}
