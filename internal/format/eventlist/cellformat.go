package eventlist

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
)

// numberFormat is what a cell's format says about the meaning of its number.
type numberFormat struct {
	date, clock bool
	either      bool // the spreadsheet's language decides whether it is a date or a time of day
	fractions   bool // of seconds
	money       bool // it shows two decimals or a currency symbol
	digits      int  // a whole number is padded with zeros to this length

	forNumber, forText mask
}

// builtInFormat returns a format that a workbook names only by its number (ECMA-376, 18.8.30).
func builtInFormat(id int) numberFormat {
	return numberFormat{
		date: id >= 14 && id <= 17 || id == 22, clock: id >= 18 && id <= 22 || id >= 45 && id <= 47,
		either: id >= 27 && id <= 36 || id >= 50 && id <= 58 || id >= 71 && id <= 81, // East Asia and Thailand
		money:  slices.Contains([]int{2, 4, 5, 6, 7, 8, 39, 40, 42, 43, 44}, id),
	}
}

// formatText matches the parts of a format's code that are literal text, colours or locales.
var formatText = lazyregexp.New(`"[^"]*"|\[[^\]]*\]|[\\_*].`)

// moneyFormat matches the code of a format with two decimals or a currency symbol. A dollar sign after a
// bracket only introduces a currency or a locale.
var moneyFormat = lazyregexp.New(`0\.00([^0#%Ee]|$)|(^|[^[])\p{Sc}|\[\$[^-]`)

func parseFormat(code string) numberFormat {
	if strings.Trim(code, "0") == "" {
		return numberFormat{digits: min(len(code), 64)}
	}
	bare := strings.ToLower(formatText.ReplaceAllString(code, ""))
	f := numberFormat{
		date: strings.ContainsAny(bare, "dy"), clock: strings.ContainsAny(bare, "hs"),
		fractions: strings.Contains(bare, "s.0"),
	}
	const longestCode = 1024 // Excel allows 255 characters
	if !f.date && !f.clock && len(code) <= longestCode {
		f.forNumber, f.forText = parseMasks(code)
		f.money = moneyFormat.MatchString(code)
	}
	return f
}

// text writes a number in a form that does not depend on the spreadsheet's language.
func (f *numberFormat) text(value float64, from1904 bool) string {
	const lastDay = 2958466 // the end of the year 9999
	switch {
	case (f.date || f.clock || f.either) && value >= 0 && value < lastDay:
		return f.timeText(value, from1904)
	case math.Abs(value) >= 1e15: // Excel keeps 15 digits, and this form is refused as shortened
		return strconv.FormatFloat(value, 'E', -1, 64)
	case value == math.Trunc(value):
		return fmt.Sprintf("%0*d", f.digits, int64(value))
	}
	return strconv.FormatFloat(value, 'g', 15, 64)
}

// timeText writes a number of days as a date, a time of day, or both.
func (f *numberFormat) timeText(value float64, from1904 bool) string {
	days, fraction := math.Modf(value)
	unit := time.Second
	if f.fractions {
		unit = time.Millisecond
	}
	first := time.Date(1899, time.December, 30, 0, 0, 0, 0, time.UTC)
	if from1904 {
		first = time.Date(1904, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	at := first.AddDate(0, 0, int(days)).Add(time.Duration(fraction * float64(24*time.Hour)).Round(unit))
	switch {
	case !f.date && days == 0:
		return at.Format("15:04:05.999")
	case !f.clock && fraction == 0:
		return at.Format(time.DateOnly)
	}
	return at.Format("2006-01-02 15:04:05.999")
}

// exactTime removes the error from a time that Excel's Strict format has calculated from a number of
// days, such as 15:59:59.99999979. It returns any other text unchanged.
func exactTime(text string) string {
	const microseconds, largestError = 6, 2 * time.Microsecond
	_, fraction, _ := strings.Cut(text, ".")
	if len(fraction)-len(strings.TrimLeft(fraction, "0123456789")) <= microseconds {
		return text
	}
	for _, layout := range []string{"2006-01-02T15:04:05.999Z07:00", "2006-01-02T15:04:05.999", "15:04:05.999"} {
		at, err := time.Parse(layout, text)
		if exact := at.Round(time.Millisecond); err == nil && at.Sub(exact).Abs() <= largestError {
			return exact.Format(layout)
		}
	}
	return text
}

// formatToken matches the next part of a format's code.
var formatToken = lazyregexp.New(`(?s)"[^"]*"|\[[^\]]*\]|[\\_*].|(?i:general)|.`)

// mask is a section of a format that adds text or zeros to a value, such as "K-"00000.
type mask struct {
	tokens []string // the placeholders 0, # and @, and literal text after a quotation mark
	adds   bool     // a cell may show more than its value
	exotic bool     // the section has conditions, decimals or separators, which show cannot apply
}

// parseMasks returns the sections of a format that apply to positive numbers and to texts.
func parseMasks(code string) (number, text mask) {
	sections := []mask{{}}
	for _, token := range formatToken.FindAllString(code, -1) {
		m, literal := &sections[len(sections)-1], ""
		switch {
		case token == ";":
			sections = append(sections, mask{})
		case token == "0", token == "#", token == "@":
			m.adds = m.adds || token == "0" && slices.Contains(m.tokens, "0") && !m.exotic
			m.tokens = append(m.tokens, token)
		case token == "?", strings.EqualFold(token, "general"):
			m.tokens = append(m.tokens, "#")
		case strings.Trim(token, ".,%/Ee+") == "", strings.IndexAny(token, "<>=") == 1 && token[0] == '[':
			m.exotic = true
		case strings.HasPrefix(token, "[$"): // a currency, a locale, or both
			literal, _, _ = strings.Cut(token[2:len(token)-1], "-")
		case strings.ContainsAny(token[:1], "[_*"): // a colour, or space
		case token[0] == '"':
			literal = strings.Trim(token, `"`)
		default:
			literal = strings.TrimPrefix(token, `\`)
		}
		if literal != "" {
			m.tokens, m.adds = append(m.tokens, `"`+literal), m.adds || strings.TrimSpace(literal) != ""
		}
	}
	if last := sections[len(sections)-1]; slices.Contains(last.tokens, "@") {
		text = last
	}
	return sections[0], text
}

// show returns what a cell shows for a text or for the digits of a whole number, or "" if that is
// not known.
func (m mask) show(value string) string {
	if m.exotic {
		return ""
	}
	first := slices.IndexFunc(m.tokens, func(token string) bool { return token[0] != '"' })
	shown := make([]string, len(m.tokens))
	for i, token := range slices.Backward(m.tokens) {
		switch {
		case token[0] == '"':
			shown[i] = token[1:]
		case value == "":
			shown[i] = strings.Trim(token, "#@")
		case i == first, token == "@":
			shown[i], value = value, ""
		default:
			shown[i], value = value[len(value)-1:], value[:len(value)-1]
		}
	}
	return strings.TrimSpace(strings.Join(shown, ""))
}
