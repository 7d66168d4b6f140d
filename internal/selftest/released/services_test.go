//go:build extended

package released

// See transcript_test.go: this file must use only the API of commit 20c9781.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	counter "github.com/tenet-go/tenet/counter/group"
	detector "github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/lock"
	lockclient "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/twopc"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// ctx returns a context for one call, so that a lost quorum fails the test.
func (e *env) ctx() context.Context {
	ctx, cancel := context.WithTimeout(e.Context(), time.Minute)
	e.Cleanup(cancel)
	return ctx
}

// agree prints what show returns, which must be the same for all three nodes.
func (e *env) agree(show func(i int) string) {
	first := show(0)
	require.Equal(e, first, show(1), "node 2")
	require.Equal(e, first, show(2), "node 3")
	e.printf("%s", strings.TrimSpace(first))
}

// replicate starts an application. newApp gets the node ID, or 0 for a copy
// that belongs to no node. write calls do for each command, and show returns the
// state as text.
func replicate[A rsm.StateMachine](e *env, newApp func(machine.NodeID) A, write func(p phase, do func(string) string), show func(A) string) service {
	var nodes []*replicated.Node
	var apps []A
	for _, id := range peers.IDs() {
		app := newApp(id)
		n := must(replicated.Start(e.ctx(), app, e.config(id)))
		e.stops = append(e.stops, func() error { return n.Close(e.ctx()) })
		nodes, apps = append(nodes, n), append(apps, app)
	}
	return service{
		nodes: nodes,
		write: func(p phase) {
			write(p, func(command string) string { return must(nodes[0].Do(e.ctx(), command)) })
			if !strings.HasPrefix(e.name, "recovery") { // whose members are fixed
				id := 3 + machine.NodeID(p)
				learner := replicated.Member{ID: id, Kind: replicated.Learner, Address: fmt.Sprintf("node%d:7000", id)}
				require.NoError(e, nodes[0].Add(e.ctx(), learner))
			}
		},
		pad: func() {
			must(nodes[2].Do(e.ctx(), "padding")) // malformed, so it changes nothing
			for _, n := range nodes {
				require.NoError(e, n.Read(e.ctx(), func() {})) // a standby applies only for reads
			}
		},
		dump: func() {
			e.agree(func(i int) (text string) {
				require.NoError(e, nodes[i].Read(e.ctx(), func() { text = show(apps[i]) }))
				for _, m := range nodes[i].Members() {
					text += fmt.Sprintln("member", m.ID, m.Kind, m.Address)
				}
				return text + retries(e, nodes[i], newApp(0))
			})
		},
	}
}

// retries retries the unacknowledged commands of all client sessions on a copy
// of a node's state, and returns their cached results.
func retries(e *env, n *replicated.Node, app rsm.StateMachine) (text string) {
	var backup bytes.Buffer
	require.NoError(e, n.Backup(e.ctx(), &backup))
	for range 3 { // the header
		must(backup.ReadString('\n'))
	}
	r := must(rsm.NewReplica(app, replicated.DefaultLimits))
	require.NoError(e, r.Restore(&backup))
	for session := range r.Applied() {
		for seq, more := uint64(1), true; more; seq++ {
			o := r.Apply(r.Applied()+1, string(rsm.Command{Session: session + 1, Seq: seq}.AppendTo(nil)))
			if o.Cached {
				text += fmt.Sprintf("retry of command %d returns %x\n", seq, o.Result)
			}
			more = o.Cached || o.Kind == rsm.Freed
		}
	}
	return text
}

func showPairs(what string, a kv.Answer) (text string) {
	for _, p := range a.Results[0].Pairs {
		text += fmt.Sprintf("%s %s=%q created %d modified %d version %d lease %d\n", what, p.Key, p.Value, p.CreateRevision, p.ModRevision, p.Version, p.Lease)
	}
	return text
}

