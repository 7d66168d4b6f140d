package kv

import (
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/wire"
)

// State is the state machine of the store. It holds all keys, their history
// since the last compaction, and the leases. It implements rsm.StateMachine and
// replicated.Querier. Create one with [NewState].
//
// # Revisions
//
// An empty store is at revision 1. Each transaction that modifies a key creates
// the next revision. So does the expiry or revocation of a lease that has keys.
// Every revision since the last compaction can be read and watched. A restored
// cluster skips revisions; see [State.Renumber].
//
// # Time
//
// The state reads no clock. As in package lock, it counts ticks: a command
// advances the tick if its sender first observed the current tick at least one
// tick interval earlier (Command.Seen). A lease expires TTL full ticks after
// the tick of its last renewal, regardless of leader changes.
type State struct {
	tick, revision, compacted uint64
	limits                    Limits
	rules                     Rules
	// size is that of all versions and leases, and recent that of the changes.
	size, recent uint64
	versions     versionCounts
	storage      Storage
	leases       kvindex.Tree[lease]
	// origin is that of the last Renumber, or "".
	origin string

	// before is the revision before the last command, and touched has the keys
	// that it modified, up to maxTouched. They are no part of the state.
	before  uint64
	touched []string
	puts    uint64 // see Puts
	// The rest is memory that is used again.
	lastTally tally
	txn       Txn
	found     []*Pair
	out       []byte
}

// NewState returns an empty state.
func NewState() *State { return newState(newMemory(), DefaultLimits) }

func newState(storage Storage, limits Limits) *State {
	return &State{tick: 1, revision: 1, before: 1, limits: limits, storage: storage}
}

// Revision returns the latest revision.
func (s *State) Revision() uint64 { return s.revision }

// Puts returns how many puts this copy of the state has applied. The count is not
// stored or replicated.
func (s *State) Puts() uint64 { return s.puts }

// Limits returns the current memory limits.
func (s *State) Limits() Limits { return s.limits }

const maxTouched = 1024

// Touched reports whether the last command modified a key in the span.
func (s *State) Touched(span Span) bool {
	for key := range s.TouchedKeys() {
		if span.Contains(key) {
			return true
		}
	}
	return false
}

// TouchedKeys returns the keys that the last command modified.
func (s *State) TouchedKeys() iter.Seq[string] {
	return func(yield func(string) bool) {
		if len(s.touched) == maxTouched {
			for p := range s.changes(max(s.before+1, s.compacted), Span{}) {
				if !yield(p.Key) {
					return
				}
			}
			return
		}
		for _, key := range s.touched {
			if !yield(key) {
				return
			}
		}
	}
}

// Apply implements rsm.StateMachine. It returns an encoded [Answer].
func (s *State) Apply(_ uint64, command string) string {
	s.before, s.touched = s.revision, s.touched[:0]
	return s.finish(s.execute(command))
}

// finish saves the effect of a command, and returns its result unless that fails.
func (s *State) finish(result string) string {
	if s.save(); s.Err() != nil {
		s.revision = s.before
		return Answer{}.Encode()
	}
	return result
}

func (s *State) execute(command string) string {
	c, err := s.decode(command)
	if err != nil {
		return s.answer(Malformed).Encode()
	}
	s.pass(c.Seen)
	if _, is := c.Do.(*Txn); is {
		return s.transact(c.User, len(command))
	}
	return s.answer(s.apply(c.Do, c.User)).Encode()
}

// decode decodes and checks a command. A transaction is decoded into s.txn.
func (s *State) decode(command string) (Command, error) {
	if _, retains := s.storage.(*memory); retains {
		command = strings.Clone(command) // it may be part of a larger buffer
	}
	return decodeCommand(wire.OfString(command), &s.txn)
}

func (s *State) apply(a Action, user string) Outcome {
	switch a := a.(type) {
	case Grant:
		return s.grant(a, user)
	case Renew:
		if s.foreign(a.Lease, user) {
			return NotOwner
		}
		return s.renew(a.Lease)
	case Revoke:
		if s.foreign(a.Lease, user) {
			return NotOwner
		}
		return s.revoke(a.Lease)
	case Compact:
		if outcome := s.readable(a.Revision); outcome != Done {
			return outcome
		} else if a.Revision == s.compacted {
			return Compacted
		}
		s.compact(a.Revision)
	case Resize:
		s.limits = a.Limits
		s.trim()
	}
	return Done
}

func (s *State) answer(o Outcome) Answer {
	return Answer{Outcome: o, Tick: s.tick, Revision: s.revision, Compacted: s.compacted}
}

