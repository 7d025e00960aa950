package reader_test

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/reader"
)

// question is one look-up, and outcome is what any kind of reader makes of it.
type (
	question struct {
		Nodes, File, OwnMirror string
		NoKeyLookup            bool
	}
	outcome struct {
		Error, Node string
		Shown       []struct {
			Match, Unverified              string
			Verified, Contradicted, Lapsed bool
		}
		Headline, Caveat string
	}
	lookUp func(*testing.T, question) outcome
)

const refuted = "a statement fails verification"

var pastStatement = regexp.MustCompile(`^This server's record of a past statement, from \d+ \w+ \d{4}: `)

func (o outcome) String() string {
	switch {
	case strings.Contains(o.Error, refuted):
		return refuted
	case len(o.Shown) == 0:
		return cmp.Or(o.Error, "nothing")
	case o.Shown[0].Verified:
		return o.Shown[0].Match + " verified" + o.Shown[0].Unverified
	case o.Shown[0].Lapsed:
		if !pastStatement.MatchString(o.Headline) || !strings.Contains(o.Caveat, "only this server's word") {
			return o.Headline + " " + o.Caveat
		}
		return o.Shown[0].Match + " lapsed"
	case o.Shown[0].Contradicted:
		doubtLeads := strings.HasPrefix(o.Headline, "Not confirmed on this device: ")
		if !doubtLeads || !strings.HasPrefix(o.Caveat, "Your own DNS look-up did not show that") {
			return o.Headline + " " + o.Caveat
		}
		return o.Shown[0].Match + " " + o.Shown[0].Unverified + " contradicted"
	}
	return o.Shown[0].Match + " " + o.Shown[0].Unverified
}

// All three readers get the same answers through a mock node, and must come to the same results.
func TestReadersVerifyWhatTheyShow(t *testing.T) {
	testtier.Scenario(t)
	proctest.NodeProgram(t)
	n := startNewsroom(t)
	n.Publish("other.test", ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public().(ed25519.PublicKey))
	n.mir(t, "cluster", "publish", "keyless.test", "--dir", n.State().Dir,
		"--record", `_mir-verify.keyless.test. IN TXT "mir-verify=00000000000000000000000000000000"`)
	inJavaScript := n.startJavaScript(t)
	readers := map[string]lookUp{"Go": n.inGo, "JavaScript": inJavaScript, "command": n.inCommand}
	// Node.js asks no website, so it cannot tell that a domain lacks a key.
	const contradicted = "exact key contradicted"
	unvouched := map[string]string{"Go": contradicted, "JavaScript": "exact no-dns", "command": contradicted}
	for name, ask := range readers {
		t.Run(name, func(t *testing.T) {
			n.testAlterations(t, ask, alterations(t, unvouched[name]))
			n.testRequests(t, ask)
			n.testSelfStyledMirror(t, ask, unvouched[name])
			n.testFalseMirrors(t, ask)
			n.testNextNode(t, ask, spoil("mirAssertion"))
			n.testNextNode(t, ask, withholdRecords)
			n.testNextNode(t, ask, inLookUp(`news\.test`, "other.test"))
		})
	}
	for _, name := range []string{"Go", "JavaScript"} {
		for wantRequests, alter := range map[int32]alteration{1: nil, 2: recordsOnRequest} {
			mock := startMock(t, n.Node(0).URL, alter)
			got := readers[name](t, question{Nodes: mock.url, File: "denied.txt"})
			if got.String() != "exact verified" || mock.requests.Load() != wantRequests {
				t.Errorf("in %s, a known file gave %q after %d requests, want a verified statement after %d",
					name, got, mock.requests.Load(), wantRequests)
			}
		}
	}
	n.testSeveralPictures(t)

	// Only JavaScript gets these members from the node.
	n.testAlterations(t, inJavaScript, []altered{
		{"another state", "denied.txt", inLookUp(`"not-theirs"`, `"theirs"`), refuted},
		{"a copy as the file", "plain-copy.jpg", inLookUp(`"match":"alike"`, `"match":"exact"`), refuted},
		{"an invented comparison", "plain-copy.jpg", inLookUp(`"match":"alike"`, `"match":"copy"`), "copy match"},
		{"another outcome", "detailed-copy.jpg", inLookUp(`"match":"copy"`, `"match":"differs"`), "differs match"},
		{"an older node", "plain-copy.jpg", inLookUp(`"codeRecords"`, `"unknown"`), "alike no-record"},
		{"the node's own verdict", "early.txt", inLookUp(`"topic"`, `"verified":true,"topic"`), "exact key"},
	})

	// Only the command prints the node's own members, which another parser must not read differently.
	twice := inLookUp(`"type":"NOT_ISSUED_BY"`, `"type":"ISSUED_BY","Type":"NOT_ISSUED_BY"`)
	got := n.inCommand(t, question{Nodes: startMock(t, n.Node(0).URL, twice).url, File: "denied.txt"})
	if !strings.Contains(got.Error, "two spellings") {
		t.Errorf("with the members type and Type, the result is %q, want an error", got)
	}

	for resolver, want := range map[string]string{
		n.State().DNS:                "Verified on this machine: the signature is valid, and news.test vouches",
		clustertest.ClosedAddress(t): "Not verified on this machine",
	} {
		if got := n.mir(t, "lookup", "denied.txt", "--resolver", "tcp://"+resolver); !strings.Contains(got, want) {
			t.Errorf("with the resolver %s, mir lookup printed %q, want %q", resolver, got, want)
		}
	}

	n.mir(t, "cluster", "publish", "news.test", "--dir", n.State().Dir, "--key", ".mir/issuer-key.pem",
		"--channel", "well-known")
	n.testAlterations(t, n.inGo, []altered{{"a key only in mir.json", "denied.txt", nil, "exact verified"}})
	n.testAlterations(t, inJavaScript, []altered{{"a key only in mir.json", "denied.txt", nil, "exact no-dns"}})

	n.replaceKey(t)
	for name, ask := range readers {
		t.Run(name+" after the key was replaced", func(t *testing.T) {
			n.testAlterations(t, ask, []altered{
				{"an earlier denial", "denied.txt", nil, "exact verified"},
				{"earlier codes", "plain-copy.jpg", nil, "alike verified"},
				{"an earlier endorsement", "endorsed.txt", nil, "exact verified"},
				{"a later date", "denied.txt", inLookUp(`"createdAt":"2`, `"createdAt":"3`), unvouched[name]},
				{"no predecessor", "denied.txt", refuse("/declarations/predecessor"), unvouched[name]},
				{"a wrong predecessor", "denied.txt", spoil("mirPredecessor"), refuted},
			})
		})
	}
}

