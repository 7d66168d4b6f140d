package placement_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv/internal/placement"
	"github.com/tenet-go/tenet/machine"
)

type ids = []machine.NodeID

const shardBytes = 1 << 20

// model applies plans. A handoff takes one to three rounds. Its targets are
// unreported for up to one round, and young for up to three.
type model struct {
	placement.Settings
	rand    *rand.Rand
	nodes   []placement.Node // node i has the ID i+1
	shards  []placement.Shard
	age     map[int]int
	running []placement.Handoff
	next    int
	begun   int
	copied  int64 // the bytes of the sources of all handoffs
}

func newModel(s placement.Settings, seed uint64) *model {
	return &model{Settings: s, rand: rand.New(rand.NewPCG(seed, 0)), age: map[int]int{}}
}

func (m *model) addNode(region, zone int) machine.NodeID {
	id := machine.NodeID(len(m.nodes) + 1)
	m.nodes = append(m.nodes, placement.Node{ID: id, Region: fmt.Sprint("r", region), Zone: fmt.Sprint("z", zone)})
	return id
}

func (m *model) newShard(bytes int64, load float64, nodes ids) placement.Shard {
	m.next++
	m.age[m.next] = m.rand.IntN(3)
	return placement.Shard{Number: m.next, Nodes: nodes, Leader: nodes[m.rand.IntN(len(nodes))], Bytes: bytes, Load: load, Splittable: bytes > 1000}
}

func (m *model) someNodes(n int) (nodes ids) {
	for _, i := range m.rand.Perm(len(m.nodes))[:min(n, len(m.nodes))] {
		nodes = append(nodes, m.nodes[i].ID)
	}
	return nodes
}

func (m *model) index(number int) int {
	return slices.IndexFunc(m.shards, func(s placement.Shard) bool { return s.Number == number })
}

func (m *model) count(nodes ids, health ...placement.Health) (count int) {
	for _, id := range nodes {
		if slices.Contains(health, m.nodes[id-1].Health) {
			count++
		}
	}
	return count
}

func (m *model) quorum(nodes ids) bool {
	return m.count(nodes, placement.Up, placement.Leaving) > len(nodes)/2
}

// round makes and checks one plan, and reports whether anything may follow it.
func (m *model) round(t require.TestingT) (active bool) {
	seen := slices.Clone(m.shards)
	for i, s := range m.shards {
		if age := m.age[s.Number]; age < 3 {
			seen[i].Young, seen[i].Load, active = true, 0, true
			if age == 0 {
				seen[i].Leader, seen[i].Bytes = 0, 0
			}
			m.age[s.Number]++
		}
	}
	handoffs, transfers := placement.Plan(m.Settings, m.nodes, seen, m.running)
	m.running = append(m.running, handoffs...)
	m.begun += len(handoffs)
	m.check(t, transfers)
	for _, tr := range transfers {
		m.shards[m.index(tr.Shard)].Leader = tr.To
	}
	active = active || len(m.running)+len(transfers) > 0
	m.running = slices.DeleteFunc(m.running, func(h placement.Handoff) bool { return m.rand.IntN(2) == 0 && m.finish(h) })
	return active
}

func (m *model) check(t require.TestingT, transfers []placement.Transfer) {
	used, perNode := map[int]bool{}, map[machine.NodeID]int{}
	usable := len(slices.DeleteFunc(slices.Clone(m.nodes), func(n placement.Node) bool { return n.Health > placement.Suspect }))
	for _, h := range m.running {
		involved := slices.Concat(h.To...)
		require.Contains(t, []int{2, 3}, len(h.From)+len(h.To))
		for i, number := range h.From {
			s := m.shards[m.index(h.From[0])+i]
			require.True(t, s.Number == number && !used[number] && m.quorum(s.Nodes) && (i == 0 || !s.Pinned), "source %+v of %v", s, h)
			used[number], involved = true, append(involved, s.Nodes...)
		}
		for _, to := range h.To {
			require.True(t, m.quorum(to) && m.count(to, placement.Leaving) == 0 && len(slices.Compact(slices.Clone(to))) == len(to), "target of %v", h)
			require.True(t, m.count(to, placement.Up, placement.Suspect) == min(m.Factor, usable) && len(to) <= m.Factor, "the factor of %v", h)
		}
		slices.Sort(involved)
		for _, id := range slices.Compact(involved) {
			perNode[id] += m.count(ids{id}, placement.Up, placement.Leaving)
			require.LessOrEqual(t, perNode[id], m.MaxHandoffs)
		}
	}
	for _, tr := range transfers {
		require.True(t, !used[tr.Shard] && m.nodes[tr.To-1].Health == placement.Up && slices.Contains(m.shards[m.index(tr.Shard)].Nodes, tr.To), "%v", tr)
	}
}

