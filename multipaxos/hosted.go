package multipaxos

import (
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Timeout returns the shortest and the longest time for which a timer runs,
// according to Config. It makes Protocol a machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	timeout := p.config.ElectionTimeout
	switch t {
	case ElectionTimer:
		return timeout, 2 * timeout
	case HeartbeatTimer:
		return p.config.HeartbeatInterval, p.config.HeartbeatInterval
	case StartTimer:
		return time.Millisecond, time.Millisecond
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
	if s.life != 0 {
		records = append(records, Joined{s.life})
	}
	if s.log.base > 0 {
		base := s.snapshot
		if base.Index != s.log.base {
			base = machine.Blob{Index: s.log.base} // its bytes are never needed
		}
		// The roster can be newer than base. Those in between then have no effect.
		records = append(records, Promised{s.log.baseBallot, 0}, Install{base, s.roster})
	}
	if s.promised != s.log.baseBallot {
		records = append(records, Promised{s.promised, s.log.base})
	}
	for i, more := s.log.base, true; more; {
		var votes []Votes
		votes, more = s.log.votes(i, summaryBytes)
		for _, v := range votes {
			i = v.last()
			records = append(records, Voted{v, max(s.log.base, min(s.chosen, i))})
		}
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
	if s.snapshot.Index > 0 {
		blobs = append(blobs, s.snapshot)
	}
	if s.incoming.Offset > 0 {
		blobs = append(blobs, s.incoming.Snapshot)
	}
	return blobs
}

// Part names the bytes that the message carries. It makes SnapshotRequest a
// machine.PartMessage.
func (m SnapshotRequest) Part() machine.Part {
	return machine.Part{Blob: m.Snapshot, Offset: m.Offset, Length: m.Length}
}

// Seed returns the records of a node that begins with a snapshot, as all nodes of
// its cluster do. The members are those of Config.
func (p *Protocol) Seed(s machine.Blob, term uint64) []machine.Record {
	return []machine.Record{Promised{paxos.Ballot{Round: term}, 0}, Install{Snapshot: s}}
}

// Repair returns the records of a node whose storage is damaged. own is what any
// prefix of its records adds up to, and life is like Config.Join: random, and not 0.
// The node then counts for no quorum until the others have given it a seat again.
func (p *Protocol) Repair(own machine.Durable, life uint64) []machine.Record {
	if life == 0 {
		panic("multipaxos: Repair needs a nonzero incarnation")
	}
	s := *own.(*Storage)
	s.life = life
	return s.Records()
}

// retriedBytes is the size from which the copies of an Accept are worth dropping.
const retriedBytes = 64 << 10

var _ private.Retried = Accept{}

// RetryKey is for Tenet's own transport.
func (m Accept) RetryKey(_ private.Key, sent any) any {
	if !private.Is[Accept](sent) {
		return nil
	}
	return m.retryKey()
}

// retryKey identifies a large Accept and its retries, so that the transport sends
// one at a time. The pacer cannot always tell a delay from a loss.
// The key is nil for a small Accept.
func (m Accept) retryKey() any {
	size := 0
	for _, e := range m.Entries {
		if size += e.size(); size >= retriedBytes {
			return [...]any{m.Ballot, m.First}
		}
	}
	return nil
}
