package standalone

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
)

// This file has the calls of the application. Each begins with run.calling, so that a
// panic or a hang can be attributed.

// entry is a step with its absolute index and time, and the result of the reference.
type entry struct {
	index           uint64
	time            time.Time
	command, result string
}

func (r *run) create() rsm.StateMachine {
	r.calling("App")
	app := r.app.New()
	r.open = append(r.open, &app)
	return app
}

// createTemporary returns an instance that is released before the run ends.
func (r *run) createTemporary() (_ rsm.StateMachine, release func()) {
	app := r.create()
	own := r.open[len(r.open)-1] // the application's type may not be comparable
	return app, func() {
		r.open = slices.DeleteFunc(r.open, func(other *rsm.StateMachine) bool { return other == own })
		r.calling("Close")
		r.app.release(app)
	}
}

func (a *App) release(app rsm.StateMachine) {
	if closer, ok := app.(io.Closer); ok && !a.KeepOpen {
		_ = closer.Close() // no node calls it, so its error is no violation
	}
}

// apply applies entries as one batch, commits them, and returns their results. The
// application's own version is active, as in a new cluster.
func (r *run) apply(app rsm.StateMachine, entries ...entry) []string {
	if view := rsm.LogViewOf(app); view != nil {
		for i, e := range entries {
			if i > 0 && e.index == entries[i-1].index {
				continue // or the view would forget the earlier indexes
			}
			view.SetLogView(e.index, private.VersionOf(app), e.time)
		}
	}
	results := make([]string, len(entries))
	batcher, ok := app.(rsm.Batcher)
	if !ok {
		r.calling("Apply")
		for i, e := range entries {
			results[i] = app.Apply(e.index, e.command)
		}
		return results
	}

	batch := make([]rsm.Call, len(entries))
	for i, e := range entries {
		batch[i] = rsm.Call{Index: e.index, Command: e.command}
	}
	r.calling("ApplyBatch")
	if err := batcher.ApplyBatch(batch); err != nil {
		r.failf(keepsRunning, "ApplyBatch fails, which stops a node: %v. Report an invalid command in its Result", err)
	}
	if p, ok := app.(rsm.Persistent); ok {
		r.calling("Commit")
		if err := p.Commit(nil); err != nil {
			r.failf(keepsRunning, "Commit fails, which stops a node: %v", err)
		}
	}
	for i, call := range batch {
		results[i] = call.Result
	}
	return results
}

// blockedAfter is how long Apply may take before an open snapshot is taken for the cause.
const blockedAfter = 2 * time.Second

// applyBesideSnapshot takes a snapshot, applies an entry, and only then writes the snapshot.
func (r *run) applyBesideSnapshot(app rsm.StateMachine, e entry) (result, snapshot string) {
	view := r.view("Snapshot", app.Snapshot)
	write := sync.OnceValues(func() (string, error) { return written(view) })
	// A node writes in another goroutine, so Apply may wait for that, as bbolt does to grow
	// its file.
	writeAside := func() {
		defer func() { _ = recover() }() // the next call of write panics again
		_, _ = write()
	}
	timer := time.AfterFunc(blockedAfter, writeAside)
	defer timer.Stop()
	r.closeView = writeAside

	result = r.apply(app, e)[0]
	r.viewsBlock = !timer.Stop()
	r.calling("the WriteTo of Snapshot")
	snapshot, err := write()
	if err != nil {
		r.failf(complete, "the result of Snapshot cannot be written after the next command: %v", err)
	}
	return result, snapshot
}

func (r *run) view(method string, take func() io.WriterTo) io.WriterTo {
	r.calling(method)
	view := take()
	if view == nil {
		r.failf(complete, "%s returns nil, expected an io.WriterTo", method)
	}
	return view
}

// read returns what Snapshot or Digest writes.
func (r *run) read(method string, take func() io.WriterTo) string {
	text, err := written(r.view(method, take))
	if err != nil {
		r.failf(complete, "the result of %s cannot be written: %v", method, err)
	}
	return text
}

func written(view io.WriterTo) (_ string, err error) {
	if closer, ok := view.(io.Closer); ok {
		defer func() { err = errors.Join(err, closer.Close()) }()
	}
	var text strings.Builder
	_, err = view.WriteTo(&text)
	return text.String(), err
}

// comparedBy names the source of the text by which instances are compared.
func (a *App) comparedBy(app rsm.StateMachine) string {
	if a.State != nil {
		return "State"
	}
	if _, ok := app.(rsm.Digester); ok {
		return "Digest"
	}
	return "Snapshot"
}

// state returns the text by which instances are compared.
func (r *run) state(app rsm.StateMachine) string {
	if r.resultsOnly {
		return ""
	}
	if r.app.State != nil {
		r.calling("State")
		return r.app.State(app)
	}
	if d, ok := app.(rsm.Digester); ok {
		return r.read("Digest", d.Digest)
	}
	return r.read("Snapshot", app.Snapshot)
}

func (r *run) restore(app rsm.StateMachine, snapshot string) error {
	r.calling("Restore")
	in := strings.NewReader(snapshot)
	// A node's reader cannot seek or read single bytes, which changes how far a decoder
	// reads ahead. WriteTo only saves io.Copy its buffer.
	reader := struct {
		io.Reader
		io.WriterTo
	}{in, in}
	if err := app.Restore(reader); err != nil {
		return err
	}
	if in.Len() > 0 {
		return fmt.Errorf("it leaves the last %d of %d bytes unread, so a node takes the snapshot for corrupt: "+
			"a json.Decoder can stop before a final newline, so use io.ReadAll", in.Len(), len(snapshot))
	}
	return nil
}

func (r *run) invariant(app rsm.StateMachine) error {
	if r.app.Invariant == nil {
		return nil
	}
	r.calling("Invariant")
	return r.app.Invariant(app)
}