func (m *model) finish(h placement.Handoff) bool {
	at := m.index(h.From[0])
	var bytes int64
	var load float64
	for _, s := range m.shards[at : at+len(h.From)] {
		bytes, load = bytes+s.Bytes, load+s.Load
	}
	m.copied += bytes
	var targets []placement.Shard
	if len(h.To) == 2 { // sizes split evenly, loads do not
		part := load * m.rand.Float64()
		targets = append(targets, m.newShard(bytes/2, part, h.To[0]))
		bytes, load = bytes-bytes/2, load-part
	}
	targets = append(targets, m.newShard(bytes, load, h.To[len(h.To)-1]))
	targets[0].Pinned = m.shards[at].Pinned
	m.shards = slices.Replace(m.shards, at, at+len(h.From), targets...)
	return true
}

func (m *model) settle(t require.TestingT) {
	for rounds := 0; m.round(t); rounds++ {
		require.Less(t, rounds, 3000, "no convergence: %v", m.running)
	}
}

func (m *model) bytesOn(id machine.NodeID) (bytes int64) {
	for _, s := range m.shards {
		if slices.Contains(s.Nodes, id) {
			bytes += s.Bytes
		}
	}
	return bytes
}

// checkSpread compares nodes with the best that the Up nodes allow.
func (m *model) checkSpread(t require.TestingT, nodes ids) {
	have, could, zones, allZones := map[string]int{}, map[string]int{}, map[string]map[string]bool{}, map[string]map[string]bool{}
	for _, n := range m.nodes {
		if zones[n.Region] == nil {
			zones[n.Region], allZones[n.Region] = map[string]bool{}, map[string]bool{}
		}
		if n.Health == placement.Up {
			could[n.Region]++
			allZones[n.Region][n.Zone] = true
		}
		if slices.Contains(nodes, n.ID) {
			have[n.Region]++
			zones[n.Region][n.Zone] = true
		}
	}
	for a := range could {
		for b := range could {
			require.False(t, have[a] > have[b]+1 && could[b] > have[b], "%v has too many replicas in %s", nodes, a)
		}
		require.Len(t, zones[a], min(have[a], len(allZones[a])), "zones of %v in %s", nodes, a)
	}
	require.Equal(t, could[m.LeaderRegion] > 0, have[m.LeaderRegion] > 0, "%v in the leader region", nodes)
}

func drawModel(t *rapid.T, health ...placement.Health) *model {
	m := newModel(placement.Settings{
		Factor: rapid.IntRange(1, 5).Draw(t, "factor"), ShardBytes: shardBytes, MaxHandoffs: rapid.IntRange(1, 3).Draw(t, "handoffs"),
		ShardLoad:    rapid.SampledFrom([]float64{0, 2000}).Draw(t, "load"),
		LeaderRegion: rapid.SampledFrom([]string{"", "r0"}).Draw(t, "leaders"),
	}, rapid.Uint64().Draw(t, "seed"))
	regions, zones := rapid.IntRange(1, 4).Draw(t, "regions"), rapid.IntRange(1, 3).Draw(t, "zones")
	for i := range rapid.IntRange(1, 12).Draw(t, "nodes") {
		m.addNode(m.rand.IntN(regions), m.rand.IntN(zones))
		if i > 0 && m.rand.IntN(4) == 0 {
			m.nodes[i].Health = health[m.rand.IntN(len(health))]
		}
	}
	for i := range rapid.IntRange(1, 16).Draw(t, "shards") {
		s := m.newShard(m.rand.Int64N(4*shardBytes)>>m.rand.IntN(10), float64(m.rand.IntN(8000)>>m.rand.IntN(12)), m.someNodes(1+m.rand.IntN(6)))
		s.Pinned, s.MustMove = m.rand.IntN(5) == 0, i == 0
		m.shards = append(m.shards, s)
	}
	return m
}

