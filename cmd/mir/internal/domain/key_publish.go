package domain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/discovery"
	"mirnode/protocol"
)

const (
	// recordTTL is the proposed cache lifetime of a key's record and document, in seconds. A stolen
	// key stays trusted for that long after it is withdrawn.
	recordTTL = 300
	// keyLabel is the name below a domain that holds its keys (protocol, section 2).
	keyLabel = "_mir-key"

	formatDNS       = "dns"
	formatWellKnown = "well-known"
	formatBoth      = "both"
)

func newKeyPublishCommand() *cobra.Command {
	var flags publishFlags
	cmd := &cobra.Command{
		Use:   "publish DOMAIN [--key FILE]",
		Short: "Print what to publish for a key: the DNS record, the mir.json document, or both",
		Long: "Prints the exact TXT record and the exact mir.json document that publish a domain's key. One of them\n" +
			"is enough, but both are better. Nothing is sent: add the record to your DNS, and the document to your\n" +
			"web server. If the web server or a node serves a file on this machine, --merge FILE --write updates it.\n" +
			"That puts a new file in its place, so a container must mount the folder, and not the file alone.",
		Example: `  mir key publish shop.example.com
  mir key publish shop.example.com --format dns >> zone.db
  mir key publish shop.example.com --merge .well-known/mir.json --write`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && flags.domain != "" && args[0] != flags.domain {
				return fmt.Errorf("two domains were given, %q and --domain %q: name only one", args[0], flags.domain)
			}
			if len(args) > 0 {
				flags.domain = args[0]
			}
			return runKeyPublish(cmd, flags)
		},
	}
	f := cmd.Flags()
	f.StringVar(&flags.key, "key", keyfile.DefaultFile, "PEM file of the private or the public key")
	f.StringVar(&flags.domain, "domain", "", "domain of the key, instead of the argument")
	f.StringVar(&flags.format, "format", formatBoth, "what to print: dns, well-known or both")
	f.StringVar(&flags.created, "created", "", "when the key was created, for mir.json (default: now)")
	f.StringVar(&flags.expires, "expires", "", "when the key's validity ends, or its last day, for mir.json (default: no end)")
	f.StringVar(&flags.merge, "merge", "", "keep the keys of this mir.json in the new document")
	f.BoolVar(&flags.write, "write", false,
		"replace the --merge file with the new document instead of printing it; its owner and mode are kept")
	f.StringVar(&flags.remove, "remove", "",
		"leave this key out of the --merge document, for example if it was stolen; give its file or its \"pub\"")
	keyfile.AddPassphraseFileFlag(cmd)
	return cmd
}

type publishFlags struct {
	key, domain, format, created, expires, merge, remove string

	write bool
}

// publication is what a domain publishes for a key.
type publication struct {
	Domain    string               `json:"domain"`
	DNS       *dnsPublication      `json:"dns,omitzero"`
	WellKnown *documentPublication `json:"wellKnown,omitzero"`

	key        string // the public key, which also suits a check on another machine
	isAlone    bool   // the document has no other key, because nothing was merged
	hasExpired bool   // the document gives the key an expiry time that has passed
}

type dnsPublication struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	TTL      int    `json:"ttl"`
	Value    string `json:"value"`
	ZoneFile string `json:"zoneFile"`
}

type documentPublication struct {
	URL         string          `json:"url"`
	ContentType string          `json:"contentType"`
	Document    json.RawMessage `json:"document"`
	Written     string          `json:"written,omitzero"` // the file that --write has replaced
}

func runKeyPublish(cmd *cobra.Command, flags publishFlags) error {
	if !slices.Contains([]string{formatDNS, formatWellKnown, formatBoth}, flags.format) {
		return fmt.Errorf("--format %q: give %s, %s or %s", flags.format, formatDNS, formatWellKnown, formatBoth)
	}
	if flags.domain == "" {
		return cli.WithHint("name the key's domain", "usage: "+cmd.UseLine())
	}
	if flags.write {
		release, err := beginWrite(cmd, flags.merge)
		if err != nil {
			return err
		}
		defer release()
	}
	domain, err := cli.DomainFlag("domain", flags.domain)
	if err != nil {
		return err
	}
	public, err := keyfile.PublicOf(cmd, flags.key)
	if err != nil {
		return err
	}
	p := publication{Domain: domain, key: protocol.EncodePublicKey(public), isAlone: flags.merge == ""}
	if flags.format != formatWellKnown {
		p.DNS = newDNSPublication(domain, protocol.KeyRecord(public))
	}
	if flags.format != formatDNS || flags.write {
		key := protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}
		document, err := keyDocument(cmd, &key, flags)
		if err != nil {
			return err
		}
		p.hasExpired = !key.Expires.IsZero() && !key.Expires.After(time.Now())
		p.WellKnown = &documentPublication{
			URL: "https://" + domain + "/.well-known/mir.json", ContentType: "application/json", Document: document,
		}
	}
	if flags.write {
		if err := replaceDocument(flags.merge, p.WellKnown.Document); err != nil {
			return err
		}
		p.WellKnown.Written = flags.merge
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, p)
	}
	p.print(cmd.OutOrStdout(), cmd.ErrOrStderr())
	return nil
}

