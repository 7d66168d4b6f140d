package hashicorp

import (
	"net"
	"os"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/tenet-go/tenet/replicated"
	adapter "github.com/tenet-go/tenet/replicated/hashicorp"
)

// library has the methods that the server uses. Both Raft types have them.
type library interface {
	Apply(cmd []byte, timeout time.Duration) raft.ApplyFuture
	State() raft.RaftState
	LeaderWithID() (raft.ServerAddress, raft.ServerID)
	LeadershipTransferToServer(raft.ServerID, raft.ServerAddress) raft.Future
}

// electionTimeout is below the default of one second only to shorten the test.
const electionTimeout = 300 * time.Millisecond

func startHashicorp(s settings, f raft.FSM) (library, error) {
	config := raft.DefaultConfig()
	config.LocalID = s.Self.ID
	config.ElectionTimeout = electionTimeout
	config.HeartbeatTimeout = electionTimeout
	config.LeaderLeaseTimeout = electionTimeout / 2 // the ratio of the defaults

	store, err := raftboltdb.NewBoltStore("raft.db")
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	advertised, err := net.ResolveTCPAddr("tcp", string(s.Self.Address))
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(s.Listen, advertised, 3, 10*time.Second, os.Stderr)
	if err != nil {
		return nil, err
	}
	restarted, err := raft.HasExistingState(store, store, snapshots)
	if err != nil {
		return nil, err
	}
	if !restarted {
		if err := raft.BootstrapCluster(config, store, store, snapshots, transport, raft.Configuration{Servers: s.Servers}); err != nil {
			return nil, err
		}
	}
	return raft.NewRaft(config, f, store, store, snapshots, transport)
}

func startTenet(s settings, f raft.FSM) (library, error) {
	node := replicated.Config{Dir: "data", Listen: s.Listen, ElectionTimeout: electionTimeout}
	return adapter.NewRaft(adapter.Config{LocalID: s.Self.ID, Servers: s.Servers, Node: node}, f)
}
