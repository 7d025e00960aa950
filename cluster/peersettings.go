package cluster

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"mirnode/internal/base/atomicfile"
	"mirnode/protocol"
)

// settingsVariable gives a node's process the path of its peer.json. It does not begin with MIR_,
// because those variables are the settings of this program.
const settingsVariable = "CONFORMANCE_SETTINGS"

// peerSettings is all that another implementation needs to run as a node of the cluster. Its members
// are a promise: docs/guides/test-an-implementation.md describes them.
type peerSettings struct {
	Domain          string           `json:"domain"`
	Network         protocol.Network `json:"network"`
	KeyFile         string           `json:"keyFile"`
	DataDir         string           `json:"dataDir"`
	Listen          string           `json:"listen"`
	PublicURL       string           `json:"publicUrl"`
	Peers           []string         `json:"peers"`
	PollMs          int64            `json:"pollMs"`
	Resolver        string           `json:"resolver"`
	CAFile          string           `json:"caFile"`
	WellKnownPort   int              `json:"wellKnownPort"`
	OutgoingAddress string           `json:"outgoingAddress,omitempty"`
	ReadyFile       string           `json:"readyFile"`
}

// writePeerSettings writes a node's peer.json, and returns the environment variable that leads to it.
func (m *member) writePeerSettings(n Node, s State, morePeers []string) (variable string, err error) {
	data, err := json.MarshalIndent(peerSettings{
		Domain: n.Domain, Network: protocol.Development, KeyFile: n.KeyFile, DataDir: n.DataDir,
		Listen: m.listen.String(), PublicURL: n.PublicURL,
		Peers:  append([]string{}, slices.Concat(s.neighboursOf(n), morePeers)...),
		PollMs: pollEvery(len(s.Nodes)).Milliseconds(), Resolver: s.DNS, CAFile: s.CAFile,
		WellKnownPort: s.WellKnownPort, OutgoingAddress: n.Source, ReadyFile: n.readyFile(),
	}, "", "  ")
	if err != nil {
		return "", err
	}
	path := filepath.Join(filepath.Dir(n.ConfigFile), "peer.json")
	return settingsVariable + "=" + path, atomicfile.WriteFile(path, append(data, '\n'), 0o600)
}

// programOf returns the program that the i-th node runs, counted from 0.
func (o *Options) programOf(i int) (string, error) {
	if o.ProgramNodes == 0 || i < o.ProgramNodes {
		return o.Program, nil
	}
	return os.Executable()
}
