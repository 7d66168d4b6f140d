package processes

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/rsm"
)

// program is what the processes run.
var program = processtest.Register("eventual", start)

func start(s *processtest.Settings) (processtest.Node, error) {
	h, err := host.Open(host.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		SegmentBytes: 64 << 10, // so that old files are removed
	})
	if err != nil {
		return nil, err
	}
	// Times are short, so that short faults lead to hints and repairs.
	store, err := group.Start(h, group.Config{
		Replicas: replicas, Partitions: 8, Interval: 200 * time.Millisecond, Heartbeat: 40 * time.Millisecond, Timeout: 400 * time.Millisecond, Logger: s.Logger,
	})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return &node{h, store}, nil
}

// node is a node in its process.
type node struct {
	*host.Host
	store *group.Store
}

// Requests and answers are words with commas between them.

// entriesRequest asks how many entries a node stores.
const entriesRequest = "entries"

func readRequest(key string) string { return "read," + key }

// writeRequest deletes if the value is "".
func writeRequest(key, value, context string) string {
	return strings.Join([]string{"write", key, value, context}, ",")
}

// siblings is the answer to a read.
type siblings struct {
	context string
	values  []string
}

func parseSiblings(answer string) siblings {
	words := strings.Split(answer, ",")
	return siblings{words[0], words[1:]}
}

// Ask implements processtest.Node.
func (n *node) Ask(ctx context.Context, request string) (answer string, err error) {
	switch words := strings.Split(request, ","); {
	case request == entriesRequest:
		var status group.Status
		status, err = n.store.Status(ctx)
		answer = strconv.Itoa(status.Entries)
	case words[0] == "read" && len(words) == 2:
		var found kv.Siblings
		found, err = n.store.Read(ctx, words[1])
		answer = strings.Join(append([]string{found.Context}, found.Values...), ",")
	case words[0] == "write" && len(words) == 4:
		err = n.store.Write(ctx, kv.Write{Key: words[1], Value: words[2], Delete: words[2] == "", Context: words[3]})
	default:
		err = fmt.Errorf("%w: the request %q is unknown", rsm.ErrNotApplied, request)
	}
	if errors.Is(err, rsm.ErrNotApplied) {
		err = fmt.Errorf("%w: %w", processtest.ErrNoEffect, err)
	}
	return answer, err
}

// Close implements processtest.Node.
func (n *node) Close(context.Context) error { return n.Host.Close() }
