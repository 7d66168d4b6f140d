package check

import (
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// run is a search or a simulation, as TLCGet and TLCSet see it.
type run interface {
	// statistics returns the numbers of TLCGet("stats"). TLCGet also returns
	// each of them by its name.
	statistics() map[string]int64
	// configuration returns the fields of TLCGet("config").
	configuration() map[string]datum.Datum
	// hosts returns the hosts of all workers while only one of them works, and
	// nil otherwise.
	hosts() []*host
	// quit ends the run for TLCSet("exit", TRUE).
	quit()
	print(line string)
	// interrupted is true after the context of the run has ended.
	interrupted() *atomic.Bool
}

// host provides TLCGet, TLCSet, printing and random numbers to the evaluators
// of one goroutine.
type host struct {
	run       run
	worker    int
	level     int // of the current state
	registers map[int64]datum.Datum
	named     map[string]datum.Datum
	// chance is the source of random numbers for the states that are yielded.
	// It is seeded again for each state that is expanded.
	chance rand.PCG
	// replaying is true for hosts of behaviors that are computed again. Such
	// hosts print nothing, and cannot end the run.
	replaying bool
}

func newHost(r run, worker int) *host {
	return &host{run: r, worker: worker, registers: map[int64]datum.Datum{}, named: map[string]datum.Datum{}}
}

// replayer returns a host for a behavior that is computed again.
func (h *host) replayer() *host {
	return &host{run: h.run, worker: h.worker, registers: maps.Clone(h.registers), named: maps.Clone(h.named), replaying: true}
}

// forStates returns the host for an evaluator that yields states.
func (h *host) forStates() eval.Host { return h.with(&h.chance) }

// forFormulas returns the host for other evaluators. Their random numbers do
// not influence the states.
func (h *host) forFormulas() eval.Host { return h.with(rand.NewPCG(0, uint64(h.worker))) }

func (h *host) with(chance rand.Source) eval.Host {
	host := eval.Host{Print: h.print, Get: h.get, Set: h.set, Registers: h.registers, Random: rand.New(chance)}
	if !h.replaying {
		host.Stop = h.run.interrupted()
	}
	return host
}

// share copies the registers to the other workers.
func (h *host) share(others []*host) {
	for _, o := range others {
		maps.Copy(o.registers, h.registers)
		maps.Copy(o.named, h.named)
	}
}

// exitLimit is the reason in Result.Limit if the specification ended the run.
const exitLimit = `TLCSet("exit", TRUE)`

// namedPrefix is the prefix of the keys of registers that have a name.
const namedPrefix = "s:"

// get returns TLCGet of a string.
func (h *host) get(what string) (datum.Datum, bool) {
	switch what {
	case "level":
		return datum.Int(int64(h.level)), true
	case "stats":
		fields := map[string]datum.Datum{"worker": datum.Int(int64(h.worker))}
		for name, n := range h.run.statistics() {
			fields[name] = datum.Int(n)
		}
		return record(fields), true
	case "config":
		return record(h.run.configuration()), true
	case "all":
		return h.all()
	case "initial":
		return datum.Datum{}, false
	case "-Dtlc2.tool.impl.Tool.cdot":
		return datum.String("true"), true // with this property TLC evaluates A \cdot B; this engine always does
	}
	if strings.HasPrefix(what, namedPrefix) {
		v, ok := h.named[what]
		return v, ok
	}
	n, ok := h.run.statistics()[what]
	return datum.Int(n), ok
}

// all returns the function from the numbers of registers to the sequences of
// their values, one value for each worker. If a worker has no value, this
// worker's value takes its place.
func (h *host) all() (datum.Datum, bool) {
	workers := h.run.hosts()
	var keys, values []datum.Datum
	for _, n := range slices.Sorted(maps.Keys(h.registers)) {
		var each []datum.Datum
		for _, w := range workers {
			v, ok := w.registers[n]
			if !ok {
				v = h.registers[n]
			}
			each = append(each, v)
		}
		keys, values = append(keys, datum.Int(n)), append(values, datum.Tuple(each))
	}
	return datum.Pairs(keys, values), workers != nil
}

func record(fields map[string]datum.Datum) datum.Datum {
	var keys, values []datum.Datum
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		keys, values = append(keys, datum.String(name)), append(values, fields[name])
	}
	return datum.Pairs(keys, values)
}

// set does TLCSet of a string.
func (h *host) set(what string, v datum.Datum) bool {
	switch {
	case strings.HasPrefix(what, namedPrefix):
		h.named[what] = v
	case what == "exit":
		if v.Kind() == datum.KindBool && v.Bool() && !h.replaying {
			h.run.quit()
		}
	default:
		return false
	}
	return true
}

func (h *host) print(line string) {
	if !h.replaying {
		h.run.print(line)
	}
}

// printer writes the lines of several goroutines.
type printer struct {
	mu sync.Mutex
	w  io.Writer // nil discards the lines
}

func (p *printer) print(line string) {
	if p.w == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = io.WriteString(p.w, line+"\n") // an error of the output cannot be reported to anybody
}

// Values that TLCGet returns about a search.

func (s *search) statistics() map[string]int64 {
	return map[string]int64{
		"generated": s.generated(), "distinct": s.distinct(), "queue": s.queue(), "initial": s.initial.Load(),
		"diameter": s.diameter.Load(), "duration": int64(time.Since(s.start) / time.Second),
	}
}

func (s *search) configuration() map[string]datum.Datum {
	return map[string]datum.Datum{
		"mode": datum.String("bfs"), "deadlock": datum.Bool(s.spec.CheckDeadlock), "worker": datum.Int(int64(len(s.workers))),
		"seed": datum.String("0"), "fingerprint": datum.String("0"), "install": datum.String(""),
	}
}

func (s *search) hosts() (all []*host) {
	for _, w := range s.workers {
		if s.alone {
			all = append(all, w.host)
		}
	}
	return all
}

func (s *search) interrupted() *atomic.Bool { return &s.canceled }

func (s *search) quit() { s.end(exitLimit, true) }

func (s *search) print(line string) { s.out.print(line) }

// Values that TLCGet returns about a simulation.

func (s *simulation) statistics() map[string]int64 {
	return map[string]int64{
		"generated": s.generated(), "traces": s.taken(), "diameter": s.taken(), "distinct": -1,
		"duration": int64(time.Since(s.start) / time.Second),
	}
}

func (s *simulation) configuration() map[string]datum.Datum {
	mode := "simulate"
	if s.o.Generate {
		mode = "generate"
	}
	return map[string]datum.Datum{
		"mode": datum.String(mode), "deadlock": datum.Bool(s.spec.CheckDeadlock), "worker": datum.Int(int64(len(s.walkers))),
		"seed": datum.String(strconv.FormatUint(s.o.Seed, 10)), "depth": datum.Int(int64(s.o.Depth)), "traces": datum.Int(s.o.Traces),
		"aril": datum.String("0"), "install": datum.String(""),
	}
}

func (s *simulation) hosts() (all []*host) {
	for _, w := range s.walkers {
		if s.alone {
			all = append(all, w.host)
		}
	}
	return all
}

func (s *simulation) interrupted() *atomic.Bool { return &s.canceled }

func (s *simulation) quit() {
	s.quitting.Store(true)
	s.stopped.Store(true)
}

func (s *simulation) print(line string) { s.out.print(line) }
