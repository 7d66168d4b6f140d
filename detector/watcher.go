package detector

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
)

// Watcher is a member that sends heartbeats to all other members, and detects
// their failures from its own observations.
type Watcher struct {
	node
	// origin is a moment at which a heartbeat was due. The others are due whole
	// intervals later, even if one leaves late.
	origin time.Duration
	// watches are those of all members except this one, by their numbers.
	watches []watch
}

// watch is what a node knows of the heartbeats of a member.
type watch struct {
	member machine.NodeID
	// since is when the member became suspect.
	since     time.Duration
	estimator estimate.Estimator
}

func newWatcher(n node) *Watcher {
	w := &Watcher{node: n}
	for i := range w.table {
		if id := w.table[i].id; id != w.id {
			w.watches = append(w.watches, watch{member: id})
		}
	}
	return w
}

// Level returns the suspicion level of a member at now, a reading of the host's
// clock. Levels start at 0, and a member is suspect once its level reaches
// [estimate.Suspicious]. Level returns 0 for the node itself and for unknown
// members.
func (w *Watcher) Level(id machine.NodeID, now time.Duration) estimate.Level {
	if at, is := w.watch(id); is && w.watches[at].estimator.Watching() {
		return w.watches[at].estimator.Level(now)
	}
	return 0
}

// Clone implements machine.Machine.
func (w *Watcher) Clone() machine.Machine {
	return &Watcher{w.node.clone(), w.origin, slices.Clone(w.watches)}
}

// AppendTo implements machine.Machine.
func (w *Watcher) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(w.node.appendTo(b), uint64(w.origin))
	b = binary.AppendUvarint(b, uint64(len(w.watches)))
	for i := range w.watches {
		one := &w.watches[i]
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(one.member)), uint64(one.since))
		if !one.estimator.Watching() {
			b = append(b, 0)
			continue
		}
		b = one.estimator.AppendTo(append(b, 1), 0)
	}
	return b
}

// Step implements machine.Machine.
func (w *Watcher) Step(in machine.Input, out *machine.Output) {
	now, in := machine.Reading(in)
	in = machine.Value(in)
	if done, ok := in.(machine.Persisted); ok {
		w.persist(now, done.Seq, out)
		return
	}
	if !w.begun || w.left {
		return
	}
	switch in := in.(type) {
	case machine.Receive:
		if m, ok := in.Message.(Beat); ok {
			w.handleBeat(now, in.From, m, out)
		}
	case machine.Fire:
		switch in.Timer.(type) {
		case BeatTimer:
			w.beat(now, out)
		case JudgeTimer:
			w.judge(now, out)
		}
	case machine.Request:
		switch op := in.Op.(type) {
		case Leave:
			w.leave(in.ID, out)
		case greeting:
			w.greet(in.ID, op, out)
		}
	case machine.Persisted, machine.Flush:
	}
}

// persist starts participating once the restart counter is durable.
func (w *Watcher) persist(now time.Duration, seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	w.journal.Acknowledge(seq)
	if w.begun || w.left {
		return
	}
	w.begun, w.heard, w.origin = true, now, now
	for i := range w.watches {
		w.watches[i].estimator = w.method.Start(now)
	}
	w.beatAll(out)
	out.SetTimer(BeatTimer{w.Interval})
	out.SetTimer(JudgeTimer{})
}

// beat sends the next heartbeats.
func (w *Watcher) beat(now time.Duration, out *machine.Output) {
	out.Action = ActionBeat
	w.resume(now)
	w.heard = now
	w.forgetDeparted()
	w.beatAll(out)
	next := w.Interval - (now-w.origin)%w.Interval
	if next < w.Interval/2 { // the timer was early, or very late
		next += w.Interval
	}
	out.SetTimer(BeatTimer{next})
}

func (w *Watcher) beatAll(out *machine.Output) {
	for i := range w.table {
		if e := &w.table[i]; e.id != w.id && e.status != Left {
			w.beatTo(e.id, out)
		}
	}
}

// beatTo sends a heartbeat. A member that was wrongly declared dead learns of
// it from the heartbeat, and refutes it.
func (w *Watcher) beatTo(id machine.NodeID, out *machine.Output) {
	news := []News{{Member: w.me().member()}}
	if m, known := w.Member(id); known && m.Status >= Dead {
		news = append(news, News{Member: m})
	}
	w.send(id, Beat{news}, out)
}

