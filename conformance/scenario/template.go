package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/untrusted"
)

// Bounds of templates.
const (
	maxTemplateDepth = 8
	maxExpanded      = 32 << 20 // bytes of one string
)

// object is something that a step made: its text, and its parts by name.
type object struct {
	text  string
	parts map[string]string
	held  any // internal data of the verbs that made it
}

// parseJSON reads JSON, with numbers as text.
func parseJSON(raw []byte) (any, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) { // More would miss a bracket
		return nil, errors.New("data after the JSON value")
	}
	return v, nil
}

// writeJSON writes a value without HTML escapes.
func writeJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}

// expandJSON replaces the templates in all strings of a JSON text. It reads the clock only once, because a
// record's times must keep their order, and the members are expanded in a random one.
func (p *play) expandJSON(raw json.RawMessage) (json.RawMessage, error) {
	p.expanding = p.world.Now()
	defer func() { p.expanding = time.Time{} }()
	v, err := parseJSON(raw)
	if err != nil {
		return nil, err
	}
	if v, err = p.expandValue(v); err != nil {
		return nil, err
	}
	return writeJSON(v)
}

func (p *play) expandValue(v any) (any, error) {
	var err error
	switch v := v.(type) {
	case string:
		return p.expand(v, 0)
	case []any:
		for i := range v {
			if v[i], err = p.expandValue(v[i]); err != nil {
				return nil, err
			}
		}
	case map[string]any:
		expanded := make(map[string]any, len(v))
		for name, member := range v {
			key, err := p.expandText(name, 0)
			if err != nil {
				return nil, err
			}
			if expanded[key], err = p.expandValue(member); err != nil {
				return nil, err
			}
		}
		return expanded, nil
	}
	return v, nil
}

// expand replaces the templates in a string. A string that is a single template returns its value
// unchanged.
func (p *play) expand(s string, depth int) (any, error) {
	parts, err := splitTemplates(s)
	if err != nil {
		return nil, err
	}
	if len(parts) == 1 && parts[0].template {
		return p.value(parts[0].text, depth)
	}
	return p.fill(parts, depth, func(text string) (string, error) { return text, nil })
}

// fill joins the parts of a string, with the templates' texts as encode returns them.
func (p *play) fill(parts []templatePart, depth int, encode func(string) (string, error)) (string, error) {
	var b strings.Builder
	for _, part := range parts {
		if !part.template {
			b.WriteString(part.text)
			continue
		}
		v, err := p.value(part.text, depth)
		if err != nil {
			return "", err
		}
		t, err := textOf(v)
		if err == nil {
			t, err = encode(t)
		}
		if err != nil {
			return "", fmt.Errorf("${%s}: %w", part.text, err)
		}
		if b.WriteString(t); b.Len() > maxExpanded {
			return "", errors.New("the text grows too long")
		}
	}
	return b.String(), nil
}

func (p *play) expandText(s string, depth int) (string, error) {
	v, err := p.expand(s, depth)
	if err != nil {
		return "", err
	}
	return textOf(v)
}

// textOf writes a value into a string: strings unchanged, all else as JSON.
func textOf(v any) (string, error) {
	if s, ok := v.(string); ok {
		return s, nil
	}
	b, err := writeJSON(v)
	return string(b), err
}

// templatePart is a piece of a string: plain text, or the content of ${…}.
type templatePart struct {
	text     string
	template bool
}

// splitTemplates cuts a string into plain text and templates.
func splitTemplates(s string) ([]templatePart, error) {
	var parts []templatePart
	plain := ""
	for s != "" {
		switch {
		case strings.HasPrefix(s, "$${"):
			plain, s = plain+"${", s[3:]
		case strings.HasPrefix(s, "${"):
			end := closing(s)
			if end < 0 {
				return nil, fmt.Errorf("%q: a ${ without its }", shorten(s))
			}
			if plain != "" {
				parts, plain = append(parts, templatePart{text: plain}), ""
			}
			parts, s = append(parts, templatePart{s[2:end], true}), s[end+1:]
		default:
			next := strings.IndexByte(s[1:], '$') + 1
			if next == 0 {
				next = len(s)
			}
			plain, s = plain+s[:next], s[next:]
		}
	}
	if plain != "" || len(parts) == 0 {
		parts = append(parts, templatePart{text: plain})
	}
	return parts, nil
}

// closing finds the } that ends the ${ at the start of s.
func closing(s string) int {
	open := 0
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '{': // of a nested template, or of JSON
			open++
		case '}':
			if open--; open == 0 {
				return i
			}
		}
	}
	return -1
}

// value returns a template's value.
func (p *play) value(name string, depth int) (any, error) {
	if depth >= maxTemplateDepth {
		return nil, errors.New("templates are nested too deeply")
	}
	name, err := p.expandText(name, depth+1)
	if err != nil {
		return nil, err
	}
	kind, of, has := strings.Cut(name, ":")
	if has {
		if f, ok := functions()[kind]; ok {
			v, err := f(p, of)
			if err != nil {
				return nil, fmt.Errorf("${%s}: %w", shorten(name), err)
			}
			return v, nil
		}
	}
	switch {
	case name == "unique":
		return p.unique, nil
	case name == "suffix":
		return p.world.Suffix, nil
	case name == "unix":
		return json.Number(strconv.FormatInt(p.now().Unix(), 10)), nil
	case isNow(name):
		return p.instant(name)
	}
	return p.saved(name)
}

// checkTemplates finds templates that no run could replace: without an end, or with an unknown
// function.
func checkTemplates(raw json.RawMessage) error {
	v, err := parseJSON(raw)
	if err != nil {
		return err
	}
	return visitStrings(v, func(s string) error { return checkTemplate(s, 0) })
}

func checkTemplate(s string, depth int) error {
	parts, err := splitTemplates(s)
	if err != nil {
		return err
	}
	for _, part := range parts {
		if !part.template {
			continue
		}
		if depth >= maxTemplateDepth {
			return errors.New("templates are nested too deeply")
		}
		if kind, _, has := strings.Cut(part.text, ":"); has {
			if _, known := functions()[kind]; !known {
				var all []string
				for name := range functions() {
					all = append(all, name)
				}
				return unknown("template", kind, all)
			}
		}
		if err := checkTemplate(part.text, depth+1); err != nil {
			return err
		}
	}
	return nil
}

func visitStrings(v any, visit func(string) error) error {
	switch v := v.(type) {
	case string:
		return visit(v)
	case []any:
		for _, e := range v {
			if err := visitStrings(e, visit); err != nil {
				return err
			}
		}
	case map[string]any:
		for name, e := range v {
			if err := errors.Join(visit(name), visitStrings(e, visit)); err != nil {
				return err
			}
		}
	}
	return nil
}

// shorten returns the beginning of untrusted text for an error.
func shorten(s string) string { return untrusted.Cut(s, 300) }
