//go:build extended

package rsm_test

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/tla/value"
)

// world is a state of spec/command/Command.tla. The clients and the replica are
// the real ones. The network, the log and the retry loop are simulated.
type world struct {
	calls     []call
	clients   []rsm.Client
	last      []uint64 // what Begin has last returned in each session
	attempts  int
	requests  []request
	responses []response
	log       log
}

type call struct {
	phase, known, result string
	session, id          int
	seq                  uint64
}

var newCall = call{phase: "new", known: "not applied"}

type request struct {
	at          string
	id, session int
	entry       rsm.Command
}

type response struct {
	id      int
	outcome rsm.Outcome
}

// bounds are the constants of a model.
type bounds struct {
	commands, outstanding, sessions, attempts int
	duplication                               bool
}

func (w *world) clone() *world {
	c := &world{
		slices.Clone(w.calls), nil, slices.Clone(w.last), w.attempts, slices.Clone(w.requests), slices.Clone(w.responses),
		log{app: &tape{slices.Clone(w.log.app.commands)}},
	}
	c.log.Replica = w.log.Clone(c.log.app)
	for i := range w.clients {
		c.clients = append(c.clients, *w.clients[i].Clone())
	}
	return c
}

// try runs f on a copy of the world. That is a step if f returns true.
type try func(action machine.Action, f func(w *world) bool)

func (w *world) clientSteps(b bounds, try try) {
	current := len(w.clients)
	if current < b.sessions && (current == 0 || w.clients[current-1].Over()) {
		try("Register", func(w *world) bool {
			o := w.log.add(rsm.Register{})
			w.clients, w.last = append(w.clients, *rsm.NewClient(o.Session, w.log.Sessions().Limits())), append(w.last, 0)
			return true
		})
	}
	for c, x := range w.calls {
		switch {
		case x.phase == "new" && current > 0:
			try("Begin", func(w *world) bool {
				seq, err := w.clients[current-1].Begin(strconv.Itoa(c + 1))
				w.calls[c].phase, w.calls[c].session, w.calls[c].seq, w.last[current-1] = "ready", current, seq, seq
				return err == nil
			})
		case x.phase == "ready":
			try("Attempt", func(w *world) bool {
				e, ok := w.clients[x.session-1].Attempt(x.seq, 0)
				w.attempts++
				w.calls[c].phase, w.calls[c].id = "sent", w.attempts
				w.requests = append(w.requests, request{"node", w.attempts, x.session, e})
				return ok && w.attempts <= b.attempts
			})
			try("GiveUp", func(w *world) bool {
				w.clients[x.session-1].GiveUp(x.seq)
				w.calls[c].phase = "done"
				return true
			})
			try("Restart", func(w *world) bool {
				w.clients[x.session-1].GiveUp(x.seq)
				w.calls[c] = newCall
				return w.clients[x.session-1].Over() && x.known == "not applied"
			})
		case x.phase == "sent":
			try("Timeout", func(w *world) bool { return w.settle(&w.calls[c], rsm.Outcome{Kind: rsm.Unknown}) })
			for _, m := range w.responses {
				try("Receive", func(w *world) bool { return m.id == x.id && w.settle(&w.calls[c], m.outcome) })
			}
		}
	}
}

// settle lets Client.Settle and Outcome.Err decide what is known of a command.
func (w *world) settle(x *call, o rsm.Outcome) bool {
	if o.Kind == rsm.Freed { // as package replicated does
		o.Kind = rsm.Expired
	}
	o = w.clients[x.session-1].Settle(x.seq, o)
	w.responses = slices.DeleteFunc(w.responses, func(m response) bool { return m.id == x.id })
	x.phase, x.id, x.known = "ready", 0, ""
	if o.Err() == nil {
		x.phase, x.known, x.result = "done", "applied", o.Result
	}
	if errors.Is(o.Err(), rsm.ErrNotApplied) {
		x.known += "not applied"
	}
	if errors.Is(o.Err(), rsm.ErrUnknown) {
		x.known += "unknown"
	}
	return true
}

// respond ends a request.
func (w *world) respond(r request, o rsm.Outcome) bool {
	if slices.ContainsFunc(w.calls, func(x call) bool { return x.id == r.id }) {
		w.responses = append(w.responses, response{r.id, o})
	}
	return w.remove(r)
}

func (w *world) remove(r request) bool {
	w.requests = slices.DeleteFunc(w.requests, func(other request) bool { return other == r })
	return true
}

