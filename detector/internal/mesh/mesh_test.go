package mesh

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/sample"
)

// bothSizes runs a test in a small and in a large group of the prober.
func bothSizes(t *testing.T, test func(*testing.T, *world)) {
	for _, size := range []int{5, 14} {
		t.Run(fmt.Sprint(size), func(t *testing.T) { test(t, newWorld(t, size)) })
	}
}

func TestOnlyAClosedPortShortensASuspicion(t *testing.T) {
	bothSizes(t, func(t *testing.T, w *world) {
		w.at["m1"].thaws = w.now + 5*time.Second
		w.run(20 * time.Second)
		w.call(w.at["m0"], func(now time.Duration) { w.at["m0"].Refused(now, "m1") }) // not a suspect
		require.Zero(t, w.count(Failed))
		w.kill(w.at["m1"])
		for len(w.at["m0"].suspects)+len(w.at["m0"].departed) == 0 {
			w.run(100 * time.Millisecond)
		}
		w.converge(2 * time.Second)
		w.powerOff(w.at["m2"])
		require.GreaterOrEqual(t, w.converge(20*time.Second), 5*time.Second)
		require.Equal(t, 2*len(w.processes), w.count(Failed))
	})
}

func TestAPartitionedMemberConvincesNobody(t *testing.T) {
	bothSizes(t, func(t *testing.T, w *world) {
		for w.partition("m1"); w.at["m1"].changes[Failed] < 2; {
			w.run(time.Second)
		}
		w.cut = nil
		w.converge(30 * time.Second)
		require.Equal(t, len(w.processes)-1, w.count(Failed)-w.at["m1"].changes[Failed], "only m1 has failed")
	})
}

func TestVerdictsShortenASuspicion(t *testing.T) {
	for name, c := range map[string]struct {
		senders    string
		age, pause time.Duration // of the cluster, and of the suspect
		failed     int
	}{
		"three verdicts":       {"m2 m3 m4", time.Minute, 3 * time.Second, 1},
		"two verdicts":         {"m2 m3 m3", time.Minute, 3 * time.Second, 0},
		"recent arrivals":      {"m2 m3 m4", 0, 3 * time.Second, 0},
		"the suspect responds": {"m2 m3 m4", time.Minute, time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 5)
			w.run(c.age)
			observer, suspect := w.at["m0"], w.at["m1"]
			suspect.thaws = w.now + c.pause
			verdict := detector.News{Member: detector.Member{ID: suspect.id, Incarnation: suspect.card().incarnation, Status: detector.Dead}}
			for sender := range strings.FieldsSeq(c.senders) {
				p := w.at[sender]
				w.call(p, func(time.Duration) { p.sendSwim(p.peers[observer.id], detector.Tell{News: []detector.News{verdict}}) })
			}
			w.run(10 * time.Second)
			w.converge(0)
			suspect.thaws = w.now + 4*time.Second // the verdicts are refuted by now
			w.run(10 * time.Second)
			require.Equal(t, c.failed, w.count(Failed))
		})
	}
}

func TestALongPartitionHeals(t *testing.T) {
	for name, sabotage := range map[string]func(*process){
		"by seeds":        func(p *process) { p.Node.seeds.lost = nil },
		"by lost members": func(p *process) { p.seeds = nil },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 10)
			w.partition("m1", "m2", "m3", "m4")
			w.run(3 * time.Minute)
			require.Len(t, w.at["m1"].peers, 3)
			for _, p := range w.processes {
				sabotage(p)
			}
			w.run(3 * time.Second) // pending greetings end
			w.cut = nil
			w.converge(30 * time.Second)
		})
	}
}

