package raft_test

import (
	"fmt"
	"io"
	"log"
	"time"

	"github.com/tenet-go/tenet/compat/raft" // in place of "github.com/hashicorp/raft"
)

// counter is an FSM that counts its commands.
type counter struct{ count int }

func (c *counter) Apply(*raft.Log) any {
	c.count++
	return c.count
}

func (c *counter) Snapshot() (raft.FSMSnapshot, error) { return &counter{c.count}, nil }

func (c *counter) Persist(sink raft.SnapshotSink) error {
	_, err := fmt.Fprint(sink, c.count)
	return err
}

func (*counter) Release() {}

func (c *counter) Restore(source io.ReadCloser) error {
	_, err := fmt.Fscan(source, &c.count)
	return err
}

func Example() {
	config := raft.DefaultConfig()
	config.LocalID = "a"
	config.LogOutput = io.Discard
	config.HeartbeatTimeout = 100 * time.Millisecond
	config.LeaderLeaseTimeout = 100 * time.Millisecond

	// A real program has durable stores here, such as those of raft-boltdb.
	store := raft.NewInmemStore()
	snapshots := raft.NewInmemSnapshotStore()
	transport, err := raft.NewTCPTransport("127.0.0.1:0", nil, 3, 10*time.Second, io.Discard)
	if err != nil {
		log.Fatal(err)
	}
	server, err := raft.NewRaft(config, new(counter), store, store, snapshots, transport)
	if err != nil {
		log.Fatal(err)
	}

	first := raft.Configuration{Servers: []raft.Server{{ID: config.LocalID, Address: transport.LocalAddr()}}}
	if err := server.BootstrapCluster(first).Error(); err != nil {
		log.Fatal(err)
	}
	<-server.LeaderCh()

	future := server.Apply([]byte("increment"), time.Second)
	if err := future.Error(); err != nil {
		log.Fatal(err)
	}
	fmt.Println("count", future.Response(), "at index", future.Index())

	if err := server.Shutdown().Error(); err != nil {
		log.Fatal(err)
	}
	// Output: count 1 at index 3
}
