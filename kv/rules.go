package kv

// Rules are options that change the results of commands, so all replicas must
// switch to them at the same log index. Snapshots do not include them: the
// application that embeds the state replicates them, as kv/server does.
type Rules struct {
	// PacedExpiry spreads the leases that expire in one tick over several
	// commands. The tick ends with the last of them.
	PacedExpiry bool
	// CleanRejections makes a full store compact itself only for a write that
	// then succeeds.
	CleanRejections bool
	// EtcdSizes counts no more for a version or a lease than it takes in etcd's
	// database. [Limits] then no longer bounds the memory of a state in memory.
	EtcdSizes bool
}

// SetRules sets the rules for the following commands. Restore keeps them.
func (s *State) SetRules(r Rules) {
	if r != s.rules {
		s.rules = r
		s.countVersions()
	}
}
