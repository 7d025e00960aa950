// Package platform_test runs the manifests of deploy/kubernetes without a cluster. A pod is a process
// with the manifests' arguments and variables, and HAProxy sends it traffic while it passes their probe.
package platform_test

import (
	"errors"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

const email = "anna@example.org"

func TestTwoNodesBehindHAProxy(t *testing.T) {
	testtier.Program(t, "haproxy")
	w := newPlatform(t)
	onFiles := w.deploy("files.yaml", "one.test", "two.test")
	onDatabase := w.deploy("postgres.yaml", "two.test", "one.test")
	onDatabase.useDatabaseWithOwnAuthority()
	nodes := []*deployment{onFiles, onDatabase}
	w.startBalancer(nodes...)
	for _, step := range []struct {
		name string
		play func()
	}{
		{"the first start", func() { firstStart(nodes) }},
		{"a power cut", func() { powerCut(onFiles, onDatabase) }},
		{"a rolling update", onDatabase.rollOut},
		{"a restore", func() { onFiles.restoreFromNothing(onDatabase) }},
	} {
		t.Logf("%s: %s", time.Now().Format(time.TimeOnly), step.name)
		step.play()
		for _, d := range nodes {
			d.submitClaim()
		}
		for _, d := range nodes {
			d.awaitClaims()
			d.awaitAnswer(d.url+"/readyz", "", http.StatusOK)
		}
	}
}

func firstStart(nodes []*deployment) {
	for _, d := range nodes {
		for range d.manifest.Spec.Replicas {
			d.addPod().start()
		}
	}
	for _, d := range nodes {
		for _, p := range d.pods {
			p.awaitTraffic()
		}
		d.submitClaim()
		d.pods[0].exec("admin", "account", "invite", email)
		d.logIn()
	}
}

// powerCut kills both nodes once each needs the other's word to open its log. The first one that is back
// must serve its readers meanwhile.
func powerCut(first, second *deployment) {
	first.awaitCosignature(second)
	second.awaitCosignature(first)
	all := slices.Concat(first.pods, second.pods)
	for _, p := range all {
		p.end(os.Kill)
	}
	for _, p := range all {
		p.awaitState("DOWN")
	}
	first.restart()
	first.awaitClaims()
	first.expectAnswer(first.url+"/readyz", "", http.StatusServiceUnavailable)
	second.restart()
}

func (d *deployment) restart() {
	for _, p := range d.pods {
		p.start()
	}
	for _, p := range d.pods {
		p.awaitTraffic()
	}
}

// rollOut replaces each pod with one that has an empty disk.
func (d *deployment) rollOut() {
	for _, old := range slices.Clone(d.pods) {
		next := d.addPod()
		next.start()
		next.awaitTraffic()
		d.submitClaim()
		old.withdraw()
		old.end(syscall.SIGTERM)
		d.pods = d.pods[1:]
		for _, id := range d.claims { // readers do not wait for the next leader
			d.expectAnswer(d.url+"/claims/"+id, "", http.StatusOK)
		}
		d.submitClaim()
	}
	d.awaitAnswer(d.url+"/auth/session", "", http.StatusOK)
}

// restoreFromNothing loses the volume and the Secret, and keeps only a backup and its key.
func (d *deployment) restoreFromNothing(peer *deployment) {
	identity, err := age.GenerateHybridIdentity()
	d.must(err)
	lost := d.pods[0]
	backup := lost.exec("backup", "-", "--recipient", identity.Recipient().String())
	d.submitClaim()
	peer.awaitClaims()
	lost.end(os.Kill)
	lost.withdraw()
	d.must(os.RemoveAll(lost.disk))
	d.pods = nil

	backupKey := []string{"BACKUP_KEY=" + identity.String()}
	printKey := func(name string) string {
		return string(d.mir(backupKey, backup, "restore", "-", "--identity", "env:BACKUP_KEY", "--print-key", name))
	}
	d.secret = map[string]string{"NODE_KEY": printKey("node"), "MASTER_KEY": printKey("master")}
	variables := slices.Concat(d.addPod().environment(), backupKey)
	d.mir(variables, backup, manifest(d.t, "restore.yaml", "Pod").container().Args...)
	d.restart()
	d.submitClaim()
	d.logIn()
}

// submitClaim repeats a new claim until the node acknowledges it, as a client does after a 503.
func (d *deployment) submitClaim() {
	d.t.Helper()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: "shop.test",
		Subject: protocol.Subject("shop.test", fmt.Sprint(len(d.claims))), Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	claim, err := draft.Sign(d.shopKey)
	d.must(err)
	d.awaitAnswer(d.url+"/claims", string(claim.Raw()), http.StatusCreated, http.StatusConflict)
	d.claims = append(d.claims, claim.ID())
}

// awaitClaims waits until the node serves every claim that either node has acknowledged.
func (d *deployment) awaitClaims() {
	d.t.Helper()
	for _, id := range d.claims {
		d.awaitAnswer(d.url+"/claims/"+id, "", http.StatusOK)
	}
}

func (d *deployment) awaitCosignature(peer *deployment) {
	d.await(peer.domain+" has cosigned", func() error {
		note, err := d.ask(d.url+"/log/checkpoint?cosigned=true", "", http.StatusOK)
		if err == nil && !strings.Contains(note, "— "+peer.domain) {
			err = fmt.Errorf("the checkpoint is %s", note)
		}
		return err
	})
}

// logIn gives the browser a new session, with the link of an email.
func (d *deployment) logIn() {
	d.t.Helper()
	earlier := d.mailedTokens()
	d.expectAnswer(d.url+"/auth/magic-link", `{"email":"`+email+`"}`, http.StatusAccepted)
	var tokens []string
	d.await("the link arrives", func() error {
		tokens = slices.DeleteFunc(d.mailedTokens(), func(token string) bool { return slices.Contains(earlier, token) })
		if len(tokens) == 0 {
			return errors.New("there is no new email with a link")
		}
		return nil
	})
	d.expectAnswer(d.url+"/auth/magic-link/consume", `{"token":"`+tokens[0]+`"}`, http.StatusOK)
	d.expectAnswer(d.url+"/auth/session", "", http.StatusOK)
}

func (d *deployment) mailedTokens() (tokens []string) {
	files, _ := filepath.Glob(filepath.Join(d.settings["MIR_ACCOUNTS_MAIL_DIR"], "*.eml"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		_, body, _ := strings.Cut(string(text), "\r\n\r\n")
		text, _ = io.ReadAll(quotedprintable.NewReader(strings.NewReader(body)))
		if link := regexp.MustCompile(`token=(?P<token>[\w-]+)\s`).FindSubmatch(text); link != nil {
			tokens = append(tokens, string(link[1]))
		}
	}
	return tokens
}
