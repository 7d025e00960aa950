package copies

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"mirnode/client"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/sound"
)

// This file measures sound codes. It joins recordings of speech into up to an hour, and denies both the
// whole and each of its minutes.

// samples are mono at sound.Rate, with two bytes each.
type samples []byte

func (s samples) seconds() float64 { return float64(len(s)/2) / sound.Rate }

func (s samples) between(from, to float64) samples {
	return s[2*int(from*sound.Rate) : 2*int(to*sound.Rate)]
}

// speechCopy is a kind of copy of one minute, and a row of the table.
type speechCopy struct {
	name    string
	codec   []string // the file's extension, and ffmpeg's arguments
	seconds float64  // of the excerpt
	// An edit removes so many seconds, and inserts so many from elsewhere in the same minute.
	removed, inserted float64
	ofWhole           bool // it is looked up against the whole speech, instead of its minute
}

var (
	inOpus = []string{".opus", "-c:a", "libopus", "-b:a", "16k"}
	inAAC  = []string{".m4a", "-c:a", "aac", "-b:a", "32k", "-ar", "22050"}
	inMP3  = []string{".mp3", "-c:a", "libmp3lame", "-b:a", "32k", "-ar", "22050"}

	speechCopies = []speechCopy{
		{name: "a minute in Opus, 16 kbit/s", codec: inOpus, seconds: 60},
		{name: "a minute in AAC, 32 kbit/s", codec: inAAC, seconds: 60},
		{name: "a minute in MP3, 32 kbit/s", codec: inMP3, seconds: 60},
		{name: "10 seconds of a minute", codec: inOpus, seconds: 10},
		{name: "30 seconds of the whole speech", codec: inOpus, seconds: 30, ofWhole: true},
		{name: "0.5 of 20 seconds replaced", codec: inOpus, seconds: 20, removed: 0.5, inserted: 0.5},
		{name: "0.3 of 20 seconds removed", codec: inOpus, seconds: 20, removed: 0.3},
		{name: "2 of 30 seconds of the whole speech replaced", codec: inOpus, seconds: 30, removed: 2, inserted: 2,
			ofWhole: true},
	}
)

// cut returns the samples of a copy, and the time of its edit, which is at least a second from its ends.
func (c *speechCopy) cut(minute samples, random *rand.Rand) (samples, client.Span) {
	from := random.Float64() * (60 - c.seconds)
	at := 1 + random.Float64()*(c.seconds-c.removed-2)
	rest := slices.Concat(minute.between(from+c.seconds, 60), minute.between(0, from))
	other := random.Float64() * (rest.seconds() - c.inserted)
	edited := slices.Concat(minute.between(from, from+at), rest.between(other, other+c.inserted),
		minute.between(from+at+c.removed, from+c.seconds))
	return edited, client.Span{From: at, To: at + c.inserted}
}

// forward encodes samples in a folder, and listens to that file.
func (c *speechCopy) forward(ctx context.Context, s samples, work string) (*sound.Sound, error) {
	raw, encoded := filepath.Join(work, "samples"), filepath.Join(work, "copy"+c.codec[0])
	if err := os.WriteFile(raw, s, 0o600); err != nil {
		return nil, err
	}
	input := []string{"-f", "s16le", "-ar", strconv.Itoa(sound.Rate)}
	encoding := slices.Concat(c.codec[1:], []string{"-y", encoded})
	if err := convert.FFmpeg(ctx, input, raw, encoding, nil, ""); err != nil {
		return nil, err
	}
	heard := new(sound.Sound)
	_, err := convert.Open(ctx, encoded).Sound(ctx, sound.Rate, heard)
	return heard, err
}

// deniedSpeech has the codes and the index of some recordings.
type deniedSpeech struct {
	codes []*sound.Code
	index sound.Index[int] // by position in codes
}

func denySpeech(recordings ...samples) (*deniedSpeech, error) {
	d := new(deniedSpeech)
	for i, recording := range recordings {
		var heard sound.Sound
		if _, err := heard.Write(recording); err != nil {
			return nil, err
		}
		parts := heard.Encode()
		code, err := sound.Parse(parts)
		if err != nil {
			return nil, fmt.Errorf("minute %d has too little speech for a sound code", i+1)
		}
		d.codes = append(d.codes, code)
		for _, data := range parts {
			part, _ := sound.ParsePart(data) // Parse has accepted it
			d.index.Add(i, part)
		}
	}
	return d, nil
}

