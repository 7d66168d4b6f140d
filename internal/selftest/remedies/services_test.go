//go:build extended

package remedies

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
)

// A service is one kind of cluster. Each stores a set of numbers.
type service struct {
	name string
	// log is Config.Log.
	log   replicated.Log
	named bool
	start func(context.Context, *world, replicated.Config) (node, error)
	// found, if set, completes a new cluster whose nodes have started.
	found func(*world)
	// stateless means that the service stores no writes. Its nodes must still agree.
	stateless bool
	// change starts a new node, and puts it in the place of the lost ones, if any.
	// It is nil if the members are fixed.
	change func(w *world, lost []nodeID, added nodeID)
}

// A node is a running node of any service.
type node interface {
	tenet.Service
	write(ctx context.Context, n int) error
	// read returns the numbers in the node's state.
	read(ctx context.Context) ([]int, error)
	problems(ctx context.Context) []string
}

var (
	onRaft       = service{name: "raft", log: replicated.Raft, start: startList, change: changeMembers}
	onMultiPaxos = service{name: "multipaxos", log: replicated.MultiPaxos, start: startList, change: changeMembers}
	onNames      = service{name: "named", named: true, start: startList, change: changeByName}
	onKV         = service{name: "kv", start: startKV, change: changeMembers}
	onLocks      = service{name: "locks", start: startLocks, change: changeMembers}

	onChain         = service{name: "chain", log: recovery.Chain.Log(nil), start: startList}
	onPrimaryBackup = service{name: "primary-backup", log: recovery.PrimaryBackup.Log(nil), start: startList}

	bothLogs = []service{onRaft, onMultiPaxos}
	// repairable has the services to which "tenet node repair" and "recover" apply.
	repairable = []service{onRaft, onMultiPaxos, onKV, onLocks, onDatabase}
	strategies = []service{onChain, onPrimaryBackup}
)

// list is an application that keeps its commands in order.
type list struct {
	numbers []int
	bug     bug
}

// A bug is a fault in a build of the list.
type bug int

const (
	noBug bug = iota
	// wrongResults shows in the result of each command.
	wrongResults
	// wrongState shows in no result.
	wrongState
	panics
)

func (l *list) Apply(_ uint64, command string) string {
	n, _ := strconv.Atoi(command) // only write proposes commands
	switch l.bug {
	case wrongResults:
		l.numbers = append(l.numbers, n, n)
	case wrongState:
		l.numbers = append(l.numbers, -n)
	case panics:
		panic("a bug in Apply")
	default:
		l.numbers = append(l.numbers, n)
	}
	return strconv.Itoa(len(l.numbers))
}

func (l *list) Digest() io.WriterTo { return l.Snapshot() }

func (l *list) Snapshot() io.WriterTo {
	text, _ := json.Marshal(l.numbers) // numbers always encode
	return bytes.NewReader(text)
}

func (l *list) Restore(r io.Reader) error {
	l.numbers = nil
	return json.NewDecoder(r).Decode(&l.numbers)
}

// replica is the part of a node that all services on package replicated share.
type replica struct{ *replicated.Node }

func (r replica) replicated() *replicated.Node { return r.Node }

func (r replica) problems(ctx context.Context) []string {
	status, err := r.Status()
	if err != nil {
		return []string{err.Error()}
	}
	return status.Problems()
}

// replica returns the replicated.Node of a running node.
func (w *world) replica(id nodeID) *replicated.Node {
	w.t.Helper()
	return w.node(id).(interface{ replicated() *replicated.Node }).replicated()
}

type listNode struct {
	replica
	list *list
}

func startList(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	app := &list{bug: serverOf(ctx).bug}
	n, err := replicated.Start(ctx, app, c)
	return listNode{replica{n}, app}, err
}

func (l listNode) write(ctx context.Context, n int) error {
	_, err := l.Do(ctx, strconv.Itoa(n))
	return err
}

func (l listNode) read(ctx context.Context) (numbers []int, err error) {
	err = l.Read(ctx, func() { numbers = slices.Clone(l.list.numbers) })
	return numbers, err
}

// changeMembers is "tenet node remove", and then "tenet node add".
func changeMembers(w *world, lost []nodeID, added nodeID) {
	w.t.Helper()
	member := w.replica(w.running()[0])
	for _, id := range lost {
		w.must(member.Remove(w.ctx(), id))
	}
	w.start(added)
	w.must(member.Add(w.ctx(), replicated.Member{ID: added, Address: w.address(added)}))
}

// changeByName only starts the new node: named nodes manage their membership.
func changeByName(w *world, _ []nodeID, added nodeID) {
	w.t.Helper()
	w.start(added)
}

// takeBackup is "tenet node backup".
func (w *world) takeBackup(id nodeID) {
	w.t.Helper()
	var file bytes.Buffer
	w.must(w.replica(id).Backup(w.ctx(), &file))
	w.backup = file.Bytes()
	w.backedUp = slices.Clone(w.acknowledged)
}

// restore is "tenet node restore" into an empty directory on each of these machines,
// which become the only members. The manual says that later writes are lost.
func (w *world) restore(ids ...nodeID) {
	w.t.Helper()
	for _, id := range ids {
		w.emptyDisk(id)
		w.servers[id].database = nil // the manual says to start with an empty one
		w.servers[id].peers = w.peersOf(ids...)
		w.servers[id].join = false
		w.must(replicated.Restore(w.config(id), bytes.NewReader(w.backup)))
	}
	w.acknowledged = slices.Clone(w.backedUp)
}

// recoverFrom is "tenet node recover". It leaves the node as its own only peer.
func (w *world) recoverFrom(id nodeID, beside ...nodeID) error {
	var others []replicated.Config
	for _, other := range beside {
		others = append(others, w.config(other))
	}
	config := w.config(id)
	config.ID = 0 // the command reads it from the data directory
	if err := replicated.Recover(config, others...); err != nil {
		return err
	}
	w.servers[id].peers = w.peersOf(id)
	w.servers[id].join = false
	return nil
}
