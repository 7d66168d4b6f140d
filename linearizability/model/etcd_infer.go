package model

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// etcdStart is the store with which a recording begins. The zero value is an
// empty store.
type etcdStart struct {
	revision  int64 // 0 for an empty store
	compacted int64
	keys      *treap[etcdValue]
	leases    *treap[struct{}]
}

// InferInit finds the store with which h begins, if it cannot have been empty:
// the writes of h do not explain its revision, or a key was last changed before
// h began. Each entry that a client saw has the revision of its last change. If
// that is not greater than the first revision seen, the entry shows what the
// key held when h began, even if it was read later.
//
// The history does not show which keys were attached to leases before the
// recording. So the entries of such a store have no leases.
func (m *etcd) InferInit(h *history.History) (Model, string) {
	s := etcdSeen{model: m, revision: math.MaxInt64, granted: map[int64]int64{}, asked: map[int64]int64{}, others: map[int64]int{}, shown: map[etcdPair]bool{}, conditions: map[etcdPair]bool{}, changed: map[int64]bool{}}
	s.collect(h)
	if s.first == nil || s.compacted < 0 && len(s.leases) == 0 && s.mayBeginEmpty() {
		return m.withPast(h), ""
	}
	// An entry of an earlier revision may have changed before h began.
	s.entries = slices.DeleteFunc(s.entries, func(e etcdSighting) bool { return e.at != 0 && e.at < s.revision })
	start := &etcdStart{revision: s.revision, compacted: s.compacted}
	keys := 0
	for _, e := range s.entries {
		if known, any := start.keys.get(e.key); e.modified <= s.revision && (!any || known.value == history.String("")) {
			start.keys = start.keys.with(e.key, etcdValue{value: e.value, modified: e.modified, version: max(e.version, 1)})
			if !any {
				keys++
			}
		}
	}
	keys += s.overwritten(start)
	for _, lease := range s.leases {
		start.leases = start.leases.with(history.Int(lease), struct{}{})
	}
	where := ""
	if s.first.ReturnLine > 0 {
		where = fmt.Sprintf(" (line %d)", s.first.ReturnLine)
	}
	if s.oldestRead < s.revision {
		where += "; results read at earlier revisions are not checked"
	}
	inUse := &etcd{start: start, etcdParser: m.etcdParser}
	return inUse.withPast(h), fmt.Sprintf("the store was in use before the recording began: at revision %d, with %d keys that were seen; the first to see that revision is process %d%s",
		s.revision, keys, s.first.Process, where)
}

// etcdSeen is what a history shows about the store with which it begins.
type etcdSeen struct {
	model *etcd
	// revision is the smallest revision that the store may have had before an
	// operation with a response took effect; first is that operation.
	revision  int64
	first     *history.Operation
	entries   []etcdSighting
	puts      []etcdPut
	changed   map[int64]bool // revisions that puts made
	others    map[int64]int  // revision -> number of lease operations that may have made it
	refused   []etcdCall
	uncertain []*history.Operation // writes whose revision is not known
	leases    []int64              // leases that were in use before they were granted
	granted   map[int64]int64      // lease -> return of the call that granted it
	asked     map[int64]int64      // lease -> first call that asked for it
	shown     map[etcdPair]bool    // the entries, without their versions
	// conditions are the keys and revisions of conditions that held.
	conditions map[etcdPair]bool
	oldestRead int64 // the lowest revision that a range asked for
	compacted  int64
	compacts   int64 // call of the first compaction that may have taken effect
}

// etcdSighting is an entry that a client read at a revision, which is 0 for the
// current one.
type etcdSighting struct {
	etcdPair
	at int64
}

// etcdPut is a change of a key whose revision is known.
type etcdPut struct {
	key      history.Value
	revision int64
	deleted  bool
}

