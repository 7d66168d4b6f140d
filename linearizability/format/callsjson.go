package format

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/json"
	"github.com/tenet-go/tenet/linearizability/format/internal/scan"
	"github.com/tenet-go/tenet/linearizability/history"
)

// isCallsJSON reports whether the first object of a text is a whole call: it
// has a start or an end, and is not an invocation, an event of the nemesis or an
// operation of etcd.
func isCallsJSON(text []byte, chosen map[string]string) bool {
	v, _, err := json.NewDecoder(bytes.NewReader(text), scan.Limits{}).DecodeRecord()
	if err != nil || v.Kind() != history.KindMap {
		return false
	}
	get := func(v history.Value, name string) history.Value {
		v, _ = v.Lookup(history.String(name))
		return v
	}
	has := func(v history.Value, want ...role) bool {
		return slices.ContainsFunc(v.Entries(), func(e history.Entry) bool {
			name, _ := e.Key.Text()
			r, _ := roleOf(name, chosen)
			return slices.Contains(want, r)
		})
	}
	if !get(v, "Call").IsNil() && !has(v, roleOp) && !has(get(v, "Input"), roleOp) {
		return false // etcd's
	}
	if process, _ := get(v, "process").Text(); strings.HasPrefix(process, "nemesis") {
		return false
	}
	return get(v, "type") != history.String("invoke") && get(v, "data").Kind() != history.KindList && has(v, roleStart, roleEnd)
}

// jsonCalls reads the objects of CallsJSON.
type jsonCalls struct {
	*calls
	roles map[history.Value]column // by name
	record
}

// column is the result of roleOf.
type column struct {
	name string
	role role
	unit int64
}

func (c *calls) readJSON(r io.Reader) error {
	d, j := json.NewDecoder(r, c.opts.limits()), jsonCalls{calls: c, roles: map[history.Value]column{}}
	for {
		v, line, err := d.DecodeRecord()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return explain(c.name, err)
		case v.Kind() != history.KindMap:
			return fail(c.name, line, fmt.Sprintf("found a %s: expected an object for each call", v.Kind()))
		}
		j.record = record{line: line}
		if err := j.call(v); err != nil {
			return err
		}
		if err := c.add(j.record); err != nil {
			return err
		}
	}
}

func (j *jsonCalls) columnOf(key history.Value) column {
	const maxCached = 1 << 10
	c, known := j.roles[key]
	if !known {
		c.name, _ = key.Text()
		if c.role, c.unit = roleOf(c.name, j.opts.Fields); len(j.roles) < maxCached {
			j.roles[key] = c
		}
	}
	return c
}

// call fills the record from an object. As in Porcupine's operations, the
// operation, key and value may be inside the input, and the result inside the
// output.
func (j *jsonCalls) call(v history.Value) error {
	entries := v.Entries()
	hasOp := func(entries []history.Entry) bool {
		return slices.ContainsFunc(entries, func(e history.Entry) bool { return j.columnOf(e.Key).role == roleOp })
	}
	flat := hasOp(entries)
	nested := !flat && slices.ContainsFunc(entries, func(e history.Entry) bool {
		return j.columnOf(e.Key).role == roleInput && hasOp(e.Value.Entries())
	})
	for _, e := range entries {
		c := j.columnOf(e.Key)
		if c.role == noRole {
			c.role = typeRole(c.name, flat || nested, e.Value, j.opts.Fields)
		}
		if !nested || c.role != roleInput && c.role != roleOutput || e.Value.Kind() != history.KindMap {
			if err := j.set(c, e); err != nil {
				return err
			}
			continue
		}
		for _, e := range e.Value.Entries() {
			inner := j.columnOf(e.Key)
			if inner.role == roleValue {
				inner.role, inner.name = c.role, c.name
			} else if c.role == roleOutput && inner.role < roleOutput { // repeats the request
				inner.role = noRole
			}
			if err := j.set(inner, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// typeRole returns the role of a column named "type": the operation if no other
// column has it, or else the status if v is one.
func typeRole(name string, hasOp bool, v history.Value, chosen map[string]string) role {
	word, _ := v.Text()
	_, isStatus := statuses[canonical(word)]
	switch {
	case canonical(name) != "type":
	case !hasOp && chosen["op"] == "":
		return roleOp
	case isStatus && chosen["status"] == "":
		return roleStatus
	}
	return noRole
}

func (j *jsonCalls) set(c column, e history.Entry) error {
	if c.role == noRole {
		j.ignore(&j.record, e.Key, e.Value)
		return nil
	}
	if earlier := j.cells[c.role]; !earlier.IsNil() && earlier != e.Value {
		j.info.note(fmt.Sprintf("a call has two values for %q; the last one is used", roles[c.role].name))
	}
	j.cells[c.role] = e.Value
	return j.claim(c.role, c.name, c.unit, j.line)
}
