// Package windows_test runs the main jobs of the Windows build under Wine, against a node on Linux.
// `make soak-windows` builds the program, and runs this test through scripts/with-wine.
package windows_test

import (
	"bufio"
	"bytes"
	"context"
	"flag"
	"image"
	"image/png"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
)

var exe = flag.String("exe", "", "the Windows build of mir")

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

// desktop is a Windows user's computer.
type desktop struct {
	*clustertest.Cluster
	dir string // is on drive C:, where paths such as /dev/tty lead nowhere
	env []string
}

func newDesktop(t *testing.T) *desktop {
	prefix := t.TempDir()
	d := &desktop{Cluster: clustertest.Start(t, cluster.Options{Nodes: 1}), dir: prefix}
	d.env = append(os.Environ(), "WINEPREFIX="+prefix, "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml=",
		"LANG=C.UTF-8")
	d.Must(d.Announce()) // so that `mir cluster publish` waits for the change
	state := d.State()
	for _, setting := range state.Environment() {
		name, value := setting[0], setting[1]
		switch name {
		case "MIR_RESOLVERS": // Wine 10 lacks an option that Go sets on every UDP socket
			d.env = append(d.env, name+"="+strings.Replace(value, "udp://", "tcp://", 1))
		case "MIR_CA_FILE":
			d.env = append(d.env, name+"=Z:"+value)
		default:
			d.env = append(d.env, name+"="+value)
		}
	}
	d.Must(d.command(t, "wineserver", "--persistent").Run(), d.command(t, "wine", "wineboot", "--init").Run())
	t.Cleanup(func() { d.Must(d.command(t, "wineserver", "--kill").Run()) })
	d.dir = filepath.Join(prefix, "drive_c", "News desk")
	d.Must(os.MkdirAll(filepath.Join(d.dir, "photos"), 0o700))
	return d
}

func (d *desktop) command(t *testing.T, program string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), patience.Scale(time.Minute))
	t.Cleanup(cancel)
	command := exec.CommandContext(ctx, program, args...)
	command.Dir = d.dir
	command.Env = d.env
	return command
}

