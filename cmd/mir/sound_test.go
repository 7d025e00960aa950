//go:build !windows

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/voice"
	"mirnode/reader"
)

func TestSoundIsFoundAndCompared(t *testing.T) {
	testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "sound.test")
	note, other := voice.Speak(1, 70), voice.Speak(2, 8)
	edited := slices.Concat(note.Between(0, 4.3), other.Between(0, 0.4), note.Between(4.7, 8))
	n.write("note.wav", string(note.WAV()), "other.wav", string(other.WAV()), "edited.wav", string(edited.WAV()),
		"excerpt.wav", string(note.Between(55, 65).WAV()), "silent.wav", string(voice.Silence(3).WAV()))
	const ffmpeg, search = "ffmpeg -nostdin -v error ", "mir lookup --search-sound "

	n.run(0, "mir assert note.wav --type NOT_ISSUED_BY", "only exact copies of note.wav", "--detail-code")
	n.run(1, search+"excerpt.wav", "No statement about this file")
	n.run(0, "mir assertion match --detail-code note.wav", "filled in")
	n.run(0, "mir assertion match --detail-code note.wav", "is complete")
	n.run(0, "mir assert silent.wav --type NOT_ISSUED_BY --detail-code", "too quiet")
	n.run(0, "mir assert silent.wav --type ROLE_SCOPE --scope editor --detail-code", "gets no sound code")

	n.write("quiet/pause.wav", string(voice.Silence(4).WAV()))
	for _, flag := range []string{"--dry-run", "--yes"} {
		n.run(0, "mir assert quiet --type NOT_ISSUED_BY --detail-code --recordings "+flag, "too quiet")
	}

	n.run(1, "mir lookup excerpt.wav", "Search by sound to check this recording", "--search-sound")
	n.run(1, ffmpeg+"-i note.wav -compression_level 0 copy.webm; "+search+"copy.webm",
		"This sounds like a recording that", "says is not theirs")
	n.run(1, ffmpeg+"-i excerpt.wav -c:a aac excerpt.3gp; "+search+"excerpt.3gp", "This recording matches only part")
	n.run(1, search+"edited.wav", "This recording differs", "The sound differs at 0:04–0:05.")
	n.run(1, search+"--json edited.wav", `"tracks":{"sound":{"outcome":"different"`)
	n.write("short.wav", string(note.Between(0, 1).WAV()))
	n.run(1, search+"short.wav", "too short", "No statement about this exact file")
	n.run(1, search+"other.wav", "No statement about this file")
	n.run(1, ffmpeg+"-i note.wav -i other.wav -map 0 -map 1 -c copy two.mka; "+search+"two.mka", "possibly related")
	n.run(1, ffmpeg+"-f lavfi -i anullsrc=r=10:cl=mono:d=9000 long.wav; "+search+"long.wav", "limit of 128 minutes")

	checkSoundInGo(t, c.State().Nodes[0].URL, note.Between(20, 30))

	n.run(0, ffmpeg+"-f lavfi -i mandelbrot=s=160x120:r=5:end_pts=40 -t 8 pictures.mp4; "+
		"for s in note other edited; do "+ffmpeg+"-i pictures.mp4 -i $s.wav -t 8 -c:v copy $s.mp4; done")
	n.run(1, search+"note.mp4", "has sound in common with a recording")
	n.run(1, ffmpeg+"-f lavfi -i color=black:s=160x90:r=5 -i note.wav -t 8 black.mp4; "+search+"black.mp4",
		"has sound in common with a recording")
	n.run(0, "mir assert note.mp4 --type ISSUED_BY --detail-code", "Its sound codes are published")
	n.run(1, "mir lookup other.mp4", "The sound differs throughout.")
	n.run(1, ffmpeg+"-i other.mp4 -i note.mp4 -map 0 -map 1:a -c copy -metadata:s:a:0 'language=Swiss German' "+
		"dub.mkv; mir lookup dub.mkv", "The sound differs throughout.")
	n.run(1, ffmpeg+"-i note.mp4 -i other.wav -map 0 -map 1 -c copy hidden.ts; mir lookup hidden.ts",
		"This may be a different video", "may hold pictures or sound")
	n.run(1, "mir lookup edited.mp4", "The sound differs at 0:04–0:05.")
	n.run(1, ffmpeg+"-i note.mp4 -c:v copy -af adelay=3000 late.mp4; mir lookup late.mp4",
		"shifted against the pictures")
	const delayed = ffmpeg + "-i pictures.mp4 -itsoffset 2 -i note.mp4 -map 0 -map 1:a -c copy delayed.mp4; "
	n.run(1, delayed+"mir lookup delayed.mp4", "shifted against the pictures")
	// This file lacks the first two seconds of the sound, but its container plays the rest at the right time.
	n.run(1, ffmpeg+"-i note.mp4 -c:v copy -af atrim=2 rest.mp4; mir lookup rest.mp4", "matches only part")
	n.run(1, search+"pictures.mp4", "it has no sound")
	n.run(0, ffmpeg+"-i pictures.mp4 -t 1 moving.gif; mir assert moving.gif --type ISSUED_BY", "only its first frame")
}

// Version 0.6 coded the first sound track. A wrapper around ffmpeg does the same here, by hiding which is the default.
func TestTheDefaultSoundTrackIsCoded(t *testing.T) {
	ffmpeg := testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "tracks.test")
	n.write("first.wav", string(voice.Speak(1, 6).WAV()), "played.wav", string(voice.Speak(2, 6).WAV()),
		"old/ffmpeg", "#!/bin/bash\n{ '"+ffmpeg+"' \"$@\" 2>&1 >&3 | sed 's/(default)//' >&2; } 3>&1\nexit ${PIPESTATUS[0]}\n")
	n.run(0, "chmod +x old/ffmpeg; ffmpeg -nostdin -v error -i first.wav -i played.wav -map 0 -map 1 "+
		"-disposition:a:0 0 -disposition:a:1 default -c copy two.mka")
	n.run(0, `PATH="$PWD/old:$PATH" mir assert two.mka --type NOT_ISSUED_BY --detail-code`, "describe track 1")
	n.run(1, "mir lookup --search-sound played.wav", "No statement about this")
	n.run(0, "mir assertion match two.mka --detail-code", "has 2 sound tracks", "describe track 2", "filled in")
	n.run(1, "mir lookup --search-sound played.wav", "This sounds like a recording that")
	n.run(0, "mir assertion match two.mka --detail-code", "is complete")
}

// checkSoundInGo looks up an excerpt of a denied recording with the library.
func checkSoundInGo(t *testing.T, node string, excerpt voice.Samples) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "excerpt.wav")
	if err := os.WriteFile(path, excerpt.WAV(), 0o600); err != nil {
		t.Fatal(err)
	}
	for search, want := range map[bool]string{false: "use Options.SearchSound", true: "matches only part"} {
		nodes, err := reader.New(node, reader.Options{SearchSound: search, NoKeyLookup: true})
		if err != nil {
			t.Fatal(err)
		}
		result, err := nodes.Check(t.Context(), path)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(append(result.Warnings, result.Headline), " "); !strings.Contains(got, want) {
			t.Errorf("with SearchSound = %t, Check says %q, want %q", search, got, want)
		}
	}
}
