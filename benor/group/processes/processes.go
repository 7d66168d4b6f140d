// Package processes runs decisions of package benor/group as real processes
// under faults, for Tenet's own tests. A program that calls [Evidence] must
// begin with processtest.Main.
package processes

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/lists"
)

const decisions = 32

var check = faultrun.Config{
	Program: processtest.Register("benor", start), Nodes: 3, Time: 2 * time.Second, DeepTime: 30 * time.Second,
	New: func() faultrun.Workload { return &workload{} },
}

// Evidence runs the check.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return check.Evidence(ctx, o) }

// start serves requests such as "7 true": a decision, and a proposal for it.
func start(s *processtest.Settings) (processtest.Node, error) {
	return faultrun.OnHost(s, func(h *host.Host) (_ faultrun.Handler, err error) {
		var all [decisions]*group.Decision
		for i := 0; i < decisions && err == nil; i++ {
			all[i], err = group.Start(h, group.Config{ID: uint64(i), ResendInterval: 50 * time.Millisecond})
		}
		return func(ctx context.Context, request string) (string, error) {
			var which uint
			var yes bool
			if _, err := fmt.Sscan(request, &which, &yes); err != nil || which >= decisions {
				return "", fmt.Errorf("%w: malformed request %q", processtest.ErrNoEffect, request)
			}
			yes, err := all[which].Propose(ctx, yes)
			return strconv.FormatBool(yes), err
		}, err
	})
}

type workload struct {
	results sync.Map // the first result of each decision
}

func (*workload) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%d decisions agree, and survive a power failure of all nodes", decisions), nil
}

// Run proposes at all nodes under faults. After a power failure it proposes the
// opposite values, which must change no result.
func (w *workload) Run(ctx context.Context, c *faultrun.Cluster) error {
	c.Start(ctx)
	decks := c.Decks(
		[]processtest.Fault{processtest.Kill, processtest.PowerFailure, processtest.Pause},
		[]processtest.Fault{processtest.OneWayPartition, processtest.Partition, processtest.SlowLink},
	)
	c.Suffer(ctx, c.Config.Time, decks, func(context.Context) { w.propose(ctx, c, false, c.Config.Time/decisions) })
	processtest.PowerFailure.Do(ctx, c.Cluster, c.Random(99))
	w.propose(ctx, c, true, 0)
	return nil
}

// propose takes the proposals for each decision from the bits of its number, so
// some decisions are unanimous.
func (w *workload) propose(ctx context.Context, c *faultrun.Cluster, opposite bool, pause time.Duration) {
	var all sync.WaitGroup
	for which := range decisions {
		for i, m := range c.Members {
			all.Go(func() {
				result := lists.Await(ctx, c.Cluster, m, fmt.Sprint(which, (which>>i&1 == 1) != opposite))
				if ctx.Err() != nil {
					return
				}
				if first, _ := w.results.LoadOrStore(which, result); first != result {
					c.Violate("decision %d is %s, and also %s", which, first, result)
				} else if which%8 == 0 && result != "false" || which%8 == 7 && result != "true" {
					c.Violate("decision %d is %s, which no node proposed", which, result)
				}
			})
		}
		processtest.Sleep(ctx, pause)
	}
	all.Wait()
}
