package leadership

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/fake"
)

type ownTerm struct{ ended bool }

func newHistory() *History[ownTerm] {
	return New(nil, Config[ownTerm]{Life: fake.NewNode().Life, Logger: fake.Logger, Begin: func(uint64) (*ownTerm, func()) {
		t := new(ownTerm)
		return t, func() { t.ended = true }
	}})
}

func TestLeadershipReportsLagInsteadOfAGap(t *testing.T) {
	h := newHistory()
	var term, next uint64
	for change, err := range h.Changes(t.Context()) {
		if next == 2 {
			require.ErrorIs(t, err, ErrLagged)
			return
		}
		require.NoError(t, err)
		require.Equal(t, next, change.Term)
		for next++; term < maxLag+2*(next-1); { // at the limit, and then beyond it
			term++
			h.Observe(fake.View(2, term))
		}
	}
	t.Fatal("the sequence has ended without an error")
}

func TestATermEndsWithTheNextChange(t *testing.T) {
	h := newHistory()
	h.Observe(fake.View(1, 1))
	first, err := h.NextTerm(t.Context(), nil)
	require.NoError(t, err)
	h.Observe(fake.View(1, 1))
	require.False(t, first.ended)

	h.Observe(fake.View(1, 2))
	require.True(t, first.ended)
	second, err := h.NextTerm(t.Context(), first)
	require.NoError(t, err)

	witness := fake.View(1, 3)
	witness.Witness = true
	h.Observe(witness)
	require.True(t, second.ended)
	require.Nil(t, h.term)
}
