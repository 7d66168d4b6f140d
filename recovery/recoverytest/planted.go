package recoverytest

import (
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// planted returns a bug for each property.
func planted() []evidence.Planted {
	c := open(vr.PrimaryBackup, 2, 1)
	c.Commands, c.Reads, c.Readers = 1, 1, ids{2}
	bug := func(name, property string, bug evidence.Disguise) evidence.Planted {
		return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: c.System}
	}
	return []evidence.Planted{
		bug("a-backup-logs-another-entry", logtest.LogOrder, evidence.OnReceive(func(m vr.Prepare) vr.Prepare {
			m.Entries = []string{"9"}[:len(m.Entries)]
			return m
		})),
		bug("a-logged-command-is-reported-as-refused", logmodel.AnswersAreTrue, evidence.Disguise{
			Out: func(_ machine.NodeID, _ machine.Input, out *machine.Output) {
				if out.Action == "Flush" && len(out.Records) > 0 {
					out.Reply(1, vr.Result{Outcome: replog.Nothing}, 0)
				}
			},
		}),
		bug("a-backup-reads-at-its-own-commit", logmodel.ReadSafety, evidence.OnReceive(func(m vr.Confirm) vr.Confirm {
			m.Commit = 0
			return m
		})),
		bug("a-view-change-is-answered-before-it-is-durable", ViewIsDurable, evidence.Hasty[vr.DoViewChange]()),
		{
			Name: "entries-are-acknowledged-before-they-are-durable", Property: CommittedSurvives, Bug: evidence.Hasty[vr.PrepareOK](),
			Sound: Config{Strategy: vr.PrimaryBackup, Nodes: 3, Views: []View{{1, nil, ids{1, 2}}}, Commands: 1, Writers: ids{1}}.System,
		},
	}
}
