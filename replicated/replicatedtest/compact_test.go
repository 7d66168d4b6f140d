package replicatedtest_test

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// shelfBuild is what differs between the builds of a shelf.
type shelfBuild struct {
	// fixed refuses to take more items than there are.
	fixed bool
	// panics makes the command "0" panic.
	panics bool
}

// shelf adds each command to its number of items.
type shelf struct {
	shelfBuild
	items int
	// executed and restores count the calls of this instance.
	executed, restores int
}

func (s *shelf) Apply(_ uint64, command string) string {
	s.executed++
	n, _ := strconv.Atoi(command)
	if n == 0 && s.panics {
		panic("a bug")
	}
	if !s.fixed || s.items+n >= 0 {
		s.items += n
	}
	return strconv.Itoa(s.items)
}

func (s *shelf) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(s.items)) }

func (s *shelf) Restore(r io.Reader) error {
	s.restores++
	_, err := fmt.Fscan(r, &s.items)
	return err
}

// shelves is a cluster of three founders. A node that starts runs build and log.
type shelves struct {
	*replicatedtest.Cluster
	t     *testing.T
	build shelfBuild
	log   replicated.Log
}

var (
	founders = []machine.NodeID{1, 2, 3}
	// changeableLogs let nodes join. fixedLogs do not, but a founder may start late.
	changeableLogs = map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos}
	fixedLogs      = map[string]replicated.Log{
		"primary-backup": recovery.PrimaryBackup.Log(nil),
		"chain":          recovery.Chain.Log(nil),
		"replay":         recovery.Replay.Log(nil),
	}
)

// onShelves runs f on each of the logs.
func onShelves(t *testing.T, f func(*testing.T, *shelves), logs ...map[string]replicated.Log) {
	for _, some := range logs {
		for name, log := range some {
			t.Run(name, func(t *testing.T) {
				s := &shelves{log: log}
				config := replicatedtest.Config{
					App:    func() rsm.StateMachine { return &shelf{shelfBuild: s.build} },
					Change: func(c *replicated.Config) { c.Log, c.SegmentBytes = s.log, 1<<16 },
				}
				replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
					s.Cluster, s.t = c, t
					f(t, s)
				})
			})
		}
	}
}

// oversell leaves 7 items. The fixed build would leave 15.
func (s *shelves) oversell() { s.do("5", "-8", "10") }

func (s *shelves) do(commands ...string) {
	s.t.Helper()
	for _, command := range commands {
		_, err := s.Node(s.Leader()).Do(soon(s.t), command)
		require.NoError(s.t, err)
	}
}

// compact compacts all members through a client.
func (s *shelves) compact() []replicated.MemberSnapshot {
	s.t.Helper()
	members, err := s.Dial().Compact(soon(s.t))
	require.NoError(s.t, err)
	return members
}

// deploy cuts the power of the nodes, and then starts them with a build.
func (s *shelves) deploy(build shelfBuild, nodes ...machine.NodeID) {
	for _, id := range nodes {
		s.Crash(id)
	}
	s.build = build
	for _, id := range nodes {
		s.Start(id)
	}
}

// add adds a new node of some kind.
func (s *shelves) add(member replicated.Member) machine.NodeID {
	s.t.Helper()
	require.NoError(s.t, s.Node(s.Leader()).Add(soon(s.t), member))
	return member.ID
}

// read returns a copy of a node's application, after a linearizable read.
func (s *shelves) read(id machine.NodeID) (app shelf) {
	s.t.Helper()
	require.NoError(s.t, s.Node(id).Read(soon(s.t), func() { app = *s.App(id).(*shelf) }), "node %d", id)
	return app
}

// requireRestored checks that the nodes have that many items, and have executed nothing.
func (s *shelves) requireRestored(items int, nodes ...machine.NodeID) {
	s.t.Helper()
	for _, id := range nodes {
		app := s.read(id)
		require.Equal(s.t, items, app.items, "items of node %d", id)
		require.Zero(s.t, app.executed, "commands that node %d has executed", id)
	}
}

