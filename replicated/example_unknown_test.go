package replicated_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// startOn starts a cluster of one node, on a simulated network and disk.
func startOn(ctx context.Context, app rsm.StateMachine, network *transporttest.Net) *replicated.Node {
	node, err := replicated.Start(ctx, app, replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "node1:7000"}, Folder: disktest.New(1).Folder(), Network: network.Host("node1"),
		SegmentBytes: 1 << 20, ElectionTimeout: 100 * time.Millisecond, // for a quick start
	})
	if err != nil {
		panic(err)
	}
	return node
}

// tardyAdder is an adder that lets its caller run out of time.
type tardyAdder struct {
	adder
	expire func()
}

func (s *tardyAdder) Apply(index uint64, command string) string {
	s.expire()
	time.Sleep(20 * time.Millisecond)
	return s.adder.Apply(index, command)
}

func ExampleAwait() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	short, expire := context.WithCancel(ctx) // it stands for a deadline
	defer expire()
	node := startOn(ctx, &tardyAdder{expire: expire}, transporttest.NewLocal(1))
	defer func() { _ = node.Close(ctx) }()

	result, err := node.Do(short, "5")
	if errors.Is(err, replicated.ErrUnknown) {
		result, err = replicated.Await(ctx, err) // the same command, applied at most once
	}
	fmt.Println(result, err)
	// Output: 5 <nil>
}

// maxRecent bounds the request IDs that a till remembers. With thousands of them, keep
// a map from the ID next to the list.
const maxRecent = 100

// till adds up payments, each once. A command is a request ID, a space and an amount.
type till struct {
	Total int
	// Recent is part of the state, so snapshots have it too. The oldest comes first.
	Recent []receipt
}

type receipt struct{ ID, Result string }

func (s *till) Apply(_ uint64, command string) string {
	id, text, _ := strings.Cut(command, " ")
	if i := slices.IndexFunc(s.Recent, func(r receipt) bool { return r.ID == id }); i >= 0 {
		return s.Recent[i].Result // a retry
	}
	amount, err := strconv.Atoi(text)
	if err != nil {
		return "not a number"
	}
	s.Total += amount
	result := strconv.Itoa(s.Total)
	s.Recent = append(s.Recent, receipt{ID: id, Result: result})
	if len(s.Recent) > maxRecent {
		s.Recent = s.Recent[1:]
	}
	return result
}

func (s *till) Snapshot() io.WriterTo {
	encoded, err := json.Marshal(s)
	if err != nil {
		return rsm.FailedSnapshot(err)
	}
	return bytes.NewReader(encoded)
}

func (s *till) Restore(r io.Reader) error {
	*s = till{}
	return json.NewDecoder(r).Decode(s)
}

// Another process knows nothing of the first attempt, so neither a read nor Await can
// help it. A request ID makes its retry harmless.
func Example_requestIDs() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	network := transporttest.NewLocal(1)
	node := startOn(ctx, new(till), network)
	defer func() { _ = node.Close(ctx) }()

	// Each call stands for a process of its own.
	pay := func(command string) {
		client := replicated.NewClient([]string{"node1:7000"}, replicated.ClientConfig{Network: network.Host("shop")})
		defer func() { _ = client.Close() }()
		fmt.Println(client.Do(ctx, command))
	}
	pay("order-17 5") // suppose that this process crashes before it has the result
	pay("order-18 2")
	pay("order-17 5") // the retry gets the first result
	pay("order-19 1")
	// Output:
	// 5 <nil>
	// 7 <nil>
	// 5 <nil>
	// 8 <nil>
}
