// Package owner decides whether stored data belongs to a node. Data belongs to one domain and one network, in
// any epoch, and every way of opening it asks [Node.Check].
//
// A node creates its own log before it mirrors any other, so the first log names the node that created the data.
// Releases up to 0.6 also opened data with another domain or network, and added a second log of their own. Such
// mixed data belongs to both nodes, and [Node.Foreign] lists what is out of place in it. Data that knows
// the node only as a peer is never the node's.
package owner

import (
	"crypto/ed25519"
	"fmt"
	"slices"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Nobody stands in for the domain of a mirror, wherever a part needs a name for its own node. It has no
// log and no key. The name is reserved (RFC 6761), so no record can be signed for it.
const Nobody = "mirror.invalid"

// Node is whoever opens the data.
type Node struct {
	Domain  string            // "" for a node without a log
	Network protocol.Network  // "" if it is not known, and any data is accepted
	Key     ed25519.PublicKey // nil if there is none
}

// Error means that data belongs to another node.
type Error struct {
	Node  Node
	Owner protocol.Origin // the first log in the data
}

// Error says how to go on.
func (e *Error) Error() string {
	lacks := fmt.Sprintf("no log of %s in the %s network", e.Node.Domain, e.Node.Network)
	if e.Node.Domain == "" {
		lacks = fmt.Sprintf("no log in the %s network", e.Node.Network)
	}
	return fmt.Sprintf("the data has %s, so it belongs to another node. To use this data, set domain to %s and "+
		"network to %s. To start a new node, which has none of these records and accounts, give it an empty data_dir "+
		"or database, and publish its key: /manual/guides/runbooks#a-mistyped-name",
		lacks, e.Owner.Domain, e.Owner.Network)
}

// Check returns an *[Error] unless the data is the node's, or has no logs yet. The logs must be in the order in
// which they were created.
func (n Node) Check(logs []store.LogStatus) error {
	if len(logs) == 0 || n.Network == "" {
		return nil
	}
	first := originOf(logs[0])
	// A peer's mirror of the node's log bears the node's signature too.
	mirrorsNode := func(log store.LogStatus) bool { return log.OfPeer && originOf(log).Domain == n.Domain }
	isOfPeer := first.Domain != n.Domain && slices.ContainsFunc(logs, mirrorsNode)
	if n.matches(first) || (!isOfPeer && slices.ContainsFunc(logs, n.wrote)) {
		return nil
	}
	return &Error{Node: n, Owner: first}
}

// Foreign returns the names of the logs that show that the data is mixed: those of other networks, and that of
// the other domain that created it. It leaves out empty logs, and takes the logs as Check does.
func (n Node) Foreign(logs []store.LogStatus) (names []string) {
	for _, log := range logs {
		origin, first := originOf(log), originOf(logs[0])
		isOfCreator := origin.Domain == first.Domain && origin.Network == first.Network
		if log.Size > 0 && (origin.Network != n.Network || (isOfCreator && !n.matches(origin))) {
			names = append(names, log.Origin)
		}
	}
	return names
}

// matches reports whether a log has the node's names.
func (n Node) matches(origin protocol.Origin) bool {
	return origin.Network == n.Network && (n.Domain == "" || origin.Domain == n.Domain)
}

// wrote reports whether a log has the node's names, and its signature unless the log is empty.
func (n Node) wrote(log store.LogStatus) bool {
	if !n.matches(originOf(log)) {
		return false
	}
	if n.Domain == "" || log.Size == 0 {
		return true
	}
	if n.Key == nil {
		return false
	}
	verifier, err := translog.NewVerifier(log.Origin, n.Key)
	if err == nil {
		_, err = translog.ParseCheckpoint(log.Checkpoint.Note, verifier)
	}
	return err == nil
}

func originOf(log store.LogStatus) protocol.Origin {
	origin, _ := protocol.ParseOrigin(log.Origin) // the store has parsed it before
	return origin
}

// Repair says how to get rid of mixed data.
const Repair = "Move the node to an empty data_dir or database, with the same key and a higher origin.epoch. " +
	"The steps are at /manual/guides/upgrading-from-0x#mixed-data"
