package federation_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/format/vindex"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/proctest"
	"mirnode/protocol"
)

// TestADomainsProof has a reader ask a second node what herald.test says, while a proxy, the
// newsroom's home and strangers at that home try to change or spoil the proof.
func TestADomainsProof(t *testing.T) { bubble.Test(t, testADomainsProof) }

func testADomainsProof(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 3})
	p := &proving{moving: &moving{Cluster: w.Cluster, t: t}, desk: desk{world: w, dir: t.TempDir()}}
	p.publish()
	for _, step := range []struct {
		name string
		play func()
	}{
		{"a proxy invents an assertion", p.invent},
		{"the first of two nodes hides an assertion", p.askNextNode},
		{"a proxy strips the domain", p.stripDomain},
		{"a proxy presents the home's revocation as the domain's", p.passOffRevocation},
		{"a saved proof presents it as the domain's", p.passOffSavedRevocation},
		{"a proxy hides an endorsement", p.hideEndorsement},
		{"a key is stolen", p.reportTheft},
		{"a node lacks records", p.lackRecords},
		{"strangers flood the file", p.flood},
		{"a spammer is blocked", p.blockSpammer},
		{"the home drops the verification", p.dropVerification},
		{"the former home stops", p.stopFormerHome},
	} {
		playStep(t, step.name, step.play)
	}
}

// proving is the state of that test. The home's operator has the key spare, and stolen is endorsed.
type proving struct {
	*moving
	desk desk
}

const (
	denies   = `herald.test says this file is not theirs`
	isProved = `\nPROVED: `
)

func (p *proving) publish() {
	p.key, p.spare, p.stolen = newIssuerKey("key"), newIssuerKey("spare"), newIssuerKey("stolen")
	p.Publish("herald.test", p.key.public())
	p.old = p.newNewsroom(oldHome, "The Herald", p.key, p.spare, p.stolen)
	p.verify(p.old, "herald.test", p.key)
	endorsement, err := protocol.NewEndorsement(p.old.id, p.stolen.fingerprint(), p.key.fingerprint(),
		p.key.sign(protocol.EndorsementText(p.old.id, p.stolen.fingerprint())))
	p.Must(err)
	_, err = p.Client(oldHome).Declare(p.t.Context(), endorsement)
	p.Must(err)
	p.ids = map[string]string{"endorsed": p.assert(p.old, p.stolen, "endorsed", protocol.NotIssuedBy)}
	for _, file := range []string{"fake", "revoked by the home", "flooded", "spammed"} {
		p.ids[file] = p.assert(p.old, p.key, file, protocol.NotIssuedBy)
	}
	p.awaitProof("spammed", 0, denies+`.*`+isProved)
}

// ask runs the reader's command at a node, and fails unless it has the exit code and prints a match of the pattern.
func (p *proving) ask(node, file string, code int, pattern string, flags ...string) (out string, err error) {
	args := append([]string{"lookup", hashOfFile(file), "--prove", "--domain", "herald.test", "--node", node}, flags...)
	out, err = p.desk.run(bystander, args...)
	got := 0
	if exit, ok := errors.AsType[exitCode](err); ok {
		got = int(exit)
	}
	if got != code || !regexp.MustCompile(`(?s)`+pattern).MatchString(out) {
		return out, fmt.Errorf("want exit code %d and %q, got %d:\n%s", code, pattern, got, out)
	}
	return out, nil
}

func (p *proving) awaitProof(file string, code int, pattern string, flags ...string) {
	p.t.Helper()
	p.Await("the honest answer about "+file, func(context.Context) error {
		_, err := p.ask(p.Node(bystander).URL, file, code, pattern, flags...)
		return err
	})
}

// object is a JSON object that a proxy can change.
type object = map[string]any

func firstOf(answer object) object { return answer["assertions"].([]any)[0].(object) }

