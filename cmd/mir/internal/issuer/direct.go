package issuer

import (
	"encoding/base64"
	"errors"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// anyNodeHint tells an issuer what it can do without its home.
const anyNodeHint = "If your home node is gone or refuses you, any other node accepts this revocation from a key " +
	"that your domain vouches for: repeat the command with --" + cli.FlagNode + " URL. To leave the home " +
	"permanently, use `mir issuer migrate`."

// datePrecision is the most by which a Date header is rounded down.
const datePrecision = time.Second

// Revoker is a revocation in its two forms.
type Revoker struct {
	// AtHome sends it to the issuer's home, with the API key.
	AtHome func() error
	// Direct sends it as a record that any node accepts from an anchored key.
	Direct func(id *Identity, node *cli.Client) error
}

// Run sends the revocation in the form that the node is likely to accept, and in the other form if the
// node refuses. If both fail, the error is that of AtHome.
func (r Revoker) Run(cmd *cobra.Command) error {
	id, err := ReadIdentity(cmd)
	if err != nil {
		return err
	}
	node, err := id.Connect()
	if err != nil {
		return err
	}
	var refusal error
	if id.hasAPIKeyFor(node) {
		refusal = r.AtHome()
		if status := statusOf(refusal); status != http.StatusUnauthorized && status != http.StatusForbidden {
			return id.noteIfUnreachable(cmd, refusal)
		}
	}
	err = r.Direct(id, node)
	if err == nil {
		if refusal != nil {
			cli.Note(cmd, "The node refused the request with the API key (%s), but accepted the signature alone.",
				cli.FaultOf(refusal).Message)
		}
		return nil
	}
	if unreachable(err) {
		return id.noteIfUnreachable(cmd, err)
	}
	// An unknown record or issuer is no fault of the signature.
	if statusOf(err) != http.StatusNotFound {
		noteRefusedSignature(cmd, cli.FaultOf(err))
	}
	if refusal == nil {
		return r.AtHome()
	}
	if id.AsksHome() {
		cli.Note(cmd, "%s", anyNodeHint)
	}
	return refusal
}

// noteRefusedSignature says why a node wants more than a signature. Each line is a note of its own,
// because a note escapes line breaks.
func noteRefusedSignature(cmd *cobra.Command, fault *cli.Fault) {
	cli.Note(cmd, "The signature alone is not enough: %v", &cli.Fault{Code: fault.Code, Message: fault.Message})
	if fault.Reason != "" {
		cli.Note(cmd, "     reason: %s", fault.Reason)
	}
	if fault.Hint != "" {
		cli.Note(cmd, "     %s", cli.Suggested(cmd, fault.Hint))
	}
}

// noteIfUnreachable says what to do if err means that the home does not answer, and returns err.
func (id *Identity) noteIfUnreachable(cmd *cobra.Command, err error) error {
	if unreachable(err) && id.AsksHome() {
		cli.Note(cmd, "%s", anyNodeHint)
	}
	return err
}

// hasAPIKeyFor reports whether an API key is set up or named for a node, without reading the key.
func (id *Identity) hasAPIKeyFor(node *cli.Client) bool {
	if id.NamesAPIKey() {
		return true
	}
	path, err := id.File.Resolve(id.File.APIKeyFile)
	return node.IsAt(id.File.Node) && (err != nil || cli.Exists(path))
}

// statusOf returns the HTTP status of a node's refusal, and 0 for other errors.
func statusOf(err error) int {
	if fault, ok := errors.AsType[*cli.Fault](err); ok && fault.Refusal != nil {
		return fault.Refusal.Status
	}
	return 0
}

func unreachable(err error) bool {
	exit, ok := errors.AsType[*cli.Exit](err)
	return ok && exit.Code == cli.ExitUnreachable
}

// ifUnreachable returns err if repeating the command may cure it, and otherwise nil.
func ifUnreachable(err error) error {
	if unreachable(err) {
		return err
	}
	return nil
}

// SignRecord signs a payload, and makes its record with a constructor of package protocol.
func SignRecord[T any](
	key keyfile.SigningKey, payload []byte, newRecord func(signed []byte, fingerprint string, sig []byte) (T, error),
) (record T, err error) {
	fingerprint, err := key.Fingerprint()
	if err != nil {
		return record, err
	}
	text, err := key.Sign(payload)
	if err != nil {
		return record, err
	}
	sig, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return record, err
	}
	if record, err = newRecord(payload, fingerprint, sig); err != nil {
		return record, cli.WithoutCode(err)
	}
	return record, nil
}

// Declare submits a record that needs no API key.
func Declare(node *cli.Client, record protocol.Record) (*client.Declaration, error) {
	declared, _, err := cli.Send[client.Declaration](node, http.MethodPost, "/declarations/"+string(record.Kind()),
		record.Raw())
	return declared, err
}

