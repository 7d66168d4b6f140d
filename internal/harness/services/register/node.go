// Package register describes package paxos/group to the drivers, for Tenet's own
// tests. It checks linearizability, also during moves, that an update takes effect
// at most once, and deletion.
//
// Its step rules check that promises and votes are durable, and follow from a
// quorum.
package register

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// Description is the register.
var Description = &service.Description{
	Name: "register",
	Settings: []service.Setting{
		service.Tuning("max-value", "0 2048"),
		{Name: "movers", Values: []string{"off"}, OnRequest: []string{"on"}}, // each node keeps moving the roaming register
	},
	Membership: service.Agreed, Start: start, New: newWorkload,
	Errors: []error{
		group.ErrConflict, group.ErrNotJoined, group.ErrJoined, group.ErrElsewhere, group.ErrDeleted, group.ErrTooLarge, errDeclined,
	},
	Events: []any{attempt{}},
	API:    []any{(*group.Register[value])(nil)},
}

// role says how a register is used. Each host has one register of each role.
type role int

const (
	steady  role = iota // follows the members of the cluster
	roaming             // clients move it among the founders, without coordination
	doomed              // clients delete it amid other calls
	roles
)

// firstNodes returns the nodes that a register begins with.
func (r role) firstNodes(founders []machine.NodeID) quorum.System {
	if r == roaming && len(founders) > 1 {
		founders = founders[:len(founders)-1]
	}
	return must(quorum.Majority(founders...))
}

func must(nodes quorum.System, err error) quorum.System {
	if err != nil {
		panic(err) // the workload builds only valid ones
	}
	return nodes
}

// version names a value: the call of Update, and the call of its function. The
// initial value has the zero version.
type version struct{ Update, Attempt int }

// value is what a register stores.
type value struct {
	Version version
	Padding string `json:",omitempty"`
}

// digest is what the workload needs of a value.
type digest struct {
	Version version
	Padding int
}

func (v value) digest() digest { return digest{v.Version, strings.Count(v.Padding, "x")} }

type node struct {
	process   *service.Process
	host      *host.Host
	registers [roles]*group.Register[value]
}

func start(p *service.Process) (service.Node, error) {
	config := p.HostConfig()
	config.Dedicated, config.Dynamic = false, true
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	n := &node{process: p, host: h}
	for r := range roles {
		c := group.Config{Group: uint64(r) + 1, RetryInterval: p.Settings.Duration("election-timeout"), MaxValue: p.Settings.Int("max-value")}
		if first := r.firstNodes(h.Identity().Nodes); first.Has(config.ID) {
			c.Nodes = first
		}
		if n.registers[r], err = group.Open[value](h, c); err != nil {
			return nil, errors.Join(err, h.Close())
		}
	}
	return n, nil
}

func (n *node) Done() <-chan struct{} { return n.registers[steady].Done() }
func (n *node) Err() error            { return n.registers[steady].Err() }

func (n *node) Health(ctx context.Context) error {
	return service.Healthy(n.registers[steady].Health(ctx))
}

func (n *node) Shutdown(ctx context.Context) (err error) {
	for _, r := range slices.Backward(n.registers[:]) {
		err = errors.Join(err, r.Shutdown(ctx))
		if _, late := r.Read(ctx); !errors.Is(late, machine.ErrNotApplied) || r.Err() == nil {
			panic(fmt.Sprintf("after Shutdown, Read returns %v, and Err %v", late, r.Err()))
		}
	}
	return errors.Join(err, n.host.Close())
}

// change is a call of Update.
type change struct {
	Role            role
	Update, Padding int
	// Decline makes its function return errDeclined.
	Decline bool
}

var errDeclined = errors.New("the function declines")

// attempt reports a call of the function of an Update.
type attempt struct {
	Role role
	Old  digest
	New  version
}

func (n *node) update(ctx context.Context, c change) error {
	next := value{version{Update: c.Update}, strings.Repeat("x", c.Padding)}
	return n.registers[c.Role].Update(ctx, func(old value) (value, error) {
		n.process.Compute()
		next.Version.Attempt++
		n.process.Report(attempt{c.Role, old.digest(), next.Version})
		if c.Decline {
			return next, errDeclined
		}
		return next, nil
	})
}

// destination is a call of Move.
type destination struct {
	Role      role
	Nodes     string // an encoded quorum.System
	Addresses map[machine.NodeID]string
}

var (
	join = service.NewOp("register.Join", func(ctx context.Context, n *node, r role) (service.None, error) {
		return service.None{}, n.registers[r].Join(ctx)
	})
	read = service.NewOp("register.Read", func(ctx context.Context, n *node, r role) (digest, error) {
		v, err := n.registers[r].Read(ctx)
		return v.digest(), err
	})
	update = service.NewOp("register.Update", func(ctx context.Context, n *node, c change) (service.None, error) {
		return service.None{}, n.update(ctx, c)
	})
	move = service.NewOp("register.Move", func(ctx context.Context, n *node, d destination) (service.None, error) {
		return service.None{}, n.registers[d.Role].Move(ctx, must(quorum.Decode(d.Nodes)), d.Addresses)
	})
	nodes = service.NewOp("register.Nodes", func(ctx context.Context, n *node, r role) (string, error) {
		system, err := n.registers[r].Nodes(ctx)
		return system.Encode(), err
	})
	deletion = service.NewOp("register.Delete", func(ctx context.Context, n *node, r role) (service.None, error) {
		return service.None{}, n.registers[r].Delete(ctx)
	})
	shutDown = service.NewOp("register.Shutdown", func(ctx context.Context, n *node, r role) (service.None, error) {
		return service.None{}, n.registers[r].Shutdown(ctx)
	})
	removed = service.NewOp("register.Removed", func(ctx context.Context, n *node, r role) (service.None, error) {
		return service.None{}, n.registers[r].Removed(ctx)
	})
)