// proxy returns the address of a server that passes on the bystander's answers, and changes the proved ones.
func (p *proving) proxy(change func(answer object)) string {
	server := bubble.NewServer(p.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		honest, err := p.Client(bystander).Do(r.Context(), client.Request{Path: r.URL.Path, Query: r.URL.Query()})
		var answer object
		if err != nil || json.Unmarshal(honest.Body, &answer) != nil {
			http.Error(w, "the node does not answer", http.StatusBadGateway)
			return
		}
		if r.URL.Query().Has("prove") {
			change(answer)
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(honest.Status)
		_, _ = io.WriteString(w, asJSON(answer))
	}))
	return server.URL
}

// catch requires that a changed answer is not proved, and that the reader sees the truth and not the lie.
func (p *proving) catch(file string, change func(answer object), truth, lie string) {
	p.t.Helper()
	out, err := p.ask(p.proxy(change), file, 3, truth)
	if err != nil {
		p.t.Error(err)
	} else if regexp.MustCompile(lie + `|` + isProved).MatchString(out) {
		p.t.Errorf("the command says %q, or that the answer is proved:\n%s", lie, out)
	}
}

// askNextNode has whichever node is asked first lie, because the reader chooses their order.
func (p *proving) askNextNode() {
	var first sync.Once
	hideOnce := func(answer object) { first.Do(func() { answer["assertions"] = []any{} }) }
	_, err := p.ask(p.proxy(hideOnce)+","+p.proxy(hideOnce), "fake", 0, `is incomplete\..*`+denies+`.*`+isProved)
	p.Must(err)
}

func (p *proving) invent() {
	honest, err := p.Client(bystander).Do(p.t.Context(),
		client.Request{Path: "/assertions", Query: map[string][]string{"hash": {hashOfFile("fake")}}})
	p.Must(err)
	var copied object
	p.Must(json.Unmarshal(honest.Body, &copied))
	invented := firstOf(copied)
	invented["id"], invented["type"] = "assertion_"+hashOfFile("invented"), "ISSUED_BY"
	add := func(answer object) { answer["assertions"] = append([]any{invented}, answer["assertions"].([]any)...) }
	p.catch("fake", add, denies, `file is theirs|ISSUED_BY +herald.test says this file is theirs`)
	p.catch("nothing on record", add, `NOT PROVED`, `file is theirs`)
}

func (p *proving) stripDomain() {
	p.catch("fake", func(answer object) {
		issuer := firstOf(answer)["issuer"].(object)
		issuer["verification"], issuer["verified"], issuer["status"] = nil, false, "UNVERIFIED"
	}, denies, `unverified`)
}

func (p *proving) passOffRevocation() {
	const file = "revoked by the home"
	_, err := p.old.home.RevokeAssertion(p.t.Context(), p.ids[file],
		p.spare.signed(p.old.revocation(protocol.ActionRevoke, p.ids[file])))
	p.Must(err)
	p.Await("the revocation is in the index", func(ctx context.Context) error {
		index, err := p.Client(bystander).AssertionIndexProof(ctx, p.ids[file])
		if err == nil && !strings.Contains(asJSON(index), "mirRevocation") {
			err = errors.New("it is not")
		}
		return err
	})
	p.catch(file, func(answer object) {
		shown := firstOf(answer)
		shown["revoked"], shown["revocation"], shown["revocationAnchor"] = true, "REVOKED", "domain"
		shown["revokedAt"] = shown["createdAt"]
		delete(shown, "reportedRevocation")
	}, denies, `withdrew`)
}

