package handofftest

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// initial is the first value of each key.
const initial = 9

// protocol makes the store.
type protocol struct {
	config
	executor
	numbers []int
}

// store is the directory, the shards, and their clients. A step replaces the
// slices and maps that it changes, so a shallow copy is independent.
type store struct {
	*protocol
	copies []*directory.Directory // the last one is current
	blank  *replica
	shards map[int]*replica
	views  map[int][]*replica // sorted by replica.view
	// sent has all commands of leaders and all messages of two-phase commit. A
	// command of a copy is sent when those before it are acked.
	sent, acked   moves
	readings      []reading
	jobs          []job
	clients       []client
	begun, aborts int

	// The rest follows from the above, if the code is correct.
	values           []int  // the plain map
	marks            []mark // the highest so far
	timers, requests moves
}

// client is the state of an operation's only attempt.
type client struct {
	stage      string
	home, at   int
	epoch, era uint64
}

// mark has the counters of a key: its shard's revision and era.
type mark struct{ revision, era uint64 }

func storeOf(n *explore.Node) *store { return n.Innermost().(*store) }

func (s *store) directory() *directory.Directory { return s.copies[len(s.copies)-1] }

// owner returns the shard that a directory lists for a key.
func owner(d *directory.Directory, key int) int {
	return d.Serving[slices.IndexFunc(d.Serving, func(s directory.Shard) bool { return s.Span.Contains(strconv.Itoa(key)) })].Number
}

// Empty implements machine.Protocol.
func (*protocol) Empty(machine.NodeID) machine.Durable { return nothing{} }

// Recover implements machine.Protocol.
func (p *protocol) Recover(_ machine.NodeID, _ machine.Durable, out *machine.Output) machine.Machine {
	s := &store{
		protocol: p, blank: newReplica(shard.NewState(), p.keys()), shards: map[int]*replica{}, views: map[int][]*replica{},
		clients: slices.Repeat([]client{{stage: "new"}}, len(p.ops)), values: slices.Repeat([]int{initial}, p.keys()), marks: make([]mark, p.keys()),
	}
	var splits shard.Splits
	puts, key := make([]kv.Txn, len(p.founders)), 1
	for i, keys := range p.founders {
		for splits = append(splits, strconv.Itoa(key)); keys > 0; keys, key = keys-1, key+1 {
			puts[i].Then = append(puts[i].Then, kv.Put(strconv.Itoa(key), strconv.Itoa(initial)))
		}
	}
	for _, n := range p.numbers {
		r := s.blank
		if n < len(puts) {
			r = p.apply(r, toShard(n, shard.Open{Splits: splits[1:], Shard: n}).command).after
			r = p.apply(r, toShard(n, shard.Commit{Part: shard.Part{Txn: puts[n]}}).command).after
		}
		s.become(n, r)
	}
	d, _ := new(directory.Directory).Apply(directory.Found{Splits: splits[1:], Factor: 1})
	s.change(d)
	s.finish(move{}, out)
	return s
}

// Step implements machine.Machine.
func (s *store) Step(in machine.Input, out *machine.Output) {
	var m move
	switch in := machine.Value(in).(type) {
	case machine.Fire:
		m, _ = in.Timer.(move)
	case machine.Request:
		m, _ = in.Op.(move)
	}
	if m.action != "" && s.changes(m) {
		out.Action = m.action
		s.execute(m)
		s.finish(m, out)
	}
}

// respond returns what a shard would do. Only Drop still reaches a gone one.
func (s *store) respond(m move) *result {
	if s.directory().Gone(m.to) && m.action != "Drop" {
		return resultOf(s.shards[m.to], shard.Gone(shard.Request{Shard: m.to, Command: m.forShard()}))
	}
	return s.apply(s.shards[m.to], m.command)
}

