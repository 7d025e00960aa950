package assertion

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/discovery"
	"mirnode/internal/base/address"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/format/lookupfilter"
	"mirnode/internal/reading/nearby"
	"mirnode/protocol"
)

const (
	flagProve  = "prove"
	flagLog    = "log"
	flagMaxAge = "max-age"
)

const proveHelp = "\n\n" +
	"With --prove, the node must prove that it leaves out no assertion and no revocation, and the proof\n" +
	"is checked here. Add --domain to prove what one domain says: its DNS then decides which issuers count,\n" +
	"and not the node. What is shown is worked out here, from the proved records and from what the\n" +
	"issuers' domains publish. Exit codes 0 and 1 then mean that it is proved, and 3 that it is not."

// addProveFlags gives `mir lookup` the flags that lookUpProved reads.
func addProveFlags(cmd *cobra.Command) {
	cmd.Long += proveHelp
	cmd.Example += "\n  mir lookup photo.jpg --prove --domain news.example.com"
	cmd.Flags().Bool(flagProve, false, "require and check a proof that the answer leaves nothing out")
	cmd.Flags().StringArray(flagLog, nil, "with --prove: the domain of a node whose log must be proved; may be "+
		"repeated (default: the logs that the node lists)")
	cmd.Flags().Duration(flagMaxAge, proof.DefaultMaxAge, "with --prove: how old the proof may be")
	cmd.Flags().String(flagNetwork, "", "with --prove: the network whose logs count (default: production, or that "+
		"of a node on this machine)")
	cli.AddDiscoveryFlags(cmd)
}

// wantsProof reports whether --prove is given. A flag that only has a meaning with it is misuse
// without it, since the user would take an unchecked answer for a proved one.
func wantsProof(cmd *cobra.Command) (bool, error) {
	if cli.Flag(cmd, flagProve) == "true" {
		return true, nil
	}
	for _, flag := range []string{flagLog, flagMaxAge, flagNetwork} {
		if cmd.Flags().Changed(flag) {
			return false, cli.WithHint("--"+flag+" only applies to a proof", "Add --"+flagProve+".")
		}
	}
	return false, nil
}

// lookUpProved looks up each file with a proof, and prints the answer with the verdict on it.
func lookUpProved(cmd *cobra.Command, node *cli.Client, questions []*artifact, filter client.Filter) error {
	if cli.HasOwnMirror(cmd) || (!node.Several() && node.IsLocalMirror()) {
		return cli.Misuse(cli.WithHint("--"+flagProve+" asks DNS about the domains in the answer, so it is not private",
			"Leave it out, because your mirror has verified every log itself. Or ask a public node for a proof."))
	}
	live, err := cli.NewDiscoverer(cmd)
	if err != nil {
		return err
	}
	defer live.Close() //nolint:errcheck // nothing was written
	options, err := lookupOptions(cmd, node, live, filter)
	if err != nil {
		return err
	}
	signed := newSignedChecker(cmd, node)
	defer signed.close()
	var nothing, unproved bool
	for i, q := range questions {
		answer, result, err := askBestProved(cmd, node, q, options)
		if err != nil {
			return err
		}
		answer.signed = signed.check(&q.signed)
		nothing, unproved = nothing || len(result.Assertions) == 0, unproved || result.Verdict != proof.Complete
		if cli.WantsJSON(cmd) {
			err = printProvedJSON(cmd, q, answer, result)
		} else {
			file := func() error { return printProved(cmd, q, answer, result) }
			err = newPrinter(cmd).inOrder(answer.signed, q, file, answer.mayLead(q), i+1 < len(questions))
		}
		if err != nil {
			return err
		}
	}
	issuer.NoteNode(cmd, node)
	switch {
	case unproved:
		return cli.Unreachable(nil)
	case nothing:
		return cli.Rejected(nil)
	}
	return nil
}

