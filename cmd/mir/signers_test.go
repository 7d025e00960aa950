//go:build !windows

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/media/attachment"
	"mirnode/internal/reading/position"
	"mirnode/internal/stage/demopictures"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/voice"
	"mirnode/reader"
)

// signingWay signs the files in the folder "files" with all their codes. TYPE and OTHER stand for the type of
// the statement and for another one. DRY marks the place of --dry-run, if that is not at the end. Outside the
// soak, each way signs only the type in the field sampled.
type signingWay struct {
	name, sampled, before, command string
}

var signingWays = []signingWay{
	{"named files", "ISSUED_BY", "", "mir assert files/* --type TYPE --detail-code"},
	{"a folder", "NOT_ISSUED_BY", "", "mir assert files --type TYPE --detail-code --recordings"},
	{
		"a folder, later", "ISSUED_BY",
		"mir assert files --type TYPE", "mir assert files --type TYPE --detail-code --recordings",
	},
	{
		"match, beside another statement", "ISSUED_BY",
		"for type in TYPE ROLE_SCOPE; do mir assert files/* --type $type --scope editor --no-content-code; done",
		"mir assertion match files/* --detail-code",
	},
	{
		"supersede", "NOT_ISSUED_BY", "mir assert files/* --type OTHER --detail-code --json > old.json",
		`for each in files/*; do
			id=$(grep -F "\"$each\"" old.json | grep -o 'assertion_[0-9a-f]\{64\}' | sed -n 1p)
			mir assertion supersede $id $each --type TYPE DRY
		done
		mir assertion match files/voice.wav --detail-code`, // a claim has no sound code, so this needs consent
	},
}

// wantedFamilies has what each kind of file gets with a claim, and with a statement that warns.
var wantedFamilies = map[string][2]string{
	"picture.jpg": {"code detail further keypoints", "code detail further keypoints"},
	"video.mp4":   {"code frame further sound", "code frame further sound"},
	"voice.wav":   {"", "sound"},
	"notes.txt":   {"", ""},
}

// signingFiles returns a folder with a file of each kind, and one with a copy of each that has codes.
func signingFiles(t *testing.T) (files, copies string) {
	t.Helper()
	files, copies = t.TempDir(), t.TempDir()
	photo, _ := demopictures.Photo()
	speech, _ := demopictures.Speech()
	for name, content := range map[string][]byte{
		files + "/picture.jpg": photo, files + "/voice.wav": voice.Speak(1, 6).WAV(), files + "/notes.txt": []byte("Notes"),
		copies + "/pictures.mp4": speech.MP4(), copies + "/speech.wav": voice.Speak(2, 8).WAV(),
	} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	script := proctest.Command(t.Context(), t, "bash", "-euc", `f() { ffmpeg -nostdin -v error "$@"; }
		f -i pictures.mp4 -i speech.wav -t 4 -vf scale=192:-2 -preset ultrafast "$0/video.mp4"
		f -i "$0/video.mp4" -preset ultrafast -crf 28 video.mp4
		f -i "$0/picture.jpg" -vf crop=iw*0.6:ih*0.6:iw*0.3:ih*0.1 picture.jpg
		f -i "$0/voice.wav" -f caf -c:a pcm_mulaw voice.wav`, files)
	script.Dir = copies
	if output, err := script.CombinedOutput(); err != nil {
		t.Fatalf("making the files: %v: %s", err, output)
	}
	return files, copies
}

// TestEveryWayOfSigningPublishesTheSame crosses the commands with the kinds of file and of statement. The same
// table for the portal is in test/browser.
func TestEveryWayOfSigningPublishesTheSame(t *testing.T) {
	testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 2})
	c.Must(c.Announce())
	files, copies := signingFiles(t)
	first := map[string][]string{}
	for i, way := range signingWays {
		for j, types := range [][2]string{{"ISSUED_BY", "ROLE_SCOPE --scope editor"}, {"NOT_ISSUED_BY", "ISSUED_BY"}} {
			kind := types[0]
			if !testtier.Sized(kind == way.sampled, true) {
				t.Logf("%s: only `make soak-repetitions` signs %s in this way.", way.name, kind)
				continue
			}
			n := newNewsroom(t, c, fmt.Sprintf("way%d-%d.test", i, j))
			n.copySalted(files)
			fill := strings.NewReplacer("TYPE", kind, "OTHER", types[1])
			n.run(0, fill.Replace(way.before))
			n.signTwice(fill.Replace(way.command), kind)
			var statements []string
			for name, families := range wantedFamilies {
				status := n.status(name, kind)
				statements = append(statements, status.Assertion)
				got := slices.Sorted(slices.Values(status.Published))
				if first[kind+name] == nil {
					first[kind+name] = got
				}
				if familiesIn(got) != families[j] || !slices.Equal(got, first[kind+name]) {
					t.Errorf("%s: the %s of %s has %v, want %q, as in %v", way.name, kind, name, got, families[j], first[kind+name])
				}
			}
			if kind == "NOT_ISSUED_BY" {
				n.wantCopiesFound(copies)
			}
			// Otherwise the next newsroom's files would be held back, since they look like these.
			n.run(0, "for id in "+strings.Join(statements, " ")+"; do mir assertion revoke $id; done")
		}
	}
}

// copySalted copies files into the folder "files", and appends the domain so that no other newsroom has them.
func (n *newsroom) copySalted(from string) {
	for name := range wantedFamilies {
		content, err := os.ReadFile(filepath.Join(from, name))
		n.cluster.Must(err)
		n.write("files/"+name, string(content)+n.domain)
	}
}

