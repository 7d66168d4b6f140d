package replicated

import (
	"github.com/tenet-go/tenet/replicated/internal/reclaim"
	"github.com/tenet-go/tenet/rsm"
)

// retention bounds the results that sessions keep for clients that were closed or
// have crashed, and so never acknowledge their last commands. It has room for
// two results of the largest size.
var retention = rsm.Retention{Bytes: 2 * MaxCommand, Idle: 10_000}

func (n *Node) retention() rsm.Retention {
	return rsm.Retention{Bytes: uint64(n.rt.Scale(int(retention.Bytes))), Idle: retention.Idle}
}

func (n *Node) newReclaimer() *reclaim.Reclaimer {
	return reclaim.New(n.rt, reclaim.Config{
		Retention:  n.retention(),
		Applier:    n.applier,
		LogState:   n.logNow,
		Propose:    n.proposeIfLeader,
		Background: n.life.Tasks(),
		Sleep:      n.sleepOneTimeout,
		Reclaiming: markReclaimed,
	})
}
