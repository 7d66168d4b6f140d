package ownprotocol

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/schedule"
)

const page = "../../docs/check/own-protocol.md"

// blocks returns the fenced blocks of a language in the page, without their fences.
func blocks(text, language string) []string {
	var all []string
	for _, part := range strings.Split(text, "\n```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(part, "\n```")
		all = append(all, block)
	}
	return all
}

func TestThePageShowsAPlantedBug(t *testing.T) {
	system := System(evidence.Hasty[Fact]().Plant(protocol), 1, 0)
	result, err := exhaustive.Check(t.Context(), system, exhaustive.Options{})
	require.NoError(t, err)
	require.NotNil(t, result.Violation)
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	shown := blocks(string(text), "text")
	var saved strings.Builder
	require.NoError(t, schedule.OfViolation(system, result.Violation).Write(&saved))
	require.Contains(t, shown, strings.TrimRight(saved.String(), "\n"))

	// The saved schedule shows the bug, and diverges without it.
	kept, err := schedule.Parse(strings.NewReader(saved.String()))
	require.NoError(t, err)
	replayed, err := schedule.Replay(system, kept, schedule.Strict, nil)
	require.NoError(t, err)
	require.NotNil(t, replayed.Violation)
	_, err = schedule.Replay(System(protocol, 1, 0), kept, schedule.Strict, nil)
	var divergence *schedule.Divergence
	require.ErrorAs(t, err, &divergence)
}
