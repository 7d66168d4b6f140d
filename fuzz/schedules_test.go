package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/protocols"
)

// These targets take any bytes as a schedule of a protocol's nodes: messages in
// any order, lost and repeated, timers at any moment, crashes. Each step is
// checked against the properties of the protocol. The system is the one that its
// evidence draws schedules of.

func FuzzBalanceSchedules(f *testing.F)    { schedules(f, "balance") }
func FuzzBenOrSchedules(f *testing.F)      { schedules(f, "benor") }
func FuzzBFTSchedules(f *testing.F)        { schedules(f, "bft") }
func FuzzScaleSchedules(f *testing.F)      { schedules(f, "scale") }
func FuzzCounterSchedules(f *testing.F)    { schedules(f, "counter") }
func FuzzDetectorSchedules(f *testing.F)   { schedules(f, "detector") }
func FuzzHandoffSchedules(f *testing.F)    { schedules(f, "handoff") }
func FuzzKVSchedules(f *testing.F)         { schedules(f, "kv") }
func FuzzLockSchedules(f *testing.F)       { schedules(f, "lock") }
func FuzzMultiPaxosSchedules(f *testing.F) { schedules(f, "multipaxos") }
func FuzzPaxosSchedules(f *testing.F)      { schedules(f, "paxos") }
func FuzzRecoverySchedules(f *testing.F)   { schedules(f, "recovery") }
func FuzzShardSchedules(f *testing.F)      { schedules(f, "shard") }

func schedules(f *testing.F, protocol string) {
	p, err := evidence.Find(protocols.All(), protocol)
	require.NoError(f, err)
	system, err := p.Drawn()
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}

// targets are the fuzz targets of schedules, by protocol.
var targets = map[string]func(*testing.F){
	"balance": FuzzBalanceSchedules, "benor": FuzzBenOrSchedules, "bft": FuzzBFTSchedules, "scale": FuzzScaleSchedules, "handoff": FuzzHandoffSchedules,
	"counter": FuzzCounterSchedules, "detector": FuzzDetectorSchedules, "lock": FuzzLockSchedules, "multipaxos": FuzzMultiPaxosSchedules, "paxos": FuzzPaxosSchedules,
	"raft": FuzzRaftSchedules, "twopc": FuzzTwoPhaseCommitSchedules, "kv": FuzzKVSchedules,
	"recovery": FuzzRecoverySchedules, "eventual": FuzzEventualSchedules, "causal": FuzzCausalSchedules, "shard": FuzzShardSchedules, "paxoscommit": FuzzPaxosCommitSchedules,
}

func TestEveryProtocolIsFuzzed(t *testing.T) {
	for _, p := range protocols.All() {
		require.Contains(t, targets, p.Name, "a protocol without a fuzz target for its schedules")
	}
}
