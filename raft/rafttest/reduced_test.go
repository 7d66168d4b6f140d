//go:build extended

package rafttest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/raft/rafttest"
)

func TestReductionsCoverAllWorlds(t *testing.T) {
	for i, flags := range [][]string{
		{"--commands=0"}, {"--nodes=2", "--campaigning=1,2", "--max-term=2", "--commands=0", "--crashes=1"},
		{"--campaigning=1,2,3", "--commands=0"}, {"--model=MCTwoLeaders"}, {"--model=MCTwoRounds"}, {"--model=MCSwap"}, {"--model=MCInstall"},
	} {
		if i == 0 || sample.Full() {
			s, err := rafttest.Evidence().System(flags...)
			require.NoError(t, err)
			require.True(t, evidencetest.Reduces(t, s, 50_000), flags)
		}
	}
}

func TestReducedVerdicts(t *testing.T) { evidencetest.ReducedVerdicts(t, rafttest.Evidence()) }
