// Package bulletin passes what only the leader knows about the federation to the node's other
// processes, through the database. They can then answer readers without the leader.
//
// The leader has a [Writer], and each follower has a [Board]. A bulletin has five sections:
//
//	trust        whose observations count, and the leader's settings
//	coverage     the coverage, as answers show it
//	health       the status of each peer, and the coverage of each log
//	descriptors  the descriptors of the node and its peers
//	logs         the signed list of logs
//
// The first two shape answers about records, so the leader writes them before it shows them. The
// others are written once a second, or less often if they are large.
//
// A section is JSON. It is stored in pieces that fit the store's state, under the keys "trust/0",
// "trust/1" and so on, which change in one transaction.
package bulletin

import (
	"strconv"

	"mirnode/client"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/quorum"
)

// space is the space of the store's state that has the bulletin.
const space = "bulletin"

// The names of the sections are a stored format.
const (
	trustSection       = "trust"
	coverageSection    = "coverage"
	healthSection      = "health"
	descriptorsSection = "descriptors"
	logsSection        = "logs"
)

func keyOf(section string, piece int) string { return section + "/" + strconv.Itoa(piece) }

// Trust says whose statements count at the leader.
type Trust struct {
	Electorate quorum.Description `json:"electorate"`
	// Settings are those in which a follower must equal the leader in order to give the same answers.
	Settings Settings `json:"settings"`
}

// Settings decide what answers show, and may differ between the processes for a while.
type Settings struct {
	Quorum    int    `json:"quorum"`
	Blocklist string `json:"blocklist"` // a digest of the file's content
}

type health struct {
	Peers []peers.Status      `json:"peers"`
	Logs  []client.CoveredLog `json:"logs"`
}
