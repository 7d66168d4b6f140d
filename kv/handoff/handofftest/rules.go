package handofftest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
)

// bind ties the store to spec/handoff/HandoffRules.tla. A transaction there is
// the pair of an operation and its home.
func bind(system *explore.System) *rules.Binding {
	w, _ := system.Initial()
	s := storeOf(w.Nodes[0])
	var founders []int
	start := &tie{}
	for k := range s.values {
		founders = append(founders, owner(s.directory(), k+1))
		start.do("Raise", founders[k], 2, 0)
		start.do("Write", founders[k], k+1, initial)
		start.do("Read", founders[k], k+1)
	}
	written := specmap.Tuple(s.ops, func(w writes) value.Value { return value.Numbers(w.keys()) })
	return &rules.Binding{
		Constants: map[string]string{
			"Key": fmt.Sprintf("1..%d", len(founders)), "Shard": rules.Value(s.numbers).String(), "Handoff": "Shard",
			"Tx": fmt.Sprintf(`(1..%d) \X Shard`, len(s.ops)), "Home": `[x \in Tx |-> x[2]]`, "Value": "0..9", "Number": "0..1000",
			"Founder": specmap.Tuple(founders, value.Number[int]).String(), "Absent": "0", "None": "None",
			"Writes": fmt.Sprintf(`{p \in Tx \X Key : p[2] \in %v[p[1][1]]}`, written),
		},
		Start: start.all, Apply: applications, Project: project,
		Views: map[string]string{
			"owner": "owner", "locked": "locked", "decided": "decided", "gone": "gone", "open": "code.open",
			"shards": `{<<s, phase[s], revision[s], era[s], [k \in Key |-> data[s, k]]>> : s \in code.open}`,
		},
	}
}

func txOf(t twopc.Txn) value.Value { return rules.Tuple(t.Number, shard.OfNode(t.Coordinator)) }

func project(node *explore.Node) rules.Fields {
	s := storeOf(node)
	var owners, open, gone []int
	var shards, locked, decided []value.Value
	for k := range s.values {
		owners = append(owners, owner(s.directory(), k+1))
	}
	for _, n := range s.numbers {
		r := s.shards[n]
		if s.directory().Gone(n) {
			gone = append(gone, n)
		} else if r.phase != "none" {
			data := specmap.Tuple(r.pairs, func(p kv.Pair) value.Value { return value.Number(number(p.Value)) })
			open, shards = append(open, n), append(shards, rules.Tuple(n, r.phase, r.Keys().Revision(), r.Era(), data))
		}
		for _, b := range r.Branches() {
			locked = append(locked, rules.Tuple(txOf(b.Txn), n, number(b.Part.Txn.Then[0].Key)))
		}
		for _, d := range r.Decisions() {
			decided = append(decided, rules.Tuple(txOf(d.Txn), d.Shards[0]))
		}
	}
	return rules.Fields{"owner": specmap.Tuple(owners, value.Number[int]), "open": open, "gone": gone, "shards": shards, "locked": locked, "decided": decided}
}

// tie collects the rules that a step amounts to. It has a method for each
// action of the spec, which is named like the handler of the command.
type tie struct {
	move
	before, after *store
	all           []rules.Application
}

var handlers = map[machine.Action]func(*tie){
	"Begin": (*tie).begin, "Copied": (*tie).copied, "Abort": (*tie).abort, "Forget": (*tie).forget,
	"Create": (*tie).create, "Load": (*tie).load, "Sync": (*tie).sync, "Thaw": (*tie).thaw, "Freeze": (*tie).freeze,
	"Resume": (*tie).resume, "Retire": (*tie).retire, "Drop": (*tie).drop,
	"Advance": (*tie).advance, "Write": (*tie).write, "Prepare": (*tie).prepare, "Commit": (*tie).commit, "Deliver": (*tie).deliver,
}

func applications(s *explore.Step) []rules.Application {
	t := &tie{before: storeOf(s.Before), after: storeOf(s.After)}
	if t.move, _ = s.Event.Timer.(move); s.Event.Kind == explore.Ask {
		t.move = s.Event.Request.Op.(move)
	}
	if s.Action != explore.Refuse {
		handlers[t.action](t)
	}
	return t.all
}

func (t *tie) do(rule string, args ...any) { t.all = append(t.all, rules.Do(rule, args...)) }

// begin assigns each key (action Begin in spec/handoff/Handoff.tla).
func (t *tie) begin() {
	h := t.after.directory().HandoffOf(t.forDirectory().(directory.Begin).From[0])
	for _, to := range h.To {
		for _, key := range t.after.keysOf(to.Span) {
			t.do("Assign", h.ID(), key, to.Number)
		}
	}
	t.do("Begin", h.ID())
}

// copied may finish the handoff (action Copied in spec/handoff/Handoff.tla).
func (t *tie) copied() {
	c := t.forDirectory().(directory.Copied)
	if t.do("Copied", c.Handoff, c.Shard); !t.after.directory().Serves(c.Shard) {
		t.do("Finish", c.Handoff)
	}
}

// abort is one rule (action Abort in spec/handoff/Handoff.tla).
func (t *tie) abort() { t.do("Abort", t.forDirectory().(directory.Abort).Handoff) }

// forget needs a settled shard (action Forget in spec/handoff/Handoff.tla).
func (t *tie) forget() {
	t.do("Settle", t.forDirectory().(directory.Forget).Shard)
	t.do("Forget", t.forDirectory().(directory.Forget).Shard)
}

