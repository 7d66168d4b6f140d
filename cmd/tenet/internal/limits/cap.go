package limits

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// partition isolates node 3 from second 10 to second 30.
var partition = sim.Fault{Kind: "isolate", Node: 3, At: 10 * time.Second, For: 20 * time.Second}

// calls are made once on a strong key and once on an eventual key.
var calls = []struct {
	second time.Duration
	node   machine.NodeID
	write  int // 0 for a read
}{{5, 1, 1}, {8, 3, 0}, {20, 1, 2}, {22, 3, 0}, {45, 3, 0}}

// CAP runs three nodes of kv/cluster in the whole-node simulator, with one
// partition. It returns the histories of the two keys as Jepsen EDN, in which a
// process is a node.
func CAP(w io.Writer) (strong, weak string, err error) {
	var histories [2]string
	table := "second  node  call     strong key     eventual key\n"
	system := &sim.System{Name: "cap", Faults: []string{"calls"}, New: func(world *sim.World) sim.Service {
		stores := map[machine.NodeID]*cluster.Store{}
		script := func(sim.Fault, *sim.Machine) bool {
			for _, c := range calls {
				world.Sleep(c.second*time.Second - world.Elapsed())
				f, input, name := "read", "nil", "read"
				if c.write != 0 {
					f, input, name = "write", fmt.Sprint(c.write), fmt.Sprint("write ", c.write)
				}
				var results [2]string
				for i, consistency := range slices.Backward([]kv.Consistency{kv.Strong, kv.Eventual}) { // strong calls may block
					status, value := "ok", input
					err := world.Call(world.Machines[c.node-1].Process, 5*time.Second, func(ctx context.Context) error {
						keys := kv.In[int](stores[c.node], "", consistency)
						if c.write != 0 {
							_, err := keys.Put(ctx, "x", c.write)
							results[i] = "ok"
							return err
						}
						item, err := keys.Get(ctx, "x")
						value = fmt.Sprint(item.Value)
						results[i] = value
						return err
					})
					if errors.Is(err, machine.ErrNotApplied) {
						status, value, results[i] = "fail", input, "ErrNotApplied"
					} else if err != nil {
						status, value, results[i] = "info", input, err.Error()
					}
					const event = "{:process %d, :type :%s, :f :%s, :value %s}\n"
					histories[i] += fmt.Sprintf(event+event, c.node, "invoke", f, input, c.node, status, f, value)
				}
				table += fmt.Sprintf("%6d  %4d  %-7s  %-13s  %s\n", int(c.second), c.node, name, results[0], results[1])
			}
			return true
		}
		return sim.Service{
			Node:   func(p *sim.Process) error { return serve(world, p, stores) },
			Faults: map[string]func(sim.Fault, *sim.Machine) bool{"calls": script},
		}
	}}
	plan := sim.Plan{System: system.Name, Seed: 1, Duration: 46 * time.Second, Faults: []sim.Fault{{Kind: "calls", Node: 1}, partition}}
	if v := system.Run(plan, nil).Violation; v != nil {
		return "", "", v
	}
	_, err = fmt.Fprintf(w, "node %d is partitioned from second %v to second %v\n%s",
		partition.Node, partition.At.Seconds(), (partition.At + partition.For).Seconds(), table)
	return histories[0], histories[1], err
}

// serve is the main function of a node. Its eventual keys need no other node.
func serve(world *sim.World, p *sim.Process, stores map[machine.NodeID]*cluster.Store) error {
	store, err := cluster.Start(context.Background(), cluster.Config{
		Config:   replicated.Config{ID: p.Machine.ID, Peers: world.Peers(), Folder: p.Folder, Network: p.Network, Logger: p.Logger, SegmentBytes: 256 << 10},
		Eventual: eventual.Config{ReadQuorum: 1, WriteQuorum: 1, Sloppy: true},
	})
	if err != nil {
		return err
	}
	stores[p.Machine.ID] = store
	p.Work(func(context.Context) error { return nil }) // the script makes all calls
	<-sched.Wait(p.Scheduler, p.Stopping.Done())
	return store.Close(context.Background())
}
