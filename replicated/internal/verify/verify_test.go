package verify

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

func replica(id machine.NodeID, digest string) compare.Replica {
	state := compare.StateDigest{Index: 9, Digest: digest}
	return compare.Replica{ID: id, Announcement: compare.Announcement{Epoch: 1, State: state}}
}

func TestWhyAMemberHasNoDigest(t *testing.T) {
	for problem, c := range map[string]struct {
		change func(*compare.Replica)
		final  bool
	}{
		"has not finished": {func(r *compare.Replica) { r.State.Index = 9 }, false},
		"no response":      {func(r *compare.Replica) { r.Unreachable = true }, true},
		"cold standby":     {func(r *compare.Replica) { r.Cold = true }, true},
		"has restarted":    {func(r *compare.Replica) { r.Epoch = 2 }, true},
		"was busy":         {func(r *compare.Replica) { r.Passed = 9 }, true},
		"has diverged": {func(r *compare.Replica) {
			r.Diverged = 4
			r.Unreachable = true
		}, true},
		"runs version 3": {func(r *compare.Replica) {
			*r = replica(2, "b")
			r.Version = 3
		}, true},
	} {
		peer := compare.Replica{ID: 2, Announcement: compare.Announcement{Epoch: 1}}
		c.change(&peer)
		m, final := describe(peer, replica(1, "a"), 9, []uint64{1})
		require.Contains(t, m.Problem, problem)
		require.Empty(t, m.Digest, problem)
		require.Equal(t, c.final, final, problem)
	}
}

func TestOnlyAMajorityMarksAMemberAsDiverged(t *testing.T) {
	for digests, want := range map[string][]machine.NodeID{"aaa": nil, "aba": {2}, "abb": {1}, "abc": nil} {
		result, complete := collect(compare.Survey{
			Members: replog.Membership{Members: replog.Voters(1, 2, 3)},
			Self:    replica(1, digests[:1]),
			Peers:   []compare.Replica{replica(2, digests[1:2]), replica(3, digests[2:])},
		}, 9, []uint64{1})
		require.True(t, complete)
		var diverged []machine.NodeID
		for _, m := range result.Members {
			if m.Diverged {
				diverged = append(diverged, m.ID)
			}
		}
		require.Equal(t, want, diverged, digests)
		require.Equal(t, digests != "aaa", errors.Is(result.Err(), compare.ErrDiverged), digests)
	}
}

// alone is a node without peers, whose state is "state".
type alone struct {
	Replicas
	self compare.Replica
}

func (*alone) Digest() io.WriterTo                          { return strings.NewReader("state") }
func (*alone) Poll(context.Context, uint64) (uint64, error) { return 0, nil }
func (*alone) BeginHashing(uint64, []uint64) bool           { return true }
func (a *alone) FinishHashing(s compare.StateDigest)        { a.self.State = s }

func (a *alone) Await(_ context.Context, done func(compare.Survey) bool) error {
	if !done(compare.Survey{Self: a.self}) {
		return errors.New("it would wait forever")
	}
	return nil
}

func TestVerifyRetriesALostEntry(t *testing.T) {
	node := &alone{}
	var background sched.WaitGroup
	var v *Verifier
	proposals := 0
	v = New(nil, Config{
		Logger:     slog.New(slog.DiscardHandler),
		Replicas:   node,
		App:        node,
		Background: &background,
		CatchUp:    func(context.Context) error { return nil },
		Err:        func() error { return nil },
		Propose: func(_ context.Context, entry string) (rsm.Outcome, error) {
			proposals++
			if proposals == 2 {
				v.Apply(9, entry)
				background.Wait(nil)
			}
			return rsm.Outcome{}, nil
		},
	})
	result, err := v.Verify(t.Context())
	require.NoError(t, err)
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte("state")))
	require.Equal(t, Result{Index: 9, Members: []Member{{Digest: digest}}}, result)
}
