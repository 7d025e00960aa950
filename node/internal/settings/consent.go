package settings

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"mirnode/protocol"
)

// Each consent names one key or one size, so that it does not cover whatever happens next.

// AcceptedGaps returns the sizes in peers.accept_gaps, by origin. The error names a malformed item.
func (c Effective) AcceptedGaps() (map[string]uint64, error) {
	sizes := make(map[string]uint64)
	for _, gap := range c.Peers.AcceptGaps {
		name, number, _ := strings.Cut(gap, "=")
		origin, badName := protocol.ParseOrigin(name)
		size, badSize := strconv.ParseUint(number, 10, 64)
		if badName != nil || badSize != nil {
			return nil, fmt.Errorf("peers.accept_gaps: %q: write LOG=SIZE, as `mir status` shows it", gap)
		}
		sizes[origin.String()] = max(sizes[origin.String()], size)
	}
	return sizes, nil
}

// checkConsent checks peers.accept_keys and peers.accept_gaps.
func (c *Config) checkConsent() error {
	for _, key := range c.Peers.AcceptKeys {
		if hash, err := hex.DecodeString(key); err != nil || len(hash) != sha256.Size || key != strings.ToLower(key) {
			return fmt.Errorf("peers.accept_keys: %q is not a fingerprint: write 64 hex digits in lower case", key)
		}
	}
	_, err := c.effective().AcceptedGaps()
	return err
}
