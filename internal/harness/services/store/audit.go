package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/twopc"
)

// audit checks each command when the first replica applies it. That is before
// anything can depend on it, so the audit knows the true state of all shards. Its
// rules are in audit_txn.go, audit_reads.go and audit_handoff.go.
type audit struct {
	*service.Run
	shards map[int]*audited
	// committed has the era of each transaction across shards that has committed.
	committed map[twopc.Txn]uint64
	// current is the latest map, and versions has each map as text.
	current  shardMap
	versions map[uint64]string
}

func newAudit(r *service.Run) *audit {
	return &audit{Run: r, shards: map[int]*audited{}, committed: map[twopc.Txn]uint64{}, versions: map[uint64]string{}}
}

// audited is a shard after its latest command.
type audited struct {
	facts
	number int
	span   kv.Span
	index  uint64
	// writes has all versions of its keys, the oldest first.
	writes []write
	// twin was restored from a snapshot, and has applied the commands since.
	twin *shard.State
	// firstEra is the era that it has inherited, and retired when it was replaced.
	firstEra uint64
	retired  time.Duration
}

// write is a put or, with version 0, a deletion.
type write struct {
	kv.Pair
	era uint64
}

// facts are what a shard.State shows of itself.
type facts struct {
	Phase                shard.Phase
	Handoff              int
	Era, Epoch, Revision uint64
	Limits               kv.Limits
	Leases               []kv.LeaseState
	Branches             []shard.Branch
	Decisions            []shard.Decided
	Claims               []shard.Claimed
	Pairs                []kv.Pair
}

var allKeys = kv.Prefix("")

// factsOf reuses the pairs of earlier facts that have the same revision.
func factsOf(s *shard.State, earlier facts) facts {
	keys := s.Keys()
	f := facts{
		Era: s.Era(), Epoch: s.Epoch(), Revision: keys.Revision(), Limits: keys.Limits(), Leases: keys.Leases(),
		Branches: s.Branches(), Decisions: s.Decisions(), Pairs: earlier.Pairs,
		Claims: append([]shard.Claimed(nil), s.Claims()...), // nil if there are none, as after a restore
	}
	if f.Phase, f.Handoff = s.Phase(); f.Revision != earlier.Revision || f.Phase == shard.Filling {
		f.Pairs = keys.Get(kv.Get(allKeys)).Results[0].Pairs
	}
	return f
}

func (f *facts) serves() bool { return f.Phase == shard.Serving || f.Phase == shard.Draining }

func within(pairs []kv.Pair, span kv.Span) (found []kv.Pair) {
	for _, p := range pairs {
		if span.Contains(p.Key) {
			found = append(found, p)
		}
	}
	return found
}

// transition is one command of a shard, which has the facts after it.
type transition struct {
	*audited
	before  facts
	command shard.Command
	answer  shard.Answer
}

// changes returns the pairs that the command has put or deleted. A deletion gets
// the first revision of the command.
func (t *transition) changes() (changed []kv.Pair) {
	for old, now := t.before.Pairs, t.Pairs; len(old)+len(now) > 0; {
		switch {
		case len(now) == 0 || len(old) > 0 && old[0].Key < now[0].Key:
			changed, old = append(changed, kv.Pair{Key: old[0].Key, ModRevision: t.before.Revision + 1}), old[1:]
		case len(old) == 0 || old[0].Key > now[0].Key:
			changed, now = append(changed, now[0]), now[1:]
		case old[0] != now[0]:
			changed, old, now = append(changed, now[0]), old[1:], now[1:]
		default:
			old, now = old[1:], now[1:]
		}
	}
	return changed
}

// apply checks a command. It returns nil if another replica was first.
func (a *audit) apply(e applied) *transition {
	sh := a.shard(e.shard)
	if e.index <= sh.index {
		return nil
	}
	command, badCommand := shard.DecodeCommand(e.command)
	answer, badAnswer := shard.DecodeAnswer(e.result)
	t := &transition{sh, sh.facts, command, answer}
	sh.index, sh.facts = e.index, factsOf(e.state, t.before)
	if place, static := e.state.Place(); static {
		sh.span = place.Splits.Span(place.Shard)
	}
	check := func(property string, err error) {
		if err != nil {
			a.Failf(property, "shard %d at index %d: %.600s, after %.400s", e.shard, e.index, err, fmt.Sprintf("%T%+[1]v, which is %v", command, answer.Outcome))
		}
	}
	check(service.APIContract, cmp.Or(badCommand, badAnswer))
	if t.before.Epoch == 0 { // it had no key range
		return t
	}
	check(handoffRules, a.checkPhase(t))
	check("transactions are isolated", cmp.Or(t.checkAdmission(), t.checkLocks()))
	check("transactions are atomic", cmp.Or(a.checkDecision(t), a.checkBranches(t)))
	a.recordWrites(t)
	check("snapshots are complete", a.checkTwin(sh, e))
	check("a shard reads its committed state", a.checkReads(sh, e.state))
	if sh.twin != nil {
		check("a restored shard reads its committed state", a.checkReads(sh, sh.twin))
	}
	return t
}

func (a *audit) shard(number int) *audited {
	if a.shards[number] == nil {
		a.shards[number] = &audited{number: number}
	}
	return a.shards[number]
}

// checkTwin compares a replica with the twin. Now and then it restores a new twin,
// above all amid a transaction or a handoff.
func (a *audit) checkTwin(sh *audited, e applied) error {
	if sh.twin != nil && sh.twin.Apply(e.index, e.command) != e.result {
		return errors.New("a replica that was restored from a snapshot has another result")
	}
	period := 32
	if sh.Phase != shard.Serving || len(sh.Branches)+len(sh.Decisions)+len(sh.Claims) > 0 {
		period = 4
	}
	if a.Rand().IntN(period*(1+int(e.state.Keys().Usage().Total>>14))) > 0 { // a large state costs more
		return nil
	}
	var snapshot bytes.Buffer
	_, err := e.state.Snapshot().WriteTo(&snapshot)
	sh.twin = shard.NewState()
	if err := cmp.Or(err, sh.twin.Restore(&snapshot)); err != nil {
		return err
	}
	if got := factsOf(sh.twin, facts{}); !reflect.DeepEqual(got, sh.facts) {
		return fmt.Errorf("its snapshot is restored as %+v, expected %+v", got, sh.facts)
	}
	first := shard.Changes{Span: kv.Span{Key: sh.span.Key + "!"}} // since the shard began to serve
	got, _ := sh.twin.Ask(first)
	if want, _ := e.state.Ask(first); !reflect.DeepEqual(got, want) {
		return fmt.Errorf("after a restore, its first changes are %+v, expected %+v", got, want)
	}
	return nil
}

// owners returns the shards that own keys.
func (a *audit) owners() (all []*audited) {
	for _, number := range slices.Sorted(maps.Keys(a.shards)) {
		if a.current.Version == 0 || has(a.current.Serving, number) {
			all = append(all, a.shards[number])
		}
	}
	return all
}

// idle returns an error while a transaction has left something in a shard.
func (a *audit) idle() error {
	if len(a.shards) == 0 {
		return errors.New("the audit has seen no command")
	}
	for _, sh := range a.owners() {
		if len(sh.Branches)+len(sh.Decisions)+len(sh.Claims) > 0 {
			return fmt.Errorf("shard %d keeps the branches %v, the decisions %v and the claims %v", sh.number, sh.Branches, sh.Decisions, sh.Claims)
		}
	}
	return nil
}
