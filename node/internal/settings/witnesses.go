package settings

import (
	"errors"
	"fmt"
	"net/url"
	"time"

	"mirnode/internal/base/textfile"
	"mirnode/translog"
)

// Witnesses has the settings of the independent witnesses that cosign the local log.
type Witnesses struct {
	Policy string // a file in the format of c2sp.org/tlog-policy; "" for no witnesses
	Every  time.Duration
}

func (c *Config) witnessSettings() []Setting {
	return []Setting{
		path("witnesses.policy", "FILE", "a C2SP witness policy, whose witnesses are asked to cosign the node's log; "+
			"without it, only peers cosign", &c.Witnesses.Policy),
		duration("witnesses.every", "the shortest time between two rounds of requests to the witnesses",
			&c.Witnesses.Every),
	}
}

// WitnessPolicy reads the policy. It returns nil if the settings name none.
func (c Effective) WitnessPolicy() (*translog.Policy, error) {
	if c.Witnesses.Policy == "" {
		return nil, nil
	}
	if c.Domain == "" {
		return nil, errors.New("witnesses.policy: a node without a domain has no log for witnesses to cosign: " +
			"set domain")
	}
	data, err := textfile.Read(c.Witnesses.Policy, translog.MaxPolicyBytes)
	if err != nil {
		return nil, fmt.Errorf("witnesses.policy: %w", err)
	}
	policy, err := translog.ParsePolicy(data)
	if err == nil {
		err = checkWitnessURLs(policy)
	}
	if err != nil {
		return nil, fmt.Errorf("witnesses.policy: %s: %w", c.Witnesses.Policy, err)
	}
	return policy, nil
}

// maxWitnessURL bounds a witness's URL, in bytes.
const maxWitnessURL = 256

func checkWitnessURLs(policy *translog.Policy) error {
	if len(policy.Witnesses) == 0 {
		return errors.New("the policy has no witnesses")
	}
	for _, w := range policy.Witnesses {
		if w.URL == "" {
			continue
		}
		u, err := url.Parse(w.URL)
		if err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" ||
			len(w.URL) > maxWitnessURL {
			return fmt.Errorf("the URL of the witness %q must look like https://witness.example or "+
				"https://witness.example/prefix", w.Label)
		}
	}
	return nil
}
