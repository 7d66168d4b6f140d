package discovery

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/balance"
)

// servers decides which servers of a prefix a client with a probe uses. The keys of
// its maps omit the prefix.
type servers struct {
	// registered and records are nil until they have been read from the store.
	registered map[string]registeredServer
	records    map[string]graceRecord
	// expired has the servers with a record and no registration of their own. One
	// whose grace is over stays here, so that its grace does not begin again.
	expired map[string]*expiredServer
}

// expiredServer is a server whose registration ended without a Close.
type expiredServer struct {
	graceRecord
	// isOver is set when the grace has ended.
	isOver bool
	// responds is the result of the last probe. Until the first has returned, it
	// is true only for a server that the client was using.
	responds  bool
	wasProbed bool
	// successes and failures count the results of the probes.
	successes, failures int
}

// update brings the expired servers in line with the keys. inUse is the last
// result of list.
func (s *servers) update(inUse []balance.Backend) {
	for name, e := range s.expired {
		if s.registered[name].HasGrace || s.records[name] != e.graceRecord {
			e.isOver = true
			delete(s.expired, name)
		}
	}
	for name, record := range s.records {
		if s.registered[name].HasGrace || s.expired[name] != nil {
			continue
		}
		s.expired[name] = &expiredServer{
			graceRecord: record,
			responds:    slices.Contains(inUse, record.Backend),
		}
	}
	if len(s.expired) == 0 {
		return
	}

	// If a successor has registered the key or the address, the old server is gone.
	// When the successor deregisters, the old record must not keep it in use.
	taken := map[string]bool{}
	for _, b := range s.registered {
		taken[b.Address] = true
	}
	for name, e := range s.expired {
		_, isKeyTaken := s.registered[name]
		if isKeyTaken || taken[e.Backend.Address] {
			e.isOver = true
		}
	}
}

// list returns the servers to use, sorted by key.
func (s *servers) list() []balance.Backend {
	usable := map[string]balance.Backend{}
	for name, server := range s.registered {
		usable[name] = server.Backend
	}
	for name, e := range s.expired {
		if e.responds && !e.isOver {
			usable[name] = e.Backend
		}
	}
	return sortedByKey(usable)
}

// isComplete reports whether the client has read the records, and has probed each
// expired server.
func (s *servers) isComplete() bool {
	for _, e := range s.expired {
		if !e.wasProbed && !e.isOver {
			return false
		}
	}
	return s.records != nil
}

func sortedByKey(backends map[string]balance.Backend) []balance.Backend {
	list := make([]balance.Backend, 0, len(backends))
	for _, name := range slices.Sorted(maps.Keys(backends)) {
		list = append(list, backends[name])
	}
	return list
}
