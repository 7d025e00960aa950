package client

// StorageBudgets describes what domains have stored at a node during the current UTC day, and how long
// its disk will last. All sizes are in bytes.
type StorageBudgets struct {
	// DomainLimit is the daily budget of one registrable domain, and StrangersLimit that of all domains
	// that are not exempt. A limit of 0 is no limit.
	DomainLimit    int64 `json:"domainLimitBytes"`
	StrangersLimit int64 `json:"strangersLimitBytes"`
	StrangersBytes int64 `json:"strangersBytes"`
	// SignedUpBytes is what accounts, and issuers that are not exempt, have stored. It is counted apart from
	// StrangersBytes.
	SignedUpBytes int64 `json:"signedUpBytes,omitzero"`
	// Largest lists the domains that have stored the most, beginning with the largest.
	Largest []StorageUser `json:"largest,omitempty"`
	// Refused counts how often this process has refused or postponed a record since it started.
	Refused uint64 `json:"refused"`
	// Postponed is the number of mirrored records that are waiting for a budget.
	Postponed uint64 `json:"postponed"`

	FreeBytes    int64 `json:"freeBytes"`    // 0 if the capacity is not known
	ReserveBytes int64 `json:"reserveBytes"` // the free space that strangers cannot use
	// GrowthBytes is by how much all the node's data has grown during the last day. It includes the copies of that
	// data in the scheduled backups, if those are on the same disk.
	GrowthBytes int64 `json:"growthBytes"`
	// Files has the size of each file or folder in the data folder, by its name. Backups are left out. It is
	// nil for a node on PostgreSQL.
	Files map[string]int64 `json:"files,omitempty"`
	// DaysLeft is the time until only the reserve is free. It is nil if the data is not growing, or if
	// its capacity is not known.
	DaysLeft *float64 `json:"daysLeft,omitempty"`
	Filling  bool     `json:"filling,omitzero"` // less than a week is left
	Full     bool     `json:"full,omitzero"`    // the reserve is reached, so strangers are refused
}

// StorageUser is what one domain has stored today. A domain that is not exempt includes its subdomains.
type StorageUser struct {
	Domain  string `json:"domain"`
	Bytes   int64  `json:"bytes"`
	Exempt  bool   `json:"exempt,omitzero"`
	Refused uint64 `json:"refused,omitzero"` // how often a record did not fit into its budget
	// NoDomain is set for a sender without a verified domain. Domain then has the ID of its issuer or
	// account, or "sign-ups" for all new accounts.
	NoDomain bool `json:"noDomain,omitzero"`
	// Share is set for the mirrored records that a verified domain's share at its home pays for.
	Share bool `json:"share,omitzero"`
	// Reads is set for the budget for reads, which is separate from that for records. Domain then begins
	// with "*." for a domain's subdomains.
	Reads bool `json:"reads,omitzero"`
	// Limit is the daily budget that applies, in bytes. It is 0 if there is none.
	Limit int64 `json:"limitBytes,omitzero"`
}
