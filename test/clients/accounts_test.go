package clients_test

import (
	"bytes"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/mail"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/descope/virtualwebauthn"
	"github.com/emersion/go-smtp"

	"mirnode/cluster"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/traces"
)

const (
	laptop = "Mozilla/5.0 (X11; Linux x86_64; rv:150.0) Gecko/20100101 Firefox/150.0"
	phone  = "Mozilla/5.0 (Linux; Android 17; Pixel 10) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/156.0.0.0 Mobile Safari/537.36"
)

// mailServer is a real SMTP server that asks for STARTTLS, and keeps what it gets.
type mailServer struct {
	address string
	got     chan string // the text of each mail
}

func (s *mailServer) NewSession(*smtp.Conn) (smtp.Session, error) { return mailSession{s}, nil }

type mailSession struct{ *mailServer }

func (mailSession) Mail(string, *smtp.MailOptions) error { return nil }
func (mailSession) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (mailSession) Reset()                               {}
func (mailSession) Logout() error                        { return nil }
func (s mailSession) Data(r io.Reader) error {
	m, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(quotedprintable.NewReader(m.Body))
	s.got <- string(text)
	return err
}

func startMailServer(t *testing.T, certificate *tls.Certificate) *mailServer {
	t.Helper()
	s := &mailServer{got: make(chan string, 100)}
	server := smtp.NewServer(s)
	server.Domain = "localhost"
	server.TLSConfig = &tls.Config{Certificates: []tls.Certificate{*certificate}, MinVersion: tls.VersionTLS12}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.address = fmt.Sprintf("smtp://localhost:%d", listener.Addr().(*net.TCPAddr).Port)
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close(); <-ended })
	return s
}

// startWithPeople starts a cluster whose nodes have accounts, send real mails, and log all that they may.
func startWithPeople(t *testing.T, nodes int, flags func(*testnet.Network) []string) (*clustertest.Cluster, *mailServer) {
	t.Helper()
	testtier.Long(t) // before the mail server starts: closing it at once can hang
	authority, err := testnet.NewAuthority("clients", time.Now)
	if err != nil {
		t.Fatal(err)
	}
	names, err := testnet.Start(testnet.Options{Authority: authority})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = names.Close() })
	certificate, err := authority.Certificate("localhost")
	if err != nil {
		t.Fatal(err)
	}
	server := startMailServer(t, certificate)
	all := append([]string{
		"--accounts-mail-dir", "", "--accounts-smtp", server.address, "--accounts-from", "node@node1.test",
		"--log-level", "debug", "--log-requests", "all", "--log-clients",
	}, flags(names)...)
	return clustertest.Start(t, cluster.Options{Nodes: nodes, Network: names, Accounts: true, Flags: func(int) []string { return all }}), server
}

// next returns the text of the next mail.
func (s *mailServer) next(t *testing.T) string {
	t.Helper()
	select {
	case text := <-s.got:
		return text
	case <-time.After(clustertest.Patience):
		t.Fatal("no mail came")
	}
	return ""
}

// person is somebody with a browser, whose cookies it keeps, and with passkeys.
type person struct {
	t       *testing.T
	node    string
	agent   string
	cookies map[string]string
	secrets *[]string // all that this person and others had
}

func (p *person) send(method, path string, body any) (int, map[string]any) {
	p.t.Helper()
	var data []byte
	if body != nil {
		var err error
		if data, err = json.Marshal(body); err != nil {
			p.t.Fatal(err)
		}
	}
	request, err := http.NewRequestWithContext(p.t.Context(), method, p.node+path, bytes.NewReader(data))
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set("User-Agent", p.agent)
	request.Header.Set("Content-Type", "application/json")
	for name, value := range p.cookies {
		request.AddCookie(&http.Cookie{Name: name, Value: value})
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Fatal(err)
	}
	defer answer.Body.Close()
	for _, c := range answer.Cookies() {
		if p.cookies[c.Name] = c.Value; c.MaxAge < 0 {
			delete(p.cookies, c.Name)
		} else {
			*p.secrets = append(*p.secrets, c.Value)
		}
	}
	var members map[string]any
	if err := json.NewDecoder(answer.Body).Decode(&members); err != nil {
		p.t.Fatalf("%s %s = %d, %v, want JSON", method, path, answer.StatusCode, err)
	}
	return answer.StatusCode, members
}

// must sends a request that is to succeed.
func (p *person) must(method, path string, body any) map[string]any {
	p.t.Helper()
	status, members := p.send(method, path, body)
	if status >= 300 {
		p.t.Fatalf("%s %s = %d %v, want a success", method, path, status, members)
	}
	return members
}

var linkInMail = regexp.MustCompile(`/auth/link\?token=(\S+)`)

func (p *person) logsIn(email string, server *mailServer) {
	p.t.Helper()
	p.must("POST", "/auth/magic-link", map[string]string{"email": email})
	var link []string
	for link == nil { // alerts may come first
		link = linkInMail.FindStringSubmatch(server.next(p.t))
	}
	token := link[1]
	*p.secrets = append(*p.secrets, token)
	p.must("POST", "/auth/magic-link/consume", map[string]string{"token": token})
}

func (p *person) isLoggedIn() bool {
	status, _ := p.send("GET", "/auth/session", nil)
	return status == http.StatusOK
}

