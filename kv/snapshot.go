package kv

import (
	"cmp"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// snapshot is a state that stays as it is.
type snapshot struct {
	head kvsnapshot.Header
	keys *Frozen
}

// Snapshot implements rsm.StateMachine. It takes constant time, because
// the state is copied on write. The result is also an io.Closer, which must be
// closed if the state is on disk.
func (s *State) Snapshot() io.WriterTo {
	return &snapshot{s.header(), s.Freeze()}
}

// Close implements io.Closer.
func (s *snapshot) Close() error {
	s.keys.Close()
	return nil
}

// Keys returns a view for reads, which is valid until the snapshot is closed.
func (s *snapshot) Keys() *Frozen { return s.keys }

// WriteTo implements io.WriterTo.
func (s *snapshot) WriteTo(out io.Writer) (int64, error) { return kvsnapshot.Write(out, s) }

// Send implements kvsnapshot.Source.
func (s *snapshot) Send(sink kvsnapshot.Sink) error {
	state, all := &s.keys.state, Span{End: Last}
	if err := sink.Header(s.head); err != nil {
		return err
	}
	for l := range state.allLeases() {
		if err := sink.Lease(l.record()); err != nil {
			return err
		}
	}
	if state.compacted > 0 {
		for p := range state.pairs(all, state.compacted-1, true) {
			if err := sink.Base(kvsnapshot.Pair(*p)); err != nil {
				return err
			}
		}
	}
	return s.SendChanges(sink.Change)
}

// SendChanges is the last part of Send.
func (s *snapshot) SendChanges(change func(kvsnapshot.Pair) error) error {
	state := &s.keys.state
	for p := range state.changes(state.compacted, Span{End: Last}) {
		if err := change(kvsnapshot.Pair(*p)); err != nil {
			return err
		}
	}
	return state.Err()
}

// Restore implements rsm.StateMachine. It rejects a malformed or inconsistent
// snapshot, and then leaves the state as it was.
func (s *State) Restore(in io.Reader) error {
	r := &restorer{s: NewState()}
	if s.storage != nil {
		r.s.storage = s.storage.Blank()
	}
	err := kvsnapshot.Read(in, r)
	if err == nil {
		err = r.attach()
		r.s.SetRules(s.rules)
	}
	r.s.save()
	if err := cmp.Or(r.s.Err(), err); err != nil {
		return fmt.Errorf("kv: restore a snapshot: %w", err)
	}
	r.s.storage.Install()
	r.s.puts = s.puts
	*s = *r.s
	return nil
}

// restorer is the kvsnapshot.Sink that fills an empty state.
type restorer struct {
	s    *State
	head kvsnapshot.Header
}

func (r *restorer) Header(h kvsnapshot.Header) error {
	r.head = h
	r.s.setHeader(h)
	return nil
}

func (r *restorer) Lease(record kvsnapshot.Lease) error {
	r.s.addLease(leaseOf(record))
	return nil
}

func (r *restorer) Base(record kvsnapshot.Pair) error {
	p := Pair(record)
	r.s.storage.AddBase(&p, p.size())
	r.s.size += p.size()
	return r.s.Err()
}

func (r *restorer) Change(record kvsnapshot.Pair) error {
	p := Pair(record)
	r.s.storage.Seal() // a corrupt snapshot may change a key twice in a revision
	before := r.s.storage.Edit(p.Key, false)
	if err := r.head.Follows((*kvsnapshot.Pair)(before), &record); err != nil {
		return err
	}
	if before != nil {
		p.Key = before.Key
	}
	r.s.add(&p)
	return r.s.Err()
}

// attach finds the keys of the leases.
func (r *restorer) attach() error {
	for p := range r.s.pairs(Span{End: Last}, latest, false) {
		if p.Lease != 0 {
			if !r.s.hasLease(p.Lease) {
				return fmt.Errorf("key %.100q refers to lease %d, which does not exist", p.Key, p.Lease)
			}
			r.s.attach(nil, p)
		}
	}
	return nil
}
