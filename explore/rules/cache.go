package rules

import "github.com/tenet-go/tenet/explore"

// maxCached bounds the entries of each table of a cache.
const maxCached = 1 << 20

// cache is a Monitor that interns moves and states, and executes each move only
// once from each state.
type cache struct {
	*Monitor
	steps  map[*explore.Step]*move
	moves  map[uint64]*move
	states map[uint64]*state
	next   map[edge]*state
}

type edge struct {
	from *state
	move *move
}

// Remembering implements explore.Monitor.
func (m *Monitor) Remembering() explore.Monitor {
	return &cache{m, map[*explore.Step]*move{}, map[uint64]*move{}, map[uint64]*state{}, map[edge]*state{}}
}

// Step implements explore.Monitor.
func (c *cache) Step(before explore.MonitorState, s *explore.Step) (_ explore.MonitorState, err error) {
	defer recovered(&err)
	from := before.(*state)
	v := c.steps[s]
	if v == nil {
		if v, err = c.move(from, s); err != nil {
			return nil, err
		}
		hash := v.after.input.Hash()
		for i := range v.calls {
			hash = mix(hash, v.calls[i].input.Hash())
		}
		v = intern(c.steps, s, intern(c.moves, hash, v))
	}
	after := from
	if !v.stutters(from) {
		after = c.next[edge{from, v}]
	}
	if after == nil {
		if after, err = c.take(from, v); err != nil {
			return nil, err
		}
		hash := after.variables.Hash()
		for _, n := range after.nodes {
			hash = mix(hash, n.input.Hash())
		}
		after = intern(c.next, edge{from, v}, intern(c.states, hash, after))
	}
	c.count(v)
	return after, nil
}

// intern returns the value of a key, which becomes v if there is none.
func intern[K comparable, V any](table map[K]*V, key K, v *V) *V {
	if known := table[key]; known != nil {
		return known
	}
	if len(table) >= maxCached {
		clear(table)
	}
	table[key] = v
	return v
}

func mix(a, b uint64) uint64 {
	a = (a ^ a>>32) * 0xff51afd7ed558ccd
	return (a ^ a>>29) + b
}
