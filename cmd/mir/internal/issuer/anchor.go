package issuer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// offerAnchor shows the DNS record with which the domain anchors the issuer's key, if it needs one.
func (v *domainVerification) offerAnchor() {
	record, _, err := cli.Get[client.IssuerRecord](v.home, v.issuer)
	if err != nil {
		return // the token works without it, and the next command reports a home that does not answer
	}
	// After a key was lost, another one may be anchored while the one that signs here is not.
	settled := func(k client.IssuerKey) bool {
		return isAnchored(k) && (v.signingKey == "" || k.Fingerprint == v.signingKey)
	}
	if v.replaced == "" && slices.ContainsFunc(record.Keys, settled) {
		return
	}
	cli.Note(v.cmd, "")
	if len(record.Keys) == 0 { // a shop that only sends events needs no key of its own
		cli.Note(v.cmd, "If you also want to sign statements about files, create a signing key with `mir issuer new`, "+
			"and run this command again to anchor the key in your domain.")
		return
	}
	key, ok := keyToPublish(record.Keys, v.signingKey)
	if !ok {
		cli.Note(v.cmd, "A domain can only publish Ed25519 keys. To keep the home node from speaking for you, create one "+
			"with `mir issuer key new`, and run this command again.")
		return
	}
	cli.Note(v.cmd, "Add this record too. It anchors your signing key in your domain, so that no node can revoke "+
		"your assertions without you.")
	noteKeyRecord(v.cmd, v.domain, key)
	if fingerprint := protocol.Fingerprint(key); fingerprint != v.signingKey {
		cli.Note(v.cmd, "The node named this key, so check that it is yours. Its fingerprint is %s.", fingerprint)
	}
}

// NoteUnpublishedKey shows the record that a domain must publish before it removes an earlier key.
// Readers verify statements with the keys that are published now. path is the issuer's at the home.
// If leaving is a fingerprint, that key no longer counts. Nothing is shown if another valid key is
// published, if the domain publishes none, or if the home does not answer.
func NoteUnpublishedKey(cmd *cobra.Command, home *cli.Client, path, leaving string) {
	record, _, err := cli.Get[client.IssuerRecord](home, path)
	if err != nil || record.Issuer.Verification == nil {
		return
	}
	isPublished := func(k client.IssuerKey) bool { return k.Anchor == client.AnchorDomain }
	staying := slices.DeleteFunc(slices.Clone(record.Keys), func(k client.IssuerKey) bool {
		return k.Fingerprint == leaving || !k.RevokedAt.IsZero()
	})
	if !slices.ContainsFunc(record.Keys, isPublished) || slices.ContainsFunc(staying, isPublished) {
		return
	}
	slices.Reverse(staying) // the newest key is the one that has replaced the earlier one
	if key, ok := keyToPublish(staying, ""); ok {
		cli.Note(cmd, "Publish the new key, %s, before you remove the earlier one from DNS. Otherwise, readers cannot "+
			"verify your statements.", protocol.Fingerprint(key))
		noteKeyRecord(cmd, record.Issuer.Verification.Domain, key)
	}
}

func noteKeyRecord(cmd *cobra.Command, domain string, key []byte) {
	name, value := "_mir-key."+domain, protocol.KeyRecord(key)
	cli.Note(cmd, "  type   TXT")
	cli.Note(cmd, "  name   %s", name)
	cli.Note(cmd, "  value  %s", value)
	cli.Note(cmd, "  zone   %s. 300 IN TXT %q", name, value)
	cli.Note(cmd, "The key can then also sign claims for %s.", domain)
}

func isAnchored(k client.IssuerKey) bool {
	return k.RevokedAt.IsZero() && (k.Anchor == client.AnchorDomain || k.Anchor == client.AnchorEndorsement)
}

// keyToPublish returns the key that signs here if a domain can publish it, and otherwise the first
// key that a domain can publish.
func keyToPublish(keys []client.IssuerKey, own string) (chosen []byte, ok bool) {
	for _, k := range keys {
		public, err := protocol.ParsePublicKey(k.Public)
		if err != nil || k.Algorithm != protocol.Ed25519 || !k.RevokedAt.IsZero() {
			continue
		}
		if chosen == nil || protocol.Fingerprint(public) == own {
			chosen = public
		}
	}
	return chosen, chosen != nil
}

func newKeyEndorseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "endorse FINGERPRINT",
		Short: "Anchor another signing key by endorsing it with an anchored one",
		Long: "Signs a statement that another of the issuer's keys speaks for its domain too. This anchors an ES256\n" +
			"key, or a colleague's, without a change to DNS. The key that signs must be anchored itself.\n\n" +
			"Get the fingerprint from the key's holder, not from the node: an endorsed key can revoke your\n" +
			"assertions. The first eight digits are not enough. To end an endorsement, revoke the endorsed key.\n" +
			"Any node accepts an endorsement, and no API key is needed.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			// A home could make a key of its own whose fingerprint starts with the same digits.
			endorsed := strings.ToLower(args[0])
			if !cli.SubjectPattern.MatchString(endorsed) {
				return cli.WithHint(fmt.Sprintf("%q is not a whole fingerprint", args[0]),
					"It has 64 hex digits. Ask the key's holder for it.")
			}
			id, err := ReadIdentity(cmd)
			if err != nil {
				return err
			}
			node, err := id.Connect()
			if err != nil {
				return err
			}
			key, err := id.Key(cmd)
			if err != nil {
				return err
			}
			raw, err := endorse(node, id.IssuerID, key, endorsed)
			switch {
			case err != nil:
				return err
			case cli.WantsJSON(cmd):
				return cli.PrintRaw(cmd, raw)
			}
			return cli.Print(cmd, "%s: endorsed\n", endorsed)
		},
	}
	addIssuerFlag(cmd)
	addNodeFlags(cmd, "URL or domain of the node that is to log the endorsement")
	AddSigningFlags(cmd)
	return cmd
}

// endorse signs an endorsement and submits it. It returns the node's answer.
func endorse(node *cli.Client, issuer string, key keyfile.SigningKey, endorsed string) ([]byte, error) {
	fingerprint, err := key.Fingerprint()
	if err != nil {
		return nil, err
	}
	text, err := key.Sign(protocol.EndorsementText(issuer, endorsed))
	if err != nil {
		return nil, err
	}
	signature, err := protocol.ParseSignature(key.Algorithm(), text)
	if err != nil {
		return nil, err
	}
	record, err := protocol.NewEndorsement(issuer, endorsed, fingerprint, signature)
	if err != nil {
		return nil, err
	}
	_, raw, err := cli.Send[client.Declaration](node, http.MethodPost, "/declarations/"+string(record.Kind()),
		record.Raw())
	return raw, err
}

// endorseNewKey endorses a key that was just added with the key that has signed here until now. The
// new key works without that, so a failure is only a warning, unless the node is unreachable.
func endorseNewKey(cmd *cobra.Command, id *Identity, home *cli.Client, added string) error {
	record, _, err := cli.Get[client.IssuerRecord](home, "/issuers/"+id.IssuerID)
	if err == nil && !record.Issuer.HasAnchoredKey {
		return nil
	}
	if err == nil {
		err = endorseWithOwnKey(cmd, id, home, added)
	}
	if err == nil {
		cli.Note(cmd, "The previous key has endorsed the new one. The endorsement depends on the published key, "+
			"so keep that key in DNS unless it was stolen.")
		return nil
	}
	if unreachable(err) {
		cli.Note(cmd, "The node has not confirmed the new key's endorsement. To do without it, add --endorse=false.")
		return err
	}
	if record != nil && domainPublishes(cmd, record, added) {
		cli.Note(cmd, "Your domain publishes the new key, so it needs no endorsement.")
		return nil
	}
	cli.Note(cmd, "warning: the new key was not endorsed: %s", firstLine(err))
	cli.Note(cmd, "That does not matter if your domain publishes it. Otherwise readers see a warning on what it "+
		"signs. To endorse it, run this where an anchored key signs: mir issuer key endorse %s", added)
	if record == nil || record.Issuer.Verification == nil || record.Issuer.Verification.Domain == "" {
		return nil
	}
	if key, ok := keyToPublish(record.Keys, added); ok && protocol.Fingerprint(key) == added {
		cli.Note(cmd, "If you have no anchored key left, add this DNS record instead:")
		noteKeyRecord(cmd, record.Issuer.Verification.Domain, key)
	}
	return nil
}

// domainPublishes reports whether the issuer's domain is known to publish the key that was just added. It
// asks the domain itself, because the home may not have checked that key yet.
func domainPublishes(cmd *cobra.Command, record *client.IssuerRecord, added string) bool {
	verified := record.Issuer.Verification
	existedBefore := cmd.Flags().Changed(keyfile.FlagIssuerKey)
	if !existedBefore || verified == nil || verified.Domain == "" {
		return false
	}
	live, err := cli.NewDiscoverer(cmd)
	if err != nil {
		return false
	}
	defer live.Close() //nolint:errcheck // nothing was written
	report, err := live.Keys(cmd.Context(), verified.Domain)
	return err == nil && slices.ContainsFunc(report.Keys, func(k protocol.DomainKey) bool {
		return k.Fingerprint == added && keyend.Published(k).At(report.FetchedAt) == ""
	})
}

var errPreviousKeyMissing = errors.New("the previous key's file is missing")

func endorseWithOwnKey(cmd *cobra.Command, id *Identity, home *cli.Client, endorsed string) error {
	path, err := id.File.Resolve(id.File.KeyFile)
	if err != nil {
		return err
	}
	path = cmp.Or(path, keyfile.DefaultIssuerFile)
	key, err := keyfile.ReadSigningKey(cmd, path)
	if err != nil && !cli.Exists(path) {
		return errPreviousKeyMissing
	}
	if err != nil {
		return err
	}
	if own, _ := key.Fingerprint(); own == endorsed { // the new key has taken the name of a lost file
		return errPreviousKeyMissing
	}
	markOwnKey(cmd, id.IssuerID, key)
	_, err = endorse(home, id.IssuerID, key, endorsed)
	return err
}
