package kv

// This file keeps a state within its Limits.

// The overheads under Rules.EtcdSizes. In etcd's database, a version has a bbolt
// header of 16 bytes and a revision of 17, and a lease has that header and an ID.
const etcdPairOverhead, etcdLeaseOverhead = 32, 24

// Usage returns the bytes in use, as counted against each field of [Limits].
func (s *State) Usage() Limits {
	return Limits{s.counted(s.size, s.versions.base+s.versions.changes, uint64(s.leases.Len())), s.counted(s.recent, s.versions.changes, 0)}
}

// counted returns what so many versions and leases, of a total size, count for.
func (s *State) counted(size, versions, leases uint64) uint64 {
	if !s.rules.EtcdSizes {
		return size
	}
	return size - versions*(pairOverhead-etcdPairOverhead) - leases*(leaseOverhead-etcdLeaseOverhead)
}

// roomFor returns what a put counts for.
func (s *State) roomFor(o *Op) uint64 {
	return s.counted(pairOverhead+uint64(len(o.Key)+len(o.Value)), 1, 0)
}

// versionCounts has the number of versions from before the compacted revision, and
// of the others. It is valid only under Rules.EtcdSizes.
type versionCounts struct{ base, changes uint64 }

func (s *State) countVersions() {
	if s.rules.EtcdSizes {
		x := s.storage.(indexed)
		s.versions.base = s.storage.Count(Span{End: Last}, s.compacted) - s.tally(s.compacted).puts
		s.versions.changes = x.Position(s.revision+1) - x.Position(s.compacted)
	}
}

// tally sums up the changes of one revision.
type tally struct{ revision, puts, deletions, deletionsSize uint64 }

// tally caches its last result, because a full store needs it for every write.
func (s *State) tally(revision uint64) tally {
	if t := &s.lastTally; t.revision != revision {
		*t = tally{revision: revision}
		for p := range s.changes(revision, Span{}) {
			switch {
			case p.ModRevision > revision:
				return *t
			case p.Version == 0:
				t.deletions, t.deletionsSize = t.deletions+1, t.deletionsSize+p.size()
			default:
				t.puts++
			}
		}
	}
	return s.lastTally
}

// leastUsage returns the total usage after a compaction at the latest revision.
func (s *State) leastUsage() uint64 {
	kept := s.tally(s.revision)
	size := s.size - s.storage.(indexed).Garbage(s.compacted) + kept.deletionsSize
	return s.counted(size, s.storage.Count(Span{End: Last}, latest)+kept.deletions, uint64(s.leases.Len()))
}

func (s *State) fits(size uint64) bool { return s.Usage().Total+size <= s.limits.Total }

// makeRoom forgets old changes until there is room for something new.
func (s *State) makeRoom(size uint64) bool {
	if s.rules.CleanRejections && !s.fits(size) && s.leastUsage()+size > s.limits.Total {
		return false
	}
	for !s.fits(size) && s.forget() {
	}
	return s.fits(size)
}

// trim forgets old changes until no more are left than the limits allow.
func (s *State) trim() {
	for s.Usage().History > s.limits.History && s.forget() {
	}
}

// forget forgets the older half of the changes, and reports whether there were
// some.
func (s *State) forget() bool {
	if s.compacted == s.revision {
		return false
	}
	to := s.storage.Middle(s.compacted)
	if to == 0 {
		return false
	}
	if to <= s.compacted { // one revision has most of them
		to = s.revision
	}
	s.compact(to)
	return true
}

// compact discards the versions that reads at revision or later do not need. It
// keeps the changes of revision itself, so a client that read the previous
// revision can watch from there.
func (s *State) compact(revision uint64) {
	freed := s.storage.Compact(s.compacted, revision)
	s.size, s.recent, s.compacted = s.size-freed.Total, s.recent-freed.History, revision
	s.countVersions()
}
