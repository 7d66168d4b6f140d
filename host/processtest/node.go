package processtest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

// variable is set in the environment of a node's process.
const variable = "TENET_PROCESSES_NODE"

// Exit codes of a node's process.
const (
	exitClosed = 0 // after SIGTERM
	exitFailed = 3 // the node has stopped by itself, or has not started
	exitFull   = 4 // the same, because the disk is full
	exitOrphan = 5 // the parent is gone
)

// closeTime is how long a stopping node may drain its requests.
const closeTime = 5 * time.Second

// Settings are what a program needs to start its node.
type Settings struct {
	ID machine.NodeID
	// Listen is the address to listen on. The system chooses its port.
	Listen string
	// Peers has the address of each node. These addresses lead through the
	// proxies that inject faults.
	Peers map[machine.NodeID]string
	// Dir is the cluster's directory, for files that all nodes share.
	Dir string
	// Folder is the data directory and Network the network. The node must use
	// both.
	Folder  disk.Folder
	Network transport.Network
	// Logger writes to the log of the node.
	Logger *slog.Logger
}

// Node is a running node, inside its process.
type Node interface {
	// Ask executes a request, whose format the program defines. The error must
	// match [ErrNoEffect] only if the request has no effect.
	Ask(ctx context.Context, request string) (string, error)
	// Done is closed when the node has stopped, and Err returns the cause.
	Done() <-chan struct{}
	Err() error
	Close(ctx context.Context) error
}

// Program starts a node.
type Program func(*Settings) (Node, error)

var programs = map[string]Program{}

// Register registers a program for [Main] and returns its name. Call it when a
// package-level variable is initialized, so that it runs before main. It panics
// if the name is taken.
func Register(name string, p Program) string {
	if programs[name] != nil {
		panic("processtest: two programs have the name " + name)
	}
	programs[name] = p
	return name
}

// Main runs a node and never returns if [Run] started this process. Otherwise
// it does nothing. Call it before anything else.
func Main() {
	if os.Getenv(variable) != "" {
		os.Exit(runNode(os.Stdin, os.Stdout))
	}
}

// settings are the first line that a node's process reads.
type settings struct {
	Program string
	ID      machine.NodeID
	Dir     string // of the cluster
	Folder  string // of the node
	Peers   map[machine.NodeID]string
	// Space is how many bytes the node may write until its disk is full, or
	// unlimited.
	Space int64
}

// request is a message to a node's process: a request for the node, or a new
// limit of disk space.
type request struct {
	ID    uint64        `json:",omitempty"`
	Text  string        `json:",omitempty"`
	Space *int64        `json:",omitempty"`
	Time  time.Duration `json:",omitempty"`
}

// response is the reply to a request. The first response has the listen
// address.
type response struct {
	ID     uint64 `json:",omitempty"`
	Listen string `json:",omitempty"`
	Result string `json:",omitempty"`
	// Error is why there is no result, and NoEffect whether it is known that the
	// request has no effect.
	Error    string `json:",omitempty"`
	NoEffect bool   `json:",omitempty"`
}

// worker is a node's process.
type worker struct {
	space atomic.Int64
	// node is set when runs is closed.
	node Node
	runs chan struct{}

	mu  sync.Mutex
	out *json.Encoder
}

// runNode runs a node until it is told to end, or cannot continue. When the
// parent is gone, reading from it ends.
func runNode(in io.Reader, out io.Writer) int {
	terminate := make(chan os.Signal, 1)
	signal.Notify(terminate, syscall.SIGTERM)
	lines := json.NewDecoder(bufio.NewReader(in))
	var s settings
	if err := lines.Decode(&s); err != nil {
		return exitOrphan
	}
	w := &worker{runs: make(chan struct{}), out: json.NewEncoder(out)}
	w.space.Store(s.Space)
	go w.serve(lines)
	if err := w.start(&s); err != nil {
		return w.exit(err)
	}
	select {
	case <-w.node.Done():
		return w.exit(w.node.Err())
	case <-terminate:
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	if err := w.node.Close(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "closed with requests in flight:", err)
	}
	return exitClosed
}

func (w *worker) start(s *settings) error {
	start := programs[s.Program]
	if start == nil {
		return fmt.Errorf("no program %q", s.Program)
	}
	folder, err := disk.OS(s.Folder)
	if err != nil {
		return err
	}
	network := &listening{Network: transport.TCP}
	node, err := start(&Settings{
		ID: s.ID, Listen: "127.0.0.1:0", Peers: s.Peers, Dir: s.Dir, Folder: newVolatile(folder, &w.space), Network: network,
		Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		return err
	}
	w.node = node
	close(w.runs)
	w.answer(response{Listen: network.address})
	return nil
}

// exit logs why the node has stopped, and returns the exit code.
func (w *worker) exit(err error) int {
	fmt.Fprintln(os.Stderr, "stopped:", err)
	if errors.Is(err, syscall.ENOSPC) {
		return exitFull
	}
	return exitFailed
}

// listening remembers the address that the system has chosen.
type listening struct {
	transport.Network
	address string
}

func (n *listening) Listen(address string) (net.Listener, error) {
	l, err := n.Network.Listen(address)
	if err == nil {
		n.address = l.Addr().String()
	}
	return l, err
}

// serve serves the parent, and exits the process when the parent is gone.
func (w *worker) serve(lines *json.Decoder) {
	for {
		var r request
		if err := lines.Decode(&r); err != nil {
			os.Exit(exitOrphan)
		}
		if r.Space != nil {
			w.space.Store(*r.Space)
			continue
		}
		go w.do(&r)
	}
}

func (w *worker) do(r *request) {
	<-w.runs
	ctx, cancel := context.WithTimeout(context.Background(), r.Time)
	defer cancel()
	a := response{ID: r.ID}
	var err error
	if a.Result, err = w.node.Ask(ctx, r.Text); err != nil {
		a.Error, a.NoEffect = err.Error(), errors.Is(err, ErrNoEffect)
	}
	w.answer(a)
}

func (w *worker) answer(a response) {
	w.mu.Lock()
	err := w.out.Encode(a)
	w.mu.Unlock()
	if err != nil {
		os.Exit(exitOrphan)
	}
}
