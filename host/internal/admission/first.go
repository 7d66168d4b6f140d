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
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// Local describes the local node, as far as that is known before it has an identity.
type Local struct {
	Node    node.Config
	Dir     disk.Folder
	History *history.History
	Client  survey.Client
}

// FirstSurvey is the survey of a host that opens, for Monitor.Admit.
type FirstSurvey struct {
	result survey.Result
	lastStop
}

// AllAreFinal reports whether no peer that has responded may still go back to release 7.
func (f FirstSurvey) AllAreFinal() bool {
	return !slices.ContainsFunc(f.result.Responses, func(r survey.Response) bool { return r.Upgrade != control.UpgradeFinal })
}

// lastStop is what the data directory has stored about the last time that it gave way.
type lastStop struct {
	// yieldedTo has the nodes that stopped this one before this start.
	yieldedTo map[machine.NodeID]string
	// wiped is clusterid.Facts.Wiped.
	wiped bool
}

// SurveyFirst loads the history, and surveys the peers of a host that opens. It fails if
// the data directory is empty and must stay so.
func (l Local) SurveyFirst(ctx context.Context) (FirstSurvey, error) {
	id, err := identity.Read(l.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return l.surveyAsEmpty(ctx)
	}
	if err != nil {
		return FirstSurvey{}, err
	}
	if err := l.History.Load(l.Client.Scheduler.Now()); err != nil {
		return FirstSurvey{}, err
	}
	yieldedTo, err := l.readYielded(false)
	if err != nil {
		return FirstSurvey{}, err
	}
	wiped, err := l.readWiped()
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
	targets := l.targets(l.Node.Peers, stored, yieldedTo, excludedBy)
	result := l.Client.Survey(ctx, own, targets, moved)
	return FirstSurvey{result: result, lastStop: lastStop{yieldedTo: yieldedTo, wiped: wiped}}, nil
}

// surveyAsEmpty is SurveyFirst for an empty data directory. It applies the rules at once,
// so that a node that must not found a cluster stores no identity.
func (l Local) surveyAsEmpty(ctx context.Context) (FirstSurvey, error) {
	own := survey.Describe(l.Node, identity.Identity{Node: l.Node.ID, Nodes: l.Node.Nodes()})
	first := FirstSurvey{result: l.Client.Survey(ctx, own, l.targets(l.Node.Peers), false)}
	if l.Node.Join {
		return first, nil // joining has rules of its own
	}
	yieldedTo, err := l.readYielded(true)
	if err != nil {
		return FirstSurvey{}, err
	}
	facts := l.facts(clusterid.Opening, own)
	facts.Empty = true
	facts.IncompatibleNodes, facts.Incompatible = incompatible(first.result)
	facts.Members = l.Node.Nodes()
	facts.YieldedTo = survey.Sought(yieldedTo)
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
	if len(d.YieldedTo) == 0 {
		return stop
	}
	// Otherwise the node would found or serve a second cluster at its next start, if
	// those nodes happen to be down.
	sub, err := l.Dir.Sub(datadir.RivalsFolder)
	if err == nil {
		err = metafile.WriteJSON(sub, datadir.RivalsFile, l.addresses(d.YieldedTo))
	}
	if err == nil && d.Wiped {
		err = metafile.WriteJSON(sub, datadir.WipedFile, true)
	}
	if err != nil {
		return errors.Join(stop, fmt.Errorf("host: store the nodes of the other cluster: %w", err))
	}
	return stop
}

// readWiped returns whether execute has stored that the node has lost its disk.
func (l Local) readWiped() (wiped bool, _ error) {
	if has, err := datadir.HasRivals(l.Dir); !has {
		return false, err
	}
	sub, err := l.Dir.Sub(datadir.RivalsFolder)
	if err != nil {
		return false, err
	}
	err = readRivalsFile(sub, datadir.WipedFile, &wiped)
	return wiped, err
}

// readRivalsFile decodes a file of the subdirectory in which execute records another
// cluster. Unlike other metadata, it cannot be learned again while that cluster is down.
func readRivalsFile(sub disk.Folder, name string, v any) error {
	err := metafile.ReadJSON(sub, name, v)
	if errors.Is(err, metafile.ErrCorrupt) {
		return fmt.Errorf("host: this node was stopped for another cluster, and in the subdirectory %s, %w: "+
			`if that cluster is gone for good, run "tenet node unblock --dir DIR rivals", and otherwise see `+
			`"Two clusters with one name" in docs/operate/failures.md`, datadir.RivalsFolder, err)
	}
	return err
}

// readYielded returns the addresses of the nodes to which this one has given way, except
// those that the configuration has corrected since. empty means that the data directory
// has no identity.
func (l Local) readYielded(empty bool) (map[machine.NodeID]string, error) {
	// Sub would create the directory, so look for it first.
	subs, err := l.Dir.Subs()
	if err != nil || !slices.Contains(subs, datadir.RivalsFolder) {
		return nil, err
	}
	sub, err := l.Dir.Sub(datadir.RivalsFolder)
	if err != nil {
		return nil, err
	}
	var yieldedTo map[machine.NodeID]string
	if err := readRivalsFile(sub, datadir.RivalsFile, &yieldedTo); err != nil {
		return nil, err
	}
	c := l.Node
	configured := slices.Collect(maps.Values(c.Peers))
	maps.DeleteFunc(yieldedTo, func(id machine.NodeID, address string) bool {
		// A node with data also gives way to nodes that Peers does not list.
		listed := id != c.ID && c.Peers[id] != "" && !c.PeersAreHints
		return (empty || listed) && !slices.Contains(configured, address)
	})
	return yieldedTo, nil
}
