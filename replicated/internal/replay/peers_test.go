package replay

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// scripted is a cluster in which each peer always has the same finding.
type scripted struct {
	findings map[machine.NodeID]finding
}

var inDoubt = command{index: 5, hash: 1<<32 | 1}

func (s scripted) Inquire(ids []machine.NodeID, index uint64) map[machine.NodeID]compare.Answer {
	answers := map[machine.NodeID]compare.Answer{}
	for _, id := range ids {
		answer := compare.Answer{Index: index, Reached: index, From: index - 1}
		switch s.findings[id] {
		case silent:
			time.Sleep(time.Second) // virtual
			continue
		case behind:
			answer.Reached = index - 1
		case skipped:
			answer.Hashes = []uint64{inDoubt.hash}
		case executed:
			answer.Hashes = []uint64{inDoubt.hash + 1<<32}
		}
		answers[id] = answer
	}
	return answers
}

func (s scripted) InquireCurrent(ids []machine.NodeID, index uint64) map[machine.NodeID]compare.Answer {
	return s.Inquire(ids, index)
}

func (s scripted) InquireMembers(ids []machine.NodeID, index uint64) map[machine.NodeID]compare.Answer {
	return s.Inquire(ids, index)
}

func (s scripted) InquireLeader(leader machine.NodeID, index uint64) (compare.Answer, bool) {
	answer, responded := s.Inquire([]machine.NodeID{leader}, index)[leader]
	return answer, responded
}

func TestWhatNode1Finds(t *testing.T) {
	type of = map[machine.NodeID]finding
	const waits = silent
	for name, c := range map[string]struct {
		leader machine.NodeID
		peers  of // the others are disconnected
		want   finding
	}{
		"there is no leader":                  {0, of{2: executed, 3: executed}, waits},
		"the leader has executed it":          {2, of{2: executed, 3: skipped}, executed},
		"the leader has skipped it":           {2, of{2: skipped, 3: executed}, skipped},
		"the leader has not got there":        {2, of{2: behind, 3: skipped}, waits},
		"the leader is silent":                {2, of{2: silent, 3: skipped}, waits},
		"only a voter remembers":              {2, of{2: unknown, 3: executed}, executed},
		"nobody remembers":                    {2, of{2: unknown, 3: unknown}, unknown},
		"it leads, and a voter has executed":  {1, of{2: skipped, 3: executed}, executed},
		"it leads, and a voter has skipped":   {1, of{2: skipped}, skipped},
		"it leads, and is the first":          {1, of{2: behind, 3: silent}, unknown},
		"it leads, and its voters have gone":  {1, of{}, waits},
		"it leads, and its voters are silent": {1, of{2: silent, 3: silent}, waits},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v := &view.View{Self: 1, Leader: c.leader}
				v.Members = replog.Voters(1, 2, 3)
				stopped := make(chan struct{})
				defer time.AfterFunc(time.Minute, func() { close(stopped) }).Stop()
				peers := NewPeers(nil, PeersConfig{
					Inquirer: scripted{findings: c.peers},
					View:     func() *view.View { return v },
					Connected: func(id machine.NodeID) bool {
						_, connected := c.peers[id]
						return connected
					},
					Stopped: stopped,
				})
				found, _, err := peers.find(inDoubt)
				require.Equal(t, c.want, found)
				require.Equal(t, c.want == waits, err != nil, "error: %v", err)
			})
		})
	}
}
