package main

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// maxMapBytes limits the encoded map, so that a snapshot fits into one message.
// It decides the results of commands, so all nodes need the same value.
const maxMapBytes = 4 << 20

// store is the replicated map. Its state belongs to the loop's goroutine.
type store struct {
	host      *host
	node      *raft.Node // the host's core
	transport *transport
	calls     map[machine.RequestID]*call

	values  map[string]string
	bytes   int // the size of a snapshot of values
	applied raft.Index

	snapshotEntries uint64 // between two snapshots
	taken, restored int    // snapshots since the start
}

func (s *store) execute(e machine.Effect) error {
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

func (s *store) idle() {
	s.finishCalls()
	// Nothing is in flight, so no record or effect names another snapshot.
	for handle := range s.host.log.snapshots {
		if handle != s.node.Snapshot().Handle {
			delete(s.host.log.snapshots, handle)
		}
	}
	if s.isSnapshotDue() {
		s.takeSnapshot()
	}
}

func (s *store) apply(entries raft.ApplyEntries) error {
	for entry := range entries.Committed() {
		s.applied = entry.Index
		if entry.Internal {
			continue // a no-op or a configuration, which the core has handled
		}
		fields, ok := splitFields([]byte(entry.Data))
		if !ok || len(fields) != 2 {
			// A node that skipped the entry would diverge from the others.
			return fmt.Errorf("entry %d has an unknown command: run the same version on all nodes", entry.Index)
		}
		s.respond(entry.Request, s.put(fields[0], fields[1]))
	}
	return nil
}

func (s *store) put(key, value string) response {
	growth := 4 + len(key) + 4 + len(value)
	if old, exists := s.values[key]; exists {
		growth = len(value) - len(old)
	}
	if s.bytes+growth > maxMapBytes {
		return response{http.StatusInsufficientStorage, fmt.Sprintf("the map would exceed %d bytes\n", maxMapBytes)}
	}
	s.values[key] = value
	s.bytes += growth
	return response{status: http.StatusNoContent}
}

func (s *store) isSnapshotDue() bool {
	entries := s.applied - s.node.Snapshot().Index
	if s.node.SendingSnapshot() {
		// A new snapshot would restart the transfer, but the log must not grow forever.
		return entries/4 >= s.snapshotEntries
	}
	return entries >= s.snapshotEntries
}

func (s *store) takeSnapshot() {
	var snapshot []byte
	for key, value := range s.values {
		snapshot = appendFields(snapshot, key, value)
	}
	op := raft.TakeSnapshot{Index: s.applied, Size: uint64(len(snapshot)), Handle: handleOf(snapshot)}
	s.host.log.snapshots[op.Handle] = snapshot
	s.host.step(machine.Request{ID: newRequestID(), Op: op})
}

func (s *store) restore(meta raft.SnapshotMeta) error {
	snapshot, found := s.host.log.snapshots[meta.Handle]
	fields, ok := splitFields(snapshot)
	if !found || !ok || len(fields)%2 != 0 {
		return fmt.Errorf("%v is missing or has an unknown format: run the same version on all nodes", meta)
	}
	clear(s.values)
	for i := 0; i < len(fields); i += 2 {
		s.values[fields[i]] = fields[i+1]
	}
	s.bytes = len(snapshot)
	s.applied = meta.Index
	s.restored++
	return nil
}

// handleOf names a snapshot by its bytes.
func handleOf(snapshot []byte) uint64 {
	sum := sha256.Sum256(snapshot)
	return binary.BigEndian.Uint64(sum[:])
}
