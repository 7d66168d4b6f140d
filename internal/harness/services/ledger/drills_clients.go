package ledger

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// visitor is a remote client of the first group that lives for one drill. Its clock
// may be hours off.
type visitor struct {
	*service.Client
	r       *planned
	process *sim.Process
	network *tappedNetwork
}

const visitorHost = "visitor"

// tappedNetwork remembers its connections.
type tappedNetwork struct {
	transport.Network
	conns []net.Conn
}

func (n *tappedNetwork) Scheduler() *sched.Scheduler { return sched.Of(n.Network) }

func (n *tappedNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := n.Network.Dial(ctx, address)
	if err == nil {
		n.conns = append(n.conns, conn)
	}
	return conn, err
}

func (n *tappedNetwork) disconnect() {
	for _, conn := range n.conns {
		_ = conn.Close() // it may be closed already
	}
	n.conns = nil
}

// newVisitor returns a client that is given the addresses of some nodes.
func (r *planned) newVisitor(ids ...machine.NodeID) *visitor { return r.dialVisitor(r.oneIn(2), ids) }

// dialVisitor uses NewClient if lazy is set, and otherwise Dial.
func (r *planned) dialVisitor(lazy bool, ids []machine.NodeID) *visitor {
	p := r.w.OutsideSkewed(visitorHost, pick(r.Rand(), []time.Duration{0, 3 * time.Hour, -3 * time.Hour}))
	network := &tappedNetwork{Network: p.Network}
	config := replicated.ClientConfig{Network: network}
	var addresses []string
	for _, id := range ids {
		addresses = append(addresses, r.machine(id).Address)
	}
	var client *replicated.Client
	if err := r.w.Call(p, clientBound, func(ctx context.Context) (err error) {
		if lazy {
			client = replicated.NewClient(addresses, config)
			return nil
		}
		client, err = replicated.Dial(ctx, addresses, config)
		return err
	}); err != nil {
		r.Fail(service.Available, clientsAreServed, err.Error())
		r.Await(nil, nil)
	}
	return &visitor{p.Client(&remote{clients: []*replicated.Client{client}}), r, p, network}
}

const (
	clientsAreServed = "a remote client finds the healthy nodes"
	// clientBound is the contract's bound of a failover.
	clientBound = 30 * time.Second
)

// demandService demands that a single call succeeds, unless its session expires.
func (v *visitor) demandService(when string) {
	r := v.r
	if err := r.In(v.Client, clientBound, r.write); err != nil && !errors.Is(err, rsm.ErrExpired) {
		r.Fail(service.Available, clientsAreServed, fmt.Sprintf("%s: %v", when, err))
	}
	if model := r.ledgers[0].sessions; model != nil {
		if ahead := r.w.Until(time.UnixMilli(int64(model.time))); ahead > time.Hour {
			r.Failf("sessions expire by the clocks of the nodes", "%s, a client has moved the time of the log ahead by %v", when, ahead)
		}
	}
}

// leave checks that the idle client holds nothing, and that Close ends its goroutines.
func (v *visitor) leave() {
	for _, resource := range v.process.Resources() {
		v.r.w.Await("an idle client gives back its "+resource.Name, func() bool { return resource.InUse() == 0 })
	}
	v.r.w.Await("an idle client keeps at most one connection", func() bool { return v.process.Connections() <= 1 })
	v.Go(func() { _ = v.Local.(*remote).Close() }) // it never fails
	v.r.w.Await("a closed client leaves no goroutine", func() bool { return v.process.Goroutines() == 0 })
	v.process.Kill()
}

// drillLostResponses applies commands whose responses are lost. Before the client can
// retry, other sessions compete with its own, and nodes rebuild theirs from their disks.
func (r *planned) drillLostResponses() {
	v := r.newVisitor(r.anyMember())
	defer v.leave()
	v.demandService("at its first call")
	heal := r.w.Cut(func(_, to string) bool { return to == visitorHost })
	padding := min(r.w.Scale(replicated.MaxCommand), pick(r.Rand(), []int{8 << 10, 32}))
	for range 1 + r.Rand().IntN(6) {
		r.doUntimed(v.Client, r.newCommand(0, r.Rand().IntN(padding)))
	}
	r.Sleep(r.Jitter(pick(r.Rand(), []time.Duration{16 * time.Second, time.Second}))) // sometimes beyond minRetention
	for _, id := range r.Members() {
		r.insist(id, r.write)
		if r.Consensus() && r.oneIn(2) {
			r.insist(id, r.compact)
		}
	}
	for _, id := range r.Members() {
		if m := r.machine(id); !r.oneIn(3) {
			pick(r.Rand(), []func(){m.Kill, m.PowerOff})()
		}
	}
	r.compareSessions()
	v.Go(v.network.disconnect)
	heal()
	r.awaitUntimed()
}

