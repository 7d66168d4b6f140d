package placement

import (
	"cmp"
	"slices"
)

const (
	// hysteresis is the ratio between a threshold that splits a shard and the
	// threshold below which two shards merge.
	hysteresis = 4
	// A shard below 1/tiny of ShardBytes and of ShardLoad is not worth splitting
	// to give other nodes a share.
	tiny = 16
	// overhead is the cost of an empty replica, as 1/overhead of ShardBytes.
	overhead = 64
	// idleLoad, in requests a second, is the load below which differences are
	// mostly noise.
	idleLoad = 100
)

// shard is a Shard with what the planner derives from it.
type shard struct {
	Shard
	set
	weight weight
	quorum bool
}

// steady reports whether the shard may be handed off without a need for repair.
func (sh *shard) steady() bool {
	return !sh.Busy && sh.Leader != 0 && sh.quorum && !sh.has(Suspect)
}

type planner struct {
	Settings
	*topology
	shards   []*shard
	count    int   // of shards, after the running and planned handoffs
	ideal    int64 // the cost of the best spread
	handoffs []Handoff
}

func newPlanner(s Settings, nodes []Node, shards []Shard, running []Handoff) *planner {
	s.MaxHandoffs = max(s.MaxHandoffs, 1)
	p := &planner{Settings: s, topology: newTopology(s, nodes), count: len(shards)}
	all := make([]shard, len(shards))
	for i, given := range shards {
		sh := &all[i]
		sh.Shard, sh.set = given, p.lookup(given.Nodes)
		sh.quorum = sh.spare() >= 0
		if sh.Leader == 0 {
			sh.Bytes = 0
		}
		if sh.Leader == 0 || sh.Young || !(sh.Load > 0) {
			sh.Load = 0
		}
		p.shards = append(p.shards, sh)
	}
	p.weigh()
	p.ideal = p.choose(nil, nil).cost()
	p.resume(running)
	return p
}

// resume accounts for the running handoffs.
func (p *planner) resume(running []Handoff) {
	sources := map[int]*shard{}
	for _, h := range running {
		for _, number := range h.From {
			sources[number] = nil
		}
	}
	for _, sh := range p.shards {
		if _, ok := sources[sh.Number]; ok {
			sources[sh.Number], sh.Busy = sh, true
		}
	}
	for _, h := range running {
		var from []*shard
		var to []set
		stuck := false
		for _, number := range h.From {
			if sh := sources[number]; sh != nil {
				from, stuck = append(from, sh), stuck || !sh.quorum
			}
		}
		for _, ids := range h.To {
			to = append(to, p.lookup(ids))
		}
		// A handoff that cannot advance must not keep its nodes from others.
		if !stuck && len(from) > 0 {
			p.account(from, to)
		}
	}
}

// account updates the nodes as if the handoff had ended.
func (p *planner) account(from []*shard, to []set) {
	var total weight
	var involved set
	unreported := false
	for _, sh := range from {
		sh.Busy = true
		p.add(sh.set, sh.weight.times(-1))
		total, involved = total.plus(sh.weight), append(involved, sh.set...)
		unreported = unreported || sh.Leader == 0
	}
	for _, s := range to {
		p.add(s, total.times(1/float64(len(to))))
		involved = append(involved, s...)
	}
	p.count += len(to) - len(from)
	slices.SortFunc(involved, func(a, b *node) int { return cmp.Compare(a.ID, b.ID) })
	for _, n := range slices.Compact(involved) {
		if n.live() {
			n.handoffs++
			n.full = n.full || n.handoffs >= p.MaxHandoffs
			n.unmeasured, n.unreported = true, n.unreported || unreported
		}
	}
}

// begin plans a handoff, unless a target would have no quorum or is full. The
// caller has checked that the sources are not full.
func (p *planner) begin(from []*shard, to ...set) {
	var h Handoff
	for _, s := range to {
		if s.spare() < 0 {
			return
		}
		if s.full() {
			await(s)
			return
		}
		h.To = append(h.To, s.ids())
	}
	for _, sh := range from {
		h.From = append(h.From, sh.Number)
	}
	p.account(from, to)
	p.handoffs = append(p.handoffs, h)
}