func TestAPausedMemberResurrectsNobody(t *testing.T) {
	bothSizes(t, func(t *testing.T, w *world) {
		w.at["m1"].thaws = w.now + 2*time.Minute
		w.partition("m1")
		w.powerOff(w.at["m2"])
		w.run(2*time.Minute - time.Second)
		w.cut = nil
		require.Empty(t, w.at["m0"].departed)
		joined := w.count(Joined)
		w.converge(30 * time.Second)
		require.Equal(t, joined+len(w.processes)-1, w.count(Joined), "only m1 joins")
		require.Equal(t, 1, w.at["m1"].changes[Failed])
	})
}

func TestHearsayRevivesNobody(t *testing.T) {
	w := newWorld(t, 3)
	a, b, dead := w.at["m0"], w.at["m1"], w.at["m2"]
	w.kill(dead)
	w.converge(6 * time.Second)
	for range 2 { // while it is remembered, and afterwards
		w.call(b, func(time.Duration) {
			b.sendSwim(b.peers[a.id], detector.Tell{News: []detector.News{{Member: detector.Member{ID: dead.id, Incarnation: detector.NewIncarnation(1, 9)}}}})
		})
		w.run(time.Minute)
		require.Equal(t, 2, a.changes[Joined])
	}
}

func TestStaleHandshakesAdmitNobody(t *testing.T) {
	for delay, admitted := range map[time.Duration]int{time.Second: 2, retention * time.Second: 0} {
		n := newWorld(t, 1).at["m0"]
		n.greet(greeting{id: 7, addr: "x"})
		late := n.now + delay
		for _, p := range []packet{
			{kind: welcome, from: 7, to: n.id, nonce: n.greetings.active[0].nonce},
			{kind: intro, from: 8, to: n.id, cookie: n.cookie("x", 8, 0)},
			{kind: intro, from: 9, to: n.id, cookie: n.cookie("elsewhere", 9, 0)},
		} {
			require.NoError(t, n.Receive(late, "x", p.encode()))
		}
		require.Len(t, n.peers, admitted)
	}
}

func TestRestarts(t *testing.T) {
	bothSizes(t, func(t *testing.T, w *world) {
		w.powerOff(w.at["m1"])
		w.join("m1")
		w.converge(time.Second)
		w.powerOff(w.at["m1"])
		w.start(Member{Name: "m1", Addr: "elsewhere"}, "m0")
		w.converge(20 * time.Second)
		require.Contains(t, w.at["m0"].Members(), Member{Name: "m1", Addr: "elsewhere"})
		require.Equal(t, 2, w.at["m0"].changes[Failed])
	})
}

func TestTheYoungerProcessYieldsItsName(t *testing.T) {
	w := newWorld(t, 3)
	for i := range 12 { // with either order of the IDs
		name := fmt.Sprint("n", i)
		older := w.join(name)
		w.run(time.Second)
		younger := w.start(Member{Name: name, Addr: "twin"}, "m0")
		w.converge(10 * time.Second)
		rival, _ := younger.Leaving()
		require.Equal(t, name, rival)
		require.Contains(t, w.processes, older)
	}
	require.Zero(t, w.count(Left)+w.count(Failed))
	before := len(w.processes)
	w.start(Member{Name: "twin", Addr: "a"}, "m0")
	w.start(Member{Name: "twin", Addr: "b"}, "m0")
	w.converge(10 * time.Second)
	require.Len(t, w.processes, before+1, "one of two of the same age stays")
}

func TestAnIDInUseIsDrawnAgain(t *testing.T) {
	w := newWorld(t, 3)
	c := w.at["m1"].config
	c.Self = Member{Name: "other", Addr: "other"}
	require.Equal(t, w.at["m1"].id, w.startWith(c, "m0").id)
	w.converge(5 * time.Second)
}

func TestABrokenLinkIsBypassed(t *testing.T) {
	bothSizes(t, func(t *testing.T, w *world) {
		w.cut = func(from, to string) bool { return from+to == "m1new" || to+from == "m1new" }
		p := w.join("new")
		w.converge(5 * time.Second)
		w.call(p, func(now time.Duration) { p.SetMeta(now, "changed") })
		w.converge(10 * time.Second)
		w.run(30 * time.Second)
		require.Zero(t, w.count(Failed))
	})
}

