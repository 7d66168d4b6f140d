package faulttest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/check/faultnet"
	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
)

// Node is a server, across restarts of its processes.
type Node struct {
	// ID counts from 1.
	ID int
	// Dir is the working directory of the node's commands. It starts empty.
	Dir string
	// Cluster has all nodes, in order of their IDs.
	Cluster []*Node

	run  *run
	args []string
	dir  *proctree.Dir
	log  *os.File
	// process is nil while the node is meant to be down.
	process atomic.Pointer[proctree.Process]
	// starting is held until process is set, because a server may dial before that.
	starting sync.Mutex

	mu             sync.Mutex
	ports, proxies map[string]string
	// reserved has the functions that release the ports of a killed server.
	reserved []func()
}

// Port returns a TCP port of 127.0.0.1 for the server to listen on. Each name,
// such as "client", gets its own port for the whole run.
// Another process can take the port while the server starts.
func (n *Node) Port(name string) string {
	return n.allocate(n.ports, name, func() (string, error) {
		addresses, err := loopback.Addresses(1)
		if err != nil {
			return "", err
		}
		return addresses[0], nil
	})
}

// ProxyPort returns the port of a proxy to [Node.Port] of the same name. Other
// nodes must connect to this port, or a [Partition] does not affect them.
func (n *Node) ProxyPort(name string) string {
	target := "127.0.0.1:" + n.Port(name)
	return n.allocate(n.proxies, name, func() (string, error) {
		return n.run.network.Proxy(machine.NodeID(n.ID), func() string { return target }, n.identify)
	})
}

// Kill sends SIGKILL to the node's processes and waits for their end. It is for
// an [Injector], which may then change the files in Dir. That Injector, or the
// function that heals its fault, must call restart. Kill does nothing if the node
// is not running. Without [Config.Command], it fails the run.
func (n *Node) Kill() (restart func()) {
	if n.run.Command == nil {
		n.run.abort(errors.New("a call of Node.Kill without a Command: set Command, or let the custom fault stop the server itself"))
	}
	return sync.OnceFunc(kill([]*Node{n}))
}

// reservePorts keeps the ports of a killed server for its restart.
func (n *Node) reservePorts() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, port := range n.ports {
		n.reserved = append(n.reserved, reserve(port))
	}
}

func (n *Node) releasePorts() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, release := range n.reserved {
		release()
	}
	n.reserved = nil
}

func (n *Node) allocate(ports map[string]string, name string, newAddress func() (string, error)) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if ports[name] == "" {
		address, err := newAddress()
		if err != nil {
			n.run.abort(fmt.Errorf("node %d: %w", n.ID, err))
		}
		_, ports[name], _ = net.SplitHostPort(address)
	}
	return ports[name]
}

func (n *Node) hasProxy() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.proxies) > 0
}

// identify returns the node that has dialed a proxy of n. All nodes share that
// proxy, because a server such as etcd advertises one address to all its peers.
func (n *Node) identify(c net.Conn) machine.NodeID {
	var processes []*proctree.Process
	for _, peer := range n.Cluster {
		peer.starting.Lock()
		processes = append(processes, peer.process.Load())
		peer.starting.Unlock()
	}
	if i := proctree.Dialer(c, processes); i >= 0 {
		return machine.NodeID(n.Cluster[i].ID)
	}
	if proctree.Abandoned(c) {
		return n.run.unidentified()
	}
	return faultnet.Clients
}

// unidentified is the ID of a dialer that has closed its connection before the
// lookup, as after a timeout on a busy machine. It may have been any node.
func (r *run) unidentified() machine.NodeID { return machine.NodeID(r.Nodes + 1) }

// create creates the node's directory and log. The log is unlinked at once, so
// that it is neither in the server's way nor left behind.
func (n *Node) create() (err error) {
	if n.dir, err = proctree.TempDir("tenet-node-", n.run.Unprivileged); err != nil {
		return err
	}
	n.Dir = n.dir.Path
	if n.log, err = os.Create(filepath.Join(n.Dir, "log")); err != nil {
		return err
	}
	return os.Remove(n.log.Name())
}

func (n *Node) launch(args []string) (*proctree.Process, error) {
	p, err := proctree.Start(proctree.Command{Args: args, Dir: n.dir, Stdout: n.log, Stderr: n.log})
	if err != nil {
		return nil, fmt.Errorf("start node %d: %w", n.ID, err)
	}
	return p, nil
}

func (n *Node) initialize(ctx context.Context) error {
	if n.run.Init == nil {
		return nil
	}
	p, err := n.launch(n.run.Init(n))
	if err != nil {
		return err
	}
	defer p.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(n.run.Recovery):
		return n.errorf("Init did not finish within %v", n.run.Recovery)
	case <-p.Done:
	}
	if code := p.Wait(); code != 0 {
		return n.errorf("Init exited with code %d", code)
	}
	return nil
}

// start starts the server. It aborts the run if that fails, or if the server
// later exits by itself.
func (n *Node) start() {
	n.starting.Lock()
	defer n.starting.Unlock()
	n.releasePorts()
	p, err := n.launch(n.args)
	if err != nil {
		n.run.abort(err)
		return
	}
	n.process.Store(p)
	n.run.watchers.Go(func() {
		if code := p.Wait(); n.process.Load() == p {
			n.run.abort(n.errorf("%s %s", n.args[0], describeExit(code)))
		}
	})
}

func describeExit(code int) string {
	switch code {
	case -1:
		return "was ended by a signal that the test did not send"
	case 0:
		return "exited with code 0: a server must stay in the foreground"
	}
	return fmt.Sprint("exited unexpectedly with code ", code)
}

func (n *Node) stop() { n.stopWith((*proctree.Process).Stop) }

// stopWith ends the node's process, if there is one. It clears the field first, so
// that the exit is not taken for a crash.
func (n *Node) stopWith(end func(*proctree.Process)) {
	if p := n.process.Swap(nil); p != nil {
		end(p)
	}
}

// running returns the node's process, for a fault that needs one.
func (n *Node) running() (*proctree.Process, error) {
	if p := n.process.Load(); p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("node %d is not running: a custom fault must call the restart function of Node.Kill", n.ID)
}

// errorf returns an error that quotes the end of the node's log.
func (n *Node) errorf(format string, args ...any) error {
	return fmt.Errorf("node %d: %s%s", n.ID, fmt.Sprintf(format, args...), proctree.Excerpt(string(n.output())))
}

// maxLog limits how many bytes of a log are quoted from and saved.
const maxLog = 16 << 20

// output returns the end of the node's log, as far as it can be read.
func (n *Node) output() []byte {
	info, err := n.log.Stat()
	if err != nil {
		return nil
	}
	b := make([]byte, min(info.Size(), maxLog))
	size, _ := n.log.ReadAt(b, info.Size()-int64(len(b)))
	return b[:size]
}

func (n *Node) remove() error {
	n.releasePorts()
	if n.dir == nil {
		return nil
	}
	return errors.Join(n.log.Close(), n.dir.Remove())
}
