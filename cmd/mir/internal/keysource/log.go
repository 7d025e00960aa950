package keysource

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	sumdb "golang.org/x/mod/sumdb/note"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/discovery"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// FlagCosigner gives the verifier key of a cosigner.
	FlagCosigner      = "cosigner"
	flagFindCosigners = "find-cosigners"

	retiredHint = "If the node has changed its key or closed, name nodes that you trust and that mirror its log with --" +
		flagVouchedBy + ", or give the old key with --" + cli.FlagLogKey + "."

	// maxFoundCosigners bounds how many cosigners' keys are looked up for one checkpoint. Anyone
	// can add names to a note.
	maxFoundCosigners = 16
)

// AddLogKeyFlags gives a command the flags that NewLogKeys reads.
func AddLogKeyFlags(cmd *cobra.Command) {
	cmd.Flags().String(cli.FlagLogKey, "",
		"the node's public key: its verifier key (name+hash+key), its 43 characters, or a file that contains it\n"+
			"(PEM, mir.json or a verifier key), so that no key is looked up. Default: the keys that the log's domain "+
			"publishes")
	cmd.Flags().StringArray(FlagCosigner, nil, "verifier key (name+hash+key) of a cosigner whose cosignature is to "+
		"be checked, or a file that contains it; may be repeated")
	cmd.Flags().Bool(flagFindCosigners, false,
		"also look up the cosigners' keys, in the domains that their names give")
	AddVoucherFlag(cmd)
	cli.AddDiscoveryFlags(cmd)
}

// LogKey is a candidate for the key of a log.
type LogKey struct {
	Name   string // the only origin that it is valid for; "" for any
	Key    protocol.DomainKey
	domain string // the domain that publishes it; "" if the user gave the key
	// VouchedBy are the nodes that vouch for a key which the domain no longer publishes.
	VouchedBy []string
}

// Reported returns the key for a report on the log with this origin.
func (k LogKey) Reported(origin string) *ReportedLogKey {
	r := &ReportedLogKey{
		Fingerprint: k.Key.Fingerprint, VerifierKey: translog.VerifierKey(origin, k.Key.Public), Domain: k.domain,
		Channels: k.Key.Channels, VouchedBy: k.VouchedBy,
	}
	if keyend.Published(k.Key).At(time.Now()) != "" {
		r.ExpiredAt = k.Key.Expires
	}
	switch {
	case k.VouchedBy != nil:
		r.Channels = []protocol.Channel{}
	case len(r.Channels) == 0:
		r.Channels = []protocol.Channel{protocol.File}
	}
	return r
}

// ReportedLogKey is the key of a log in a report.
type ReportedLogKey struct {
	Fingerprint string             `json:"fingerprint"`
	VerifierKey string             `json:"verifierKey,omitzero"`
	Domain      string             `json:"domain,omitzero"` // the domain that publishes it
	Channels    []protocol.Channel `json:"channels"`
	VouchedBy   []string           `json:"vouchedBy,omitzero"` // set if the domain no longer publishes it
	ExpiredAt   time.Time          `json:"expiredAt,omitzero"` // set if its published expiry has passed
}

// Found says where the key was found, and whether it has expired.
func (k *ReportedLogKey) Found() string {
	if k.ExpiredAt.IsZero() {
		return k.source()
	}
	return k.source() + "; it expired on " + cli.FormatDate(k.ExpiredAt) + ", and whoever still has it can backdate entries"
}

func (k *ReportedLogKey) source() string {
	if k.VouchedBy != nil {
		return "in the log list of " + strings.Join(k.VouchedBy, " and ") + "; this key is no longer published"
	}
	if k.Domain == "" {
		return "as given"
	}
	return Found(k.Channels, false)
}

// LogKeys finds the keys of logs: the one that the user gave, or those that domains publish.
type LogKeys struct {
	Given          []LogKey // nil: look them up
	GivenCosigners []cosigner
	Policy         *translog.Policy      // nil: no witnesses are required
	find           bool                  // look up the keys of further cosigners
	Live           *discovery.Discoverer // nil: no look-ups
	Vouchers       *Vouchers             // nil: keys that are no longer published do not count
	mirror         *mirrorKeys           // unless it is nil, it takes the place of Live
}

