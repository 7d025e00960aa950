package cli

import "errors"

func clusterOperator(string) (string, error) {
	return "", errors.New("a cluster cannot run on Windows")
}