func TestALossyNetwork(t *testing.T) {
	bothSizes(t, func(t *testing.T, w *world) {
		w.loss = 0.1
		p := w.start(Member{strings.Repeat("n", MaxName), strings.Repeat("a", MaxAddr), ""}, "m0")
		for _, letter := range "abc" {
			w.call(p, func(now time.Duration) { p.SetMeta(now, strings.Repeat(string(letter), MaxMeta)) })
			w.converge(15 * time.Second)
		}
		for range 20 {
			require.True(t, p.Broadcast(strings.Repeat("x", MaxPayload)))
		}
		w.call(p, p.Leave)
		w.run(20 * time.Second)
		require.Equal(t, len(w.processes), w.count(Left))
		require.Zero(t, w.count(Failed))
		for _, other := range w.processes {
			require.Len(t, other.messages, 20)
		}
	})
}

func TestLargeCluster(t *testing.T) {
	size := 100
	if sample.Full() {
		size = 1000
	}
	w := newWorld(t, size)
	t.Logf("%d members know each other %v after the first start", size, w.now)
	idle := w.traffic()
	require.Less(t, idle, 60)
	p := w.start(Member{"new", "new", strings.Repeat("x", MaxMeta)}, "m0")
	joined := w.converge(time.Second)
	require.True(t, p.Broadcast("hello"))
	w.kill(w.at["m1"])
	killed := w.converge(10 * time.Second)
	w.powerOff(w.at["m2"])
	silent := w.converge(30 * time.Second)
	w.call(p, p.Leave)
	w.run(3 * time.Second)
	t.Logf("idle: %d bytes/s; all know of a join in %v, a kill in %v, a silent host in %v", idle, joined, killed, silent)
	for _, other := range w.processes {
		require.Equal(t, []Message{{"new", "hello"}}, other.messages)
		require.Equal(t, [...]int{Joined: size, Left: 1, Failed: 2}, other.changes)
	}
}

func TestHalfOfALargeClusterIsPartitioned(t *testing.T) {
	sample.Deep(t)
	w := newWorld(t, 200)
	w.cut = func(from, to string) bool { return from[len(from)-1]%2 != to[len(to)-1]%2 }
	w.run(2 * time.Minute)
	require.Equal(t, 200*100, w.count(Failed))
	w.cut = nil
	t.Logf("the halves merge in %v", w.converge(30*time.Second))
	require.Equal(t, 200*100, w.count(Failed))
}

func TestDepartedMembersCostNothing(t *testing.T) {
	departures := 100
	if sample.Full() {
		departures = 10_000
	}
	w := newWorld(t, 10)
	veteran, before := w.at["m0"], w.traffic()
	for i := range departures {
		w.join(fmt.Sprint("new", i))
		w.run(time.Second)
		if p := w.processes[1+w.random.IntN(9)]; i%2 == 0 {
			w.kill(p)
		} else {
			w.call(p, p.Leave)
		}
		require.Less(t, len(veteran.peers), 10+2*retention)
	}
	w.run(time.Minute)
	w.converge(0)
	after := w.traffic()
	t.Logf("%d bytes/s at first, and %d after %d departures", before, after, departures)
	require.Less(t, after, before+25, "hellos to lost members, and longer clock readings")
	require.Equal(t, 9+departures, veteran.changes[Joined], "nobody joins twice")
	require.Len(t, veteran.peers, 9)
	require.Len(t, veteran.prober.Members(), 10)
	require.Len(t, veteran.Node.seeds.lost, maxLost)
	require.Empty(t, veteran.greetings.pending)
	for _, timer := range veteran.timers {
		require.NotEqual(t, detector.SpreadTimer{}, timer.Timer, "no rumor is left")
	}
}