// NewLogKeys reads the flags. Invalid ones are misuse. Close the result after use.
func NewLogKeys(cmd *cobra.Command) (*LogKeys, error) {
	keys := &LogKeys{find: cli.Flag(cmd, flagFindCosigners) == "true"}
	var err error
	if keys.GivenCosigners, err = cosignerArguments(cmd); err != nil {
		return nil, err
	}
	if keys.Policy, err = readPolicy(cmd); err != nil {
		return nil, err
	}
	if value := cli.Flag(cmd, cli.FlagLogKey); value != "" {
		if keys.Given, err = logKeyArgument(cmd, value); err != nil || !keys.find {
			return keys, err
		}
	}
	if cli.HasOwnMirror(cmd) {
		keys.mirror, err = newMirrorKeys(cmd)
		return keys, err
	}
	if keys.Live, err = cli.NewDiscoverer(cmd); err != nil || keys.Given != nil {
		return keys, err
	}
	if keys.Vouchers, err = newVouchers(cmd, keys.Live); err != nil {
		keys.Close()
	}
	return keys, err
}

// cosigner is a cosigner's key with a verifier for each name that it signs under. A node's name
// changes with each epoch of its log.
type cosigner struct {
	key       string
	Verifiers []sumdb.Verifier
}

// cosignerArguments parses the values of --cosigner.
func cosignerArguments(cmd *cobra.Command) ([]cosigner, error) {
	texts, _ := cmd.Flags().GetStringArray(FlagCosigner) // a command without the flag names nobody
	var cosigners []cosigner
	for _, text := range texts {
		name, public, err := cosignerKeyArgument(text)
		if err != nil {
			return nil, fmt.Errorf("--%s: %w", FlagCosigner, err)
		}
		v, err := translog.NewCosignatureVerifier(name, public)
		if err != nil {
			return nil, fmt.Errorf("--%s: %w", FlagCosigner, err)
		}
		i := slices.IndexFunc(cosigners, func(c cosigner) bool { return c.key == string(public) })
		if i < 0 {
			i, cosigners = len(cosigners), append(cosigners, cosigner{key: string(public)})
		}
		cosigners[i].Verifiers = append(cosigners[i].Verifiers, v)
	}
	return cosigners, nil
}

// Close ends the look-ups.
func (k *LogKeys) Close() {
	if k.Live != nil {
		k.Live.Close() //nolint:errcheck,gosec // nothing was written
	}
	if k.Vouchers != nil && k.Vouchers.client != nil {
		k.Vouchers.client.CloseIdleConnections()
	}
}

// logKey returns a key that the user gave, with the name of its log, "" for any.
func logKey(name string, public ed25519.PublicKey) []LogKey {
	return []LogKey{{Name: name, Key: protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}}}
}

// logKeyArgument parses the value of --key.
func logKeyArgument(cmd *cobra.Command, value string) ([]LogKey, error) {
	if public, err := protocol.ParsePublicKey(strings.TrimSpace(value)); err == nil {
		return logKey("", public), nil
	}
	if name, public, err := translog.ParseVerifierKey(strings.TrimSpace(value)); err == nil {
		return logKey(name, public), nil
	}
	if !cli.Exists(value) {
		return nil, cli.WithHint(fmt.Sprintf("--%s %q is neither a key nor a file", cli.FlagLogKey, value),
			"Give the node's verifier key (name+hash+key), the 43 characters of its public key, or a file that "+
				"contains either. GET /node returns it as log.key.")
	}
	data, err := textfile.Read(value, protocol.MaxKeyDocumentBytes)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", cli.FlagLogKey, err)
	}
	switch text := bytes.TrimSpace(data); {
	case bytes.HasPrefix(text, []byte("{")):
		entries, err := readKeys(cmd, cli.FlagLogKey, value, "")
		if err != nil {
			return nil, err
		}
		var keys []LogKey
		for _, key := range entries.keys {
			keys = append(keys, LogKey{Key: key})
		}
		return keys, nil
	case pemfile.HasKey(text):
		public, err := keyfile.ReadPublic(value)
		if err == nil {
			err = protocol.CheckPublicKey(public)
		}
		return logKey("", public), err
	default:
		name, public, err := translog.ParseVerifierKey(string(text))
		if err != nil {
			return nil, cli.WithHint(fmt.Sprintf("--%s %s: the file contains no key", cli.FlagLogKey, value),
				"It may be a PEM file, a mir.json document, or a verifier key: name+hash+key.")
		}
		return logKey(name, public), nil
	}
}

