package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// floor is no replicated system. It does only what all of them must do for a
// command: it parks the caller, syncs each batch to three files, and applies it
// to three states. It has no network, no sessions and no recovery.
//
// Its rate is no upper bound, least of all with few clients: it waits for all
// three files, which grow, and applies nothing while it syncs.
type floor struct {
	files  [3]*os.File
	states [3]store

	mutex sync.Mutex
	// next collects the commands that arrive during a sync. It is nil if there
	// are none.
	next *floorBatch
	// ready has a value when next is not nil.
	ready   chan struct{}
	running sync.WaitGroup
}

// floorBatch is commands that share a sync. results and err are set when done
// is closed.
type floorBatch struct {
	commands []string
	results  []string
	err      error
	done     chan struct{}
}

func startFloor(_ context.Context, dir string, _ *network) (cluster, error) {
	f := &floor{ready: make(chan struct{}, 1)}
	for i := range f.files {
		file, err := os.Create(filepath.Join(dir, fmt.Sprint(i+1)))
		if err != nil {
			return nil, errors.Join(err, f.Close())
		}
		f.files[i] = file
	}
	f.running.Go(f.run)
	return f, nil
}

// Do applies a command.
func (f *floor) Do(_ context.Context, command string) (string, error) {
	f.mutex.Lock()
	if f.next == nil {
		f.next = &floorBatch{done: make(chan struct{})}
		f.ready <- struct{}{}
	}
	batch := f.next
	position := len(batch.commands)
	batch.commands = append(batch.commands, command)
	f.mutex.Unlock()

	<-batch.done
	return batch.results[position], batch.err
}

// run completes one batch after the other, until Close.
func (f *floor) run() {
	var encoded []byte
	for range f.ready {
		f.mutex.Lock()
		batch := f.next
		f.next = nil
		f.mutex.Unlock()

		encoded = encoded[:0]
		for _, command := range batch.commands {
			encoded = append(encoded, command...)
		}
		batch.err = f.sync(encoded)
		batch.results = f.apply(batch.commands)
		close(batch.done)
	}
}

// sync appends to all files at the same time, as three nodes would.
func (f *floor) sync(encoded []byte) error {
	return drive.Together(context.Background(), len(f.files), func(_ context.Context, i int) error {
		_, err := f.files[i].Write(encoded)
		return errors.Join(err, f.files[i].Sync())
	})
}

// apply applies commands to all states, which have the same results.
func (f *floor) apply(commands []string) []string {
	results := make([]string, len(commands))
	for s := range f.states {
		for i, command := range commands {
			results[i] = f.states[s].Apply(0, command)
		}
	}
	return results
}

// Read is not supported.
func (*floor) Read(context.Context, string) (string, error) { return "", errors.ErrUnsupported }

// Snapshot is not supported.
func (*floor) Snapshot(context.Context) error { return errors.ErrUnsupported }

// Close closes the files. No call of Do may be in progress.
func (f *floor) Close() error {
	close(f.ready)
	f.running.Wait()
	var errs []error
	for _, file := range f.files {
		if file != nil {
			errs = append(errs, file.Close())
		}
	}
	return errors.Join(errs...)
}