func TestNewNodeAfterAFix(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.oversell()
		s.compact()
		s.deploy(shelfBuild{fixed: true}, founders...)
		voter := s.add(s.Join())
		s.requireRestored(7, 1, 2, 3, voter)

		// The new node passes on the same state when it leads.
		require.NoError(t, s.Node(voter).Transfer(soon(t), voter))
		learner := s.Join()
		learner.Kind = replicated.Learner
		s.requireRestored(7, s.add(learner))
	}, changeableLogs)
}

// The steps are those of "A panic in Apply" in docs/build/replicated.md.
func TestNewNodeAfterASkippedCommand(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.skipACommand(founders...)
		s.compact()
		s.deploy(shelfBuild{panics: true}, founders...)
		s.requireRestored(6, 1, 2, 3, s.add(s.Join()))
	}, changeableLogs)
}

func TestALateFounderAfterASkippedCommand(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.Stop(3) // before the first election, so its log is empty
		s.skipACommand(1, 2)
		require.NoError(t, s.Node(1).Compact())
		require.NoError(t, s.Node(2).Compact())
		s.deploy(shelfBuild{panics: true}, 1, 2)
		s.Start(3)
		s.requireRestored(6, founders...)
	}, changeableLogs, fixedLogs)
}

// skipACommand commits a command that panics, and then runs a build that gives it no
// effect. That leaves 6 items.
func (s *shelves) skipACommand(nodes ...machine.NodeID) {
	s.t.Helper()
	s.deploy(shelfBuild{panics: true}, nodes...)
	s.do("5")
	_, err := s.Node(s.Leader()).Do(limited(s.t, 10*time.Second), "0")
	require.ErrorIs(s.t, err, replicated.ErrUnknown)
	s.deploy(shelfBuild{}, nodes...)
	s.do("1")
}

func TestALateFounderGetsTheSnapshot(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.Stop(3) // before the first election, so its log is empty
		s.oversell()

		members, err := s.Dial().Compact(soon(t))
		require.ErrorContains(t, err, "1 of 3 members have not confirmed a snapshot")
		require.ErrorContains(t, err, "node 3 at "+replicatedtest.Host(3))
		require.Len(t, members, 3)
		require.NoError(t, members[0].Err)
		require.NoError(t, members[1].Err)
		require.Error(t, members[2].Err)

		s.deploy(shelfBuild{fixed: true}, 1, 2)
		s.Start(3)
		s.requireRestored(7, founders...)
	}, changeableLogs, fixedLogs)
}

// Right after Do, the followers do not know yet that the command is committed, and a
// cold standby has applied nothing at all.
func TestNoRestartExecutesACompactedCommand(t *testing.T) {
	ways := map[string]func(*shelves){
		"client": func(s *shelves) { s.compact() },
		"each node, the leader last": func(s *shelves) {
			leader := s.Leader()
			for i := range founders {
				id := founders[(int(leader)+i)%len(founders)]
				require.NoError(s.t, s.Node(id).Compact())
			}
		},
	}
	for name, compact := range ways {
		t.Run(name, func(t *testing.T) {
			onShelves(t, func(t *testing.T, s *shelves) {
				s.oversell()
				compact(s)

				// The old leader stays down, so that no follower gets its snapshot later.
				leader := s.Leader()
				followers := slices.DeleteFunc(slices.Clone(founders), func(id machine.NodeID) bool { return id == leader })
				s.Crash(leader)
				s.deploy(shelfBuild{fixed: true}, followers...)
				s.requireRestored(7, followers...)
				s.Start(leader)
				s.requireRestored(7, leader)
			}, changeableLogs, fixedLogs)
		})
	}
}

func TestCompactLeavesAStandbyCold(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.oversell()
		s.compact()
		standby := s.Leader()%3 + 1
		s.requireRestored(7, standby)
	}, map[string]replicated.Log{"replay": fixedLogs["replay"]})
}

func TestAFollowerThatLagsCatchesUpFromEntries(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.do("1")
		leader := s.Leader()
		follower := leader%3 + 1
		s.read(follower)
		s.Isolate(follower)
		for range 3 {
			_, err := s.Node(leader).Do(soon(t), "1")
			require.NoError(t, err)
		}
		require.NoError(t, s.Node(leader).Compact())
		s.Rejoin(follower)

		app := s.read(follower)
		require.Equal(t, 4, app.executed)
		require.Zero(t, app.restores)
	}, changeableLogs)
}

