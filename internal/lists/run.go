package lists

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// roundTime is after how long the faults end, and the history is checked. Lists
// begin anew then, so that they stay short.
const roundTime = 10 * time.Second

// Workload says what is run.
type Workload struct {
	// Program is what the processes run, and Nodes how many they are.
	Program string
	Nodes   int
	// Things says in a word what holds the lists, such as "keys".
	Things string
	// Time is how long there are faults. In a deep run it is an hour.
	Time time.Duration
	// Patience is how long a node may take to serve after faults, 0 for
	// processtest.HealTime.
	Patience time.Duration
	// Dir is that of processtest.Options.
	Dir string
	// Begin is called when the nodes run for the first time.
	Begin func(context.Context, *processtest.Cluster) Beside
}

// Beside is a client of another kind, beside those of the lists.
type Beside interface {
	// Work works during faults, until the context ends.
	Work(ctx context.Context)
	// Settle is called after the faults until it returns nil. Then all nodes must
	// serve all lists.
	Settle(ctx context.Context) error
	// String says what it has done.
	String() string
}

// run is a run in progress.
type run struct {
	Workload
	say    func(format string, args ...any)
	beside Beside

	operations, unknown int
	undecided           string
}

// Evidence runs the workload. The program must begin with processtest.Main.
func (w Workload) Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	w.Patience = cmp.Or(w.Patience, processtest.HealTime)
	w.Time = o.Duration(w.Time, time.Hour)
	r := &run{Workload: w, say: o.Say}
	report, err := processtest.Run(ctx, processtest.Options{Program: w.Program, Nodes: w.Nodes, Ready: Request(Read, 1, 0), Seed: o.Seed, Dir: w.Dir}, r.in)
	rung := report.Rung(err)
	switch {
	case rung.Outcome == evidence.NotRun:
		return rung
	case rung.Outcome == evidence.Holds && r.undecided != "":
		rung.Outcome, rung.Result = evidence.Undecided, fmt.Sprintf("is %s/history.edn linearizable? %s", report.Evidence, r.undecided)
	case rung.Outcome == evidence.Holds:
		rung.Result = fmt.Sprintf("%s operations on %d %s of %d nodes, %d of unknown outcome, are linearizable; %v; %s; served after healing",
			digits.Grouped(r.operations), Count, w.Things, w.Nodes, r.unknown, r.beside, rung.Result)
	}
	rung.Figures["operations"], rung.Figures["unknown"] = r.operations, r.unknown
	return rung
}

func (r *run) in(ctx context.Context, c *processtest.Cluster) error {
	decks := c.AllDecks()
	c.Start(ctx)
	r.beside = r.Begin(ctx, c)
	for left := r.Time; left > 0 && ctx.Err() == nil && r.undecided == ""; left -= roundTime {
		r.say("real processes: %.0f of %.0f s, %s operations", (r.Time - left).Seconds(), r.Time.Seconds(), digits.Grouped(r.operations))
		if err := r.round(ctx, c, decks, min(left, roundTime)); err != nil {
			return err
		}
	}
	return nil
}

// Await makes a request until it is answered. It must be one that may take effect
// several times.
func Await(ctx context.Context, c *processtest.Cluster, m *processtest.Member, request string) (answer string) {
	err := processtest.Await(ctx, processtest.HealTime, func(ctx context.Context) (err error) {
		answer, err = m.Ask(ctx, request)
		return err
	})
	if err != nil {
		c.Violate("node %d does not answer %q within %v: %v", m.ID, request, processtest.HealTime, err)
	}
	return answer
}

// round begins with empty lists, has faults for a time, and checks what the
// clients saw. In the end each node serves each list. So it no longer works for
// earlier requests, which could change the lists of the next round.
func (r *run) round(ctx context.Context, c *processtest.Cluster, decks []*processtest.Deck, d time.Duration) error {
	for which := 1; which <= Count; which++ {
		Await(ctx, c, c.Members[0], Request(forget, which, 0))
	}
	recorder := history.NewRecorder()
	var clients []*client
	var working []func(context.Context)
	for i, m := range c.Members {
		one := &client{node: m, random: c.Random(uint64(100 + i)), record: recorder.Client(), last: int64(i)}
		clients = append(clients, one)
		working = append(working, one.run)
	}
	c.Suffer(ctx, d, decks, append(working, r.beside.Work)...)
	if err := processtest.Await(ctx, processtest.HealTime, r.beside.Settle); err != nil {
		c.Violate("all faults are over since %v, and %v", processtest.HealTime, err)
	}
	for _, one := range clients {
		for which := 1; which <= Count; which++ {
			for _, try := range []func(int) error{one.append, one.read} {
				if err := r.serves(ctx, func() error { return try(which) }); err != nil {
					c.Violate("all faults are over since %v, and node %d does not serve list %d: %v", r.Patience, one.node.ID, which, err)
				}
			}
		}
	}
	return r.judge(ctx, c, recorder.History())
}

// serves tries something until it succeeds. A request of the client beside may have
// taken effect late, so that one settles again after each failure.
func (r *run) serves(ctx context.Context, try func() error) error {
	return processtest.Await(ctx, r.Patience, func(ctx context.Context) error {
		if err := try(); err != nil {
			return errors.Join(err, r.beside.Settle(ctx))
		}
		return nil
	})
}

// judge checks a history, and keeps it unless it is linearizable.
func (r *run) judge(ctx context.Context, c *processtest.Cluster, h *history.History) error {
	r.operations += len(h.Operations)
	for i := range h.Operations {
		if h.Operations[i].Status == history.Info {
			r.unknown++
		}
	}
	m, err := model.New("list", model.Options{})
	if err != nil {
		return err
	}
	// The history up to an interruption is judged too.
	v, err := linearizability.Check(context.WithoutCancel(ctx), m, h, linearizability.Options{Timeout: time.Minute})
	if err != nil || v.Outcome == engine.Valid {
		return err
	}
	file, err := os.Create(filepath.Join(c.Dir, "history.edn"))
	if err != nil {
		return err
	}
	if err := errors.Join(format.Write(file, format.JepsenEDN, h), file.Close()); err != nil {
		return err
	}
	if v.Outcome == engine.Undecided {
		r.undecided = v.Why
		c.Keep()
		return nil
	}
	why := "history.edn, what the clients saw, is not linearizable"
	if v.Explanation != nil {
		why += ": " + v.Explanation.Sentence
	}
	c.Violate("%s", why)
	return nil
}
