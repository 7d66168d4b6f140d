package coordinator

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// replica is the ledger as an rsm.StateMachine.
type replica struct {
	ledger   *ledger
	listener tap.Listener // nil outside of a simulation
}

// readCommand returns the ledger to a witness, which has no replica.
const readCommand = "read"

// Apply ignores a malformed command.
func (r *replica) Apply(_ uint64, command string) string {
	if command == readCommand {
		return string(r.ledger.AppendTo(nil))
	}
	rs, _ := decodeBatch([]byte(command))
	if r.listener != nil {
		return r.applyAndReport(rs)
	}
	return r.ledger.applyAll(rs)
}

func (r *replica) Snapshot() io.WriterTo { return bytes.NewReader(r.ledger.AppendTo(nil)) }

// Digest implements rsm.Digester. Equal ledgers have equal encodings.
func (r *replica) Digest() io.WriterTo { return r.Snapshot() }

func (r *replica) Restore(from io.Reader) error {
	b, err := io.ReadAll(from)
	if err == nil {
		r.ledger, err = decodeLedger(b)
	}
	return err
}

// replicatedStore keeps the ledger in a replicated log.
type replicatedStore struct {
	*replicated.Node
	id      machine.NodeID
	replica *replica
}

func openReplicated(ctx context.Context, c replicated.Config) (*replicatedStore, error) {
	r := &replica{ledger: newLedger()}
	node, err := replicated.Start(ctx, r, c)
	if err != nil {
		return nil, err
	}
	status, err := node.Status() // a named node chooses its own ID
	if err != nil {
		return nil, errors.Join(err, node.Close(ctx))
	}
	return &replicatedStore{node, status.ID, r}, nil
}

func (s *replicatedStore) write(ctx context.Context, rs batch) (string, error) {
	return s.Do(ctx, string(rs.AppendTo(nil)))
}

// readTimeout ends a read without a quorum.
const readTimeout = 5 * time.Second

func (s *replicatedStore) read(ctx context.Context) (l *ledger, err error) {
	ctx, cancel := s.Scheduler().WithTimeout(ctx, readTimeout)
	defer cancel()
	err = s.Read(ctx, func() { l = s.replica.ledger.clone() })
	if !errors.Is(err, replicated.ErrWitness) {
		return l, err
	}
	encoded, err := s.Do(ctx, readCommand)
	if err != nil {
		return nil, err
	}
	return decodeLedger([]byte(encoded))
}

func (s *replicatedStore) self() uint64 { return uint64(s.id) }

func (s *replicatedStore) isMember(node uint64) bool {
	return slices.ContainsFunc(s.Members(), func(m replicated.Member) bool { return uint64(m.ID) == node })
}

// readyTimeout and the half second that Status may take fit into one second.
const readyTimeout = 450 * time.Millisecond

func (s *replicatedStore) health(ctx context.Context) host.Health {
	h := host.Health{ID: s.id, Ready: true, Peers: map[machine.NodeID]transport.PeerStats{}}
	status, err := s.Status()
	if err != nil {
		h.Fail(err)
		return h
	}
	l := status.Log
	h.Problems = status.Problems()
	h.Log = wal.Stats{Records: l.Records, Frames: l.Frames, Syncs: l.Syncs, Bytes: l.Bytes, FrameTimes: l.FrameTimes, Segments: l.Segments, Writing: l.Writing}
	h.Log.Recovery, h.Log.Corrupt, h.Log.Truncated = l.Recovery, l.Corrupt, l.Truncated
	if l.Problem != "" {
		h.Log.Ahead = errors.New(l.Problem)
	}
	if l.Full {
		h.Log.Full = h.Log.Ahead
	}
	for _, p := range status.Peers {
		h.Peers[p.ID] = transport.PeerStats{Connected: p.Connected, Since: p.Since, Queued: int(p.QueuedBytes), Sent: p.Sent, Dropped: p.Dropped}
	}
	ctx, cancel := s.Scheduler().WithTimeout(ctx, readyTimeout)
	defer cancel()
	h.Fail(s.Ready(ctx))
	return h
}