// passOffSavedRevocation changes the saved proof of the same file, in which every signature stays valid.
func (p *proving) passOffSavedRevocation() {
	page := p.desk.says(bystander, true, `(?s).*`, "proof", p.ids["revoked by the home"], "--out", "-")
	records := regexp.MustCompile(`(?s)id="mir-proof">(\{\s*"mirProof".*?)</script>`).FindStringSubmatch(page)[1]
	var saved object
	p.Must(json.Unmarshal([]byte(records), &saved))
	shown, proven := firstOf(saved)["assertion"].(object), firstOf(saved)["proof"].(object)
	reported := shown["reportedRevocation"].(object)
	shown["revoked"], shown["revocation"], shown["revocationAnchor"] = true, "REVOKED", "domain"
	shown["revokedAt"], shown["revocationReason"] = reported["at"], reported["reason"]
	proven["revocation"] = proven["reportedRevocation"]
	delete(shown, "reportedRevocation")
	delete(proven, "reportedRevocation")
	p.desk.write("forged.html", proof.WithChecksum(strings.Replace(page, records, asJSON(saved), 1)))
	out := p.desk.says(bystander, true, `(?s).*says +herald.test says that this file is not theirs.*`,
		"assertion", "verify", "forged.html")
	if !strings.Contains(out, "no sign that herald.test vouches") || strings.Contains(out, "its issuer revoked it") {
		p.t.Errorf("the command takes the home's revocation for the domain's:\n%s", out)
	}

	p.scriptFinds(proof.WithChecksum(strings.Replace(page, records, asJSON(saved), 1)), "herald.test false 1")

	p.desk.says(bystander, true, ".", "proof", p.ids["endorsed"], "--out", "endorsed.html")
	p.desk.says(bystander, true, "The domain herald.test vouches for the key", "assertion", "verify", "endorsed.html")
}

// scriptFinds checks what the script in a saved proof decides: the domain, whether the statement is
// withdrawn, and how many revocations it ignores.
func (p *proving) scriptFinds(page, want string) {
	p.t.Helper()
	const script = `import { savedKeys, verifySaved } from "../../api/pages/js/mir.js";
		import { text } from "node:stream/consumers";
		const page = await text(process.stdin);
		const { domain, withdrawn, ignored = 0 } = (await verifySaved(page, savedKeys(page))).assertions[0].decided;
		console.log(domain, Boolean(withdrawn), ignored + "");`
	node := proctest.NodeJS(p.t.Context(), p.t, "--input-type=module", "--eval", script)
	node.Stdin = strings.NewReader(page)
	if got, err := node.CombinedOutput(); err != nil || string(got) != want+"\n" {
		p.t.Errorf("mir.js finds %s (%v), want %s", got, err, want)
	}
}

func (p *proving) hideEndorsement() {
	p.awaitProof("endorsed", 0, denies+`.*endorsed by the key.*`+isProved)
	p.catch("endorsed", func(answer object) {
		for _, record := range answer["index"].(object)["records"].([]any) {
			if record.(object)["kind"] == "endorsement" {
				delete(record.(object), "body")
			}
		}
	}, `no sign that herald.test vouches`, `nothing is on record`)
}

// reportTheft makes the times of the entries matter.
func (p *proving) reportTheft() {
	written, err := p.old.home.Assert(p.t.Context(), p.old.assertion(p.stolen, "by the thief", protocol.IssuedBy, ""))
	p.Must(err)
	p.Must(p.revokeKey(p.old, p.key, p.stolen, time.Now(), written.Assertion.CreatedAt))
	// The domain has not declared the theft, but a node that hides such a notice would give the same answer.
	p.awaitProof("by the thief", 3, `WARNING.*NOT PROVED.*is reported stolen`)
	p.awaitProof("endorsed", 0, denies+`.*revoked.*`+isProved)
	p.catch("by the thief", func(answer object) {
		for _, log := range answer["index"].(object)["logs"].([]any) {
			for _, key := range log.(object)["keys"].([]any) {
				items, _ := key.(object)["items"].([]any)
				for _, item := range items {
					delete(item.(object), "logged")
				}
			}
		}
	}, `does not show when`, `nothing is on record`)
}

func (p *proving) lackRecords() {
	p.awaitProof("nothing on record", 1, isProved+`nothing is on record from the issuers that herald.test names today`)
	p.catch("nothing on record", func(answer object) { answer["coverage"].(object)["state"] = client.CoveragePartial },
		`NOT PROVED.*lacks some records`, `Nobody has said anything`)
}