// changes reports whether a command has an effect. Only those are steps.
func (s *store) changes(m move) bool {
	if m.to == theDirectory {
		_, accepted := s.directory().Apply(m.forDirectory())
		return accepted
	}
	r := s.respond(m)
	done := r.answer.Outcome == shard.Done
	return r.after.image != s.shards[m.to].image || slices.ContainsFunc(r.sends, func(m move) bool { return !s.sent.has(m) }) ||
		done && m.copies() && !s.acked.has(m.part()) || done && m.action == "Write" || m.action == "Commit"
}

func (s *store) execute(m move) {
	if m.to == theDirectory {
		d, _ := s.directory().Apply(m.forDirectory())
		s.change(d)
		if m.action == "Begin" {
			s.begun++
		} else if m.action == "Abort" {
			s.aborts++
		}
		return
	}
	r := s.respond(m)
	done := r.answer.Outcome == shard.Done
	s.sent = s.sent.plus(r.sends...)
	s.become(m.to, r.after)
	if m.copies() && done {
		s.acked = s.acked.plus(m.part())
	}
	if m.id == 0 || m.copies() {
		return
	}
	s.clients = slices.Clone(s.clients)
	switch c, w := &s.clients[m.id-1], s.ops[m.id-1]; {
	case m.action == "Prepare" && done:
		*c = client{"prepared", m.from, m.to, m.forShard().(shard.Prepare).Txn.Epoch, r.answer.Era}
	case done:
		c.stage, s.values = "done", slices.Clone(s.values)
		s.values[w.low-1], s.values[w.high-1] = w.value, w.value
	default:
		c.stage = "failed"
	}
}

// change adds a copy of the directory, and destroys the shards that are gone.
// Shard 0 stays, because its group holds the directory.
func (s *store) change(d *directory.Directory) {
	s.copies, s.shards = append(slices.Clip(s.copies), d), maps.Clone(s.shards)
	for _, n := range s.numbers {
		if n != 0 && d.Gone(n) {
			s.shards[n] = s.blank
		}
		for _, view := range s.views[n] {
			s.lead(d, n, view)
		}
	}
}

func (s *store) become(n int, r *replica) {
	s.shards = maps.Clone(s.shards)
	s.shards[n] = r
	if at, found := slices.BinarySearchFunc(s.views[n], r, func(a, b *replica) int { return strings.Compare(a.view, b.view) }); !found {
		s.views = maps.Clone(s.views)
		s.views[n] = slices.Insert(slices.Clip(s.views[n]), at, r)
		for _, d := range s.copies {
			s.lead(d, n, r)
		}
	}
}

// lead does what the leader of shard n does with this directory and this view.
func (s *store) lead(d *directory.Directory, n int, view *replica) {
	switch step := d.Step(n, view.State); {
	case step.Command != nil:
		s.sent = s.sent.plus(toShard(n, step.Command))
	case step.Forget:
		s.sent = s.sent.plus(toDirectory(directory.Forget{Shard: n}))
	case step.Freeze != nil:
		s.sent = s.sent.plus(toShard(n, shard.Freeze{Handoff: step.Freeze.ID()}))
		for _, t := range step.Freeze.To {
			s.sent = s.sent.plus(toShard(t.Number, shard.Create{Shard: t.Number, Span: t.Span}))
		}
		s.read(reading{n, step.Freeze.ID(), view}, step.Freeze.To)
	case step.Copy != nil:
		s.read(reading{n, step.Copy.ID(), view}, step.Copy.To)
	}
}

// finish continues the copies, and finds the commands that now have an effect.
func (s *store) finish(executed move, out *machine.Output) {
	s.continueCopies()
	s.marks = slices.Clone(s.marks)
	for k, old := range s.marks {
		r := s.shards[owner(s.directory(), k+1)]
		s.marks[k] = mark{max(old.revision, r.Keys().Revision()), max(old.era, r.Era())}
	}
	idle, pending := func(m move) bool { return !s.changes(m) }, s.timers
	s.timers, s.requests = slices.DeleteFunc(slices.Clone(s.sent), idle), slices.DeleteFunc(s.ask(), idle)
	for _, m := range pending {
		if !s.timers.has(m) {
			out.StopTimer(m)
		}
	}
	for _, m := range s.timers {
		if m == executed || !pending.has(m) {
			out.SetTimer(m)
		}
	}
}

