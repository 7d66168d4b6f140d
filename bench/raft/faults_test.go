package bench

import (
	"testing"

	"github.com/tenet-go/tenet/bench/raft/etcd"
	"github.com/tenet-go/tenet/bench/raft/faults"
	"github.com/tenet-go/tenet/bench/raft/tenet"
)

var cores = []faults.Core{faults.Of(tenet.Core{}), faults.Of(etcd.Core{})}

// TestGeneratedFaults prints the table of README.md. These explanations of its
// figures come from reading both sources, and were not tested in isolation:
//
//   - An etcd node resets its election timeout when it sees a higher term, even if
//     it rejects the vote. Without pre-vote, a node that cannot win thus delays
//     those that can. In Tenet, only a granted vote or a leader's message resets
//     the timeout.
//   - etcd probes a follower that missed a message only after a heartbeat response.
//     Tenet's heartbeat is an append, which the follower rejects directly.
//   - While its window is open, etcd sends each follower one append per proposal,
//     and separate heartbeats. Tenet sends all accumulated entries together.
//   - etcd's leader waits until the host reports the outcome of a snapshot, while
//     Tenet's retries with the next heartbeat.
//   - When Tenet's leader steps down, it reports unsent proposals as "not applied".
//     etcd's core does not identify them.
func TestGeneratedFaults(t *testing.T) { faults.Test(t, cores...) }

func TestKeptFaults(t *testing.T) { faults.TestKept(t, "faults/testdata", cores...) }