// lookupOptions reads the flags, and asks the domain of the filter for its issuers' tokens.
func lookupOptions(
	cmd *cobra.Command, node *cli.Client, live *discovery.Discoverer, filter client.Filter,
) (o proof.LookupOptions, err error) {
	o.Filter, o.Keys = filter, publishedKeys(cmd.Context(), live)
	o.Domains = publishedBy(cmd.Context(), live)
	if o.MaxAge, err = cmd.Flags().GetDuration(flagMaxAge); err != nil || o.MaxAge <= 0 {
		return o, fmt.Errorf("--%s must be a positive duration, such as 10m", flagMaxAge)
	}
	logs, _ := cmd.Flags().GetStringArray(flagLog) // addProveFlags has added it
	for _, log := range logs {
		name, _, _ := strings.Cut(log, "/") // the name of a log begins with the domain
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return o, fmt.Errorf("--%s %q is not the domain of a node, such as mir.example.com", flagLog, log)
		}
		o.Nodes = append(o.Nodes, domain)
	}
	if filter.Issuer != "" && (filter.Domain != "" || !protocol.IsIssuerID(filter.Issuer)) {
		return o, errors.New(
			"with --prove, give either --domain or --issuer; an issuer ID is issuer_ followed by 32 hex digits")
	}
	if o.Network, err = provedNetwork(cmd, node); err != nil || filter.Domain == "" {
		return o, err
	}
	if o.Filter.Domain, err = protocol.ParseDomain(filter.Domain); err != nil {
		return o, cli.WithHint(fmt.Sprintf("--domain %q is not a domain, such as news.example.com", filter.Domain),
			cli.FaultOf(err).Hint)
	}
	for _, domain := range lookalike.Meant(o.Filter.Domain) {
		tokens, err := live.TXT(cmd.Context(), protocol.VerifyLabel+domain)
		if silent, ok := errors.AsType[*protocol.UnreachableError](err); ok {
			err = silent.Err // its own text is about keys
		}
		if err != nil {
			return o, cli.Unreachable(fmt.Errorf("could not ask %s which issuers are its own: %w", domain, err))
		}
		o.Tokens = append(o.Tokens, tokens.Values...)
	}
	return o, nil
}

func publishedKeys(ctx context.Context, live *discovery.Discoverer) proof.Keys {
	return func(domain string) ([]ed25519.PublicKey, error) {
		report, err := live.Keys(ctx, domain)
		if err != nil {
			return nil, err
		}
		var keys []ed25519.PublicKey
		for _, key := range report.Keys {
			keys = append(keys, key.Public)
		}
		return keys, nil
	}
}

// publishedBy looks up the tokens and the keys of issuers' domains.
func publishedBy(ctx context.Context, live *discovery.Discoverer) proof.Domains {
	return func(domain string) (proof.Published, error) {
		tokens, err := live.TXT(ctx, protocol.VerifyLabel+domain)
		if err != nil {
			return proof.Published{}, err
		}
		report, err := live.Keys(ctx, domain)
		if err == nil && len(report.Keys) == 0 {
			err = report.Silence()
		}
		if err != nil {
			return proof.Published{}, err
		}
		return proof.Published{Tokens: tokens.Values, Keys: report.Keys}, nil
	}
}

// provedNetwork returns the network whose logs count. A remote node does not get to choose it,
// because it could then prove "nothing on record" from the empty logs of a test network.
func provedNetwork(cmd *cobra.Command, node *cli.Client) (protocol.Network, error) {
	if text := cli.Flag(cmd, flagNetwork); text != "" {
		network, err := protocol.ParseNetwork(text)
		if err != nil {
			return "", fmt.Errorf("--%s: %w", flagNetwork, err)
		}
		return network, nil
	}
	if !address.NamesLoopback(node.Base.Host) {
		return protocol.Production, nil
	}
	about, _, err := cli.Get[client.Node](node, "/node")
	if err != nil {
		return "", noVerdict(err)
	}
	network, _ := protocol.ParseNetwork(about.Network) // "" if it names none that is known
	return cmp.Or(network, protocol.Production), nil
}