// ask returns the requests of clients and of the placer. Both use any copy of
// the directory.
func (s *store) ask() (all moves) {
	for _, d := range s.copies {
		if s.begun < len(s.plans) {
			all = all.plus(toDirectory(s.plans[s.begun].begin(d)))
		}
		for i := 0; i < len(d.Handoffs) && s.aborts < s.config.aborts; i++ {
			all = all.plus(toDirectory(directory.Abort{Handoff: d.Handoffs[i].ID()}))
		}
	}
	for _, n := range s.numbers {
		if r := s.shards[n]; r.phase != "none" && r.Era() < s.eras {
			all = all.plus(toShard(n, shard.Advance{Era: r.Era() + 1}))
		}
	}
	for i, c := range s.clients {
		w, id := s.ops[i], i+1
		if c.stage == "prepared" {
			votes := []shard.Vote{{Shard: c.at, Yes: true}}
			all = all.plus(toShard(c.home, shard.Commit{Part: w.part(id, w.low), Epoch: c.epoch, Votes: votes, Era: c.era}).of(c.home, id))
		}
		last := [2]int{-1}
		for j := 0; j < len(s.copies) && c.stage == "new"; j++ {
			home, at := owner(s.copies[j], w.low), owner(s.copies[j], w.high)
			if last == [2]int{home, at} {
				continue
			}
			last = [2]int{home, at}
			txn := twopc.Txn{Coordinator: shard.Coordinator(home), Epoch: max(1, s.shards[home].Epoch()), Number: uint64(id)}
			m := toShard(at, shard.Prepare{Txn: txn, Part: w.part(id, w.high)})
			if home == at {
				m.action, m.command = "Write", toShard(at, shard.Commit{Part: w.part(id, w.keys()...)}).command
			}
			all = all.plus(m.of(home, id))
		}
	}
	return all
}

func (p plan) begin(d *directory.Directory) directory.Begin {
	c := directory.Begin{To: [][]machine.NodeID{{1}}}
	for key := p.low; key <= p.high; key++ {
		c.From = slices.Compact(append(c.From, owner(d, key)))
	}
	if p.cut > 1 && slices.Contains(c.From, owner(d, p.cut-1)) && slices.Contains(c.From, owner(d, p.cut)) {
		c.Splits, c.To = shard.Splits{strconv.Itoa(p.cut)}, append(c.To, c.To[0])
	}
	return c
}

func (w writes) keys() []int { return slices.Compact([]int{w.low, w.high}) }

func (w writes) part(id int, keys ...int) shard.Part {
	p := shard.Part{ID: shard.ID{Number: uint64(id)}}
	for _, key := range keys {
		o := kv.Put(strconv.Itoa(key), strconv.Itoa(w.value))
		if w.value == 0 {
			o = kv.Delete(o.Span)
		}
		p.Txn.Then = append(p.Txn.Then, o)
	}
	return p
}

// Clone implements machine.Machine.
func (s *store) Clone() machine.Machine { c := *s; return &c }

// AppendTo implements machine.Machine.
func (s *store) AppendTo(b []byte) []byte {
	b = wire.AppendList(wire.AppendList(wire.AppendList(b, s.copies), s.sent), s.acked)
	for _, n := range s.numbers {
		b = wire.AppendUint(wire.AppendString(b, s.shards[n].image), len(s.views[n]))
		for _, r := range s.views[n] {
			b = wire.AppendString(b, r.view)
		}
	}
	for _, c := range s.clients {
		b = wire.AppendUints(wire.AppendString(b, c.stage), uint64(c.home), uint64(c.at), c.epoch, c.era)
	}
	for k, m := range s.marks {
		b = wire.AppendUints(b, m.revision, m.era, uint64(s.values[k]))
	}
	return wire.AppendUints(b, s.begun, s.aborts)
}
