package adapter

import (
	"bufio"
	"cmp"
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// reader is a state machine that follows the adapter's log, and passes on what was for the FSM.
type reader struct {
	rsm.BatchOnly
	// state is the header that a snapshot would have now.
	state header
	// onSnapshot gets the FSM's bytes, with the index and the term of their last command.
	onSnapshot func(index, term uint64, data io.Reader) error
	// onLog gets each command after the snapshot's header.
	onLog func(*raft.Log) error
}

func newReader() *reader {
	return &reader{state: header{Names: map[machine.NodeID]raft.ServerID{}, Staged: map[machine.NodeID]bool{}}}
}

func (*reader) ApplicationName() string { return application }

func (*reader) Snapshot() io.WriterTo {
	return rsm.FailedSnapshot(errors.New("an export takes no snapshot"))
}

func (r *reader) Restore(snapshot io.Reader) error {
	in := bufio.NewReader(snapshot)
	h, err := readHeader(in)
	if err != nil {
		return err
	}
	if h.Staged == nil {
		h.Staged = map[machine.NodeID]bool{}
	}
	r.state = h
	if err := r.onSnapshot(cmp.Or(h.Ahead, h.Index), h.Term, in); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, in) // the checksum is at the end
	return err
}

func (r *reader) ApplyBatch(batch []rsm.Call) error {
	for i, call := range batch {
		e, ok := decodeEntry(call.Command)
		// The node compares these results with those that it has stored.
		batch[i].Result = ""
		if !ok {
			batch[i].Result = "hashicorp: the command was not made by Raft.Apply, and was ignored"
		}
		for _, it := range e.items {
			if it.kind == nameItem {
				r.noteName(raft.ServerID(it.first), it.second)
			} else if err := r.passOn(e, it); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *reader) passOn(e entry, command item) error {
	r.state.Index++
	return r.onLog(&raft.Log{
		Index:      r.state.Index,
		Term:       r.state.BaseTerm + e.term,
		Type:       raft.LogCommand,
		Data:       append([]byte(nil), command.first...),
		Extensions: append([]byte(nil), command.second...),
		AppendedAt: e.appendedAt,
	})
}

func (r *reader) noteName(name raft.ServerID, mark string) {
	id := nodeID(name)
	isCollision := cmp.Or(r.state.Names[id], name) != name
	if name == "" || isCollision {
		return
	}
	r.state.Names[id] = name
	if mark != "" {
		r.state.Staged[id] = mark == "staged"
	}
}
