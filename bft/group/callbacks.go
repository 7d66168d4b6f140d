package group

import (
	"errors"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/rsm"
)

// stateMachine makes all calls of the application. It returns a panic as an error.
type stateMachine struct {
	n       *Node
	app     rsm.StateMachine
	querier Querier     // or nil
	batcher rsm.Batcher // or nil
	// calls has the calls that keep the node from executing blocks, and background
	// those that write a snapshot meanwhile.
	calls, background *running.Calls
	// panics has those that did not stop the node.
	panics callback.Panics
}

func newStateMachine(n *Node, app rsm.StateMachine) *stateMachine {
	m := &stateMachine{n: n, app: app, calls: running.InApplication(n.rt), background: running.InApplication(n.rt)}
	m.querier, _ = app.(Querier)
	m.batcher, _ = app.(rsm.Batcher)
	return m
}

// Apply applies a command. An error stops the node.
func (m *stateMachine) Apply(index uint64, command string) (result string, err error) {
	call := undecoded.Begin()
	if m.batcher == nil {
		err = m.calls.Run("Apply", func() error {
			result = m.app.Apply(index, command)
			return nil
		})
	} else {
		batch := []rsm.Call{{Index: index, Command: command}}
		err = m.calls.Run("ApplyBatch", func() error { return m.batcher.ApplyBatch(batch) })
		result = batch[0].Result
	}
	if err != nil {
		return "", running.WithStack(err)
	}
	if complaint, ok := call.Complaint(result); ok {
		return undecoded.Result, m.n.decoding.skip(index, complaint)
	}
	m.n.decoding.decoded(index)
	return result, nil
}

// Query runs a query.
func (m *stateMachine) Query(query string) (result format.Result) {
	if m.querier == nil {
		return format.Result{Status: format.NoQuerier}
	}
	err := m.calls.Run("Query", func() error {
		result.Text = undecoded.WithoutComplaint(m.querier.Query(query))
		return nil
	})
	if m.notePanic(err) {
		return format.QueryPanicked
	}
	return result
}

// Restore replaces the state. An error stops the node.
func (m *stateMachine) Restore(r io.Reader) error {
	return running.WithStack(m.calls.Run("Restore", func() error { return m.app.Restore(r) }))
}

// Snapshot returns the current state. If the application fails, so does its WriteTo.
func (m *stateMachine) Snapshot() io.WriterTo {
	v := &view{machine: m}
	err := m.calls.Run("Snapshot", func() error {
		v.state = m.app.Snapshot()
		return nil
	})
	if err != nil {
		v.state = rsm.FailedSnapshot(err)
	}
	return v
}

func (m *stateMachine) notePanic(err error) bool {
	return err != nil && m.panics.Note(m.n.logger, m.n.rt.Now(), err)
}

// errNoSnapshot marks a failure of the application, as opposed to one of the disk.
var errNoSnapshot = errors.New("the application has failed to write a snapshot, so the log keeps growing")

// view is the result of the application's Snapshot.
type view struct {
	machine *stateMachine
	state   io.WriterTo
}

// WriteTo returns the error of file, or else one that matches errNoSnapshot.
func (v *view) WriteTo(file io.Writer) (size int64, _ error) {
	const name = "WriteTo of a snapshot"
	m := v.machine
	w := &stateWriter{file: file, machine: m, name: name, call: m.background.Begin(name)}
	err := callback.Run(name, func() (err error) {
		size, err = v.state.WriteTo(w)
		return err
	})
	m.background.End(w.call)
	switch {
	case w.err != nil:
		return size, w.err
	case err == nil:
		return size, nil
	case !m.notePanic(err):
		m.n.logger.Error(errNoSnapshot.Error(), "error", err)
	}
	return size, fmt.Errorf("%w: %w", errNoSnapshot, err)
}

// Close releases the state.
func (v *view) Close() error {
	closer, ok := v.state.(io.Closer)
	if !ok {
		return nil
	}
	err := v.machine.background.Run("Close of a snapshot", closer.Close)
	v.machine.notePanic(err)
	return err
}

// stateWriter keeps the disk's time and errors apart from those of the application.
type stateWriter struct {
	file    io.Writer
	machine *stateMachine
	name    string
	call    running.Ticket // begins again after each write
	err     error
}

func (w *stateWriter) Write(b []byte) (int, error) {
	background, writes := w.machine.background, w.machine.n.writes
	background.End(w.call)
	write := writes.Begin("write of a snapshot")
	size, err := w.file.Write(b)
	writes.End(write)
	w.call = background.Begin(w.name)
	if err != nil {
		w.err = err
	}
	return size, err
}
