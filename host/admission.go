package host

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

// foundingDelay is how long a lone founder listens before it runs a group. It is
// the longest pause between a peer's attempts to connect.
const foundingDelay = 3 * time.Second

// admission keeps a node from serving unless it belongs to its peers' cluster.
// The node surveys them before it listens, so nodes that start together never
// wait for each other. It surveys them again whenever a handshake is refused.
type admission struct {
	recheck chore

	mu sync.Mutex
	// callers are the addresses of the nodes whose last connection was refused.
	callers map[machine.NodeID]string
	warning string
	// unfit is why the host must not run once it is strict. See Host.Strict.
	unfit  error
	strict atomic.Bool
}

func (c *Config) trustsPeers() bool { return !c.Offline && !c.Byzantine }

// firstSurvey surveys the peers of a host that opens. It fails if the data
// directory is empty and must stay so.
func (h *Host) firstSurvey() (survey, error) {
	c := &h.config
	if !c.trustsPeers() {
		return survey{}, nil
	}
	id, err := ReadIdentity(h.folder)
	if errors.Is(err, fs.ErrNotExist) {
		return h.surveyAsEmpty()
	}
	if err == nil {
		err = readJSON(h.folder, historyFile, &h.history.stored)
	}
	peers := c.Peers
	if err == nil && len(c.nodes()) == 1 {
		peers, err = readTable(h.folder, addressesFile)
	}
	if err != nil {
		return survey{}, err
	}
	return c.survey(h.ctx, id.folderText(), peers, h.history.stored.Witnesses), nil
}

func (h *Host) surveyAsEmpty() (survey, error) {
	c := &h.config
	found := c.survey(h.ctx, "", c.Peers, nil)
	if c.Join { // which has checks of its own
		return found, nil
	}
	s := standing{config: c, own: c.describe(Identity{Node: c.ID, Nodes: c.nodes()}), empty: true, members: c.nodes(), survey: found}
	s.dates = s.newDates(h.rt.Now())
	_, err := s.exclusion()
	return found, err
}

// standing combines a survey with what this node knows.
func (h *Host) standing(found survey) *standing {
	own := h.describe()
	met := filter(found.asked, func(id machine.NodeID) bool { return own.Folders[id] != "" })
	members := append(slices.Concat(h.neighbors(), met), h.config.ID)
	slices.Sort(members)
	return &standing{config: &h.config, own: own, dates: h.history.read().dates, members: slices.Compact(members), survey: found}
}

// neighbors returns the nodes of Group.SetPeers, or else Identity.Nodes.
func (h *Host) neighbors() []machine.NodeID {
	h.keeping.Lock()
	defer h.keeping.Unlock()
	if len(h.kept) == 0 {
		return h.identity.Nodes
	}
	return slices.Sorted(maps.Keys(h.kept))
}

// admit acts on the first survey, before the host listens.
func (h *Host) admit(found survey) error {
	if !h.config.trustsPeers() {
		return nil
	}
	h.opened = progress{Folder: h.identity.folderText(), Incarnation: h.rt.Rand().Uint64(), Begin: h.log.Position()}
	if h.history.read().Created.IsZero() && len(h.Recorded()) == 0 {
		dates := h.standing(found).newDates(h.rt.Now())
		h.history.change(func(s *storedHistory) { s.dates = dates })
	}
	defer h.storeHistory()
	return h.judge(h.standing(found))
}

// judge acts on a survey. It returns an error if the host must stop.
func (h *Host) judge(s *standing) error {
	if by, err := s.exclusion(); err != nil {
		h.history.change(func(stored *storedHistory) { stored.Witnesses = s.addresses(by) })
		h.storeHistory() // the process may exit without Close
		return err
	}
	for _, id := range s.which(s.ally) {
		h.checkProgress(id, s.witnesses[id].Progress[h.config.ID])
	}
	h.disqualify(cmp.Or(h.outdated(), s.isolation()))

	a, warning := &h.admission, s.warning()
	a.mu.Lock()
	defer a.mu.Unlock()
	if warning != a.warning && warning != "" {
		h.config.Logger.Warn(warning)
	}
	a.warning = warning
	for _, id := range s.asked {
		if w, responded := s.witnesses[id]; !responded || s.ally(w) {
			delete(a.callers, id)
		}
	}
	return nil
}

func (s survey) addresses(ids []machine.NodeID) map[machine.NodeID]string {
	all := map[machine.NodeID]string{}
	for _, id := range ids {
		all[id] = s.witnesses[id].address
	}
	return all
}

