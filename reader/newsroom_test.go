package reader_test

import (
	"bytes"
	"image"
	"image/draw"
	"image/jpeg"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/drawing"
	"mirnode/internal/testkit/proctest"
)

// newsroom is a real node at which news.test has made some statements, and a folder with their files.
type newsroom struct {
	*clustertest.Cluster
	dir string
}

func (n *newsroom) command(t *testing.T, args ...string) *exec.Cmd {
	program, err := clustertest.Program()
	n.Must(err)
	command := proctest.Command(t.Context(), t, program, args...)
	command.Dir = n.dir
	command.Env = append(os.Environ(), "HOME="+n.dir)
	state := n.State()
	for _, variable := range state.Environment() {
		command.Env = append(command.Env, variable[0]+"="+variable[1])
	}
	return command
}

func (n *newsroom) mir(t *testing.T, args ...string) string {
	t.Helper()
	var problems bytes.Buffer
	command := n.command(t, args...)
	command.Stderr = &problems
	out, err := command.Output()
	if err != nil {
		t.Fatalf("mir %s: %v\n%s", args, err, &problems)
	}
	return strings.TrimSpace(string(out))
}

func (n *newsroom) write(name string, content []byte) {
	n.Must(os.WriteFile(filepath.Join(n.dir, name), content, 0o600))
}

// writePhoto writes a photograph and a copy of it, each with its pixels for Node.js.
func (n *newsroom) writePhoto(name string, seed uint64) {
	pixels := image.NewRGBA(image.Rect(0, 0, 480, 360))
	draw.Draw(pixels, pixels.Rect, drawing.Photo(seed, 480, 360), image.Point{}, draw.Src)
	for file, quality := range map[string]int{name + ".jpg": 95, name + "-copy.jpg": 85} {
		var content bytes.Buffer
		n.Must(jpeg.Encode(&content, pixels, &jpeg.Options{Quality: quality}))
		n.write(file, content.Bytes())
		n.write(file+".rgba", pixels.Pix)
	}
}

func startNewsroom(t *testing.T) *newsroom {
	n := &newsroom{clustertest.Start(t, cluster.Options{}), t.TempDir()}
	n.AwaitReady(0)
	n.Must(n.Announce())
	for _, name := range []string{"early", "denied", "withdrawn", "endorsed", "unknown"} {
		n.write(name+".txt", []byte(name))
	}
	for seed, name := range []string{"detailed", "plain", "unknown"} {
		n.writePhoto(name, uint64(seed+1))
	}
	deny := func(args ...string) (id string) {
		out := n.mir(t, append([]string{"assert", "--type", "NOT_ISSUED_BY", "--context", "A forgery"}, args...)...)
		return regexp.MustCompile(`assertion_\w+`).FindString(out)
	}
	created := n.mir(t, "admin", "issuer", "new", "News", "--api-key-file", "desk.key")
	issuer := regexp.MustCompile(`issuer_\w+`).FindString(created)
	n.mir(t, "issuer", "new", "--issuer", issuer, "--api-key-file", "desk.key")
	deny("early.txt")
	n.mir(t, "cluster", "publish", "news.test", "--dir", n.State().Dir, "--key", ".mir/issuer-key.pem",
		"--record", n.mir(t, "issuer", "verify-domain", "news.test"))
	n.mir(t, "issuer", "verify-domain", "news.test", "--wait", "1m")

	deny("denied.txt")
	deny("plain.jpg")
	n.mir(t, "assertion", "supersede", deny("detailed.jpg", "--detail-code"), "--context", "A crude forgery")
	n.mir(t, "assertion", "revoke", deny("withdrawn.txt"), "--reason", "Our mistake")
	n.mir(t, "issuer", "key", "new", "--out", "colleague.pem", "--algorithm", "ES256")
	deny("endorsed.txt")
	return n
}

// replaceKey has the domain publish only a new key, which vouches for the past of the first one.
func (n *newsroom) replaceKey(t *testing.T) {
	answer := n.mir(t, "lookup", "denied.txt", "--json")
	old := regexp.MustCompile(`"keyFingerprint":"(?P<key>\w+)"`).FindStringSubmatch(answer)[1]
	n.mir(t, "issuer", "key", "new", "--out", "next.pem")
	n.mir(t, "cluster", "publish", "news.test", "--dir", n.State().Dir, "--key", "next.pem")
	n.mir(t, "issuer", "key", "revoke", old)
	n.mir(t, "issuer", "key", "vouch", old)
	n.mir(t, "cluster", "unpublish", "news.test", "--dir", n.State().Dir, "--key", ".mir/issuer-key.pem")
}
