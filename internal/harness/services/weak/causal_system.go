package weak

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// CausalSystem is the causal store in the simulator.
var CausalSystem = &sim.System{
	Name: CausalDescription.Name, Description: CausalDescription, Faults: []string{"corruption", "unmounted"}, Marks: []string{"causal"},
	Settings: []service.Setting{bulkSetting}, New: simulateCausal,
}

// causalCluster is a run under planned faults.
type causalCluster struct {
	*sim.Described
	// shown has the vector that each node has last shown.
	shown map[machine.NodeID]clock.Vector
	// updates has the latest of each dot. A crash frees the dots that were not durable.
	updates map[clock.Dot]origin
}

// origin is an update, with what its node showed when it made it.
type origin struct {
	*causal.Update
	past clock.Vector
}

func simulateCausal(w *sim.World) sim.Service {
	c := &causalCluster{Described: w.Describe(CausalDescription), shown: map[machine.NodeID]clock.Vector{}, updates: map[clock.Dot]origin{}}
	attend := c.Workload.Attend
	c.Workload.Attend = func(client *service.Client) {
		attend(client)
		for client.Stopping.Err() == nil && !w.Healing() {
			c.handOver(client)
			client.Linger(client.Stopping, w.Election())
		}
	}
	s := hosted.Service(c.Described)
	s.Watch = steps.Watch(w, c.watch)
	return s
}

// handOver checks a HandOver from some nodes to the others. Its deadline is within
// Config.Patience, so it must not presume any node dead.
func (c *causalCluster) handOver(client *service.Client) {
	var p parties
	owed := c.shown[client.ID].Clone()
	for _, id := range c.Run.Members() {
		if id != client.ID && client.Rand().IntN(3) > 0 {
			p.Leave = append(p.Leave, id)
			owed.Merge(c.shown[id])
		} else {
			p.Stay = append(p.Stay, id)
		}
	}
	ctx, cancel := client.WithTimeout(client.Stopping, c.World.Election())
	defer cancel()
	if _, err := handOver.Call(ctx, client, p); err != nil || ctx.Err() != nil {
		return
	}
	if i := slices.IndexFunc(p.Stay, func(id machine.NodeID) bool { return !causal.Covers(c.shown[id], owed) }); i >= 0 {
		c.Run.Fail(service.Honest, changeIsDone,
			fmt.Sprintf("HandOver from %v returns at %s, but node %d has only %v of %v", p.Leave, client.Name, p.Stay[i], c.shown[p.Stay[i]], owed))
	}
}
