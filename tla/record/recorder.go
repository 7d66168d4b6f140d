package record

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"
)

// Recorder writes the events of one process. It is safe for concurrent use. A
// nil Recorder records nothing, which turns recording off.
type Recorder struct {
	name string

	mu        sync.Mutex
	file      io.WriteCloser // nil after Close
	own       stamp
	clock     map[string]stamp // of the other processes
	unwritten map[string]stamp // the entries of clock that changed since the last event
	line      []byte
	err       error // the first failure
}

// Open creates the directory if necessary, and opens the file of a process in
// it. If the file exists, the process has restarted: Open reads the file once,
// and appends a new incarnation. So use a new directory for each run. The name
// consists of ASCII letters, digits, '-', '_' and '.'. Only one recorder at a
// time may use it; the checker reports a file that two have written at once.
func Open(dir, process string) (*Recorder, error) {
	if !validName(process) {
		return nil, fmt.Errorf("record: invalid process name %q: expected 1 to %d letters, digits, '-', '_' or '.', and no '.' first", process, MaxName)
	}
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("record: %w", err)
	}
	file, err := os.OpenFile(filepath.Join(dir, process+".ndjson"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o640)
	if err != nil {
		return nil, fmt.Errorf("record: %w", err)
	}
	incarnation, err := begin(file, process)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("record: opening %s: %w", file.Name(), err), file.Close())
	}
	return &Recorder{name: process, file: syncing{file}, own: stamp{incarnation, 0}, clock: map[string]stamp{}, unwritten: map[string]stamp{}}, nil
}

// syncing is a file that is synced when it is closed.
type syncing struct{ *os.File }

func (f syncing) Close() error { return errors.Join(f.Sync(), f.File.Close()) }

// begin appends the header of the next incarnation. It syncs the header, so
// that a power failure does not make two incarnations share their stamps.
func begin(file *os.File, process string) (incarnation uint64, err error) {
	prefix := []byte(`{"process":"` + process + `","incarnation":`)
	in := bufio.NewReader(file)
	var header []byte
	for incarnation = 1; ; {
		line, err := in.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
		whole := bytes.TrimSuffix(line, []byte("\n"))
		switch ours := bytes.HasPrefix(whole, prefix); {
		case ours && bytes.HasSuffix(whole, []byte("}")):
			incarnation++
		case incarnation == 1 && !ours && !bytes.HasPrefix(prefix, whole):
			return 0, errors.New("the file is not a recording of this process: use another directory or name")
		}
		if err != nil {
			if len(line) > 0 { // ends a line that a crash cut off
				header = append(header, '\n')
			}
			break
		}
	}
	if _, err := file.Write(fmt.Appendf(header, "%s%d}\n", prefix, incarnation)); err != nil {
		return 0, err
	}
	return incarnation, file.Sync()
}

// Incarnation returns 1 for a new file, and one more after each restart. A
// process can use it to record the specification's action for a crash.
func (r *Recorder) Incarnation() int {
	if r == nil {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return int(r.own.incarnation)
}

// Record writes an event: a step of the action with these arguments. Trailing
// arguments may be left out; the checker then tries all. Arguments of type
// [Change] give the values of variables after the step. All other variables
// have the values that the action gives them. Go values are converted by
// [github.com/tenet-go/tenet/tla/value.Of].
//
// If a value cannot be converted or a write fails, the recorder stops, because
// a recording with a gap proves nothing. All later calls of Record, and Close,
// return that error, so it is enough to check the result of Close.
func (r *Recorder) Record(action string, args ...any) error {
	if r == nil {
		return nil
	}
	body, err := encodeBody(action, args)
	r.mu.Lock()
	defer r.mu.Unlock()
	// A lost event counts too, so that tokens reveal the loss to the checker.
	r.own.event++
	switch {
	case r.err != nil:
		return r.err
	case r.file == nil:
		return fmt.Errorf("record: event %s of %s: %w", action, r.name, os.ErrClosed)
	case err == nil:
		err = r.write(body)
	}
	if err != nil {
		r.err = fmt.Errorf("record: event %s of %s: %w", action, r.name, err)
		// The note is best effort: a full disk refuses it too.
		note, _ := json.Marshal(map[string]string{"error": r.err.Error()})
		_, _ = r.file.Write(fmt.Appendf(nil, "\n%s\n", note))
	}
	return r.err
}

func (r *Recorder) write(body []byte) error {
	b := r.own.append(append(r.line[:0], `{"id":[`...), ',')
	b = strconv.AppendInt(append(b, `],"time":`...), time.Now().UnixNano(), 10)
	if len(r.unwritten) > 0 {
		b = append(b, `,"after":{`...)
		for _, name := range slices.Sorted(maps.Keys(r.unwritten)) {
			b = append(append(append(b, '"'), name...), `":[`...)
			b = append(r.unwritten[name].append(b, ','), "],"...)
		}
		b[len(b)-1] = '}'
		clear(r.unwritten)
	}
	r.line = append(append(append(b, ','), body[1:]...), '\n')
	if len(r.line) > MaxLine {
		return fmt.Errorf("the event has %d bytes, more than %d: record only the changed parts of variables", len(r.line), MaxLine)
	}
	_, err := r.file.Write(r.line)
	return err
}

// Close syncs and closes the file. It returns the first error of the recorder.
func (r *Recorder) Close() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.file != nil {
		if err := r.file.Close(); err != nil && r.err == nil {
			r.err = fmt.Errorf("record: %w", err)
		}
		r.file = nil
	}
	return r.err
}
