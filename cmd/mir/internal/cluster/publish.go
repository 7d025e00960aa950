package cluster

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// clusterPublishFlags are the flags of `mir cluster publish` and `unpublish`.
type clusterPublishFlags struct {
	dir, key, channel, created, expires string
	texts                               []string

	// Faults of a domain.
	addresses, records    []string
	document, contentType string
	location, rcode       string
	status                int
}

func newPublishCommand() *cobra.Command {
	var f clusterPublishFlags
	cmd := &cobra.Command{
		Use:   "publish DOMAIN {--key KEY | --txt NAME=VALUE}",
		Short: "Publish a domain key in a cluster's DNS and well-known document, or a TXT record",
		Long: "Publishes a domain key in a cluster's DNS and well-known document, and creates the domain if it is\n" +
			"new. The change takes effect before the command returns. With --channel the key is only in that\n" +
			"channel, and is removed from the other. A key in the document ends the faults of --document and\n" +
			"--status. --txt publishes TXT records at any name below the domain, such as the token that proves\n" +
			"who owns it. The values that are given for a name replace those that --txt published there before.\n" +
			"--address, --record, --document, --status and --rcode simulate a domain's mistakes, and need no key.",
		Example: "  mir cluster publish shop.test --dir DIR --key .mir/key.pem\n" +
			"  mir cluster publish news.test --dir DIR --txt _mir-verify.news.test=mir-verify=0123…\n" +
			"  mir cluster publish shop.test --dir DIR --record 'mir-key TXT \"mir-key=…\"'   # at the wrong name\n" +
			"  mir cluster publish shop.test --dir DIR --rcode SERVFAIL                       # DNS that fails",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			domain, err := cli.DomainArgument(args[0])
			if err != nil {
				return err
			}
			change, err := f.change(cmd, domain)
			if err != nil {
				return err
			}
			return updatePublished(cmd, f.dir, domain, "published", change)
		},
	}
	f.addTo(cmd, "where to publish the key, and nowhere else: dns, well-known or both")
	cmd.Flags().StringArrayVar(&f.texts, "txt", nil, "NAME=VALUE, a TXT record below the domain; may be repeated, "+
		"also for one name")
	cmd.Flags().StringVar(&f.created, "created", "",
		"when the key came into use; only the well-known document contains this")
	cmd.Flags().StringVar(&f.expires, "expires", "",
		"when the key was retired; a retired key stays published for a year")
	cmd.Flags().StringArrayVar(&f.addresses, "address", nil,
		"the domain's address instead of 127.0.0.1, or \"none\"; may be repeated")
	cmd.Flags().StringArrayVar(&f.records, "record", nil,
		"another DNS record, as in a zone file, with names below the domain; may be repeated")
	cmd.Flags().StringVar(&f.document, "document", "", "serve this file unchanged as mir.json")
	cmd.Flags().StringVar(&f.contentType, "content-type", "application/json", "the Content-Type of --document")
	cmd.Flags().IntVar(&f.status, "status", 0, "the HTTP status of mir.json, such as 503")
	cmd.Flags().StringVar(&f.location, "location", "", "the Location header of mir.json, for --status 302")
	cmd.Flags().StringVar(&f.rcode, "rcode", "",
		"answer every DNS question about the domain with this code, such as SERVFAIL, or BLOCKED for a filtering "+
			"resolver; NOERROR answers normally again")
	return cmd
}