func (s *etcdSeen) collect(h *history.History) {
	s.compacted, s.compacts, s.oldestRead = -1, math.MaxInt64, math.MaxInt64
	// Whether a transaction changed anything depends on the entries that
	// clients saw and on the leases that were granted. So transactions come
	// last.
	var transactions []etcdCall
	for i := range h.Operations {
		op := &h.Operations[i]
		a, err := s.model.Decode(op)
		if err != nil || a.Op != Other {
			continue
		}
		request, err := s.model.request(a)
		if err != nil {
			continue
		}
		if !a.Known {
			s.uncertain = append(s.uncertain, op)
		}
		if _, any := s.asked[request.lease]; !any && request.verb == etcdLeaseGrant {
			s.asked[request.lease] = op.Call
		}
		response, err := s.model.response(a)
		if request.verb == etcdCompact && (!a.Known || err == nil && response.clientError == "") {
			s.compacts = min(s.compacts, op.Call)
		}
		if err != nil || !a.Known {
			continue
		}
		for _, result := range response.results {
			for _, e := range result.pairs {
				s.entries = append(s.entries, etcdSighting{e, request.revision})
				s.shown[etcdPair{key: e.key, value: e.value, modified: e.modified}] = true
			}
		}
		if (etcdExchange{request, response}).readsPast() {
			s.oldestRead = min(s.oldestRead, request.revision)
		}
		call := etcdCall{op, request, response}
		if request.verb == etcdTxn {
			transactions = append(transactions, call)
			if request.leased() > 0 {
				s.others[response.revision]++
			}
			for _, c := range request.conditions {
				if !response.failed && c.modified > 0 {
					s.conditions[etcdPair{key: c.key, modified: c.modified}] = true
				}
			}
			continue
		}
		if request.verb == etcdLeaseGrant {
			if _, any := s.granted[request.lease]; !any {
				s.granted[request.lease] = op.Return
			}
		}
		s.operation(call)
	}
	slices.SortStableFunc(transactions, func(a, b etcdCall) int { return cmp.Compare(a.request.leased(), b.request.leased()) })
	for _, call := range transactions {
		s.operation(call)
	}
	for _, call := range s.refused {
		s.compaction(call)
	}
}

// leased counts the puts with a lease, which have no effect if the lease does
// not exist.
func (r *etcdRequest) leased() (n int) {
	for _, ops := range [][]etcdOp{r.onSuccess, r.onFailure} {
		for _, op := range ops {
			if op.lease != 0 {
				n++
			}
		}
	}
	return n
}

// etcdCall is an operation whose response is known.
type etcdCall struct {
	op       *history.Operation
	request  *etcdRequest
	response *etcdResponse
}

func (s *etcdSeen) operation(c etcdCall) {
	op, request, response := c.op, c.request, c.response
	switch {
	case response.clientError != "":
		s.refused = append(s.refused, c)
		return
	case response.revision == 0:
		if !request.readOnly() && request.verb != etcdCompact {
			s.uncertain = append(s.uncertain, op)
		}
		return
	}
	before := response.revision
	switch request.verb {
	case etcdTxn:
		if s.transaction(c) {
			before--
		}
	case etcdLeaseRevoke:
		s.others[response.revision]++
		return // it may have deleted keys or none
	}
	if before < s.revision {
		s.revision, s.first = before, op
	}
}

// transaction records the changes of a transaction, and reports whether there
// were any.
func (s *etcdSeen) transaction(c etcdCall) (changed bool) {
	ops, revision := c.request.onSuccess, c.response.revision
	if c.response.failed {
		ops = c.request.onFailure
	}
	for i, op := range ops {
		deleted := i < len(c.response.results) && c.response.results[i].deleted > 0
		switch {
		case op.kind == Write && op.lease == 0, deleted:
			s.puts = append(s.puts, etcdPut{op.key, revision, deleted})
			changed = true
		case op.kind == Write && s.attached(c, op):
			s.puts = append(s.puts, etcdPut{op.key, revision, false})
			if asked, any := s.asked[op.lease]; !any || asked > c.op.Return {
				s.leases = append(s.leases, op.lease)
			}
			changed = true
		}
	}
	s.changed[revision] = s.changed[revision] || changed
	return changed
}

