package processes

import (
	"maps"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// nodeCount is odd, and the smallest number that survives the loss of a
	// node.
	nodeCount = 3
	// clusterName is the name of the cluster, for its nodes and clients.
	clusterName = "tenet verify"
)

// settings have a short election timeout, so that there are several leaders in a run.
// The log is compacted often, so that nodes that were down need snapshots.
func settings() service.Settings {
	s := ledger.Description.Defaults()
	maps.Copy(s, service.Settings{"election-timeout": "500ms", "snapshot-bytes": "65536", "segment-bytes": "262144", "think": "4ms"})
	return s
}

// dropLater leaves only the first nodes. See Replace.
func dropLater(peers replicated.Peers) {
	maps.DeleteFunc(peers, func(id machine.NodeID, _ string) bool { return id > nodeCount })
}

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
		d := *ledger.Description
		d.Start = func(p *service.Process) (service.Node, error) {
			p.Config.Cluster, p.Config.Log, p.Config.TLS = clusterName, log, certificatesIn(s.Dir)
			if p.Config.Join = s.ID > nodeCount; !p.Config.Join {
				dropLater(p.Config.Peers)
			}
			return ledger.Description.Start(p)
		}
		return faultrun.StartNode(&d, settings(), s)
	}))
}

// Main runs a node and never returns if [Run] started this process. Otherwise
// it does nothing. Call it before anything else.
func Main() { processtest.Main() }