// disqualify records why the host is unfit, or nil, and stops it if it is strict.
func (h *Host) disqualify(why error) {
	a := &h.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.unfit = why; why != nil && a.strict.Load() {
		h.fail(why)
	}
}

// qualify returns an error if a machine must not run.
func (h *Host) qualify(m machine.Machine) error {
	if _, audited := m.(machine.Auditor); audited {
		return nil
	}
	return h.Strict()
}

// Strict makes the host stop with ErrRejected, now or later, if its data
// directory is an old copy or a majority of the nodes rejects its settings. It
// returns that error if it is already known. Group.Start calls Strict unless the
// machine is a machine.Auditor, as in Raft and Multi-Paxos, which commit nothing
// alone and check for lost data themselves.
func (h *Host) Strict() error {
	if !h.config.trustsPeers() {
		return nil
	}
	a := &h.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.unfit != nil {
		h.fail(a.unfit)
	} else if !a.strict.Swap(true) {
		h.eachConnected(h.exchangeProgress)
	}
	return a.unfit
}

// peerRefused is the transport's Refused.
func (h *Host) peerRefused(id machine.NodeID, address string) {
	a := &h.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	if address != "" && id != h.config.ID && len(a.callers) < maxSurveyed {
		a.callers[id] = address
	}
	a.recheck.request()
}

// resurvey surveys the peers of a running host.
func (h *Host) resurvey() {
	a := &h.admission
	a.mu.Lock()
	callers := maps.Clone(a.callers)
	a.mu.Unlock()
	peers := map[machine.NodeID]string{}
	for _, id := range h.neighbors() {
		peers[id] = h.AddressOf(id)
	}
	found := h.config.survey(h.ctx, h.identity.folderText(), peers, callers)
	maps.Copy(found.refusals, refusedHandshakes(h.Peers()))
	if err := h.judge(h.standing(found)); err != nil {
		h.fail(err)
	}
	h.followUp()
}

// followUp repeats the survey for as long as it finds something wrong.
func (h *Host) followUp() {
	a := &h.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.warning != "" || a.unfit != nil && h.outdated() == nil {
		a.recheck.request()
	}
}

// refusedHandshakes returns the errors of the peers that run, but cannot connect.
func refusedHandshakes(peers map[machine.NodeID]transport.PeerStats) map[machine.NodeID]error {
	refused := map[machine.NodeID]error{}
	for id, p := range peers {
		if !p.Connected && errors.As(p.LastError, new(*transport.RefusedError)) && !errors.Is(p.LastError, transport.Busy) {
			refused[id] = p.LastError
		}
	}
	return refused
}

// admissionProblems is the part of Problems that is about the node's cluster.
func (h *Host) admissionProblems() (problems []string) {
	peers := h.Peers()
	if refused := refusedHandshakes(peers); 2*len(refused) > len(peers) {
		ids := slices.Sorted(maps.Keys(refused))
		problems = append(problems, fmt.Sprintf("the connections to nodes %v are refused: %v", ids, refused[ids[0]]))
	}
	a := &h.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.warning != "" {
		problems = append(problems, a.warning)
	}
	return problems
}

// watchPeers starts the background work of admission.
func (h *Host) watchPeers() {
	h.startChore(h.admission.recheck, surveyTimeout, h.resurvey)
	h.startChore(h.report, progressInterval, func() { h.eachConnected(h.reportProgress) })
	h.startChore(h.history.write, historyInterval, h.storeHistory)
	h.followUp()
}

// awaitCallers delays a lone founder. It has no peer to ask, but may be the first
// member of a cluster that has grown, whose other members keep dialing it.
func (h *Host) awaitCallers() {
	c := &h.config
	if !c.Dynamic || !c.trustsPeers() || len(h.identity.Nodes) > 1 || !h.agreement.unused {
		return
	}
	c.Logger.Info("listening for members of an existing cluster before founding one", "for", foundingDelay)
	if h.sleep(foundingDelay) {
		h.resurvey() // the chore may be in its pause
	}
}

// reachable reports whether nodes on other machines may know this node's address.
func (c *Config) reachable() bool {
	if simulated, ok := c.Network.(interface{ Alone() bool }); ok && simulated.Alone() {
		return false
	}
	name, port, err := net.SplitHostPort(cmp.Or(c.Peers[c.ID], c.Listen))
	return c.Listen != "" && err == nil && port != "0" && name != "localhost" && !net.ParseIP(name).IsLoopback()
}
