package wal

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/step"
	"github.com/tenet-go/tenet/tla/value"
)

// world is a state of spec/wal/WAL.tla with real bytes. The log decides what is
// written and recovered. The test adds only the faults and the history.
type world struct {
	file              *blockFile
	disk, cache, boot blocks // boot is the cache when the process started
	status            string
	outcome           // of the last call of the log
	written, acked    []int
	appended, stops   int
	corrupted         bool
}

func (w world) state() value.State {
	var todo, verdict []value.Value
	for _, batch := range w.todo {
		todo = append(todo, w.file.value(batch))
	}
	for _, v := range w.verdict {
		verdict = append(verdict, value.String(v))
	}
	var fields []value.Field
	for name, v := range map[string]value.Value{
		"size": w.file.sizes, "disk": w.file.value(w.disk), "cache": w.file.value(w.cache),
		"todo": value.Tuple(todo...), "status": value.String(w.status), "verdict": value.Set(verdict...),
		"log": sequence(w.log), "staged": value.Number(w.staged), "slot": value.Number(w.slot),
		"written": sequence(w.written), "acked": sequence(w.acked),
		"corrupted": value.Bool(w.corrupted), "stops": value.Number(w.stops),
	} {
		fields = append(fields, value.Field{Name: name, Value: v})
	}
	return value.NewState(fields...)
}

func sequence(frames []int) value.Value {
	var all []value.Value
	for _, f := range frames {
		all = append(all, value.Number(f))
	}
	return value.Tuple(all...)
}

// moves are the steps from a world, by action. They run when they are called.
type moves map[machine.Action][]func() world

func (c *conformance) moves(w world) moves {
	m := moves{}
	add := func(action machine.Action, change func(n *world)) {
		m[action] = append(m[action], func() world { n := w; change(&n); return n })
	}
	if w.status == "open" && len(w.todo) == 0 {
		if len(w.log) < c.frames {
			add("Write", func(n *world) {
				n.appended++
				n.outcome, _ = n.run(c.t)
				n.written = n.log
			})
		}
		add("Close", func(n *world) { _, n.todo = n.run(c.t); n.status = "closed" })
	}
	switch {
	case w.status == "down":
		add("Recover", func(n *world) {
			n.boot, n.appended, n.status = n.cache, 0, "open"
			if n.outcome, _ = n.run(c.t); slices.Contains(n.verdict, "corrupt") {
				n.status = "refused"
			}
		})
		if w.file.value(w.cache) != w.file.value(w.disk) {
			add("PowerLoss", func(n *world) { n.cache = n.disk })
		} else if !w.corrupted {
			used := w.file.differing(w.disk, make(blocks, len(w.disk)))
			for i, from := range used {
				for _, to := range used[i:] {
					add("Corrupt", func(n *world) {
						n.disk = w.file.zeroed(n.disk, from, to)
						n.cache, n.corrupted = n.disk, true
					})
				}
			}
		}
	case w.status != "refused" && w.stops < c.stops:
		batch := make(blocks, len(w.disk))
		if len(w.todo) > 0 {
			batch = w.todo[0]
			add("Sync", func(n *world) {
				n.disk, n.cache, n.todo, n.verdict = n.disk.with(batch), n.cache.with(batch), n.todo[1:], nil
				if len(n.todo) == 0 {
					n.acked, n.written, n.corrupted = n.log, n.log, false
				}
			})
		}
		for _, kept := range w.file.subsets(batch, w.disk) {
			add("Stop", func(n *world) {
				n.disk, n.cache, n.outcome, n.status = n.disk.with(kept), n.cache.with(batch), outcome{}, "down"
				n.stops++
			})
		}
	}
	return m
}

// conformance checks steps of the log against a model.
type conformance struct {
	t             *testing.T
	model         *tla.Model
	stepper       *step.Stepper
	frames, stops int
	reached       map[string]bool
}

func newConformance(t *testing.T, name string) *conformance {
	c := &conformance{t: t, reached: map[string]bool{}}
	var err error
	c.model, err = tla.Load(spec.Files, "wal/"+name+".cfg")
	require.NoError(t, err)
	c.stepper, err = c.model.Stepper()
	require.NoError(t, err)
	bounds, err := c.model.Evaluate("<<Frames, MaxStops>>")
	require.NoError(t, err)
	_, err = fmt.Sscanf(fmt.Sprint(bounds), "<<%d, %d>>", &c.frames, &c.stops)
	require.NoError(t, err)
	return c
}

// initial returns a new log for each choice of sizes.
func (c *conformance) initial(sizes ...string) (all []world) {
	if len(sizes) == c.frames {
		file, empty := newBlockFile(c.t, sizes)
		w := world{file: file, disk: empty, cache: empty, status: "down"}
		require.NoError(c.t, c.stepper.Initial(w.state()))
		return []world{w}
	}
	for _, size := range slices.Sorted(maps.Keys(frameSizes)) {
		all = append(all, c.initial(append(slices.Clip(sizes), size)...)...)
	}
	return all
}