func newDNSPublication(domain, value string) *dnsPublication {
	name := keyLabel + "." + domain
	return &dnsPublication{
		Name: name, Type: "TXT", TTL: recordTTL, Value: value,
		ZoneFile: fmt.Sprintf("%s. %d IN TXT %q", name, recordTTL, value),
	}
}

// print writes the record and document to out, and instructions to talk.
func (p publication) print(out, talk io.Writer) {
	switch {
	case p.DNS == nil:
	case p.hasExpired:
		fmt.Fprint(talk, "DNS: remove this record if you have it, because it cannot say that the key has expired:\n\n")
		fmt.Fprintln(out, p.DNS.ZoneFile)
	default:
		fmt.Fprintf(talk, "DNS: add this record. For a zone file, use the line below. In a web form, enter:\n"+
			"  type   %s\n"+
			"  name   %s   (or %s, if the form adds the zone's name itself)\n"+
			"  value  %s\n"+
			"  TTL    %d\n\n",
			p.DNS.Type, p.DNS.Name, shortNames(p.Domain), p.DNS.Value, p.DNS.TTL)
		fmt.Fprintln(out, p.DNS.ZoneFile)
	}
	switch {
	case p.WellKnown == nil:
	case p.WellKnown.Written != "":
		fmt.Fprintf(talk, "\nWeb: %s is updated. It must be served at %s.\n",
			cli.Printable(p.WellKnown.Written), p.WellKnown.URL)
	default:
		fmt.Fprintf(talk, "\nWeb: serve the document below at %s,\n"+
			"with Content-Type: %s and Cache-Control: max-age=%d.\n",
			p.WellKnown.URL, p.WellKnown.ContentType, recordTTL)
		if p.isAlone {
			fmt.Fprint(talk, "This document has only this key. If you already serve one, save it in a file and repeat this\n"+
				"command with --merge FILE. Otherwise what its keys have signed no longer verifies.\n")
		}
		fmt.Fprintln(talk)
		fmt.Fprintf(out, "%s\n", bytes.TrimSpace(p.WellKnown.Document))
	}
	fmt.Fprintf(talk, "\nThen check it: mir domain check %s --key %s\n", p.Domain, p.key)
}

// shortNames returns the record's name relative to the zones that the domain may belong to.
func shortNames(domain string) string {
	names := keyLabel + " in the zone " + domain
	if label, parent, ok := strings.Cut(domain, "."); ok && strings.Contains(parent, ".") {
		names += ", " + keyLabel + "." + label + " in the zone " + parent
	}
	return names
}

// keyDocument returns the mir.json with the key, after those of --merge, and sets the key's times.
func keyDocument(cmd *cobra.Command, key *protocol.DomainKey, flags publishFlags) ([]byte, error) {
	var document protocol.KeyDocument
	if flags.merge != "" {
		data, err := cli.ReadText(cmd, flags.merge, protocol.MaxKeyDocumentBytes)
		if err != nil {
			return nil, fmt.Errorf("--merge: %w", err)
		}
		if document, err = protocol.ParseKeyDocument(data); err != nil {
			return nil, fmt.Errorf("--merge %s: %w", flags.merge, err)
		}
		for _, problem := range document.Problems {
			cli.Note(cmd, "warning: %s: %s; it is left out", flags.merge, problem)
		}
		document.Problems = nil
	}
	if flags.remove != "" {
		public, err := keyfile.PublicArgument(cmd, flags.remove)
		if err != nil {
			return nil, fmt.Errorf("--remove: %w", err)
		}
		gone := func(k protocol.DomainKey) bool { return k.Public.Equal(public) }
		if !slices.ContainsFunc(document.Keys, gone) || gone(*key) {
			return nil, fmt.Errorf(
				"--remove %s: the key must be in the --merge document, and must differ from --key", flags.remove)
		}
		document.Keys = slices.DeleteFunc(document.Keys, gone)
	}
	at := slices.IndexFunc(document.Keys, func(k protocol.DomainKey) bool { return k.Fingerprint == key.Fingerprint })
	if at >= 0 {
		key.Created, key.Expires = document.Keys[at].Created, document.Keys[at].Expires
	} else {
		key.Created = time.Now().UTC().Truncate(time.Second)
		document.Keys = append(document.Keys, *key)
		at = len(document.Keys) - 1
	}
	if err := cli.ParseTime(&key.Created, "created", flags.created); err != nil {
		return nil, err
	}
	if err := cli.ParseEnd(&key.Expires, "expires", flags.expires); err != nil {
		return nil, err
	}
	if !key.Expires.IsZero() && !key.Expires.After(key.Created) {
		return nil, fmt.Errorf("--expires %s is not after the key's creation %s", key.Expires.Format(time.RFC3339),
			key.Created.Format(time.RFC3339))
	}
	document.Keys[at] = *key
	if len(document.Keys) >= discovery.MaxKeys {
		cli.Note(cmd, "warning: the document has %d keys, and verifiers use at most %d. They leave out the "+
			"longest-expired keys first, as if you had removed them.", len(document.Keys), discovery.MaxKeys)
	}
	for i := range document.Keys {
		if other := document.Keys[i]; i != at && other.Expires.IsZero() {
			cli.Note(cmd,
				"note: the key %s… does not expire: set its \"expires\" when you stop signing with it, and keep it "+
					"listed for a year", other.Fingerprint[:16])
		}
	}
	return document.JSON(), nil
}
