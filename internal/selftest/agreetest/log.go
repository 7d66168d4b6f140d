package agreetest

import (
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
)

// log is what both replicas get.
type log struct {
	limits rsm.Limits
	// entries begins with index 1.
	entries []entry
}

func (l *log) last() uint64 { return uint64(len(l.entries)) }

func (l *log) at(index uint64) *entry { return &l.entries[index-1] }

// entry is an entry of the log, with what it has led to at the leader.
type entry struct {
	// data is empty in an entry of the host, which the sessions do not get.
	data string
	// origin is set if the host's entry renumbers the application, as after a
	// restore from a backup.
	origin string

	outcome     rsm.Outcome
	resultBytes uint64
	// snapshot is empty, unless the leader has taken one after the entry.
	snapshot string
}

// renumberTime is the wall clock of every renumbering.
var renumberTime = time.Unix(1e9, 0)

// leader draws a log. It applies each entry at once, so that the next command can
// depend on the state.
type leader[A rsm.StateMachine] struct {
	*replica[A]
	log     log
	reached goals
	// wantsLarge ends with the first large result, because those are slow.
	wantsLarge bool
	now        uint64
	// clients are those that have not learned of their session's end.
	clients []*client
	sent    []rsm.Command
}

type client struct{ session, seq uint64 }

func drawLog[A rsm.StateMachine](t *rapid.T, m Machine[A], reached goals) *log {
	limits := rsm.Limits{
		Sessions:    rapid.Uint64Range(1, 3).Draw(t, "Limits.Sessions"),
		Outstanding: rapid.Uint64Range(3, 6).Draw(t, "Limits.Outstanding"),
		Idle:        20,
	}
	l := &leader[A]{
		replica:    start(t, m, m.New(t), limits, false),
		log:        log{limits: limits},
		reached:    reached,
		wantsLarge: m.Large != nil && OneIn(t, 2, "large result"),
	}
	// The short length lets rapid shrink a failure.
	for range Pick(t, "entries", 10, 50, 100, 120) {
		l.step()
	}
	return &l.log
}

// step appends one entry.
func (l *leader[A]) step() {
	t := l.t
	l.now += rapid.Uint64Range(0, 1).Draw(t, "elapsed")
	switch {
	case len(l.clients) == 0 || OneIn(t, 16, "register"):
		l.register()
	case len(l.sent) > 0 && OneIn(t, 8, "retry"):
		age := rapid.IntRange(1, min(len(l.sent), 8)).Draw(t, "age")
		l.send(l.sent[len(l.sent)-age])
	case OneIn(t, 8, "rare"):
		l.appendRare()
	default:
		l.send(l.drawCommand())
	}
}

func (l *leader[A]) register() {
	before := l.Sessions()
	o := l.append(encoded(rsm.Register{Now: l.now}))
	l.clients = append(l.clients, &client{session: o.Session})
	// No session becomes idle unless the time advances.
	isFull := uint64(before.Len()) == l.log.limits.Sessions
	l.reached.countIf(isFull && before.Time() == l.now, evicted)
}

// drawCommand draws the next command of a client.
func (l *leader[A]) drawCommand() rsm.Command {
	t := l.t
	c := rapid.SampledFrom(l.clients).Draw(t, "client")
	c.seq++
	// The largest lead is one too many. It leaves a gap, which a retry may fill.
	lead := rapid.Uint64Range(1, l.log.limits.Outstanding+1).Draw(t, "unacknowledged")
	skew := rapid.Uint64Range(0, min(l.now, 2)).Draw(t, "clock skew")
	draw := l.machine.Command
	if l.wantsLarge && OneIn(t, 16, "large") {
		draw = l.machine.Large
	}
	return rsm.Command{
		Session:      c.session,
		Seq:          c.seq,
		Acknowledged: c.seq - min(lead, c.seq),
		Now:          l.now - skew,
		Data:         draw(t, l.app),
	}
}

func (l *leader[A]) send(c rsm.Command) {
	l.sent = append(l.sent, c)
	before := l.Sessions().Len()
	o := l.append(encoded(c))
	l.reached.countIf(l.Sessions().Len() < before, idle)
	if len(o.Result) > LargeResult {
		l.wantsLarge = false
	}
	if o.Kind == rsm.Expired {
		l.clients = slices.DeleteFunc(l.clients, func(x *client) bool { return x.session == c.Session })
	}
	if isExecution(o) {
		for goal, isReached := range l.machine.Goals {
			l.reached.countIf(isReached(l.app, o.Result), goal)
		}
	}
}

// appendRare appends an entry that is not a client's ordinary command.
func (l *leader[A]) appendRare() {
	t := l.t
	switch Pick(t, "kind", "no-op", "reclaim", "pause", "renumber", "version", "malformed entry", "malformed command") {
	case "no-op":
		l.append(entry{})
	case "reclaim":
		for _, c := range l.Reclaim(rsm.Retention{}, l.now, 1) {
			l.append(encoded(c))
			l.reached[reclaimed]++
		}
	case "pause":
		l.now += l.log.limits.Idle
		l.send(l.drawCommand())
	case "renumber":
		l.append(entry{origin: Pick(t, "origin", "backup 1", "backup 2")})
	case "version":
		version := rapid.Uint64Range(0, private.VersionOf(l.app)).Draw(t, "version")
		l.append(encoded(rsm.RequireVersion{Version: version}))
	case "malformed entry":
		l.append(entry{data: "malformed"})
	case "malformed command":
		c := l.drawCommand()
		c.Data = c.Data[:len(c.Data)/2]
		l.send(c)
	}
}

func encoded(e rsm.Entry) entry { return entry{data: string(e.AppendTo(nil))} }

// append applies an entry, and adds it to the log.
func (l *leader[A]) append(e entry) rsm.Outcome {
	index := l.log.last() + 1
	if e.data == "" {
		l.pass(index, e.origin)
	} else {
		e.outcome = l.Apply(index, e.data)
	}
	e.resultBytes = l.ResultBytes()
	if OneIn(l.t, 16, "snapshot") {
		e.snapshot = written(l.t, l.Snapshot())
	}
	l.log.entries = append(l.log.entries, e)
	l.reached.countOutcome(e.outcome)
	return e.outcome
}
