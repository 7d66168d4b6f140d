//go:build extended

package sim

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
	"github.com/tenet-go/tenet/internal/tap"
)

// skipsAnEntry is a node whose replica gets index 2 first.
func skipsAnEntry(_ *World, p *Process) error {
	if listener := tap.ListenerOf(p.Folder, 1); listener != nil {
		listener.Note(tap.Applying{Entries: []tap.Entry{{Index: 2}}})
	}
	return nil
}

func TestABrokenAssumptionFailsARun(t *testing.T) {
	broken := Assumption(assumed.Sessions, assumed.OrderedEntries)
	fail := func(context.Context) error { return errors.New("no") }
	for _, test := range []struct {
		name        string
		op          func(context.Context) error
		skipsProofs bool
		// violated is the property of the run's violation, if there is one.
		violated string
	}{
		{name: "alone", op: succeed, violated: broken},
		{name: "another failure comes first", op: fail, violated: service.Liveness},
		{name: "the system skips the proofs", op: succeed, skipsProofs: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := toy(skipsAnEntry, test.op)
			s.SkipsProofs = test.skipsProofs

			v := s.Run(Plan{System: s.Name, Duration: time.Second}, nil).Violation
			if test.violated == "" {
				require.Nil(t, v)
				return
			}
			require.NotNil(t, v)
			require.Equal(t, test.violated, v.Property)
		})
	}
}
