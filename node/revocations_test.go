package node_test

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"mime/quotedprintable"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/clustertest"
	"mirnode/protocol"
)

// operated is a node as its operator and its users reach it.
type operated struct {
	t                *testing.T
	url, operator    string
	mail             string // the folder of accounts.mail_dir
	issuer, key, old string // an issuer, its API key, and the cookies of a session
}

func (o *operated) must(errs ...error) {
	o.t.Helper()
	if err := errors.Join(errs...); err != nil {
		o.t.Fatal(err)
	}
}

func (o *operated) mir(args ...string) string {
	o.t.Helper()
	program, err := clustertest.Program()
	o.must(err)
	command := exec.CommandContext(o.t.Context(), program, args...)
	command.Env = []string{"MIR_OPERATOR=" + o.operator}
	out, err := command.CombinedOutput()
	if exit, is := errors.AsType[*exec.ExitError](err); err != nil && (args[0] != "status" || !is || exit.ExitCode() != 1) {
		o.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

// send returns the status, the body, and the cookies that were set.
func (o *operated) send(method, path, body string, header ...string) (status int, text, cookies string) {
	o.t.Helper()
	r, err := http.NewRequestWithContext(o.t.Context(), method, o.url+path, strings.NewReader(body))
	o.must(err)
	r.Header.Set("Content-Type", "application/json")
	if len(header) > 0 {
		r.Header.Set(header[0], header[1])
	}
	answer, err := http.DefaultClient.Do(r)
	o.must(err)
	read, err := io.ReadAll(answer.Body)
	o.must(err, answer.Body.Close())
	for _, c := range answer.Cookies() {
		cookies += c.Name + "=" + c.Value + "; "
	}
	return answer.StatusCode, string(read), cookies
}

func (o *operated) until(what string, done func() bool) {
	o.t.Helper()
	ctx, cancel := context.WithTimeout(o.t.Context(), patience.Scale(90*time.Second))
	defer cancel()
	for !done() {
		if !wait.For(ctx, 20*time.Millisecond) {
			o.t.Fatal("in vain: ", what)
		}
	}
}

// grant creates an issuer with an API key, and logs somebody in.
func (o *operated) grant() {
	o.t.Helper()
	var made struct {
		Issuer struct{ ID string }
		APIKey string
	}
	o.must(json.Unmarshal([]byte(o.mir("admin", "issuer", "new", "Harbour News", "--json")), &made))
	o.issuer, o.key = made.Issuer.ID, made.APIKey
	_, _, browser := o.send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`)
	var link []string
	o.until("a mail", func() bool {
		files, _ := filepath.Glob(filepath.Join(o.mail, "*.eml"))
		for _, file := range files {
			text, _ := os.ReadFile(file)
			_, body, _ := strings.Cut(string(text), "\r\n\r\n")
			text, _ = io.ReadAll(quotedprintable.NewReader(strings.NewReader(body)))
			link = regexp.MustCompile(`token=([\w-]+)`).FindStringSubmatch(string(text))
		}
		return link != nil
	})
	status, why, cookies := o.send("POST", "/auth/magic-link/consume", `{"token":"`+link[1]+`"}`, "Cookie", browser)
	if o.old = cookies; status != http.StatusOK {
		o.t.Fatal(status, why)
	}
	o.want("before anything is revoked", 200, 200)
}

func (o *operated) revoke() {
	o.t.Helper()
	_, keys, _ := o.send("GET", "/issuers/"+o.issuer+"/api-keys", "", "X-Api-Key", o.key)
	o.mir("admin", "issuer", "api-key", "revoke", o.issuer, regexp.MustCompile(`key_\w+`).FindString(keys))
}

// access returns the statuses with which the API key and the session are answered.
func (o *operated) access() (key, session int) {
	key, _, _ = o.send("GET", "/issuers/"+o.issuer+"/api-keys", "", "X-Api-Key", o.key)
	session, _, _ = o.send("GET", "/auth/session", "", "Cookie", o.old)
	return key, session
}

func (o *operated) want(when string, key, session int) {
	o.t.Helper()
	if k, s := o.access(); k != key || s != session {
		o.t.Fatalf("%s: the API key gets %d and the session %d; want %d and %d", when, k, s, key, session)
	}
}

func (o *operated) says(out string, parts ...string) {
	o.t.Helper()
	for _, part := range parts {
		if absent, negated := strings.CutPrefix(part, "!"); strings.Contains(out, absent) == negated {
			o.t.Errorf("want %q in:\n%s", part, out)
		}
	}
}

func TestARestoreBringsNothingBack(t *testing.T) {
	for _, c := range []struct {
		name             string
		byHand, fileLost bool
	}{
		{"mir restore", false, false}, {"by hand", true, false},
		{"mir restore without the file", false, true}, {"by hand without the file", true, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			network, o := newTestNetwork(t), &operated{t: t, mail: t.TempDir()}
			network.publish(t, "shop.test")
			network.change(t, func(p *cluster.Published) {
				next := protocol.EncodePublicKey(keyOf("the next key").Public().(ed25519.PublicKey))
				p.Domain("shop.test").SetKey(cluster.Key{Public: next, Channels: []protocol.Channel{protocol.DNS}})
			})
			config := &network.config
			config.Accounts.URL, config.Accounts.Signup, config.Accounts.MailDir = "https://node.test", "open", o.mail
			var n running
			start := func() {
				n = network.run(t)
				o.url, o.operator = n.URL(), n.Operator()
				o.mir("status", "--wait", "1m")
			}
			start()
			o.grant()
			early, late, kept := claim(t, "shop.test", 1), claim(t, "shop.test", 2), claim(t, "shop.test", 3)
			submit(t, &child{url: o.url}, early)
			submit(t, &child{url: o.url}, kept)
			archive := regexp.MustCompile(`(?m)^/.*`).FindString(o.mir("backup", t.TempDir()))
			copied := t.TempDir()
			o.must(n.stop(), os.CopyFS(copied, os.DirFS(config.DataDir)))
			start()
			o.want("after a restart", 200, 200)
			o.says(o.mir("status"), "!restore")
			submit(t, &child{url: o.url}, late)
			o.revoke()
			o.mir("admin", "erase", "--reason", "asked for", early.ID(), late.ID())
			o.mir("admin", "issuer", "status", o.issuer, "SUSPENDED")

			file, err := config.RevocationsFile()
			o.must(err, n.stop())
			if c.fileLost {
				o.must(os.Remove(file), os.RemoveAll(filepath.Join(config.DataDir, "store")))
			}
			list := "!API keys that were revoked"
			if c.fileLost {
				list = list[1:]
			}
			if c.byHand {
				o.must(os.RemoveAll(config.DataDir), os.CopyFS(config.DataDir, os.DirFS(copied)))
			} else {
				settings := writeFile(t, "node.yaml", "domain: node.test\ndata_dir: "+config.DataDir+"\n")
				o.says(o.mir("restore", archive, "--config", settings), file, list, "Plans that", "acknowledge-restore")
			}
			config.Origin.Epoch = 2 // it has no peers
			start()
			o.says(o.mir("status"), list, "Plans that", "acknowledge-restore")
			if c.fileLost {
				o.want("after the restore", 200, 401)
			} else {
				o.want("after the restore", 401, 401)
				// These come first, because the erased claim itself would show the node its event.
				for _, erased := range []*protocol.Claim{early, late} {
					draft := protocol.Draft{
						Type: erased.Type, Domain: erased.Domain, Subject: erased.Subject, Timestamp: erased.Timestamp,
						Metadata: erased.Metadata(),
					}
					resigned, err := draft.Sign(keyOf("the next key"))
					o.must(err)
					if status, why, _ := o.send("POST", "/claims", string(resigned.Raw())); status != 410 {
						t.Errorf("an erased event under another key: %d %s", status, why)
					}
				}
				gone, _, _ := o.send("GET", "/claims/"+early.ID(), "")
				again, why, _ := o.send("POST", "/claims", string(late.Raw()))
				other, _, _ := o.send("GET", "/claims/"+kept.ID(), "")
				if gone != 410 || again != 410 || !strings.Contains(why, "asked for") || other != 200 {
					t.Errorf("an erased claim: %d; one that the backup lacks: %d %s; another: %d", gone, again, why, other)
				}
				o.until("the issuer is suspended", func() bool {
					_, record, _ := o.send("GET", "/issuers/"+o.issuer, "")
					return strings.Contains(record, "SUSPENDED")
				})
			}
			o.says(o.mir("admin", "acknowledge-restore"), "is acknowledged")
			o.must(n.stop())
			start()
			o.says(o.mir("status"), "!restore")
			o.says(o.mir("admin", "acknowledge-restore"), "No restore")
		})
	}
}

// TestARestoredDatabaseBringsNothingBack loses the leader with its file, so that only the other
// process knows what was revoked after the dump.
func TestARestoredDatabaseBringsNothingBack(t *testing.T) {
	s := newShared(t)
	o := &operated{t: t, mail: t.TempDir(), operator: s.operator(0)}
	accounts := "MIR_ACCOUNTS_URL=https://node.test MIR_ACCOUNTS_SIGNUP=open MIR_ACCOUNTS_MAIL_DIR=" + o.mail
	leader := s.ready(s.process(0, accounts))
	follower := s.ready(s.process(1, accounts))
	o.url = follower.url
	o.grant()
	restore := s.pg.Dump("mirnode")
	o.revoke()
	o.want("after the revocation", 401, 200)
	o.says(o.mir("status"), "!restore")
	file, err := s.config.RevocationsFile()
	o.must(err)
	o.until("the follower's file has the revocation", func() bool {
		text, _ := os.ReadFile(file)
		return strings.Contains(string(text), `"api-key"`)
	})
	follower.end(t, os.Kill)
	leader.end(t, os.Kill)
	s.pg.Exec("DROP SCHEMA mirnode CASCADE")
	restore()

	o.url, o.operator = s.process(2, accounts).url, s.operator(2)
	o.until("a new process leads, and has ended all sessions", func() bool {
		key, session := o.access()
		return key == 200 && session == 401
	})
	s.process(1, accounts)
	o.until("the other process has returned the revocation", func() bool {
		key, _ := o.access()
		return key == 401
	})
	var status client.Status
	if o.must(json.Unmarshal([]byte(o.mir("status", "--json")), &status)); status.Machine.Restore == nil {
		t.Error("there is nothing to review")
	}
}