// optionsText returns a ceremony's options as the virtual authenticator reads them.
func optionsText(t *testing.T, ceremony map[string]any) string {
	t.Helper()
	text, err := json.Marshal(ceremony["options"])
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestPeopleLogIn walks from the sign-up by a real mail server to the deletion of the account, with a
// passkey, a second device and a program, and then looks for secrets in all that the node wrote.
func TestPeopleLogIn(t *testing.T) {
	c, server := startWithPeople(t, 1, func(*testnet.Network) []string { return nil })
	dir := c.State().Dir
	secrets := []string{"anna@example.org", "example.org"}
	newPerson := func(agent string) *person {
		return &person{t: t, node: c.Node(0).URL, agent: agent, cookies: map[string]string{}, secrets: &secrets}
	}
	anna := newPerson(laptop)
	anna.logsIn("anna@example.org", server)
	session := anna.must("GET", "/auth/session", nil)["session"].(map[string]any)

	site := strings.Replace(c.Node(0).URL, "127.0.0.1", "node1.localhost", 1)
	party := virtualwebauthn.RelyingParty{ID: "node1.localhost", Origin: site}
	keeper, key := virtualwebauthn.NewAuthenticator(), virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeRSA)
	ceremony := anna.must("POST", "/auth/passkeys/options", nil)
	creation, err := virtualwebauthn.ParseAttestationOptions(optionsText(t, ceremony))
	c.Must(err)
	made := virtualwebauthn.CreateAttestationResponse(party, keeper, key, *creation)
	anna.must("POST", "/auth/passkeys", map[string]any{"ceremony": ceremony["ceremony"], "name": "her phone", "credential": json.RawMessage(made)})
	keeper.Options.UserHandle, err = hex.DecodeString(strings.TrimPrefix(session["account"].(string), "acc_"))
	c.Must(err)

	logsInByPasskey := func(p *person) {
		t.Helper()
		ceremony := p.must("POST", "/auth/passkey/options", nil)
		request, err := virtualwebauthn.ParseAssertionOptions(optionsText(t, ceremony))
		c.Must(err)
		used := virtualwebauthn.CreateAssertionResponse(party, keeper, key, *request)
		p.must("POST", "/auth/passkey", map[string]any{"ceremony": ceremony["ceremony"], "credential": json.RawMessage(used)})
	}
	onPhone := newPerson(phone)
	logsInByPasskey(onPhone)
	if all := anna.must("GET", "/auth/sessions", nil)["sessions"].([]any); len(all) != 2 {
		t.Errorf("she is logged in %d times", len(all))
	}

	home := t.TempDir()
	program, err := clustertest.Program()
	c.Must(err)
	mir := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Env = append(os.Environ(), "HOME="+home, "XDG_CONFIG_HOME="+home, "MIR_NODE="+c.Node(0).URL)
		return cmd
	}
	login := mir("login")
	shown, err := login.StderrPipe()
	c.Must(err, login.Start())
	code := ""
	for text := make([]byte, 1000); !regexp.MustCompile(`[A-Z]{4}-[A-Z]{4}\n`).MatchString(code); {
		n, err := shown.Read(text)
		c.Must(err)
		code += string(text[:n])
	}
	code = regexp.MustCompile(`([A-Z]{4}-[A-Z]{4})\n`).FindStringSubmatch(code)[1]
	anna.must("POST", "/auth/device/decide", map[string]any{"code": code, "allow": true})
	_, _ = io.Copy(io.Discard, shown)
	c.Must(login.Wait())
	if out, err := mir("whoami").CombinedOutput(); err != nil || !strings.HasPrefix(string(out), "anna@example.org at ") {
		t.Errorf("whoami: %v: %s", err, out)
	}
	shop := anna.must("POST", "/orgs", map[string]string{"name": "Example Shop"})
	if out, err := mir("org", "list").CombinedOutput(); err != nil || !strings.HasSuffix(string(out), "  owner  Example Shop\n") {
		t.Errorf("org list: %v: %s", err, out)
	}
	if out, err := mir("logout").CombinedOutput(); err != nil {
		t.Errorf("logout: %v: %s", err, out)
	}

	if all := anna.must("POST", "/auth/export", nil); all["email"] != "anna@example.org" || len(all["passkeys"].([]any)) != 1 {
		t.Errorf("the export has %v", all)
	}
	anna.must("DELETE", "/auth/sessions", nil)
	if anna.isLoggedIn() || onPhone.isLoggedIn() {
		t.Error("she is logged in still")
	}
	anna.logsIn("anna@example.org", server)
	findSecrets(t, dir, secrets)
	if status, answer := anna.send("DELETE", "/auth/account", nil); status != http.StatusForbidden {
		t.Errorf("without the passkey: %d %v", status, answer)
	}
	logsInByPasskey(anna)
	anna.must("DELETE", "/orgs/"+shop["id"].(string), nil)
	anna.must("DELETE", "/auth/account", nil)
	if anna.isLoggedIn() {
		t.Error("the account is there still")
	}
}

// findSecrets looks for secrets in all files of a cluster, its logs included.
func findSecrets(t *testing.T, dir string, secrets []string) {
	t.Helper()
	files := 0
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		files++
		for _, secret := range secrets {
			if traces.In(data, secret) {
				t.Errorf("%s has %q in clear", path, secret)
			}
		}
		return err
	})
	if err != nil || files < 8 {
		t.Errorf("%d files were read: %v", files, err)
	}
}
