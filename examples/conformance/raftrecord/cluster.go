package raftrecord

import (
	"errors"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/tla/record"
)

// Cluster is three servers, "a", "b" and "c", on an in-memory network. Their
// election timeout is an hour, so elections start only by Campaign, however
// slow the machine is. Only one goroutine may call its methods.
type Cluster struct {
	dir     string
	servers map[string]*server

	mu   sync.Mutex
	drop func(from, to string, request any) bool
}

// server is what survives a restart.
type server struct {
	logs   raft.LogStore
	stable raft.StableStore

	// serving is held while a request is handled and recorded, so that the
	// next request cannot change the term in between.
	serving sync.Mutex
	node    *node // nil while the server is down
}

// IDs are the names of the servers.
var IDs = []string{"a", "b", "c"}

func config(id string) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID, c.LogOutput, c.CommitTimeout = raft.ServerID(id), io.Discard, 5*time.Millisecond
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout, c.SnapshotInterval = time.Hour, time.Hour, time.Hour, time.Hour
	return c
}

// Start starts a cluster that records into dir.
func Start(dir string) (*Cluster, error) {
	c := &Cluster{dir: dir, servers: map[string]*server{}}
	var members raft.Configuration
	for _, id := range IDs {
		store := raft.NewInmemStore()
		c.servers[id] = &server{logs: store, stable: store}
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	for id, s := range c.servers {
		err := raft.BootstrapCluster(config(id), s.logs, s.stable, raft.NewDiscardSnapshotStore(), nil, members)
		if err == nil {
			err = c.Restart(id, nil)
		}
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	return c, nil
}

// Restart stops a server and starts it from its stores. If fault is not nil, it
// wraps the stable store. The server must not be campaigning or appending.
func (c *Cluster) Restart(id string, fault func(raft.StableStore) raft.StableStore) error {
	s := c.servers[id]
	if err := s.stop(); err != nil {
		return err
	}
	if fault != nil {
		s.stable = fault(s.stable)
	}
	term, err := s.stable.GetUint64([]byte("CurrentTerm"))
	if err != nil {
		return err
	}
	n := &node{LogStore: s.logs, StableStore: s.stable, id: id, inbox: make(chan raft.RPC), term: term, acked: bootstrap, commit: bootstrap}
	if n.recorder, err = record.Open(c.dir, id); err != nil {
		return err
	}
	if n.recorder.Incarnation() > 1 {
		n.record("Crash", record.Var("term", id).Is(term-bootstrap))
	}
	if n.raft, err = raft.NewRaft(config(id), n, n, n, raft.NewDiscardSnapshotStore(), transport{c, n}); err != nil {
		return errors.Join(err, n.recorder.Close())
	}
	s.serving.Lock()
	defer s.serving.Unlock()
	s.node = n
	return nil
}

func (s *server) stop() error {
	s.serving.Lock()
	n := s.node
	s.node = nil
	s.serving.Unlock()
	if n == nil {
		return nil
	}
	return errors.Join(n.raft.Shutdown().Error(), n.recorder.Close())
}

// Close stops all servers, and returns the errors of their recorders.
func (c *Cluster) Close() (err error) {
	for _, s := range c.servers {
		err = errors.Join(err, s.stop())
	}
	return err
}

// Raft returns the current incarnation of a server.
func (c *Cluster) Raft(id string) *raft.Raft { return c.servers[id].node.raft }

// Drop sets which requests the network loses. nil heals the network.
func (c *Cluster) Drop(drop func(from, to string, request any) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.drop = drop
}

// Campaign makes a follower start an election.
func (c *Cluster) Campaign(id string) error {
	_, _, err := c.servers[id].serve(&raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}, "")
	return err
}
