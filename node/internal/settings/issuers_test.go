package settings

import (
	"testing"
	"time"
)

// A sold domain stays verified for the seller until the home checks it again.
func TestAHomeChecksDomainsDaily(t *testing.T) {
	c := Default()
	if got := c.effective().Policy().Recheck; got != 24*time.Hour {
		t.Errorf("by default a domain is checked every %v, want every day", got)
	}
	if err := c.checkIssuers(); err != nil {
		t.Errorf("the default settings are refused: %v", err)
	}
}
