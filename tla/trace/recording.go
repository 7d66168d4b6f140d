package trace

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/record"
)

// RecordingError reports a recording that is malformed or incomplete, or that
// uses names that the specification lacks.
type RecordingError struct {
	File string
	Line int // 0 if the error is about the whole file
	Err  error
}

func (e *RecordingError) Error() string {
	if e.Line == 0 {
		return fmt.Sprintf("%s: %v", e.File, e.Err)
	}
	return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err)
}

func (e *RecordingError) Unwrap() error { return e.Err }

// Recording holds the events of several processes and their partial order.
type Recording struct {
	// Events and Processes count the events and the processes.
	Events, Processes int
	// Truncated lists the incomplete lines that crashes left, as "file:line".
	// They are skipped.
	Truncated []string

	processes []*process
}

// process is the content of one file.
type process struct {
	name, file string
	index      int // in Recording.processes
	events     []*recorded
	starts     []int // for each incarnation, the number of events before it
}

// recorded is an event of a recording.
type recorded struct {
	process *process
	line    int
	time    int64
	after   []dependency
	action  string
	args    []datum.Datum
	changes []change
}

// dependency requires that an event of another process comes first.
type dependency struct {
	name               string
	incarnation, event int
	process, count     int // set by link: the first count events of the process
}

// change is the value of a variable, or of its part at a path, after an event.
type change struct {
	variable string
	path     []datum.Datum
	value    datum.Datum
}

func (e *recorded) errorf(format string, args ...any) error {
	return &RecordingError{e.process.file, e.line, fmt.Errorf(format, args...)}
}

// IsRecording reports whether text that begins with these bytes was written by
// package record, and is not a trace for Check.
func IsRecording(start []byte) bool {
	d := json.NewDecoder(bytes.NewReader(start))
	open, _ := d.Token()
	key, _ := d.Token()
	return open == json.Delim('{') && (key == "process" || key == "incarnation")
}

// ReadRecording reads the files that package record wrote, after the processes
// have ended. A directory stands for its *.ndjson files. A gap in a file, a
// missing file or event that a clock refers to, and cyclic clocks are errors of
// type *RecordingError. A recording without events is ErrEmpty.
func ReadRecording(ctx context.Context, paths ...string) (*Recording, error) {
	r := &Recording{}
	for _, path := range paths {
		files, err := filesOf(path)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if err := r.read(ctx, file); err != nil {
				return nil, err
			}
		}
	}
	if r.Events == 0 {
		return nil, ErrEmpty
	}
	if err := r.link(); err != nil {
		return nil, err
	}
	return r, nil
}

func filesOf(path string) (files []string, err error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []string{path}, err
	}
	entries, err := os.ReadDir(path)
	for _, entry := range entries {
		if !entry.IsDir() && strings.HasSuffix(entry.Name(), ".ndjson") {
			files = append(files, filepath.Join(path, entry.Name()))
		}
	}
	if err == nil && len(files) == 0 {
		err = &RecordingError{File: path, Err: errors.New("the directory has no *.ndjson files")}
	}
	return files, err
}

// recordedLine is a header, an event, or the note of a failed recorder.
type recordedLine struct {
	Process     string           `json:"process"`
	Incarnation int              `json:"incarnation"`
	Error       string           `json:"error"`
	ID          []int            `json:"id"`
	Time        int64            `json:"time"`
	After       map[string][]int `json:"after"`
	Action      string           `json:"action"`
	Args        []any            `json:"args"`
	State       []struct {
		Var string `json:"var"`
		At  []any  `json:"at"`
		Is  any    `json:"is"`
	} `json:"state"`
}

