package keysource

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/translog"
)

// FlagPolicy names a file with a witness policy.
const FlagPolicy = "policy"

// AddPolicyFlag gives a command the flag that NewLogKeys reads into LogKeys.Policy.
func AddPolicyFlag(cmd *cobra.Command) {
	cmd.Flags().String(FlagPolicy, "", "file with a C2SP witness policy: a quorum of its witnesses must have "+
		"cosigned the log.\nIf it lists logs, only those count, and their keys are not looked up")
}

// readPolicy returns nil if the command was given no policy.
func readPolicy(cmd *cobra.Command) (*translog.Policy, error) {
	if !cmd.Flags().Changed(FlagPolicy) {
		return nil, nil
	}
	name := cli.Flag(cmd, FlagPolicy)
	data, err := textfile.Read(name, translog.MaxPolicyBytes)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", FlagPolicy, err)
	}
	policy, err := translog.ParsePolicy(data)
	if err != nil {
		return nil, fmt.Errorf("--%s %s: %w", FlagPolicy, name, err)
	}
	return policy, nil
}

// listed returns the keys that the policy lists for the logs of the origin's domain.
func (k *LogKeys) listed(origin string) (keys []LogKey) {
	if k.Policy == nil {
		return nil
	}
	domain, _, _ := strings.Cut(origin, "/")
	for _, log := range k.Policy.Logs {
		if strings.HasPrefix(log.Origin, domain+"/") {
			keys = append(keys, logKey(log.Origin, log.Key)...)
		}
	}
	return keys
}

// CheckPolicy returns a *cli.Rejection if the command was given a policy that the checkpoint does
// not satisfy. The hint is for a checkpoint that lacks cosignatures.
func (k *LogKeys) CheckPolicy(c translog.Checkpoint, hint string) error {
	if k.Policy == nil {
		return nil
	}
	_, err := k.Policy.Check(c)
	switch {
	case err == nil:
		return nil
	case !errors.Is(err, translog.ErrPolicy):
		return &cli.Rejection{Fault: "cosignature", Message: err.Error()}
	case k.Policy.HasQuorum(c):
		hint = "If you trust this log, add its key to the policy."
	}
	return &cli.Rejection{Fault: "policy", Message: err.Error(), Hint: hint}
}
