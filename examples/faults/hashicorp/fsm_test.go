package hashicorp

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"sync"

	"github.com/hashicorp/raft"
)

// command is a log entry. One without a Value changes nothing.
type command struct {
	Key, Value int
	// Expected, if set, makes the command a compare-and-set.
	Expected *int
}

// result is the response to a command.
type result struct {
	Index  uint64
	Stored bool
}

// state is a map of integers.
type state struct {
	// Index is that of the last command.
	Index  uint64
	Values map[int]int
}

// fsm is the raft.FSM that runs on both libraries.
type fsm struct {
	mu    sync.Mutex
	state state
}

func newFSM() *fsm { return &fsm{state: state{Values: map[int]int{}}} }

func (f *fsm) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(err) // the server has encoded it
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state.Index = entry.Index
	stored := c.Value != 0 && (c.Expected == nil || *c.Expected == f.state.Values[c.Key])
	if stored {
		f.state.Values[c.Key] = c.Value
	}
	return result{Index: entry.Index, Stored: stored}
}

// get returns a key's value, and the index up to which that is current.
func (f *fsm) get(key int) (value int, index uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Values[key], f.state.Index
}

func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return state{Index: f.state.Index, Values: maps.Clone(f.state.Values)}, nil
}

func (f *fsm) Restore(snapshot io.ReadCloser) error {
	defer snapshot.Close() //nolint:errcheck // it is only read
	var restored state
	if err := json.NewDecoder(snapshot).Decode(&restored); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state = restored
	return nil
}

func (s state) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (state) Release() {}
