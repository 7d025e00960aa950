package scenario

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"mirnode/internal/base/strictjson"
)

// verb runs a step.
type verb struct {
	check   func(args json.RawMessage) error // decodes the members strictly, with their templates
	run     func(ctx context.Context, p *play, args json.RawMessage) error
	expands bool // it replaces the templates itself
	answers bool // it sets play.answer, for expect and save
}

// verbs is the table of all verbs.
func verbs() map[string]verb {
	return map[string]verb{
		"publish":      verbOf(publish),
		"withdraw":     verbOf(withdraw),
		"claim":        verbOf(makeClaim),
		"request":      answeringVerb(request),
		"expectSame":   verbOf(expectSame),
		"expectNames":  verbOf(expectNames),
		"inside":       verbOf(inside),
		"expectInside": verbOf(expectInside),
		"choice":       expandingVerb(choose),
		"feature":      verbOf(requireFeature),
		"note":         verbOf(note),
		"keypair":      verbOf(makeKeypair),
		"sign":         verbOf(signText),
		"record":       verbOf(makeRecord),
		"signedNote":   verbOf(makeSignedNote),
		"cosigned":     verbOf(checkCosigned),
		"issuer":       verbOf(makeIssuer),
		"assertion":    verbOf(makeAssertion),
		"contentCode":  verbOf(makeContentCode),
		"revocation":   verbOf(makeRevocation),
		"raw":          answeringVerb(raw),
		"flood":        answeringVerb(flood),
		"checkpoint":   answeringVerb(checkpoint),
		"readLog":      answeringVerb(readLog),
		"readIndex":    answeringVerb(readIndex),
		"proved":       answeringVerb(lookUpProved),
		"included":     answeringVerb(included),
		"receipt":      answeringVerb(receipt),
		"head":         answeringVerb(checkpointOf),
		"consistent":   verbOf(consistent),
		"forkProven":   verbOf(forkProven),
		"submissions":  answeringVerb(submissions),
		"acknowledged": verbOf(acknowledged),
		"peer":         verbOf(playPeer),
		"asked":        answeringVerb(countRequests),
		"looked":       verbOf(checkLooked),
		"linkRequest":  verbOf(makeLinkRequest),
		"vouch":        verbOf(vouch),
		"fault":        verbOf(fault),
		"texts":        answeringVerb(lookUpTexts),
		"mails":        answeringVerb(readMails),
	}
}

// verbOf makes a verb from a function that takes its members as an A: a pointer to a struct, which
// is decoded strictly. Templates are strings, so a member that may have one is a string, a text, or
// a json.RawMessage (any JSON).
func verbOf[A any](run func(ctx context.Context, p *play, args *A) error) verb {
	return verb{
		check: func(raw json.RawMessage) error { return decode(raw, new(A)) },
		run: func(ctx context.Context, p *play, raw json.RawMessage) error {
			args := new(A)
			if err := decode(raw, args); err != nil {
				return err
			}
			return run(ctx, p, args)
		},
	}
}

// answeringVerb is verbOf for a function that sets p.answer.
func answeringVerb[A any](run func(ctx context.Context, p *play, args *A) error) verb {
	v := verbOf(run)
	v.answers = true
	return v
}

// expandingVerb is verbOf for a function that replaces the templates in its members itself.
func expandingVerb[A any](run func(ctx context.Context, p *play, args *A) error) verb {
	v := verbOf(run)
	v.expands = true
	return v
}

// text is a string, for members whose template may be a number or a boolean.
type text string

// UnmarshalJSON takes strings, numbers and booleans.
func (t *text) UnmarshalJSON(b []byte) error {
	var s string
	if len(b) > 0 && b[0] == '"' {
		if err := json.Unmarshal(b, &s); err != nil {
			return err
		}
		*t = text(s)
		return nil
	}
	if len(b) == 0 || strings.ContainsRune("{[n", rune(b[0])) {
		return errors.New("a string, a number or a boolean")
	}
	*t = text(b)
	return nil
}

// texts is a text or a list of texts.
type texts []string

// UnmarshalJSON takes a string, or a list of strings.
func (t *texts) UnmarshalJSON(b []byte) error {
	if len(b) > 0 && b[0] == '[' {
		return json.Unmarshal(b, (*[]string)(t))
	}
	var one string
	err := json.Unmarshal(b, &one)
	*t = texts{one}
	return err
}

// decode decodes a value's JSON strictly into v; the error for an unknown member suggests a known
// one.
func decode(from, v any) error {
	raw, ok := from.(json.RawMessage)
	if !ok {
		var err error
		if raw, err = json.Marshal(from); err != nil {
			return err
		}
	}
	err := strictjson.Unmarshal(raw, v)
	var fault *strictjson.Error
	if errors.As(err, &fault) && errors.Is(err, strictjson.ErrUnknownName) {
		name := fault.Path[strings.LastIndexByte(fault.Path, '/')+1:]
		return fmt.Errorf("%s: %w", fault.Path, unknown("member", name, memberNames(reflect.TypeOf(v))))
	}
	return err
}

// memberNames returns the JSON names in a type and its nested structs.
func memberNames(t reflect.Type) []string {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return memberNames(t.Elem())
	case reflect.Struct:
		var found []string
		for f := range t.Fields() {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
				found = append(found, name)
				found = append(found, memberNames(f.Type)...)
			}
		}
		return found
	default:
		return nil
	}
}