func (r *Recording) read(ctx context.Context, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // it was only read
	p := &process{file: file, index: len(r.processes)}
	in := bufio.NewScanner(f)
	in.Buffer(make([]byte, 1<<16), record.MaxLine)
	number, truncated := 0, 0 // truncated is the previous line, if it is incomplete
	for in.Scan() {
		number++
		if err := ctx.Err(); err != nil {
			return err
		}
		var line recordedLine
		switch err := line.parse(in.Bytes()); {
		case errors.Is(err, io.EOF): // an empty line
			continue
		case errors.Is(err, io.ErrUnexpectedEOF):
			r.Truncated, truncated = append(r.Truncated, fmt.Sprintf("%s:%d", file, number)), number
			continue
		case err != nil:
			return &RecordingError{file, number, fmt.Errorf("not a line of a recording: %w", err)}
		case truncated > 0 && line.ID != nil:
			return &RecordingError{file, truncated, errors.New("the line is incomplete, but no restart follows: the file is corrupt")}
		}
		truncated = 0
		if err := p.add(&line, number); err != nil {
			return &RecordingError{file, number, err}
		}
	}
	if err := in.Err(); err != nil {
		return &RecordingError{file, number + 1, fmt.Errorf("reading a line of at most %d bytes: %w", record.MaxLine, err)}
	}
	if p.name != "" { // else the process died before it wrote its header
		r.processes = append(r.processes, p)
		r.Events, r.Processes = r.Events+len(p.events), r.Processes+1
	}
	return nil
}

func (l *recordedLine) parse(text []byte) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	d.UseNumber()
	if err := d.Decode(l); err != nil {
		return err
	}
	if len(bytes.TrimSpace(text[d.InputOffset():])) > 0 {
		return errors.New("text follows the JSON object")
	}
	return nil
}

// add appends a line to the process.
func (p *process) add(l *recordedLine, number int) error {
	const causes = "lines are missing, or two processes share the name"
	switch {
	case l.Error != "":
		return fmt.Errorf("the recorder failed, so events are missing: %s", l.Error)
	case l.Process != "" && l.Action == "":
		if p.name != "" && l.Process != p.name {
			return fmt.Errorf("a header of process %s in the file of %s: expected one file for each process", l.Process, p.name)
		}
		if l.Incarnation != len(p.starts)+1 {
			return fmt.Errorf("incarnation %d, expected %d: %s", l.Incarnation, len(p.starts)+1, causes)
		}
		p.name, p.starts = l.Process, append(p.starts, len(p.events))
		return nil
	case p.name == "":
		return errors.New(`expected the header {"process": ..., "incarnation": 1} of a recording`)
	case len(l.ID) != 2 || l.Action == "":
		return errors.New(`expected an event with "id": [incarnation, number] and "action"`)
	}
	if want := []int{len(p.starts), len(p.events) - p.starts[len(p.starts)-1] + 1}; !slices.Equal(l.ID, want) {
		return fmt.Errorf("event %d of incarnation %d, expected event %d of incarnation %d: %s", l.ID[1], l.ID[0], want[1], want[0], causes)
	}
	e := &recorded{process: p, line: number, time: l.Time, action: l.Action}
	p.events = append(p.events, e)
	return e.fill(l)
}

func (e *recorded) fill(l *recordedLine) (err error) {
	for _, name := range slices.Sorted(maps.Keys(l.After)) {
		id := l.After[name]
		if len(id) != 2 || id[0] < 1 || id[1] < 0 {
			return fmt.Errorf(`"after" has %v for %s, expected [incarnation, number]`, id, name)
		}
		e.after = append(e.after, dependency{name: name, incarnation: id[0], event: id[1]})
	}
	if e.args, err = allFromJSON(l.Args); err != nil {
		return fmt.Errorf("arguments: %w", err)
	}
	for _, s := range l.State {
		values, err := allFromJSON(append(s.At, s.Is))
		if err != nil {
			return fmt.Errorf("the variable %s: %w", s.Var, err)
		}
		e.changes = append(e.changes, change{s.Var, values[:len(s.At)], values[len(s.At)]})
	}
	return nil
}
