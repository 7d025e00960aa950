package cluster

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/atomicfile"
	"mirnode/protocol"
)

// demoIssuer is the organisation that makes an assertion in the demo.
const demoIssuer = "Demo News"

// demoPublisher is the folder's issuer, as stored in demo-news.json.
type demoPublisher struct {
	ID     string `json:"id"`
	APIKey string `json:"apiKey"`

	hasDomain, hasKey bool // the node has them already
}

// issuerPath is the file of the folder's issuer, which later clusters use again.
func (d *demo) issuerPath() string { return filepath.Join(d.state.Dir, "demo-news.json") }

// signPictures makes an organisation deny one picture, and publish another and a video: the operator
// creates the issuer, the issuer proves its domain and its key, and its home accepts the assertions.
func (d *demo) signPictures(ctx context.Context) error {
	issuer, err := d.issuer(ctx)
	if err != nil {
		return err
	}
	d.apiKey = issuer.APIKey
	if err := d.proveDomain(ctx, issuer); err != nil {
		return err
	}
	if !issuer.hasKey {
		if err := d.proveKey(ctx, issuer); err != nil {
			return err
		}
	}
	fake, photo, err := d.drawExamples(ctx)
	if err != nil {
		return err
	}
	if d.fake, err = d.signPicture(ctx, issuer, fake, "Impersonates our CFO"); err != nil {
		return err
	}
	if d.photo, err = d.signPicture(ctx, issuer, photo, "The harbour reopens on Saturday"); err != nil {
		return err
	}
	return d.signClip(ctx, issuer)
}

// issuer returns the folder's issuer. It creates one if the node knows none.
func (d *demo) issuer(ctx context.Context) (issuer demoPublisher, err error) {
	data, err := os.ReadFile(d.issuerPath())
	if errors.Is(err, fs.ErrNotExist) {
		return d.makeIssuer(ctx)
	}
	if err != nil {
		return issuer, err
	}
	if err := json.Unmarshal(data, &issuer); err != nil {
		return issuer, fmt.Errorf("%s: %w", d.issuerPath(), err)
	}
	known, err := d.at(d.node).Issuer(ctx, issuer.ID)
	if refused(err, http.StatusNotFound) { // the node's data was removed
		return d.makeIssuer(ctx)
	}
	if err != nil {
		return issuer, err
	}
	d.line("the issuer", fmt.Sprintf("%s, %q, from an earlier run", issuer.ID, demoIssuer))
	issuer.hasDomain = known.Issuer.Verification != nil && known.Issuer.Verification.Domain == demoDomain
	for _, key := range known.Keys {
		issuer.hasKey = issuer.hasKey || key.Fingerprint == protocol.Fingerprint(d.public()) && key.RevokedAt.IsZero()
	}
	return issuer, nil
}

// makeIssuer creates the issuer as the node's operator, and stores it.
func (d *demo) makeIssuer(ctx context.Context) (issuer demoPublisher, err error) {
	operator, err := client.NewOperator(d.node.Operator, client.Options{HTTP: d.api, Patience: client.NoRetries})
	if err != nil {
		return issuer, err
	}
	made, apiKey, err := operator.CreateIssuer(ctx, demoIssuer)
	if err != nil {
		return issuer, err
	}
	d.line("the operator", fmt.Sprintf("created %s, %q", made.ID, demoIssuer))
	issuer = demoPublisher{ID: made.ID, APIKey: apiKey}
	//nolint:gosec // the key is stored on purpose, in a file for the folder's owner alone
	data, err := json.MarshalIndent(issuer, "", "  ")
	if err != nil {
		return issuer, err
	}
	return issuer, atomicfile.WriteFile(d.issuerPath(), append(data, '\n'), 0o600)
}

// home returns a client of the issuer's home with its API key.
func (d *demo) home(issuer demoPublisher) *client.Client {
	return d.at(d.node).WithAPIKey(issuer.APIKey)
}

