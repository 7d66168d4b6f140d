package admission

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/rank"
	"github.com/tenet-go/tenet/host/internal/survey"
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
	// yieldedTo has the nodes that stopped this one before this start.
	yieldedTo map[machine.NodeID]string
}

// SurveyFirst loads the history, and surveys the peers of a host that opens. It fails if
// the data directory is empty and must stay so, or is a clone of a running node's.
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
	peers, err := l.knownPeers()
	if err != nil {
		return FirstSurvey{}, err
	}
	yieldedTo, err := l.readYielded(false)
	if err != nil {
		return FirstSurvey{}, err
	}

	// The nodes that have stopped this one are surveyed as peers, and not as dialers:
	// their configuration may have been corrected.
	addresses := map[machine.NodeID]string{}
	maps.Copy(addresses, l.History.Read().ExcludedBy)
	maps.Copy(addresses, yieldedTo)
	maps.Copy(addresses, peers)
	result := l.Client.Survey(ctx, survey.Request{DirectoryID: id.DirectoryID(), Peers: addresses})
	if err := l.checkClone(ctx, id.DirectoryID(), result); err != nil {
		return FirstSurvey{}, err
	}
	return FirstSurvey{result: result, yieldedTo: yieldedTo}, nil
}

// knownPeers returns the configured peers or, if there are none, the stored ones that
// have not left.
func (l Local) knownPeers() (map[machine.NodeID]string, error) {
	if len(l.Node.Nodes()) > 1 {
		return l.Node.Peers, nil
	}
	peers, err := layout.ReadTable(l.Dir, layout.AddressesFile)
	if err != nil {
		return nil, err
	}
	nodeset.Delete(peers, l.History.Read().Former)
	return peers, nil
}

// checkClone returns an error if a peer is connected to a running process with this
// directory ID. This node does not listen yet, so that is another process.
func (l Local) checkClone(ctx context.Context, directoryID string, result survey.Result) error {
	self := l.Node.ID
	r, ok := result.First(func(r survey.Response) bool {
		return r.DirectoryIDs[self] == directoryID && slices.Contains(r.Connected, self)
	})
	if !ok {
		return nil
	}
	// The peer may not have noticed yet that this node's last process has ended.
	if l.Client.DirectoryIDAt(ctx, r.Addresses[self]) != directoryID {
		return nil
	}
	return fmt.Errorf("host: node %d is %w: it already runs at %s, and this data directory is a clone. "+
		"Stop a node before you move its directory", self, rank.ErrRejected, r.Addresses[self])
}

// surveyAsEmpty is SurveyFirst for an empty data directory. It applies the rules at once,
// so that a node that must not found a cluster stores no identity.
func (l Local) surveyAsEmpty(ctx context.Context) (FirstSurvey, error) {
	first := FirstSurvey{result: l.Client.Survey(ctx, survey.Request{Peers: l.Node.Peers})}
	if l.Node.Join {
		return first, nil // joining has checks of its own
	}
	view := rank.View{
		Config:  l.Node,
		Own:     survey.Describe(l.Node, identity.Identity{Node: l.Node.ID, Nodes: l.Node.Nodes()}),
		Survey:  first.result,
		Empty:   true,
		Members: l.Node.Nodes(),
	}
	view.Dates = view.NewDates(l.Client.Scheduler.Now())
	if by, err := view.Exclusion(); err != nil {
		return FirstSurvey{}, l.storeYielded(view.Addresses(by), err)
	}
	yieldedTo, err := l.readYielded(true)
	if err != nil {
		return FirstSurvey{}, err
	}
	return first, view.StillYields(yieldedTo)
}
