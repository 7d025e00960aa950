// Package portal makes the pages of people who log in: their account, the portal of their issuers, and the browser
// signer. Like package pages it turns values into bytes. The node writes all that a page shows; the scripts change
// things through the public API, and alone know the private keys. All functions are safe for concurrent use.
package portal

import (
	"bytes"
	"embed"
	"encoding/json"
	"html/template"
	"path"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"mirnode/api/pages"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

//go:embed html js pages.css
var embedded embed.FS

// Page is a template with what it shows.
type Page struct {
	pages.Site
	Template string
	Origin   string // where people log in
	Data     any
}

var templates = language.Cached(func(l *language.Language) *template.Template {
	scriptWords := sync.OnceValue(func() string {
		texts, _ := json.Marshal(words.In(l).With("do.", "portal.type.", "portal.state.",
			"js.file.", "js.code.", "js.problem.", "js.recording.skip", "js.unreachable", "js.copied", "js.selected"))
		return string(texts)
	})
	history := historyWords{l}
	return template.Must(pages.TemplatesIn(l).Funcs(template.FuncMap{
		"sentence": sentence, "standing": words.Standing, "statement": words.StatementOf, "title": title,
		"types": protocol.AssertionTypes, "eventTypes": protocol.CoreTypes, "scopes": hosted.Scopes,
		"trimPrefix": strings.TrimPrefix, "join": strings.Join, "addressForms": accounts.FormsOf,
		"phrase": words.In(l).Phrase, "hasText": words.Has, "recordedAt": recordedAt,
		"answerParts": history.answerParts, "describeCount": history.describeCount, "describeCause": history.describeCause,
		"describeGap": history.describeGap, "describeDates": history.describeDates, "isOutdated": isOutdated,
		"nameHistory": words.NameHistory, "namesakeCautions": words.NamesakeCautions,
		"keyName": keyName, "grouped": grouped, "attentionHeadline": attentionHeadline,
		"conflictSentence": conflictSentence, "signedAfterLoss": signedAfterLoss,
		"signedBeforeDomain": checklist.SignedBeforeDomain, "contextOf": contextOf,
		"labels": func() []position.Label { return position.Labels },
		"menuOf": menuOf, "otherUse": otherUse, "publicPage": publicPage, "recordsLink": recordsLink,
		"recoveryOf": recoveryOf, "addedDuringLoss": addedDuringLoss, "ownerOf": ownerOf,
		"isWayOut": isWayOut, "formerKeys": formerKeys, "leftoversOf": leftoversOf,
		"keysByPerson": keysByPerson, "showsRecord": showsRecord, "contains": slices.Contains[[]string],
		"workingPasskeys": workingPasskeys, "keyLimitWarning": keyLimitWarning, "count": words.Count,
		"fileName": fileName, "signOf": signOf, "meaningOf": meaningOf, "haveSeveralKeys": haveSeveralKeys,
		"day": l.Date, "device": func(stored string) string { return accounts.TranslateDevice(stored, l) },
		"scriptWords": scriptWords, "refusalText": func(english string) refusalText { return translate(l, english) },
	}).ParseFS(embedded, "html/*.html"))
})

// Append appends the page's HTML.
func (p *Page) Append(b []byte) ([]byte, error) {
	out := bytes.NewBuffer(b)
	err := templates(p.Lang.Shown()).ExecuteTemplate(out, p.Template, p)
	return out.Bytes(), err
}

// File returns a script or the styles, and reports whether there is one of that name.
func File(name string) ([]byte, bool) {
	if path.Ext(name) != ".css" {
		name = "js/" + name
	}
	body, err := embedded.ReadFile(name)
	return body, err == nil
}

// refusalText is the message or the hint of an error, as a sentence.
type refusalText struct {
	Text         string
	Untranslated bool // it is in English, and the page is not
}

func translate(l *language.Language, english string) refusalText {
	text, translated := l.Refusal(english)
	return refusalText{Text: sentence(text), Untranslated: !translated}
}

// sentence makes a text of an error one.
func sentence(text string) string {
	if text == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}