func TestPlansConvergeToAGoodPlacement(t *testing.T) {
	sample.Rapid(t)
	rapid.Check(t, func(t *rapid.T) {
		m := drawModel(t, placement.Up, placement.Dead, placement.Leaving)
		m.settle(t)
		up := m.count(m.someNodes(len(m.nodes)), placement.Up)
		for _, s := range m.shards {
			if !m.quorum(s.Nodes) {
				continue
			}
			require.Equal(t, min(m.Factor, up), m.count(s.Nodes, placement.Up), "%+v", s)
			require.False(t, s.MustMove || m.count(s.Nodes, placement.Leaving) > 0 || up >= m.Factor && len(s.Nodes) != m.Factor, "%+v", s)
			require.False(t, s.Splittable && (s.Bytes > shardBytes || m.ShardLoad > 0 && s.Load > m.ShardLoad), "%+v must split", s)
			if m.count(s.Nodes, placement.Dead) == 0 {
				m.checkSpread(t, s.Nodes)
				preferred := slices.ContainsFunc(s.Nodes, func(id machine.NodeID) bool { return m.nodes[id-1].Region == m.LeaderRegion })
				require.Equal(t, preferred, m.nodes[s.Leader-1].Region == m.LeaderRegion, "leader of %+v", s)
			}
		}
	})
}

func TestPlansConvergeWithSuspects(t *testing.T) {
	sample.Rapid(t)
	rapid.Check(t, func(t *rapid.T) {
		m := drawModel(t, placement.Suspect, placement.Suspect, placement.Dead, placement.Leaving)
		m.settle(t)
		a, b := placement.Plan(m.Settings, m.nodes, m.shards, nil)
		require.Empty(t, a)
		require.Empty(t, b)
	})
}

// balanced returns a settled model with equal regions and ten shards a node.
func balanced(t *rapid.T) *model {
	m := newModel(placement.Settings{Factor: 3, ShardBytes: shardBytes, MaxHandoffs: 2}, rapid.Uint64().Draw(t, "seed"))
	regions, load := rapid.SampledFrom([]int{1, 3}).Draw(t, "regions"), rapid.SampledFrom([]float64{0, 500}).Draw(t, "load")
	for i := range 3 * rapid.IntRange(1, 4).Draw(t, "nodes") {
		m.addNode(i%regions, 0)
	}
	for range 10 * len(m.nodes) {
		m.shards = append(m.shards, m.newShard(shardBytes/2+m.rand.Int64N(shardBytes/2), load*m.rand.Float64(), m.someNodes(3)))
	}
	m.settle(t)
	m.begun, m.copied = 0, 0
	return m
}

func TestChangesMoveOnlyTheirShare(t *testing.T) {
	sample.Rapid(t)
	rapid.Check(t, func(t *rapid.T) {
		m := balanced(t)

		// Noise in the measured loads moves next to nothing.
		for i := range m.shards {
			m.shards[i].Load *= 0.95 + m.rand.Float64()/10
		}
		m.settle(t)
		require.LessOrEqual(t, m.begun, len(m.shards)/10)

		m.copied = 0
		added := m.addNode(0, 0)
		m.settle(t)
		var total, peers float64
		for _, n := range m.nodes {
			if n.Region == "r0" {
				total, peers = total+float64(m.bytesOn(n.ID)), peers+1
			}
		}
		require.InDelta(t, 1, float64(m.bytesOn(added))/(total/peers), 0.25, "the new node's part of its share")
		require.Less(t, float64(m.copied)/(total/peers), 1.5, "copied, relative to the share")

		// A node that is silent for a while causes no handoff.
		m.begun, m.nodes[0].Health = 0, placement.Suspect
		m.settle(t)
		require.LessOrEqual(t, m.begun, 2)
	})
}

