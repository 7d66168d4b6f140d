package limits

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/benor/benortest"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/machine"
)

// coins has the result of each node's coin flip in each round, from a seed.
type coins uint64

func (c coins) of(id machine.NodeID, round uint64) benor.Value {
	return benor.No + benor.Value(rand.NewPCG(uint64(c), round<<32|uint64(id)).Uint64()>>63)
}

func opposite(v benor.Value) benor.Value { return benor.No + benor.Yes - v }

// splitVotes is the strategy of a scheduler that cannot predict coins. It avoids
// each echo or confirm vote for a value. It also keeps nodes from copying
// reports, since more coins are less likely to agree.
func splitVotes(step *explore.Step) bool {
	v := benortest.Machine(step.After).Vote()
	if v.Phase == benor.Report {
		return step.Action == benor.ActionCatchUp
	}
	return v != benortest.Machine(step.Before).Vote() && v.Value != benor.Abstain
}

// opposeCoin is the strategy of a scheduler that knows node 1's next coin at the
// start of each round. Only node 1 flips. Node 2 confirms and adopts the opposite
// of that coin, so the next round begins with both values again. It needs 3 or
// more nodes.
func (c coins) opposeCoin(step *explore.Step) bool {
	id, before, after := step.After.ID, benortest.Machine(step.Before).Vote(), benortest.Machine(step.After).Vote()
	if m, is := step.Event.Envelope.Message.(benor.Vote); is {
		// A node that needs a unanimous majority must count no other value.
		needs := m.Phase == benor.Report && id != 1 || m.Phase == benor.Echo && id == 2
		switch {
		case len(step.Before.Unsynced) > 0: // a vote might never be sent
			return true
		case step.Action == benor.ActionCount && needs && m.Value != opposite(c.of(1, m.Round)):
			return true
		case step.Action == benor.ActionCount && m.Phase == benor.Confirm && id == 1 && m.Value != benor.Abstain:
			return true
		}
	}
	if after == before {
		return id != 1 && benortest.Machine(step.After).NeedsCoin()
	}
	next := benor.Vote{Round: before.Round, Phase: before.Phase + 1}
	if before.Round == 0 || before.Phase == benor.Confirm {
		next = benor.Vote{Round: before.Round + 1, Phase: benor.Report}
	}
	switch next.Value = opposite(c.of(1, next.Round)); {
	case next.Phase == benor.Report && id == 1:
		next.Value = c.of(1, before.Round)
	case next.Phase == benor.Report && id == 2:
		next.Value = opposite(c.of(1, before.Round))
	case next.Phase == benor.Echo && id == 1, next.Phase == benor.Confirm && id != 2:
		next.Value = benor.Abstain
	}
	return after != next
}

// contest returns the scheduler for nodes of which the first two propose
// different values. Their timers are disabled.
func contest(nodes int, c coins, predicts bool) (*scheduler, error) {
	config := benortest.Config{Nodes: nodes, Network: explore.Once}
	for id := machine.NodeID(1); int(id) <= nodes && (id <= 2 || !predicts); id++ {
		if (id%2 == 1) == (c.of(1, 0) == benor.Yes) {
			config.Yes = append(config.Yes, id)
		} else {
			config.No = append(config.No, id)
		}
	}
	system, err := benortest.System(config)
	if err != nil {
		return nil, err
	}
	system.Protocol = evidence.WithoutTimers(func(machine.Timer) bool { return true }).Plant(system.Protocol)
	s := &scheduler{system: system, avoid: splitVotes, coin: func(n *explore.Node) machine.Op {
		if m := benortest.Machine(n); m.NeedsCoin() {
			return benor.Flip{Value: c.of(n.ID, m.Vote().Round)}
		}
		return nil
	}}
	if predicts {
		s.avoid = c.opposeCoin
	}
	return s.start(), nil
}

// decide runs until all nodes have a durable decision, and returns it. It returns
// the zero Vote if limit rounds end without one.
func decide(ctx context.Context, s *scheduler, limit uint64) (benor.Vote, error) {
	for ctx.Err() == nil {
		var decisions []benor.Vote
		for _, n := range s.nodes {
			if v := n.Durable.(*benor.Storage).Vote(); v.Round > limit {
				return benor.Vote{}, nil
			} else if v.Phase == benor.Decided {
				decisions = append(decisions, v)
			}
		}
		switch {
		case slices.ContainsFunc(decisions, func(v benor.Vote) bool { return v.Value != decisions[0].Value }):
			return benor.Vote{}, fmt.Errorf("the nodes disagree: %v", decisions)
		case len(decisions) == len(s.nodes):
			return decisions[0], nil
		case len(s.queue) == 0:
			return benor.Vote{}, fmt.Errorf("the nodes are stuck after %d events", s.taken)
		}
		if err := s.take(s.choose()); err != nil {
			return benor.Vote{}, err
		}
	}
	return benor.Vote{}, context.Cause(ctx)
}

// BenOr runs three nodes of package benor under the scheduler of [Paxos].
func BenOr(ctx context.Context, w io.Writer, seed uint64) (*diagram.Diagram, error) {
	s, err := contest(3, coins(seed), false)
	if err != nil {
		return nil, err
	}
	v, err := decide(ctx, s, maxDrawn)
	if err != nil {
		return nil, err
	}
	d, err := s.draw()
	if err != nil {
		return nil, err
	}
	d.Verdict, d.Reason = diagram.NoViolation, fmt.Sprintf("All nodes decide %v in round %d, without timers.", v.Value, v.Round)
	_, err = fmt.Fprintf(w, "benor, 3 nodes, seed %d: all decide %v in round %d, after %d events\n", seed, v.Value, v.Round, s.taken)
	return d, err
}

// Series selects the runs of [Rounds].
type Series struct {
	Nodes []int
	// Seed is the first seed of the Runs runs of each size. A run is stopped after
	// Limit rounds.
	Seed        uint64
	Runs, Limit int
	// Predict lets the scheduler know coins in advance.
	Predict bool
	// Progress is called before each run.
	Progress func(nodes, run int)
}

// Rounds returns a table of how many rounds package benor needs under an
// adversarial scheduler.
func Rounds(ctx context.Context, series Series) (string, error) {
	table := "nodes  runs  decided  mean round  median  highest  longest delay\n"
	for _, nodes := range series.Nodes {
		var rounds []uint64
		var sum uint64
		longest := 0
		for i := range series.Runs {
			series.Progress(nodes, i+1)
			s, err := contest(nodes, coins(series.Seed+uint64(i)), series.Predict)
			if err != nil {
				return "", err
			}
			v, err := decide(ctx, s, uint64(series.Limit))
			if err != nil {
				return "", fmt.Errorf("%d nodes, seed %d: %w", nodes, series.Seed+uint64(i), err)
			}
			if longest = max(longest, s.longest); v.Round > 0 {
				rounds, sum = append(rounds, v.Round), sum+v.Round
			}
		}
		figures := fmt.Sprintf("%10s  %6s  %7s", "-", "-", "-")
		if slices.Sort(rounds); len(rounds) > 0 {
			figures = fmt.Sprintf("%10.1f  %6d  %7d", float64(sum)/float64(len(rounds)), rounds[len(rounds)/2], slices.Max(rounds))
		}
		table += fmt.Sprintf("%5d  %4d  %7d  %s  %13d\n", nodes, series.Runs, len(rounds), figures, longest)
	}
	return table, nil
}