// readable returns Done if a revision can be read, and the reason otherwise.
func (s *State) readable(revision uint64) Outcome {
	switch {
	case revision < s.compacted:
		return Compacted
	case revision > s.revision:
		return Future
	}
	return Done
}

// transact executes s.txn, which is from a command of the given size.
func (s *State) transact(user string, size int) string {
	t := &s.txn
	defer func() { // the command's memory is not needed here
		clear(t.If)
		clear(t.Then)
		clear(t.Else)
	}()
	outcome, ops := s.choose(t)
	changes, refused := s.prepare(ops, user)
	if refused != Done {
		return s.answer(refused).Encode()
	}
	if changes {
		s.revision++
	}
	s.out = appendHead(s.out[:0], s.answer(outcome))
	s.out = wire.AppendUint(s.out, len(ops))
	for i := range ops {
		s.run(&ops[i], size)
	}
	result := s.response()
	s.trim()
	return result
}

// response returns a copy of s.out.
func (s *State) response() string {
	result := string(s.out)
	if cap(s.out) > maxKept {
		s.out = nil
	}
	return result
}

// maxKept is the size of the largest response buffer that is reused.
const maxKept = 1 << 20

// Among the operations that choose returns, these stand for a nested transaction
// whose conditions do not hold, or hold.
const (
	kindElse = KindTxn + 1 + iota
	kindThen
)

// choose evaluates all conditions and returns the operations to execute, with
// nested transactions flattened.
func (s *State) choose(t *Txn) (Outcome, []Op) {
	outcome, ops := Done, t.Then
	if !s.hold(t.If) {
		outcome, ops = Otherwise, t.Else
	}
	if !slices.ContainsFunc(ops, func(o Op) bool { return o.Kind == KindTxn }) {
		return outcome, ops
	}
	return outcome, s.flatten(ops)
}

// flatten replaces each nested transaction with the operations that it chooses.
func (s *State) flatten(ops []Op) (flat []Op) {
	for _, o := range ops {
		if o.Kind != KindTxn {
			flat = append(flat, o)
		} else if held, inner := s.choose(o.Txn); held == Done {
			flat = append(append(flat, Op{Kind: kindThen}), inner...)
		} else {
			flat = append(append(flat, Op{Kind: kindElse}), inner...)
		}
	}
	return flat
}

// hold reports whether all conditions hold.
func (s *State) hold(all []Condition) bool {
	for i := range all {
		c, found := &all[i], false
		for p := range s.pairs(c.Span, latest, c.Target == Value) {
			found = true
			if !c.holds(p) {
				return false
			}
		}
		if !found && (c.Target == Value || !c.holds(&Pair{})) {
			return false
		}
	}
	return true
}

func (c *Condition) holds(p *Pair) bool {
	order := 0
	switch c.Target {
	case Value:
		order = strings.Compare(p.Value, c.Text)
	case Version:
		order = compare(p.Version, c.Number)
	case CreateRevision:
		order = compare(p.CreateRevision, c.Number)
	case ModRevision:
		order = compare(p.ModRevision, c.Number)
	case Lease:
		order = compare(p.Lease, c.Number)
	}
	switch c.Relation {
	case Greater:
		return order > 0
	case Less:
		return order < 0
	case NotEqual:
		return order != 0
	}
	return order == 0
}

func compare(a, b uint64) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}

// prepare checks that all operations can be executed, and reports whether they
// modify a key. It makes room for their puts.
func (s *State) prepare(ops []Op, user string) (changes bool, refused Outcome) {
	room := uint64(0)
	for i := range ops {
		o := &ops[i]
		switch o.Kind {
		case KindPut:
			if o.Lease != 0 && !s.hasLease(o.Lease) {
				return false, NoLease
			}
			if s.foreign(o.Lease, user) {
				return false, NotOwner
			}
			if o.Keep != KeepNothing {
				before := s.find(o.Key, latest, o.Keep&KeepValue != 0)
				if before == nil {
					return false, NoKey
				}
				o.keep(before)
			}
			changes = true
			room += s.roomFor(o)
		case KindDelete:
			changes = changes || s.any(o.Span)
		}
	}
	if !s.answerFits(ops) {
		return false, TooLarge
	}
	readsHistory := func(o Op) bool { return o.Kind == KindGet && o.Revision != 0 }
	if room > 0 && s.rules.CleanRejections && !s.fits(room) && slices.ContainsFunc(ops, readsHistory) {
		return false, Full // the read might fail after the compaction
	}
	if room > 0 && !s.makeRoom(room) {
		return false, Full
	}
	for i := range ops {
		if o := &ops[i]; o.Kind == KindGet && o.Revision != 0 {
			if outcome := s.readable(o.Revision); outcome != Done {
				return false, outcome
			}
		}
	}
	return changes, Done
}

