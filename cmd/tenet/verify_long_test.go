//go:build extended

package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSimulateWarnsOfUnlikelyFlags(t *testing.T) {
	for args, want := range map[string]string{
		"paxos --register --acceptors 3": "tenet: warning: --acceptors has no effect with --register\n",
		"paxos --register":               "",
		"paxos --acceptors 3":            "",
		"raft --drift 10ms":              "tenet: warning: --drift without --lease only delays new leaders; add --lease to simulate lease reads\n",
		"raft --lease 10ms --drift 10ms": "",
	} {
		code, _, errs := tenet(t, "", strings.Fields("simulate "+args+" --events 1")...)
		require.Equal(t, exitHolds, code, errs)
		require.Equal(t, want, errs, args)
	}
}
