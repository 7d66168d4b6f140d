package kvtest

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
)

// replica is a kv.State that has applied a part of the log. It never changes.
//
// A State cannot be copied except by a snapshot, which would hide what goes wrong
// only in memory. So each replica is made from the beginning: it is restored from
// the snapshot that its node has started from, and applies all commands since.
type replica struct {
	empty   func() *kv.State
	base    Snapshot
	log     []string // up to applied; what the snapshot has is left empty
	applied int
	state   *kv.State
	// answer is that to the last command, and encoded what appendTo appends.
	answer  string
	encoded []byte
}

// A State takes these in place of new buffers, which would cost more than all else.
var (
	readers = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, 1<<16) }}
	writers = sync.Pool{New: func() any { return bufio.NewWriterSize(nil, 1<<16) }}
)

// replay makes a replica, and returns the snapshot that it has taken at an index
// on its way, if it has come by it.
func replay(empty func() *kv.State, base Snapshot, log []string, at int) (r *replica, taken io.WriterTo) {
	if empty == nil {
		empty = kv.NewState
	}
	r = &replica{empty: empty, base: base, log: log, applied: base.Index, state: empty()}
	if base.Data != "" {
		in := readers.Get().(*bufio.Reader)
		defer readers.Put(in)
		in.Reset(strings.NewReader(base.Data))
		if err := r.state.Restore(in); err != nil {
			panic(err) // a State has written it
		}
	}
	for r.applied < len(log) {
		r.applied++
		r.answer = r.state.Apply(uint64(r.applied), log[r.applied-1])
		if r.applied == at {
			taken = r.state.Snapshot()
		}
	}
	r.encoded = r.appendTo(nil)
	return r, taken
}

func restored(empty func() *kv.State, s Snapshot) *replica {
	r, _ := replay(empty, s, make([]string, s.Index), 0)
	return r
}

// after returns the replica when it has applied more commands.
func (r *replica) after(commands ...string) *replica {
	next, _ := replay(r.empty, r.base, slices.Concat(r.log, commands), 0)
	return next
}

// written returns the snapshot that was taken at an index, and is written now.
func (r *replica) written(index int) Snapshot {
	_, taken := replay(r.empty, r.base, r.log, index)
	var data strings.Builder
	out := writers.Get().(*bufio.Writer)
	defer writers.Put(out)
	out.Reset(&data)
	must(taken.WriteTo(out))
	_ = out.Flush() // there is no error in memory
	return Snapshot{index, data.String()}
}

// Copy returns a state like the replica's, and its index. The fuzz target applies
// further commands to it.
func (r *replica) Copy() (state *kv.State, applied uint64) {
	return r.after().state, uint64(r.applied)
}

// get reads all keys as they were in a revision, 0 for the present one.
func (r *replica) get(revision uint64) kv.Answer {
	return r.state.Get(kv.Op{Kind: kv.KindGet, Span: everything, Revision: revision})
}

// appendTo appends all that the state shows of itself.
func (r *replica) appendTo(to []byte) []byte {
	now := r.get(0)
	to = appendTexts(binary.AppendUvarint(to, uint64(r.applied)), now.Encode(), r.get(now.Compacted).Encode(),
		r.state.Query(kv.Changes{Span: everything, From: now.Compacted, Previous: true}.Encode()))
	to = wire.AppendUints(to, r.renewed(), r.state.Usage().Total, r.state.Usage().History)
	return appendTexts(to, r.state.LeaseKeys(lease)...)
}

// renewed returns the tick in which the lease was renewed, 0 if there is none.
func (r *replica) renewed() uint64 {
	tick, leases := r.state.Time()
	if leases == 0 {
		return 0
	}
	l := r.state.Leases()[0]
	return tick + l.Left - l.TTL
}

// Query implements client.Log.
func (r *replica) Query(_ context.Context, question string) (string, error) {
	return r.state.Query(question), nil
}

// Do implements client.Log.
func (*replica) Do(context.Context, string) (string, error) { return "", errors.ErrUnsupported }

// pairsOf returns the pairs of an answer to a question, none if it was refused.
func pairsOf(a kv.Answer) []kv.Pair {
	if len(a.Results) == 0 {
		return nil
	}
	return a.Results[0].Pairs
}

// must is for errors that only a bug causes. The explorer reports the panic.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