// cosignerKeyArgument reads a cosigner's key from the argument, or from the file that it names.
func cosignerKeyArgument(value string) (string, []byte, error) {
	name, public, notText := translog.ParseCosignerKey(strings.TrimSpace(value))
	if notText == nil {
		return name, public, nil
	}
	data, err := textfile.Read(value, protocol.MaxKeyDocumentBytes)
	if errors.Is(err, os.ErrNotExist) {
		return "", nil, fmt.Errorf("%q is neither a verifier key (name+hash+key) nor a file", value)
	} else if err != nil {
		return "", nil, err
	}
	return translog.ParseCosignerKey(strings.TrimSpace(string(data)))
}

// Verify returns the key that verifies the signed checkpoint of origin, and the checkpoint. The
// error is a *cli.Rejection, or says why no key is available now.
func (k *LogKeys) Verify(
	ctx context.Context, origin string, signed []byte,
) (LogKey, sumdb.Verifier, translog.Checkpoint, error) {
	none := func(err error) (LogKey, sumdb.Verifier, translog.Checkpoint, error) {
		return LogKey{}, nil, translog.Checkpoint{}, err
	}
	candidates, err := k.Candidates(ctx, origin)
	if err != nil {
		return k.verifyRetired(ctx, origin, signed, err)
	}
	reason := &cli.Rejection{
		Fault: "key", Message: fmt.Sprintf("the given key is not for %s", origin),
		Hint: "Give the key of the log's own node.",
	}
	for _, key := range candidates {
		if key.Name != "" && key.Name != origin {
			reason.Message = fmt.Sprintf("the given key belongs to %s, but this is signed by %s", key.Name, origin)
			continue
		}
		v, err := translog.NewVerifier(origin, key.Key.Public)
		if err != nil {
			return none(err)
		}
		checkpoint, err := translog.ParseCheckpoint(signed, v)
		if err == nil {
			return key, v, checkpoint, nil
		}
		if errors.Is(err, translog.ErrMalformed) {
			return none(&cli.Rejection{Fault: "form", Message: err.Error()})
		}
		reason = &cli.Rejection{Fault: "signature", Message: fmt.Sprintf("no known key of %s signed this", origin),
			Hint: "Its key is no longer published, or never was. " + retiredHint}
		if translog.NamesKey(signed, v) {
			reason.Hint = "It names a key of the log, but was altered after it was signed."
			return none(reason)
		}
	}
	if k.mirror != nil && k.Given == nil {
		return none(ErrNotAtMirror)
	}
	return k.verifyRetired(ctx, origin, signed, reason)
}

// Candidates returns the keys that may be the log's.
func (k *LogKeys) Candidates(ctx context.Context, origin string) ([]LogKey, error) {
	if k.Given != nil {
		return k.Given, nil
	}
	if listed := k.listed(origin); listed != nil {
		return listed, nil
	}
	return k.published(ctx, origin)
}

