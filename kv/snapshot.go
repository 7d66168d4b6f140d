package kv

import (
	"fmt"
	"io"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// snapshot is a state that stays as it is.
type snapshot struct {
	head    kvsnapshot.Header
	leases  []kvsnapshot.Lease
	index   index
	changes []*Pair
}

// Snapshot implements rsm.StateMachine. It copies only the leases; the rest of
// the state is copied on write.
func (s *State) Snapshot() io.WriterTo {
	leases := make([]kvsnapshot.Lease, len(s.leases))
	for i, l := range s.leases {
		leases[i] = kvsnapshot.Lease{ID: l.id, TTL: l.ttl, Renewed: l.renewed, User: l.user}
	}
	head := kvsnapshot.Header{Tick: s.tick, Revision: s.revision, Compacted: s.compacted, Total: s.limits.Total, History: s.limits.History, Origin: s.origin}
	return &snapshot{head, leases, s.index.freeze(), s.changes}
}

// WriteTo implements io.WriterTo.
func (s *snapshot) WriteTo(out io.Writer) (int64, error) {
	w := kvsnapshot.NewWriter(out) // Finish returns its first error
	_ = w.Header(s.head)
	for _, l := range s.leases {
		_ = w.Lease(l)
	}
	for h := range s.index.within(Span{End: Last}) {
		oldest := h.newest
		if len(h.older) > 0 {
			oldest = h.older[0]
		}
		if oldest.ModRevision < s.head.Compacted {
			_ = w.Base(kvsnapshot.Pair(*oldest))
		}
	}
	for _, p := range s.changes {
		_ = w.Change(kvsnapshot.Pair(*p))
	}
	return w.Finish()
}

// Restore implements rsm.StateMachine. It rejects a malformed or inconsistent
// snapshot.
func (s *State) Restore(in io.Reader) error {
	r := &restorer{s: NewState()}
	err := kvsnapshot.Read(in, r)
	if err == nil {
		err = r.attach()
	}
	if err != nil {
		return fmt.Errorf("kv: restore a snapshot: %w", err)
	}
	*s = *r.s
	return nil
}

// restorer is the kvsnapshot.Sink that fills an empty state.
type restorer struct {
	s    *State
	head kvsnapshot.Header
}

func (r *restorer) Header(h kvsnapshot.Header) error {
	s := r.s
	r.head, s.tick, s.revision, s.before, s.compacted = h, h.Tick, h.Revision, h.Revision, h.Compacted
	s.limits, s.origin = Limits{h.Total, h.History}, h.Origin
	return nil
}

func (r *restorer) Lease(record kvsnapshot.Lease) error {
	l := &lease{id: record.ID, ttl: record.TTL, renewed: record.Renewed, user: record.User}
	r.s.leases = append(r.s.leases, l)
	r.s.size += l.size()
	return nil
}

func (r *restorer) Base(record kvsnapshot.Pair) error {
	p := Pair(record)
	r.s.index.change(p.Key).add(&p)
	r.s.size += p.size()
	return nil
}

func (r *restorer) Change(record kvsnapshot.Pair) error {
	p := Pair(record)
	h := r.s.index.change(p.Key)
	if err := r.head.Follows((*kvsnapshot.Pair)(h.newest), &record); err != nil {
		return err
	}
	p.Key = h.key
	h.add(&p)
	r.s.record(&p)
	return nil
}

// attach finds the keys of the leases.
func (r *restorer) attach() error {
	for h := range r.s.index.within(Span{End: Last}) {
		if p := h.live(); p != nil && p.Lease != 0 {
			if r.s.lease(p.Lease) == nil {
				return fmt.Errorf("key %.100q refers to lease %d, which does not exist", h.key, p.Lease)
			}
			r.s.attach(nil, p)
		}
	}
	return nil
}