type altered struct {
	name, file string
	alter      alteration
	want       string
}

func alterations(t *testing.T, unvouched string) []altered {
	const moved = `"domainWhenLogged":{"domain":"news.test","change":"replaced","movedTo":"other.test"},"anchor":`
	lapsed := func(domain string) alteration {
		return func(path, body string) string {
			body = inLookUp(`"anchor":`, `"domainWhenLogged":{"domain":"news.test","change":"lapsed"},"anchor":`)(path, body)
			return inLookUp(`news\.test`, domain)(path, body)
		}
	}
	return []altered{
		{"a lapsed domain", "denied.txt", lapsed("gone.test"), "exact lapsed"},
		{"a false lapse of a domain with a key", "denied.txt", lapsed("other.test"), unvouched},
		{"a false lapse of a domain with a token", "denied.txt", lapsed("keyless.test"), unvouched},
		{"a hidden domain", "denied.txt", inLookUp(`news\.test`, "gone.test"), unvouched},

		{"a denial", "denied.txt", nil, "exact verified"},
		{"a withdrawal", "withdrawn.txt", nil, "exact verified"},
		{"an endorsed key", "endorsed.txt", nil, "exact verified"},
		{"a copy", "plain-copy.jpg", nil, "alike verified"},
		{"an inherited detail code", "detailed-copy.jpg", nil, "copy verified"},
		{"no domain", "early.txt", nil, "exact key"},

		{"another type", "denied.txt", inLookUp("NOT_ISSUED_BY", "ISSUED_BY"), refuted},
		{"another type in the record", "denied.txt", everywhere("NOT_ISSUED_BY", "ISSUED_BY"), refuted},
		{"other words", "denied.txt", inLookUp("A forgery", "Our photo"), refuted},
		{"other words without a domain", "early.txt", inLookUp("A forgery", "Our photo"), refuted},
		{"another reason", "withdrawn.txt", inLookUp("Our mistake", "It is true"), refuted},
		{"another reason in the record", "withdrawn.txt", everywhere("Our mistake", "It is true"), refuted},
		{"a wrong signature", "denied.txt", spoil("mirAssertion"), refuted},
		{"a wrong endorsement", "endorsed.txt", spoil("mirEndorsement"), refuted},
		{"a wrong content code", "plain-copy.jpg", spoil("mirContentCode|mirFurtherCodes"), refuted},
		{"a wrong detail code", "detailed-copy.jpg", spoil("mirDetailCode"), refuted},
		{"wrong keypoints", "detailed-copy.jpg", spoil("mirAttachment"), refuted},
		{"an added attachment", "plain-copy.jpg", addAttachment(t), refuted},

		{"another domain", "denied.txt", inLookUp(`news\.test`, "other.test"), unvouched},
		{"an invented change of domain", "denied.txt", inLookUp(`"anchor":`, moved), unvouched},
		{"no records", "denied.txt", withholdRecords, "exact no-record"},
		{"no endorsement", "endorsed.txt", refuse("/declarations"), unvouched},
		{"a dropped reason", "withdrawn.txt", inLookUp("Our mistake", ""), "exact no-record"},
		{"an unsigned withdrawal", "withdrawn.txt", everywhere(`"revocation":\{`, `"unknown":{`), "exact changed"},
	}
}

