package naming

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestAfterStep(t *testing.T) {
	witness := replog.Member{ID: 5, Kind: replog.Witness}
	for name, test := range map[string]struct {
		step roster.Step
		want []replog.Member
	}{
		"a replacement": {
			roster.Step{Admit: 3, Address: "a:1", Remove: []machine.NodeID{2}},
			[]replog.Member{{ID: 1}, {ID: 3, Address: "a:1"}, witness},
		},
		"a witness moves": {
			roster.Step{Admit: 5, Address: "a:1"},
			[]replog.Member{{ID: 1}, {ID: 2}, {ID: 5, Kind: replog.Witness, Address: "a:1"}},
		},
		"a retirement":    {roster.Step{Retire: 2}, []replog.Member{{ID: 1}, {ID: 2, Kind: replog.Learner}, witness}},
		"below the floor": {roster.Step{Retire: 2, Floor: 3}, nil},
	} {
		after, err := afterStep([]replog.Member{{ID: 1}, {ID: 2}, witness}, test.step)
		require.Equal(t, test.want, after, name)
		require.Equal(t, test.want == nil, errors.Is(err, replog.ErrMembers), name)
	}
}

func TestAnAbandonedAdmissionIsAwaitedAgain(t *testing.T) {
	require.True(t, awaitsAdmission(fake.View(0, 0)))
	v := fake.View(2, 1, replog.Member{ID: 1, Kind: replog.Learner})
	v.Changing = true
	require.False(t, awaitsAdmission(v))
	v.Leader = 0
	require.True(t, awaitsAdmission(v))
}
