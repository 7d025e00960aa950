package words

import (
	"math"
	"strings"

	"mirnode/client"
	"mirnode/internal/trust/position"
)

// mediumOf says what kind of file a match is.
func mediumOf(similar *client.Similar, m *client.Match) string {
	switch {
	case position.IsVideo(similar, m):
		return Text("like.video")
	case position.IsSound(m):
		return Text("like.recording")
	case isLinked(similar) && m.Matched == "":
		return Text("like.file")
	}
	return Text("like.picture")
}

// isLinked reports whether an answer's matches come from a link, and not from a search.
func isLinked(similar *client.Similar) bool { return similar.Code == "" && similar.Sound == 0 }

// howAlike says which parts of two files are similar, and how close their nearest codes are.
func howAlike(similar *client.Similar, m *client.Match) string {
	distance := Text("like.distance", m.Distance, similar.Bits)
	switch {
	case isLinked(similar):
		return Text("like.linked.how")
	case m.Matched == client.MatchedKeypoints:
		return Text("like.matched.keypoints")
	case m.Matched == client.MatchedSound:
		return Text("like.matched.sound")
	case m.SharedSeconds > 0:
		return sharedTime(m) + " " + distance
	case m.Matched == client.MatchedFrames:
		return Count("like.matched.frames", m.Frames) + " " + distance
	case m.Matched == client.MatchedCrop || m.Matched == client.MatchedFrame:
		return Text("like.matched."+string(m.Matched)) + " " + distance
	case m.NearestTo != "":
		return Text("like.matched.view") + " " + distance
	}
	return distance
}

// sharedTime says for how many whole seconds two videos show the same.
func sharedTime(m *client.Match) string {
	return Count("like.shared", max(int(math.Round(m.SharedSeconds)), 1))
}

// whyWeak says why a match is only possibly related.
func whyWeak(m *client.Match) Sentence {
	switch {
	case m.Grade == client.GradeLayout:
		return say("like.weak.layout")
	case m.SharedSeconds > 0:
		return say("like.weak.video", sharedTime(m))
	}
	return say("like.weak.chance")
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
	case similar.Views > 1:
		return Text("js.checked.views", similar.Views-1)
	}
	return Text("js.checked.whole")
}
