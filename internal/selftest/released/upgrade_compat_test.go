//go:build extended

package released

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	"github.com/tenet-go/tenet/machine"
)

// upgradeCompat upgrades servers of compat/raft. That API has neither remote clients nor
// a list of problems, and only its leader serves.
func upgradeCompat(t *testing.T, old, current program) {
	c := newProcesses(t, 3)
	c.runRole("compat")
	c.startAll(old)
	var clients []loadClient
	for _, id := range c.peers.IDs() {
		clients = append(clients, loadClient{viaLeader{c, id}, id})
	}
	c.load = newLoad(c, clients)
	c.load.start(clients, newRegisterLoad(c))
	rolling{atEachStage: actions{rotateCompatLeadership}, compact: compactCompat}.upgrade(c, old, current)
}

// viaLeader calls the leader that a server names.
type viaLeader struct {
	c      *processes
	server machine.NodeID
}

func (v viaLeader) String() string { return fmt.Sprint("the leader of server ", v.server) }

func (v viaLeader) post(ctx context.Context, path, body string) (string, error) {
	name, err := v.c.endpoint(v.server).post(ctx, "/leader", "")
	if err != nil {
		return "", err
	}
	leader, err := strconv.Atoi(name)
	if err != nil {
		return "", fmt.Errorf("server %d knows no leader", v.server)
	}
	return v.c.endpoint(machine.NodeID(leader)).post(ctx, path, body)
}

// rotateCompatLeadership lets each server lead, and checks its state while it does.
func rotateCompatLeadership(c *processes) {
	for _, id := range c.peers.IDs() {
		c.await(fmt.Sprint("operations while server ", id, " leads"), func(ctx context.Context) error {
			leads := func() bool { return c.call(c.endpoint(id), "/leader", "") == fmt.Sprint(id) }
			if !leads() {
				if _, err := (viaLeader{c, id}).post(ctx, "/transfer", fmt.Sprint(id)); err != nil {
					return err
				}
			}
			if err := c.load.progress(ctx); err != nil {
				return err
			}
			if !leads() {
				return fmt.Errorf("server %d does not lead", id)
			}
			return nil
		})
		c.load.check()
	}
}

func compactCompat(c *processes) {
	for id := range c.running {
		c.call(c.endpoint(id), "/snapshot", "")
	}
}
