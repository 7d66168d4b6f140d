package handofftest

import (
	"slices"

	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
)

// final is the key of the Sync that has the era of a frozen source.
const final = 100

// reading is a view of a source that a leader copies for a handoff.
type reading struct {
	source, handoff int
	view            *replica
}

func (r reading) frozen() bool  { return r.view.phase == "frozen" }
func (r reading) revision() int { return int(r.view.Keys().Revision()) }

// job has the commands that give one target a reading.
type job struct {
	reading
	chain []move
	// targets counts those of the handoff.
	targets int
}

// read adds the jobs that end or begin at a reading. Any leader may continue
// from any other's pass.
func (s *store) read(r reading, targets []directory.Shard) {
	if r.view.content == nil || slices.Contains(s.readings, r) {
		return
	}
	s.readings = append(slices.Clip(s.readings), r)
	add := func(r reading, chain []move) {
		if !slices.ContainsFunc(s.jobs, func(j job) bool { return slices.Equal(j.chain, chain) }) {
			s.jobs = append(slices.Clip(s.jobs), job{r, chain, len(targets)})
		}
	}
	for _, t := range targets {
		if s.anyCopy && r.frozen() {
			add(r, r.loads(t))
		}
		if s.anyCopy || !r.frozen() {
			add(r, r.syncs(nil, t))
		}
		for _, other := range s.readings {
			if s.passes(other, r) {
				add(r, r.syncs(other.view.content, t))
			}
			if s.passes(r, other) {
				add(other, other.syncs(r.view.content, t))
			}
		}
	}
}

// passes reports whether the model has a pass between two readings.
func (c config) passes(from, to reading) bool {
	return from.source == to.source && from.handoff == to.handoff && from.revision() <= to.revision() && !from.frozen() && (c.anyCopy || to.frozen())
}

func (r reading) loads(t directory.Shard) (chain []move) {
	for c := range r.view.content.Commands(t.Number, t.Span, 1) {
		m := toShard(t.Number, c).of(r.source, r.handoff)
		if load, is := c.(shard.Load); is {
			m.key = number(load.Pairs[0].Key)
		}
		chain = append(chain, m)
	}
	return chain
}

func (r reading) syncs(earlier *shard.Copy, t directory.Shard) (chain []move) {
	for command := range r.view.content.Syncs(earlier, t.Span, 1) {
		c := command.(shard.Sync)
		m := toShard(t.Number, c).of(r.source, r.handoff)
		m.since, m.revision = int(c.Since), int(c.Revision)
		if c.Final {
			m.key = final
		} else if len(c.Pairs) > 0 {
			m.key = number(c.Pairs[0].Key)
		}
		chain = append(chain, m)
	}
	return chain
}

// continueCopies sends the next command of each job whose previous pass is
// complete, and Copied once all targets have a frozen source.
func (s *store) continueCopies() {
	type stage struct{ source, target, revision int }
	reached, filled := map[stage]bool{}, map[directory.Copied][]int{}
	var next []move
	for _, j := range s.jobs {
		target, copied := j.chain[0].to, directory.Copied{Handoff: j.handoff, Shard: j.source}
		switch at := slices.IndexFunc(j.chain, func(m move) bool { return !s.acked.has(m.part()) }); {
		case at >= 0:
			next = append(next, j.chain[at])
		case !j.frozen():
			reached[stage{j.source, target, j.revision()}] = true
		case !slices.Contains(filled[copied], target):
			if filled[copied] = append(filled[copied], target); len(filled[copied]) == j.targets {
				s.sent = s.sent.plus(toDirectory(copied))
			}
		}
	}
	for _, m := range next {
		if m.since == 0 || reached[stage{m.from, m.to, m.since}] {
			s.sent = s.sent.plus(m)
		}
	}
}
