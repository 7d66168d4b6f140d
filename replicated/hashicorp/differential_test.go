package hashicorp_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

var sequences = flag.Uint64("sequences", 5, "the number of seeds of TestBothLibrariesAgree")

// TestBothLibrariesAgree runs one random sequence of calls and restarts on each
// library, and compares the results, the members and the FSMs after each step.
//
// It avoids or masks the differences that docs/build/hashicorp.md lists. Each such
// place has a comment that begins with "Differs".
//
// Each cluster has five servers. There are no partitions, and servers stop by
// Shutdown.
func TestBothLibrariesAgree(t *testing.T) {
	for seed := range *sequences {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			want := runSequence(t, seed, newOriginal)
			got := runSequence(t, seed, newAdapter)
			require.Equal(t, strings.Join(want, "\n"), strings.Join(got, "\n"))
		})
	}
}

// library is a server of either library.
type library interface {
	consensus
	BootstrapCluster(raft.Configuration) raft.Future
}

// starter starts a server. Its data outlives a restart.
type starter func(id string, fsm raft.FSM) (library, error)

func newOriginal() starter {
	logs := map[string]*raft.InmemStore{}
	snapshots := map[string]*raft.InmemSnapshotStore{}
	transports := map[string]*raft.InmemTransport{}
	return func(id string, fsm raft.FSM) (library, error) {
		if logs[id] == nil {
			logs[id] = raft.NewInmemStore()
			snapshots[id] = raft.NewInmemSnapshotStore()
		}
		_, own := raft.NewInmemTransport(named(id).Address)
		transports[id] = own
		for _, other := range transports {
			own.Connect(other.LocalAddr(), other)
			other.Connect(own.LocalAddr(), own)
		}
		c := raft.DefaultConfig()
		c.LocalID, c.LogOutput, c.ShutdownOnRemove = raft.ServerID(id), io.Discard, false
		return raft.NewRaft(c, fsm, logs[id], logs[id], snapshots[id], unpipelined{own})
	}
}

// unpipelined turns off the pipeline of an InmemTransport. That waits while it holds
// a mutex, which stops virtual time.
type unpipelined struct{ *raft.InmemTransport }

func (unpipelined) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func newAdapter() starter {
	network := transporttest.NewLocal(1)
	disks := map[string]*disktest.Disk{}
	return func(id string, fsm raft.FSM) (library, error) {
		if disks[id] == nil {
			disks[id] = disktest.New(1)
		}
		return hashicorp.NewRaft(hashicorp.Config{LocalID: raft.ServerID(id), Address: named(id).Address, Node: replicated.Config{
			Folder: disks[id].Folder(), Network: network.Host(id), SegmentBytes: 64 << 10, SnapshotBytes: 1 << 10, Logger: slog.New(slog.DiscardHandler),
		}}, fsm)
	}
}

var sequenceIDs = []string{"a", "b", "c", "d", "e"}

// sequence is one run. Its choices depend only on the seed and on its own model of
// the cluster, so they are the same for both libraries.
type sequence struct {
	*testing.T
	random  *rand.Rand
	starter starter
	running map[string]*service
	// members is the model. removed has the servers that were members before, and
	// staged the voters that have been down since they were added.
	members    map[string]raft.ServerSuffrage
	removed    map[string]bool
	staged     map[string]bool
	commands   int
	transcript []string
}

func runSequence(t *testing.T, seed uint64, newStarter func() starter) (transcript []string) {
	synctest.Test(t, func(t *testing.T) {
		s := &sequence{
			T: t, random: rand.New(rand.NewPCG(seed, 0)), starter: newStarter(), running: map[string]*service{},
			members: map[string]raft.ServerSuffrage{"a": raft.Voter}, removed: map[string]bool{}, staged: map[string]bool{},
		}
		defer func() {
			s.stopAll()
			time.Sleep(time.Minute) // for the goroutines that hashicorp/raft leaves behind
		}()
		for _, id := range sequenceIDs {
			s.start(id)
		}
		s.bootstrap("a")
		steps := []func(){s.apply, s.change, s.change, s.change, s.toggle, s.toggle, s.powerCut, s.transfer, s.callFollower, s.snapshot}
		for range 30 {
			s.settle()
			steps[s.random.IntN(len(steps))]()
		}
		s.settle()
		transcript = s.transcript
	})
	return transcript
}

func (s *sequence) notef(format string, args ...any) {
	s.transcript = append(s.transcript, fmt.Sprintf(format, args...))
}

// result returns an error as far as a program can tell it from others.
func result(f raft.Future) string {
	err := f.Error()
	for _, known := range []error{nil, raft.ErrNotLeader, raft.ErrLeadershipLost, raft.ErrRaftShutdown, raft.ErrEnqueueTimeout, raft.ErrCantBootstrap} {
		if errors.Is(err, known) {
			return fmt.Sprint(err)
		}
	}
	return "another error" // Differs: the text.
}

