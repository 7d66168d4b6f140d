package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// The kinds of faults in bursts. One that is repeated is more likely.
var (
	crashKinds = strings.Fields("kill kill kill kill kill power power power power power power stop blackout")
	linkKinds  = strings.Fields("isolate isolate one-way one-way one-way partition split cut-links slow-link pause pause pause reset")
	syncKinds  = strings.Fields("stalled-disk stalled-disk pause")
)

// unsuited has the values of settings that a dense plan does not draw. Most would
// take much of its time without adding a fault.
var unsuited = map[string][]string{
	"nodes": {"6", "7"}, "think": {"60ms", "600ms"}, "groups": {"3"}, "large": {"on"},
	"segment-bytes": {"262144"}, "load": {"overload", "slow-follower", "slow-link"},
}

// beat is the time of a sync or a message, whichever is longer.
func beat(settings map[string]string) time.Duration {
	return max(must(time.ParseDuration(settings["sync"])), must(time.ParseDuration(settings["latency"])))
}

// densify gives a plan bursts of short, overlapping faults. Most wait for a sync or
// a write to a connection, so that they land inside of commits, recovery,
// reconnection and elections. Clients make progress in the gaps.
func (s *System) densify(r *rand.Rand, p *Plan, fixed map[string]string) {
	kinds, marks, pick := s.AllFaults(), s.AllMarks(), func(from []string) string { return from[r.IntN(len(from))] }
	for _, setting := range s.AllSettings() {
		values := slices.DeleteFunc(slices.Clone(setting.Values), func(v string) bool { return slices.Contains(unsuited[setting.Name], v) })
		if fixed[setting.Name] == "" && len(values) > 0 && !slices.Contains(values, p.Settings[setting.Name]) {
			p.Settings[setting.Name] = pick(values)
		}
	}
	beat, election := beat(p.Settings), must(time.ParseDuration(p.Settings["election-timeout"]))
	at := 2 * election
	for range 6 + r.IntN(5) {
		// A burst that crashes only one node often leaves a quorum at work.
		victim, spread := machine.NodeID(1+r.IntN(420)), r.IntN(3)
		gap, crashes := between(r, beat/4, 2*beat), 1+r.IntN(3)
		for range 100 + r.IntN(1200) {
			f := Fault{Kind: pick(linkKinds), At: at, For: between(r, beat/2, 4*beat), On: markSending, Seed: uint64(r.Uint32())}
			switch choice := r.IntN(20); {
			case choice < crashes:
				f.Kind, f.For, f.On, f.Node = pick(crashKinds), f.For/4, "", victim
				if r.IntN(2) < spread {
					f.Node, f.On = 0, []sched.Mark{"", markSyncing, markSyncing, marks[r.IntN(len(marks))]}[r.IntN(4)]
				}
			case choice < crashes+4:
				f.Kind, f.On = pick(syncKinds), markSyncing
			case r.IntN(250) == 0:
				f.Kind, f.For, f.On, f.Node = pick(kinds), between(r, beat, election), "", victim
			case r.IntN(40) == 0:
				f.On = marks[r.IntN(len(marks))]
			}
			if f.On == markSending || f.On == markSyncing { // or else it would fill the gap
				f.Within = election / 4
			}
			p.Faults = append(p.Faults, f)
			at += time.Duration(r.Int64N(int64(2 * gap)))
		}
		at += between(r, election, 4*election)
	}
	p.Duration = at
}
