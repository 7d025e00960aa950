package settings

import (
	"errors"
	"path/filepath"
)

// SetApart changes the settings of a copy for inspection, so that it shares no file or further port
// with an original that has the same settings. It does nothing for any other node.
func (c Effective) SetApart() error {
	if !c.Inspect {
		return nil
	}
	if c.Domain == "" {
		return errors.New("--inspect needs the settings of a node with a domain: name their file with --config")
	}
	c.Origin.SignedFile = filepath.Join(c.DataDir, "inspection.signed")
	c.TLS = TLS{} // a backup has no certificate
	c.ReadyFile = ""
	c.Backup.Dir = ""
	c.Gossip.Listen = ""
	c.Metrics.Listen = ""
	c.Store.Listen = "127.0.0.1:0"
	return nil
}
