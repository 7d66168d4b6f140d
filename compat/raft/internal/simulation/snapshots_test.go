package simulation

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/raft"
)

type snapshot struct {
	raft.SnapshotMeta
	data []byte
}

// viewID names the FSM as it is now.
const viewID = "view"

// snapshotStore is like raft.FileSnapshotStore, or is a view: see setup.
type snapshotStore struct {
	*disk
	p *process
	// staged are the snapshots that a view has received. It does not list them, a
	// restart deletes them, and FSM.Restore uses one up.
	staged map[string]snapshot
}

func newSnapshotStore(d *disk, p *process) *snapshotStore {
	return &snapshotStore{disk: d, p: p, staged: map[string]snapshot{}}
}

func (s *snapshotStore) List() (listed []*raft.SnapshotMeta, err error) {
	err = s.p.do("SnapshotStore.List", func() error {
		for _, stored := range s.snapshots {
			listed = append(listed, &stored.SnapshotMeta)
		}
		return nil
	})
	return listed, err
}

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	var found snapshot
	err := s.p.do("SnapshotStore.Open", func() error {
		var ok bool
		if found, ok = s.staged[id]; ok {
			return nil
		}
		at := slices.IndexFunc(s.snapshots, func(stored snapshot) bool { return stored.ID == id })
		if at < 0 {
			return fmt.Errorf("there is no snapshot %s", id)
		}
		found = s.snapshots[at]
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	if s.p != nil {
		s.p.resources++
	}
	return &found.SnapshotMeta, &source{store: s, snapshot: found, rest: bytes.NewReader(found.data)}, nil
}

type source struct {
	store *snapshotStore
	snapshot
	rest   io.Reader
	closed bool
}

func (s *source) Read(b []byte) (n int, err error) {
	err = s.store.p.do("snapshot.Read", func() error {
		n, err = s.rest.Read(b)
		return err
	})
	return n, err
}

func (s *source) Close() error {
	if s.store.p != nil && !s.closed {
		s.store.p.resources--
	}
	s.closed = true
	return nil
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration, cIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	if err := s.p.do("SnapshotStore.Create", func() error { return nil }); err != nil {
		return nil, err
	}
	s.created++
	s.p.resources++
	meta := raft.SnapshotMeta{Version: version, ID: fmt.Sprintf("%06d", s.created), Index: index, Term: term, Configuration: c.Clone(), ConfigurationIndex: cIndex}
	return &sink{store: s, snapshot: snapshot{SnapshotMeta: meta}}, nil
}

type sink struct {
	store *snapshotStore
	snapshot
}

func (s *sink) ID() string { return s.SnapshotMeta.ID }

func (s *sink) Write(b []byte) (int, error) {
	err := s.store.p.do("SnapshotSink.Write", func() error {
		s.data = append(s.data, b...)
		return nil
	})
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

func (s *sink) Cancel() error {
	s.store.p.resources--
	return s.store.p.do("SnapshotSink.Cancel", func() error { return nil })
}

func (s *sink) Close() error {
	s.store.p.resources--
	return s.store.p.do("SnapshotSink.Close", func() error {
		s.Size = int64(len(s.data))
		s.store.add(s.snapshot)
		return nil
	})
}

func (s *snapshotStore) add(added snapshot) {
	if s.view && added.Size == 0 {
		s.advanceView(added.SnapshotMeta, s.newest().data)
		return
	}
	s.p.w.model.checkSnapshot(s.p.ID, added)
	if s.view {
		s.staged[added.ID] = added
		return
	}
	s.snapshots = append(s.snapshots, added)
	slices.SortFunc(s.snapshots, func(a, b snapshot) int {
		return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(b.Index, a.Index), cmp.Compare(b.ID, a.ID))
	})
	const retained = 2
	s.snapshots = s.snapshots[:min(len(s.snapshots), retained)]
}

// advanceView stores the FSM's state, unless that is older than the stored one.
func (d *disk) advanceView(meta raft.SnapshotMeta, data []byte) {
	if meta.Index < d.newest().Index {
		return
	}
	meta.Version = 1
	meta.ID = viewID
	meta.Size = int64(len(data))
	d.snapshots = []snapshot{{meta, data}}
}
