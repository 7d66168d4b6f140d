package service

import (
	"context"

	"github.com/tenet-go/tenet/machine"
)

// Client is a process that calls the service: a node, or a program outside.
type Client struct {
	Thread
	Name string
	// ID is the node ID, or 0 outside the cluster.
	ID machine.NodeID
	// Stopping ends when the process stops, gracefully or not.
	Stopping context.Context
	// Local is the Node or the Remote, which may be called within Block. It is nil
	// for a node that is a real process. Such a client outlives the node's restarts.
	Local any
	// Send replaces Local for a real process. See Description.Send.
	Send func(ctx context.Context, op string, in, out any) error
}

// Call is something that a client does.
type Call func(context.Context, *Client) error

// Op is an operation that runs in a client's process. Package gob must be able to
// encode In and Out.
type Op[In, Out any] struct {
	name string
	run  func(context.Context, any, In) (Out, error)
}

// None is the input or output of an Op that has none.
type None struct{}

// NewOp registers an operation under a unique name. It is for the initializer of a
// package variable. N is the type of the Node, or an interface that it shares with
// the Remote. Calls of run may be parallel.
func NewOp[N, In, Out any](name string, run func(context.Context, N, In) (Out, error)) Op[In, Out] {
	op := Op[In, Out]{name, func(ctx context.Context, node any, in In) (Out, error) { return run(ctx, node.(N), in) }}
	if ops[name] != nil {
		panic("two operations have the name " + name)
	}
	ops[name] = serving(op)
	return op
}

// Call runs the operation, and waits for it. It is for the client's own thread.
func (o Op[In, Out]) Call(ctx context.Context, c *Client, in In) (out Out, err error) {
	c.Block(func() {
		if c.Local == nil {
			err = c.Send(ctx, o.name, in, &out)
		} else {
			out, err = o.at(ctx, c.Local, in)
		}
	})
	return out, err
}

// Intercept returns a copy of d with an injected bug: its nodes run bug in place of
// the operation o. bug may call the real one.
//
// It is not a method, because Go compiles all methods of each Op again in each
// package that can reach the Op.
func Intercept[In, Out any](o Op[In, Out], d *Description, bug func(id machine.NodeID, in In, real func(In) (Out, error)) (Out, error)) *Description {
	faulty := *d
	faulty.Start = func(p *Process) (Node, error) {
		n, err := d.Start(p)
		return intercepted{n, o.name, func(ctx context.Context, in In) (Out, error) {
			return bug(p.Config.ID, in, func(in In) (Out, error) { return o.at(ctx, n, in) })
		}}, err
	}
	return &faulty
}

type intercepted struct {
	Node
	op  string
	bug any // func(context.Context, In) (Out, error)
}

// at runs the operation at a Node or a Remote.
func (o Op[In, Out]) at(ctx context.Context, local any, in In) (Out, error) {
	n, ok := local.(intercepted)
	switch {
	case !ok:
		return o.run(ctx, local, in)
	case n.op == o.name:
		return n.bug.(func(context.Context, In) (Out, error))(ctx, in)
	}
	return o.at(ctx, n.Node, in)
}
