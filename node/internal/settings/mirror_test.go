package settings

import "testing"

func TestALimitCountsAsSetEvenIfItEqualsTheDefault(t *testing.T) {
	config, err := Load(Sources{
		Mirror: []string{"node.example"}, Environ: []string{"HOME=" + t.TempDir(), "MIR_LIMITS_DOMAIN_MB_PER_DAY=500"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := config.effective().StorageLimits(); got.DomainIsDefault || !got.StrangersIsDefault {
		t.Errorf("StorageLimits() = %+v, want only the strangers' limit to be a default", got)
	}
}