// speechRow counts what the copies of one kind find.
type speechRow struct{ found, clearHits, unchanged, differ, located, others int }

// count looks a copy up. own is the position of the recording that it was made of.
func (r *speechRow) count(d *deniedSpeech, own int, heard *sound.Sound, edit client.Span) {
	scores := map[int]int{}
	d.index.Search(heard.Marks(), func(i, score int) { scores[i] = max(scores[i], score) })
	for i := range scores {
		if i != own && heard.Compare(d.codes[i]).Share > 0.5 {
			r.others++
		}
	}
	track := heard.CompareAlone(d.codes[own])
	if track.Share > 0.5 && scores[own] > 0 {
		r.found++
		if scores[own] >= sound.ClearScore {
			r.clearHits++
		}
	}
	if track.Outcome == client.ComparedNoDifference || track.Outcome == client.ComparedCropped {
		r.unchanged++
	}
	if track.Outcome == client.ComparedDifferent {
		r.differ++
	}
	const slack = 0.3 // seconds
	isEdit := func(s client.Span) bool { return s.From <= edit.To+slack && s.To >= edit.From-slack }
	if slices.ContainsFunc(track.Differs, isEdit) {
		r.located++
	}
}

// readSpeech joins the files *.flac and *.wav in a folder, and returns up to 60 whole minutes.
func readSpeech(ctx context.Context, dir string) (minutes []samples, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	const minuteBytes, mostMinutes = 60 * 2 * sound.Rate, 60
	var speech bytes.Buffer
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if ext := filepath.Ext(path); ext != ".flac" && ext != ".wav" || len(minutes) == mostMinutes {
			continue
		}
		if _, err := convert.Open(ctx, path).Sound(ctx, sound.Rate, &speech); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for speech.Len() >= minuteBytes && len(minutes) < mostMinutes {
			minutes = append(minutes, slices.Clone(speech.Next(minuteBytes)))
		}
	}
	if len(minutes) == 0 {
		return nil, fmt.Errorf("%s needs *.flac or *.wav files with at least a minute of speech", dir)
	}
	return minutes, nil
}

// measureSpeech writes a row for each kind of copy, as soon as it is measured.
func measureSpeech(ctx context.Context, out io.Writer, dir string, options Options) error {
	minutes, err := readSpeech(ctx, dir)
	if err != nil {
		return err
	}
	messages, err := denySpeech(minutes...)
	if err != nil {
		return err
	}
	whole, err := denySpeech(slices.Concat(minutes...))
	if err != nil {
		return err
	}
	text := "| copy | copies | found | as a clear hit | no difference | differs | at the edit | other minutes |\n" +
		"|---|---|---|---|---|---|---|---|\n"
	if _, err := io.WriteString(out, text); err != nil {
		return err
	}
	for _, c := range speechCopies {
		denied := messages
		if c.ofWhole {
			denied = whole
		}
		r, err := c.measure(ctx, minutes, denied, options.random(c.name))
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		located := "–"
		if c.removed > 0 {
			located = strconv.Itoa(r.located)
		}
		if _, err := fmt.Fprintf(out, "| %s | %d | %d | %d | %d | %d | %s | %d |\n", c.name, len(minutes), r.found,
			r.clearHits, r.unchanged, r.differ, located, r.others); err != nil {
			return err
		}
	}
	return nil
}

// measure looks up one copy of each minute.
func (c *speechCopy) measure(
	ctx context.Context, minutes []samples, denied *deniedSpeech, random *rand.Rand,
) (r speechRow, _ error) {
	work, err := os.MkdirTemp("", "mir-speech-")
	if err != nil {
		return r, err
	}
	defer os.RemoveAll(work) //nolint:errcheck // a temporary folder
	for own, minute := range minutes {
		edited, edit := c.cut(minute, random)
		heard, err := c.forward(ctx, edited, work)
		if err != nil {
			return r, err
		}
		if c.ofWhole {
			own = 0
		}
		r.count(denied, own, heard, edit)
	}
	return r, nil
}
