package main

import (
	"testing"

	"github.com/tenet-go/tenet/bench/raft/harness"
)

func TestMultiPaxos(t *testing.T) { harness.Test(t, paxosCore) }
func TestRaft(t *testing.T)       { harness.Test(t, raftCore) }

// BenchmarkMultiPaxos is for profiles.
func BenchmarkMultiPaxos(b *testing.B) { harness.Benchmark(b, paxosCore) }
