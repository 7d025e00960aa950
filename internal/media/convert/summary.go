package convert

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// ffmpeg reports three facts only in its log: the container, its stated length, and which sound is the
// default. The log also quotes the file's name and tags, which can imitate any line. So each fact is
// taken from a place that those texts cannot reach. None of the three adds or removes a track.

const (
	durationPrefix = "  Duration: "
	// mostDurations bounds the lines that are kept because they begin with durationPrefix.
	mostDurations = 1000
)

var (
	inputLine    = lazyregexp.New(`^Input #0, (?P<format>\w+)`)
	durationLine = lazyregexp.New(`^` + durationPrefix + `(?P<hours>\d+):(?P<minutes>\d+):(?P<seconds>[\d.]+)` +
		`(?:, start: (?P<start>[\d.]+))?`)
	defaultLine = lazyregexp.New(`Stream #0:(?P<output>\d+)\((?P<language>\w+)\): .* \(default\)`)

	// These read the format ffmetadata, in which a backslash escapes the next character.
	tagEntry = lazyregexp.New(`(?s)(?P<name>(?:\\.|[^\\=\n])*)=(?:\\.|[^\\\n])*\n`)
	escaped  = lazyregexp.New(`(?s)\\(?P<character>.)`)
)

// summary is what one run of ffmpeg has logged about its input and its output.
type summary struct {
	mark      string   // is given to the output's sound as its language; no file can know it
	format    string   // from the first line, which comes before the name and the tags
	durations []string // ffmpeg's own line, among any imitations
	defaults  []int    // the numbers of the outputs that are default sound
}

func newSummary() *summary { return &summary{mark: rand.Text()} }

// note takes one line of the log.
func (s *summary) note(line string) {
	if s.format == "" {
		if found := inputLine.FindStringSubmatch(line); found != nil {
			s.format = found[1]
		}
		return
	}
	if strings.HasPrefix(line, durationPrefix) && len(s.durations) < mostDurations {
		s.durations = append(s.durations, line)
	}
	if found := defaultLine.FindStringSubmatch(line); found != nil && found[2] == s.mark {
		s.defaults = append(s.defaults, int(number(found[1])))
	}
}

// statedLength returns the seconds that the container claims to have, or 0 if it does not say.
func (r *Recording) statedLength(ctx context.Context, log *summary) float64 {
	own := 0
	if len(log.durations) > 1 {
		own = r.earlierImitations(ctx)
	}
	if own >= len(log.durations) {
		return 0
	}
	found := durationLine.FindStringSubmatch(log.durations[own])
	if found == nil {
		return 0
	}
	stated := 3600*number(found[1]) + 60*number(found[2]) + number(found[3])
	if slices.Contains(selfDescribed, r.format) { // it may state when it ends, and not how long it lasts
		return max(0, stated-number(found[4]))
	}
	return stated
}

// earlierImitations counts the lines that imitate the duration before ffmpeg's own line. They come from
// the file's name and the names of its tags, because ffmpeg indents every line of a tag's value. If the
// tags cannot be read, it returns mostDurations.
func (r *Recording) earlierImitations(ctx context.Context) int {
	var tags tail
	written := counter{Writer: &tags}
	err := r.read(ctx, nil, []string{"-map_chapters", "-1", "-f", "ffmetadata", "-"}, &written, "")
	if err != nil || written.bytes > int64(len(tags)) {
		return mostDurations
	}
	count := strings.Count(r.path, "\n"+durationPrefix)
	for _, entry := range tagEntry.FindAllStringSubmatch(string(tags), -1) {
		logged := fmt.Sprintf("%-16s: ", escaped.ReplaceAllString(entry[1], "$character"))
		count += strings.Count(logged, "\n"+durationPrefix)
	}
	return count
}
