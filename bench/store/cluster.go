package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/loopback"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// cluster is servers of Tenet in this process. They talk by TCP on loopback, and
// each has its own folder.
type cluster struct {
	factor  int
	dir     string
	servers []*replicated.Server
	network meter
	// stops stop what runs on the servers.
	stops []func() error
}

// setup is the size of a cluster, and how it differs from the default.
type setup struct {
	nodes int
	// unsynced servers do not wait for their disks.
	unsynced     bool
	segmentBytes int64
	// factor is the ReplicationFactor of the shards.
	factor int
}

// open starts servers on which nothing runs.
func (s setup) open(dir string) (*cluster, error) {
	listen, err := loopback.Addresses(s.nodes)
	if err != nil {
		return nil, err
	}
	peers := replicated.Peers{}
	for i, address := range listen {
		peers[machine.NodeID(i+1)] = address
	}
	c := &cluster{factor: s.factor}
	if c.dir, err = os.MkdirTemp(dir, "cluster"); err != nil {
		return nil, err
	}
	for _, id := range peers.IDs() {
		config := replicated.Config{ID: id, Peers: peers, Dir: filepath.Join(c.dir, fmt.Sprint(id)), Network: &c.network, SegmentBytes: s.segmentBytes}
		if s.unsynced {
			folder, err := disk.OS(config.Dir)
			if err != nil {
				return nil, errors.Join(err, c.Close())
			}
			config.Folder = unsyncedFolder{folder}
		}
		server, err := replicated.Open(config)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.servers = append(c.servers, server)
	}
	return c, nil
}

func (c *cluster) Close() error {
	var errs []error
	for _, stop := range c.stops {
		errs = append(errs, stop())
	}
	for _, server := range c.servers {
		errs = append(errs, server.Close())
	}
	return errors.Join(append(errs, os.RemoveAll(c.dir))...)
}

// shards starts a strong store on each server. The first one leads all shards.
func (c *cluster) shards(ctx context.Context, splits ...string) (stores []*shard.Store, err error) {
	for i, server := range c.servers {
		placement := shard.Placement{ReplicationFactor: c.factor, Region: fmt.Sprint(i), LeaderRegion: "0", ShardBytes: -1}
		s, err := shard.Start(ctx, server, shard.Config{Splits: splits, Placement: placement})
		if err != nil {
			return nil, err
		}
		stores = append(stores, s)
		c.stops = append(c.stops, func() error {
			now, cancel := context.WithCancel(ctx)
			cancel() // so that it looks for no successor
			if err := s.Close(now); !errors.Is(err, context.Canceled) {
				return err
			}
			return nil
		})
	}
	for slices.ContainsFunc(stores, func(s *shard.Store) bool { return !settled(s.Layout(), c.factor) }) {
		if err := drive.Sleep(ctx, poll); err != nil {
			return nil, fmt.Errorf("wait for the shards to be placed: %w", err)
		}
	}
	serving := stores[0].Layout().Shards
	for i, r := range stores[0].Replicas() {
		if !slices.ContainsFunc(serving, func(s shard.Shard) bool { return s.Number == r.Shard }) { // a former static shard
			continue
		}
		for leader, _ := r.Node.Leader(); leader != 1; leader, _ = r.Node.Leader() {
			if leader != 0 && c.factor == 0 { // otherwise the placement policy does it
				_ = stores[leader-1].Nodes()[i].Transfer(ctx, 1) // the next round sees whether it has worked
			}
			if err := drive.Sleep(ctx, poll); err != nil {
				return nil, fmt.Errorf("node 1 does not lead shard %d: %w", r.Shard, err)
			}
		}
	}
	return stores, nil
}

// settled reports whether each shard has as many replicas as the factor, and no
// shard is moving.
func settled(l shard.Layout, factor int) bool {
	return l.Handoffs == 0 && !slices.ContainsFunc(l.Shards, func(s shard.Shard) bool { return len(s.Nodes) != factor })
}

// totals is what all servers have done since they started.
type totals struct{ messages, bytes, records uint64 }

func (c *cluster) totals() totals {
	t := totals{bytes: c.network.bytes.Load()}
	for _, server := range c.servers {
		t.records += server.Host().Log().Records
		for _, peer := range server.Host().Peers() {
			t.messages += peer.Sent
		}
	}
	return t
}

// meter is TCP that counts the bytes that are written at both ends.
type meter struct{ bytes atomic.Uint64 }

func (m *meter) Listen(address string) (net.Listener, error) {
	l, err := transport.TCP.Listen(address)
	return meteredListener{l, m}, err
}

func (m *meter) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := transport.TCP.Dial(ctx, address)
	return meteredConn{conn, m}, err
}

type meteredListener struct {
	net.Listener
	meter *meter
}

func (l meteredListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return meteredConn{conn, l.meter}, err
}

type meteredConn struct {
	net.Conn
	meter *meter
}

func (c meteredConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.meter.bytes.Add(uint64(n))
	return n, err
}

// unsyncedFolder writes files, and leaves them in the memory of the system.
type unsyncedFolder struct{ disk.Folder }

func (unsyncedFolder) Sync() error { return nil }

func (f unsyncedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return unsyncedFile{file}, err
}

func (f unsyncedFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	return unsyncedFile{file}, err
}

func (f unsyncedFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return unsyncedFolder{sub}, err
}

type unsyncedFile struct{ disk.File }

func (unsyncedFile) Sync() error { return nil }
