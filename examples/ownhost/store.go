package main

import (
	"fmt"
	"hash/crc64"
	"maps"
	"net/http"
	"net/url"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

const (
	// maxKeys decides the results of commands, so all nodes need the same value.
	maxKeys          = 1000
	maxCommandBytes  = 1024
	maxSnapshotBytes = maxKeys * (maxCommandBytes + 1)
	snapshotEntries  = 50 // between two snapshots; few, to keep the file small
)

// store is the replicated map. Commands and snapshots are URL-encoded, as in
// "color=blue&size=9". Only the loop's goroutine uses the fields that change.
type store struct {
	host    *host
	node    *raft.Node // the host's core
	cluster string
	peers   map[machine.NodeID]peer

	calls    map[machine.RequestID]*call
	values   url.Values
	applied  raft.Index
	restored int // snapshots since the start
}

func (s *store) execute(e machine.Effect) error {
	defer s.finishCalls()
	switch e.Kind {
	case machine.SendEffect:
		s.send(e.To, e.Message)
	case machine.ReplyEffect:
		s.reply(e.ID, e.Result)
	case machine.ApplyEffect:
		switch command := e.Command.(type) {
		case raft.ApplyEntries:
			return s.apply(command)
		case raft.RestoreSnapshot:
			return s.restore(command.Snapshot)
		}
	}
	return nil
}

func (s *store) apply(entries raft.ApplyEntries) error {
	for entry := range entries.Committed() {
		s.applied = entry.Index
		if entry.Internal {
			continue // a no-op or a configuration, which the core has handled
		}
		update, err := url.ParseQuery(entry.Data)
		if err != nil {
			// A node that skipped the entry would diverge from the others.
			return fmt.Errorf("entry %d: %w: run the same version on all nodes", entry.Index, err)
		}
		s.respond(entry.Request, s.put(update))
	}
	if s.applied >= s.node.Snapshot().Index+snapshotEntries {
		snapshot := s.values.Encode()
		op := raft.TakeSnapshot{Index: s.applied, Size: uint64(len(snapshot)), Handle: handleOf(snapshot)}
		s.stepWithSnapshot(machine.Request{ID: newRequestID(), Op: op}, snapshot)
	}
	return nil
}

// stepWithSnapshot keeps the bytes only if the core accepts the snapshot. Those
// of an outdated one must not replace the bytes that recovery needs.
func (s *store) stepWithSnapshot(in machine.Input, snapshot string) {
	before := s.node.Snapshot()
	s.host.step(in)
	if s.node.Snapshot() != before {
		s.host.file.snapshot = snapshot
	}
}

func (s *store) put(update url.Values) response {
	for key := range update {
		if !s.values.Has(key) && len(s.values) >= maxKeys {
			return response{http.StatusInsufficientStorage, fmt.Sprintf("the map is full: it has %d keys\n", maxKeys)}
		}
	}
	maps.Copy(s.values, update)
	return response{status: http.StatusNoContent}
}

// restore finds the right bytes, because the loop takes no other input between
// the arrival of a snapshot and this effect. A loop that does must keep the
// bytes of several snapshots, by handle.
func (s *store) restore(meta raft.SnapshotMeta) error {
	values, err := url.ParseQuery(s.host.file.snapshot)
	if err != nil || handleOf(s.host.file.snapshot) != meta.Handle {
		return fmt.Errorf("%v is missing or has an unknown format: run the same version on all nodes", meta)
	}
	s.values = values
	s.applied = meta.Index
	s.restored++
	return nil
}

// handleOf names a snapshot by its bytes.
func handleOf(snapshot string) uint64 {
	return crc64.Checksum([]byte(snapshot), crc64.MakeTable(crc64.ECMA))
}