func newUnpublishCommand() *cobra.Command {
	var f clusterPublishFlags
	cmd := &cobra.Command{
		Use:   "unpublish DOMAIN",
		Short: "Remove a key or a TXT record from a cluster's DNS and well-known document, or a whole domain",
		Long: "Removes one key (--key), all keys of one channel (--channel), TXT records (--txt), or, without any\n" +
			"of these, the domain itself, which then no longer exists.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.texts != nil {
				return f.withdrawTexts(cmd, args[0])
			}
			public, err := f.publicKey(cmd)
			if err != nil {
				return err
			}
			channels, err := f.channels()
			if err != nil {
				return err
			}
			return updatePublished(cmd, f.dir, args[0], "withdrawn",
				func(p *cluster.Published, domain string) error {
					d := p.Domains[domain]
					switch {
					case d == nil:
						return fmt.Errorf("%s: %w", domain, cluster.ErrNotPublished)
					case public == "" && !cmd.Flags().Changed("channel"):
						delete(p.Domains, domain)
						return nil
					}
					removed := slices.Contains(channels, protocol.DNS) && withdrawKeyRecords(d, domain, public)
					if err := d.RemoveKeys(public, channels); err != nil && !removed {
						return fmt.Errorf("%s: this key in this channel: %w", domain, err)
					}
					return nil
				})
		},
	}
	f.addTo(cmd, "where to remove from: dns, well-known or both")
	cmd.Flags().StringArrayVar(&f.texts, "txt", nil, "NAME or NAME=VALUE: all TXT records that --txt or --record put "+
		"at the name, or one; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("txt", "key")
	cmd.MarkFlagsMutuallyExclusive("txt", "channel")
	return cmd
}

func (f *clusterPublishFlags) addTo(cmd *cobra.Command, channelHelp string) {
	addClusterDirFlag(cmd, &f.dir)
	cmd.Flags().StringVar(&f.key, "key", "", "the public key: its 43 characters, or a PEM file")
	keyfile.AddPassphraseFileFlag(cmd)
	cmd.Flags().StringVar(&f.channel, "channel", "both", channelHelp)
}

// updatePublished changes what the cluster in dir publishes, and prints the domain's new state.
func updatePublished(
	cmd *cobra.Command, dir, name, done string, change func(*cluster.Published, string) error,
) error {
	domain, err := cli.DomainArgument(name)
	if err != nil {
		return err
	}
	var now *cluster.Domain
	err = cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		err := change(p, domain)
		now = p.Domains[domain]
		return err
	})
	switch {
	case errors.Is(err, os.ErrNotExist):
		return cli.Unreachable(fmt.Errorf("%s is not a cluster's folder (start one with: mir cluster --dir %s)",
			dir, cli.ShellQuote(dir)))
	case errors.Is(err, cluster.ErrNotPublished):
		return cli.Rejected(err)
	case err != nil:
		return err
	}
	if _, err := cluster.ReadState(dir); errors.Is(err, cluster.ErrNotRunning) {
		cli.Note(cmd, "mir: no cluster is using the folder now; the change takes effect when one starts")
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]any{"domain": domain, "published": now})
	}
	return cli.Print(cmd, "%s: %s\n", domain, done)
}

// change applies the flags of publish to the domain.
func (f *clusterPublishFlags) change(
	cmd *cobra.Command, domain string,
) (func(*cluster.Published, string) error, error) {
	var edits []func(*cluster.Domain)
	if f.key != "" {
		key, err := f.publishedKey(cmd)
		if err != nil {
			return nil, err
		}
		edits = append(edits, func(d *cluster.Domain) {
			d.SetKey(key)
			if slices.Contains(key.Channels, protocol.WellKnown) {
				d.Document = nil // the simulated answer that replaces the keys
			}
		})
	} else if f.created != "" || f.expires != "" || cmd.Flags().Changed("channel") {
		return nil, errNoKey
	}
	if f.addresses != nil {
		addresses, err := parseAddresses(f.addresses)
		if err != nil {
			return nil, err
		}
		edits = append(edits, func(d *cluster.Domain) { d.Addresses = addresses })
	}
	if f.texts != nil {
		texts, err := f.publishedTexts(domain)
		if err != nil {
			return nil, err
		}
		edits = append(edits, func(d *cluster.Domain) {
			for name, values := range texts {
				d.SetText(name, values...)
			}
		})
	}
	if f.records != nil {
		edits = append(edits, func(d *cluster.Domain) { d.Records = append(d.Records, f.records...) })
	}
	if f.document != "" || f.status != 0 || f.location != "" {
		document, err := f.answer()
		if err != nil {
			return nil, err
		}
		edits = append(edits, func(d *cluster.Domain) { d.Document = document })
	}
	if f.rcode != "" {
		rcode := strings.ToUpper(f.rcode)
		if rcode == "NOERROR" {
			rcode = "" // back to the real answers
		}
		edits = append(edits, func(d *cluster.Domain) { d.Rcode = rcode })
	}
	if len(edits) == 0 {
		return nil, errNoKey
	}
	return func(p *cluster.Published, domain string) error {
		for _, edit := range edits {
			edit(p.Domain(domain))
		}
		f.noteHidden(cmd, p.Domain(domain))
		return nil
	}, nil
}

