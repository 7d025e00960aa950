package past

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"mirnode/protocol"
	"mirnode/store"
)

// The peers' lists live in memory. The logs that they have shown to be missing are saved, because a
// restart must not make the node's answers look complete.

// missingSpace and missingKey name the missing logs in the store's state.
const missingSpace, missingKey = "missing-logs", "all"

// recall takes over the findings of the last run.
func (k *Keeper) recall() {
	state, err := k.o.Store.State(missingSpace)
	k.saved = state[missingKey]
	if k.saved == nil {
		k.saved = encodeMissing(nil)
	}
	if err == nil {
		err = json.Unmarshal(k.saved, &k.recalled)
	}
	if err != nil {
		k.o.Logger.Warn("the stored list of missing logs is ignored", "error", err)
	}
	k.dropRecalled()
	k.missing = slices.Clone(k.recalled)
}

// dropRecalled keeps a finding of the last run only while one of its peers has not been heard again.
func (k *Keeper) dropRecalled() {
	named := k.o.Registry.Named()
	// An address that has not answered yet may be that of any peer.
	unidentified := slices.ContainsFunc(named, func(name string) bool { return strings.HasPrefix(name, "https://") })
	unheard := func(peer string) bool {
		_, read := k.lists[peer]
		return !read && (unidentified || slices.Contains(named, peer))
	}
	k.recalled = slices.DeleteFunc(k.recalled, func(m MissingLog) bool {
		origin, err := protocol.ParseOrigin(m.Origin)
		return err != nil || k.o.Registry.Blocked(origin.Domain) || !slices.ContainsFunc(m.Peers, unheard)
	})
}

// save stores the missing logs if they have changed. After a failure, the next survey tries again.
func (k *Keeper) save(ctx context.Context) {
	encoded := encodeMissing(k.Missing())
	if bytes.Equal(encoded, k.saved) {
		return
	}
	if err := k.o.Store.PutState(ctx, missingSpace, missingKey, encoded); err != nil {
		k.o.Logger.Debug("the list of missing logs cannot be stored", "error", err)
		return
	}
	k.saved = encoded
}

// encodeMissing encodes as many logs as fit into one value of the store, and prefers the wanted ones.
func encodeMissing(logs []MissingLog) []byte {
	for {
		encoded, _ := json.Marshal(logs) // it has only strings and numbers
		if len(encoded) <= store.MaxStateBytes {
			return encoded
		}
		wanted := slices.DeleteFunc(slices.Clone(logs), func(m MissingLog) bool { return !m.Wanted })
		if len(wanted) > 0 && len(wanted) < len(logs) {
			logs = wanted
		} else {
			logs = logs[:len(logs)/2]
		}
	}
}