// await keeps less urgent handoffs from the nodes of s.
func await(s set) {
	for _, n := range s {
		n.awaited = n.live()
	}
}

// replace returns a pass that moves the shards in need to the best nodes.
func (p *planner) replace(inNeed func(*shard) bool) func() {
	return func() {
		var needy []*shard
		for _, sh := range p.shards {
			if !sh.Busy && sh.quorum && inNeed(sh) {
				needy = append(needy, sh)
			}
		}
		slices.SortStableFunc(needy, func(a, b *shard) int { return cmp.Compare(a.spare(), b.spare()) })
		for _, sh := range needy {
			if sh.full() {
				await(sh.set)
				continue
			}
			p.begin([]*shard{sh}, p.relocate(sh))
		}
	}
}

// relocate returns the best nodes for sh, with as many of its own as possible.
func (p *planner) relocate(sh *shard) set {
	p.add(sh.set, sh.weight.times(-1))
	defer p.add(sh.set, sh.weight)
	return p.choose(nil, sh.set).padded(sh.set, p.Factor).padded(p.dead, p.Factor)
}

func (p *planner) hasDead(sh *shard) bool {
	if !sh.has(Dead) && !sh.has(unlisted) {
		return false
	}
	return len(sh.set) <= p.factor || !slices.Equal(sh.ids(), p.relocate(sh).ids())
}

func (p *planner) missesFactor(sh *shard) bool {
	// A silent node is no reason to grow a group: it would add no live replica.
	return len(sh.set) > max(p.Factor, 1) || len(sh.set) < p.factor && len(sh.set) < p.usable-len(p.suspects)+sh.count(Suspect)
}

func (p *planner) badlySpread(sh *shard) bool {
	return sh.steady() && len(sh.set) == p.factor && p.usable-len(p.suspects) >= p.factor && sh.cost() > p.ideal
}

// fill returns how near a shard is to splitting: above 1, it splits.
func (p *planner) fill(bytes int64, load float64) (fill float64) {
	if p.ShardBytes > 0 {
		fill = float64(bytes) / float64(p.ShardBytes)
	}
	if p.ShardLoad > 0 {
		fill = max(fill, load/p.ShardLoad)
	}
	return fill
}

// wanted returns the number of shards that gives each node a share.
func (p *planner) wanted() int {
	if p.usable <= p.factor {
		return 1
	}
	return p.usable
}

func (p *planner) split() {
	fill := func(sh *shard) float64 { return p.fill(sh.Bytes, sh.Load) }
	var large []*shard
	for _, sh := range p.shards {
		// A node that stays Suspect must not let its shards grow without bound.
		overdue := !sh.Busy && sh.quorum && p.fill(sh.Bytes, 0) > 2
		if sh.Splittable && (sh.steady() || overdue) && (fill(sh) > 1 || p.count < p.wanted() && fill(sh) >= 1.0/tiny) {
			large = append(large, sh)
		}
	}
	slices.SortStableFunc(large, func(a, b *shard) int { return cmp.Compare(fill(b), fill(a)) })
	pending := 0 // splits of larger shards that have to wait
	for _, sh := range large {
		if fill(sh) <= 1 && p.count+pending >= p.wanted() {
			return
		}
		if sh.full() {
			await(sh.set)
			pending++
			continue
		}
		// The data are copied anyway, so the second half moves for free.
		first := p.relocate(sh)
		p.begin([]*shard{sh}, first, p.improve(first, sh.weight.times(0.5)))
	}
}

func (p *planner) merge() {
	if p.ShardBytes <= 0 {
		return
	}
	for i := 1; i < len(p.shards); i++ {
		a, b := p.shards[i-1], p.shards[i]
		limit := 1.0 / hysteresis
		if p.count <= p.wanted() {
			limit /= tiny
		}
		load := a.Load + b.Load
		if b.Pinned || p.fill(a.Bytes+b.Bytes, load) >= limit || p.ShardLoad <= 0 && load >= idleLoad ||
			a.Young || b.Young || !a.steady() || !b.steady() || a.full() || b.full() {
			continue
		}
		larger := a
		if b.Bytes > a.Bytes {
			larger = b
		}
		p.begin([]*shard{a, b}, p.relocate(larger))
	}
}