// signTwice runs a command as a dry run, which must foresee the codes, and then for real. After that, neither
// a run over the folder nor `match` may add anything to the statements of the type.
func (n *newsroom) signTwice(command, kind string) {
	n.t.Helper()
	dry := command + " --dry-run"
	if strings.Contains(command, "DRY") {
		dry, _, _ = strings.Cut(strings.Replace(command, "DRY", "--dry-run", 1), "\n\t\tmir assertion match")
	}
	foreseen, done := n.run(0, dry), n.run(0, strings.Replace(command, "DRY", "", 1))
	report := regexp.MustCompile(`(?m)^(Its .*|Further .*|The content code .*)$|(signed|codes added): \d+|ISCC:\w+, .*`)
	tense := strings.NewReplacer("would be published", "published", "is published", "published", "are published", "published",
		"would sign", "signed", "would add codes", "codes added")
	if want, got := report.FindAllString(tense.Replace(foreseen), -1), report.FindAllString(tense.Replace(done), -1); !slices.Equal(got, want) {
		n.t.Errorf("%s\nreports %q, but its dry run has reported %q", command, got, want)
	}
	n.run(0, "mir assert files --detail-code --recordings --type "+kind, "(already signed: 4)")
	if output := n.run(0, "mir assertion match --dry-run --detail-code files/*"); strings.Contains(output, "filled in") {
		n.t.Errorf("after %s\nsomething is still missing:\n%s", command, output)
	}
}

// status returns what the home has for a file's statement.
func (n *newsroom) status(name, kind string) client.FileStatus {
	n.t.Helper()
	key, err := os.ReadFile(filepath.Join(n.dir, "desk.key"))
	n.cluster.Must(err)
	hash := n.hashOf(name)
	answer, err := n.cluster.Client(0).WithAPIKey(strings.TrimSpace(string(key))).Do(n.t.Context(), client.Request{
		Method: "POST", Path: "/assertions/check", Body: fmt.Appendf(nil, `{"type":%q,"files":[{"hash":%q}]}`, kind, hash),
	})
	n.cluster.Must(err)
	var checked struct{ Files []client.FileStatus }
	n.cluster.Must(answer.Err(), json.Unmarshal(answer.Body, &checked))
	return checked.Files[0]
}

func (n *newsroom) hashOf(name string) string {
	content, err := os.ReadFile(filepath.Join(n.dir, "files", name))
	n.cluster.Must(err)
	return fmt.Sprintf("%x", sha256.Sum256(content))
}

func familiesIn(names []string) string {
	var families []string
	for _, name := range names {
		families = append(families, attachment.Family(name))
	}
	return strings.Join(slices.Compact(families), " ")
}

// wantCopiesFound waits until the second node leads from a crop and from two re-encoded recordings to this
// newsroom's statements.
func (n *newsroom) wantCopiesFound(copies string) {
	n.t.Helper()
	nodes, err := reader.New(n.cluster.Node(1).URL, reader.Options{SearchSound: true, NoKeyLookup: true})
	n.cluster.Must(err)
	isOwn := func(said *position.Said) bool { return said.Domain == n.domain }
	for _, name := range []string{"picture.jpg", "voice.wav", "video.mp4"} {
		n.cluster.Await("a copy of "+name+" leads to "+n.domain, func(ctx context.Context) error {
			result, err := nodes.Check(ctx, filepath.Join(copies, name))
			if err == nil && !slices.ContainsFunc(position.Mentioned(&result.Answer), isOwn) {
				return fmt.Errorf("the answer is %q", result.Headline)
			}
			return err
		})
	}
}

func TestAReplacementWithoutItsFileSaysWhatIsMissing(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "replace.test")
	photo, _ := demopictures.Photo()
	n.write("photo.jpg", string(photo))
	claim := regexp.MustCompile(`assertion_[0-9a-f]{64}`).FindString(n.run(0, "mir assert photo.jpg --type ISSUED_BY --detail-code"))
	for _, flag := range []string{" --dry-run", ""} {
		n.run(0, "mir assertion supersede --type NOT_ISSUED_BY "+claim+flag,
			"readers will not find most crops and screenshots", "mir assertion match FILE --detail-code")
	}
	n.run(0, "mir assertion match --detail-code photo.jpg", "filled in: detail code")
	n.run(0, "mir assertion match --detail-code photo.jpg", "is complete")
}

func TestAVideoIsSignedAndFoundWithoutItsOwnCode(t *testing.T) {
	withoutSignature := proctest.FFmpegWithoutSignature(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "lgpl.test")
	speech, _ := demopictures.Speech()
	n.write("speech.mp4", string(speech.MP4()))
	n.run(0, "ffmpeg -nostdin -v error -i speech.mp4 -preset ultrafast copy.mp4")
	lgpl := "PATH='" + withoutSignature + "':$PATH mir "
	n.run(1, lgpl+"code copy.mp4", `lacks the filter "signature"`)
	n.run(0, lgpl+"code --json copy.mp4", `"frames":["ISCC:`)
	n.run(0, lgpl+"assert speech.mp4 --type ISSUED_BY --detail-code", "gets no ISO Video-Code", "detailed frame codes are published")
	n.run(1, lgpl+"lookup copy.mp4", "This looks like a video that lgpl.test has published")
	n.run(0, "mir assertion match speech.mp4", "filled in: content code")
}
