package hashicorp

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestInProcess(t *testing.T) { servicetest.OnlyInProcess(t, description) }

func TestEveryMethodIsCalled(t *testing.T) {
	servicetest.CallsEveryMethod(t, description, "contract_test.go", "server_test.go")
}

// description runs the workload of package replicated on servers with names.
var description = &service.Description{
	Name: "hashicorp",
	Settings: []service.Setting{
		service.Tuning("log", "raft raft multipaxos"),
		service.Choice("batching", "off on"),
		service.Choice("rejoin", "off on"), // see server.rejoin
		service.Choice("store", "off on"),
	},
	OnLog: true, Membership: service.Agreed, Start: startServer, Repair: repairServer, New: newWorkload,
	Mistakes: []func(*service.Process){
		func(p *service.Process) { p.Config.Application = "other" },
		func(p *service.Process) { p.Config.Leases = !p.Config.Leases },
	},
	API: []any{(*Raft)(nil)},
	Uncalled: map[string]string{
		"Raft.Compact": "it is for data that was loaded outside the log; see TestCompactPassesALoadedStateToLaterServers",
	},
}

func repairServer(p *service.Process) error {
	config, err := configOf(p).node()
	if err != nil {
		return err
	}
	return replicated.Repair(config)
}

type workload struct{ *ledger.Workload }

func newWorkload(r *service.Run) *service.Workload {
	// Each cluster has its own Run, whose settings all its processes get.
	r.Settings[deploymentSetting] = rand.Text()
	w := workload{ledger.New(r)}
	hooks := w.Hooks()
	observe := hooks.Observe
	hooks.Observe = func(from machine.NodeID, event any) {
		if text, ok := event.(complaint); ok {
			r.Failf(service.APIContract, "at node %d, %s", from, text)
			return
		}
		observe(from, event)
	}
	hooks.Leader, hooks.Members, hooks.Change, hooks.Spare = electedAt, membersAt, changeAt, spareAt
	hooks.Administer, hooks.Redundant, hooks.Backup, hooks.Finish = w.administer, w.redundant, w.backup, w.finish
	return hooks
}

// at calls the server of a client.
func at(c *service.Client, f func(*server) error) (err error) {
	c.Block(func() { err = f(c.Local.(*server)) })
	return err
}

func leaderAt(c *service.Client) machine.NodeID {
	_, name := c.Local.(*server).raft.LeaderWithID()
	return numberOf(name)
}

// electedAt is leaderAt for the contract, which bounds the time until a successor is
// elected. A server reports itself as the leader only after its first commit. With
// Raft's leases, that commit waits for the old lease, which is longer than the bound.
func electedAt(c *service.Client) machine.NodeID {
	s := c.Local.(*server)
	waits := s.process.Config.Leases && s.process.Settings["log"] != "multipaxos"
	if n := s.raft.node.Load(); n != nil && waits {
		if leader, _ := n.Leader(); leader == n.config.ID {
			return c.ID
		}
	}
	return leaderAt(c)
}

func membersAt(_ context.Context, c *service.Client) (ids []machine.NodeID, _ error) {
	for _, s := range c.Local.(*server).servers() {
		ids = append(ids, numberOf(s.ID))
	}
	slices.Sort(ids)
	return ids, nil
}

func changeAt(ctx context.Context, c *service.Client, peers replicated.Peers) error {
	return at(c, func(s *server) error {
		_, err := s.forward(ctx, apiRequest{Voters: serversOf(peers)})
		return err
	})
}

func spareAt(ctx context.Context, c *service.Client, spares []machine.NodeID) error {
	return at(c, func(s *server) (err error) {
		for _, id := range spares {
			_, failure := s.forward(ctx, apiRequest{Demoted: nameOf(id)})
			err = errors.Join(err, failure)
		}
		return err
	})
}

func (w workload) redundant(_ context.Context, c *service.Client) error {
	voters := slices.DeleteFunc(c.Local.(*server).servers(), func(s raft.Server) bool { return s.Suffrage != raft.Voter })
	if len(voters) != 3 || slices.ContainsFunc(voters, func(s raft.Server) bool { return !slices.Contains(w.Serving(), numberOf(s.ID)) }) {
		return fmt.Errorf("the voters are %v, and the nodes %v serve", voters, w.Serving())
	}
	return nil
}

