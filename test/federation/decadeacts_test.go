package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/format/vindex"
	"mirnode/internal/testkit/clustertest"
	"mirnode/protocol"
)

var domainActs = []act{
	{"the record is missing for a moment", func(d *decade) { d.interrupt(0, d.waitForTheNodes) }},
	{"the record is missing for weeks", func(d *decade) {
		d.interrupt(time.Duration(7+d.random.IntN(23))*day, d.waitForTheNodes)
	}},
	{"the newsroom verifies again after a gap", func(d *decade) { d.interrupt(2*day, d.verifyAgain) }},
	{"the newsroom reruns verify-domain", (*decade).verifyAgain},
	{"the newsroom moves to another home", (*decade).moveHome},
}

var nodeActs = []act{
	{"the home's resolver is down for eight days", theHomesResolverIsDown},
	{"a node is restored from a backup", aNodeIsRestored},
	{"the home is restored during a gap", theHomeIsRestoredDuringAGap},
	{"a node joins", aNodeJoins},
	{"a node with one peer starts", aNodeWithOnePeerStarts},
}

var villainActs = []act{
	{"a new look-alike claims a file during a gap", func(d *decade) {
		d.interrupt(day, func() {
			forger := d.newPublisher(0, "The Daily Herald", "hera1d.test", newIssuerKey("forger"))
			d.assert(forger, d.anyDenial().file, protocol.IssuedBy)
			d.waitForTheNodes()
		})
	}},
	{"a stranger disputes", func(d *decade) {
		key := newIssuerKey("stranger")
		stranger := &publisher{newsroom: d.desk.newNewsroom(0, "The Daily Herald", key), key: key}
		d.assert(stranger, d.anyDenial().file, protocol.Dispute)
	}},
	{"the home signs during a gap", func(d *decade) {
		d.interrupt(day, func() {
			operator := &publisher{newsroom: d.herald.newsroom, key: newIssuerKey("home")}
			d.desk.addKeys(operator.newsroom, operator.key)
			target := d.anyDenial()
			d.assert(operator, target.file, protocol.IssuedBy)
			d.misused = append(d.misused, target.file)
			d.waitForTheNodes()
		})
	}},
	{"the home drops the verification", func(d *decade) {
		d.askHome("/status", `{"status":"UNVERIFIED"}`)
		d.deny()
		d.pass(5 * day)
		d.verifyAgain()
	}},
}

func (d *decade) anyDenial() denial { return d.denials[d.random.IntN(len(d.denials))] }

// askHome sends an operator's request about the newsroom to its home.
func (d *decade) askHome(path, body string) {
	d.t.Helper()
	request := client.Request{Method: http.MethodPost, Path: "/admin/issuers/" + d.herald.id + path, Body: []byte(body)}
	answer, err := d.Operator(d.home).Do(d.t.Context(), request)
	d.Must(err)
	if answer.Status != http.StatusOK {
		d.t.Fatalf("POST %s = %d %s, want 200", path, answer.Status, answer.Body)
	}
}

// interrupt removes the newsroom's record just before a check. The newsroom goes on signing, and
// mends its DNS when the time has passed.
func (d *decade) interrupt(length time.Duration, mend func()) {
	d.desk.changeTokens(d.herald.domain, func([]string) []string { return nil })
	d.askHome("/domain/recheck", "")
	last := d.denials[len(d.denials)-1]
	d.desk.awaitFile(last.file, "the domain has lapsed", func(l *client.Lookup) bool {
		return slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool {
			return a.ID == last.id && a.DomainWhenLogged != nil && a.DomainWhenLogged.Change != client.DomainDropped
		})
	})
	d.deny()
	if length > 0 {
		d.pass(length)
	}
	mend()
}

// waitForTheNodes puts the newsroom's record back, and tells nobody.
func (d *decade) waitForTheNodes() {
	d.desk.changeTokens(d.herald.domain, func([]string) []string { return []string{d.herald.token} })
	d.pass(time.Hour)
	d.desk.awaitIssuer(d.herald.id, "the verification resumes", func(r *client.IssuerRecord) bool {
		return r.Issuer.Verification != nil
	})
}

