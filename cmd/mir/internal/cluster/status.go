package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/clusterpage"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/seam"
	"mirnode/internal/serving/peers"
)

// statusTimeout bounds the wait for a node in `mir cluster status`. A paused one never answers.
const statusTimeout = 2 * time.Second

func newStatusCommand() *cobra.Command {
	var at clusterAddress
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show a running cluster: its nodes, how far each is behind, its addresses, and what it publishes",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			state, err := at.running(cmd.Context())
			if err != nil {
				return err
			}
			published, err := cluster.ReadPublished(state.Dir)
			if err != nil {
				return cli.Rejected(err)
			}
			known := askPeers(cmd.Context(), state.Nodes)
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]any{
					"cluster": state, "published": published, "peers": known, "page": clusterpage.Address(state.Dir),
				})
			}
			return cli.PrintTable(cmd, "", statusRows(state, known, published))
		},
	}
	at.addTo(cmd)
	return cmd
}

// knownPeers is a node's answer about its peers, or why there is none.
type knownPeers struct {
	Peers   []peers.Status `json:"peers,omitempty"`
	Stopped string         `json:"stopped,omitempty"` // why the node accepts nothing
	Error   string         `json:"error,omitempty"`
}

// askPeers asks every running node, and returns the answers by domain.
func askPeers(ctx context.Context, nodes []cluster.Node) map[string]knownPeers {
	transport := &http.Transport{DialContext: seam.DialContext, DisableKeepAlives: true}
	sender := &http.Client{Timeout: statusTimeout, Transport: transport}
	answers := make([]knownPeers, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		switch {
		case n.Status == cluster.External:
			answers[i].Error = "it runs elsewhere"
			continue
		case n.PID == 0:
			answers[i].Error = "it is not running"
			continue
		}
		all.Go(func() {
			node, err := client.New(n.URL, client.Options{HTTP: sender, Patience: client.NoRetries})
			if err == nil {
				answers[i], err = getPeers(ctx, node)
			}
			if err != nil {
				answers[i] = knownPeers{Error: err.Error()}
			}
		})
	}
	all.Wait()
	known := make(map[string]knownPeers)
	for i, n := range nodes {
		known[n.Domain] = answers[i]
	}
	return known
}

// getPeers asks a node about its peers.
func getPeers(ctx context.Context, node *client.Client) (known knownPeers, err error) {
	answer, err := node.Do(ctx, client.Request{Path: "/peers"})
	if err != nil {
		return known, fmt.Errorf("no answer within %v", statusTimeout)
	}
	if answer.Status != http.StatusOK {
		return known, fmt.Errorf("it answers %s", cli.StatusText(answer.Status))
	}
	return known, json.Unmarshal(answer.Body, &known)
}

// of removes peers that the node remembers from an earlier, larger cluster in the same folder.
func (k knownPeers) of(nodes []cluster.Node) knownPeers {
	k.Peers = slices.DeleteFunc(slices.Clone(k.Peers), func(p peers.Status) bool {
		return p.Domain != "" && !slices.ContainsFunc(nodes, func(n cluster.Node) bool { return n.Domain == p.Domain })
	})
	return k
}

// faults returns, by domain, the nodes that node cannot reach. The node itself needs some seconds
// to notice.
func faults(state *cluster.State, node cluster.Node) map[string]string {
	found := make(map[string]string)
	for _, other := range state.Nodes {
		cut := slices.ContainsFunc(state.Links, func(l cluster.Link) bool {
			return l.Cut && slices.Contains(l.Between[:], node.Name) && slices.Contains(l.Between[:], other.Name)
		})
		switch {
		case other.Name == node.Name:
		case other.PID == 0:
			found[other.Domain] = "is not running"
		case other.Status == cluster.Paused:
			found[other.Domain] = "stands still"
		case cut:
			found[other.Domain] = "is cut off"
		}
	}
	return found
}

// inWords summarises a node's peers, and names those that are not in sync. Known faults take
// precedence over the node's answer.
func (k knownPeers) inWords(faults map[string]string) string {
	if k.Error != "" {
		return k.Error
	}
	if k.Stopped != "" {
		return "accepts no claims: " + k.Stopped
	}
	var behind []string
	for _, domain := range slices.Sorted(maps.Keys(faults)) {
		behind = append(behind, domain+" "+faults[domain])
	}
	inStep := 0
	for _, p := range k.Peers {
		switch {
		case faults[p.Domain] != "":
		case p.Frozen != "":
			behind = append(behind, fmt.Sprintf("%s frozen (%s)", p.Domain, p.Frozen))
		case p.Failures > 0 || !p.Admitted:
			behind = append(behind, fmt.Sprintf("%s %s", p.Domain, p.State))
		case p.LagEntries > 0:
			behind = append(behind, fmt.Sprintf("%s behind by %s, for %.1f s", p.Domain, cli.EntryCount(p.LagEntries),
				p.LagSeconds))
		case p.Missing > 0:
			behind = append(behind, fmt.Sprintf("%s with %s missing", p.Domain, amount.Count(p.Missing, "record")))
		default:
			inStep++
		}
	}
	words := "in sync with " + amount.Count(inStep, "peer")
	return strings.Join(append([]string{words}, behind...), "; ")
}

// statusRows describes a cluster's parts, and what it publishes.
func statusRows(state *cluster.State, known map[string]knownPeers, published *cluster.Published) [][]string {
	up := "up since " + cli.FormatTime(state.StartedAt)
	if state.DemoRunning {
		up += ", the demo is running"
	}
	rows := [][]string{
		{"cluster", fmt.Sprintf("process %d, in %s, %s", state.PID, state.Dir, up)},
		{"DNS", state.DNS},
		{"HTTPS", state.WellKnownAddress + ", certificates signed by " + state.CAFile},
	}
	if page := clusterpage.Address(state.Dir); page != "" {
		rows = append(rows, []string{"page", page})
	}
	for _, n := range state.Nodes {
		if n.Status == cluster.External {
			rows = append(rows, []string{n.Name, n.URL + ", runs elsewhere, key " + n.KeyFile})
			continue
		}
		how := string(n.Status)
		if n.PID != 0 {
			how += fmt.Sprintf(", process %d", n.PID)
		}
		rows = append(rows, []string{n.Name,
			fmt.Sprintf("%s, %s, operator %s, log %s", n.URL, how, n.Operator, n.LogFile)})
		if n.PID != 0 && len(state.Nodes) > 1 {
			rows = append(rows, []string{" ", known[n.Domain].of(state.Nodes).inWords(faults(state, n))})
		}
	}
	if len(state.Nodes) > 1 && state.Control != "" {
		rows = append(rows, []string{"links", linksInWords(state)})
	}
	for _, name := range slices.Sorted(maps.Keys(published.Domains)) {
		rows = append(rows, []string{name, domainInWords(published.Domains[name])})
	}
	return rows
}

// domainInWords summarises what a domain publishes.
func domainInWords(d *cluster.Domain) string {
	var words []string
	for _, key := range d.Keys {
		words = append(words, "key "+key.Public+" in "+cli.JoinChannels(key.Channels))
	}
	if len(words) == 0 {
		words = append(words, "no key")
	}
	if d.Rcode != "" {
		words = append(words, "DNS answers "+d.Rcode)
	}
	if d.Document != nil {
		words = append(words, fmt.Sprintf("mir.json answers %d", d.Document.Status))
	}
	if n := len(d.Records); n > 0 {
		words = append(words, amount.Count(n, "additional DNS record"))
	}
	return strings.Join(words, "; ")
}