// answerFits reports whether the pairs that operations return are certain to fit
// into MaxAnswer. A read may return what was put before it, and after a deletion
// its limit may reach any pair.
func (s *State) answerFits(ops []Op) bool {
	const numbers = 48 // what a pair's encoding has besides key and value, or more
	var size, put, largest int
	deleted := false
	for _, o := range ops {
		if o.Previous || o.Kind == KindGet && o.Without != WithoutPairs {
			if deleted {
				o.Limit = 0
			}
			n := uint64(0)
			for p := range s.pairsOf(&o) {
				if size += numbers + len(p.Key); o.Without == WithoutNothing {
					size += len(p.Value)
				}
				if n++; n == o.Limit || size > MaxAnswer {
					break
				}
			}
		}
		switch n := numbers + len(o.Key) + len(o.Value); {
		case o.Kind == KindPut:
			put, largest = put+n, max(largest, n)
		case o.Kind == KindDelete:
			deleted = true
		case o.Kind == KindGet && o.End == "":
			size += largest
		case o.Kind == KindGet:
			size += put
		}
		if size > MaxAnswer {
			return false
		}
	}
	return true
}

// keep takes over what a put leaves as it is. No operation before it in the same
// transaction has changed the key.
func (o *Op) keep(before *Pair) {
	if o.Keep&KeepValue != 0 {
		o.Value = before.Value
	}
	if o.Keep&KeepLease != 0 {
		o.Lease = before.Lease
	}
}

func (s *State) any(span Span) bool {
	for range s.pairs(span, latest, false) {
		return true
	}
	return false
}

// run executes a prepared operation and appends its Result to s.out.
func (s *State) run(o *Op, size int) {
	s.found = s.found[:0]
	count := 0
	switch o.Kind {
	case kindThen:
		count = 1
	case KindGet:
		s.found, count = s.read(o, s.found)
	case KindPut:
		if before := s.put(o, size); before != nil && o.Previous {
			s.found = append(s.found, before)
		}
	case KindDelete:
		for p := range s.pairs(o.Span, latest, o.Previous) {
			s.delete(p.Key)
			if count++; o.Previous {
				s.found = append(s.found, p)
			}
		}
	}
	s.out = appendPairs(wire.AppendUint(s.out, count), s.found, o.Without)
	clear(s.found)
}

// at returns the revision at which an operation reads.
func (o *Op) at() uint64 {
	if o.Revision == 0 {
		return latest
	}
	return o.Revision
}

// read appends the pairs that a read returns, and counts all that there are.
func (s *State) read(o *Op, found []*Pair) (pairs []*Pair, count int) {
	if o.End == "" || o.Without != WithoutPairs {
		for p := range s.pairsOf(o) {
			if count++; o.Without != WithoutPairs {
				found = append(found, p)
			}
			if uint64(count) == o.Limit {
				break
			}
		}
		if o.End == "" || o.Limit == 0 || uint64(count) < o.Limit {
			return found, count
		}
	}
	return found, int(s.storage.Count(o.Span, o.at()))
}

// put sets a key, and returns the pair before. The strings are parts of a command
// of the given size.
func (s *State) put(o *Op, size int) *Pair {
	before := s.storage.Edit(o.Key, o.Previous)
	p := &Pair{Value: keep(o.Value, size), CreateRevision: s.revision, ModRevision: s.revision, Version: 1, Lease: o.Lease}
	if before == nil {
		p.Key = keep(o.Key, size)
	} else if p.Key = before.Key; before.Version == 0 {
		before = nil
	} else {
		p.CreateRevision, p.Version = before.CreateRevision, before.Version+1
	}
	s.record(before, p)
	s.puts++
	return before
}

// keep clones s if it would otherwise pin a much larger command of the given
// size in memory.
func keep(s string, size int) string {
	if size-len(s) > max(pairOverhead/4, len(s)/64) {
		return strings.Clone(s)
	}
	return s
}

// delete deletes a key that exists.
func (s *State) delete(key string) {
	s.record(s.storage.Edit(key, false), &Pair{Key: key, ModRevision: s.revision})
}

// record stores a change of the current command.
func (s *State) record(before, after *Pair) {
	s.add(after)
	s.attach(before, after)
	if len(s.touched) < maxTouched {
		s.touched = append(s.touched, after.Key)
	}
}

func (s *State) add(p *Pair) {
	s.storage.Add(p, p.size())
	s.size += p.size()
	s.recent += p.size()
	s.versions.changes++
}