// storedKV and storedLocks keep the state exactly as it was stored: nodes end no
// ticks for an application that embeds a service, and a restore skips no revision.
type (
	storedKV    struct{ *kvclient.Service }
	storedLocks struct{ *lockclient.Service }
)

func (storedKV) Renumber(string, time.Time) {}

// startKV does not call Service.At, so leases age only by the commands here.
func startKV(e *env) service {
	all := kv.Span{End: kv.Last}
	write := func(p phase, do func(string) string) {
		name, lease := p.String(), 100+uint64(p)
		leased := kv.Put(name+"/leased", "l")
		leased.Lease = lease
		for _, action := range []kv.Action{
			kv.Resize{Limits: kv.Limits{Total: uint64(p) << 24, History: 1 << 20}},
			kv.Grant{Lease: lease, TTL: 1000},
			&kv.Txn{Then: []kv.Op{kv.Put("shared", name), kv.Put(name+"/deleted", "d"), leased}},
			&kv.Txn{If: []kv.Condition{kv.Missing("shared")}, Else: []kv.Op{kv.Delete(kv.Span{Key: name + "/deleted"})}},
			kv.Compact{Revision: 1 + uint64(p)},
			&kv.Txn{Then: []kv.Op{kv.Put(name+"/binary", "\x00\xff")}},
		} {
			command := kv.Command{Seen: uint64(p), User: name + "-user", Do: action}
			require.NoError(e, must(kv.DecodeAnswer(do(command.Encode()))).Err())
		}
	}
	return replicate(e, func(machine.NodeID) storedKV { return storedKV{kvclient.NewService()} }, write, func(service storedKV) (text string) {
		service.View(func(s *kv.State) {
			tick, _ := s.Time()
			text = fmt.Sprintln("revision", s.Revision(), "compacted", s.Compacted(), "tick", tick, "limits", s.Limits().Total, s.Limits().History)
			text += showPairs("key", s.Get(kv.Get(all))) + showPairs("change", s.Changes(kv.Changes{Span: all, From: s.Compacted() + 1}))
			for _, l := range s.Leases() {
				text += fmt.Sprintln("lease", l.Lease, "ttl", l.TTL, "left", l.Left, l.User, s.LeaseKeys(l.Lease))
			}
		})
		return text
	})
}

// startLock sends no wall clock, so fencing tokens grow only if the stored
// sequence does.
func startLock(e *env) service {
	write := func(p phase, do func(string) string) {
		call := func(op lock.Op) lock.Answer {
			return must(lock.DecodeAnswer(do(lock.Command{Stamp: lock.Stamp{Seen: uint64(p)}, Op: op}.Encode())))
		}
		session := call(lock.Open{TTL: 1000}).Session
		for i, a := range []lock.Acquire{{Name: "released", Limit: 1}, {Name: "mutex", Limit: 1}, {Name: "semaphore", Limit: 3}} {
			a.Session, a.Request, a.Note = session, uint64(i+1), p.String()
			e.printf("%s: token %d", a.Name, call(a).Grant.Token)
		}
		require.Equal(e, lock.Done, call(lock.Release{Session: session, Request: 1}).Outcome)
		require.Equal(e, lock.Done, call(lock.Renew{Session: session}).Outcome)
	}
	return replicate(e, func(machine.NodeID) storedLocks { return storedLocks{lockclient.NewService()} }, write, func(s storedLocks) string {
		state := s.State()
		text := fmt.Sprintln("tick", state.Tick, "last number", state.Last)
		for _, session := range state.Sessions {
			text += fmt.Sprintln("session", session.ID, "ttl", session.TTL, "renewed", session.Renewed)
		}
		for _, name := range []string{"released", "mutex", "semaphore"} {
			holders := must(lock.DecodeHolding(s.Query(lock.Who{Name: name}.Encode()))).Holders
			for i, q := range s.Queue(name) {
				note := "(waits)"
				if i < len(holders) {
					note = holders[i].Note
				}
				text += fmt.Sprintln(name, "session", q.Session, "request", q.Request, "token", q.Grant.Token, "permit", q.Grant.Permit, note)
			}
		}
		return text
	})
}