func TestCompactFailsForAMemberThatCannotCatchUp(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.do("1")
		leader := s.Leader()
		follower := leader%3 + 1
		s.read(follower)
		for _, id := range founders { // clients still reach it
			s.Network.Cut(replicatedtest.Host(id), replicatedtest.Host(follower))
			s.Network.Cut(replicatedtest.Host(follower), replicatedtest.Host(id))
		}
		_, err := s.Node(leader).Do(soon(t), "1")
		require.NoError(t, err)

		members, err := s.Dial().Compact(limited(t, 5*time.Minute))
		require.ErrorContains(t, err, "1 of 3 members")
		require.ErrorContains(t, members[follower-1].Err, "no leader has confirmed")

		// Node.Compact frees the disk without a quorum.
		require.NoError(t, s.Node(follower).Compact())
		status, err := s.Node(follower).Status()
		require.NoError(t, err)
		require.Equal(t, status.Applied, status.Snapshot)
	}, changeableLogs)
}

// A node that has some entries gets the others too, so it must be compacted like any member.
func TestCompactNeedsANewNodeThatHasCrashed(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		learner := s.Join()
		learner.Kind = replicated.Learner
		s.read(s.add(learner))
		s.Crash(learner.ID)
		s.oversell()
		_, err := s.Dial().Compact(soon(t))
		require.ErrorContains(t, err, "node 4 at "+learner.Address)

		s.Start(learner.ID)
		s.compact()
		s.deploy(shelfBuild{fixed: true}, 1, 2, 3, 4)
		s.requireRestored(7, 1, 2, 3, 4)
	}, changeableLogs)
}

func TestCompactIncludesANodeThatIsAddedMeanwhile(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.oversell()
		learner := s.Join()
		learner.Kind = replicated.Learner
		client := s.Dial()
		// One follower delays the call until the learner is a member.
		slow := s.Disk(s.Leader()%3 + 1)
		slow.Stall("*")
		var members []replicated.MemberSnapshot
		done := make(chan error)
		go func() {
			var err error
			members, err = client.Compact(soon(t))
			done <- err
		}()
		time.Sleep(100 * time.Millisecond) // virtual
		s.add(learner)
		slow.Resume()

		require.NoError(t, <-done)
		require.Len(t, members, 4)
	}, changeableLogs)
}

func TestARepairedNodeGetsTheSnapshot(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.oversell()
		s.compact()
		s.deploy(shelfBuild{fixed: true}, founders...)
		s.Stop(3)
		require.NoError(t, replicated.Repair(s.ConfigOf(3)))
		s.Start(3)
		s.requireRestored(7, 3)
	}, map[string]replicated.Log{"raft": replicated.Raft})
}

func TestCompactSkipsAWitness(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		s.oversell()
		s.compact()
		witness := s.Join()
		witness.Kind = replicated.Witness
		s.add(witness)
		require.NoError(t, s.Node(witness.ID).Ready(soon(t)))
		require.Len(t, s.compact(), len(founders))
	}, map[string]replicated.Log{"raft": replicated.Raft})
}

// The log of a database begins with a checkpoint, so the leader has to write a snapshot
// for the new node first.
func TestNewNodeAfterACheckpoint(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		countTo(t, c.Node(1), 1)
		countTo(t, c.Node(1), 2)
		_, err := c.Dial().Compact(soon(t))
		require.NoError(t, err)
		for _, id := range founders {
			require.Equal(t, 2, all[id].copyOf(&all[id].synced).count, "node %d", id)
			require.Zero(t, all[id].get(&all[id].snapshots), "node %d", id)
		}

		require.NoError(t, c.Node(1).Add(soon(t), c.Join()))
		countTo(t, c.Node(4), 3)
		require.NoError(t, c.Node(4).Read(soon(t), func() {}))
		require.Equal(t, 1, all[4].get(&all[4].restores))
	})
}