// noteHidden warns if an earlier simulated fault still hides a key.
func (f *clusterPublishFlags) noteHidden(cmd *cobra.Command, d *cluster.Domain) {
	if f.key == "" {
		return
	}
	if d.Rcode != "" && f.rcode == "" {
		cli.Note(cmd, "DNS still answers %s for this domain. To end that: --rcode NOERROR", d.Rcode)
	}
	home := netip.AddrFrom4([4]byte{127, 0, 0, 1})
	if d.Addresses != nil && f.addresses == nil && f.channel != "dns" && !slices.Contains(d.Addresses, home) {
		cli.Note(cmd, "The domain still has the addresses %v that --address gave it. To end that: --address %v",
			d.Addresses, home)
	}
}

var errNoKey = errors.New("which key? Give --key with the public key's 43 characters or a PEM file (`mir key new " +
	"--out FILE` makes one), or --txt NAME=VALUE")

func (f *clusterPublishFlags) publishedKey(cmd *cobra.Command) (cluster.Key, error) {
	public, err := f.publicKey(cmd)
	if err != nil {
		return cluster.Key{}, err
	}
	channels, err := f.channels()
	if err != nil {
		return cluster.Key{}, err
	}
	key := cluster.Key{Public: public, Channels: channels}
	for _, flag := range []struct {
		name, value string
		time        **time.Time
		parse       func(*time.Time, string, string) error
	}{{"created", f.created, &key.Created, cli.ParseTime}, {"expires", f.expires, &key.Expires, cli.ParseEnd}} {
		if flag.value == "" {
			continue
		}
		if !slices.Contains(channels, protocol.WellKnown) {
			return key, fmt.Errorf(
				"a TXT record contains only the key, so DNS has no place for --%s: publish it with --channel "+
					"well-known or both", flag.name)
		}
		var at time.Time
		if err := flag.parse(&at, flag.name, flag.value); err != nil {
			return key, err
		}
		*flag.time = &at
	}
	return key, nil
}

// publicKey returns the named key in its published form; "" if there is none.
func (f *clusterPublishFlags) publicKey(cmd *cobra.Command) (string, error) {
	if f.key == "" {
		return "", nil
	}
	public, err := keyfile.PublicArgument(cmd, f.key)
	if err != nil {
		return "", err
	}
	return protocol.EncodePublicKey(public), nil
}

func (f *clusterPublishFlags) channels() ([]protocol.Channel, error) {
	switch f.channel {
	case "dns":
		return []protocol.Channel{protocol.DNS}, nil
	case "well-known":
		return []protocol.Channel{protocol.WellKnown}, nil
	case "both":
		return []protocol.Channel{protocol.DNS, protocol.WellKnown}, nil
	}
	return nil, fmt.Errorf("--channel %q: give dns, well-known or both", f.channel)
}

// maxServedDocument bounds --document. It is over every reader's limit, so that a document that is
// too large can be served.
const maxServedDocument = 1 << 20

// answer returns what the HTTPS server answers instead of the document of keys.
func (f *clusterPublishFlags) answer() (*cluster.Document, error) {
	document := &cluster.Document{Status: 200, ContentType: f.contentType, Location: f.location}
	if f.status != 0 {
		document.Status = f.status
	}
	if f.document != "" {
		body, err := cli.ReadFile(f.document, maxServedDocument)
		if err != nil {
			return nil, err
		}
		document.Body = string(body)
	}
	return document, nil
}

func parseAddresses(texts []string) ([]netip.Addr, error) {
	addresses := []netip.Addr{}
	for _, text := range texts {
		if text == "none" {
			continue
		}
		address, err := netip.ParseAddr(text)
		if err != nil {
			return nil, fmt.Errorf("--address %q is not an IP address", text)
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}
