package kvfuzz

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
)

// A state machine has no timers: it makes progress only with further commands. So
// these properties apply such commands to a copy of each replica.
var progress = []explore.Property{
	atEachReplica("a lease that nobody renews expires", leasesExpire),
	atEachReplica("a watcher gets a new write", watcherGetsWrite),
	atEachReplica("an emptied store has its room again", roomReturns),
}

// replica is a node of kvtest.
type replica interface {
	Copy() (state *kv.State, applied uint64)
}

func atEachReplica(name string, holds func(*store) error) explore.Property {
	return explore.Property{Name: name, Kind: explore.Eventually, Holds: func(w *explore.World) error {
		for _, n := range w.Nodes {
			if !n.Up() {
				continue
			}
			state, applied := n.Innermost().(replica).Copy()
			if err := holds(&store{state, applied}); err != nil {
				return fmt.Errorf("replica %d: %w", n.ID, err)
			}
		}
		return nil
	}}
}

// store is a client.Log that applies commands at once.
type store struct {
	state   *kv.State
	applied uint64
}

func (s *store) Query(_ context.Context, question string) (string, error) {
	return s.state.Query(question), nil
}

func (s *store) Do(_ context.Context, command string) (string, error) {
	s.applied++
	return s.state.Apply(s.applied, command), nil
}

// apply returns an error unless the command is carried out.
func (s *store) apply(c kv.Command) error {
	encoded, _ := s.Do(context.Background(), c.Encode()) // it has no errors
	answer, err := kv.DecodeAnswer(encoded)
	if err == nil && answer.Outcome != kv.Done {
		return fmt.Errorf("the command %+v has the outcome %v", c.Do, answer.Outcome)
	}
	return err
}

func leasesExpire(s *store) error {
	var longest uint64
	for _, l := range s.state.Leases() {
		longest = max(longest, l.TTL)
	}
	// The tick of the last renewal does not count.
	for range longest + 1 {
		tick, _ := s.state.Time()
		if err := s.apply(kv.Command{Seen: tick, Do: kv.Pass{}}); err != nil {
			return err
		}
	}
	if left := s.state.Leases(); len(left) > 0 {
		return fmt.Errorf("after %d more ticks it still has the leases %+v", longest+1, left)
	}
	for _, result := range s.state.Get(kv.Get(kv.Prefix(""))).Results {
		for _, p := range result.Pairs {
			if p.Lease != 0 {
				return fmt.Errorf("the key %q outlives its lease", p.Key)
			}
		}
	}
	return nil
}

// watcherGetsWrite watches from each revision that is not compacted.
func watcherGetsWrite(s *store) error {
	if err := s.apply(kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put("new", "")}}}); err != nil {
		return err
	}
	oldest := max(1, s.state.Get(kv.Get(kv.Prefix(""))).Compacted)
	for from := oldest; from <= s.state.Revision(); from++ {
		if err := s.watchToEnd(from); err != nil {
			return fmt.Errorf("a watch from revision %d: %w", from, err)
		}
	}
	return nil
}

// watchToEnd returns an error unless a watch reaches the last revision.
func (s *store) watchToEnd(from uint64) error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // the watch ends where it would wait
	next := from
	for change, err := range client.New(s).Watch(ctx, kv.Prefix(""), from) {
		switch {
		case errors.Is(err, context.Canceled):
		case err != nil:
			return err
		case change.Revision < next:
			return fmt.Errorf("it goes back to revision %d", change.Revision)
		case change.Revision == s.state.Revision():
			return nil
		default:
			next = change.Revision + 1
		}
	}
	return fmt.Errorf("it waits for revision %d, although the store has revision %d", next, s.state.Revision())
}

// roomReturns compares the store with a new one. If it counts any more bytes, then
// it refuses all writes after enough of the same commands.
func roomReturns(s *store) error {
	unused := &store{state: kv.NewState()}
	if err := errors.Join(s.empty(), unused.empty()); err != nil {
		return err
	}
	if got, want := s.state.Usage(), unused.state.Usage(); got != want {
		return fmt.Errorf("it counts %+v as used, but a new store counts %+v", got, want)
	}
	return nil
}

// empty leaves one key, because a compaction keeps the changes of its own revision.
func (s *store) empty() error {
	var errs []error
	for _, l := range s.state.Leases() {
		errs = append(errs, s.apply(kv.Command{Do: kv.Revoke{Lease: l.Lease}}))
	}
	for _, op := range []kv.Op{kv.Delete(kv.Prefix("")), kv.Put("new", "")} {
		errs = append(errs, s.apply(kv.Command{Do: &kv.Txn{Then: []kv.Op{op}}}))
	}
	errs = append(errs, s.apply(kv.Command{Do: kv.Compact{Revision: s.state.Revision()}}))
	return errors.Join(errs...)
}
