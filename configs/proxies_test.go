//go:build unix

package configs_test

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// rewritten returns a shipped file with each pattern replaced, so that a proxy can run without root,
// a certificate or a port. What it logs is left as shipped.
func rewritten(t *testing.T, name string, replacements ...string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(replacements); i += 2 {
		pattern := regexp.MustCompile("(?m)" + replacements[i])
		if !pattern.Match(text) {
			t.Fatalf("%s has no %s", name, pattern)
		}
		text = pattern.ReplaceAllLiteral(text, []byte(replacements[i+1]))
	}
	return string(text)
}

// logOfAnOutage runs a proxy that listens at dir/proxy and whose node is down. It sends requests with
// secrets, and returns everything that the proxy printed or wrote to dir/*.log.
func logOfAnOutage(t *testing.T, dir, settings, program string, args ...string) string {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, "settings"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), patience.Scale(time.Minute))
	defer stop()
	var output bytes.Buffer
	proxy := proctest.Command(ctx, t, testtier.Program(t, program), args...)
	proxy.Env = []string{"HOME=" + dir}
	proxy.Stdout, proxy.Stderr = &output, &output
	if err := proxy.Start(); err != nil {
		t.Fatal(err, "(`make deps` installs what is missing)")
	}

	client := http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			for {
				conn, err := new(net.Dialer).DialContext(ctx, "unix", filepath.Join(dir, "proxy"))
				if err == nil || !wait.For(ctx, 20*time.Millisecond) {
					return conn, err
				}
			}
		},
	}}
	for _, target := range []string{"/auth/link?token=SECRET-link", "/claims?subject=SECRET-subject"} {
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://node.example"+target, nil)
		request.Header.Set("X-Api-Key", "SECRET-key")
		request.Header.Set("Cookie", "session=SECRET-cookie")
		request.Header.Set("Referer", "https://node.example/auth/link?token=SECRET-referrer")
		if answer, err := client.Do(request); err != nil || answer.StatusCode != http.StatusBadGateway {
			t.Errorf("%s: got %v, %v; want 502", target, answer, err)
		}
	}
	stop()
	_ = proxy.Wait()

	files, _ := filepath.Glob(filepath.Join(dir, "*.log"))
	for _, name := range files {
		logged, _ := os.ReadFile(name)
		output.Write(logged)
	}
	return output.String()
}

func TestCaddyLogsNoSecrets(t *testing.T) {
	dir := t.TempDir()
	settings := rewritten(t, "Caddyfile",
		`^\{`, "{\n\tadmin off",
		`^node.example \{`, "http://node.example {\n\tbind unix/"+dir+"/proxy",
		`127.0.0.1:8080`, "unix/"+dir+"/node")
	logged := logOfAnOutage(t, dir, settings, "caddy", "run", "--adapter", "caddyfile", "--config", dir+"/settings")
	if strings.Contains(logged, "SECRET") || strings.Count(logged, `"status":502`) != 2 {
		t.Errorf("Caddy must log both failures, without their requests:\n%s", logged)
	}
}

// A missing socket is a critical error for nginx, as a full disk or a lack of ports would be.
func TestNginxLogsNoSecrets(t *testing.T) {
	dir := t.TempDir()
	settings := "daemon off; master_process off; pid nginx.pid; events {}\nhttp { access_log access.log;\n"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		settings += kind + "_temp_path temporary;\n"
	}
	settings += rewritten(t, "nginx.conf",
		`listen 443 .*`, "listen unix:"+dir+"/proxy;",
		`(listen \[::\]|ssl_certificate).*`, "",
		`/var/log/nginx`, dir,
		`127.0.0.1:8080`, "unix:"+dir+"/node") + "}"
	logged := logOfAnOutage(t, dir, settings, "nginx", "-p", dir, "-e", "stderr", "-c", dir+"/settings")
	if strings.Contains(logged, "SECRET") {
		t.Errorf("nginx logged a secret:\n%s", logged)
	}
}
