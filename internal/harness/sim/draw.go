package sim

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Draw returns the plan of a seed. Each plan has only some kinds of faults, at
// rates of their own (Groce et al., "Swarm Testing", 2012).
//
// Half of all seeds draw a dense plan: one to three bursts of up to 420
// overlapping faults, and calls among them. A sparse plan has a few kinds of
// faults, which start within about 30 s, and last up to 10 s. A sparse plan,
// and most bursts, also get one fault of any kind and one of the system's own,
// at any moment. Most runs have three nodes.
func (s *System) Draw(seed uint64) Plan { return s.draw(seed, nil) }

// draw is Draw with some settings fixed.
func (s *System) draw(seed uint64, fixed map[string]string) Plan {
	r := rand.New(rand.NewPCG(seed, 1))
	p := Plan{System: s.Name, Seed: seed, Settings: map[string]string{}}
	for _, setting := range s.AllSettings() {
		p.Settings[setting.Name] = pick(r, setting.Values)
		if n := uint64(len(setting.Values)); setting.Name == "log" { // in turns, so that a short search has each protocol
			p.Settings[setting.Name] = setting.Values[(seed+seed/n)%n]
		}
	}
	s.drawScenario(r, &p, fixed)
	maps.Copy(p.Settings, fixed)
	if p.Scenario() != PlannedFaults {
		s.keepTuning(&p, fixed)
		if fixed["scenario"] != "" || s.Applies(p) {
			service.AvoidThrashing(p.Settings, fixed)
			return p
		}
		p.Settings["scenario"] = PlannedFaults
	}

	g := generator{Rand: r, plan: &p, kinds: s.AllFaults(), own: s.Faults, marks: s.AllMarks()}
	if p.Settings["density"] == "dense" {
		s.suitToDense(r, p.Settings, fixed)
		g.dense()
	} else {
		g.sparse()
	}
	slices.SortStableFunc(p.Faults, byStart)
	return p
}

func byStart(a, b Fault) int { return cmp.Compare(a.At, b.At) }

// unsuited has the values of settings that a dense plan does not draw. They would
// take much of its time without adding a fault.
var unsuited = map[string][]string{
	"think": {"60ms"}, "groups": {"3"}, "large": {"on"}, "drills": {"on"}, "segment-bytes": {"262144"},
	"load": {"overload", "slow-follower", "slow-link"},
}

func (s *System) suitToDense(r *rand.Rand, settings, fixed map[string]string) {
	for _, setting := range s.AllSettings() {
		isUnsuited := func(value string) bool { return slices.Contains(unsuited[setting.Name], value) }
		suited := slices.DeleteFunc(slices.Clone(setting.Values), isUnsuited)
		if fixed[setting.Name] == "" && len(suited) > 0 && isUnsuited(settings[setting.Name]) {
			settings[setting.Name] = pick(r, suited)
		}
	}
}

// generator adds faults to a plan.
type generator struct {
	*rand.Rand
	plan *Plan
	// kinds are all kinds of faults, and own those of the system: its operator's
	// actions, and the failures of its application.
	kinds, own []string
	marks      []sched.Mark
}

// add adds a fault. It hits the leader or the node that reaches the mark, unless a
// node is given.
func (g generator) add(f Fault) {
	f.Seed = uint64(g.Uint32())
	g.plan.Faults = append(g.plan.Faults, f)
}

// anyNode returns a value of Fault.Node that is fair to clusters of 1 to 7 nodes.
func (g generator) anyNode() machine.NodeID { return machine.NodeID(1 + g.IntN(420)) }

// aim lets a fault wait for a mark half of the time. Otherwise it hits any node or the leader.
func (g generator) aim(f Fault, mark sched.Mark) Fault {
	switch g.IntN(4) {
	case 0, 1:
		f.On = mark
	case 2:
		f.Node = g.anyNode()
	}
	return f
}

// sparse draws up to half a minute with faults that last for up to 10 s.
func (g generator) sparse() {
	// The cost of a second grows with the square of the nodes.
	nodes, _ := strconv.Atoi(g.plan.Settings["nodes"])
	g.plan.Duration = between(g.Rand, 4*time.Second, 30*time.Second) * 3 / time.Duration(max(nodes, 3))
	share := 0.05
	switch {
	case g.plan.Settings["operator"] == "restless": // see cluster.Operator, whose tasks a storm would starve
	case g.IntN(2) == 0:
		g.storm()
	default:
		share = pick(g.Rand, []float64{0.15, 0.3, 0.6})
	}
	for _, kind := range g.kinds {
		if g.Float64() < share {
			g.series(kind, between(g.Rand, time.Second, g.plan.Duration), 20*time.Millisecond, 10*time.Second, "")
		}
	}
	g.mix(0, g.plan.Duration)
}

