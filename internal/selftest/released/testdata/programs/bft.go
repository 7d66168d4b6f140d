package main

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/machine"
)

func init() {
	roles["bft"] = bftNode
	roles["bft-client"] = bftClient
}

// bftKey returns the key of a node, or that of all clients for 0.
func bftKey(id machine.NodeID) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(id)}, ed25519.SeedSize))
}

func bftMembers(peers tenet.Peers) group.Membership {
	public := func(id machine.NodeID) ed25519.PublicKey { return bftKey(id).Public().(ed25519.PublicKey) }
	// With so few blocks, nodes of both builds sign many snapshots together.
	members := group.Membership{Clients: []ed25519.PublicKey{public(0)}, CheckpointBlocks: 14}
	for _, id := range peers.IDs() {
		members.Nodes = append(members.Nodes, group.Member{Address: peers[id], Key: public(id)})
	}
	return members
}

func bftList(members group.Membership) list {
	client := must(group.NewClient(group.ClientConfig{Members: members, Key: bftKey(0)}))
	return list{
		add: func(ctx context.Context, value string) (int, error) {
			result, err := client.Do(ctx, must(commands.Encode(entry{Value: value})))
			if err != nil {
				return 0, err
			}
			return commands.Decode(result)
		},
		all: func(ctx context.Context) ([]string, error) {
			result, err := client.Query(ctx, must(queries.Encode(struct{}{})))
			if err != nil {
				return nil, err
			}
			return queries.Decode(result)
		},
	}
}

func bftNode(ctx context.Context) {
	config := parseNode()
	members := bftMembers(config.Peers)
	app := new(journal)
	node := must(group.Start(app, group.Config{
		Members: members, Key: bftKey(config.ID), Dir: config.Dir, SegmentBytes: config.SegmentBytes, Logger: config.Logger,
	}))
	cluster := bftList(members)

	// The cluster tolerates a faulty node, so a client would not notice one. This
	// returns the node's own state, once that has caught up with a query.
	ownValues := func(ctx context.Context) ([]string, error) {
		agreed, err := cluster.all(ctx)
		if err != nil {
			return nil, err
		}
		for ctx.Err() == nil {
			var own []string
			if err := node.ReadStale(func() { own = slices.Clone(app.State.Values) }); err != nil {
				return nil, err
			}
			if len(own) >= len(agreed) {
				return own, nil
			}
			time.Sleep(10 * time.Millisecond)
		}
		return nil, ctx.Err()
	}
	handleList(list{add: cluster.add, all: ownValues})
	handle("/checkpoint", func(context.Context, string) (string, error) {
		return fmt.Sprint(node.Status().Checkpoint), nil
	})
	handleProblems(func(ctx context.Context) []string {
		problems := node.Health(ctx).Problems
		for _, proof := range node.Proofs() {
			problems = append(problems, fmt.Sprint("a proof of a fault: ", proof))
		}
		return problems
	})
	serve()
	exitOn(tenet.Wait(ctx, node))
}

func bftClient(ctx context.Context) {
	handleList(bftList(bftMembers(parseNode().Peers)))
	serve()
	<-ctx.Done()
}
