package protocol

import (
	"mirnode/internal/base/screen"
	"mirnode/internal/base/strictjson"
)

// screenMetadata rejects metadata that seems to hold personal data, in any name or value at any
// depth. The error is an *Error with InvalidSchema that gives the position and does not repeat the
// data.
func screenMetadata(metadata strictjson.Value) error {
	s := new(screening)
	s.value(metadata, "")
	if s.found == "" {
		return nil
	}
	return refuse(InvalidSchema,
		"a signed claim is permanently public: leave personal data out, or refer to it by an opaque ID or a keyed hash",
		"%s looks like %s", s.where, s.found)
}

// screening searches metadata until it has found something.
type screening struct {
	path  path
	where string
	found string
}

// value screens v, the value of the member name, or an element of it.
func (s *screening) value(v strictjson.Value, name string) {
	switch v.Kind() {
	case strictjson.Object:
		for i := 0; i < v.Len() && s.found == ""; i++ {
			m := v.Member(i)
			if found := screen.Text("", m.Name.Text); found != "" {
				s.where, s.found = "a member's name in "+s.path.String(), found
				return
			}
			s.path.enterMember(&m.Name)
			s.value(m.Value, m.Name.Text)
			s.path.leave()
		}
	case strictjson.Array:
		for i := 0; i < v.Len() && s.found == ""; i++ {
			s.path.enterElement(i)
			s.value(v.Element(i), name)
			s.path.leave()
		}
	case strictjson.String:
		s.note(screen.Text(name, v.Text()))
	case strictjson.Number:
		s.note(screen.Number(name, v.Literal()))
	}
}

func (s *screening) note(found string) {
	if found != "" {
		s.where, s.found = s.path.String(), found
	}
}
