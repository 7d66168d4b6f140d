package hashicorp

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/replicated"
)

// A server either runs a node, or waits for an invitation. Only NewRaft and the
// goroutine of Raft.run switch between the two.

// incarnation is a server's node under one name.
type incarnation struct {
	*replicated.Node
	name   raft.ServerID
	config replicated.Config
	host   *host.Host
	// started is when the FSM had its snapshot.
	started time.Time
	// servers are those whose IDs the node knows without the log.
	servers []raft.Server
	located atomic.Pointer[replicated.Peers] // by locate
	// vacated means that the server stops the node, and may start another one.
	vacated atomic.Bool
}

// rejoining is an empty subdirectory that exists from the erasure of a removed node
// until its successor runs. Meanwhile the server must not found a cluster.
const rejoining = "rejoining"

func (r *Raft) folder() (disk.Folder, error) {
	if r.config.Node.Folder != nil {
		return r.config.Node.Folder, nil
	}
	if r.config.Node.Dir == "" {
		return nil, errors.New("hashicorp: configuration: Node.Dir is not set, expected a data directory")
	}
	return disk.OS(r.config.Node.Dir)
}

// begin starts the server from its data directory.
func (r *Raft) begin() (err error) {
	defer func() { err = fileerr.Explain(err) }()
	folder, err := r.folder()
	if err != nil {
		return err
	}
	r.loadNames(folder)
	c := r.config
	identity, err := host.ReadIdentity(folder)
	if errors.Is(err, metafile.ErrUnreadable) {
		return err // the cause may pass, and the node would then start under a wrong name
	}
	if !errors.Is(err, fs.ErrNotExist) { // the node reports other errors
		return r.launch(findName(c.LocalID, identity.Node), c.Node, c.Servers)
	}
	subs, err := folder.Subs()
	if err != nil {
		return err
	}
	r.used = slices.Contains(subs, rejoining)
	if !r.used { // otherwise an erasure may have been interrupted
		if err := checkUnused(folder); err != nil {
			return err
		}
		if err := c.checkEmptyStore(); err != nil {
			return err
		}
	}
	// A server that waits compares its AppliedIndex with that of the leader.
	if err := r.loadStore(); err != nil {
		return err
	}
	if len(c.Servers) == 0 || r.used && r.outlivesRemoval() {
		return r.wait()
	}
	return r.create(c.Node, c.Servers)
}

// create starts a node without data. If the cluster has used the server's first
// name, the node joins under a new one.
func (r *Raft) create(c replicated.Config, servers []raft.Server) error {
	if r.used {
		if err := r.erase(); err != nil {
			return err
		}
	} else if err := r.launch(r.config.LocalID, c, servers); !isUsedID(err) {
		return err
	}
	c.Join = true
	return r.launch(newName(r.config.LocalID), c, servers)
}

// isUsedID reports whether the host has refused a node ID, for which it has no
// sentinel error. A wrong match loses nothing: only an empty directory can join.
func isUsedID(err error) bool {
	return err != nil && strings.Contains(err.Error(), "the cluster has already used this node ID")
}

// erase removes the files of the previous node, whose removal must be committed.
func (r *Raft) erase() (err error) {
	folder, err := r.folder()
	if err != nil {
		return err
	}
	unlock, err := folder.Lock()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	if _, err := folder.Sub(rejoining); err != nil {
		return err
	}
	return roster.Erase(folder)
}

// endRejoining keeps a later start from erasing the data of the running node.
func (r *Raft) endRejoining() error {
	folder, err := r.folder()
	if err != nil {
		return err
	}
	if subs, err := folder.Subs(); err != nil || !slices.Contains(subs, rejoining) {
		return err
	}
	return errors.Join(folder.Remove(rejoining), folder.Sync())
}

