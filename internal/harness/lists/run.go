package lists

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/linearizability/history"
)

// roundTime is how long faults last before the history is checked. The lists
// are emptied then, so that they stay short.
const roundTime = 10 * time.Second

// Workload configures a run.
type Workload struct {
	// Program is what the processes run, and Nodes is their number.
	Program string
	Nodes   int
	// Things names what stores the lists, such as "keys".
	Things string
	// Time is how long faults are injected. In a deep run it is an hour.
	Time time.Duration
	// Dir is as in processtest.Options.
	Dir string
	// Begin is called once, when the nodes have started.
	Begin func(context.Context, *processtest.Cluster) Beside
}

// Beside is an additional client that runs concurrently with the list clients.
type Beside interface {
	// Work runs during the faults, until the context ends.
	Work(ctx context.Context)
	// Settle is retried after the faults until it returns nil. Then all nodes must
	// serve all lists.
	Settle(ctx context.Context) error
	// String summarizes what the client has done.
	String() string
}

// Config returns the check that runs the workload.
func (w Workload) Config() faultrun.Config {
	return faultrun.Config{
		Program: w.Program, Nodes: w.Nodes, Ready: Request(Read, 1, 0), Dir: w.Dir, Time: w.Time, DeepTime: time.Hour,
		New: func() faultrun.Workload { return &run{Workload: w} },
	}
}

// Evidence runs the workload. The program must begin with processtest.Main.
func (w Workload) Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	return w.Config().Evidence(ctx, o)
}

// run is the faultrun.Workload.
type run struct {
	Workload
	beside              Beside
	operations, unknown int
}

func (r *run) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%s operations on %d %s of %d nodes are linearizable (%d with unknown outcome); %v; all nodes recovered",
			digits.Grouped(r.operations), Count, r.Things, r.Nodes, r.unknown, r.beside),
		evidence.Figures{"operations": r.operations, "unknown": r.unknown}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	decks := c.AllDecks()
	c.Start(ctx)
	r.beside = r.Begin(ctx, c.Cluster)
	return c.Split(ctx, roundTime, func(d time.Duration) error { return r.round(ctx, c, decks, d) })
}

// Await retries an idempotent request until the node responds.
func Await(ctx context.Context, c *processtest.Cluster, m *processtest.Member, request string) (response string) {
	faultrun.Expect(ctx, c, processtest.HealTime, fmt.Sprintf("the request %q", request), func(ctx context.Context) (err error) {
		response, err = m.Ask(ctx, request)
		return faultrun.At(m, err)
	})
	return response
}

// round empties the lists, injects faults for d, and checks the history. At the
// end every node has served every list. So no earlier request is still in
// progress that could change the lists of the next round.
func (r *run) round(ctx context.Context, c *faultrun.Cluster, decks []*processtest.Deck, d time.Duration) error {
	for which := 1; which <= Count; which++ {
		Await(ctx, c.Cluster, c.Members[0], Request(forget, which, 0))
	}
	recorder := history.NewRecorder()
	var clients []*client
	working := []func(context.Context){r.beside.Work}
	for i, m := range c.Members {
		one, random := &client{node: m, record: recorder.Client(), last: int64(i)}, c.Random(uint64(100+i))
		clients = append(clients, one)
		working = append(working, faultrun.Client(random, 4*time.Millisecond, func() error {
			return one.operations()[random.IntN(2)](1 + random.IntN(Count))
		}))
	}
	c.Suffer(ctx, d, decks, working...)
	faultrun.Expect(ctx, c.Cluster, processtest.HealTime, faultrun.Healed, r.beside.Settle)
	for _, one := range clients {
		for which := 1; which <= Count; which++ {
			for _, operation := range one.operations() {
				c.Expect(ctx, faultrun.Healed, func(ctx context.Context) error {
					if err := operation(which); err != nil {
						// A request of the additional client may have taken effect late.
						return fmt.Errorf("node %d does not serve list %d: %w", one.node.ID, which, errors.Join(err, r.beside.Settle(ctx)))
					}
					return nil
				})
			}
		}
	}
	h := recorder.History()
	r.operations, r.unknown = r.operations+len(h.Operations), r.unknown+Unknown(h)
	undecided, err := Check(ctx, c.Cluster, h)
	if undecided != "" {
		c.Undecided(fmt.Sprintf("cannot decide whether %s is linearizable: %s", filepath.Join(c.Dir, "history.edn"), undecided))
	}
	return err
}

// client appends to the lists and reads them at one node.
type client struct {
	node   *processtest.Member
	record *history.Client
	last   int64 // the element that it appended last
}

func (c *client) operations() [2]func(which int) error { return [...]func(int) error{c.append, c.read} }

// append appends an element that is unique among all clients.
func (c *client) append(which int) error {
	c.last += int64(len(c.node.Members))
	return RecordAppend(c.record, int64(which), c.last, func() error {
		_, err := c.node.Ask(context.Background(), Request(Append, which, c.last))
		return err
	})
}

func (c *client) read(which int) error {
	return RecordRead(c.record, int64(which), func() (string, error) { return c.node.Ask(context.Background(), Request(Read, which, 0)) })
}
