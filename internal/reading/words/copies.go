package words

import (
	"math"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/likeness"
)

// isLinked reports whether an answer's matches come from a link, and not from a search.
func isLinked(similar *client.Similar) bool { return similar.Code == "" && similar.Sound == 0 }

// howAlike says which parts of two files are similar, and how close their nearest codes are.
func (v voice) howAlike(similar *client.Similar, m *client.Match) string {
	distance := v.text("like.distance", m.Distance, similar.Bits)
	switch {
	case isLinked(similar):
		return v.text("like.linked.how")
	case m.Matched == client.MatchedKeypoints:
		return v.text("like.matched.keypoints")
	case m.Matched == client.MatchedSound:
		return v.text("like.matched.sound")
	case m.SharedSeconds > 0:
		return v.sharedTime(m) + " " + distance
	case m.Matched == client.MatchedFrames:
		return v.text("like.matched.frames", m.Frames) + " " + distance
	case m.Matched == client.MatchedCrop || m.Matched == client.MatchedFrame:
		return v.text("like.matched."+string(m.Matched)) + " " + distance
	case m.NearestTo != "":
		return v.text("like.matched.view") + " " + distance
	}
	return distance
}

// sharedTime says for how many whole seconds two videos show the same.
func (v voice) sharedTime(m *client.Match) string {
	return v.text("like.shared", max(int(math.Round(m.SharedSeconds)), 1))
}

// whyWeak says why a match is only possibly related.
func (v voice) whyWeak(m *client.Match) Sentence {
	switch {
	case m.Grade == client.GradeLayout:
		return v.say("like.weak.layout")
	case m.SharedSeconds > 0:
		return v.say("like.weak.video", v.sharedTime(m))
	}
	return v.say("like.weak.chance")
}

// Checked says what a search for similar files has compared. It returns "" if there was no search.
func Checked(similar *client.Similar) string {
	if similar.Sound > 0 {
		return strings.TrimSpace(checkedPictures(similar) + " " + Text("js.checked.sound"))
	}
	return checkedPictures(similar)
}

func checkedPictures(similar *client.Similar) string {
	switch {
	case similar.Code == "":
		return ""
	case similar.Frames > 0:
		return Count("js.checked.frames", similar.Frames)
	case similar.Views > 1+likeness.MaxDocumentViews:
		return Text("js.checked.views", similar.Views-1)
	}
	return Text("js.checked.whole")
}
