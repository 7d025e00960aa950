package platform_test

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/wait"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/protocol"
)

// platform is what surrounds the pods: DNS, the balancer and a browser.
type platform struct {
	t       *testing.T
	names   *testnet.Network
	public  netip.AddrPort // the balancer's address, whose port takes the place of 443
	control string         // the balancer's socket
	browser *http.Client
	shopKey ed25519.PrivateKey
	claims  []string // the IDs of those that a node has acknowledged
}

func newPlatform(t *testing.T) *platform {
	w := &platform{t: t, public: proctest.FreeAddress(t)}
	var err error
	w.names, err = testnet.Start(testnet.Options{})
	w.must(err)
	t.Cleanup(func() { _ = w.names.Close() })
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(w.names.Authority().PEM())
	jar, err := cookiejar.New(nil)
	w.must(err)
	w.browser = &http.Client{Jar: jar, Timeout: clustertest.Patience, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true,
		DialContext: func(ctx context.Context, kind, address string) (net.Conn, error) {
			_, port, _ := net.SplitHostPort(address)
			return new(net.Dialer).DialContext(ctx, kind, "127.0.0.1:"+port)
		},
	}}
	w.shopKey = w.publishKey("shop.test", []netip.Addr{})
	return w
}

// publishKey gives a domain its addresses, and a new key in DNS.
func (w *platform) publishKey(domain string, addresses []netip.Addr) ed25519.PrivateKey {
	public, private, err := ed25519.GenerateKey(nil)
	key := testnet.Key{Public: protocol.EncodePublicKey(public), Fingerprint: protocol.Fingerprint(public)}
	w.must(err, w.names.Publish(domain, testnet.Domain{Keys: []testnet.Key{key}, Addresses: addresses}))
	return private
}

// deploy prepares a node from a manifest, with enough pods to replace each one once.
func (w *platform) deploy(file, domain, peer string) *deployment {
	keyFile := filepath.Join(w.t.TempDir(), "node.pem")
	w.must(pemfile.WriteKey(keyFile, w.publishKey(domain, []netip.Addr{w.public.Addr()})))
	key, err := os.ReadFile(keyFile)
	w.must(err)
	d := &deployment{
		platform: w, domain: domain, url: fmt.Sprintf("https://%s:%d", domain, w.public.Port()),
		manifest: manifest(w.t, file, "Deployment"),
		secret:   map[string]string{"NODE_KEY": string(key), "MASTER_KEY": strings.Repeat("5a", 32) + "\n"},
	}
	d.settings = map[string]string{
		"MIR_DOMAIN": domain, "MIR_ACCOUNTS_URL": d.url, "MIR_PEERS_DOMAINS": peer, "MIR_TRUSTED_PROXIES": "127.0.0.1",

		// The rest fits the node into the test's network. Only a development node writes its mail to a folder.
		"MIR_NETWORK":                "development",
		"MIR_ACCOUNTS_MAIL_DIR":      w.folder(),
		"MIR_PUBLIC_URL":             d.url,
		"MIR_RESOLVERS":              "udp://" + w.names.DNS().String(),
		"MIR_ALLOW_RANGES":           "127.0.0.1/32",
		"MIR_CA_FILE":                w.write(w.names.Authority().PEM()),
		"MIR_WELL_KNOWN_PORT":        fmt.Sprint(w.public.Port()),
		"MIR_PEERS_POLL_EVERY":       "1s",
		"MIR_LIMITS_DISK_RESERVE_MB": "0",
	}
	for number := range 2 * d.manifest.Spec.Replicas {
		d.spare = append(d.spare, d.newPod(number))
	}
	return d
}

func (w *platform) must(errs ...error) {
	w.t.Helper()
	if err := errors.Join(errs...); err != nil {
		w.t.Fatal(err)
	}
}

// folder returns an empty folder whose path is short enough for a socket.
func (w *platform) folder() string {
	dir, err := os.MkdirTemp("", "pod")
	w.must(err)
	w.t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// write returns the path of a new file.
func (w *platform) write(content []byte) string {
	path := filepath.Join(w.t.TempDir(), "file")
	w.must(os.WriteFile(path, content, 0o600))
	return path
}

// background starts a server, whose output is shown if the test fails.
func (w *platform) background(name string, command *exec.Cmd) {
	var output strings.Builder
	command.Stdout, command.Stderr = &output, &output
	w.must(command.Start())
	w.t.Cleanup(func() {
		_ = command.Process.Kill()
		_ = command.Wait()
		if w.t.Failed() {
			w.t.Logf("%s has logged:\n%s", name, output.String()[max(0, output.Len()-6000):])
		}
	})
}

func (w *platform) await(what string, condition func() error) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), clustertest.Patience)
	defer cancel()
	for err := condition(); err != nil; err = condition() {
		if !wait.For(ctx, 100*time.Millisecond) {
			w.t.Fatalf("waiting until %s: %v", what, err)
		}
	}
}

// ask sends a GET, or a POST if there is a body. It returns an error unless the answer has a wanted status.
func (w *platform) ask(url, body string, want ...int) (string, error) {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(w.t.Context(), method, url, strings.NewReader(body))
	w.must(err)
	request.Header.Set("Content-Type", "application/json")
	answer, err := w.browser.Do(request)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if !slices.Contains(want, answer.StatusCode) {
		err = fmt.Errorf("%s %s = %d %s, want a status of %v", method, url, answer.StatusCode, text, want)
	}
	return string(text), err
}

func (w *platform) expectAnswer(url, body string, want ...int) string {
	w.t.Helper()
	text, err := w.ask(url, body, want...)
	w.must(err)
	return text
}

func (w *platform) awaitAnswer(url, body string, want ...int) {
	w.t.Helper()
	w.await(url+" answers", func() error {
		_, err := w.ask(url, body, want...)
		return err
	})
}
