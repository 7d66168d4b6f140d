package detector_test

import (
	"container/heap"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

// group is a group in virtual time. Messages take 1 ms, and each is sent and
// read in its encoding.
type group struct {
	t        testing.TB
	protocol *detector.Protocol
	now      time.Duration
	queue    queue
	hosts    map[machine.NodeID]*member
	// lost says whether a message is lost, nil for never.
	lost func(from, to machine.NodeID) bool
	// told are the changes that applications were told of.
	told     []told
	messages int
	bytes    int
	buffer   []byte
	out      machine.Output
}

// told is a change that the application at a node was told of.
type told struct {
	node machine.NodeID
	at   time.Duration
	detector.Change
}

// member is the host of a machine.
type member struct {
	id      machine.NodeID
	machine machine.Machine
	storage machine.Durable
	timers  map[machine.Timer]int
	// paused is when it continues.
	paused time.Duration
	life   int
}

// task is a message or a timer.
type task struct {
	at    time.Duration
	order int
	to    *member
	life  int
	in    machine.Input
	raw   []byte
	from  machine.NodeID
}

type queue struct {
	tasks []task
	count int
}

func (q *queue) Len() int { return len(q.tasks) }
func (q *queue) Less(i, j int) bool {
	a, b := &q.tasks[i], &q.tasks[j]
	return a.at < b.at || a.at == b.at && a.order < b.order
}
func (q *queue) Swap(i, j int) { q.tasks[i], q.tasks[j] = q.tasks[j], q.tasks[i] }
func (q *queue) Push(x any)    { q.tasks = append(q.tasks, x.(task)) }
func (q *queue) Pop() any {
	last := len(q.tasks) - 1
	x := q.tasks[last]
	q.tasks = q.tasks[:last]
	return x
}

func (q *queue) add(t task) int {
	q.count++
	t.order = q.count
	heap.Push(q, t)
	return q.count
}

// newGroup starts the members from 1 to n, all of which know each other. They
// start at different times of the first interval.
func newGroup(t testing.TB, n int, c detector.Config) *group {
	t.Helper()
	for i := range n {
		c.Members = append(c.Members, machine.NodeID(i+1))
	}
	protocol, err := detector.New(c)
	require.NoError(t, err)
	g := &group{t: t, protocol: protocol, hosts: map[machine.NodeID]*member{}}
	for _, id := range c.Members {
		g.hosts[id] = &member{id: id, storage: protocol.Empty(id), timers: map[machine.Timer]int{}}
		g.now = time.Duration(uint64(id)*2654435761%1000) * time.Millisecond
		g.start(id)
	}
	g.now = 0
	return g
}

// start starts a process from its storage.
func (g *group) start(id machine.NodeID) {
	h := g.hosts[id]
	g.out.Reset()
	h.machine = g.protocol.Recover(id, h.storage.Clone(), &g.out)
	g.carryOut(h)
}

// crash ends a process.
func (g *group) crash(id machine.NodeID) {
	h := g.hosts[id]
	h.machine = nil
	h.life++
	clear(h.timers)
}

func (g *group) step(h *member, in machine.Input) {
	g.out.Reset()
	h.machine.Step(machine.At{Now: g.now, Input: in}, &g.out)
	g.carryOut(h)
}

// carryOut makes records durable at once.
func (g *group) carryOut(h *member) {
	for _, s := range g.out.Sends {
		g.buffer = s.Message.AppendTo(g.buffer[:0])
		g.messages++
		g.bytes += len(g.buffer)
		if to := g.hosts[s.To]; to != nil && (g.lost == nil || !g.lost(h.id, s.To)) {
			g.queue.add(task{at: g.now + time.Millisecond, to: to, raw: append([]byte(nil), g.buffer...), from: h.id})
		}
	}
	for _, c := range g.out.Timers {
		delete(h.timers, c.Timer)
		if !c.Stop {
			least, _ := g.protocol.Timeout(c.Timer)
			h.timers[c.Timer] = g.queue.add(task{at: g.now + least, to: h, life: h.life, in: machine.Fire{Timer: c.Timer}})
		}
	}
	for _, a := range g.out.Applies {
		g.told = append(g.told, told{h.id, g.now, a.Command.(detector.Change)})
	}
	if len(g.out.Records) > 0 {
		for _, r := range g.out.Records {
			require.NoError(g.t, h.storage.Add(r))
		}
		g.step(h, machine.Persisted{Seq: g.out.Seq})
	}
}

// run lets time pass.
func (g *group) run(d time.Duration) {
	end := g.now + d
	for len(g.queue.tasks) > 0 && g.queue.tasks[0].at <= end {
		t := heap.Pop(&g.queue).(task)
		g.now = max(g.now, t.at)
		h := t.to
		if h.machine == nil {
			continue
		}
		if h.paused > g.now {
			t.at = h.paused
			if t.raw != nil {
				t.at += time.Millisecond // timers fire before the network is read
			}
			heap.Push(&g.queue, t)
			continue
		}
		if t.raw != nil {
			m, err := detector.Codec{}.DecodeMessage(t.raw)
			require.NoError(g.t, err)
			g.step(h, machine.Receive{From: t.from, Message: m})
			continue
		}
		fire := t.in.(machine.Fire)
		if t.life == h.life && h.timers[fire.Timer] == t.order {
			delete(h.timers, fire.Timer)
			g.step(h, fire)
		}
	}
	g.now = end
}

// thinks returns what one member thinks of another.
func (g *group) thinks(at, of machine.NodeID) detector.Member {
	m, known := g.hosts[at].machine.(detector.Node).Member(of)
	require.True(g.t, known, "%d does not know %d", at, of)
	return m
}

// mistakes lists what running members think wrongly of others.
func (g *group) mistakes() (all []string) {
	for id := machine.NodeID(1); int(id) <= len(g.hosts); id++ {
		if g.hosts[id].machine == nil {
			continue
		}
		for _, m := range g.hosts[id].machine.(detector.Node).Members() {
			if runs := g.hosts[m.ID].machine != nil; runs != (m.Status == detector.Alive) {
				all = append(all, fmt.Sprintf("%d thinks that %v", id, m))
			}
		}
	}
	return all
}

// deaths returns the deaths that applications were told of.
func (g *group) deaths() (all []told) {
	for _, one := range g.told {
		if one.Status == detector.Dead {
			all = append(all, one)
		}
	}
	return all
}

// TestCostsDoNotGrow: each member sends two messages in an interval, in groups of
// any size, and all hear of a crash soon.
func TestCostsDoNotGrow(t *testing.T) {
	for n, within := range map[int]time.Duration{10: 5 * time.Second, 100: 8 * time.Second, 1000: 12 * time.Second} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			if n > 100 {
				sample.Deep(t)
			}
			g := newGroup(t, n, detector.Config{})
			g.run(10 * time.Second)
			require.Empty(t, g.told)
			messages, bytes := g.messages, g.bytes
			g.run(10 * time.Second)
			// The table is sent once in n-1 intervals, in parts of 200 members.
			require.InDelta(t, 2+float64((n+199)/200)/float64(n-1), float64(g.messages-messages)/float64(n)/10, 0.1)
			require.Less(t, float64(g.bytes-bytes)/float64(n)/10, 100.0)
			crashed := g.now
			g.crash(5)
			g.run(within)
			require.Empty(t, g.mistakes())
			deaths := g.deaths()
			require.Len(t, deaths, n-1)
			g.run(10 * time.Second) // until all rumors are known
			messages = g.messages
			g.run(10 * time.Second)
			require.Less(t, float64(g.messages-messages)/float64(n)/10, 2.5, "few call the dead")
			t.Logf("detected after %v, and known to all after %v", deaths[0].at-crashed, deaths[n-2].at-crashed)
		})
	}
}

