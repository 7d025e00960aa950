package node_test

import (
	"encoding/json"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/protocol"
)

// answers checks the status and the text of an answer. A part that begins with ! must be absent.
func (o *operated) answers(status int, method, path, body string, parts ...string) {
	o.t.Helper()
	got, text, _ := o.send(method, path, body)
	if got != status {
		o.t.Errorf("%s %s: %d %s; want %d", method, path, got, text, status)
	}
	o.says(text, parts...)
}

// decisions returns the actions of the decisions about a target that the node has logged.
func (o *operated) decisions(target string) string {
	o.t.Helper()
	_, text, _ := o.send("GET", "/declarations/operator-decision?term="+target, "")
	var page client.DeclarationPage
	o.must(json.Unmarshal([]byte(text), &page))
	var actions []string
	for _, held := range page.Declarations {
		d, err := protocol.ParseDecision([]byte(held.Body))
		o.must(err)
		actions = append(actions, d.Action)
	}
	return strings.Join(actions, " ")
}

// TestTheRunbookForSpam runs the commands of docs/guides/block-or-withhold.md, and then restores an earlier backup.
func TestTheRunbookForSpam(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	for _, domain := range []string{"spam.test", "a.spam.test", "nospam.test"} {
		network.publish(t, domain)
	}
	var n running
	start := func() {
		n = network.run(t)
		o.url, o.operator = n.URL(), n.Operator()
		o.mir("status", "--wait", "1m")
	}
	start()
	spam, below, honest := claim(t, "spam.test", 1), claim(t, "a.spam.test", 2), claim(t, "nospam.test", 3)
	for _, c := range []*protocol.Claim{spam, below, honest} {
		o.answers(201, "POST", "/claims", string(c.Raw()))
	}
	archive := regexp.MustCompile(`(?m)^/.*`).FindString(o.mir("backup", t.TempDir()))

	o.says(o.mir("admin", "peer", "block", "spam.test"), "is not a peer", "mir admin block spam.test")
	o.says(o.mir("admin", "block", "SPAM.test", "--reason", "Invented orders"), "spam.test is blocked")
	refuses := func() {
		t.Helper()
		// This domain publishes no key, so a look-up would end in 400.
		o.answers(403, "POST", "/claims", string(claim(t, "unpublished.spam.test", 4).Raw()), "Invented orders")
		o.answers(200, "POST", "/claims/batch", string(claim(t, "a.spam.test", 5).Raw())+"\n"+string(honest.Raw()),
			`"index":0,"status":403`, `"claimId":"`+honest.ID())
	}
	refuses()
	o.answers(200, "GET", "/claims/"+spam.ID(), "")

	o.says(o.mir("admin", "block", "spam.test", "--reason", "Invented orders", "--purge"), "Records removed: 2.")
	o.mir("admin", "block", "spam.test", "--reason", "Invented orders", "--purge")
	if logged := o.decisions("spam.test"); logged != "block purge" {
		t.Errorf("the log has the decisions %q", logged)
	}
	isPurged := func() {
		t.Helper()
		o.answers(410, "GET", "/claims/"+below.ID(), "", "purged spam.test")
		o.answers(200, "GET", "/claims?subject="+spam.Subject, "", `"claims":[]`, `"target":"spam.test"`, `"purged":true`)
		o.answers(200, "GET", "/claims?domain=a.spam.test", "", `"claims":[]`, `"target":"spam.test"`)
		o.answers(200, "GET", "/claims?domain=nospam.test", "", honest.ID(), "!blocked")
	}
	isPurged()
	o.says(o.mir("admin", "blocks"), "spam.test", "yes", "Invented orders")
	o.says(o.mir("claim", "list", "--node", o.url, "--domain", "spam.test"), "has blocked", "Invented orders")

	o.must(n.stop())
	settings := writeFile(t, "node.yaml", "domain: node.test\ndata_dir: "+network.config.DataDir+"\n")
	o.mir("store", "compact", "--config", settings)
	o.mir("store", "check", "--config", settings)
	o.mir("restore", archive, "--config", settings)
	network.config.Origin.Epoch = 2 // it has no peers
	start()
	refuses()
	o.until("the purge is repeated, and the new log has the decision", func() bool {
		status, _, _ := o.send("GET", "/claims/"+spam.ID(), "")
		return status == http.StatusGone && o.decisions("spam.test") == "purge"
	})
	isPurged()

	o.says(o.mir("admin", "unblock", "spam.test"), "no longer blocked", "do not come back")
	o.says(o.mir("admin", "blocks"), "Nothing is blocked")
	o.answers(201, "POST", "/claims", string(claim(t, "a.spam.test", 6).Raw()))
	o.answers(410, "POST", "/claims", string(spam.Raw()))
	o.answers(200, "GET", "/claims?subject="+spam.Subject, "", `"lifted":true`)
}

func TestTheBlocklistFileIsFollowed(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	network.publish(t, "spam.test")
	file := writeFile(t, "blocklist", "# mine\r\nSpam.test  Invented  orders # told by Anna\r\n")
	network.config.Blocklist = file
	n := network.run(t)
	o.url, o.operator = n.URL(), n.Operator()
	o.mir("status", "--wait", "1m")
	spam := string(claim(t, "spam.test", 1).Raw())
	o.answers(403, "POST", "/claims", spam, "Invented orders", "!Anna")

	operator, err := client.NewOperator("http://"+strings.TrimPrefix(o.operator, "http://"), client.Options{Patience: client.NoRetries})
	o.must(err)
	for target, want := range map[string]string{
		"spam.test": "blocklist", "a.spam.test": "the block of spam.test covers it", "other.test": "is not blocked",
	} {
		if _, err := operator.Unblock(t.Context(), target, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("unblocking %s: %v; want %q", target, err, want)
		}
	}
	for want, order := range map[string][2]string{
		"own domain": {"node.test", "why"}, "neither a domain": {"*.x.test", "why"}, "one line": {"x.test", "a\nb"},
	} {
		_, err := operator.Block(t.Context(), order[0], client.BlockOrder{Reason: order[1]})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("blocking %q: %v; want %q", order, err, want)
		}
	}

	o.must(os.WriteFile(file, nil, 0o600))
	o.until("the changed file is read", func() bool {
		status, _, _ := o.send("POST", "/claims", spam)
		return status == http.StatusCreated
	})
}

// TestABlockHoldsOnEveryProcess gives the order to the leader of a node on PostgreSQL, and asks a follower.
func TestABlockHoldsOnEveryProcess(t *testing.T) {
	s := newShared(t)
	o := &operated{t: t, operator: s.operator(0)}
	s.ready(s.process(0))
	o.url = s.ready(s.process(1)).url
	s.publish(t, "spam.test")
	spam := claim(t, "spam.test", 1)
	o.answers(201, "POST", "/claims", string(spam.Raw()))
	o.says(o.mir("admin", "block", "spam.test", "--reason", "Invented orders", "--purge"), "Records removed: 1.")
	o.until("the follower refuses the domain", func() bool {
		status, _, _ := o.send("POST", "/claims", string(spam.Raw()))
		return status == http.StatusForbidden
	})
	o.answers(410, "GET", "/claims/"+spam.ID(), "")
	o.answers(200, "GET", "/claims?subject="+spam.Subject, "", `"claims":[]`, `"purged":true`)
	o.mir("admin", "unblock", "spam.test")
	o.until("the follower accepts the domain", func() bool {
		status, _, _ := o.send("POST", "/claims", string(claim(t, "spam.test", 2).Raw()))
		return status == http.StatusCreated
	})
}
