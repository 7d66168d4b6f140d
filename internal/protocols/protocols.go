package protocols

import (
	"github.com/tenet-go/tenet/balance/balancetest"
	"github.com/tenet-go/tenet/benor/benortest"
	"github.com/tenet-go/tenet/bft/bfttest"
	"github.com/tenet-go/tenet/counter/countertest"
	"github.com/tenet-go/tenet/detector/detectortest"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/kv/causal/causaltest"
	"github.com/tenet-go/tenet/kv/eventual/eventualtest"
	"github.com/tenet-go/tenet/kv/handoff/handofftest"
	"github.com/tenet-go/tenet/kv/kvtest"
	"github.com/tenet-go/tenet/kv/shard/shardtest"
	"github.com/tenet-go/tenet/lock/locktest"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/raft/rafttest"
	"github.com/tenet-go/tenet/recovery/recoverytest"
	"github.com/tenet-go/tenet/scale/scaletest"
	"github.com/tenet-go/tenet/twopc/paxoscommit/paxoscommittest"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// All returns the protocols, in the order in which they are verified.
func All() []*evidence.Protocol {
	return []*evidence.Protocol{
		countertest.Evidence(),
		twopctest.Evidence(),
		paxoscommittest.Evidence(),
		paxostest.Evidence(),
		rafttest.Evidence(),
		multipaxostest.Evidence(),
		locktest.Evidence(),
		kvtest.Evidence(),
		causaltest.Evidence(),
		shardtest.Evidence(),
		handofftest.Evidence(),
		eventualtest.Evidence(),
		detectortest.Evidence(),
		balancetest.Evidence(),
		scaletest.Evidence(),
		recoverytest.Evidence(),
		benortest.Evidence(),
		bfttest.Evidence(),
	}
}
