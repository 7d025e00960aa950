package node

import (
	"bytes"
	"encoding/json"
)

// backupMembers are the members of a status's machine that describe the backups and the earlier data of one
// process.
var backupMembers = []string{
	"lastBackup", "backupEverySeconds", "backupRecipients", "backupError", "scrub",
	"oldFiles", "oldFilesUntil", "replacedData",
}

// takeBackupsOf puts a follower's own backups into its leader's status, because each process has its own folder and
// recipients. It keeps the members that this release does not know, and does nothing unless both have answered.
func (a *recording) takeBackupsOf(follower *recording) {
	var status, machine map[string]json.RawMessage
	var own struct {
		Machine map[string]json.RawMessage `json:"machine"`
	}
	if json.Unmarshal(a.body.Bytes(), &status) != nil || json.Unmarshal(status["machine"], &machine) != nil ||
		json.Unmarshal(follower.body.Bytes(), &own) != nil || own.Machine == nil {
		return
	}
	for _, name := range backupMembers {
		delete(machine, name)
		if value, there := own.Machine[name]; there {
			machine[name] = value
		}
	}
	status["machine"], _ = json.Marshal(machine) // neither call can fail for these values
	changed, _ := json.Marshal(status)
	a.body = *bytes.NewBuffer(append(changed, '\n'))
}
