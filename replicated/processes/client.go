package processes

import (
	"context"
	"errors"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	workloads "github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/replicated"
)

// caller sends requests to the application.
type caller interface {
	do(ctx context.Context, command string) error
	query(ctx context.Context, question string) (string, error)
}

// remote is a client outside the cluster.
type remote struct{ *replicated.Client }

func (c remote) do(ctx context.Context, command string) error {
	_, err := c.Do(ctx, command)
	if errors.Is(err, replicated.ErrNotApplied) {
		return faultrun.NoEffect(err)
	}
	return err
}

func (c remote) query(ctx context.Context, question string) (string, error) {
	return c.Query(ctx, question)
}

// local calls a node inside the node's process.
type local struct{ *processtest.Member }

func (c local) do(ctx context.Context, command string) error {
	_, err := c.Ask(ctx, command)
	return err
}

func (c local) query(ctx context.Context, list string) (string, error) {
	return c.Ask(ctx, question(list))
}

const (
	// operationTime is how long a client waits for a response.
	operationTime = processtest.AnswerTime
	// listLength is about how many elements a list gets.
	listLength = 100
)

// workload is the state that all clients of a round share.
type workload struct {
	recorder *history.Recorder
	last     *atomic.Int64 // the element that was appended last, in any round
	first    int64         // the first list of the round
	timeout  time.Duration // of one operation
	// failed, if it is not nil, is called with each error of a client.
	failed func(error)
	done   atomic.Int64
}

// client makes one request after the other.
type client struct {
	*workload
	caller caller
	record *history.Client
	random *rand.Rand
}

func listOf(element int64) int64 { return element / listLength }

// run makes requests until the context ends. It completes the one in progress.
func (c *client) run(ctx context.Context) {
	for ctx.Err() == nil {
		var err error
		if c.random.IntN(2) == 0 {
			err = c.append(context.Background())
		} else {
			list := listOf(c.last.Load())
			err = c.read(context.Background(), max(c.first, list-c.random.Int64N(2)))
		}
		pause := processtest.Between(c.random, 0, 4*time.Millisecond)
		if err != nil {
			pause = 20 * time.Millisecond // the node may be down
			if c.failed != nil {
				c.failed(err)
			}
		}
		processtest.Sleep(ctx, pause)
	}
}

// append appends an element that was never appended before.
func (c *client) append(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	element := c.last.Add(1)
	return c.count(workloads.RecordAppend(c.record, listOf(element), element, func() error {
		return c.caller.do(ctx, appendTo(listOf(element), element))
	}))
}

func (c *client) read(ctx context.Context, list int64) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	return c.count(workloads.RecordRead(c.record, list, func() (string, error) { return c.caller.query(ctx, strconv.FormatInt(list, 10)) }))
}

// count counts an operation unless it failed, and returns its error.
func (w *workload) count(err error) error {
	if err == nil {
		w.done.Add(1)
	}
	return err
}
