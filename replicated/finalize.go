package replicated

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/codec"
	"github.com/tenet-go/tenet/internal/finality"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
)

// ErrNotFinal means that a value needs a form which release 7 cannot read, and that the
// cluster's upgrade of Tenet is not final. The error also matches ErrNotApplied.
var ErrNotFinal = finality.ErrNotFinal

// Finalize ends an upgrade of Tenet: see [host.Host.Finalize]. It covers all groups of the
// cluster's processes.
func (n *Node) Finalize(ctx context.Context) error { return n.host.Finalize(ctx) }

// Finalize has the node at address end the upgrade of Tenet in its cluster: see
// [host.Host.Finalize]. The node may run any service with peers, except bft and gossip.
// With TLS, the call needs the role admin.
func Finalize(ctx context.Context, address string, c ClientConfig) error {
	c.complete()
	conn, err := c.dial(ctx, address, func(uint64) string { return finality.Kind })
	if err == nil {
		err = finality.Await(ctx, conn)
	}
	if err != nil {
		return fmt.Errorf("replicated: finalize the upgrade through the node at %s: %w", address, err)
	}
	return nil
}

// upgraded is a Node or a Client.
type upgraded interface {
	// isFinal reports whether the cluster's upgrade is final. That it is not may have been
	// true up to maxAge ago.
	isFinal(ctx context.Context, maxAge time.Duration) (bool, error)
}

func (n *Node) isFinal(context.Context, time.Duration) (bool, error) { return n.host.IsFinal(), nil }

func (c *Client) isFinal(ctx context.Context, maxAge time.Duration) (bool, error) {
	if last := c.lastNotFinal.Load(); last != nil && c.rt.Since(*last) < maxAge {
		return false, nil
	}
	var retry backoff.Delay
	for {
		l, err := c.remote.Finder.Connected(ctx)
		if err != nil {
			return false, err
		}
		isFinal, err := c.guard.IsFinal(ctx, l.Address())
		if err == nil {
			if !isFinal {
				c.lastNotFinal.Store(new(c.rt.Now()))
			}
			return isFinal, nil
		}
		// The node may have failed, and then the client connects to another.
		if err := retry.Wait(ctx, c.rt, c.remote.Finder.Context().Done()); err != nil {
			return false, err
		}
	}
}

// RequireFinal is for Tenet's own services. See finality.Checker.
func (n *Node) RequireFinal(ctx context.Context, _ private.Key) error { return requireFinal(ctx, n) }

// RequireFinal is for Tenet's own services. See finality.Checker.
func (c *Client) RequireFinal(ctx context.Context, _ private.Key) error { return requireFinal(ctx, c) }

func requireFinal(ctx context.Context, to upgraded) error {
	isFinal, err := to.isFinal(ctx, 0)
	if err == nil && !isFinal {
		return ErrNotFinal
	}
	return err
}

// notFinalFor is how long a client sends times in the form of release 7 without asking again.
const notFinalFor = time.Second

// fit returns a command in a form that all members can decode. It is here, and not in
// Typed, so that it also covers a result of Typed.Encode, and a user's wrapper of a node.
func fit(ctx context.Context, to upgraded, command string) (string, error) {
	if !codec.IsMarked(command) {
		return command, nil
	}
	unmarked, hasOldForm := codec.Unmarked(command)
	if !hasOldForm {
		if err := requireFinal(ctx, to); err != nil {
			return "", fmt.Errorf("replicated: %w", outcome.NotApplied(err))
		}
		return command, nil
	}
	isFinal, err := to.isFinal(ctx, notFinalFor)
	if err != nil {
		return "", fmt.Errorf("replicated: %w", outcome.NotApplied(err))
	}
	if !isFinal {
		return unmarked, nil
	}
	return command, nil
}

// doFitting passes to do the commands that fit accepts, and returns the results of all.
func doFitting(ctx context.Context, to upgraded, commands []string, do func([]string) []Result[string]) []Result[string] {
	if !slices.ContainsFunc(commands, codec.IsMarked) {
		return do(commands)
	}
	results := make([]Result[string], len(commands))
	var fitting []string
	var places []int
	for i, command := range commands {
		command, results[i].Err = fit(ctx, to, command)
		if results[i].Err == nil {
			fitting = append(fitting, command)
			places = append(places, i)
		}
	}
	for i, result := range do(fitting) {
		results[places[i]] = result
	}
	return results
}

// snapshots returns the forms that the snapshots of a Value may have.
func (s *Server) snapshots() private.Snapshots {
	if s.host.IsFinal() {
		return private.Snapshots{}
	}
	return private.Snapshots{Final: s.host.Internal(private.Key{}).Final()}
}
