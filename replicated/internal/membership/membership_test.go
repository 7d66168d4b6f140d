package membership

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

func voter(id machine.NodeID) replog.Member {
	return replog.Member{ID: id, Address: fake.Host{}.AddressOf(id)}
}

func learner(id machine.NodeID) replog.Member {
	m := voter(id)
	m.Kind = replog.Learner
	return m
}

func edit(verb message.Verb, members ...replog.Member) message.Edit {
	return message.Edit{Verb: verb, Version: 1, Members: members}
}

func TestApply(t *testing.T) {
	before := []replog.Member{voter(1), learner(2)}
	moved := replog.Member{ID: 2, Kind: replog.Learner, Address: "moved:1"}
	for name, test := range map[string]struct {
		edit message.Edit
		want []replog.Member // nil if it is invalid
	}{
		"a voter begins as a learner": {edit(message.AddMember, voter(3)), []replog.Member{voter(1), learner(2), learner(3)}},
		"a repetition":                {edit(message.AddMember, voter(1)), before},
		"a corrected address":         {edit(message.AddMember, moved), []replog.Member{voter(1), moved}},
		"a promotion":                 {edit(message.PromoteMember, replog.Member{ID: 2}), []replog.Member{voter(1), voter(2)}},
		"a removal":                   {edit(message.RemoveMember, learner(2)), before[:1]},
		"a used ID":                   {edit(message.AddMember, learner(1)), nil},
		"no address":                  {edit(message.AddMember, replog.Member{ID: 3}), nil},
		"no such learner":             {edit(message.PromoteMember, voter(3)), nil},
		"the last voter":              {edit(message.RemoveMember, voter(1)), nil},
	} {
		after, err := Apply(test.edit, before)
		if test.want == nil {
			require.ErrorIs(t, err, replog.ErrMembers, name)
			continue
		}
		require.NoError(t, err, name)
		require.Equal(t, test.want, after, name)
	}
}

// Node 1 leads, node 3 is down, and node 4 is a learner.
func TestPlan(t *testing.T) {
	log, err := raft.New(raft.Config{Voters: []machine.NodeID{1}})
	require.NoError(t, err)
	promoted := []replog.Member{voter(1), voter(2), voter(3), voter(4)}
	promote := edit(message.PromoteMember, voter(4))
	stale := promote
	stale.Version = 9
	for name, test := range map[string]struct {
		request    request
		catchingUp []replog.Member
		submits    bool
		want       rsm.Kind
	}{
		"a change":                  {request{Edit: promote}, nil, true, rsm.Unknown},
		"the change in progress":    {request{Edit: promote}, promoted, false, rsm.Unknown},
		"one that yields to it":     {request{Edit: promote, yields: true}, promoted, false, rsm.NotApplied},
		"another version":           {request{Edit: stale}, nil, false, rsm.NotApplied},
		"nothing to do":             {request{Edit: edit(message.RemoveMember, voter(9))}, nil, false, rsm.Applied},
		"no majority would be left": {request{Edit: edit(message.RemoveMember, voter(2))}, nil, false, rsm.NotApplied},
		"a transfer":                {request{Edit: edit(message.TransferLeadership, voter(2))}, nil, true, rsm.Unknown},
		"to a node that is down":    {request{Edit: edit(message.TransferLeadership, voter(3))}, nil, false, rsm.NotApplied},
		"to a learner":              {request{Edit: edit(message.TransferLeadership, voter(4))}, nil, false, rsm.Malformed},
	} {
		v := fake.View(1, 1, voter(1), voter(2), voter(3), learner(4))
		v.Changing = test.catchingUp != nil
		p := planner{log: log, peers: fake.Host{3: {}}, view: v, catchingUp: test.catchingUp}
		p.standingOf = func(machine.NodeID) standing { return eligible }
		p.check = func(machine.Op) error { return nil }
		op, o := p.plan(test.request)
		require.Equal(t, test.submits, op != nil, name)
		require.Equal(t, test.want, o.Kind, name)
	}
}

func TestOnlyAnAttemptWithAVersionMayTakeEffect(t *testing.T) {
	for want, outcomes := range map[error][]rsm.Outcome{
		rsm.ErrNotApplied: {unknown, {Kind: rsm.NotApplied, Seq: 3}, notApplied},
		rsm.ErrUnknown:    {{Kind: rsm.NotApplied, Seq: 3}, unknown, notApplied},
		replog.ErrMembers: {{Kind: rsm.Malformed}},
	} {
		scripted := Editor(func(context.Context, message.Edit) (o rsm.Outcome, err error) {
			o = outcomes[0]
			outcomes = outcomes[1:]
			if len(outcomes) == 0 {
				err = context.Canceled
			}
			return o, err
		})
		require.ErrorIs(t, scripted.Remove(t.Context(), 2), want)
	}
}

func TestAForwardedEditOutlastsAnElectionOfTheSameLeader(t *testing.T) {
	for next, want := range map[machine.NodeID]rsm.Outcome{2: applied, 3: unknown} {
		synctest.Test(t, func(t *testing.T) {
			n := fake.NewNode()
			n.Elect(2, 1)
			var f *Forwarder
			f = NewForwarder(nil, ForwarderConfig{
				Life: n.Life, Views: n.Views, IDs: proposal.NewIDs(0), Wake: func(*view.View) {}, ResponseTimeout: time.Minute,
				Send: func(_ machine.NodeID, m machine.Data) {
					time.AfterFunc(1*time.Second, func() { n.Elect(0, 2) })
					time.AfterFunc(2*time.Second, func() { n.Elect(next, 2) })
					time.AfterFunc(3*time.Second, func() { f.Deliver(message.Response{ID: m.(message.Edit).ID, Outcome: applied}) })
				},
			})
			o, err := f.Attempt(t.Context(), edit(message.ListMembers))
			require.NoError(t, err)
			require.Equal(t, want, o)
			require.Zero(t, f.Pending())
		})
	}
}
