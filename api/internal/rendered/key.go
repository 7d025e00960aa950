package rendered

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"reflect"
	"sync"
)

// Key identifies all that a body is rendered from.
type Key [sha256.Size]byte

// usualBytes is enough for the values of an ordinary page.
const usualBytes = 4096

// KeyOf returns the key of a value, and roughly how many bytes of data the value holds. It follows
// pointers, and reads every field that lacks the tag `rendered:"-"`, so that no new field can be
// forgotten. The value must have no cycles. A map, a function or a channel in it causes a panic.
func KeyOf(value any) (key Key, bytes int) {
	encoded := appendValue(make([]byte, 0, usualBytes), reflect.ValueOf(&value).Elem())
	return sha256.Sum256(encoded), len(encoded)
}

// appendValue encodes a value so that no other value of its type begins with the same bytes.
func appendValue(b []byte, v reflect.Value) []byte {
	switch kind := v.Kind(); {
	case kind == reflect.String:
		return appendText(b, v.String())
	case kind == reflect.Bool:
		return appendFlag(b, v.Bool())
	case v.CanInt():
		return binary.AppendVarint(b, v.Int())
	case v.CanUint():
		return binary.AppendUvarint(b, v.Uint())
	case v.CanFloat():
		return binary.AppendUvarint(b, math.Float64bits(v.Float()))
	case kind == reflect.Struct:
		for _, i := range fieldsOf(v.Type()) {
			b = appendValue(b, v.Field(i))
		}
		return b
	case kind == reflect.Slice, kind == reflect.Array:
		b = binary.AppendVarint(b, int64(v.Len()))
		for i := range v.Len() {
			b = appendValue(b, v.Index(i))
		}
		return b
	case kind == reflect.Pointer, kind == reflect.Interface:
		return appendTarget(b, v.Elem())
	default:
		panic("rendered: a key cannot contain a " + v.Type().String())
	}
}

// appendTarget encodes what a pointer or an interface holds, which may be nothing.
func appendTarget(b []byte, target reflect.Value) []byte {
	if !target.IsValid() {
		return appendText(b, "")
	}
	return appendValue(appendText(b, target.Type().String()), target)
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendFlag(b []byte, set bool) []byte {
	if set {
		return append(b, 1)
	}
	return append(b, 0)
}

// knownFields has the results of fieldsOf, because reading tags is slow.
var knownFields sync.Map

// fieldsOf returns the indexes of those fields of a struct that belong in a key.
func fieldsOf(t reflect.Type) []int {
	if known, found := knownFields.Load(t); found {
		return known.([]int)
	}
	var fields []int
	for field := range t.Fields() {
		if field.Tag.Get("rendered") != "-" {
			fields = append(fields, field.Index[0])
		}
	}
	knownFields.Store(t, fields)
	return fields
}