// goals keep the invariants from holding vacuously.
var goals = map[string]func(w world) bool{
	"an intact log is recovered":       func(w world) bool { return len(w.verdict) == 0 && len(w.log) == len(w.file.frames) },
	"a torn frame is dropped":          func(w world) bool { return slices.Contains(w.verdict, "dropped") && !w.corrupted },
	"a torn frame is completed":        func(w world) bool { return slices.Contains(w.verdict, "restored") && !w.corrupted },
	"a corrupt frame is repaired":      func(w world) bool { return slices.Contains(w.verdict, "repaired") },
	"corruption is reported":           func(w world) bool { return w.status == "refused" && len(w.acked) > 0 },
	"an unacknowledged frame is kept":  func(w world) bool { return len(w.log) > len(w.acked) },
	"corruption comes with a torn end": func(w world) bool { return slices.Contains(w.verdict, "dropped") && w.corrupted },
}

// take makes a move from w, and checks it against the spec.
func (c *conformance) take(w world, action machine.Action, move func() world) world {
	next := move()
	require.NoError(c.t, c.stepper.Step(action, w.state(), next.state()))
	for name, reached := range goals {
		if action == "Recover" && reached(next) {
			c.reached[name] = true
		}
	}
	return next
}

func (c *conformance) requireGoals() {
	require.Equal(c.t, slices.Sorted(maps.Keys(goals)), slices.Sorted(maps.Keys(c.reached)))
}

func TestRandomBehaviorsFollowTheSpec(t *testing.T) {
	c, random := newConformance(t, "MCOneStop"), rand.New(rand.NewPCG(1, 1))
	initial := c.initial()
	for range 400 {
		w := initial[random.IntN(len(initial))]
		for m := c.moves(w); len(m) > 0; m = c.moves(w) {
			actions := slices.Sorted(maps.Keys(m))
			action := actions[random.IntN(len(actions))]
			// Most behaviors should write before they end.
			if w.stops == 0 && slices.Contains([]machine.Action{"Close", "Stop", "Corrupt"}, action) && random.IntN(8) > 0 {
				continue
			}
			w = c.take(w, action, m[action][random.IntN(len(m[action]))])
		}
	}
	c.requireGoals()
}

var large = flag.Bool("large", false, "check all behaviors of the large models too")

// Each step of the log is a step of the spec, and both reach as many states.
func TestAllBehaviorsFollowTheSpec(t *testing.T) {
	sample.Deep(t)
	models := []string{"MCThreeStops"}
	if *large {
		models = append(models, "MCTwoStops", "MCOneStop")
	}
	for _, name := range models {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, seen := newConformance(t, name), map[value.Value]bool{}
			var visit func(w world)
			visit = func(w world) {
				key := w.state().Record()
				if seen[key] {
					return
				}
				seen[key] = true
				m := c.moves(w)
				for _, action := range slices.Sorted(maps.Keys(m)) {
					for _, move := range m[action] {
						visit(c.take(w, action, move))
					}
				}
			}
			for _, w := range c.initial() {
				visit(w)
			}
			r, err := c.model.Check(t.Context(), check.Options{})
			require.NoError(t, err)
			require.Equal(t, check.OK, r.Verdict)
			require.Len(t, seen, int(r.Stats.Distinct))
			c.requireGoals()
		})
	}
}

// outcome is what the log has done in a call, and its state afterwards.
type outcome struct {
	todo         []blocks
	log          []int
	staged, slot int
	verdict      []string
}

// run repeats the process of w: it opens the log and appends its frames. It
// returns the outcome of the last call, and the writes of a Close after it.
func (w world) run(t *testing.T) (o outcome, closing []blocks) {
	file := &recorder{layout: w.file, bytes: make([]byte, firstFrame-framesBegin+specSegmentBytes)}
	copy(file.bytes, bytes.Join(w.boot, nil))
	persisted := make(chan error)
	var l *Log
	l, err := Open(oneFile{file: file}, Options{
		SegmentBytes: specSegmentBytes,
		Failed:       func(err error) { persisted <- err },
		Persisted: func(uint64, machine.Seq) {
			o.todo, o.staged, o.slot, o.verdict = file.take(), len(l.staged)/frameSizes["small"], l.slot, nil
			persisted <- nil
		},
	})
	if errors.As(err, new(*DamageError)) || errors.As(err, new(*VersionError)) {
		return outcome{verdict: []string{"corrupt"}}, nil
	}
	require.NoError(t, err)
	o.todo = file.take()
	for verdict, note := range map[string]string{"repaired": "was corrupt", "restored": "crash or corrupt", "dropped": "was dropped"} {
		if strings.Contains(l.Stats().Recovery, note) {
			o.verdict = append(o.verdict, verdict)
		}
	}
	for _, record := range replay(t, l, 1) {
		o.log = append(o.log, int(record[0]))
		require.Equal(t, w.file.record(int(record[0])), record)
	}
	for range w.appended {
		o.log = append(o.log, 10*w.stops+len(o.log)+1)
		l.Append(1, 1, texts(w.file.record(o.log[len(o.log)-1])))
		require.NoError(t, <-persisted)
	}
	require.NoError(t, l.Close())
	return o, file.take()
}
