package clustertest

import "slices"

// WithMemberlist can be among a node's flags, to let it use memberlist as those of `mir cluster` do.
// It is not a flag of `mir node`, and [NodeFlags] removes it.
const WithMemberlist = "--with-memberlist"

// NodeFlags returns the flags to run a cluster's node with. They turn memberlist off, as it is after
// `mir setup`, because a second channel would hide a hint that was lost on the first.
func NodeFlags(flags ...string) []string {
	if i := slices.Index(flags, WithMemberlist); i >= 0 {
		return slices.Concat(flags[:i], flags[i+1:])
	}
	return slices.Concat([]string{"--gossip-listen=", "--gossip-advertise=", "--gossip-keys="}, flags)
}

// SetFlags replaces the flags of the i-th node from its next start on. As in [Start], the node runs
// without memberlist unless they include [WithMemberlist].
func (c *Cluster) SetFlags(i int, flags ...string) error {
	return c.Cluster.SetFlags(i, NodeFlags(flags...)...)
}
