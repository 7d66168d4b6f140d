package group

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
)

const (
	// maxBacklog is the size of the backlog at which a node stops receiving.
	maxBacklog = 8 << 20
	// checkpointBytes is the size of the blocks after which a snapshot is due.
	checkpointBytes = 64 << 20
)

// backlog has the committed blocks that wait for execution.
type backlog struct {
	blocks   []bft.Commit
	bytes    int
	executed uint64 // the height of the state
	wake     signal
}

// sizeOf estimates the memory of a block. It decides when snapshots are taken, so
// it must never change.
func sizeOf(c bft.Commit) int {
	size := 1 << 10
	for _, s := range c.Commands {
		size += len(s) + 16
	}
	return size
}

func (b *backlog) add(c bft.Commit) {
	b.blocks, b.bytes = append(b.blocks, c), b.bytes+sizeOf(c)
	b.wake.raise()
}

// next returns the block after the state. It drops those that the state has, from
// execution or from a snapshot (scenario Y17).
func (b *backlog) next() (c bft.Commit, ok bool) {
	for len(b.blocks) > 0 && b.blocks[0].Height <= b.executed {
		b.bytes -= sizeOf(b.blocks[0])
		b.blocks[0], b.blocks = bft.Commit{}, b.blocks[1:]
	}
	if len(b.blocks) == 0 || b.blocks[0].Height != b.executed+1 {
		return c, false
	}
	return b.blocks[0], true
}

// reachable returns the height that the state reaches without a snapshot.
func (b *backlog) reachable() uint64 {
	if _, ok := b.next(); ok {
		return b.blocks[len(b.blocks)-1].Height
	}
	return b.executed
}

// replica is the application, and the counters that all nodes keep alike.
type replica struct {
	mu    sync.Mutex // held during waits
	app   *stateMachine
	index uint64 // of the last command
	// blocks and bytes count from the last snapshot.
	interval, blocks, bytes int64
}

// execute executes blocks until the node stops.
func (n *Node) execute() {
	defer n.decoding.close()
	for n.ctx.Err() == nil {
		j, progressed := n.executeNext()
		if j != nil {
			n.checkpoints.submit(j)
		} else if !progressed {
			select {
			case <-sched.Case(n.rt, n.backlog.wake):
			case <-sched.Wait(n.rt, n.ctx.Done()):
			}
		}
	}
}

// executeNext executes the next block, if there is one. It returns the state if
// a snapshot is due.
func (n *Node) executeNext() (_ *job, progressed bool) {
	r := &n.replica
	n.rt.Lock(&r.mu)
	defer r.mu.Unlock()
	n.mu.Lock()
	c, ok := n.backlog.next()
	n.mu.Unlock()
	if !ok || n.group.Err() != nil {
		return nil, false
	}
	for _, s := range c.Commands {
		if err := n.executeBatch(format.Signed(s)); err != nil {
			n.group.Fail(fmt.Errorf("bft: the state machine failed at command %d: %w", r.index, err))
			return nil, false
		}
	}
	n.mu.Lock()
	n.backlog.executed = c.Height
	n.mu.Unlock()
	if r.blocks, r.bytes = r.blocks+1, r.bytes+int64(sizeOf(c)); r.blocks < r.interval && r.bytes < checkpointBytes {
		return nil, true
	}
	r.blocks, r.bytes = 0, 0
	// Sessions change only under r.mu, so reading them needs no more.
	header := n.sessions.appendTo(wire.AppendUint(make([]byte, 8), r.index))
	binary.BigEndian.PutUint64(header, uint64(len(header)-8))
	return &job{c.Checkpoint, header, r.app.Snapshot()}, true
}

// executeBatch executes one command of a block, if it is a fresh batch with a
// valid signature. A faulty leader can propose anything.
func (n *Node) executeBatch(s format.Signed) error {
	b, err := format.DecodeBatch(s)
	if err != nil || int(b.Client) >= len(n.sessions) {
		return nil //nolint:nilerr // all correct nodes skip it
	}
	n.mu.Lock()
	verdict, _ := n.sessions.check(b.ID)
	verified := n.pool.entries[s] != nil
	n.mu.Unlock()
	response := ""
	if verdict == fresh && (verified || n.keys.VerifyBatch(b)) {
		if response, err = n.replica.apply(b); err != nil {
			return err
		}
		n.decoding.save(n.replica.index)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if response != "" {
		n.sessions.record(b.ID, response)
	}
	n.pool.remove(s)
	n.answer(b.Session)
	return nil
}

// apply executes operations until their results have MaxResult bytes, and returns
// the response. The client sends the other operations again.
func (r *replica) apply(b *format.Batch) (string, error) {
	results, size := make([]format.Result, 0, len(b.Ops)), 0
	for _, op := range b.Ops {
		var result format.Result
		text := strings.Clone(op.Text) // the application may keep it
		if op.Query {
			result = r.app.Query(text)
		} else {
			r.index++
			var err error
			if result.Text, err = r.app.Apply(r.index, text); err != nil {
				return "", err
			}
		}
		if len(result.Text) > MaxResult {
			result = format.Result{Status: format.TooLarge}
		}
		if results, size = append(results, result), size+len(result.Text); size >= MaxResult {
			break
		}
	}
	return format.Response{ID: b.ID, Results: results}.Encode(), nil
}

// restore replaces the state by a snapshot that was verified, unless the state is
// as new. A failure stops the node.
func (n *Node) restore(s format.Snapshot, file io.ReaderAt) (err error) {
	r := &n.replica
	n.rt.Lock(&r.mu)
	defer r.mu.Unlock()
	if s.Height <= n.Status().Height {
		return nil
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("bft: restore the snapshot of block %d: %w", s.Height, err)
			n.group.Fail(err)
		}
	}()
	in := bufio.NewReader(io.NewSectionReader(file, 0, int64(s.Size)))
	var length uint64
	if err := binary.Read(in, binary.BigEndian, &length); err != nil {
		return err
	}
	header := make([]byte, min(length, s.Size))
	if _, err := io.ReadFull(in, header); err != nil {
		return err
	}
	fields := wire.NewReader(header)
	index, sessions := fields.Uvarint("index"), readSessions(fields, len(n.keys.Clients))
	if err := fields.End(); err != nil {
		return err
	}
	if err := r.app.Restore(in); err != nil {
		return err
	}
	r.index, r.blocks, r.bytes = index, 0, 0
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sessions, n.backlog.executed = sessions, s.Height
	n.pool.skip(sessions)
	n.decoding.restart(index)
	n.backlog.wake.raise()
	return nil
}
