package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirnode/api"
	"mirnode/internal/format/damage"
	"mirnode/internal/serving/services/backup"
	"mirnode/store/kv"
)

// openSalvaging calls open, which opens the access log or the feed. If that file is damaged, the node
// goes on with what can be read of it, or else with an empty one. The original is kept in both cases.
func (p *parts) openSalvaging(name string, open func() error) error {
	path := filepath.Join(p.config.DataDir, name)
	damaged := func(err error) bool {
		corrupt, ok := errors.AsType[*kv.CorruptError](err)
		return ok && corrupt.File == path && !p.sharing.onDatabase()
	}
	err := open()
	if !damaged(err) {
		return err
	}
	p.logger.Error("a file is damaged, so the node goes on with what can be read of it; check the disk", "error", err)
	if err := backup.Salvage(p.config.DataDir, name); err != nil {
		return fmt.Errorf("%s is damaged, and cannot be copied: %w", path, err)
	}
	if err = open(); !damaged(err) {
		return err
	}
	p.logger.Error("too little of the damaged file can be read, so the node starts an empty one", "error", err)
	if err := os.Remove(path); err != nil {
		return err
	}
	return open()
}

// setAside returns the names of the damaged originals that the operator has yet to remove.
func (p *parts) setAside() []string { return damage.KeptFiles(p.config.DataDir) }

// addSalvageCheck reports the originals of salvaged files until the operator has removed them.
func (p *parts) addSalvageCheck(o *api.Options) {
	doubt := func() string {
		kept := p.setAside()
		if kept == nil {
			return ""
		}
		return "the node has set aside " + strings.Join(kept, " and ") + ", and goes on with what could be read"
	}
	if doubt() != "" { // files are only salvaged before the node serves requests
		ready := func(context.Context) error { return nil }
		o.Checks = append(o.Checks, api.Check{Name: "files", Ready: ready, Doubt: doubt})
	}
}
