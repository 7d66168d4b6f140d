package replicatedtest_test

import "github.com/tenet-go/tenet/replicated"

// logs are the logs that the tests of this package run on.
var logs = []struct {
	name string
	log  replicated.Log
}{
	{"raft", replicated.Raft},
	{"multipaxos", replicated.MultiPaxos},
}
