package position

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
)

// A link, and a page that reports its comparisons, write each track after a tilde:
//
//	~frames_no-difference_count6_share100_gap12~sound_different_share91_retimed_extended_57to66
//
// Its name and its outcome come first, and the rest is optional. The share is in per cent, changedN is in
// thousandths, gapN is in seconds, and the times that differ are in tenths of a second.

// MostSpans is how many of a track's differences a sentence names. A link has one more, which shows that
// there are others.
const MostSpans = 3

var (
	trackOutcomes = []client.Comparison{
		client.ComparedNoDifference, client.ComparedCropped, client.ComparedDifferent, client.ComparedSharedPart,
		client.ComparedUnrelated, client.ComparedUnknown,
	}
	trackText   = lazyregexp.New(`~(?:frames|sound)(?:_[a-z0-9-]+){1,16}`)
	trackNumber = lazyregexp.New(`^(?P<name>count|share|changed|gap|(?P<from>\d{1,6})to)(?P<value>\d{1,6})$`)
)

func formatTracks(t client.Tracks) string {
	return formatTrack("frames", t.Frames) + formatTrack("sound", t.Sound)
}

func formatTrack(name string, t client.Track) string {
	if t.Outcome == "" {
		return ""
	}
	fields := []string{"~" + name, string(t.Outcome)}
	if t.Count > 0 {
		fields = append(fields, fmt.Sprint("count", t.Count))
	}
	if t.Share > 0 {
		fields = append(fields, fmt.Sprint("share", percent(t.Share)))
	}
	if t.Changed > 0 {
		fields = append(fields, fmt.Sprint("changed", thousandths(t.Changed)))
	}
	if t.Gap > 0 {
		fields = append(fields, fmt.Sprint("gap", t.Gap))
	}
	if t.Retimed {
		fields = append(fields, "retimed")
	}
	if t.Extended {
		fields = append(fields, "extended")
	}
	for _, span := range t.Differs[:min(len(t.Differs), MostSpans+1)] {
		fields = append(fields, fmt.Sprintf("%.0fto%.0f", math.Round(10*span.From), math.Round(10*span.To)))
	}
	return strings.Join(fields, "_")
}

// thousandths rounds a share up, and leaves one alone that has come from a link.
func thousandths(share float64) int { return int(math.Ceil(1000*share - 1e-9)) }

// percent is like [thousandths], in hundredths.
func percent(share float64) int { return int(math.Ceil(100*share - 1e-9)) }

// CutTracks returns the text before the tracks in a link's or a page's value, and those tracks. It
// ignores whatever it does not understand.
func CutTracks(value string) (before string, tracks client.Tracks) {
	for _, text := range trackText.FindAllString(value, 2) {
		if fields := strings.Split(text, "_"); fields[0] == "~frames" {
			tracks.Frames = parseTrack(fields[1:])
		} else {
			tracks.Sound = parseTrack(fields[1:])
		}
	}
	before, _, _ = strings.Cut(value, "~")
	return before, tracks
}

func parseTrack(fields []string) client.Track {
	t := client.Track{
		Outcome: client.Comparison(fields[0]),
		Retimed: slices.Contains(fields, "retimed"), Extended: slices.Contains(fields, "extended"),
	}
	if !slices.Contains(trackOutcomes, t.Outcome) {
		return client.Track{}
	}
	for _, field := range fields {
		found := trackNumber.FindStringSubmatch(field)
		if found == nil {
			continue
		}
		number := func(group string) float64 {
			value, _ := strconv.ParseFloat(found[trackNumber.SubexpIndex(group)], 64) // it has only digits
			return value
		}
		switch value := number("value"); found[trackNumber.SubexpIndex("name")] {
		case "count":
			t.Count = int(value)
		case "gap":
			t.Gap = int(value)
		case "share":
			t.Share = min(value/100, 1)
		case "changed":
			t.Changed = min(value/1000, 1)
		default:
			t.Differs = append(t.Differs, client.Span{From: min(number("from"), value) / 10, To: value / 10})
		}
	}
	return t
}