// askBestProved is askProved at one node after another, until an answer is proved. If none is, it
// returns the first.
func askBestProved(
	cmd *cobra.Command, node *cli.Client, q *artifact, o proof.LookupOptions,
) (*lookup, *proof.Completeness, error) {
	if !node.Several() {
		return askProved(node, q, o, nil)
	}
	type checked struct {
		answer *lookup
		result *proof.Completeness
	}
	best, err := cli.AskAny(node, func(one *cli.Client) (nearby.Reply[checked], error) {
		answer, result, err := askProved(one, q, o, nil)
		unproved := err == nil && anotherNodeMayProve(result)
		if unproved {
			cli.Note(cmd, "The answer of the node at %s is %s.", one.Base, result.Verdict)
		}
		return nearby.Reply[checked]{Value: checked{answer, result}, Lacks: unproved}, err
	})
	return best.answer, best.result, err
}

// anotherNodeMayProve reports whether asking again can improve a result. It cannot if all that is unproved
// are statements of a domain's earlier issuers: a node would get a better verdict only by hiding them.
func anotherNodeMayProve(r *proof.Completeness) bool {
	onlyUnnamed := len(r.Unnamed) > 0 && len(r.Findings) == 1
	return r.Verdict != proof.Complete && !onlyUnnamed
}

// askProved returns the answer about a file, and the verdict on it. It first asks for all logs, since
// a revocation can be in any of them. If strangers' logs may have crowded the proof, it asks again
// for just the logs that count.
func askProved(
	node *cli.Client, q *artifact, o proof.LookupOptions, logs []string,
) (*lookup, *proof.Completeness, error) {
	query := lookupfilter.Filter(o.Filter).AddTo(url.Values{"prove": {"true"}, "hash": {q.hash}})
	if logs != nil {
		query.Set("logs", strings.Join(logs, ","))
	}
	answer, raw, err := cli.GetSigned[lookup](node, "/assertions?"+query.Encode())
	if err != nil {
		return nil, nil, noVerdict(err)
	}
	index, err := indexIn(raw)
	if err != nil {
		return nil, nil, err
	}
	answer.filter = o.Filter
	result := proof.VerifyLookup(&client.ProvedLookup{Lookup: answer.Lookup, Index: index}, q.hash, o)
	// The network comes first: asking again for logs that the node cannot have would return an empty
	// proof, which looks as if the node were hiding the issuer.
	if network := otherNetwork(index, o.Network); network != "" {
		result.Findings = append(result.Findings, proof.Finding{Verdict: proof.Unproved, Text: fmt.Sprintf(
			"The node's logs belong to the %[1]s network. If you meant to ask that network, add --%[2]s %[1]s.",
			network, flagNetwork)})
	} else if logs == nil && crowded(index, result) {
		for _, log := range result.Logs {
			logs = append(logs, log.Origin)
		}
		return askProved(node, q, o, logs)
	}
	return answer, result, checkIDs(answer.Assertions...)
}

// indexIn returns the proof in an answer, or nil if it has none.
func indexIn(answer []byte) (*client.IndexProof, error) {
	var proved struct {
		Index *client.IndexProof `json:"index"`
	}
	if json.Unmarshal(answer, &proved) != nil {
		return nil, cli.WrongAnswer("its proof is malformed")
	}
	return proved.Index, nil
}

// otherNetwork returns the network of the logs in a proof, or "" if any of them is in the wanted one.
func otherNetwork(index *client.IndexProof, wanted protocol.Network) (other protocol.Network) {
	if index == nil {
		return ""
	}
	for _, log := range index.Logs {
		origin, err := protocol.ParseOrigin(log.Origin)
		if err != nil || origin.Network == wanted {
			return ""
		}
		other = origin.Network
	}
	return other
}

// crowded reports whether a proof may fail only because other logs have taken the room in the answer.
func crowded(index *client.IndexProof, r *proof.Completeness) bool {
	if !anotherNodeMayProve(r) || len(r.Logs) == 0 || len(r.Logs) > client.MaxProvedLogs {
		return false
	}
	against := func(f proof.Finding) bool { return f.Verdict != proof.Unproved && !f.Admitted }
	return len(index.Logs) > len(r.Logs) && !slices.ContainsFunc(r.Findings, against)
}

// noVerdict gives a node's refusal the exit code 3. With the usual code 1, a node could make a
// script believe in "nothing on record" by refusing the request.
func noVerdict(err error) error {
	if exit, ok := errors.AsType[*cli.Exit](err); ok {
		err = exit.Err
	}
	return cli.Unreachable(err)
}
