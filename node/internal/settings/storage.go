package settings

import (
	"fmt"
	"strings"

	"mirnode/internal/serving/moderation/budget"
)

const (
	megabyte = 1_000_000
	// maxMegabytes is a petabyte, which keeps every sum of bytes far from overflowing.
	maxMegabytes = 1_000_000_000
)

// Storage has the settings that limit what other domains can store. Sizes are in megabytes of a
// million bytes, and 0 is no limit.
type Storage struct {
	DomainMBPerDay, StrangersMBPerDay int
	ReserveMB, StoreMB                int
	ExemptDomains                     []string

	// domainGiven and strangersGiven say that Load has read that limit, even if it equals the default.
	domainGiven, strangersGiven bool
}

func defaultStorage() Storage {
	return Storage{DomainMBPerDay: 500, StrangersMBPerDay: 2500, ReserveMB: 2000}
}

func (c *Config) storageSettings() []Setting {
	s := &c.Storage
	return []Setting{
		megabytes("limits.domain_mb_per_day", "the disk space that one registrable domain can use in a day, for "+
			"submitted and mirrored records together; 0 for no limit", &s.DomainMBPerDay).noting(&s.domainGiven),
		megabytes("limits.strangers_mb_per_day", "the disk space that all domains that are not exempt can use "+
			"together in a day; 0 for no limit", &s.StrangersMBPerDay).noting(&s.strangersGiven),
		list("limits.exempt_domains", "DOMAIN,…", "domains that have no storage budget, with their subdomains; the "+
			"node's own domain and its verified partners are always exempt", &s.ExemptDomains),
		megabytes("limits.disk_reserve_mb", "the free space that only exempt domains can use, but at most a "+
			"twentieth of the disk; 0 for no reserve", &s.ReserveMB),
		megabytes("limits.store_mb", "the space for the node's data, if that is less than its disk or if it is in "+
			"PostgreSQL; 0 for the whole disk", &s.StoreMB),
	}
}

// megabytes is a size that may be 0.
func megabytes(key, help string, field *int) Setting {
	s := number(key, help, field)
	s.Unit = "MEGABYTES"
	return s
}

// noting returns the setting, which also records that it was given.
func (s Setting) noting(given *bool) Setting {
	set := s.set
	s.set = func(values []string) error {
		*given = true
		return set(values)
	}
	return s
}

func (c *Config) validateStorage() (faults []error) {
	s := c.Storage
	check := func(key string, size int) {
		if size < 0 || size > maxMegabytes {
			faults = append(faults, fmt.Errorf("%s: write a number of megabytes, or 0 for no limit", key))
		}
	}
	check("limits.domain_mb_per_day", s.DomainMBPerDay)
	check("limits.strangers_mb_per_day", s.StrangersMBPerDay)
	check("limits.disk_reserve_mb", s.ReserveMB)
	check("limits.store_mb", s.StoreMB)
	if err := checkDomains("limits.exempt_domains", s.ExemptDomains); err != nil {
		faults = append(faults, err)
	}
	return faults
}

// StorageLimits returns the budgets in bytes.
func (c Effective) StorageLimits() budget.Limits {
	s := c.Storage
	limits := budget.Limits{
		Domain: int64(s.DomainMBPerDay) * megabyte, Strangers: int64(s.StrangersMBPerDay) * megabyte,
		Reserve:            int64(s.ReserveMB) * megabyte,
		DomainIsDefault:    !s.domainGiven && s.DomainMBPerDay == defaultStorage().DomainMBPerDay,
		StrangersIsDefault: !s.strangersGiven && s.StrangersMBPerDay == defaultStorage().StrangersMBPerDay,
	}
	for _, domain := range s.ExemptDomains {
		limits.Exempt = append(limits.Exempt, strings.ToLower(domain))
	}
	return limits
}

// StoreCapacity returns limits.store_mb in bytes.
func (c Effective) StoreCapacity() int64 { return int64(c.Storage.StoreMB) * megabyte }