func startCluster(e *env) service {
	var stores []*cluster.Store
	var nodes []*replicated.Node
	for _, id := range peers.IDs() {
		s := must(cluster.Start(e.ctx(), cluster.Config{Config: e.config(id), Splits: []string{"m"}}))
		e.stops = append(e.stops, func() error { return s.Close(e.ctx()) })
		stores, nodes = append(stores, s), append(nodes, s.Shards().Nodes()...)
	}
	s := storeService(e, stores)
	s.nodes = nodes
	return s
}

// storeService uses the keys of all consistency levels in one session.
func storeService(e *env, stores []*cluster.Store) service {
	var session kv.Session
	require.NoError(e, session.Resume(e.token))
	ctx := func() context.Context { return kv.WithSession(e.ctx(), &session) }
	put := func(s *cluster.Store, key string) {
		require.NoError(e, s.Txn(ctx(), func(t *kv.Txn) error { // across both shards
			return errors.Join(t.Put("a/"+key, `"left"`), t.Put("z/"+key, `"right"`))
		}))
	}
	return service{
		write: func(p phase) {
			s, name := stores[p-1], p.String()
			put(s, name)
			for _, c := range []kv.Consistency{kv.Causal, kv.Eventual} {
				m := kv.In[string](s, "", c)
				for _, key := range []string{name, name + "/deleted", "shared"} {
					must(m.Put(ctx(), key, name))
				}
				must(m.Delete(ctx(), name+"/deleted"))
			}
			e.token = session.Token()
			e.printf("session token %s", e.token)
		},
		pad: func() {
			for _, n := range stores[2].Shards().Nodes() {
				must(n.Do(e.ctx(), "padding"))
			}
		},
		dump: func() {
			require.Equal(e, e.token, session.Token())
			for node, count := range session.Seen().All() {
				e.printf("session has seen %d writes of node %d", count, node)
			}
			e.agree(func(i int) (text string) {
				for _, c := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
					// Concurrent values would show as "a+b".
					entries, _, err := kv.In[string](stores[i], "", c).Merging(func(a, b string) string { return a + "+" + b }).All(ctx())
					require.NoError(e, err)
					for _, entry := range entries {
						text += fmt.Sprintf("%v %s=%s revision %d\n", c, entry.Key, entry.Value, entry.Revision)
					}
				}
				return text
			})
		},
	}
}

func startCounter(e *env) service {
	var bounded, padding []*counter.Counter
	for _, id := range peers.IDs() {
		h := e.host(id)
		bounded = append(bounded, must(counter.Start(h, counter.Config{ID: 1, Bounded: true})))
		padding = append(padding, must(counter.Start(h, counter.Config{ID: 2})))
	}
	return service{
		write: func(p phase) {
			c, unit := bounded[p-1], []int64{1, 100, 10_000}[p-1]
			require.NoError(e, errors.Join(c.Add(e.ctx(), 50*unit), c.Add(e.ctx(), -8*unit), c.Give(e.ctx(), machine.NodeID(p%3+1), 2*unit)))
		},
		pad: func() {
			for _, c := range padding {
				require.NoError(e, c.Add(e.ctx(), -1))
			}
		},
		dump: func() {
			for i, c := range bounded {
				e.printf("node %d: value %d, rights %d, unbounded %d", i+1, must(c.Value(e.ctx())), must(c.Rights(e.ctx())), must(padding[i].Value(e.ctx())))
			}
		},
	}
}

