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
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/rsm"
)

func start(s *processtest.Settings) (processtest.Node, error) {
	return faultrun.OnHost(s, func(h *host.Host) (faultrun.Handler, error) {
		// Timeouts are short, so that short faults lead to hints and repairs.
		store, err := group.Start(h, group.Config{
			Replicas: replicas, Partitions: 8, Interval: 200 * time.Millisecond, Heartbeat: 40 * time.Millisecond, Timeout: 400 * time.Millisecond, Logger: s.Logger,
		})
		return node{store}.serve, err
	})
}

type node struct{ store *group.Store }

// Requests and responses are comma-separated words.

// entriesRequest returns the number of entries that a node stores.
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

func (n node) serve(ctx context.Context, request string) (answer string, err error) {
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
		err = faultrun.NoEffect(err)
	}
	return answer, err
}
