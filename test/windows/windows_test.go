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
	"net"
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
	state := d.State()
	for _, setting := range state.Environment() {
		name, value := setting[0], setting[1]
		switch name {
		case "MIR_RESOLVERS": // the program has to find the system's
			relayDNS(t, strings.TrimPrefix(value, "udp://"))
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

// relayDNS makes the cluster's name server the resolver of the system that scripts/with-wine provides.
func relayDNS(t *testing.T, server string) {
	listener, err := net.ListenPacket("udp", "127.0.0.1:53")
	if err != nil {
		t.Fatal(err)
	}
	upstream, err := net.Dial("udp", server)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		listener.Close()
		upstream.Close()
	})
	go func() {
		message := make([]byte, 4096)
		for {
			n, client, err := listener.ReadFrom(message)
			if err != nil {
				return
			}
			upstream.Write(message[:n])
			if n, err := upstream.Read(message); err == nil {
				listener.WriteTo(message[:n], client)
			}
		}
	}()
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
}

// typePassphrase uses script(1), whose terminal Wine turns into a console.
func (d *desktop) typePassphrase(t *testing.T) {
	const passphrase = "grüne Fähre im Hafen"
	must := d.In(t).Must
	console := d.command(t, "script", "-qec", "wine '"+*exe+"' key new --out locked.pem --passphrase", os.DevNull)
	keyboard, err := console.StdinPipe()
	must(err)
	output, err := console.StdoutPipe()
	must(err, console.Start())
	screen := bufio.NewReader(io.TeeReader(output, t.Output()))
	for _, prompt := range []string{"New", "Repeat"} {
		for shown := ""; !strings.Contains(shown, prompt); {
			if shown, err = screen.ReadString(':'); err != nil {
				t.Fatalf("mir key new ended with %v, want a prompt that begins with %q", console.Wait(), prompt)
			}
		}
		_, err := io.WriteString(keyboard, passphrase+"\r")
		must(err)
	}
	_, err = io.Copy(io.Discard, screen)
	must(err, console.Wait())
	d.write(t, "passphrase.txt", passphrase+"\r\n")
	d.mir(t, "key passphrase locked.pem --remove --passphrase-file passphrase.txt")
}
