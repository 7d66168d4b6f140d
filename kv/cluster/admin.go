package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// arguments are those of an operator's call.
type arguments struct {
	Members []Member `json:",omitempty"`
	// Add and Remove say how Members differs from the members that the caller has seen. A node of
	// release 7 ignores them.
	Add    []Member         `json:",omitempty"`
	Remove []machine.NodeID `json:",omitempty"`
	Key    []byte           `json:",omitempty"`
	Nodes  []machine.NodeID `json:",omitempty"`
	// Serial is that of the caller's plan.
	Serial uint64 `json:",omitempty"`
}

func (a arguments) encode() []byte {
	text, _ := json.Marshal(a) // no field can fail
	return wire.AppendString(nil, string(text))
}

func readJSON(r *wire.Reader, v any) error {
	text := r.String("JSON")
	if err := r.End(); err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), v)
}

func (s *Store) serveOperator(ctx context.Context, kind byte, r *wire.Reader) ([]byte, error) {
	var a arguments
	err := readJSON(r, &a)
	if kind == callHasLeft {
		err = errors.Join(err, rpc.RequireNode(ctx))
	} else if kind != callStatus && kind != callMembers {
		err = errors.Join(err, rpc.RequireAdmin(ctx))
	}
	if err != nil {
		return nil, outcome.NotApplied(err)
	}
	var result any
	switch kind {
	case callStatus:
		result = s.Status()
	case callMembers:
		soon, cancel := s.rt.WithTimeout(ctx, 5*s.server.Config().ElectionTimeout)
		defer cancel()
		if result, err = s.Members(soon); err != nil {
			err = elsewhere(err)
		}
	case callChange:
		if !isMember(a.Members, s.id) {
			return nil, elsewhere(fmt.Errorf("node %d cannot remove itself, and no node that stays responds", s.id))
		}
		if len(a.Add)+len(a.Remove) > 0 {
			err = s.Edit(ctx, a.Add, a.Remove)
		} else {
			err = s.Change(ctx, a.Members...)
		}
	case callHasLeft:
		if !slices.Contains(a.Nodes, s.id) { // a replacement may have the same address
			return nil, fmt.Errorf("this is node %d", s.id)
		}
		result, err = s.hasLeft(ctx, a.Serial)
	case callSplit:
		err = s.shards.Split(ctx, string(a.Key))
	case callMerge:
		err = s.shards.Merge(ctx, string(a.Key))
	case callMove:
		err = s.shards.Move(ctx, string(a.Key), a.Nodes...)
	default:
		err = outcome.NotApplied(fmt.Errorf("unknown call %d: node %d may be running an older version", kind, s.id))
	}
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(result)
	return wire.AppendString(nil, string(text)), err
}

// lostMajority is the remedy for a call that cannot reach a majority.
const lostMajority = "if a majority of the replicas is lost for good, restore a backup"

// Members returns the current members with their zones, as [Store.Change] takes
// them. It needs a majority of the first shard's voters.
func (s *Store) Members(ctx context.Context) (members []Member, _ error) {
	p, err := s.currentPlan(ctx)
	if err == nil {
		members, err = s.members(ctx, p)
	}
	if err != nil {
		return nil, fmt.Errorf("cluster: list the members: %w", err)
	}
	return members, nil
}

// members returns those of the first shard, with their zones.
func (s *Store) members(ctx context.Context, p plan) (members []Member, _ error) {
	status, err := s.eventual.Status(ctx)
	if err != nil {
		return nil, err
	}
	zones := zonesOf(status.Nodes, p.Ring, p.Dead)
	for _, m := range s.first.Members() {
		members = append(members, Member{ID: m.ID, Address: m.Address, Zone: zones[m.ID]})
	}
	return members, nil
}

// peerClient returns a client for callAt. The caller must close its calls.
func (s *Store) peerClient() *Client {
	c := s.server.Config().Client(1)
	guard := c.Guard(private.Key{}, nil, s.server.Host())
	return &Client{rt: s.rt, calls: newCalls(c, guard), generation: s.generation}
}

func (c *Client) operate(ctx context.Context, kind byte, a arguments) error {
	_, err := c.call(ctx, kind, a.encode())
	return err
}

// Members is like [Store.Members].
func (c *Client) Members(ctx context.Context) (members []Member, err error) {
	r, err := c.call(ctx, callMembers, arguments{}.encode())
	if err == nil {
		err = readJSON(r, &members)
	}
	return members, err
}

// Change calls [Store.Change] on a node that remains a member. With TLS,
// Change, Edit, Split, Merge, Move and Backup need an administrator's certificate.
func (c *Client) Change(ctx context.Context, members ...Member) error {
	if len(members) == 0 {
		return fmt.Errorf("cluster: change membership: %w: no member would be left", replicated.ErrMembers)
	}
	return c.operate(ctx, callChange, arguments{Members: members})
}

// Edit calls [Store.Edit] on a node that remains a member.
func (c *Client) Edit(ctx context.Context, add []Member, remove []machine.NodeID) error {
	members, err := c.Members(ctx)
	if err != nil {
		return outcome.NotApplied(err)
	}
	members = edit(add, remove)(members)
	if len(members) == 0 {
		return fmt.Errorf("cluster: change membership: %w: no member would be left", replicated.ErrMembers)
	}
	return c.operate(ctx, callChange, arguments{Members: members, Add: add, Remove: remove})
}

// Split calls [shard.Store.Split] on a node.
func (c *Client) Split(ctx context.Context, key string) error {
	return c.operate(ctx, callSplit, arguments{Key: []byte(key)})
}

// Merge calls [shard.Store.Merge] on a node.
func (c *Client) Merge(ctx context.Context, key string) error {
	return c.operate(ctx, callMerge, arguments{Key: []byte(key)})
}

// Move calls [shard.Store.Move] on a node.
func (c *Client) Move(ctx context.Context, key string, nodes ...machine.NodeID) error {
	return c.operate(ctx, callMove, arguments{Key: []byte(key), Nodes: nodes})
}