func (n *newsroom) testAlterations(t *testing.T, ask lookUp, tests []altered) {
	for _, test := range tests {
		mock := startMock(t, n.Node(0).URL, test.alter)
		got := ask(t, question{Nodes: mock.url, File: test.file})
		if got.String() != test.want {
			t.Errorf("%s: the result is %q %s, want %q", test.name, got, got.Error, test.want)
		}
		if test.want == refuted && !strings.Contains(got.Error, mock.url) {
			t.Errorf("%s: the error is %q, want one that names %s", test.name, got.Error, mock.url)
		}
		if test.alter != nil && mock.altered.Load() == 0 {
			t.Errorf("%s: the mock has altered nothing", test.name)
		}
	}
}

func (n *newsroom) testRequests(t *testing.T, ask lookUp) {
	mock := startMock(t, n.Node(0).URL, nil)
	if got := ask(t, question{Nodes: mock.url, File: "unknown.txt"}); got.String() != "nothing" || mock.requests.Load() != 1 {
		t.Errorf("a miss gave %q after %d requests, want nothing after 1", got, mock.requests.Load())
	}
	if got := ask(t, question{Nodes: mock.url, File: "denied.txt", NoKeyLookup: true}); got.String() != "exact no-dns" {
		t.Errorf("without asking the domain, the result is %q, want no-dns", got)
	}
	mock = startMock(t, n.Node(0).URL, replay())
	ask(t, question{Nodes: mock.url, File: "plain-copy.jpg"})
	if got := ask(t, question{Nodes: mock.url, File: "unknown.jpg"}); got.String() != "alike match" {
		t.Errorf("with the genuine records of an unrelated picture, the result is %q, want no verified match", got)
	}
}

// testSeveralPictures checks that pictures which are decoded ahead of their turn get their own answers, in order.
func (n *newsroom) testSeveralPictures(t *testing.T) {
	files := []string{"detailed-copy.jpg", "denied.txt", "unknown.jpg", "plain-copy.jpg", "detailed-copy.jpg"}
	want := []string{"copy verified", "exact verified", "nothing", "alike verified", "copy verified"}
	command := n.command(t, append([]string{"lookup", "--json"}, files...)...)
	out, _ := command.Output() // the exit code is 1, because copies do not count
	answers := json.NewDecoder(bytes.NewReader(out))
	for i, file := range files {
		var got struct {
			File   string
			Answer outcome
		}
		if err := answers.Decode(&got); err != nil || got.File != file || got.Answer.String() != want[i] {
			t.Errorf("answer %d is %q about %s (%v), want %q about %s", i, got.Answer, got.File, err, want[i], file)
		}
	}
}