// resume extends all deadlines if this node was paused.
func (w *Watcher) resume(now time.Duration) {
	late := now - w.heard - w.Interval
	if late < w.Interval/2 {
		return
	}
	for i := range w.watches {
		w.watches[i].estimator.Resume(now)
		w.watches[i].since = min(w.watches[i].since+late, now)
	}
}

// judge looks for members that have been silent for too long.
func (w *Watcher) judge(now time.Duration, out *machine.Output) {
	out.Action = ActionWatch
	w.resume(now)
	w.heard = max(w.heard, now-w.Interval) // what was lost is given back once
	for i := range w.watches {
		one := &w.watches[i]
		m, _ := w.Member(one.member)
		switch {
		case m.Status == Alive && now >= one.estimator.Deadline():
			one.since, m.Status = now, Suspect
			w.set(m, out)
		case m.Status == Suspect && now-one.since >= w.Interval*time.Duration(w.intervals()):
			m.Status = Dead
			w.set(m, out)
		}
	}
	out.SetTimer(JudgeTimer{})
}

// handleBeat processes a heartbeat and its updates.
func (w *Watcher) handleBeat(now time.Duration, from machine.NodeID, m Beat, out *machine.Output) {
	out.Action = ActionHandleBeat
	_, met := w.Member(from)
	me := w.me().member()
	claim := me // the newest one, since a node contradicts once in a step
	for _, n := range m.News {
		switch {
		case n.ID == w.id:
			if n.newer(claim) {
				claim = n.Member
			}
		case n.ID == from:
			w.hear(now, n.Member, out)
		default:
			if _, known := w.Member(n.ID); !known && n.Status == Alive {
				w.hear(now, n.Member, out)
			}
		}
	}
	if claim != me {
		if !w.contradict(claim, out) {
			w.stop(out)
			return
		}
		w.beatAll(out)
	}
	// A sender on an old copy of its storage may run in an incarnation that has left.
	if sender, known := w.Member(from); known && sender.Status >= Dead && !slices.Contains(m.News, News{Member: sender}) {
		w.beatTo(from, out)
	}
	if !met {
		w.welcome(from, out)
	}
}

// hear applies a member's update about itself.
func (w *Watcher) hear(now time.Duration, m Member, out *machine.Output) {
	known, isKnown := w.Member(m.ID)
	at, watched := w.watch(m.ID)
	if !watched {
		w.watches = slices.Insert(w.watches, at, watch{member: m.ID, estimator: w.method.Start(now)})
	}
	one := &w.watches[at]
	switch {
	case isKnown && m == known && m.Status == Alive:
		one.estimator.Heartbeat(now)
	case isKnown && m.Status == Alive && m.Incarnation == known.Incarnation && known.Status == Suspect:
		one.estimator.Heartbeat(now) // the suspicion is withdrawn
		w.set(m, out)
	case !isKnown || m.newer(known):
		if known.Incarnation.Life() != m.Incarnation.Life() {
			one.estimator = w.method.Start(now)
		}
		one.estimator.Heartbeat(now)
		w.set(m, out)
	}
}

// welcome sends the member list to a previously unknown member.
func (w *Watcher) welcome(id machine.NodeID, out *machine.Output) {
	var news []News
	for i := range w.table {
		if e := &w.table[i]; e.id == w.id || e.status == Alive && e.id != id {
			news = append(news, News{Member: e.member()})
		}
	}
	w.send(id, Beat{news}, out)
}

// leave announces the departure.
func (w *Watcher) leave(id machine.RequestID, out *machine.Output) {
	out.Action = ActionLeave
	w.set(Member{w.id, w.own(), Left}, out)
	w.beatAll(out)
	w.stop(out)
	out.Reply(id, Gone{}, 0)
}

func (w *Watcher) stop(out *machine.Output) {
	w.left = true
	out.StopTimer(JudgeTimer{})
}

func (w *Watcher) watch(id machine.NodeID) (at int, is bool) {
	return slices.BinarySearchFunc(w.watches, id, func(one watch, id machine.NodeID) int { return cmp.Compare(one.member, id) })
}
