package api

import (
	"mirnode/assertions"
	"mirnode/internal/rules/directory"
	"mirnode/issuers"
)

// The interfaces Issuers and Assertions cannot gain methods, so they do not ask for these.
var (
	_ directory.Issuers    = (*issuers.Directory)(nil)
	_ directory.Assertions = (*assertions.Service)(nil)
)

// newDirectory connects what the pages of issuers, domains, subjects and logs read. With other
// implementations of Issuers or Assertions, those pages say that the node keeps no assertions.
func (a *API) newDirectory() *directory.Directory {
	o := &a.Options
	d := &directory.Directory{
		Records: o.Store, Logs: o.Store, Now: o.Now, KeyHistory: o.KeyHistory, Partial: o.Partial, Blocks: o.Blocks,
		Withheld: o.Withheld, Coverage: o.Coverage,
	}
	d.Issuers, _ = o.Issuers.(directory.Issuers)
	d.Assertions, _ = o.Assertions.(directory.Assertions)
	return d
}
