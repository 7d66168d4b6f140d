package raft

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Timeout returns the shortest and the longest time for which a timer runs,
// according to Config. It makes Protocol a machine.Timed. The zero Protocol
// returns 0 for both.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	if p.config == nil {
		return 0, 0
	}
	timeout := p.config.ElectionTimeout
	switch t {
	case ElectionTimer:
		return timeout, 2 * timeout
	case HeartbeatTimer:
		return p.config.HeartbeatInterval, p.config.HeartbeatInterval
	default:
		return timeout, timeout
	}
}

// summaryBytes bounds the entries of one record of Records. It is small, because
// a host's appends wait while it writes such a record.
const summaryBytes = 512

// Records returns records that add up to the same storage. It
// makes Storage a machine.Summarized.
func (s *Storage) Records() []machine.Record {
	var records []machine.Record
	if s.standing != (Standing{}) {
		records = append(records, s.standing)
	}
	if s.term > 0 {
		records = append(records, HardState{s.term, s.votedFor})
	}
	switch {
	case s.log.base == s.snapshot.Index && s.snapshot != (SnapshotMeta{}):
		records = append(records, Install{s.snapshot})
	case s.log.base > 0:
		records = append(records, Install{SnapshotMeta{Index: s.log.base, Term: s.log.baseTerm}})
	}
	for prev := s.log.base; prev < s.log.last(); {
		entries, _ := s.log.from(prev+1, s.log.last(), summaryBytes)
		records = append(records, Append{prev, entries})
		prev += Index(len(entries))
	}
	if s.snapshot.Index > s.log.base {
		records = append(records, Compact{s.snapshot, s.log.base})
	}
	if s.incoming.Offset > 0 {
		records = append(records, Chunk(s.incoming))
	}
	return records
}

// Compacts makes Compact a machine.Compaction.
func (Compact) Compacts() {}

// Compacts makes Install a machine.Compaction.
func (Install) Compacts() {}

// Blobs returns the snapshots whose bytes the node needs. It makes Storage a
// machine.BlobKeeper.
func (s *Storage) Blobs() []machine.Blob {
	var blobs []machine.Blob
	if s.snapshot.Index > 0 && !s.snapshot.Bare {
		blobs = append(blobs, s.snapshot.blob())
	}
	if s.incoming.Offset > 0 {
		blobs = append(blobs, s.incoming.Snapshot.blob())
	}
	return blobs
}

// Part names the bytes that the message carries. It makes SnapshotRequest a
// machine.PartMessage.
func (m SnapshotRequest) Part() machine.Part {
	return machine.Part{Blob: m.Snapshot.blob(), Offset: m.Offset, Length: m.Length}
}

func (s SnapshotMeta) blob() machine.Blob {
	return machine.Blob{Index: s.Index, Handle: s.Handle, Size: s.Size}
}