// administer transfers leadership at the leader, and takes a snapshot elsewhere.
func (w workload) administer(ctx context.Context, c *service.Client) error {
	members := w.Members()
	to := members[w.Rand().IntN(len(members))]
	return at(c, func(s *server) error {
		switch {
		case s.raft.State() != raft.Leader:
			return checkSnapshot(s)
		case to == c.ID:
			return await(ctx, s.raft.LeadershipTransfer())
		}
		return await(ctx, s.raft.LeadershipTransferToServer(nameOf(to), ""))
	})
}

// checkSnapshot restores a snapshot into a new replica, which reports its state.
func checkSnapshot(s *server) error {
	if s.process.Settings.Bool("store") {
		// The store keeps one snapshot, which the node may replace at any time.
		return s.raft.Snapshot().Error()
	}
	least := s.raft.AppliedIndex()
	meta, in, err := s.raft.Snapshot().Open()
	if err != nil {
		return err
	}
	if err := errors.Join(ledger.NewReplica(s.process).Restore(in), in.Close()); err != nil || meta.Index < least {
		s.complainf("a snapshot after index %d has the index %d, and its Restore returns: %v", least, meta.Index, err)
	}
	return nil
}

func (w workload) backup(ctx context.Context, c *service.Client) (*service.Backup, error) {
	rewind := w.BeginBackup()
	var data bytes.Buffer
	if err := at(c, func(s *server) error {
		return s.withNode(func(n *replicated.Node) error { return n.Backup(ctx, &data) })
	}); err != nil {
		return nil, err
	}
	var header state
	_, err := replicated.ReadBackup(bytes.NewReader(data.Bytes()), func(in io.Reader) error {
		all, err := io.ReadAll(in)
		return errors.Join(err, json.NewDecoder(bytes.NewReader(all)).Decode(&header))
	})
	return &service.Backup{
		Rewind:  func() { rewind(header.Index) },
		Prepare: func(p *service.Process) error { return Restore(configOf(p), bytes.NewReader(data.Bytes())) },
	}, err
}

// finish demands that all servers report the same leader, term and index.
func (w workload) finish() {
	notified := map[machine.NodeID]bool{}
	w.Eventually(func() error {
		leader := w.Client(leaderAt(w.Client(w.Members()[0])))
		if leader == nil {
			return errors.New("no leader is known")
		}
		return w.Everywhere(func(_ context.Context, c *service.Client) error {
			s := c.Local.(*server)
			select {
			case notified[c.ID] = <-s.raft.LeaderCh():
			default:
			}
			if notified[c.ID] != (c == leader) {
				return fmt.Errorf("the last value of LeaderCh is %t, and %s leads", notified[c.ID], leader.Name)
			}
			return compareReports(s, leader.Local.(*server))
		})
	})
}

func compareReports(s, leader *server) error {
	role, peers := raft.Follower, 0
	if s == leader {
		role = raft.Leader
	}
	for _, member := range leader.servers() {
		if member.Suffrage == raft.Voter && member.ID != s.self().ID {
			peers++
		}
	}
	if !slices.ContainsFunc(leader.servers(), func(m raft.Server) bool { return m.ID == s.self().ID && m.Suffrage == raft.Voter }) {
		peers = 0
	}
	if age := time.Since(s.raft.LastContact()); s != leader && age > time.Minute && !s.process.Config.Quiet {
		return fmt.Errorf("its last contact with the leader was %v ago", age)
	}
	want := map[string]string{
		"state": role.String(), "term": fmt.Sprint(leader.raft.CurrentTerm()), "applied_index": fmt.Sprint(leader.raft.AppliedIndex()),
		"num_peers": fmt.Sprint(peers), "latest_configuration": fmt.Sprintf("%+v", leader.servers()),
		"commit_index": fmt.Sprint(leader.raft.CommitIndex()), "last_log_index": fmt.Sprint(leader.raft.LastIndex()),
		"last_log_term": leader.raft.Stats()["last_log_term"],
	}
	stats := s.raft.Stats()
	delete(stats, "last_contact") // it differs between servers
	if !maps.Equal(stats, want) || s.raft.Leader() != leader.self().Address {
		return fmt.Errorf("it reports %v and the leader %q, expected %v and %v", stats, s.raft.Leader(), want, leader.self())
	}
	return nil
}
