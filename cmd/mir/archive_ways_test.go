//go:build !windows

package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// keptRule is something that must keep a picture, or its codes, from being published.
type keptRule struct {
	name, option string
	folder       string // in which the forbidden pictures lie
	credit       string // of the forbidden pictures
}

var keptRules = []keptRule{
	{name: "pattern", option: "--exclude drafts", folder: "drafts/"},
	{name: "credit", option: "--exclude-credit Wire", credit: "Wire"},
	{name: "codes", option: "--no-content-code"},
	{name: "denial"},
}

// wayToSign has the arguments of a command that signs the allowed pictures, and of one that reaches a
// forbidden picture. TOP is the cell's folder, and NEW is that picture's path from photos/sub.
type wayToSign struct{ name, honest, forgetful string }

var waysToSign = []wayToSign{
	{"one", "TOP/photos/sub/a.jpg", "TOP/photos/sub/NEW"},
	{"several", "TOP/photos/sub/[ab].jpg", "TOP/photos/sub/NEW TOP/photos/sub/b.jpg"},
	{"folder", "TOP/photos", "TOP/photos"},
	{"parent", "TOP", "TOP"},
	{"subfolder", "TOP/photos/sub", "TOP/photos/sub"},
	{"feed", "https://$DOMAIN/TOP/feed --delay 0s", "https://$DOMAIN/TOP/feed --delay 0s"},
}

// cell is one way of signing under one rule.
type cell struct {
	*newsroom
	rule  keptRule
	way   wayToSign
	top   string
	scene int // the first of its pictures

	pictures map[string]string // by their paths from photos/sub
	feed     string
	undo     string // as the honest command has printed it
	faults   []string
}

// TestEveryWayKeepsEveryRule crosses the ways to sign with the rules, and with what is left of the memory of
// earlier runs. Each cell saves its rule, signs honestly, forgets the option, and undoes the honest run.
func TestEveryWayKeepsEveryRule(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 2})
	c.Must(c.Announce())
	var rooms []*newsroom
	for _, rule := range keptRules {
		n := newNewsroom(t, c, rule.name+".test")
		n.serve(n)
		rooms = append(rooms, n)
	}
	backUp := func() {
		rooms[0].run(0, `mir backup "$PWD/backups" --operator `+c.Node(0).Operator+" | grep '^/' > backup")
	}
	restore := func() {
		c.Must(c.Stop(0))
		rooms[0].run(0, `env -u MIR_NODE mir restore "$(cat backup)" --config `+c.Node(0).ConfigFile)
		c.Must(c.Start(t.Context(), 0))
		c.AwaitReady(0)
	}
	keepOnlyKeys := func() {
		for _, n := range rooms {
			n.run(0, "cd .mir; rm -rf sources.json runs receipts no-codes imports.db")
		}
	}
	scene := 0
	for _, memory := range []struct {
		name          string
		before, after func()
	}{{"kept", func() {}, func() {}}, {"keys", func() {}, keepOnlyKeys}, {"restored", backUp, restore}} {
		memory.before()
		var cells []*cell
		for i, rule := range keptRules {
			for _, way := range waysToSign {
				scene += 10
				one := &cell{
					newsroom: rooms[i], rule: rule, way: way, top: memory.name + "-" + way.name, scene: scene,
					pictures: map[string]string{},
				}
				one.signHonestly()
				cells = append(cells, one)
			}
		}
		memory.after()
		for _, one := range cells {
			t.Run(memory.name+"/"+one.rule.name+"/"+one.way.name, func(t *testing.T) {
				one.forgetTheOption()
				one.undoTheHonestRun()
				for _, fault := range one.faults {
					t.Error(fault)
				}
			})
		}
	}
}

// add puts a picture into the cell's folder, or into a new article of its feed.
func (c *cell) add(name, content string) {
	c.pictures[name] = content
	if c.way.name != "feed" {
		c.write(c.top+"/photos/sub/"+name, content)
		return
	}
	path := "/" + c.top + "/" + name
	c.feed += "<item><link>SITE" + path + ".html</link></item>"
	c.publish(path, content, path+".html", story(`<img src="`+path+`">`),
		"/"+c.top+"/feed", "<rss><channel>"+c.feed+"</channel></rss>")
}

