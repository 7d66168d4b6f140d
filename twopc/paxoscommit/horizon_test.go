package paxoscommit_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// In whatever order a coordinator's horizons arrive, the acceptor forgets only
// what has ended, and with the last one all of that. Its summary has the same.
func TestHorizonsInAnyOrder(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		coordinator, acceptor, storage := alone(t, 4), alone(t, 1), &paxoscommit.Storage{}
		tell := func(m machine.Message) {
			for _, record := range hear(acceptor, 4, m).Records {
				require.NoError(r, storage.Add(record))
			}
		}
		horizon := func() machine.Message { return hear(coordinator, 1, paxoscommit.Inquiry{}).Sends[0].Message }
		var horizons []machine.Message
		for _, number := range rapid.SliceOfN(rapid.Uint64Range(0, 4), 1, 20).Draw(r, "0 begins, others abort") {
			if number == 0 {
				tell(paxoscommit.Claim{Txn: coordinator.Next(), Ballot: ballot(1, 4)})
				ask(coordinator, twopc.Begin{})
			} else {
				ask(coordinator, twopc.Abort{Txn: txn(4, number)})
			}
			horizons = append(horizons, horizon())
		}
		for _, h := range append(rapid.SliceOf(rapid.SampledFrom(horizons)).Draw(r, "arrivals"), horizon()) {
			tell(h)
		}
		require.Len(r, acceptor.Reports(), len(coordinator.Transactions()))
		for number := uint64(1); number < coordinator.Next().Number; number++ {
			require.Equal(r, coordinator.Phase(txn(4, number)) == paxoscommit.Absent, storage.Gone(txn(4, number)))
		}
		require.Equal(r, storage.AppendTo(nil), fold(t, storage.Records()).AppendTo(nil))
	})
}