// attached reports whether a put with a lease took effect. Changes without a
// lease have been recorded before. So the put took effect if no other operation
// can have made its revision.
func (s *etcdSeen) attached(c etcdCall, op etcdOp) bool {
	revision := c.response.revision
	if s.changed[revision] {
		return false
	}
	alone := revision > s.revision && s.others[revision] == 1 && len(s.uncertain) == 0
	return alone || s.grantedBefore(c, op) || s.shown[etcdPair{key: op.key, value: op.value, modified: revision}]
}

func (s *etcdSeen) grantedBefore(c etcdCall, op etcdOp) bool {
	granted, any := s.granted[op.lease]
	return any && granted < c.op.Call
}

// compaction records which revisions had been compacted before the first
// compaction of the history.
func (s *etcdSeen) compaction(c etcdCall) {
	if c.response.clientError != errEtcdCompacted || c.op.Return >= s.compacts {
		return
	}
	s.compacted = max(s.compacted, c.request.revision)
	if c.request.verb == etcdRange {
		s.compacted = max(s.compacted, c.request.revision+1)
	}
}

// mayBeginEmpty reports whether the store may have been empty at first, because
// writes of unknown revision can explain what the first response shows.
func (s *etcdSeen) mayBeginEmpty() bool {
	writes := int64(0)
	written := map[history.Value]bool{}
	for _, op := range s.uncertain {
		if op.Call > s.first.Return {
			continue
		}
		writes++
		if a, err := s.model.Decode(op); err == nil {
			if request, err := s.model.request(a); err == nil {
				for _, put := range append(request.onSuccess[:len(request.onSuccess):len(request.onSuccess)], request.onFailure...) {
					written[put.value] = true
				}
			}
		}
	}
	if s.revision-1 > writes {
		return false
	}
	for _, e := range s.entries {
		if e.modified <= s.revision && !written[e.value] && e.value != history.String("") {
			return false
		}
	}
	return true
}

// overwritten adds the keys that existed before the recording and were changed
// before they were read. Such a key existed if its version also counts changes
// from before the recording, if its first change deletes it, or if a condition
// on its old revision held. It returns the number of keys added.
func (s *etcdSeen) overwritten(start *etcdStart) int {
	added := 0
	revisions := map[history.Value]int64{} // revision of the last change before the recording
	for c := range s.conditions {
		if c.modified <= start.revision {
			revisions[c.key] = c.modified
		}
	}
	add := func(key history.Value, version int64) {
		if _, any := start.keys.get(key); !any {
			start.keys = start.keys.with(key, etcdValue{modified: cmp.Or(revisions[key], start.revision), version: version})
			added++
		}
	}
	first := map[history.Value]etcdPair{} // the oldest entry of each key
	for _, e := range s.entries {
		if known, any := first[e.key]; !any || e.modified < known.modified {
			first[e.key] = e.etcdPair
		}
	}
	changes := map[history.Value]int64{} // changes of a key, up to its oldest entry
	lastly := map[history.Value]etcdPut{}
	for _, p := range s.puts {
		if e, any := first[p.key]; any && p.revision <= e.modified {
			changes[p.key]++
			if p.deleted {
				delete(first, p.key) // versions start again at 1
			}
		}
		if known, any := lastly[p.key]; !any || p.revision < known.revision {
			lastly[p.key] = p
		}
	}
	for key, e := range first {
		if version := e.version - changes[key]; e.version != noVersion && version > 0 && len(s.uncertain) == 0 {
			add(key, version)
		}
	}
	for key, p := range lastly {
		if p.deleted && len(s.uncertain) == 0 {
			add(key, 1)
		}
	}
	for key := range revisions {
		add(key, 1)
	}
	return added
}