// storm adds many short faults of two or three kinds. Each kind keeps to one mark,
// so that a narrow window is hit again and again.
func (g generator) storm() {
	kinds := hardKinds
	for range 2 + g.IntN(2) {
		gap := between(g.Rand, 200*time.Millisecond, 4*time.Second)
		longest := gap * time.Duration(1+g.IntN(4)) / 3
		g.series(pick(g.Rand, kinds), gap, longest/8, longest, pick(g.Rand, g.marks))
		if g.IntN(4) > 0 {
			kinds = g.kinds
		}
	}
}

// series adds faults of one kind throughout the plan, at most gap apart. If mark is
// "", each that waits for a mark has its own.
func (g generator) series(kind string, gap, shortest, longest time.Duration, mark sched.Mark) {
	for at := g.upTo(gap); at < g.plan.Duration; at += g.upTo(gap) {
		f := Fault{Kind: kind, At: at, For: between(g.Rand, shortest, longest)}
		g.add(g.aim(f, cmp.Or(mark, pick(g.Rand, g.marks))))
	}
}

// mix adds a fault of any kind and one of the system's own, at any moments of a period.
func (g generator) mix(from, length time.Duration) {
	for _, kinds := range [][]string{g.kinds, g.own} {
		if len(kinds) == 0 {
			continue
		}
		f := Fault{Kind: pick(g.Rand, kinds), At: from + g.upTo(length), For: between(g.Rand, 20*time.Millisecond, 4*time.Second)}
		if g.IntN(2) == 0 {
			f = g.aim(f, pick(g.Rand, g.marks))
		}
		g.add(f)
	}
}

// The kinds of faults in storms and bursts. One that is repeated is more likely.
var (
	hardKinds  = strings.Fields("power power kill blackout isolate isolate partition one-way reset")
	crashKinds = strings.Fields("kill kill kill kill kill power power power power power power stop blackout")
	linkKinds  = strings.Fields("isolate isolate one-way one-way partition split cut-links slow-link pause pause starve starve reset firewall black-hole")
	syncKinds  = strings.Fields("stalled-disk stalled-disk pause starve")
)

// beat is the time of a sync or a message, whichever is longer. It is at least the
// step in which time advances.
func beat(settings map[string]string) (longest time.Duration) {
	for _, name := range []string{"sync", "latency", "quantum"} {
		longest = max(longest, must(time.ParseDuration(cmp.Or(settings[name], "0"))))
	}
	return longest
}

// dense draws a few bursts of overlapping faults. Clients make progress in between.
func (g generator) dense() {
	election := must(time.ParseDuration(g.plan.Settings["election-timeout"]))
	at := 2 * election
	if g.IntN(4) == 0 { // while the cluster is founded
		at = g.upTo(at)
	}
	for range 1 + g.IntN(3) {
		length := g.burst(at, election)
		if g.IntN(3) > 0 {
			g.mix(at, length)
		}
		at += length + between(g.Rand, election/2, 2*election)
	}
	g.plan.Duration = at
}

// burst adds faults that follow each other at one pace, and returns its length. At the
// pace of syncs and round trips, they land inside of commits, recovery and reconnection.
// At a slower pace, they cause elections and land inside of those.
func (g generator) burst(start, election time.Duration) (length time.Duration) {
	pace := beat(g.plan.Settings)
	if g.IntN(2) == 0 {
		pace = between(g.Rand, pace, max(pace, election/2))
	}
	gap := between(g.Rand, pace/2, 4*pace)
	// A burst that crashes only one node often leaves a quorum at work.
	victim, spread := g.anyNode(), g.IntN(3)
	crashes := g.IntN(4) // in 20
	for left := 20 + g.IntN(400); left > 0 && length < 3*election; left-- {
		f := Fault{Kind: pick(g.Rand, linkKinds), At: start + length, For: between(g.Rand, pace/2, 4*pace), On: markSending}
		switch choice := g.IntN(20); {
		case choice < crashes && g.IntN(2) < spread:
			f.Kind, f.For = pick(g.Rand, crashKinds), f.For/4
			f.On = pick(g.Rand, []sched.Mark{"", markSyncing, markSyncing, pick(g.Rand, g.marks)})
		case choice < crashes:
			f.Kind, f.For = pick(g.Rand, crashKinds), f.For/4
			f.On, f.Node = "", victim
		case choice < crashes+4:
			f.Kind, f.On = pick(g.Rand, syncKinds), markSyncing
		case choice == 19:
			f.On = pick(g.Rand, g.marks)
		}
		if f.On == markSending || f.On == markSyncing { // or else it would fill the pause after the burst
			f.Within = election / 4
		}
		g.add(f)
		length += 1 + g.upTo(2*gap)
	}
	return length
}

func (g generator) upTo(most time.Duration) time.Duration {
	return time.Duration(g.Int64N(int64(most)))
}

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

// between returns a duration from least to most, with each order of magnitude
// about equally likely. It uses integers, which are the same on all processors.
func between(r *rand.Rand, least, most time.Duration) time.Duration {
	doublings := 0
	for least<<doublings < most {
		doublings++
	}
	low := least << r.IntN(max(doublings, 1))
	return low + time.Duration(r.Int64N(int64(min(2*low, most)-low)+1))
}
