package replicated_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	benor "github.com/tenet-go/tenet/benor/group"
	counter "github.com/tenet-go/tenet/counter/group"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	paxoscommit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// program runs a state machine and counters on one data directory.
type program struct {
	config   replicated.Config
	server   *replicated.Server
	node     *replicated.Node
	counters *counters.Counters
}

var requests = counters.Key{Name: "requests"}

func (s sums) startProgram(c replicated.Config) *program {
	p := &program{config: c}
	var err error
	p.server, err = replicated.Open(c)
	require.NoError(s.t, err)
	p.node, err = p.server.Start(s.t.Context(), 1, &sum{})
	require.NoError(s.t, err)
	p.counters, err = counters.Start(p.server.Host(), counters.Config{ID: 2})
	require.NoError(s.t, err)
	if !c.Join {
		_, err = counter.Start(p.server.Host(), counter.Config{ID: 3}) // it never writes a record
		require.NoError(s.t, err)
	}
	return p
}

func (s sums) stopPrograms(programs ...*program) {
	for _, p := range programs {
		require.NoError(s.t, p.server.Close())
		_ = p.counters.Shutdown(s.t.Context()) // it reports that its host is closed
	}
}

// startPrograms returns three programs, whose sum is 5, and whose counter is 7.
func (s sums) startPrograms() (programs []*program) {
	for id := range machine.NodeID(3) {
		programs = append(programs, s.startProgram(s.config(id+1, 1, 2, 3)))
	}
	s.add(programs[0].node, "5", "5")
	_, err := programs[0].counters.AddReplicated(s.t.Context(), requests, 7)
	require.NoError(s.t, err)
	time.Sleep(5 * time.Second) // virtual: all nodes have both
	return programs
}

func (s sums) requireCount(p *program, want int64) {
	count, err := p.counters.Value(s.t.Context(), requests)
	require.NoError(s.t, err)
	require.Equal(s.t, want, count)
}

func TestRepairRefusesANodeWithAnotherService(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		programs := s.startPrograms()
		s.stopPrograms(programs[2])
		require.ErrorContains(t, replicated.Repair(programs[2].config), "replace it in each service by a node with a new node ID")

		programs[2] = s.startProgram(programs[2].config)
		s.add(programs[2].node, "1", "6")
		s.requireCount(programs[2], 7)
		s.stopPrograms(programs...)
	})
}

func TestSeveralServicesSurviveARecoveryAndANewMember(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		programs := s.startPrograms()
		s.stopPrograms(programs...)
		alone := programs[0].config
		require.NoError(t, replicated.Recover(alone, programs[1].config))

		alone.Peers = s.config(1, 1).Peers
		first := s.startProgram(alone)
		s.add(first.node, "1", "6")
		s.requireCount(first, 7)

		joining := s.config(4, 1, 4)
		joining.Join = true
		added := s.startProgram(joining)
		require.NoError(t, first.node.Add(t.Context(), replicated.Member{ID: 4, Address: joining.Peers[4]}))
		soon, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		require.ErrorIs(t, first.counters.AddMember(soon, 4, joining.Peers[4]), replicated.ErrUnknown, "the lost members do not respond")
		for _, lost := range []machine.NodeID{2, 3} {
			require.NoError(t, first.counters.Evict(t.Context(), lost))
		}
		s.add(added.node, "1", "7")
		time.Sleep(5 * time.Second) // virtual
		s.requireCount(added, 7)
		s.stopPrograms(first, added)
	})
}

func TestServicesWithFixedMembersRefuseANodeThatJoins(t *testing.T) {
	starts := map[string]func(*host.Host) error{
		"counter": func(h *host.Host) error {
			_, err := counter.Start(h, counter.Config{ID: 4})
			return err
		},
		"benor": func(h *host.Host) error {
			_, err := benor.Start(h, benor.Config{ID: 4})
			return err
		},
		"paxoscommit": func(h *host.Host) error {
			_, err := paxoscommit.Start(h, paxoscommit.Config{ID: 4})
			return err
		},
	}
	for name, start := range starts {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				programs := s.startPrograms()
				defer s.stopPrograms(programs...)
				joining := s.config(4, 1, 2, 3, 4)
				joining.Join = true
				server, err := replicated.Open(joining)
				require.NoError(t, err)
				require.ErrorContains(t, start(server.Host()), "node 4 joined the cluster")
				require.NoError(t, server.Close())
			})
		})
	}
}

// A backup has one state machine, so the counters of the restored node begin at zero.
func TestConsensusRefusesAHostWhoseMembersChange(t *testing.T) {
	h, err := host.Open(host.Config{ID: 1, Cluster: "tenet", Folder: disktest.New(1).Folder(), MembersChange: true})
	require.NoError(t, err)
	defer func() { require.NoError(t, h.Close()) }()
	_, err = benor.Start(h, benor.Config{ID: 1})
	require.ErrorContains(t, err, "MembersChange")
	_, err = paxoscommit.Start(h, paxoscommit.Config{ID: 2})
	require.ErrorContains(t, err, "MembersChange")
}

func TestSeveralServicesStartOnARestoredNode(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		programs := s.startPrograms()
		var backup bytes.Buffer
		require.NoError(t, programs[0].node.Backup(t.Context(), &backup))
		s.stopPrograms(programs...)

		alone := s.config(1, 1)
		require.NoError(t, replicated.Restore(alone, &backup))
		restored := s.startProgram(alone)
		s.add(restored.node, "1", "6")
		s.requireCount(restored, 0)
		s.stopPrograms(restored)
	})
}