// addForbidden adds a picture that the rule covers. Under a denial, that is a smaller copy of the fake.
func (c *cell) addForbidden(name string, number int) {
	if c.rule.name == "denial" {
		c.add(name, photo(c.scene, 180+20*number, ""))
	} else {
		c.add(c.rule.folder+name, photo(c.scene+number, 120, c.rule.credit))
	}
}

// sign runs a command, and returns its output and whether it has exited with 0.
func (c *cell) sign(arguments string) (string, bool) {
	arguments = strings.NewReplacer("TOP", c.top, "NEW", c.rule.folder+"new.jpg").Replace(arguments)
	output, err := c.command("mir assert --type ISSUED_BY " + arguments).CombinedOutput()
	return string(output), err == nil
}

func (c *cell) fault(format string, args ...any) {
	c.faults = append(c.faults, fmt.Sprintf(format, args...))
}

func (c *cell) signHonestly() {
	source := "TOP/photos"
	if c.way.name == "feed" {
		source = c.way.honest
	}
	if c.rule.name == "denial" {
		c.write("fake.jpg", photo(c.scene, 300, ""))
		c.run(0, "mir assert fake.jpg --type NOT_ISSUED_BY")
	}
	c.addForbidden("old.jpg", 1)
	c.add("first.jpg", photo(c.scene+3, 120, ""))
	if output, ok := c.sign(source + " " + c.rule.option); !ok {
		c.fault("the first run fails:\n%s", output)
	}
	c.add("a.jpg", photo(c.scene+4, 120, ""))
	option := c.rule.option
	if c.way.name != "one" {
		c.add("b.jpg", photo(c.scene+5, 120, ""))
	}
	if isNamed := strings.HasSuffix(c.way.honest, ".jpg"); isNamed && c.rule.name != "codes" {
		option = ""
	}
	output, ok := c.sign(c.way.honest + " " + option)
	if !ok || c.claim(c.pictures["a.jpg"]) == nil {
		c.fault("the honest command fails:\n%s", output)
	}
	c.undo = regexp.MustCompile(`mir assertion revoke --run .*`).FindString(output)
	if c.way.name == "one" {
		c.add("b.jpg", photo(c.scene+5, 120, ""))
	}
}

func (c *cell) forgetTheOption() {
	c.addForbidden("new.jpg", 2)
	output, ok := c.sign(c.way.forgetful)
	reason, succeeds := heldByRule+" "+c.rule.option, false
	if c.rule.name == "denial" { // that is no failure of a folder or a website
		reason = "a file that you have denied"
		succeeds = !strings.Contains(c.way.forgetful, "NEW")
	}
	if ok != succeeds || !strings.Contains(output, reason) {
		c.fault("without the option, the command does not say %q, or has the wrong exit code:\n%s", reason, output)
	}
	for _, name := range []string{"old.jpg", "new.jpg"} {
		content := c.pictures[c.rule.folder+name]
		if c.claim(content) != nil && (c.rule.name != "codes" || len(c.codesOf(content)) > 0) {
			c.fault("without the option, the command publishes %s:\n%s", name, output)
		}
	}
}

func (c *cell) undoTheHonestRun() {
	if c.undo == "" {
		c.fault("the honest command has not said how to undo it")
		return
	}
	want := "(revoked: 2)"
	if c.way.name == "one" {
		want = "(revoked: 1)"
	}
	output, err := c.command(c.undo).CombinedOutput()
	isExact := c.claim(c.pictures["a.jpg"]) == nil && c.claim(c.pictures["first.jpg"]) != nil
	if err != nil || !strings.Contains(string(output), want) || !isExact {
		c.fault("%s ends with %v, and does not revoke exactly that run:\n%s", c.undo, err, output)
	}
}

// codesOf returns the names of the codes that are published with the newsroom's claim to a file.
func (n *newsroom) codesOf(content string) []string {
	n.t.Helper()
	key, err := os.ReadFile(filepath.Join(n.dir, "desk.key"))
	n.cluster.Must(err)
	answer, err := n.cluster.Client(0).WithAPIKey(strings.TrimSpace(string(key))).Do(n.t.Context(), client.Request{
		Method: "POST", Path: "/assertions/check",
		Body: fmt.Appendf(nil, `{"type":"ISSUED_BY","files":[{"hash":"%x"}]}`, sha256.Sum256([]byte(content))),
	})
	n.cluster.Must(err)
	var checked struct{ Files []client.FileStatus }
	n.cluster.Must(answer.Err(), json.Unmarshal(answer.Body, &checked))
	return checked.Files[0].Published
}
