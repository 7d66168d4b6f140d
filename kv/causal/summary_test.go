package causal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// No node writes such records, but storage accepts them, and its summary must not
// change what it shows.
func TestASummaryKeepsValuesThatTheLogContradicts(t *testing.T) {
	var afterFirst clock.Vector
	first := causal.Update{Dot: afterFirst.Next(2), Rank: 1, Key: "k", Value: "first"}
	seen := afterFirst.Clone()
	second := causal.Update{Dot: seen.Next(2), Rank: 2, Key: "k", Value: "second"}

	otherValue := second
	otherValue.Value = "other"
	replacing := second
	replacing.Replaces = afterFirst
	deleting := causal.Update{Dot: second.Dot, Rank: 2, Key: "k", Delete: true, Replaces: afterFirst}

	for name, c := range map[string]struct {
		shown  []*causal.Update
		logged *causal.Update
	}{
		"another value":          {[]*causal.Update{&first, &second}, &otherValue},
		"another context":        {[]*causal.Update{&second}, &replacing},
		"replaces a shown value": {[]*causal.Update{&first, &replacing}, &replacing},
		"deletes a shown value":  {[]*causal.Update{&first}, &deleting},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1, 2}})
			require.NoError(t, err)
			storage := p.Empty(1)
			require.NoError(t, storage.Add(causal.Part{Of: seen, Values: c.shown, Last: true}))
			require.NoError(t, storage.Add(causal.Recent{c.logged}))

			summary := p.Empty(1)
			for _, r := range storage.(machine.Summarized).Records() {
				require.NoError(t, summary.Add(r))
			}
			require.Equal(t, storage.AppendTo(nil), summary.AppendTo(nil))
		})
	}
}