// TestSuspectsHaveTimeToSpeak: members that send heartbeats suspect a silent one
// first, and take it for dead two intervals later.
func TestSuspectsHaveTimeToSpeak(t *testing.T) {
	g := newGroup(t, 3, detector.Config{Heartbeats: estimate.Fixed{Timeout: 3 * time.Second}})
	g.run(5 * time.Second)
	require.Empty(t, g.told)
	crashed := g.now
	g.crash(3)
	g.run(4 * time.Second)
	require.Len(t, g.told, 2)
	require.Equal(t, detector.Suspect, g.told[0].Status)
	require.Equal(t, detector.Suspect, g.told[1].Status)
	g.run(4 * time.Second)
	deaths := g.deaths()
	require.Len(t, deaths, 2)
	for _, death := range deaths {
		require.GreaterOrEqual(t, death.at-crashed, 4*time.Second)
	}
	require.Empty(t, g.mistakes())
}

// TestNobodyIsSuspectedWhileAllIsWell: each method knows the interval of the
// detector.
func TestNobodyIsSuspectedWhileAllIsWell(t *testing.T) {
	for _, method := range []estimate.Settings{
		estimate.Fixed{Timeout: 700 * time.Millisecond}, estimate.Chen{Margin: 400 * time.Millisecond}, estimate.Phi{Threshold: 8},
	} {
		t.Run(method.String(), func(t *testing.T) {
			g := newGroup(t, 3, detector.Config{Interval: time.Second / 4, Heartbeats: method})
			g.run(time.Minute)
			require.LessOrEqual(t, len(g.told), 2*len(g.hosts), "a few messages are lost")
			require.Empty(t, g.mistakes())
			g.crash(3)
			g.run(3 * time.Second)
			require.Len(t, g.deaths(), 2)
		})
	}
}