// revocationTime returns the time to sign in a key's revocation, which is the node's if that is later than
// this machine's. Readers take whatever the home has logged after that time for the work of a thief.
//
// A dishonest node gains at most five minutes. If the clocks differ by more, this machine's time is signed,
// which an honest node refuses. It would accept a time in between, although that is too early.
func revocationTime(atNode time.Time) time.Time {
	now := time.Now()
	ahead := atNode.Sub(now)
	if ahead < 0 || ahead > protocol.AssertionSkew+datePrecision {
		return now
	}
	return now.Add(min(ahead, protocol.AssertionSkew))
}

// askTime returns a node's time, rounded up, or the zero time if its answer has no date.
func askTime(node *cli.Client) (time.Time, error) {
	answer, err := node.Ask(http.MethodGet, "/healthz", "", nil) // no cache keeps this answer
	if err != nil {
		return time.Time{}, err
	}
	if date, err := http.ParseTime(answer.Header.Get("Date")); err == nil {
		return date.Add(datePrecision), nil
	}
	return time.Time{}, nil
}

// declareKeyRevocation revokes a key with the signature of the identity's key. revokedAt is when the node
// revoked the key as the issuer's home, or zero. A key that revokes itself cannot give a time of
// compromise, so the time is left out then, and dated is false.
func declareKeyRevocation(
	cmd *cobra.Command, id *Identity, node *cli.Client, fingerprint string, revokedAt, compromisedAt time.Time,
) (dated bool, err error) {
	key, err := id.Key(cmd)
	if err != nil {
		return false, err
	}
	signer, err := key.Fingerprint()
	if err != nil {
		return false, err
	}
	if revokedAt.IsZero() {
		if revokedAt, err = askTime(node); err != nil {
			return false, err
		}
	}
	payload := protocol.IssuerKeyRevocationPayload{
		IssuerID: id.IssuerID, Fingerprint: fingerprint, Time: revocationTime(revokedAt),
	}
	if signer != fingerprint {
		payload.CompromisedAt = compromisedAt
	}
	record, err := SignRecord(key, payload.Encode(), protocol.NewIssuerKeyRevocation)
	if err != nil {
		return false, err
	}
	_, err = Declare(node, record)
	return !payload.CompromisedAt.IsZero(), err
}

// revokeKeyDirectly is `mir issuer key revoke` without the home's help.
func revokeKeyDirectly(
	cmd *cobra.Command, id *Identity, node *cli.Client, prefix string, compromisedAt time.Time,
) error {
	issuer := "/issuers/" + id.IssuerID
	fingerprint, err := wholeFingerprint(node, issuer, prefix)
	if err != nil {
		return err
	}
	dated, err := declareKeyRevocation(cmd, id, node, fingerprint, time.Time{}, compromisedAt)
	if err != nil {
		return err
	}
	if !dated && !compromisedAt.IsZero() {
		cli.Note(cmd, "warning: the time of the compromise was left out, because the key revoked itself. To add the "+
			"time, repeat the command with another anchored key: --%s FILE", keyfile.FlagIssuerKey)
	}
	record, _, err := cli.Get[client.IssuerRecord](node, issuer)
	if err != nil {
		return err
	}
	for _, key := range record.Keys {
		if key.Fingerprint != fingerprint || key.RevokedAt.IsZero() {
			continue
		}
		NoteLogged(cmd, node)
		if dated {
			warnOfUnrecordedDate(cmd, &key, compromisedAt)
		}
		if err := unfinishedRevocation(cmd,
			vouchForRevoked(cmd, id, node, fingerprint, compromisedAt),
			declareTheft(cmd, id, node, fingerprint, compromisedAt),
		); err != nil {
			return err
		}
		if cli.WantsJSON(cmd) {
			return cli.PrintJSON(cmd, client.KeyAnswer{Key: key})
		}
		return cli.Print(cmd, "%s: %s\n", fingerprint, keyState(&key))
	}
	return cli.WrongAnswer("it does not say that the key is revoked")
}

// confirmKeyRevocation adds the issuer's own signature to a revocation that its home has recorded, which
// makes it final: a key that only the home has revoked can still sign a move. It is skipped if the
// signing key needs a passphrase, and a refusal changes nothing about the home's revocation.
func confirmKeyRevocation(
	cmd *cobra.Command, id *Identity, home *cli.Client, fingerprint string, revokedAt, since time.Time,
) error {
	if id.fingerprint() == "" && !cmd.Flags().Changed(keyfile.FlagIssuerKey) {
		return nil
	}
	if record, _, err := cli.Get[client.IssuerRecord](home, "/issuers/"+id.IssuerID); err != nil ||
		!record.Issuer.HasAnchoredKey {
		return ifUnreachable(err)
	}
	anybody := *home
	anybody.APIKey = ""
	_, err := declareKeyRevocation(cmd, id, &anybody, fingerprint, revokedAt, since)
	return ifUnreachable(err)
}

// NoteLogged says that a node has logged a revocation for which no API key was needed.
func NoteLogged(cmd *cobra.Command, node *cli.Client) {
	cli.Note(cmd, "The node at %s has logged the revocation, and the other nodes will copy it from there.", node.Base)
}