// startRegister starts a register for padding, and one for each phase.
func startRegister(e *env) service {
	var registers [4][]*register.Register[[]string]
	for _, id := range peers.IDs() {
		h := e.host(id)
		for i := range registers {
			r := must(register.Open[[]string](h, register.Config{Group: uint64(i + 1), Nodes: must(quorum.Majority(1, 2, 3))}))
			if e.writing == inSnapshot {
				require.NoError(e, r.Join(e.ctx()))
			}
			registers[i] = append(registers[i], r)
		}
	}
	return service{
		write: func(p phase) {
			for i, r := range registers {
				if i == int(p) || p == afterOpen {
					require.NoError(e, r[0].Update(e.ctx(), func(old []string) ([]string, error) { return append(slices.Clone(old), p.String()), nil }))
				}
			}
			require.NoError(e, registers[p][0].Move(e.ctx(), must(quorum.Flexible(3, 1, 1, 2, 3)), nil))
		},
		pad: func() {
			require.NoError(e, registers[0][2].Update(e.ctx(), func([]string) ([]string, error) { return []string{"padding"}, nil }))
		},
		dump: func() {
			for number, r := range registers {
				e.agree(func(i int) string {
					return fmt.Sprintf("register %d: %q, quorums %x", number+1, must(r[i].Read(e.ctx())), must(r[i].Nodes(e.ctx())).Encode())
				})
			}
		},
	}
}

// manager is a resource manager. While the fixture is written, those of nodes 2
// and 3 fail to commit, which stops their hosts. So the fixture has decided
// transactions that recovery must finish.
type manager struct {
	env *env
	id  machine.NodeID
}

func (manager) Enlist(twopc.Txn, string) (string, error) { return "", nil }
func (manager) Restore(twopc.Txn, string) error          { return nil }
func (manager) Abort(twopc.Txn) error                    { return nil }
func (manager) Forget(twopc.Txn)                         {}

func (m manager) Commit(t twopc.Txn, work string) error {
	switch {
	case m.id == 1:
	case m.env.writing != 0:
		return errors.New("injected failure")
	default:
		m.env.committed.Store(fmt.Sprintf("node %d committed %q in epoch %d, number %d", m.id, work, t.Epoch, t.Number), nil)
	}
	return nil
}

func startCommit(e *env) service {
	var nodes []*commit.Node
	for _, id := range peers.IDs() {
		n, err := commit.Start(e.host(id), commit.Config{ID: 1, Manager: manager{e, id}})
		if err != nil && e.writing == inTail && id == 3 {
			continue
		}
		require.NoError(e, err)
		e.stops, nodes = append(e.stops, func() error { n.Close(); return nil }), append(nodes, n)
	}
	transact := func(work string, at ...machine.NodeID) {
		t := must(nodes[0].Begin(e.ctx()))
		for _, id := range at {
			must(t.Enlist(e.ctx(), id, work))
		}
		require.NoError(e, t.Commit(e.ctx()))
	}
	return service{
		write: func(p phase) {
			transact(p.String(), [][]machine.NodeID{{1, 3}, {1, 2}, {1, 2, 3}}[p-1]...)
		},
		pad: func() { transact("padding", 1) },
		dump: func() {
			var lines []string
			for line := range e.committed.Range {
				lines = append(lines, line.(string))
			}
			slices.Sort(lines)
			e.printf("%s", strings.Join(lines, "\n"))
			e.agree(func(i int) string { return fmt.Sprint("unfinished: ", must(nodes[i].Kept(e.ctx()))) })
		},
	}
}

// startDetector starts members that store only their restart counters.
func startDetector(e *env) service {
	var members []*detector.Detector
	for _, id := range peers.IDs() {
		c := e.config(id)
		d := must(detector.Join(detector.Config{ID: id, Dir: c.Dir, Peers: peers, Network: c.Network}))
		e.stops, members = append(e.stops, d.Close), append(members, d)
	}
	return service{write: func(phase) {}, pad: func() {}, dump: func() {
		e.agree(func(i int) (text string) {
			for _, m := range must(members[i].Members(e.ctx())) {
				text += fmt.Sprintln("member", m.ID, m.Status, "start", m.Incarnation.Life())
			}
			return text
		})
	}}
}
