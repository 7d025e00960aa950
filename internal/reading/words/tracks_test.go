package words_test

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
)

// recordings has a comparison for each kind of sentence. Each begins with how the file was found: as a
// "video" or a "weak" one by its frames, or by its sound, with the reader's medium before the signer's.
var recordings = []struct {
	compared string
	want     position.Match
}{
	{"video~frames_no-difference_count6_gap12~sound_no-difference_share100", position.MatchCopy},
	{"video~frames_no-difference_count6_gap601", position.MatchCopy},
	{"video~frames_no-difference_count6", position.MatchCopy},
	{"video~frames_no-difference_count6~sound_unknown", position.MatchPart},
	{"video~frames_no-difference_count6~sound_unrelated", position.MatchDiffers},
	{"video~frames_no-difference_count6~sound_shared-part_share30", position.MatchDiffers},
	{"video~frames_no-difference_count6_extended~sound_shared-part_share30_extended", position.MatchPart},
	{"video~frames_no-difference_count6~sound_different_share97_retimed", position.MatchDiffers},
	{"video~frames_cropped_count3~sound_cropped_share100", position.MatchCrop},
	{
		"video~frames_different_count6_10to10_42to42_700to700_900to900~sound_no-difference_share100",
		position.MatchDiffers,
	},
	{"video~sound_no-difference_share100", position.MatchAlike},
	{"video~sound_unknown", position.MatchAlike},
	{"video~sound_different_share90_57to69", position.MatchDiffers},
	{"weak~sound_no-difference_share100", position.MatchOverlap},
	{"weak~sound_unrelated", position.MatchRelated},
	{"video/video~sound_no-difference_share100", position.MatchOverlap},
	{"video/audio~sound_no-difference_share100", position.MatchOverlap},
	{"audio/video~sound_no-difference_share100", position.MatchOverlap},
	{"audio/audio~sound_no-difference_share100", position.MatchCopy},
	{"audio/audio~sound_no-difference_share80_extended", position.MatchPart},
	{"audio/audio~sound_cropped_share100", position.MatchCrop},
	{"audio/audio~sound_different_share90_retimed_57to69_37230to37250", position.MatchDiffers},
	{"audio/audio~sound_shared-part_share20", position.MatchOverlap},
	{"audio/audio~sound_unknown_share90", position.MatchRelated},
	{"audio/audio~sound_unrelated", ""},
}

func recordingEvidence(compared, statement string) position.Evidence {
	how, tracks := position.CutTracks(compared)
	m := client.Match{
		ArtifactHash: "1", Assertions: said("herald.test " + statement), Matched: client.MatchedFrames,
		Grade: client.GradeWeak, Compared: tracks.Frames.Outcome, Tracks: tracks,
	}
	if how == "video" {
		m.Grade = client.GradeStrong
	}
	similar := &client.Similar{Code: "ISCC:EM", Matches: []client.Match{m}}
	if own, signed, bySound := strings.Cut(how, "/"); bySound {
		m.Matched = client.MatchedSound
		m.Assertions[0].Signed.ArtifactMimeType = signed + "/mp4"
		similar = &client.Similar{Sound: 1, Candidates: []client.Match{m}}
		if own == "video" {
			similar.Code = "ISCC:EM"
		}
	}
	return position.Evidence{Lookup: &client.Lookup{}, Similar: similar}
}

// recordingSentences returns the part of the golden file that is about recordings.
func recordingSentences(readEvidence func(position.Evidence) *words.Reading) string {
	var text strings.Builder
	for _, r := range recordings {
		fmt.Fprintf(&text, "\n%s\n", r.compared)
		for _, statement := range []string{"NOT_ISSUED_BY quoted", "ISSUED_BY"} {
			if statement == "ISSUED_BY" && strings.Contains(r.compared, "/") {
				statement = "METHOD ai" // sound finds only the statements that warn
			}
			text.WriteString(firstScreen(string(r.want), readEvidence(recordingEvidence(r.compared, statement))))
		}
	}
	return text.String()
}

func TestSoundNeverStrengthensAVideosMatch(t *testing.T) {
	for _, r := range recordings {
		var got position.Match
		for _, s := range position.Weigh(recordingEvidence(r.compared, "NOT_ISSUED_BY")).Listed {
			got = s.Match
		}
		if got != r.want {
			t.Errorf("the match of %s is %q, want %q", r.compared, got, r.want)
		}
	}
}