// verifyAgain does what `mir issuer verify-domain` says.
func (d *decade) verifyAgain() {
	d.desk.verify(d.herald.newsroom, d.herald.domain, d.herald.key)
	d.desk.changeTokens(d.herald.domain, func([]string) []string { return []string{d.herald.token} })
}

// moveHome moves the newsroom to one of the nodes that never close. Like `mir issuer migrate`, it
// recognises the old log up to the head of its index, which has all the newsroom's statements.
func (d *decade) moveHome() {
	if slices.Contains(d.nodes, d.home) {
		d.checkProofs(0)
	}
	d.awaitSameLogs()
	next := (d.home + 1) % 2
	log := d.origin(d.home)
	proved, err := d.Client(0).LookUpProved(d.t.Context(), hashOfFile(""), client.Filter{}, log.String())
	d.Must(err)
	head, _, err := vindex.ReadHead([]byte(proved.Index.Logs[0].Head))
	d.Must(err)
	d.herald = d.moveUpTo(d.herald, log, head.Size, next, d.now)
	d.home = next
	d.impostorSeenBeforeMove = d.Node(loneNode).Status != cluster.Idle
}

func theHomesResolverIsDown(d *decade) {
	dead := []string{"--resolver=udp://" + clustertest.ClosedAddress(d.t), "--origin-start-alone"}
	d.awaitSameLogs()
	d.together(d.nodes, d.Stop)
	for _, days := range []time.Duration{1, 8} {
		d.offset += days * day
		d.Must(d.SetFlags(d.home, append(d.flags(d.home), dead...)...), d.Start(d.t.Context(), d.home))
		d.askHome("/domain/recheck", "")
		d.Must(d.Stop(d.home))
	}
	d.startNodes(d.nodes...)
}

// aNodeIsRestored has a node, which may be the home, forget a whole gap.
func aNodeIsRestored(d *decade) {
	restore := d.backUp(d.nodes[d.random.IntN(len(d.nodes))])
	d.interrupt(0, d.verifyAgain)
	restore()
}

func theHomeIsRestoredDuringAGap(d *decade) {
	restore := d.backUp(d.home)
	d.interrupt(0, restore)
	d.Await("the home waits for the record again", func(ctx context.Context) error {
		answer, err := d.Operator(d.home).Do(ctx, client.Request{Path: "/admin/issuers/" + d.herald.id})
		if err == nil && !strings.Contains(string(answer.Body), d.herald.token) {
			return fmt.Errorf("it answers %s, want the pending token", answer.Body)
		}
		return err
	})
	d.waitForTheNodes()
}

// backUp copies a node's data, and returns the function that puts the copy back.
func (d *decade) backUp(node int) (restore func()) {
	data, saved := d.Node(node).DataDir, filepath.Join(d.t.TempDir(), "backup")
	d.Must(d.Stop(node), os.CopyFS(saved, os.DirFS(data)))
	d.startNodes(node)
	return func() {
		d.awaitSameLogs()
		d.Must(d.Stop(node), os.RemoveAll(data), os.CopyFS(data, os.DirFS(saved)))
		d.startNodes(node)
	}
}

func theFirstHomeCloses(d *decade) {
	d.checkProofs(0) // so that the last statement is in a signed index
	d.awaitSameLogs()
	d.Must(d.Stop(firstHome))
	d.expire(d.Node(firstHome).Domain)
	d.nodes = slices.DeleteFunc(d.nodes, func(i int) bool { return i == firstHome })
	d.pass(60 * day)
	if d.home == firstHome {
		d.check(d.nodes...)
		d.moveHome()
	}
}

func aNodeJoins(d *decade) {
	d.together(d.nodes, d.Stop) // so that they name it too
	d.nodes = append(d.nodes, lateMember)
	d.startNodes(d.nodes...)
}

func aNodeWithOnePeerStarts(d *decade) {
	alone := story{offset: d.offset, epochs: d.epochs, nodes: []int{0}}
	d.Must(d.SetFlags(loneNode, append(alone.flags(loneNode), "--peers-admission=transitive")...))
	d.restart(loneNode)
	d.check(loneNode)
	d.Must(d.Stop(loneNode))
}