func (p *proving) flood() {
	var stranger *newsroom
	for n := range vindex.MaxItems + 1 {
		if n%perStranger == 0 {
			stranger = p.newNewsroom(oldHome, fmt.Sprint("Stranger ", n), p.spare)
		}
		id := p.assert(stranger, p.spare, "flooded", protocol.IssuedBy)
		_, err := stranger.home.RevokeAssertion(p.t.Context(), id, // an issuer can have only one that is active
			p.spare.signed(stranger.revocation(protocol.ActionRevoke, id)))
		p.Must(err)
	}
	p.awaitProof("flooded", 0, denies+`.*`+isProved+`.*its own node has picked out`)
	p.catch("flooded", func(answer object) {
		answer["assertions"] = []any{}
		for _, log := range answer["index"].(object)["logs"].([]any) {
			selections, _ := log.(object)["selections"].([]any)
			for i := range selections {
				selections[i] = regexp.MustCompile(`\n\d+ \w{64}`).ReplaceAllString(selections[i].(string), "")
			}
		}
	}, `more records about`, `nothing is on record`)
}

// perStranger is how many assertions about one file each stranger makes.
const perStranger = 20

func (p *proving) blockSpammer() {
	spammer := p.newNewsroom(oldHome, "Spammer", p.spare)
	for _, file := range []string{"spammed", "only spam"} {
		p.assert(spammer, p.spare, file, protocol.IssuedBy)
	}
	p.awaitFile("only spam", "it has the spam", func(*client.Lookup) bool { return true })
	for _, node := range p.Running() { // so that nobody has the bodies
		p.desk.says(node, true, "Records removed: 2", "admin", "block", spammer.id, "--reason", "Spam", "--purge")
	}
	p.awaitProof("spammed", 0, denies+`.*`+isProved+`.*its own node has picked out`)
	p.awaitProof("only spam", 1, isProved+`nothing is on record from the issuers that herald.test names today`)

	// The home must not state that the spammer itself has said nothing.
	answer, err := p.Client(oldHome).Do(p.t.Context(), client.Request{Path: "/log/index/selection", Query: map[string][]string{
		"log": {p.Node(oldHome).Domain + "/mir-dev"}, "hash": {hashOfFile("only spam")}, "issuer": {spammer.id},
	}})
	if p.Must(err); answer.Status != http.StatusNotFound {
		p.t.Errorf("the selection of a purged issuer has status %d: %s", answer.Status, answer.Body)
	}
}

func (p *proving) dropVerification() {
	p.desk.says(oldHome, true, ".", "admin", "issuer", "status", p.old.id, "UNVERIFIED", "--reason", "None")
	later := p.assert(p.old, p.key, "a later fake", protocol.NotIssuedBy) // its proof has the new record
	p.awaitProof("a later fake", 0, denies+`.*`+later+`.*`+isProved)
	p.awaitProof("fake", 0, denies+`.*`+isProved)
	p.scriptFinds(p.desk.says(bystander, true, `(?s).*`, "proof", p.ids["fake"], "--out", "-"), "herald.test false 0")
}

func (p *proving) stopFormerHome() {
	p.next = p.newNewsroom(newHome, "The Herald", p.key)
	p.verify(p.next, "herald.test", p.key)
	p.Must(p.moveTo(p.old, p.next, "herald.test", p.key))
	p.awaitProof("fake", 0, denies+`.*`+isProved+`.*node1.test/mir-dev: complete, up to the move`)
	p.Must(p.Stop(oldHome))
	stopped := time.Now()
	// The new home's head is renewed by each write, and the old one's is older than the reader accepts.
	p.Await("the proof does not need a new head of the former home", func(context.Context) error {
		file := fmt.Sprint("news of ", time.Now())
		p.assert(p.next, p.key, file, protocol.IssuedBy)
		_, err := p.ask(p.Node(newHome).URL, "fake", 0, denies+`.*`+isProved, "--max-age", time.Since(stopped).String())
		return err
	})
}
