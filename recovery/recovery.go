package recovery

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Strategy selects a replication strategy. It must be the same on all nodes.
// *Strategy implements flag.Value.
type Strategy string

const (
	// PrimaryBackup is Viewstamped Replication. The primary sends each command to
	// all backups and waits for a majority. Backups apply it too, so they are ready
	// to take over.
	PrimaryBackup Strategy = "primary-backup"
	// Chain passes each command from node to node. A node that has no
	// uncommitted entries serves reads locally. These reads assume that no
	// clock runs more than twice as fast as another, and that all nodes have
	// the same ElectionTimeout.
	Chain Strategy = "chain"
	// Replay runs the application at the primary only. Standbys store the log, and
	// replay it when they take over, or when Read is called on them.
	Replay Strategy = "replay"
	// Consensus is state machine replication on Raft, as replicated.Start runs it.
	Consensus Strategy = "consensus"
)

var cores = map[Strategy]vr.Strategy{PrimaryBackup: vr.PrimaryBackup, Chain: vr.Chain, Replay: vr.Replay}

// Start starts a node, like replicated.Start. c.ElectionTimeout is how long a
// node may be silent before it is suspected. c.Log must be nil.
func Start(ctx context.Context, s Strategy, app rsm.StateMachine, c replicated.Config) (*replicated.Node, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	if c.Log != nil {
		return nil, errors.New("recovery: Config.Log is set, expected nil: the strategy chooses the log")
	}
	c.Log = s.Log(nil)
	return replicated.Start(ctx, app, c)
}

// Log returns the strategy as a value for replicated.Config.Log.
//
// detection selects the failure detector: estimate.Fixed, Chen or Phi.
// Heartbeats are sent every tenth of ElectionTimeout, so set the detector's
// Interval to that duration. A nil detection selects a fixed timeout of
// ElectionTimeout, and is the only valid value for Consensus.
func (s Strategy) Log(detection estimate.Settings) replicated.Log {
	return func(c replicated.LogConfig) (replog.Protocol, error) {
		switch err := s.check(); {
		case err != nil:
			return nil, err
		case c.Quiet && s != Consensus:
			return nil, fmt.Errorf("recovery: Quiet is set for %s, expected it only for %s", s, Consensus)
		case c.Leases && s != Consensus && s != Chain:
			return nil, fmt.Errorf("recovery: Leases is set for %s, expected it only for %s and %s", s, Chain, Consensus)
		case s != Consensus:
			return vr.New(vr.Config{Strategy: cores[s], Nodes: c.Nodes, Timeout: c.ElectionTimeout, Detection: detection})
		case detection != nil:
			return nil, fmt.Errorf("recovery: detection is %v, expected nil: Raft has its own timers", detection)
		}
		return replicated.Raft(c)
	}
}

func (s Strategy) check() error {
	if cores[s] == 0 && s != Consensus {
		return fmt.Errorf("recovery: unknown strategy %q, expected %s, %s, %s or %s", s, PrimaryBackup, Chain, Replay, Consensus)
	}
	return nil
}

func (s Strategy) String() string { return string(s) }

// Set parses the name of a strategy.
func (s *Strategy) Set(name string) error {
	if err := Strategy(name).check(); err != nil {
		return err
	}
	*s = Strategy(name)
	return nil
}
