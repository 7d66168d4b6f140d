package placement

import "slices"

const (
	// A replica moves only if its node is heavier than the destination by margin
	// times the replica's weight, and by the fraction tolerance of its own.
	margin    = 1.5
	tolerance = 0.1
	// blindTolerance replaces tolerance while a load is not measured.
	blindTolerance = 0.25
	// choices is how many of each zone's lightest nodes are tried as destinations.
	choices = 4
	// maxTransfers limits the transfers that a plan takes from a node for the
	// sake of balance.
	maxTransfers = 4
)

// weight is size and load, in units of the mean of a node.
type weight struct{ size, load float64 }

// The conversions forbid fused multiply-add, which would make a plan depend on
// the CPU architecture.
func (w weight) times(f float64) weight { return weight{float64(w.size * f), float64(w.load * f)} }
func (w weight) dot(v weight) float64   { return float64(w.size*v.size) + float64(w.load*v.load) }
func (w weight) plus(v weight) weight   { return weight{w.size + v.size, w.load + v.load} }
func (w weight) sum() float64           { return w.size + w.load }

// weigh sets the weights of shards and nodes.
func (p *planner) weigh() {
	var total weight
	for _, sh := range p.shards {
		sh.weight = weight{float64(max(sh.Bytes, 0)) + float64(max(p.ShardBytes/overhead, 1)), sh.Load}
		total = total.plus(sh.weight)
	}
	mean := total.times(float64(max(p.factor, 1)) / float64(max(p.usable, 1)))
	for _, sh := range p.shards {
		sh.weight = weight{sh.weight.size / mean.size, sh.weight.load / max(mean.load, idleLoad)}
		for _, n := range sh.set {
			n.weight, n.shards = n.weight.plus(sh.weight), append(n.shards, sh)
			n.unreported = n.unreported || sh.quorum && sh.Leader == 0
			n.unmeasured = n.unmeasured || sh.quorum && sh.Young
		}
	}
	for _, zone := range p.zones {
		slices.SortFunc(zone, lighter)
	}
}

// gain returns by how much moving a replica of weight w lowers the sum of the
// squares of the nodes' weights, halved, or 0 if the move is not worthwhile.
func gain(w weight, from, to *node) float64 {
	gap := from.weight.plus(to.weight.times(-1))
	if from.unmeasured || to.unmeasured {
		// Only a clear difference in size counts, and only if the known loads do
		// not contradict it. Otherwise the next measurement could undo the move.
		if gap.size <= max(margin*w.size, blindTolerance*from.weight.size) || gap.load < -tolerance {
			return 0
		}
	}
	if w.dot(gap) <= max(margin*w.dot(w), tolerance*w.dot(from.weight)) {
		return 0
	}
	return w.dot(gap) - w.dot(w)
}

// destinations returns the nodes that are worth trying for replicas of from.
func (p *planner) destinations(from *node) (found set) {
	if from.Health != Up || from.unreported {
		return nil
	}
	limit := from.weight.times(1 - tolerance)
	for _, zone := range p.zones {
		tried := 0
		for _, n := range zone {
			if tried == choices+p.factor {
				break
			}
			if n.full || n.unreported {
				continue
			}
			if tried++; n.weight.size < limit.size || n.weight.load < limit.load {
				found = append(found, n)
			}
		}
	}
	return found
}

// bestSwap returns the best of the destinations for the replica of weight w
// that s has on from, if its gain exceeds least and the spread is no worse.
func bestSwap(s set, w weight, from *node, destinations set, least float64) (best *node, _ float64) {
	var others set
	for _, to := range destinations {
		if g := gain(w, from, to); g > least && !slices.Contains(s, to) {
			if others == nil {
				others = slices.DeleteFunc(slices.Clone(s), func(n *node) bool { return n == from })
			}
			if others.costOf(to) <= others.costOf(from) {
				best, least = to, g
			}
		}
	}
	return best, least
}

// improve returns s with each replica of weight w swapped that is worth moving.
func (p *planner) improve(s set, w weight) set {
	s = slices.Clone(s)
	for i, from := range s {
		if to, _ := bestSwap(s, w, from, p.destinations(from), 0); to != nil {
			s[i] = to
		}
	}
	return s
}

// balance moves at most one shard from each node, the heaviest node first.
func (p *planner) balance() {
	nodes := slices.Clone(p.nodes)
	slices.SortFunc(nodes, func(a, b *node) int { return lighter(b, a) })
	for _, from := range nodes {
		if from.full {
			continue
		}
		destinations := p.destinations(from)
		var best *shard
		var bestTo *node
		var most float64
		for _, sh := range from.shards {
			if len(destinations) == 0 || !sh.steady() || sh.Young || len(sh.set) != p.factor || sh.has(Dead) || sh.full() {
				continue
			}
			if to, g := bestSwap(sh.set, sh.weight, from, destinations, most); to != nil {
				best, bestTo, most = sh, to, g
			}
		}
		if best != nil {
			// One handoff moves several replicas for the price of one.
			s := slices.Clone(best.set)
			s[slices.Index(s, from)] = bestTo
			p.begin([]*shard{best}, p.improve(s, best.weight))
		}
	}
}

// transfers moves leaders to Up nodes of the leader region, and balances them.
// A leader weighs 1, plus its shard's load relative to the mean.
func (p *planner) transfers() (transfers []Transfer) {
	mean := 0.0
	for _, sh := range p.shards {
		mean += sh.Load / float64(len(p.shards))
	}
	burden := func(sh *shard) float64 { return 1 + sh.Load/max(mean, idleLoad) }
	for _, sh := range p.shards {
		if leader := p.byID[sh.Leader]; leader != nil {
			leader.leading += burden(sh)
		}
	}
	for _, sh := range p.shards {
		from := p.byID[sh.Leader]
		if from == nil || sh.Busy || !sh.quorum || !from.live() {
			continue
		}
		var to *node
		for _, n := range sh.set {
			if n.Health == Up && (to == nil || n.preferred && !to.preferred || n.preferred == to.preferred && n.leading < to.leading) {
				to = n
			}
		}
		switch {
		case to == nil || to == from:
			continue
		case from.Health == Leaving || to.preferred && !from.preferred:
		case from.transfers < maxTransfers && from.leading-to.leading > max(margin*burden(sh), tolerance*from.leading):
			from.transfers++
		default:
			continue
		}
		from.leading -= burden(sh)
		to.leading += burden(sh)
		transfers = append(transfers, Transfer{sh.Number, to.ID})
	}
	return transfers
}