func TestAverageIgnoresBursts(t *testing.T) {
	var a placement.Average
	after := func(samples int, load float64) float64 {
		for range samples {
			a.Add(load)
		}
		return a.Sustained()
	}
	require.Zero(t, a.Sustained())
	require.InDelta(t, 10, after(40, 10), 0.01)
	require.InDelta(t, 10, after(7, 1e6), 0.01)
	require.InDelta(t, 10, after(30, 10), 0.01)
	require.InDelta(t, 55, after(15, 100), 0.01)
	require.InDelta(t, 100, after(15, 100), 0.01)
}

func nodesOf(health []placement.Health) (nodes []placement.Node) {
	for i, h := range health {
		nodes = append(nodes, placement.Node{ID: machine.NodeID(i + 1), Health: h})
	}
	return nodes
}

func TestPlan(t *testing.T) {
	move := func(from int, to ...ids) []placement.Handoff { return []placement.Handoff{{[]int{from}, to}} }
	on := func(nodes ...machine.NodeID) placement.Shard { return placement.Shard{Nodes: nodes, Leader: nodes[0]} }
	sized := func(bytes int64) placement.Shard {
		return placement.Shard{Nodes: ids{1, 2, 3}, Leader: 1, Bytes: bytes, Splittable: true}
	}
	for _, c := range []struct {
		name   string
		health []placement.Health
		shards []placement.Shard
		want   []placement.Handoff
	}{
		{"no nodes", nil, []placement.Shard{on(1)}, nil},
		{"no shards", []placement.Health{placement.Up}, nil, nil},
		{"a dead replica is replaced, and the others stay", []placement.Health{placement.Up, placement.Up, placement.Up, placement.Up, placement.Dead}, []placement.Shard{on(3, 4, 5)}, move(0, ids{1, 3, 4})},
		{"no quorum", []placement.Health{placement.Up, placement.Dead, placement.Dead, placement.Up, placement.Up}, []placement.Shard{on(1, 2, 3)}, nil},
		{"a dead replica stays if nothing replaces it", []placement.Health{placement.Up, placement.Up, placement.Dead}, []placement.Shard{on(1, 2, 3)}, nil},
		{"also in a split", []placement.Health{placement.Up, placement.Up, placement.Dead}, []placement.Shard{sized(shardBytes + 1)}, move(0, ids{1, 2, 3}, ids{1, 2, 3})},
		{"or stands in for a leaving one", []placement.Health{placement.Up, placement.Up, placement.Leaving, placement.Dead}, []placement.Shard{on(1, 2, 3)}, move(0, ids{1, 2, 4})},
		{"a removed node is dropped", []placement.Health{placement.Up, placement.Up}, []placement.Shard{on(1, 2, 3)}, move(0, ids{1, 2})},
		{"a suspect stays", []placement.Health{placement.Up, placement.Up, placement.Suspect, placement.Up}, []placement.Shard{on(1, 2, 3)}, nil},
		{"dead before leaving", []placement.Health{placement.Up, placement.Up, placement.Leaving, placement.Dead, placement.Up}, []placement.Shard{on(1, 2, 3), on(1, 2, 4)}, move(1, ids{1, 2, 5})},
		{"a large shard splits", []placement.Health{placement.Up, placement.Up, placement.Up}, []placement.Shard{sized(shardBytes + 1)}, move(0, ids{1, 2, 3}, ids{1, 2, 3})},
		{"a new node gets a half", []placement.Health{placement.Up, placement.Up, placement.Up, placement.Up}, []placement.Shard{sized(shardBytes / 2)}, move(0, ids{1, 2, 3}, ids{2, 3, 4})},
		{"but not of a tiny shard", []placement.Health{placement.Up, placement.Up, placement.Up, placement.Up}, []placement.Shard{sized(shardBytes / 20)}, nil},
		{"small neighbors merge", []placement.Health{placement.Up, placement.Up, placement.Up}, []placement.Shard{sized(10), sized(shardBytes / 5)}, []placement.Handoff{{[]int{0, 1}, []ids{{1, 2, 3}}}}},
		{"larger ones do not", []placement.Health{placement.Up, placement.Up, placement.Up}, []placement.Shard{sized(10), sized(shardBytes / 4)}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			for i := range c.shards {
				c.shards[i].Number = i
			}
			got, _ := placement.Plan(placement.Settings{Factor: 3, ShardBytes: shardBytes}, nodesOf(c.health), c.shards, nil)
			require.Equal(t, c.want, got)
		})
	}
}

