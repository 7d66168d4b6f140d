package trace

import (
	"fmt"
	"slices"
	"strings"
)

// cut is a position in a recording: for each process, the number of its events
// that have been taken.
type cut []int

// missing returns a dependency of the event that is not in the cut, or nil if
// the clocks allow the event.
func (c cut) missing(e *recorded) *dependency {
	for i := range e.after {
		if d := &e.after[i]; c[d.process] < d.count {
			return d
		}
	}
	return nil
}

// ready returns the next event of a process, if the clocks allow it.
func (c cut) ready(p *process) *recorded {
	if at := c[p.index]; at < len(p.events) && c.missing(p.events[at]) == nil {
		return p.events[at]
	}
	return nil
}

// link resolves the dependencies, and checks that they allow some order.
func (r *Recording) link() error {
	byName := map[string]*process{}
	for _, p := range r.processes {
		if other := byName[p.name]; other != nil {
			return &RecordingError{File: p.file, Err: fmt.Errorf("process %s is also in %s: expected one file for each process", p.name, other.file)}
		}
		byName[p.name] = p
	}
	for _, p := range r.processes {
		for _, e := range p.events {
			for i := range e.after {
				if err := e.after[i].resolve(e, byName[e.after[i].name]); err != nil {
					return err
				}
			}
		}
	}
	c := make(cut, len(r.processes))
	for moved := true; moved; {
		moved = false
		for _, p := range r.processes {
			for c.ready(p) != nil {
				c[p.index]++
				moved = true
			}
		}
	}
	for _, p := range r.processes {
		if c[p.index] < len(p.events) {
			return r.cycle(c, p)
		}
	}
	return nil
}

func (d *dependency) resolve(e *recorded, p *process) error {
	if p == nil {
		return e.errorf("the event follows one of process %s, whose file is missing: pass the files of all processes", d.name)
	}
	end := len(p.events)
	if d.incarnation < len(p.starts) {
		end = p.starts[d.incarnation]
	}
	if d.incarnation > len(p.starts) || d.event > end-p.starts[d.incarnation-1] {
		return e.errorf("the event follows event %d of incarnation %d of %s, which %s lacks: that file is incomplete, or from another run",
			d.event, d.incarnation, d.name, p.file)
	}
	d.process, d.count = p.index, p.starts[d.incarnation-1]+d.event
	return nil
}

// cycle describes a cycle among the next events of a cut that cannot advance.
func (r *Recording) cycle(c cut, p *process) error {
	var path []*recorded
	for {
		e := p.events[c[p.index]]
		if first := slices.Index(path, e); first >= 0 {
			var places []string
			for _, other := range append(path[first+1:], e) {
				places = append(places, fmt.Sprintf("%s:%d", other.process.file, other.line))
			}
			return e.errorf("the clocks are cyclic: the event follows %s; the files may be from different runs", strings.Join(places, ", which follows "))
		}
		path = append(path, e)
		p = r.processes[c.missing(e).process]
	}
}