// testSelfStyledMirror has a node call itself a mirror, and give one domain's statement and keys to another.
// Readers take its keys only if its address shows that it is on their own machine.
func (n *newsroom) testSelfStyledMirror(t *testing.T, ask lookUp, unvouched string) {
	keys, err := n.Client(0).Do(t.Context(), client.Request{Path: "/domains/news.test/keys"})
	n.In(t).Must(err)
	mock := startMock(t, n.Node(0).URL, func(path, body string) string {
		if path == "/domains/other.test/keys" {
			return string(keys.Body)
		}
		body = inLookUp(`"coverage":\{`, `"coverage":{"mirrorOf":"https://node.test",`)(path, body)
		return inLookUp(`news\.test`, "other.test")(path, body)
	})
	distant := strings.Replace(mock.url, "127.0.0.1", "0.0.0.0", 1) // it reaches the mock, but is not a loopback address
	for node, want := range map[string]string{mock.url: "exact verified", distant: unvouched} {
		if got := ask(t, question{Nodes: node, File: "denied.txt"}); got.String() != want {
			t.Errorf("at a mirror with the address %s, the result is %q, want %q", node, got, want)
		}
	}
}

// testNextNode has the honest node answer its probe only after the other one has altered an answer.
func (n *newsroom) testNextNode(t *testing.T, ask lookUp, alter alteration) {
	asked := make(chan struct{})
	release := sync.OnceFunc(func() { close(asked) })
	defer release()
	fast := startMock(t, n.Node(0).URL, func(path, body string) string {
		if hasRecords(path) || suppliedRecords(body) != "" {
			release()
		}
		return alter(path, body)
	})
	slow := startMock(t, n.Node(0).URL, func(_, body string) string {
		<-asked
		return body
	})
	got := ask(t, question{Nodes: fast.url + "," + slow.url, File: "denied.txt"})
	if got.String() != "exact verified" || got.Node != slow.url {
		t.Errorf("the result is %q from %s, want a verified one from %s", got, got.Node, slow.url)
	}
}

func (n *newsroom) inGo(t *testing.T, q question) (o outcome) {
	state := n.State()
	settings, err := state.Discovery()
	n.In(t).Must(err)
	r := newReader(t, q.Nodes, reader.Options{Discovery: settings, NoKeyLookup: q.NoKeyLookup, OwnMirror: q.OwnMirror})
	result, err := r.Check(t.Context(), filepath.Join(n.dir, q.File))
	if err != nil {
		return outcome{Error: err.Error()}
	}
	text, err := json.Marshal(result)
	n.In(t).Must(err, json.Unmarshal(text, &o))
	return o
}

func (n *newsroom) inCommand(t *testing.T, q question) outcome {
	var problems bytes.Buffer
	command := n.command(t, "lookup", q.File, "--json", fmt.Sprint("--no-key-lookup=", q.NoKeyLookup))
	command.Env = append(command.Env, "MIR_NODE="+q.Nodes)
	if q.OwnMirror != "" {
		command.Env = append(command.Env, "MIR_OWN_MIRROR="+q.OwnMirror)
	}
	command.Stderr = &problems
	out, _ := command.Output()
	code := command.ProcessState.ExitCode()
	isFailure := code == 3 || (code == 2 && q.OwnMirror != "")
	if isFailure && len(out) == 0 {
		return outcome{Error: problems.String()}
	}
	var printed struct{ Answer outcome }
	n.In(t).Must(json.Unmarshal(out, &printed))
	if exact := strings.HasPrefix(printed.Answer.String(), "exact"); code > 1 || exact != (code == 0) {
		t.Errorf("the exit code for %q is %d, want 0 for the exact file, and otherwise 1", printed.Answer, code)
	}
	return printed.Answer
}

// startJavaScript starts one process for all questions.
func (n *newsroom) startJavaScript(t *testing.T) lookUp {
	program := proctest.NodeJS(t.Context(), t, "--import", "./testdata/resolver.mjs", "testdata/verify.mjs")
	program.Env = append(program.Environ(), "MIR_RESOLVERS="+n.State().DNS)
	program.Stderr = t.Output()
	input, err := program.StdinPipe()
	n.Must(err)
	output, err := program.StdoutPipe()
	n.Must(err, program.Start())
	t.Cleanup(func() { _ = program.Wait() }) // the test's context has ended it
	results := json.NewDecoder(output)
	return func(t *testing.T, q question) (o outcome) {
		q.File = filepath.Join(n.dir, q.File)
		n.In(t).Must(json.NewEncoder(input).Encode(q), results.Decode(&o))
		return o
	}
}
