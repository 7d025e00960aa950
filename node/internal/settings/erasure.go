package settings

import (
	"fmt"
	"time"

	"mirnode/internal/serving/moderation/erasure"
)

// Erasure has the settings of the erasures that domains ask for.
type Erasure struct {
	Delay time.Duration // 0: none
}

func (c *Config) erasureSettings() []Setting {
	return []Setting{
		duration("erasure.delay", "how long a domain's erasure request waits, so that its owner can stop a thief "+
			"by revoking the key; at most 720h", &c.Erasure.Delay),
	}
}

func (e *Erasure) check() error {
	if e.Delay < 0 || e.Delay > erasure.MaxDelay {
		return fmt.Errorf("erasure.delay: write a time from 0s to %s, as in 72h", shortDuration(erasure.MaxDelay))
	}
	return nil
}
