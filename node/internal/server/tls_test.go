package server_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/testkit/tlstest"
	"mirnode/node/internal/server"
)

// keyFile is the file of tls.key. Its time never changes, as when somebody changes only its owner.
type keyFile struct {
	t    *testing.T
	path string
}

func (f keyFile) write(content []byte) {
	then := time.Unix(1e9, 0)
	if err := errors.Join(os.RemoveAll(f.path), os.WriteFile(f.path, content, 0o600), os.Chtimes(f.path, then, then)); err != nil {
		f.t.Fatal(err)
	}
}

func TestFilesThatCannotBeLoadedAgainAreReportedAndTriedEveryMinute(t *testing.T) {
	for name, c := range map[string]struct {
		harm func(keyFile, *server.Certificates) error
		want string // a part of the doubt; "" for none
	}{
		"the key is invalid at a SIGHUP": {func(f keyFile, c *server.Certificates) error {
			f.write([]byte("half"))
			c.Reload()
			return nil
		}, "tls.key"},
		"the key's path cannot be followed": {func(f keyFile, _ *server.Certificates) error {
			return errors.Join(os.Remove(f.path), os.Symlink(f.path, f.path))
		}, "tls.key"},
		"a wrapper has removed the key": {func(f keyFile, _ *server.Certificates) error { return os.Remove(f.path) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				chain, key := tlstest.NewCA(t).PEM(t, tlstest.Leaf{Names: []string{"node.test"}})
				chainPath, file := filepath.Join(t.TempDir(), "cert.pem"), keyFile{t, filepath.Join(t.TempDir(), "key.pem")}
				file.write(key)
				if err := os.WriteFile(chainPath, chain, 0o600); err != nil {
					t.Fatal(err)
				}
				certificates, err := server.LoadCertificates(chainPath, file.path, slog.New(slog.DiscardHandler))
				if err != nil {
					t.Fatal(err)
				}
				go certificates.Watch(t.Context())
				if err := c.harm(file, certificates); err != nil {
					t.Fatal(err)
				}
				<-time.After(61 * time.Second)
				if got := certificates.Doubt(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
					t.Errorf("a minute after the harm, Doubt() = %q, want %q", got, c.want)
				}
				if err := certificates.Retry(func() {}); err == nil {
					t.Error("Retry() = nil, want an error, because there is no authority")
				}
				file.write(key)
				<-time.After(time.Minute)
				if got := certificates.Doubt(); got != "" {
					t.Errorf("a minute after the repair, Doubt() = %q, want none", got)
				}
			})
		})
	}
}
