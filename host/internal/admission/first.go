package admission

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// Local describes the local node, as far as that is known before it has an identity.
type Local struct {
	Node    node.Config
	Rule    creation.Rule
	Dir     disk.Folder
	History *history.History
	Client  survey.Client
}

// FirstSurvey is the survey of a host that opens, for Monitor.Admit.
type FirstSurvey struct {
	result survey.Result
	// displaced is clusterid.Facts.Displaced.
	displaced bool
}

// AllAreFinal reports whether no peer that has responded may still go back to release 7.
func (f FirstSurvey) AllAreFinal() bool {
	return !slices.ContainsFunc(f.result.Responses, func(r survey.Response) bool { return r.Upgrade != control.UpgradeFinal })
}

// SurveyFirst loads the history, and surveys the peers of a host that opens. It fails if
// the data directory is empty and must stay so.
func (l Local) SurveyFirst(ctx context.Context) (FirstSurvey, error) {
	id, err := identity.Read(l.Dir)
	if errors.Is(err, fs.ErrNotExist) || err == nil && id.Empty {
		return l.surveyAsEmpty(ctx)
	}
	if err != nil {
		return FirstSurvey{}, err
	}
	if err := l.History.Load(); err != nil {
		return FirstSurvey{}, err
	}
	displaced, err := datadir.HasRivals(l.Dir)
	if err != nil {
		return FirstSurvey{}, err
	}
	// The node may dial the stored addresses too. Those of a clone lead to the peers of
	// its original, which may respond later than the other clones.
	stored, err := layout.ReadTable(l.Dir, layout.AddressesFile)
	if err != nil {
		return FirstSurvey{}, err
	}
	past := l.History.Read()
	nodeset.Delete(stored, past.Former)
	excludedBy := maps.Clone(past.ExcludedBy)
	if !l.Node.PeersAreHints { // so Peers may have corrected an address
		nodeset.Delete(stored, l.Node.Nodes())
		nodeset.Delete(excludedBy, l.Node.Nodes())
	}
	moved := slices.ContainsFunc(l.Node.Nodes(), func(id machine.NodeID) bool {
		return stored[id] != "" && stored[id] != l.Node.Peers[id]
	})

	own := &survey.Description{Node: id.Node, DirectoryIDs: map[machine.NodeID]string{id.Node: id.DirectoryID()}}
	result := l.Client.Survey(ctx, own, l.targets(l.Node.Peers, stored, excludedBy), moved)
	return FirstSurvey{result: result, displaced: displaced}, nil
}

// surveyAsEmpty is SurveyFirst for an empty data directory. A node that does not wait in the
// lobby applies the rules at once, so that it stores no identity if it is refused.
func (l Local) surveyAsEmpty(ctx context.Context) (FirstSurvey, error) {
	startsAtOnce := l.Rule.Mode == creation.AtOnce
	// Only with MembersChange can a node in the lobby become part of an upgraded cluster.
	if !startsAtOnce && !l.Node.Join && !l.Node.MembersChange {
		return FirstSurvey{}, nil
	}
	own := survey.Describe(l.Node, identity.Identity{Node: l.Node.ID, Nodes: l.Node.Nodes(), ClusterID: l.Rule.ClusterID})
	first := FirstSurvey{result: l.Client.Survey(ctx, own, l.targets(l.Node.Peers), false)}
	if !startsAtOnce || l.Node.Join { // joining has rules of its own
		return first, nil
	}
	facts := l.facts(clusterid.Opening, own)
	facts.Empty = true
	facts.Incompatible = first.result.Incompatible
	return first, l.execute(clusterid.Decide(facts, l.reports(first.result)))
}

// execute stores what a decision has found out. It returns an error if the host must stop.
func (l Local) execute(d clusterid.Decision) error {
	if d.Action != clusterid.Stop {
		return nil
	}
	stop := fmt.Errorf("host: %w", d.Reason)
	// A node that has stayed at its address is the original, and a copy has taken its place.
	own := l.Node.Address()
	isOriginal := l.History.Read().Address == own && d.CopyOf != own
	if d.CopyOf != "" && !isOriginal {
		l.History.MarkClone(d.CopyOf)
	}
	if len(d.RejectedBy) > 0 {
		l.History.Exclude(l.addresses(d.RejectedBy))
	}
	l.History.Flush() // the process may exit without Close
	if len(d.DisplacedBy) == 0 {
		return stop
	}
	// Otherwise the node would serve at its next start, if those nodes happen to be down.
	return errors.Join(stop, datadir.RecordRivals(l.Dir, l.addresses(d.DisplacedBy)))
}