// run returns the standard output of a program that must succeed.
func (d *desktop) run(t *testing.T, program string, args ...string) string {
	t.Helper()
	command := d.command(t, program, args...)
	command.Stderr = t.Output()
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%q failed with %v, want success:\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// mir runs the Windows program with the words of a line.
func (d *desktop) mir(t *testing.T, line string) string {
	t.Helper()
	return d.run(t, "wine", append([]string{*exe}, strings.Fields(line)...)...)
}

func (d *desktop) write(t *testing.T, name, content string) {
	d.In(t).Must(os.WriteFile(filepath.Join(d.dir, name), []byte(content), 0o600))
}

func (d *desktop) addPhoto(t *testing.T, name string, seed byte) {
	picture := image.NewGray(image.Rect(0, 0, 128, 96))
	rand.NewChaCha8([32]byte{seed}).Read(picture.Pix)
	var encoded bytes.Buffer
	d.In(t).Must(png.Encode(&encoded, picture))
	d.write(t, name, encoded.String())
}

func TestMainJobs(t *testing.T) {
	if *exe == "" {
		t.Skip("this needs the Windows build and Wine; `make soak-windows` provides them")
	}
	d := newDesktop(t)
	created := d.mir(t, "admin issuer new Newsroom --api-key-file api.key")
	d.mir(t, "issuer new --api-key-file api.key --issuer "+regexp.MustCompile(`issuer_\w+`).FindString(created))
	d.addPhoto(t, "photos/Fähre [1].png", 1)
	d.addPhoto(t, "photos/IMG_2.PNG", 2)

	t.Run("sign a folder", d.signFolder)
	t.Run("look up files by a wildcard", func(t *testing.T) {
		out := d.mir(t, `lookup photos\*.png`)
		if !strings.Contains(out, "Fähre [1].png") || !strings.Contains(out, "IMG_2.PNG") {
			t.Errorf("mir lookup printed:\n%s\nwant an answer for both photos", out)
		}
	})
	t.Run("deny a file, and prove the look-up", func(t *testing.T) {
		d.addPhoto(t, "fake.png", 3)
		d.mir(t, "assert fake.png --type NOT_ISSUED_BY")
		d.mir(t, "lookup fake.png --prove")
	})
	t.Run("sign and verify a claim", d.signClaim)
	t.Run("type a passphrase", d.typePassphrase)
}

func (d *desktop) signFolder(t *testing.T) {
	sign := func(when string) (cache string) {
		d.mir(t, "assert photos --type ISSUED_BY")
		d.In(t).Must(filepath.WalkDir(filepath.Dir(d.dir), func(path string, _ fs.DirEntry, err error) error {
			if filepath.Base(path) == "imports.db" {
				cache = path
			}
			return err
		}))
		info, err := os.Stat(cache)
		d.In(t).Must(err)
		if info.Size() > 1<<20 {
			t.Fatalf("%s, imports.db has %d bytes, want at most a mebibyte", when, info.Size())
		}
		return cache
	}
	d.In(t).Must(os.Truncate(sign("after the first run"), 64<<30))
	sign("after a run with a cache as large as release a419a0c0 left it")
}

func (d *desktop) signClaim(t *testing.T) {
	linux, err := clustertest.Program()
	d.In(t).Must(err)
	d.mir(t, "key new --out shop.pem")
	d.run(t, linux, "cluster", "publish", "shop.test", "--key", "shop.pem", "--dir", d.State().Dir)
	subject := strings.Repeat("0123456789abcdef", 4)
	d.write(t, "draft.json", d.mir(t, "claim new --type mir.account.created --domain shop.test --subject "+subject))
	d.write(t, "claim.json", d.mir(t, "claim sign --key shop.pem draft.json"))
	d.mir(t, "claim verify claim.json")
	d.write(t, "answer.json", d.mir(t, "claim submit --json claim.json"))
	d.mir(t, "receipt verify answer.json --claim claim.json")

	// The system's resolver gives no answer here, but the error shows that the program has found it.
	verify := d.command(t, "wine", *exe, "claim", "verify", "claim.json")
	verify.Env = append(verify.Environ(), "MIR_RESOLVERS=")
	if out, _ := verify.CombinedOutput(); !bytes.Contains(out, []byte("shop.test: udp://127.0.0.1:53")) {
		t.Errorf("without a configured resolver, mir claim verify printed:\n%s\nwant it to ask the system's", out)
	}
}

// typePassphrase uses script(1), whose terminal Wine turns into a console.
func (d *desktop) typePassphrase(t *testing.T) {
	const passphrase = "grüne Fähre im Hafen"
	must := d.In(t).Must
	d.mir(t, "key new --out locked.pem")
	console := d.command(t, "script", "-qec", "tty >tty.txt; wine '"+*exe+"' key passphrase locked.pem", os.DevNull)
	keyboard, err := console.StdinPipe()
	must(err)
	output, err := console.StdoutPipe()
	must(err, console.Start())
	var transcript strings.Builder
	screen := bufio.NewReader(io.TeeReader(output, &transcript))
	for _, prompt := range []string{"New", "Repeat"} {
		for shown := ""; !strings.Contains(shown, prompt); {
			if shown, err = screen.ReadString(':'); err != nil {
				t.Fatalf("mir key passphrase ended with %v, want the prompt %q in %q", console.Wait(), prompt, &transcript)
			}
		}
		d.In(t).Await("Wine has taken over the terminal", func(context.Context) error {
			return d.command(t, "sh", "-c", `stty -F "$(cat tty.txt)" | grep -e -icanon`).Run()
		})
		_, err := io.WriteString(keyboard, passphrase+"\r")
		must(err)
	}
	_, err = io.Copy(io.Discard, screen)
	must(err, console.Wait())
	if strings.Contains(transcript.String(), "Hafen") {
		t.Errorf("the console showed %q, want it to hide the passphrase", &transcript)
	}
	d.run(t, "grep", "ENCRYPTED", "locked.pem")
	d.write(t, "passphrase.txt", passphrase+"\r\n")
	d.mir(t, "key passphrase locked.pem --remove --passphrase-file passphrase.txt")
}
