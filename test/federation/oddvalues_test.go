package federation_test

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file changes the members of a record into values that a slightly faulty program might sign.

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// makeOdd changes one member of an object, or of an object within it.
func makeOdd(random *rand.Rand, members rawObject) {
	names := slices.Sorted(maps.Keys(members))
	if len(names) == 0 || random.IntN(20) == 0 {
		members[oneOf(random, "note", "", "__proto__", "metadata", "supersedes")] = oddText(random, "assertion_")
		return
	}
	name := oneOf(random, names...)
	if _, has := members["payload"].(asPayload); has && random.IntN(2) == 0 {
		name = "payload"
	}
	switch random.IntN(20) {
	case 0, 1:
		delete(members, name)
	case 2:
		members[name] = twice{members[name]}
	case 3:
		members[name] = oneOf[any](random, nil, "", 0, true, rawObject{}, []any{})
	default:
		members[name] = oddValue(random, members[name])
	}
}

// oddValue returns an odd value of the same type. It changes objects in place.
func oddValue(random *rand.Rand, value any) any {
	switch value := value.(type) {
	case asPayload:
		makeOdd(random, value.rawObject)
	case rawObject:
		if random.IntN(4) == 0 {
			return rawObject{}
		}
		makeOdd(random, value)
	case []any:
		return oddList(random, value)
	case string:
		return oddText(random, value)
	case time.Time:
		return oddTime(random, value)
	case bool:
		return !value
	case int:
		return oneOf[json.Number](random, "0", "-0", "-1", "2", "1.0", "1.5", "1e3", "255", "65536", "2147483648",
			"4294967296", "9007199254740991", "9007199254740992", "18446744073709551616", "1e400")
	}
	return value
}

func oddList(random *rand.Rand, list []any) []any {
	if len(list) == 0 {
		return []any{nil}
	}
	at := random.IntN(len(list))
	switch random.IntN(8) {
	case 0:
		return nil
	case 1:
		return slices.Repeat(list, oneOf(random, 2, 5, 100))
	case 2:
		return slices.Delete(list, at, at+1)
	case 3:
		slices.Reverse(list)
	default:
		list[at] = oddValue(random, list[at])
	}
	return list
}

// oddTexts are texts in unusual scripts, with characters that are invisible or mean something to another
// format, and names that lead nowhere.
var oddTexts = []string{
	"", " ", "0", "null", "-", ".", "\x00", "\x1b[31m", "a\nb", "a\tb", "a\u2028b", "\u202eabc", "a\u200db", "\ufeff",
	"\ufffd", "\U0010ffff", "e\u0301", "İß", "שלום", "新聞", "👩\u200d👩\u200d👧",
	`"\`, "%s%n%", "{{.}}", "<b>&amp;</b>", "]]>", "../..",
	"nowhere.test", "xn--nowhere-.test", "test", strings.Repeat("a.", 124) + "test",
}

var hexDigits = regexp.MustCompile(`[0-9a-f]{32,}`)

func oddText(random *rand.Rand, text string) string {
	// A hash or an ID often keeps its form, and refers to nothing.
	if hexDigits.MatchString(text) && random.IntN(2) == 0 {
		digit := oneOf(random, "0", "7", "f")
		return hexDigits.ReplaceAllStringFunc(text, func(old string) string { return strings.Repeat(digit, len(old)) })
	}
	switch random.IntN(6) {
	case 0:
		return oneOf(random, text+" ", " "+text, text+".", text+"\n")
	case 1:
		return oneOf(random, strings.ToUpper(text), strings.ToLower(text), text[:len(text)/2], text+text)
	case 2:
		length := oneOf(random, 32, 50, 64, 100, 200, 255, 256, 500, 501, 5_000, 20_000)
		return strings.Repeat(oneOf(random, "a", "0", "é", "𝔞", `"`, "<"), length)
	case 3:
		return text + oneOf(random, oddTexts...)
	}
	return oneOf(random, oddTexts...)
}

func oddTime(random *rand.Rand, at time.Time) any {
	switch random.IntN(3) {
	case 0:
		// A record that is up to three days ahead would rightly hold its log back until then.
		shift := oneOf(random, time.Millisecond, time.Minute, 4*day, 100*year)
		return at.Add(oneOf(random, shift, -shift))
	case 1:
		return oneOf(random, "0000-01-01T00:00:00.000Z", "0001-01-01T00:00:00.000Z", "0001-01-01T00:00:00.001Z",
			"1969-12-31T23:59:59.999Z", "1970-01-01T00:00:00.000Z", "2262-04-12T00:00:00.000Z",
			"9999-12-31T23:59:59.999Z", "9999-12-31T23:59:59-23:59", "0000-01-01T00:00:00+23:59",
			"2016-12-31T23:59:60.000Z", "2030-02-30T00:00:00.000Z")
	}
	zone := time.FixedZone("", oneOf(random, 0, 5*3600+45*60, -23*3600))
	layout := oneOf(random, time.RFC3339, "2006-01-02T15:04:05.000000000-07:00", "2006-01-02t15:04:05Z07:00")
	return at.In(zone).Format(layout)
}