// drillCrowd overloads the leader from several sessions whose connections break. So
// the leader rejects the retries of commands that it has applied.
func (r *planned) drillCrowd() {
	crowd := make([]*visitor, 6)
	for i := range crowd {
		crowd[i] = r.newVisitor(r.anyMember())
		crowd[i].demandService("at its first call")
	}
	const cost = 25 * time.Millisecond
	r.setCost(cost)
	for range 200 {
		v := pick(r.Rand(), crowd)
		switch r.Rand().IntN(16) {
		case 0:
			v.Go(v.network.disconnect)
		case 1:
			r.doUntimed(v.Client, r.newCommand(0, 0))
		default:
			v.Go(func() {
				ctx, cancel := v.WithTimeout(context.Background(), v.Jitter(3*time.Second))
				defer cancel()
				_ = r.write(ctx, v.Client) // which checks the error
			})
		}
		r.Sleep(r.Jitter(cost))
	}
	r.Sleep(time.Second)
	r.setCost(0)
	r.awaitUntimed()
	r.Sleep(3 * time.Second)
	r.checkBurst(crowd[0].Client)
	for _, v := range crowd {
		v.leave()
	}
}

func (r *planned) setCost(cost time.Duration) {
	for _, id := range r.Members() {
		r.healthOf(id).cost = cost
	}
}

// checkBurst demands that an overload of the past rejects no command of a burst.
func (r *planned) checkBurst(c *service.Client) {
	r.Together(40, func(int) {
		if err := r.In(c, clientBound, r.write); err != nil {
			r.Failf(degrades, "after an overload has ended, a command of a short burst fails: %v", err)
		}
	})
}

// drillIdleClient lets a client idle, and then makes the node that it uses useless in
// some way. It was given only one address.
func (r *planned) drillIdleClient() {
	v := r.newVisitor(r.anyMember())
	defer v.leave()
	v.demandService("at its first call")
	for range 2 {
		leader, _, _ := r.roles()
		r.Sleep(r.Jitter(6 * time.Second))
		host := r.Client(leader).Name
		var heal func()
		touches := func(name, from, to string) bool { return from == name || to == name }
		fault := pick(r.Rand(), []string{"power", "its clients", "its peers"})
		switch fault {
		case "power":
			heal = r.machine(leader).Hold()
			r.machine(leader).PowerOff()
		case "its clients":
			heal = r.w.Cut(func(from, to string) bool { return touches(host, from, to) && touches(visitorHost, from, to) })
		case "its peers":
			heal = r.w.Cut(func(from, to string) bool { return touches(host, from, to) && !touches(visitorHost, from, to) })
		}
		v.demandService(fmt.Sprintf("after the leader, node %d, has lost %s", leader, fault))
		heal()
	}
}

// drillNewNodes replaces every node that an idle client of Dial has known.
func (r *planned) drillNewNodes() {
	old := r.Members()
	if len(old) > 3 || len(r.ledgers) > 1 {
		return
	}
	v := r.dialVisitor(false, old[:1])
	defer v.leave()
	for _, id := range old {
		if !r.cluster.Destroy(sim.Fault{}, r.machine(id)) {
			return
		}
		r.awaitHealth()
		r.Sleep(clientBound / 2)
	}
	v.demandService("after all nodes were replaced")
}

// drillConnectionLimit opens more connections than a node accepts. The node must
// serve a client once they are closed.
func (r *planned) drillConnectionLimit() {
	const limit = 64                                                      // of package transport, if limits are scaled
	if r.w.Scale(10_000) > limit || r.Setting("flaky") == "connections" { // a broken one makes room
		return
	}
	m, p := r.machine(r.anyMember()), r.w.Outside(visitorHost)
	r.Together(2*limit, func(int) {
		_ = r.w.Call(p, clientBound, func(ctx context.Context) error { // half are refused
			_, err := transport.Dial(ctx, p.Network, m.Address, "tenet", "client of group 1", nil)
			return err
		})
	})
	if open := p.Connections(); open == 0 || open > limit {
		r.Fail(service.Bounded, "connections are limited", fmt.Sprintf("node %d accepts %d connections, expected 1 to %d", m.ID, open, limit))
	}
	p.Kill()
	r.Sleep(time.Second)
	v := r.newVisitor(m.ID)
	defer v.leave()
	v.demandService("after too many connections")
}
