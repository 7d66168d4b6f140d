package balancetest

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/balance/choose"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// config has the constants of the specification, and a policy. Only Rendezvous
// can be searched exhaustively: other policies have state that is not encoded.
type config struct {
	policy                           choose.Policy
	backends, callers                int // at most 9
	changing, checked                []int
	ejectAfter, maxEjectFor, percent int
	crashes                          int
}

func (c config) String() string {
	return fmt.Sprintf("%d backends, %v join and leave, %v have health checks, %s, ejection of at most %d%% after %s, %s",
		c.backends, c.changing, c.checked, bounds.Count(c.callers, "caller"), c.percent, bounds.Count(c.ejectAfter, "failure"), bounds.Crashes(c.crashes, nil))
}

func (c config) newTable() (*choose.Table, error) {
	list := make([]choose.Backend, c.backends)
	for i := range list {
		list[i].Address = address(i + 1)
	}
	return choose.New(list, choose.Config{
		Policy: c.policy, EjectAfter: c.ejectAfter, EjectFor: unit, MaxEjectFor: time.Duration(c.maxEjectFor) * unit, MaxEjectedPercent: c.percent,
	})
}

const (
	noLeak        = "the count of open requests is exact"
	ejectionLimit = "not more than the limit are ejected, and never all"
)

func (c config) system() (*explore.System, error) {
	table, err := c.newTable()
	if err != nil {
		return nil, err
	}
	p := &protocol{config: c, first: table, keys: make([]uint64, c.backends)}
	for i := range 100 {
		key := choose.Hash(strconv.Itoa(i))
		p.keys[destination(table.Clone().Pick(0, key))-1] = key
	}
	return &explore.System{
		Name: "balance", Bounds: c, Protocol: p, Nodes: []machine.NodeID{1}, Network: explore.Ordered,
		Ghost: c.environment(), Faults: explore.Faults{Crashes: c.crashes},
		Properties: []explore.Property{
			{Name: noLeak, Kind: explore.Always, Holds: of((*process).countsExactly, nil)},
			{Name: ejectionLimit, Kind: explore.Always, Holds: of((*process).keepsLimit, nil)},
			{Name: "the limit spares a backend", Kind: explore.Reachable, Holds: of((*process).spares, props.ErrNotReached)},
		},
		Abstraction: c.abstraction(),
	}, nil
}

// environment is the ghost: anything may happen at any time.
type environment struct{ offers []explore.Offer }

func (e *environment) Offers() []explore.Offer             { return e.offers }
func (e *environment) Observe(*explore.Step) explore.Ghost { return e }
func (e *environment) AppendTo(b []byte) []byte            { return b }

func (c config) environment() *environment {
	ops := []op{{action: "Elapse"}}
	for caller := 1; caller <= c.callers; caller++ {
		for b := range c.backends {
			ops = append(ops, op{"Pick", caller, b + 1})
		}
		ops = append(ops, op{"Succeed", caller, 0}, op{"Cancel", caller, 0}, op{"Fail", caller, 0})
	}
	for _, b := range c.checked {
		ops = append(ops, op{"Check", 0, b})
	}
	for _, b := range c.changing {
		ops = append(ops, op{"Update", 0, b})
	}
	e := &environment{}
	for _, o := range ops {
		e.offers = append(e.offers, explore.Offer{Node: 1, Request: machine.Request{ID: 1, Op: o}})
	}
	return e
}

// of makes a property of worlds from one of the process.
func of(holds func(*process) error, whileDown error) func(*explore.World) error {
	return func(w *explore.World) error {
		if !w.Nodes[0].Up() {
			return whileDown
		}
		return holds(w.Nodes[0].Innermost().(*process))
	}
}

func (p *process) countsExactly() error {
	open := make([]int, p.backends+1)
	for _, k := range p.tickets {
		open[destination(k)]++
	}
	for i, s := range p.status() {
		if s.Open != open[i+1] {
			return fmt.Errorf("backend %d has %d open requests, but the table counts %d", i+1, open[i+1], s.Open)
		}
	}
	return nil
}

func (p *process) keepsLimit() error {
	listed, ejected := 0, 0
	for _, s := range p.status() {
		listed, ejected = listed+int(wire.Bit(!s.Removed)), ejected+int(wire.Bit(s.Ejected > 0))
	}
	if 100*ejected > p.percent*listed || ejected == max(listed, 1) {
		return fmt.Errorf("%d of %d backends are ejected", ejected, listed)
	}
	return nil
}

func (p *process) spares() error {
	if slices.ContainsFunc(p.status(), func(s choose.Status) bool { return s.Failures == p.ejectAfter && s.Ejected == 0 }) {
		return nil
	}
	return props.ErrNotReached
}

// abstraction returns the refinement map. A process that is down is like one
// without backends.
func (c config) abstraction() *explore.Abstraction {
	down := &process{protocol: &protocol{config: c}, table: &choose.Table{}, tickets: make([]choose.Ticket, c.callers)}
	return &explore.Abstraction{
		Spec: "Balance",
		Node: func(n *explore.Node, _ explore.Inbox) value.Value {
			p := down
			if n.Up() {
				p = n.Innermost().(*process)
			}
			var backend, open, request []value.Value
			for _, s := range p.status() {
				open = append(open, value.Number(s.Open))
				backend = append(backend, value.RecordOf("listed", value.Bool(!s.Removed), "down", value.Bool(s.Down),
					"failures", value.Number(s.Failures), "left", value.Number(s.Ejected/unit), "last", value.Number(s.LastEjection/unit)))
			}
			for _, k := range p.tickets {
				request = append(request, value.RecordOf("to", value.Number(destination(k)), "counts", value.Bool(p.table.Counts(k))))
			}
			return value.Tuple(value.Tuple(backend...), value.Tuple(open...), value.Tuple(request...), value.Bool(n.Up()))
		},
		Ghost: func(_ explore.Ghost, crashes int) value.Value { return value.Tuple(value.Number(crashes)) },
		Join: explore.Join([]explore.Variable{
			{Name: "backend", Of: explore.OfNode}, {Name: "crashes", Of: explore.OfGhost}, {Name: "open", Of: explore.OfNode, Element: 1},
			{Name: "request", Of: explore.OfNode, Element: 2}, {Name: "up", Of: explore.OfNode, Element: 3},
		}),
	}
}
