//go:build !windows

package cli

import "mirnode/cluster"

// clusterOperator returns the operator listener of the first node of the cluster in a folder.
func clusterOperator(dir string) (string, error) {
	state, err := cluster.ReadState(dir)
	if err != nil {
		return "", err
	}
	return state.Nodes[0].Operator, nil
}
