package cluster

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/protocol"
)

const (
	demoTimeout  = 10 * time.Second // for one request
	demoPatience = 30 * time.Second // for work between the nodes,
	// plus this for each of them: all of them share one machine
	nodePatience = 2 * time.Second
	demoPoll     = 10 * time.Millisecond // interval between checks,
	nodePoll     = 4 * time.Millisecond  // plus this for each node
)

// demo follows one claim through a cluster: from the key that signs it, over the nodes that share
// it, to a verdict that trusts no node. Every line that it prints comes from a real answer.
type demo struct {
	out        io.Writer
	paint      cli.Paint
	state      cluster.State
	node       cluster.Node   // where the claim is submitted
	others     []cluster.Node // where it is read too
	discoverer *discovery.Discoverer
	documents  *http.Client              // fetches well-known documents, with their security rules
	api        *http.Client              // sends requests to nodes
	clients    map[string]*client.Client // of the nodes, by domain
	run        clusterOptions
	jsonTo     io.Writer // where the document of --json goes

	// Results that later steps use.
	key      ed25519.PrivateKey
	found    protocol.DomainKey
	claim    *protocol.Claim
	accepted time.Time // when the node had accepted it
	receipt  []byte
	entry    uint64 // its index in the node's log
	returned []byte // the claim as a node returned it

	fake   signedPicture // which the issuer denies
	photo  signedPicture // which the issuer has published
	clip   clipCodes     // of the video that it has published
	result demoResult

	apiKey   string // of the issuer
	customer string // the email address of the customer who shares a history
	lastMail int    // the number of the last email whose link was printed

	// What an earlier cluster left in the folder.
	hadKey    bool
	published bool // the key is in at least one channel
}

// demoResult is the demo's part of --json.
type demoResult struct {
	Passed bool   `json:"passed"`
	Claim  string `json:"claimId,omitempty"`
	// Reached has the time until each of the other nodes had the claim, in milliseconds, by domain.
	Reached map[string]float64 `json:"reachedMs,omitempty"`
	Steps   []stepResult       `json:"steps"`
}

type stepResult struct {
	Step  string `json:"step"`
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`
}

func newDemo(out io.Writer, state cluster.State, run clusterOptions) (*demo, error) {
	settings, err := state.Discovery()
	if err != nil {
		return nil, err
	}
	d := &demo{
		out: out, jsonTo: out, paint: cli.NewPaint(out), state: state, node: state.Nodes[0], others: state.Nodes[1:],
		run: run, api: &http.Client{Timeout: demoTimeout}, clients: make(map[string]*client.Client),
	}
	for _, node := range state.Nodes {
		options := client.Options{HTTP: d.api, Patience: client.NoRetries}
		if d.clients[node.Domain], err = client.New(node.URL, options); err != nil {
			return nil, err
		}
	}
	if run.json {
		d.out = io.Discard
	}
	if d.documents, err = discovery.NewHTTPClient(settings); err != nil {
		return nil, err
	}
	d.discoverer, err = discovery.New(settings)
	return d, err
}

// at returns a client of the node.
func (d *demo) at(node cluster.Node) *client.Client { return d.clients[node.Domain] }

// readerNode returns the node that readers ask. If there are several, it is not the issuer's home.
func (d *demo) readerNode() cluster.Node { return d.state.Nodes[len(d.state.Nodes)-1] }

// Close closes the connections.
func (d *demo) Close() error {
	d.documents.CloseIdleConnections()
	d.api.CloseIdleConnections()
	return d.discoverer.Close()
}

// runDemo runs the steps until one fails.
func (d *demo) runDemo(ctx context.Context) error {
	d.introduce()
	if err := errors.Join(d.readFolder(), d.awaitPeers(ctx)); err != nil {
		return err
	}
	var failed error
	first, second := demoDomain+" makes a key", "It publishes the public key, where anyone can find it"
	if d.hadKey {
		first = demoDomain + " uses its key"
	}
	if d.published {
		second = "The public key is published already, where anyone can find it"
	}
	for i, step := range d.steps(first, second) {
		d.heading(i+1, step.name)
		err := step.do(ctx)
		done := stepResult{Step: step.name, OK: err == nil}
		if err != nil {
			failed = fmt.Errorf("step %d of the demo (%s) failed: %w", i+1, step.name, err)
			done.Error = err.Error()
			d.result.Steps = append(d.result.Steps, done)
			break
		}
		d.result.Steps = append(d.result.Steps, done)
	}
	d.result.Passed = failed == nil
	return errors.Join(failed, d.reportJSON())
}

// step is one step of the demo.
type step struct {
	name string
	do   func(context.Context) error
}

// steps returns all steps. With a single node it leaves out those that need another one.
func (d *demo) steps(first, second string) []step {
	steps := []step{
		{first, d.makeKey},
		{second, d.publishKey},
		{"It signs a claim about a customer whom only it can identify", d.signClaim},
		{"The claim is submitted to " + d.node.Domain + ", which finds the key and verifies the claim", d.submit},
	}
	if len(d.others) > 0 {
		steps = append(steps, step{"It is read at the other nodes, which fetched and verified it themselves",
			d.readElsewhere})
	} else {
		steps = append(steps, step{"Anyone can find it, by its ID and by its subject", d.lookUp})
	}
	steps = append(steps,
		step{"One letter is changed, \"book\" to \"boot\", and a node refuses the claim", d.tamper},
		step{"The receipt is verified here, with the key that " + d.node.Domain + " publishes", d.verifyReceipt})
	if len(d.others) > 0 {
		steps = append(steps,
			step{"The nodes check on each other", d.showPeers},
			step{"The whole log of " + d.node.Domain + " is read from another node's mirror", d.verifyLog})
	}
	last := d.readerNode().Domain
	steps = append(steps,
		step{"The nodes need not be trusted: the claim is verified here, with the key from step 2", d.verifyOffline},
		step{"A news organisation, whose home node is " + d.node.Domain + ", denies a fake and signs a photo and a video",
			d.signPictures},
		step{"Anyone with the fake asks any node, here " + last + ", with its SHA-256 alone", d.lookUpFile},
		step{"For another file, " + last + " proves that nothing is on record", d.proveAbsence})
	if len(d.others) > 0 {
		steps = append(steps, step{"A customer shares their history between two shops at different nodes", d.shareHistory})
	}
	return steps
}

// keyPath is the file of the demo domain's private key.
func (d *demo) keyPath() string { return filepath.Join(d.state.Dir, demoDomain+".pem") }

// readFolder finds what an earlier cluster left in the folder, which stays unchanged.
func (d *demo) readFolder() error {
	if _, err := os.Stat(d.keyPath()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	d.hadKey = true
	key, err := demoKey(d.keyPath())
	if err != nil {
		return err
	}
	published, err := cluster.ReadPublished(d.state.Dir)
	if err != nil {
		return err
	}
	public := protocol.EncodePublicKey(key.Public().(ed25519.PublicKey))
	domain := published.Domains[demoDomain]
	d.published = domain != nil && slices.ContainsFunc(domain.Keys,
		func(k cluster.Key) bool { return k.Public == public })
	return nil
}