// published looks up the keys in the domain of the origin.
func (k *LogKeys) published(ctx context.Context, origin string) ([]LogKey, error) {
	parsed, err := protocol.ParseOrigin(origin)
	if err != nil {
		return nil, &cli.Rejection{Fault: "key", Message: fmt.Sprintf("%q is not the name of a node's log, so there "+
			"is no domain to ask for its key", origin),
			Hint: "Give the key with --" + cli.FlagLogKey + "."}
	}
	if k.mirror != nil {
		keys, err := k.mirror.of(ctx, parsed.Domain)
		return logKeysOf(parsed.Domain, keys), err
	}
	report, err := k.Live.Keys(ctx, parsed.Domain)
	if err != nil {
		return nil, err
	}
	if len(report.Keys) > 0 {
		return logKeysOf(parsed.Domain, report.Keys), nil
	}
	for _, channel := range []discovery.ChannelReport{report.DNS, report.WellKnown} {
		if channel.Status == discovery.StatusUnreachable {
			return nil, &protocol.UnreachableError{Domain: parsed.Domain, Err: errors.New(channel.Detail)}
		}
	}
	return nil, &cli.Rejection{Fault: "key", Message: fmt.Sprintf("the domain %s publishes no key", parsed.Domain),
		Hint: "The key is no longer published, or never was: see `mir domain check " + parsed.Domain + "`. " +
			retiredHint}
}

func logKeysOf(domain string, published []protocol.DomainKey) (keys []LogKey) {
	for _, key := range published {
		keys = append(keys, LogKey{Key: key, domain: domain})
	}
	return keys
}

// ReportedCosigner is a cosignature in a report.
type ReportedCosigner struct {
	Name     string    `json:"name"`
	Time     time.Time `json:"time"`
	Verified bool      `json:"verified"` // with a key that was given or found
}

// Cosigners lists the checkpoint's verified cosigners, each key once, and then those whose key is
// unknown. The error is a *cli.Rejection if a cosignature is invalid.
func (k *LogKeys) Cosigners(ctx context.Context, c translog.Checkpoint) ([]ReportedCosigner, error) {
	var verifiers []sumdb.Verifier
	for _, given := range k.GivenCosigners {
		verifiers = append(verifiers, given.Verifiers...)
	}
	if k.Policy != nil {
		verifiers = append(verifiers, k.Policy.Verifiers()...)
	}
	if k.find {
		verifiers = append(verifiers, k.foundCosigners(ctx, c)...)
	}
	found, unknown, err := c.CheckCosigners(verifiers)
	list := make([]ReportedCosigner, 0, len(found)+len(unknown))
	for _, cosignature := range found {
		list = append(list, ReportedCosigner{cosignature.Name, cosignature.Time, true})
	}
	for _, cosignature := range unknown {
		list = append(list, ReportedCosigner{cosignature.Name, cosignature.Time, false})
	}
	if err != nil {
		err = &cli.Rejection{Fault: "cosignature", Message: err.Error(),
			Hint: "The checkpoint was altered in transit, or the cosigner signed another one."}
	}
	return list, err
}

// foundCosigners looks up the keys of the cosigners that the checkpoint names.
func (k *LogKeys) foundCosigners(ctx context.Context, c translog.Checkpoint) []sumdb.Verifier {
	claimed := c.ClaimedCosigners()
	found := make([][]LogKey, min(len(claimed), maxFoundCosigners))
	var lookups sync.WaitGroup
	for i := range found {
		lookups.Go(func() {
			// without a key the cosignature is reported as not checked
			found[i], _ = k.published(ctx, claimed[i].Name)
		})
	}
	lookups.Wait()
	var verifiers []sumdb.Verifier
	for i, keys := range found {
		for _, key := range keys {
			if v, err := translog.NewCosignatureVerifier(claimed[i].Name, key.Key.Public); err == nil {
				verifiers = append(verifiers, v)
			}
		}
	}
	return verifiers
}

// String returns the cosigner's name and time, and says how to check an unverified cosignature.
func (c ReportedCosigner) String() string {
	text := fmt.Sprintf("%s at %s", c.Name, c.Time.Format(time.RFC3339))
	if !c.Verified {
		text += " (not checked: give its key with --" + FlagCosigner + ", or use --" + flagFindCosigners + ")"
	}
	return text
}
