package kv

import (
	"cmp"
	"strings"
)

// loadOrigin is the origin of a loaded state. As after a renumbering, the
// compacted revision has no changes.
const loadOrigin = "loaded"

// Load adds leases and pairs that were copied from other states, for package
// kv/shard. The state must not have executed a write. Pairs keep their
// revisions, and leases get their full TTL. Those that exist already are
// skipped, and the limits are ignored.
//
// Afterwards the state is compacted at a revision above after and above those
// of the pairs. Load reports false, and changes nothing, if a lease or pair is
// invalid.
func (s *State) Load(after uint64, leases []LeaseState, pairs []Pair) bool {
	granted := map[uint64]bool{0: true}
	for _, l := range leases {
		if !l.valid() {
			return false
		}
		granted[l.Lease] = true
	}
	for i := range pairs {
		p := &pairs[i]
		if !p.valid() || !granted[p.Lease] && !s.hasLease(p.Lease) {
			return false
		}
		after = max(after, p.ModRevision)
	}
	if after >= MaxLease {
		return false
	}
	for _, l := range leases {
		if !s.hasLease(l.Lease) {
			s.addLease(lease{id: l.Lease, ttl: l.TTL, renewed: s.tick, user: l.User})
		}
	}
	for _, p := range pairs {
		if s.lastVersion(p.Key) == nil {
			p.Key, p.Value = strings.Clone(p.Key), strings.Clone(p.Value) // or they would pin the whole command
			s.storage.AddBase(&p, p.size())
			s.size += p.size()
			s.attach(nil, &p)
		}
	}
	s.origin, s.revision = cmp.Or(s.origin, loadOrigin), max(s.revision, after+1)
	s.before, s.compacted = s.revision, s.revision
	s.countVersions()
	s.save()
	return true
}

func (l LeaseState) valid() bool {
	return l.Lease != 0 && l.Lease <= MaxLease && l.TTL != 0 && l.TTL <= MaxTTL
}

// valid reports whether puts can have made the pair.
func (p *Pair) valid() bool {
	exists := p.Key != "" && p.Version != 0 && p.CreateRevision > 1 && p.CreateRevision <= p.ModRevision
	return exists && p.ModRevision-p.CreateRevision >= p.Version-1
}

// Size returns the bytes that a pair counts for in [Limits].
func (p Pair) Size() uint64 { return p.size() }
