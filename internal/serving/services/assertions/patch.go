package assertions

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirnode/internal/base/nearest"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

// MaxPatchBytes bounds the body of an edit. It has room for all members at their greatest length,
// with every character escaped.
const MaxPatchBytes = 32 << 10

// Change is an edit of one member. If Set is true, Value replaces the member, and the zero value
// removes it.
type Change[T any] struct {
	Set   bool
	Value T
}

// Patch is an edit of an assertion's unsigned metadata and note, like a JSON merge patch (RFC
// 7396): members that are not set stay.
type Patch struct {
	DisplayName, OriginalFilename, ArtifactMimeType, Context, Note Change[string]
	ArtifactByteSize                                               Change[*uint64]
	Tags                                                           Change[[]string]
	NoContentCode                                                  Change[bool]
}

// patchMembers are the members of an edit.
var patchMembers = []string{"displayName", "originalFilename", "artifactMimeType", "artifactByteSize", "tags",
	"context", "note", "noContentCode"}

// ParsePatch parses an edit: an object of the members that change, where null removes one. Edit
// checks the values. The error is a refusal.
func ParsePatch(body []byte) (Patch, error) {
	var p Patch
	if len(body) > MaxPatchBytes {
		return p, invalid("send a smaller edit",
			"the edit has %d bytes, and at most %d are allowed", len(body), MaxPatchBytes)
	}
	root, err := strictjson.Parse(body, strictjson.Limits{Depth: 2, Values: 64})
	if err != nil {
		hint := "send an object with the members that you want to change"
		if errors.Is(err, strictjson.ErrDuplicateName) {
			hint = "name each member once"
		}
		return p, invalid(hint, "the edit is not valid JSON: %v", err)
	}
	if root.Kind() != strictjson.Object || root.Len() == 0 {
		return p, invalid("send an object with the members that you want to change; null removes a member",
			"the edit is %v without members", root.Kind())
	}
	for i := range root.Len() {
		if err := p.take(root.Member(i)); err != nil {
			return Patch{}, err
		}
	}
	return p, nil
}

// take parses one member.
func (p *Patch) take(m *strictjson.Member) error {
	texts := map[string]*Change[string]{
		"displayName": &p.DisplayName, "originalFilename": &p.OriginalFilename,
		"artifactMimeType": &p.ArtifactMimeType, "context": &p.Context, "note": &p.Note,
	}
	null := m.Value.Kind() == strictjson.Null
	text, isText := texts[m.Name.Text]
	switch {
	case m.Name.Bad || !slices.Contains(patchMembers, m.Name.Text):
		return unknownChange(m.Name.Text)
	case isText && null:
		text.Set = true
	case isText:
		if m.Value.Kind() != strictjson.String || m.Value.Bad() {
			return invalid("", "%s is %v instead of a string of valid UTF-8, or null", m.Name.Text, m.Value.Kind())
		}
		*text = Change[string]{true, m.Value.Text()}
	case m.Name.Text == "noContentCode":
		if m.Value.Kind() != strictjson.Bool && !null {
			return invalid("", "noContentCode is %v instead of true or false", m.Value.Kind())
		}
		p.NoContentCode = Change[bool]{true, m.Value.Literal() == "true"}
	case m.Name.Text == "tags":
		return p.takeTags(m.Value, null)
	default:
		return p.takeSize(m.Value, null)
	}
	return nil
}

// unknownChange refuses an unknown member, and suggests a similar name.
func unknownChange(name string) error {
	hint := "the allowed members are " + strings.Join(patchMembers, ", ") +
		"; what was signed cannot change: supersede the assertion instead"
	if near := nearest.Name(name, patchMembers); near != "" {
		hint = fmt.Sprintf("did you mean %q?", near)
	}
	return invalid(hint, "unknown member %s", untrusted.Quote(name))
}

func (p *Patch) takeTags(v strictjson.Value, null bool) error {
	if p.Tags.Set = true; null {
		return nil
	}
	if v.Kind() != strictjson.Array {
		return invalid("", "tags is %v instead of an array of strings, or null", v.Kind())
	}
	for i := range v.Len() {
		if tag := v.Element(i); tag.Kind() == strictjson.String && !tag.Bad() {
			p.Tags.Value = append(p.Tags.Value, tag.Text())
			continue
		}
		return invalid("", "tags has %v instead of a string of valid UTF-8", v.Element(i).Kind())
	}
	return nil
}

func (p *Patch) takeSize(v strictjson.Value, null bool) error {
	if p.ArtifactByteSize.Set = true; null {
		return nil
	}
	n, err := strconv.ParseUint(v.Literal(), 10, 64)
	if err != nil || v.Kind() != strictjson.Number {
		return invalid("", "artifactByteSize is neither a whole number nor null")
	}
	p.ArtifactByteSize.Value = &n
	return nil
}

// values returns the metadata that the edit sets, with the file's name.
func (p *Patch) values() *protocol.AssertionMetadata {
	return &protocol.AssertionMetadata{
		DisplayName: p.DisplayName.Value, OriginalFilename: p.OriginalFilename.Value,
		ArtifactMimeType: p.ArtifactMimeType.Value, ArtifactByteSize: p.ArtifactByteSize.Value,
		Context: p.Context.Value, Tags: p.Tags.Value,
	}
}

// apply returns the public metadata after the edit. An edit of the file's name removes a name that is
// public, and ignores a title that only repeats the new name.
func (p *Patch) apply(public protocol.AssertionMetadata) *protocol.AssertionMetadata {
	if p.OriginalFilename.Set {
		takeName(&public)
	}
	sent := p.values()
	takeName(sent)
	if sent.DisplayName == p.DisplayName.Value {
		change(&public.DisplayName, p.DisplayName)
	}
	change(&public.ArtifactMimeType, p.ArtifactMimeType)
	change(&public.Context, p.Context)
	change(&public.ArtifactByteSize, p.ArtifactByteSize)
	change(&public.Tags, p.Tags)
	return &public
}

func change[T any](to *T, c Change[T]) {
	if c.Set {
		*to = c.Value
	}
}
