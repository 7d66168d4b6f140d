package processes

import (
	"context"
	"errors"
	"maps"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// nodeCount is odd, and the smallest number that survives the loss of a
	// node.
	nodeCount = 3
	// clusterName is the name of the cluster, for its nodes and clients.
	clusterName = "tenet verify"
	// electionTimeout is short, so that there are several leaders in a run.
	electionTimeout = 500 * time.Millisecond
	// The log is compacted often, so that nodes that were down need snapshots.
	snapshotBytes = 64 << 10
	segmentBytes  = 256 << 10
)

// Log names a program whose nodes run one replicated log. See [On].
type Log string

// The programs for Tenet's consensus logs.
var (
	Raft       = On("raft", replicated.Raft)
	MultiPaxos = On("multipaxos", replicated.MultiPaxos)
)

// On registers the program whose nodes run log. Call it during package
// initialization, with a unique name.
func On(name string, log replicated.Log) Log {
	return Log(processtest.Register("replicated on "+name, func(s *processtest.Settings) (processtest.Node, error) {
		app := newLists()
		joins := s.ID > nodeCount // see Replace
		if !joins {
			maps.DeleteFunc(s.Peers, func(id machine.NodeID, _ string) bool { return id > nodeCount })
		}
		n, err := replicated.Start(context.Background(), app, replicated.Config{
			ID: s.ID, Listen: s.Listen, Peers: s.Peers, Join: joins, Cluster: clusterName, Log: log, TLS: certificatesIn(s.Dir),
			ElectionTimeout: electionTimeout, SnapshotBytes: snapshotBytes, SegmentBytes: segmentBytes,
			Logger: s.Logger, Folder: s.Folder, Network: s.Network,
		})
		return &node{n, app}, err
	}))
}

// Main runs a node and never returns if [Run] started this process. Otherwise
// it does nothing. Call it before anything else.
func Main() { processtest.Main() }

// node is a node in its process.
type node struct {
	*replicated.Node
	app *lists
}

// question is the request that reads a list. All others are commands.
func question(list string) string { return questionMark + list }

const questionMark = "query "

// Ask implements processtest.Node.
func (n *node) Ask(ctx context.Context, request string) (answer string, err error) {
	if list, asks := strings.CutPrefix(request, questionMark); asks {
		err = n.Read(ctx, func() { answer = n.app.Query(list) })
		return answer, err
	}
	answer, err = n.Do(ctx, request)
	if errors.Is(err, replicated.ErrNotApplied) {
		err = faultrun.NoEffect(err)
	}
	return answer, err
}