// create loads the keys that the source does not have, which get no command of
// their own (action Create in spec/handoff/Handoff.tla).
func (t *tie) create() {
	t.advance()
	if !t.copies() {
		return
	}
	for _, key := range t.sharedKeys() {
		if t.job().view.pairs[key-1].Key == "" {
			t.chunk("Load", key)
		}
	}
}

// load is one rule (action Load in spec/handoff/Handoff.tla).
func (t *tie) load() { t.chunk("Load", t.key) }

// sync may begin a pass, and end the last one (action Sync in
// spec/handoff/Handoff.tla).
func (t *tie) sync() {
	t.advance()
	begun := slices.ContainsFunc(t.before.acked, func(m move) bool {
		m.key = t.key
		return m == t.part()
	})
	for _, key := range t.sharedKeys() {
		if !begun {
			t.do("Pass", t.to, key, t.since, t.revision)
		}
		switch t.key {
		case key:
			t.do("Patch", t.to, key, t.revision, number(t.job().view.pairs[key-1].Value))
		case final:
			t.chunk("Seal", key)
		}
	}
}

// job returns a job that has this part of a copy.
func (t *tie) job() job {
	return t.after.jobs[slices.IndexFunc(t.after.jobs, func(j job) bool { return slices.Contains(j.chain, t.move) })]
}

// sharedKeys returns the keys that the target gets from the source.
func (t *tie) sharedKeys() []int {
	from, _ := t.after.info(t.from)
	to, _ := t.after.info(t.to)
	return slices.DeleteFunc(to, func(key int) bool { return !slices.Contains(from, key) })
}

// chunk applies a rule to a key of the frozen source.
func (t *tie) chunk(rule string, key int) {
	view := t.job().view
	t.do(rule, t.to, t.id, key, number(view.pairs[key-1].Value), view.Keys().Revision(), view.Era())
}

// read lets leaders copy the shard's current revision.
func (t *tie) read() {
	keys, _ := t.after.info(t.to)
	for _, key := range keys {
		t.do("Read", t.to, key)
	}
}

// thaw gives the shard its first revision (action Thaw in spec/handoff/Handoff.tla).
func (t *tie) thaw() {
	t.do("Thaw", t.to)
	t.read()
}

// freeze may first undo an earlier one (action Freeze in spec/handoff/Handoff.tla).
func (t *tie) freeze() {
	if t.before.shards[t.to].phase != "serving" {
		t.resume()
	}
	r := t.after.shards[t.to]
	if t.do("Drain", t.to, r.handoff); r.phase == "frozen" {
		t.do("Freeze", t.to, r.handoff)
	}
}

// resume is one rule (action Resume in spec/handoff/Handoff.tla).
func (t *tie) resume() { t.do("Resume", t.to) }

// retire is one rule (action Retire in spec/handoff/Handoff.tla).
func (t *tie) retire() { t.do("Retire", t.to) }

// drop is none, since gone shards are not compared (action Drop in
// spec/handoff/Handoff.tla).
func (t *tie) drop() {}

// advance raises the counters (action Advance in spec/handoff/Handoff.tla).
func (t *tie) advance() {
	t.do("Raise", t.to, t.after.shards[t.to].Keys().Revision(), t.after.shards[t.to].Era())
}

// write is a rule for each key (action Write in spec/handoff/Handoff.tla).
func (t *tie) write() {
	w := t.after.ops[t.id-1]
	t.advance()
	for _, key := range w.keys() {
		t.do("Write", t.to, key, w.value)
	}
	t.read()
}

// prepare is one rule (action Prepare in spec/handoff/Handoff.tla).
func (t *tie) prepare() {
	t.do("Prepare", rules.Tuple(t.id, t.from), t.to, t.after.ops[t.id-1].high, t.after.ops[t.id-1].value)
}

// commit includes the home's own part (action Commit in spec/handoff/Handoff.tla).
func (t *tie) commit() {
	x, w := rules.Tuple(t.id, t.to), t.after.ops[t.id-1]
	if t.after.clients[t.id-1].stage != "done" {
		t.refuse(x)
		return
	}
	t.do("Prepare", x, t.to, w.low, w.value)
	t.do("Commit", x)
	t.advance()
	t.do("Apply", x, t.to, w.low)
	t.do("Acknowledge", x, t.to)
	t.read()
}

func (t *tie) refuse(x value.Value) {
	if t.before.directory().Gone(t.to) {
		t.do("RefuseForGone", x)
	} else {
		t.do("Refuse", x)
	}
}

// deliver freezes a draining shard when its last branch ends (action Deliver in
// spec/handoff/Handoff.tla).
func (t *tie) deliver() {
	kind, txn, _ := t.message()
	x, key, r := txOf(txn), t.after.ops[txn.Number-1].high, t.after.shards[t.to]
	switch kind {
	case "inquiry":
		t.refuse(x)
	case "ack":
		t.do("Acknowledge", x, t.after.clients[txn.Number-1].at)
	case "commit":
		t.advance()
		t.do("Apply", x, t.to, key)
		t.read()
	default:
		t.do("Drop", x, t.to, key)
	}
	if r.phase != t.before.shards[t.to].phase {
		t.do("Freeze", t.to, r.handoff)
	}
}