// launch starts a node, and returns when the FSM has its snapshot.
func (r *Raft) launch(name raft.ServerID, c replicated.Config, servers []raft.Server) error {
	address := c.Peers[c.ID]
	c.Peers = maps.Clone(c.Peers)
	delete(c.Peers, c.ID)
	c.ID, c.Application = nodeID(name), cmp.Or(c.Application, r.machine.ApplicationName())
	c.Peers[c.ID] = address
	// As in hashicorp/raft, Servers or BootstrapCluster is the command that creates a cluster.
	c.SetCreation(private.Key{}, creation.Rule{Mode: creation.AtOnce})
	s, err := replicated.Open(c)
	if err != nil {
		return err
	}
	roster.OwnServer(s)
	if err := r.adoptStore(s.Host().Identity()); err != nil {
		return errors.Join(err, s.Close())
	}
	r.machine.rewind()
	n := &incarnation{name: name, config: s.Config(), host: s.Host(), servers: servers}
	if n.Node, err = s.Start(context.Background(), 1, r.machine); err != nil {
		return errors.Join(err, s.Close())
	}
	if err := r.endRejoining(); err != nil {
		return errors.Join(err, n.close())
	}
	if err := n.awaitSnapshot(); err != nil && !r.awaitsReturn(n) {
		return errors.Join(err, n.close())
	}
	n.started = time.Now()
	r.node.Store(n)
	n.host.Serve(greetingKind, r.respond)

	ctx, cancel := context.WithCancel(r.running)
	ended := make(chan error, 1)
	var work sync.WaitGroup
	n.ResignAtOnce(private.Key{})
	work.Go(func() { ended <- n.Lead(ctx, r.lead) })
	work.Go(func() { r.tend(ctx, n) })
	r.used, r.ended, r.release = true, ended, func() error {
		n.vacated.Store(true)
		cancel()
		work.Wait()
		return n.close()
	}
	return nil
}

func (n *incarnation) awaitSnapshot() error {
	for ; ; time.Sleep(5 * time.Millisecond) {
		// The status of a paused node may lack the snapshot.
		if s, err := n.Status(); err != nil || !s.Paused && s.Applied >= s.Snapshot {
			return err
		}
	}
}

func (n *incarnation) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := n.Close(ctx); !errors.Is(err, replicated.ErrRemoved) {
		return err
	}
	return nil
}

func (r *Raft) outlivesRemoval() bool { return r.config.NoShutdownOnRemove || r.config.Address != "" }

// awaitsReturn reports whether the node has stopped as removed, and the server can
// be added again.
func (r *Raft) awaitsReturn(n *incarnation) bool {
	return errors.Is(n.Err(), replicated.ErrRemoved) && r.outlivesRemoval() && !r.leaving.Load()
}

// endsWith reports whether the node has stopped, and the server shuts down with it.
func (r *Raft) endsWith(n *incarnation) bool {
	return n.Err() != nil && !n.vacated.Load() && !r.awaitsReturn(n)
}

// vacate stops the node, or the wait for an invitation.
func (r *Raft) vacate() error {
	release := r.release
	r.ended, r.release = nil, func() error { return nil }
	return release()
}

// enter replaces what runs with a new node. If that fails, the server waits.
func (r *Raft) enter(c replicated.Config, servers []raft.Server) error {
	err := r.vacate()
	if err == nil {
		err = r.create(c, servers)
	}
	if err != nil {
		r.fail(r.wait())
	}
	return err
}

// fail stops the server, unless err is nil.
func (r *Raft) fail(err error) {
	if err != nil && r.running.Err() == nil {
		r.config.Node.Logger.Error("the server has stopped", "error", err)
		r.stop()
	}
}

func (r *Raft) run() {
	defer close(r.stopped)
	r.background.Go(r.propose)
	r.background.Go(r.watch)
	r.background.Go(r.keepNames)
	for r.running.Err() == nil {
		select {
		case task := <-r.tasks:
			task()
		case err := <-r.ended:
			if r.awaitsReturn(r.node.Load()) {
				err = errors.Join(r.vacate(), r.wait())
			}
			r.fail(err)
		case <-r.running.Done():
		}
	}
	r.background.Wait()
	r.closeErr = r.vacate()
	if r.machine.store != nil {
		r.closeErr = errors.Join(r.closeErr, r.machine.store.drain())
	}
	if r.config.Stream != nil {
		_ = r.config.Stream.Close() // the application may have closed it first
	}
}