func (w *world) requestSteps(b bounds, try try) {
	refused := rsm.Outcome{Kind: rsm.NotApplied}
	for _, r := range w.requests {
		if r.at == "log" {
			try("Commit", func(w *world) bool { return w.respond(r, w.log.add(r.entry)) })
			try("ChangeLeader", func(w *world) bool { return w.respond(r, refused) })
			continue
		}
		try("Lose", func(w *world) bool { return w.remove(r) })
		try("Refuse", func(w *world) bool { return w.respond(r, refused) })
		action, moved := machine.Action("Forward"), r
		if moved.at = "leader"; r.at == "leader" {
			action, moved.at = "Propose", "log"
		}
		duplicate := func(w *world) bool {
			w.remove(moved)
			w.requests = append(w.requests, moved)
			return b.duplication
		}
		try(action, duplicate)
		try(action, func(w *world) bool { duplicate(w); return w.remove(r) })
	}
}

func (w *world) sessionSteps(try try) {
	sessions := w.log.Sessions()
	for _, s := range sessions.View() {
		try("Expire", func(w *world) bool { // time passes, and all other sessions are used
			for now := sessions.Time(); now <= sessions.Time()+sessions.Limits().Idle+1; now++ {
				w.log.add(rsm.Command{Session: math.MaxUint64, Seq: 1, Now: now})
				for _, other := range sessions.View() {
					if other.ID != s.ID {
						w.log.add(rsm.Command{Session: other.ID, Seq: math.MaxUint64})
					}
				}
			}
			return true
		})
	}
	for _, e := range w.log.Reclaim(rsm.Retention{}, 0, math.MaxInt) {
		try("Reclaim", func(w *world) bool { w.log.add(e); return true })
	}
}

// state maps the world to the variables of the specification.
func (w *world) state() value.State {
	var calls, clients, requests, responses, table, applied []value.Value
	for _, x := range w.calls {
		calls = append(calls, record("phase", x.phase, "session", x.session, "seq", x.seq, "id", x.id, "known", x.known, "result", lastNumber(x.result)))
	}
	views := w.log.Sessions().View()
	for i := range w.clients {
		clients = append(clients, record("last", w.last[i], "over", w.clients[i].Over()))
		var s rsm.SessionView
		if at := slices.IndexFunc(views, func(s rsm.SessionView) bool { return s.ID == w.clients[i].Session() }); at >= 0 {
			s = views[at]
		}
		var results []value.Pair
		for k, seq := range s.Seqs {
			results = append(results, value.Pair{Key: number(seq), Value: lastNumber(s.Results[k])})
		}
		table = append(table, record("open", s.ID != 0, "acknowledged", s.Acknowledged, "results", value.Function(results...)))
	}
	for _, r := range w.requests {
		requests = append(requests, record("at", r.at, "id", r.id, "command", lastNumber(r.entry.Data), "session", r.session, "seq", r.entry.Seq, "acknowledged", r.entry.Acknowledged))
	}
	kinds := map[rsm.Kind]string{rsm.NotApplied: "not applied", rsm.Applied: "applied", rsm.Expired: "expired", rsm.Freed: "freed"}
	for _, m := range w.responses {
		responses = append(responses, record("id", m.id, "kind", kinds[m.outcome.Kind], "result", lastNumber(m.outcome.Result), "cached", m.outcome.Cached))
	}
	for _, c := range w.log.app.commands {
		applied = append(applied, lastNumber(c))
	}
	return value.NewState(
		value.Field{Name: "calls", Value: value.Tuple(calls...)}, value.Field{Name: "clients", Value: value.Tuple(clients...)},
		value.Field{Name: "requests", Value: value.Set(requests...)}, value.Field{Name: "responses", Value: value.Set(responses...)},
		value.Field{Name: "table", Value: value.Tuple(table...)}, value.Field{Name: "applied", Value: value.Tuple(applied...)},
		value.Field{Name: "attempts", Value: value.Number(w.attempts)})
}

// lastNumber returns the number at the end of a command, or of a tape's entry
// or result. It returns 0 for "".
func lastNumber(s string) value.Value {
	n, _ := strconv.Atoi(s[strings.LastIndexAny(s, ": ")+1:])
	return value.Number(n)
}

func record(namesAndValues ...any) value.Value {
	for i := 1; i < len(namesAndValues); i += 2 {
		switch v := namesAndValues[i].(type) {
		case string:
			namesAndValues[i] = value.String(v)
		case bool:
			namesAndValues[i] = value.Bool(v)
		case int:
			namesAndValues[i] = value.Number(v)
		case uint64:
			namesAndValues[i] = value.Number(v)
		}
	}
	return value.RecordOf(namesAndValues...)
}
