package follow

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// fork returns an independent copy of c that reads further operations by answers.
func (c *Checker) fork(answers account.Answers) *Checker {
	f := new(*c)
	f.reading = c.readingOf(answers)
	f.start = start{released: c.released}
	f.status.Violations, f.status.Doubts = slices.Clone(c.status.Violations), slices.Clone(c.status.Doubts)
	f.objects, f.byKey = nil, map[history.Value]*object{}

	copies := map[*operation]*operation{nil: nil}
	copyOf := func(op *operation) *operation {
		if _, copied := copies[op]; !copied {
			copies[op] = new(*op)
			copies[op].object = f.byKey[op.Key]
		}
		return copies[op]
	}
	for _, original := range c.objects {
		o := new(*original)
		f.objects, f.byKey[o.key] = append(f.objects, o), o
		if o.stream != nil {
			o.stream = new(*o.stream)
		}
		o.queue, o.recent, o.open = slices.Clone(o.queue), slices.Clone(o.recent), maps.Clone(o.open)
		for i, m := range o.queue {
			o.queue[i].op = copyOf(m.op)
		}
		for i, op := range o.recent {
			o.recent[i] = copyOf(op)
		}
		for number, op := range o.open {
			o.open[number] = copyOf(op)
		}
	}
	f.current, f.pairing = copyOf(c.current), new(*c.pairing)
	f.pairing.replace() // gives it its own builder and map
	for id, op := range f.pairing.open {
		f.pairing.open[id] = copyOf(op)
	}
	return f
}
