package cli

import "errors"

func clusterOperator(string) (string, error) { return "", errors.New("no cluster runs on Windows") }
