package node

import (
	"testing"

	"mirnode/client"
)

func TestWhereABackupGetsItsKeys(t *testing.T) {
	own, foreign := []string{"age1own"}, []string{"age1own", "age1other"}
	healthy := &runningNode{machine: client.Machine{BackupRecipients: own}}
	lostKey := &runningNode{machine: client.Machine{BackupRecipients: own, KeyFileError: "it is missing"}}
	lostData := &runningNode{machine: client.Machine{BackupRecipients: own, MissingData: "log.db"}}
	farAway := &runningNode{machine: lostData.machine, overTCP: true}
	for _, c := range []struct {
		name        string
		running     *runningNode
		recipients  []string
		ownSettings bool
		want        keySource
	}{
		{"stopped, and not encrypted", nil, nil, true, keysLeftOut},
		{"healthy, and not encrypted", healthy, nil, true, keysLeftOut},
		{"a lost key, and not encrypted", lostKey, nil, true, keysLeftOut},
		{"lost data, and not encrypted", lostData, nil, true, masterKeyAtRisk},
		{"lost data over TCP, and not encrypted", farAway, nil, false, nodeKeyAtRisk},
		{"stopped", nil, own, true, keysFromFiles},
		{"healthy", healthy, own, true, filesThenNode},
		{"healthy, without its settings", healthy, own, false, nodeThenFiles},
		{"healthy, for another recipient", healthy, foreign, false, keysFromFiles},
		{"a lost key", lostKey, own, true, rescueFromNode},
		{"lost data", lostData, own, true, rescueFromNode},
		{"lost data over TCP", farAway, own, false, rescueFromNode},
		{"lost data, for another recipient", lostData, foreign, true, rescueFromFiles},
	} {
		if got := chooseKeySource(c.running, c.recipients, c.ownSettings); got != c.want {
			t.Errorf("%s: the source is %q, want %q", c.name, got, c.want)
		}
	}
}