func (s *sequence) pick() string { return sequenceIDs[s.random.IntN(len(sequenceIDs))] }

func (s *sequence) start(id string) {
	fsm := &list{}
	r, err := s.starter(id, fsm)
	require.NoError(s, err)
	s.running[id] = &service{raft: r, fsm: fsm}
}

func (s *sequence) stop(id string) {
	r := s.running[id].raft
	delete(s.running, id)
	s.notef("stop %s: %s, then %v and %s", id, result(r.Shutdown()), r.State(), result(r.Apply(nil, 0)))
}

func (s *sequence) stopAll() (stopped []string) {
	for _, id := range sequenceIDs {
		if s.running[id] != nil {
			s.stop(id)
			stopped = append(stopped, id)
		}
	}
	return stopped
}

func (s *sequence) bootstrap(id string) {
	alone := raft.Configuration{Servers: []raft.Server{named(id)}}
	s.notef("bootstrap %s: %s", id, result(s.running[id].raft.(library).BootstrapCluster(alone)))
}

func (s *sequence) isVoter(id string) bool {
	suffrage, isMember := s.members[id]
	return isMember && suffrage == raft.Voter
}

// serves reports whether a server is a running member.
func (s *sequence) serves(id string) bool {
	_, isMember := s.members[id]
	return isMember && s.running[id] != nil
}

// hasQuorum reports whether a majority would run if id had that vote and state.
func (s *sequence) hasQuorum(id string, votes, runs bool) bool {
	voters, up := 0, 0
	for _, other := range sequenceIDs {
		otherVotes, otherRuns := s.isVoter(other), s.running[other] != nil
		if other == id {
			otherVotes, otherRuns = votes, runs
		}
		if otherVotes {
			voters++
		}
		if otherVotes && otherRuns {
			up++
		}
	}
	return 2*up > voters
}

