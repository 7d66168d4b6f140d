package mesh

import (
	"container/heap"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/sample"
)

// world runs nodes in virtual time, without goroutines.
type world struct {
	testing.TB
	random    *rand.Rand
	protocol  *detector.Protocol
	now       time.Duration
	agenda    agenda
	processes []*process // that run
	at        map[string]*process
	closed    map[string]bool // addresses that refuse knocks
	loss      float64
	cut       func(from, to string) bool
	bytes     int
}

type process struct {
	*Node
	seeds                 []string
	started, wakes, thaws time.Duration
	changes               [Failed + 1]int
	messages              []Message
	joined                *JoinResult // the last one
}

type appointment struct {
	at time.Duration
	do func()
}

type agenda []appointment

func (a agenda) Len() int           { return len(a) }
func (a agenda) Less(i, j int) bool { return a[i].at < a[j].at }
func (a agenda) Swap(i, j int)      { a[i], a[j] = a[j], a[i] }
func (a *agenda) Push(x any)        { *a = append(*a, x.(appointment)) }
func (a *agenda) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}

// newWorld forms a cluster of m0, m1, ..., whose names are their addresses. They
// start within one second, with m0 as their seed.
func newWorld(t testing.TB, size int) *world {
	protocol, err := detector.New(detector.Config{Suspicion: 5, Tolerance: 4})
	require.NoError(t, err)
	w := &world{TB: t, random: rand.New(rand.NewPCG(sample.Seed(t), 0)), protocol: protocol, at: map[string]*process{}, closed: map[string]bool{}}
	for i := range size {
		w.join(fmt.Sprint("m", i))
		w.run(time.Second / time.Duration(size))
	}
	w.converge(2 * time.Second)
	return w
}

func (w *world) join(name string) *process { return w.start(Member{Name: name, Addr: name}, "m0") }

func (w *world) start(m Member, seeds ...string) *process {
	c := Config{Self: m, Protocol: w.protocol, HasSeeds: len(seeds) > 0}
	binary.BigEndian.PutUint64(c.Secret[:], w.random.Uint64())
	return w.startWith(c, seeds...)
}

func (w *world) startWith(c Config, seeds ...string) *process {
	p := &process{Node: New(c), seeds: seeds, started: w.now}
	w.processes, w.at[c.Self.Addr] = append(w.processes, p), p
	delete(w.closed, c.Self.Addr)
	w.call(p, p.Tick)
	return p
}

func (w *world) powerOff(p *process) {
	delete(w.at, p.self.Addr)
	w.processes = slices.DeleteFunc(w.processes, func(other *process) bool { return other == p })
}

func (w *world) kill(p *process) {
	w.powerOff(p)
	w.closed[p.self.Addr] = true
}

func (w *world) later(at time.Duration, p *process, f func(time.Duration)) {
	heap.Push(&w.agenda, appointment{at, func() { w.call(p, f) }})
}

// call calls f once the process is not paused, and performs the effects.
func (w *world) call(p *process, f func(now time.Duration)) {
	if w.at[p.self.Addr] != p {
		return
	}
	if w.now < p.thaws {
		w.later(p.thaws, p, f)
		return
	}
	f(w.now - p.started)
	e := p.Take()
	for _, s := range e.Sends {
		w.send(p.self.Addr, s)
	}
	for _, event := range e.Events {
		p.changes[event.Change]++
	}
	p.messages = append(p.messages, e.Messages...)
	if e.Joined != nil {
		p.joined = e.Joined
	}
	for _, addr := range e.Knocks {
		if w.closed[addr] {
			w.later(w.now+time.Millisecond, p, func(now time.Duration) { p.Refused(now, addr) })
		}
	}
	if e.Resolve {
		w.later(w.now, p, func(now time.Duration) { p.Resolved(now, p.seeds) })
	}
	if wakes := p.started + p.Deadline(); wakes != p.wakes {
		p.wakes = wakes
		w.later(max(wakes, w.now), p, p.Tick)
	}
	if p.HasLeft() {
		w.kill(p)
	}
}

func (w *world) send(from string, s Send) {
	w.bytes += len(s.Packet)
	to := w.at[s.Addr]
	if to == nil || w.random.Float64() < w.loss || w.cut != nil && w.cut(from, s.Addr) {
		return
	}
	w.later(w.now+time.Millisecond+time.Duration(w.random.IntN(1e6)), to, func(now time.Duration) {
		if err := to.Receive(now, from, s.Packet); err != nil { // also if it exceeds MaxPacket
			w.Fatal(err)
		}
	})
}

func (w *world) run(d time.Duration) {
	end := w.now + d
	for len(w.agenda) > 0 && w.agenda[0].at <= end {
		next := heap.Pop(&w.agenda).(appointment)
		w.now = next.at
		next.do()
	}
	w.now = end
}

// converge returns how long it takes until each process lists exactly the running ones.
func (w *world) converge(limit time.Duration) time.Duration {
	w.Helper()
	begun := w.now
	miscounts := func(p *process) bool { return !p.Ready() || len(p.live)+1 != len(w.processes) }
	differs := func(p *process) bool {
		return len(p.holders) != len(p.live) || slices.ContainsFunc(p.live, func(m *peer) bool {
			actual := w.at[m.Addr]
			return actual == nil || actual.id != m.id || actual.self != m.Member || !p.isVisible(m)
		})
	}
	for slices.ContainsFunc(w.processes, miscounts) || slices.ContainsFunc(w.processes, differs) {
		require.Less(w, w.now-begun, limit, "the members do not agree")
		w.run(100 * time.Millisecond)
	}
	return w.now - begun
}

// count returns how many events of a kind the running processes have had.
func (w *world) count(c Change) (sum int) {
	for _, p := range w.processes {
		sum += p.changes[c]
	}
	return sum
}

// traffic returns the bytes that a member sends in a second.
func (w *world) traffic() int {
	before := w.bytes
	w.run(30 * time.Second)
	return (w.bytes - before) / 30 / len(w.processes)
}

func (w *world) partition(side ...string) {
	w.cut = func(from, to string) bool { return slices.Contains(side, from) != slices.Contains(side, to) }
}