// proveDomain proves that the issuer controls the demo domain: it publishes the record that the
// node asks for, and the node checks it. An existing record is used again.
func (d *demo) proveDomain(ctx context.Context, issuer demoPublisher) error {
	home := d.home(issuer)
	if issuer.hasDomain {
		check, err := home.CheckDomain(ctx, issuer.ID)
		if err != nil {
			return err
		}
		if check.Verified {
			d.line("in DNS", fmt.Sprintf("%s TXT %q", check.Name, check.Value))
			return nil
		}
	}
	task, err := home.StartDomain(ctx, issuer.ID, demoDomain)
	if err != nil {
		return err
	}
	err = cluster.UpdatePublished(d.state.Dir, func(p *cluster.Published) error {
		p.Domain(demoDomain).SetText(task.Name, task.Value)
		return nil
	})
	if err != nil {
		return err
	}
	d.line("in DNS", fmt.Sprintf("%s TXT %q", task.Name, task.Value))
	check, err := home.CheckDomain(ctx, issuer.ID)
	if err == nil && !check.Verified {
		err = errors.New(check.Detail)
	}
	return err
}

// proveKey registers the demo domain's key by signing the node's challenge.
func (d *demo) proveKey(ctx context.Context, issuer demoPublisher) error {
	home := d.home(issuer)
	challenge, err := home.KeyChallenge(ctx, issuer.ID)
	if err != nil {
		return err
	}
	_, err = home.AddKey(ctx, issuer.ID, client.NewKey{
		PublicKey: protocol.EncodePublicKey(d.public()), Challenge: challenge.Challenge,
		Signature: ed25519.Sign(d.key, []byte(challenge.Text)),
	})
	return err
}

// lookUpFile looks up the file's assertions by its hash alone, and checks the proof.
func (d *demo) lookUpFile(ctx context.Context) error {
	node := d.readerNode()
	hash := hex.EncodeToString(d.fake.hash[:])
	d.line("GET", node.URL+"/assertions?hash="+hash)
	answer, got, err := d.awaitAssertion(ctx, node, hash)
	if err != nil {
		return err
	}
	d.line("who", fmt.Sprintf("%s, which uses the name %q (%s: %s found the domain's token itself)",
		got.Issuer.Verification.Domain, got.Issuer.Name, got.Issuer.Status, node.Domain))
	d.line("says what", fmt.Sprintf("%s, %q", got.Type, got.Context))
	d.line("signed with", fmt.Sprintf("the key that %s publishes, so that not even its home can revoke this", demoDomain))
	d.line("guidance", answer.Guidance)
	proven, err := d.at(node).Assertion(ctx, d.fake.assertion)
	if err != nil {
		return err
	}
	verified, err := proof.VerifyProof(proven.Raw, proof.Options{Keys: d.nodeKeys(ctx), Network: protocol.Development})
	if err != nil {
		return err
	}
	if verified.Assertion.ID() != d.fake.assertion {
		return errors.New("the proof is of another assertion")
	}
	d.line("verdict", d.paint.Green("the proof holds")+fmt.Sprintf(
		": signed by the issuer, entry %d of %s; verified here", verified.Logged.Index, verified.Logged.Origin))
	return errors.Join(d.awaitCodes(ctx, d.fake), d.awaitCodes(ctx, d.photo), d.awaitClip(ctx))
}

// awaitAssertion asks a node until it has the denial and has checked the issuer's domain and key.
func (d *demo) awaitAssertion(
	ctx context.Context, node cluster.Node, hash string,
) (found *client.Lookup, denial client.Assertion, err error) {
	err = d.await(ctx, node.Domain+" does not answer for the file", func(ctx context.Context) (bool, error) {
		if found, err = d.at(node).LookUp(ctx, hash, ""); err != nil {
			_, refused := errors.AsType[*client.Error](err)
			return refused, err
		}
		for _, denial = range found.Assertions {
			if denial.ID == d.fake.assertion {
				return denial.Issuer.Verification != nil && denial.Anchor == client.AnchorDomain, nil
			}
		}
		return false, nil
	})
	return found, denial, err
}