func (s *sequence) leader() (string, consensus) {
	for range 600 {
		for _, id := range sequenceIDs {
			if s.serves(id) && s.running[id].raft.State() == raft.Leader {
				return id, s.running[id].raft
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	require.FailNow(s, "no leader", strings.Join(s.transcript, "\n"))
	return "", nil
}

// anchor makes the first running voter the leader, because elections are random.
func (s *sequence) anchor() string {
	want := sequenceIDs[slices.IndexFunc(sequenceIDs, func(id string) bool { return s.isVoter(id) && s.serves(id) })]
	for range 10 {
		id, leader := s.leader()
		if id == want {
			return want
		}
		_ = leader.LeadershipTransferToServer(named(want).ID, named(want).Address).Error() // it is retried
		time.Sleep(2 * time.Second)
	}
	require.FailNow(s, "cannot elect "+want, strings.Join(s.transcript, "\n"))
	return ""
}

// settle waits until the cluster is idle, and notes what each member reports.
func (s *sequence) settle() {
	s.leader()
	time.Sleep(15 * time.Second) // hashicorp/raft backs off for up to 10 s
	leader := s.running[s.anchor()].raft
	s.notef("barrier: %s, verify: %s", result(leader.Barrier(0)), result(leader.VerifyLeader()))
	time.Sleep(time.Second)
	for _, id := range sequenceIDs {
		if !s.serves(id) {
			continue
		}
		r := s.running[id].raft
		address, leaderID := r.LeaderWithID()
		var commands []string
		for _, item := range s.running[id].fsm.items() { // Differs: indexes and terms.
			commands = append(commands, item.Data+item.Extensions)
		}
		s.notef("  %s: %v of %s at %s, members %v, commands %v, applied all: %t",
			id, r.State(), leaderID, address, s.membersAt(id), commands, r.AppliedIndex() == leader.LastIndex())
	}
}

func (s *sequence) membersAt(id string) []raft.Server {
	servers := slices.Clone(s.running[id].raft.GetConfiguration().Configuration().Servers)
	// Differs: the order.
	slices.SortFunc(servers, func(a, b raft.Server) int { return cmp.Compare(a.ID, b.ID) })
	for i, m := range servers {
		// Differs: a voter that was added while it was down has no vote yet.
		if s.staged[string(m.ID)] && (m.Suffrage.String() == "Staging" || len(s.running) == 1) {
			servers[i].Suffrage = raft.Voter
		}
	}
	return servers
}

// apply makes several calls before it waits for any.
func (s *sequence) apply() {
	_, leader := s.leader()
	var futures []raft.ApplyFuture
	for range 1 + s.random.IntN(4) {
		s.commands++
		futures = append(futures, leader.ApplyLog(raft.Log{Data: fmt.Append(nil, s.commands), Extensions: []byte("x")}, 0))
	}
	var previous uint64
	for _, f := range futures {
		outcome := result(f)
		_, response, _ := strings.Cut(fmt.Sprint(f.Response()), " ") // after the FSM's address
		s.notef("apply: %s, response %s, index grows: %t", outcome, response, f.Index() > previous)
		previous = f.Index()
	}
}

// change makes up to three membership calls before it waits for any.
func (s *sequence) change() {
	leaderID, leader := s.leader()
	var calls []string
	var futures []raft.Future
	for range 1 + s.random.IntN(3) {
		id := s.pick()
		call, f := s.changeOne(leader, id)
		if f == nil {
			continue
		}
		calls = append(calls, call+" "+id)
		futures = append(futures, f)
		if !s.isVoter(leaderID) {
			break // later calls would race with the end of its term
		}
	}
	for i, f := range futures {
		s.notef("%s: %s", calls[i], result(f))
	}
	if !s.serves(leaderID) { // Differs: a leader that has removed itself shuts down.
		time.Sleep(5 * time.Second)
		s.stop(leaderID)
		s.start(leaderID)
	}
}

// changeOne makes a random call, and updates the model. It returns no future if it
// avoids the call.
func (s *sequence) changeOne(leader consensus, id string) (string, raft.Future) {
	server, runs := named(id), s.running[id] != nil
	_, isMember := s.members[id]
	call := []string{"AddVoter", "AddVoter", "AddNonvoter", "DemoteVoter", "RemoveServer"}[s.random.IntN(5)]
	votes := call == "AddVoter" || call == "AddNonvoter" && s.isVoter(id)

	// Differs: a change that would lose the quorum. Both refuse to lose the last voter.
	lastVoter := !votes && s.isVoter(id) && s.countVoters() == 1
	if !s.hasQuorum(id, votes, runs) && !lastVoter {
		return "", nil
	}
	// Differs: a removed server must run to be added again.
	if strings.HasPrefix(call, "Add") && !isMember && s.removed[id] && !runs {
		return "", nil
	}

	s.staged[id] = votes && !runs && (s.staged[id] || !s.isVoter(id))
	switch {
	case lastVoter:
	case votes:
		s.members[id] = raft.Voter
	case call == "RemoveServer":
		delete(s.members, id)
		s.removed[id] = s.removed[id] || isMember
	case call == "AddNonvoter" || isMember:
		s.members[id] = raft.Nonvoter
	}

	switch call {
	case "AddVoter":
		return call, leader.AddVoter(server.ID, server.Address, 0, 0)
	case "AddNonvoter":
		return call, leader.AddNonvoter(server.ID, server.Address, 0, 0)
	case "DemoteVoter":
		return call, leader.DemoteVoter(server.ID, 0, 0)
	}
	return call, leader.RemoveServer(server.ID, 0, 0)
}

func (s *sequence) countVoters() (voters int) {
	for id := range s.members {
		if s.isVoter(id) {
			voters++
		}
	}
	return voters
}

// toggle starts or stops a server.
func (s *sequence) toggle() {
	id := s.pick()
	if s.running[id] == nil {
		s.notef("start %s", id)
		delete(s.staged, id)
		s.start(id)
	} else if s.hasQuorum(id, s.isVoter(id), false) {
		s.stop(id)
	}
}

// powerCut restarts all servers. The first to return lists its members alone.
func (s *sequence) powerCut() {
	first := s.pick()
	if !s.serves(first) {
		return
	}
	stopped := s.stopAll()
	s.start(first)
	s.notef("%s returns with the members %v", first, s.membersAt(first))
	s.bootstrap(first)
	for _, id := range stopped {
		if id != first {
			s.start(id)
		}
	}
}

func (s *sequence) transfer() {
	leaderID, leader := s.leader()
	to := s.pick()
	// Differs: a transfer to the leader itself, or to a server that is no voter.
	if to == leaderID || !s.isVoter(to) {
		return
	}
	outcome := result(leader.LeadershipTransferToServer(named(to).ID, named(to).Address))
	time.Sleep(5 * time.Second)
	next, _ := s.leader()
	s.notef("transfer to %s: %s, and %s leads", to, outcome, next)
}

// callFollower makes the calls that need the leader elsewhere.
func (s *sequence) callFollower() {
	leaderID, _ := s.leader()
	id, other := s.pick(), named(s.pick())
	if id == leaderID || s.running[id] == nil {
		return
	}
	r := s.running[id].raft
	for _, f := range []raft.Future{
		r.Apply(nil, 0), r.Barrier(0), r.VerifyLeader(), r.LeadershipTransfer(), r.AddVoter(other.ID, other.Address, 0, 0),
		r.AddNonvoter(other.ID, other.Address, 0, 0), r.DemoteVoter(other.ID, 0, 0), r.RemoveServer(other.ID, 0, 0),
	} {
		s.notef("call at %s: %s", id, result(f))
	}
}

func (s *sequence) snapshot() {
	s.apply() // Differs: only a command is something new for a snapshot.
	_, leader := s.leader()
	f := leader.Snapshot()
	require.NoError(s, f.Error())
	_, in, err := f.Open()
	require.NoError(s, err)
	restored := &list{}
	require.NoError(s, restored.Restore(in))
	s.notef("snapshot of %d commands", len(restored.items()))
}