func TestVotersAreSpreadAndStable(t *testing.T) {
	sample.Rapid(t)
	rapid.Check(t, func(t *rapid.T) {
		m := drawModel(t, placement.Up, placement.Dead, placement.Leaving)
		voters := placement.Voters(m.Settings, m.nodes, m.shards[0].Nodes)
		require.Equal(t, min(max(m.Factor, 3), m.count(m.someNodes(len(m.nodes)), placement.Up)), m.count(voters, placement.Up))
		require.Zero(t, m.count(voters, placement.Leaving))
		require.Equal(t, voters, placement.Voters(m.Settings, m.nodes, voters))
		if m.count(voters, placement.Dead) == 0 {
			m.checkSpread(t, voters)
			m.nodes[voters[0]-1] = placement.Node{ID: voters[0], Health: placement.Suspect}
			require.Equal(t, voters, placement.Voters(m.Settings, m.nodes, voters), "with a silent voter")
		}
	})
}

func TestVotersWithSuspects(t *testing.T) {
	for _, c := range []struct {
		name          string
		health        []placement.Health
		current, want ids
	}{
		{"silent nodes are not promoted", []placement.Health{placement.Up, placement.Suspect, placement.Suspect}, ids{1}, ids{1}},
		{"and do not delay others", []placement.Health{placement.Up, placement.Suspect, placement.Up}, ids{1}, ids{1, 3}},
		{"a leaving voter need not wait for one", []placement.Health{placement.Up, placement.Up, placement.Leaving, placement.Suspect}, ids{1, 2, 3}, ids{1, 2}},
		{"but stays while the quorum needs it", []placement.Health{placement.Up, placement.Suspect, placement.Leaving}, ids{1, 2, 3}, ids{1, 2, 3}},
		{"unless it can be replaced", []placement.Health{placement.Up, placement.Suspect, placement.Leaving, placement.Up}, ids{1, 2, 3}, ids{1, 2, 4}},
	} {
		require.Equal(t, c.want, placement.Voters(placement.Settings{Factor: 3}, nodesOf(c.health), c.current), c.name)
	}
}

// BenchmarkPlan plans for 1,000 nodes in 9 zones and 10,000 random shards.
func BenchmarkPlan(b *testing.B) {
	for _, name := range []string{"unbalanced", "region dead"} {
		m := newModel(placement.Settings{Factor: 3, ShardBytes: shardBytes, MaxHandoffs: 2, LeaderRegion: "r0"}, 1)
		for i := range 1000 {
			if m.addNode(i%3, i/3%3); name == "region dead" && i%3 == 2 {
				m.nodes[i].Health = placement.Dead
			}
		}
		for range 10000 {
			in := func(region int) machine.NodeID { return machine.NodeID(3*m.rand.IntN(333) + region + 1) }
			m.shards = append(m.shards, m.newShard(shardBytes/2+m.rand.Int64N(shardBytes/2), 500*m.rand.Float64(), ids{in(0), in(1), in(2)}))
		}
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				placement.Plan(m.Settings, m.nodes, m.shards, nil)
			}
		})
	}
}
