package faulttest

import (
	"bytes"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// recorder collects the events of the history, and a log of faults and errors.
// Unlike in a history.Recorder, times never contradict the order of events, and
// the caller numbers the processes.
type recorder struct {
	start time.Time

	mu     sync.Mutex
	events []history.Event
	// originals has an element for each operation, in the order of the calls.
	originals []*original
	log       bytes.Buffer
}

func (r *recorder) elapsed() time.Duration { return time.Since(r.start) }

func (r *recorder) add(e history.Event, o *original) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e.Time = int64(r.elapsed())
	e.Line = len(r.events) + 1 // in the history file
	r.events = append(r.events, e)
	if e.Type == history.EventInvoke {
		r.originals = append(r.originals, o)
	}
}

func (r *recorder) logf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(&r.log, "%8.3f s  %s\n", r.elapsed().Seconds(), fmt.Sprintf(format, args...))
}

// encode returns the history file, once recording has ended.
func (r *recorder) encode() ([]byte, error) {
	var file bytes.Buffer
	w, err := format.NewEventWriter(&file, format.JepsenEDN)
	if err != nil {
		return nil, err
	}
	for _, e := range r.events {
		if err := w.Write(e); err != nil {
			return nil, err
		}
	}
	err = w.Flush()
	return file.Bytes(), err
}

// build returns the history with exactly the recorded values, once recording has
// ended.
func (r *recorder) build() (*history.History, error) {
	b := history.Builder{Name: historyFile}
	for _, e := range r.events {
		if err := b.Add(e); err != nil {
			return nil, err
		}
	}
	return b.History(), nil
}