func TestTheVideoWithFewerDifferencesLeads(t *testing.T) {
	const same, changed = "frames_no-difference_count6", "frames_different_count6_10to10_changed"
	const retimed, unknown = "frames_different_count6_retimed", "frames_unknown"
	for _, c := range []struct {
		claimed, denied     string
		revoked, claimLeads bool
	}{
		{claimed: same + "~sound_different_share94_60to69", denied: same + "~sound_unrelated", claimLeads: true},
		{claimed: same + "~sound_unrelated", denied: same + "~sound_different_share94_60to69"},
		{claimed: changed + "65", denied: changed + "68", claimLeads: true},
		{claimed: changed + "65", denied: changed + "65"},
		{claimed: retimed, denied: retimed + "_changed3", claimLeads: true},
		{claimed: retimed, denied: unknown, claimLeads: true},
		{claimed: retimed, denied: unknown + "~sound_no-difference_share100"},
		{claimed: changed + "4", denied: unknown},
		{claimed: changed + "4", denied: unknown, revoked: true, claimLeads: true},
	} {
		e := recordingEvidence("video~"+c.claimed, "ISSUED_BY")
		denial := recordingEvidence("video~"+c.denied, "NOT_ISSUED_BY").Similar.Matches[0]
		denial.ArtifactHash = "2"
		denial.Assertions[0].Revoked = c.revoked
		e.Similar.Matches = append(e.Similar.Matches, denial)
		if shown := position.Weigh(e).Shown; len(shown) != 2 || shown[0].Claims() != c.claimLeads {
			t.Errorf("the answer is\n%swant two sentences and %+v", firstScreen("", readEvidence(e)), c)
		}
	}
}

func TestAnInconclusiveVideoIsNotCalledTooSmall(t *testing.T) {
	_, listed := words.ReadAnswer(position.Weigh(recordingEvidence("video~frames_unknown", "ISSUED_BY")), "node.test")
	if got, want := fmt.Sprint(listed[0].Facts), "gave no clear result"; !strings.Contains(got, want) {
		t.Errorf("the facts are %s, want %q in them", got, want)
	}
}

func linkedEvidence(assertions []client.Assertion, like string, differs bool) position.Evidence {
	m := client.Match{ArtifactHash: "1", Assertions: assertions}
	position.NoteLinked(&m, sharelink.Match{Outcome: like, Differs: differs})
	return position.Evidence{Lookup: &client.Lookup{}, Similar: &client.Similar{Matches: []client.Match{m}}}
}

func TestALinkRepeatsWhatWasComparedOfARecording(t *testing.T) {
	for _, r := range recordings {
		if r.want == "" {
			continue
		}
		e := recordingEvidence(r.compared, "NOT_ISSUED_BY")
		link := position.Weigh(e).Question().Values()
		for _, m := range position.Weigh(e).Question().Matches {
			query := "like=" + strings.Repeat("0", 64) + m.Outcome // the statements here have no real IDs
			if err := sharelink.ParseQuestion("", query).Check(); err != nil {
				t.Errorf("the outcome %s cannot be read again: %v", m.Outcome, err)
			}
		}
		got := readEvidence(linkedEvidence(e.Similar.All()[0].Assertions, link.Get("like"), link.Has("differs")))
		want := readEvidence(e)
		got.Others, want.Others = "", "" // a link's page does not explain a weak match
		if got, want := firstScreen("", got), firstScreen("", want); got != want {
			t.Errorf("the link %s gives\n%swant\n%s", link.Encode(), got, want)
		}
	}
}

func FuzzLinkedTracks(f *testing.F) {
	for _, r := range recordings {
		f.Add("-copy"+r.compared, "video/mp4", false)
		f.Add("-layout"+r.compared, "audio/ogg", true)
	}
	f.Fuzz(func(t *testing.T, like, mediaType string, differs bool) {
		assertions := said("herald.test NOT_ISSUED_BY")
		assertions[0].Signed.ArtifactMimeType = mediaType
		got := firstScreen("", readEvidence(linkedEvidence(assertions, like, differs)))
		if strings.Contains(got, "caveat.") || strings.Contains(got, "found in )") {
			t.Errorf("the link %q gives %s, want whole sentences", like, got)
		}
	})
}
