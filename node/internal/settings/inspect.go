package settings

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"mirnode/internal/serving/services/backup"
)

// SetApart changes the settings of a copy for inspection, so that it shares no file or further port
// with an original that has the same settings. It refuses a data folder that does not come from a
// restore, and does nothing for any other node.
func (c Effective) SetApart() error {
	if !c.Inspect {
		return nil
	}
	if c.Domain == "" {
		return errors.New("--inspect needs the settings of a node with a domain: name their file with --config")
	}
	if c.Store.URL == "" {
		if _, err := os.Stat(filepath.Join(c.DataDir, backup.RestoredFile)); err != nil {
			return fmt.Errorf("--inspect found no restored backup in %s: set --data-dir to the folder that "+
				"`mir restore` has filled, or --store-url to a restored database (%w)", c.DataDir, err)
		}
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
