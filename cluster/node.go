package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"text/template"
	"time"
)

func nodeName(i int) string { return fmt.Sprintf("node%d", i+1) }

func nodeDomain(i int) string { return nodeName(i) + ".test" }

// newNode returns the paths of the i-th node.
func newNode(dir string, i int) Node {
	name := nodeName(i)
	home := filepath.Join(dir, name)
	return Node{Name: name, Domain: nodeDomain(i), Status: Idle, DataDir: filepath.Join(home, "data"),
		KeyFile:    filepath.Join(home, "node-key.pem"),
		ConfigFile: filepath.Join(home, "node.yaml"), LogFile: filepath.Join(home, "node.log")}
}

// readyFile is where the node writes its addresses once it answers.
func (n Node) readyFile() string { return filepath.Join(filepath.Dir(n.ConfigFile), "ready.json") }

// configuration is the node's configuration file. Keys are cached for a moment only, and an unknown
// key is looked up at once, so that scripts see what they publish. Nothing is limited per client,
// since all clients come from one machine. Links to look-ups lead to the node's own listener, which
// a browser can reach.
const configuration = `# Made by mir cluster, and written anew each time the node starts.
domain: {{.Node.Domain}}
network: development
data_dir: {{quote .Node.DataDir}}
node_key: {{quote .Node.KeyFile}}
listen: {{.Listen}}
public_url: {{.Node.PublicURL}}
lookup_url: http://{{.Listen}}
operator_listen: {{.Operator}}
ready_file: {{quote .ReadyFile}}
shutdown_timeout: 5s
{{if .Node.AccountsURL}}
accounts:
  url: {{.Node.AccountsURL}}
  signup: open
  mail_dir: {{quote .MailDir}}
{{end}}{{if .Peers}}
peers:
  domains: [{{range $i, $peer := .Peers}}{{if $i}}, {{end}}{{$peer}}{{end}}]
  poll_every: {{.PollEvery}}
{{- if .Node.Source}}
  outgoing_address: {{.Node.Source}}
{{- end}}

gossip:
  listen: {{.GossipListen}}
  advertise: {{.Node.Gossip}}
  keys: {{quote .GossipKeys}}
{{end}}
discovery:
  resolvers: [{{quote .Resolver}}]
  allow_ranges: [{{quote .Loopback}}]
  extra_ca_file: {{quote .CAFile}}
  well_known_port: {{.WellKnownPort}}
  min_ttl: {{.KeyTTL}}
  max_ttl: {{.KeyTTL}}
  default_ttl: {{.KeyTTL}}
  negative_ttl: {{.KeyTTL}}
  failure_ttl: 100ms
  refetch_age: 10ms
  refetch_every: 10ms
  refetch_burst: 1000

limits:
  read_per_second: 0
  submit_per_second: 0
  verify_per_second: 0
  lookup_per_second: 0
  log_in_per_second: 0
  domain_per_second: 0
  peer_per_second: 0
  connections_per_client: 0
`

// pollEvery is how often a node of n polls each of its peers if no hints arrive. All nodes together
// make about n polls a second.
func pollEvery(n int) time.Duration { return max(time.Second, time.Duration(n)*200*time.Millisecond) }

// neighboursOf returns the domains of the cluster's other nodes.
func (s State) neighboursOf(n Node) []string {
	return slices.DeleteFunc(slices.Clone(s.Domains[:len(s.Nodes)]), func(domain string) bool { return domain == n.Domain })
}

// settings returns the content of the configuration file.
func (m *member) settings(n Node, s State) ([]byte, error) {
	values := map[string]any{
		"Node": n, "ReadyFile": n.readyFile(), "Listen": m.listen, "Operator": m.operator, "GossipListen": m.gossip,
		"GossipKeys": gossipKeyPath(s.Dir), "MailDir": MailDir(s.Dir),
		"Peers":     s.neighboursOf(n),
		"PollEvery": pollEvery(len(s.Nodes)), "Resolver": "udp://" + s.DNS, "Loopback": loopback.String(),
		"CAFile":        s.CAFile,
		"WellKnownPort": s.WellKnownPort, "KeyTTL": keyTTL,
	}
	var out bytes.Buffer
	parsed := template.Must(template.New("node.yaml").Funcs(template.FuncMap{"quote": quoted}).Parse(configuration))
	err := parsed.Execute(&out, values)
	return out.Bytes(), err
}

// quoted writes a string as JSON does, which YAML reads as the same string.
func quoted(s string) string {
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // strings always encode
	}
	return string(text)
}

// readyInfo is the content of the node's ready file. Another implementation may leave the file empty.
type readyInfo struct {
	URL      string `json:"url"`
	Operator string `json:"operator"`
	PID      int    `json:"pid"`
}

func (n Node) readReady() (note readyInfo, err error) {
	data, err := os.ReadFile(n.readyFile())
	if err != nil || len(data) == 0 {
		return note, err
	}
	if err := json.Unmarshal(data, &note); err != nil {
		return note, fmt.Errorf("%s: %w", n.readyFile(), err)
	}
	return note, nil
}

// awaitReady waits until the node answers, and returns its addresses. The ready file appears in one
// step.
func (n Node) awaitReady(ctx context.Context, p *process) (readyInfo, error) {
	tick := time.NewTicker(readyPoll)
	defer tick.Stop()
	for {
		ready, err := n.readReady()
		if !errors.Is(err, fs.ErrNotExist) {
			return ready, err
		}
		select {
		case <-tick.C:
		case <-p.exited:
			end, cause := p.logEnd(), p.ending()
			if strings.Contains(end, syscall.EADDRINUSE.Error()) {
				cause = errors.Join(cause, errPortTaken)
			}
			return ready, fmt.Errorf("%s exited before it was ready (%w); the end of its log:\n%s", p.name, cause, end)
		case <-ctx.Done():
			return ready, fmt.Errorf("%s is not ready (%w); the end of its log:\n%s", p.name, ctx.Err(), p.logEnd())
		}
	}
}
