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
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

const (
	// foundingDelay is how long a lone founder listens before it runs a group. A
	// program may have one second for Open and its first call.
	foundingDelay = 300 * time.Millisecond
	// callerLifetime is how long a node counts as a caller after its last attempt.
	// It spans three of the longest pauses between attempts.
	callerLifetime = 9 * time.Second
)

// caller is a node whose last connection to this one was refused.
type caller struct {
	address string
	refused time.Time
}

// admission keeps a node from serving unless it belongs to its peers' cluster.
// The node surveys them before it listens, so nodes that start together never
// wait for each other. It surveys them again whenever a handshake is refused.
type admission struct {
	recheck chore
	// yieldedTo has the nodes that stopped this one before this start.
	yieldedTo map[machine.NodeID]string
	// ranking is held while the node compares its age with that of rivals, and acts on
	// the result. It guards yielded, which says that the node has given way.
	ranking sync.Mutex
	yielded bool

	mu      sync.Mutex
	callers map[machine.NodeID]caller
	// rivals has the addresses of the nodes that warning describes.
	rivals  map[machine.NodeID]string
	warning string
	// unfit is why the host must not run once it is strict. See Host.qualify.
	unfit  error
	strict atomic.Bool
	// created means that this process has created the data directory. listening is
	// then set during awaitCallers.
	created   bool
	listening atomic.Bool
}

// trustsPeers reports whether the host may stop on the word of its peers.
func (c *Config) trustsPeers() bool {
	_, exempt := c.Folder.(interface{ SkipAdmission() }) // see replicatedtest
	return !c.Offline && !c.Byzantine && !exempt
}

// firstSurvey surveys the peers of a host that opens. It fails if the data
// directory is empty and must stay so, or is a clone of a running node's.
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
		err = h.history.load(h.folder, h.rt.Now())
	}
	peers := c.Peers
	if err == nil && len(c.nodes()) == 1 {
		peers, err = readTable(h.folder, addressesFile)
		deleteAll(peers, h.history.stored.Former)
	}
	if err != nil {
		return survey{}, err
	}
	yielded, err := c.readYielded(h.folder, false)
	if err != nil {
		return survey{}, err
	}
	// Witnesses are not callers: their configuration may have been corrected.
	addresses := map[machine.NodeID]string{}
	maps.Copy(addresses, h.history.stored.Witnesses)
	maps.Copy(addresses, yielded)
	maps.Copy(addresses, peers)
	found := c.survey(h.ctx, id.folderText(), addresses, nil, false)
	h.admission.yieldedTo = yielded
	return found, c.checkClone(h.ctx, id.folderText(), found)
}

func (h *Host) surveyAsEmpty() (survey, error) {
	c := &h.config
	found := c.survey(h.ctx, "", c.Peers, nil, false)
	if c.Join { // which has checks of its own
		return found, nil
	}
	s := standing{config: c, own: c.describe(Identity{Node: c.ID, Nodes: c.nodes()}), empty: true, members: c.nodes(), survey: found}
	s.dates = s.newDates(h.rt.Now())
	if by, err := s.exclusion(); err != nil {
		return found, h.yield(s.addresses(by), err)
	}
	yieldedTo, err := c.readYielded(h.folder, true)
	if err != nil {
		return found, err
	}
	return found, s.stillYields(yieldedTo)
}

// standing combines a survey with what this node knows.
func (h *Host) standing(found survey) *standing {
	own := h.describe()
	members, current := h.neighbors()
	if !current {
		members = append(members, filter(found.asked, func(id machine.NodeID) bool { return own.Folders[id] != "" })...)
	}
	members = append(members, h.config.ID)
	slices.Sort(members)
	s := &standing{
		config: &h.config, own: own, dates: h.history.datesAt(h.rt.Now()), survey: found,
		members: slices.Compact(members), presumed: h.config.Dynamic && !current, listening: h.admission.listening.Load(),
	}
	if past := h.history.read(); past.Excluded {
		s.excludedBy = past.Witnesses
	}
	return s
}

// neighbors returns the nodes of Group.SetPeers, which are current, or else
// Identity.Nodes.
func (h *Host) neighbors() (_ []machine.NodeID, current bool) {
	h.keeping.Lock()
	defer h.keeping.Unlock()
	if len(h.kept) == 0 {
		return slices.Clone(h.identity.Nodes), false
	}
	return slices.Sorted(maps.Keys(h.kept)), true
}

// admit acts on the first survey, before the host listens.
func (h *Host) admit(found survey) error {
	if !h.config.trustsPeers() {
		return nil
	}
	h.opened = progress{Folder: h.identity.folderText(), Incarnation: h.rt.Rand().Uint64(), Begin: h.log.Position()}
	if h.history.read().Created.IsZero() && len(h.Recorded()) == 0 {
		s, now := h.standing(found), h.rt.Now()
		h.history.begin(now, s.newDates(now), s.formerPeers())
		h.admission.created = true
	}
	defer h.storeHistory()
	s := h.standing(found)
	if err := h.judge(s); err != nil {
		return err
	}
	if err := s.stillYields(h.admission.yieldedTo); err != nil {
		return err
	}
	return datadir.ForgetRivals(h.folder)
}

// judge acts on a survey. It returns an error if the host must stop.
func (h *Host) judge(s *standing) error {
	defer h.beginRanking(s)()
	if len(s.which(s.rival)) > 0 {
		h.shareAge(s)
	}
	if by, err := s.exclusion(); errors.Is(err, ErrTwoClusters) {
		return h.yield(s.addresses(by), err)
	} else if err != nil {
		h.history.change(func(stored *storedHistory) { stored.Witnesses, stored.Excluded = s.addresses(by), true })
		h.storeHistory() // the process may exit without Close
		return err
	}
	var rivals []witness
	for _, id := range s.which(s.rival) {
		rivals = append(rivals, s.witnesses[id])
	}
	h.breakTie(s, rivals)
	if s.excludedBy != nil && len(s.witnesses) > 0 {
		h.history.change(func(stored *storedHistory) { stored.Excluded = false })
	}
	for _, id := range s.which(s.ally) {
		h.checkProgress(id, s.witnesses[id].Progress[h.config.ID])
	}
	h.disqualify(s.isolation())

	a, warning := &h.admission, s.warning()
	a.mu.Lock()
	defer a.mu.Unlock()
	if warning != a.warning && warning != "" {
		h.config.Logger.Warn(warning)
	}
	a.warning, a.rivals = warning, s.addresses(s.which(s.rival))
	for _, id := range s.asked {
		if w, responded := s.witnesses[id]; !responded || s.ally(w) {
			delete(a.callers, id)
		}
	}
	return nil
}

func (s *standing) addresses(ids []machine.NodeID) map[machine.NodeID]string {
	all := map[machine.NodeID]string{}
	for _, id := range ids {
		all[id] = cmp.Or(s.witnesses[id].address, s.excludedBy[id])
	}
	return all
}

// disqualify records why the host is unfit, or nil, and stops it if it is strict.
// An old copy stays unfit.
func (h *Host) disqualify(why error) {
	a := &h.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.unfit = cmp.Or(h.outdated(), why); a.unfit != nil && a.strict.Load() {
		h.fail(a.unfit)
	}
}

// qualify returns an error if a machine must not run. It makes the host strict,
// except for a machine.Auditor: Raft and Multi-Paxos commit nothing alone, and
// check for lost data themselves. A strict host stops as soon as it is unfit.
func (h *Host) qualify(m machine.Machine) error {
	if _, audited := m.(machine.Auditor); audited || !h.config.trustsPeers() {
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
	_, listed := a.callers[id]
	if address != "" && id != h.config.ID && (listed || len(a.callers) < maxSurveyed) {
		a.callers[id] = caller{address, h.rt.Now()}
	}
	a.recheck.request()
}

// recentCallers drops the callers that have stopped dialing, and returns the rest.
func (a *admission) recentCallers(now time.Time) map[machine.NodeID]caller {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.callers, func(_ machine.NodeID, c caller) bool { return now.Sub(c.refused) > callerLifetime })
	return maps.Clone(a.callers)
}

// resurvey surveys the peers of a running host, and acts on the result.
func (h *Host) resurvey() {
	if err := h.judge(h.standing(h.surveyPeers())); err != nil {
		h.fail(err)
	}
	h.followUp()
}

func (h *Host) surveyPeers() survey {
	peers, callers := map[machine.NodeID]string{}, map[machine.NodeID]string{}
	h.admission.mu.Lock()
	maps.Copy(peers, h.admission.rivals)
	suspicious := len(h.admission.rivals) > 0
	h.admission.mu.Unlock()
	neighbors, _ := h.neighbors()
	for _, id := range append(neighbors, h.unlistedPeers()...) {
		peers[id] = h.AddressOf(id)
	}
	for id, c := range h.admission.recentCallers(h.rt.Now()) {
		// Most clusters use the same node IDs. A stranger must not respond in place
		// of this cluster's node.
		if known := h.AddressOf(id); known != "" && known != c.address {
			peers[id] = known
		} else {
			callers[id] = c.address
		}
	}
	// A rival may be farther away than the nodes of this cluster, and respond last.
	suspicious = suspicious || len(callers) > 0 || len(refusedHandshakes(h.Peers())) > 0
	found := h.config.survey(h.ctx, h.identity.folderText(), peers, callers, suspicious)
	maps.Copy(found.refusals, refusedHandshakes(h.Peers()))
	return found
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
	h.startChore(h.report, progressInterval, h.reportToAll)
	h.startChore(h.history.write, historyInterval, h.storeHistory)
	h.chores.Go(h.rt, h.maintainHistory)
	h.followUp()
}

// awaitCallers delays a lone founder. It has no peer to ask, but may be the first
// member of a cluster that has grown, whose other members keep dialing it. See
// directory.RedialWithin.
func (h *Host) awaitCallers() {
	c := &h.config
	if !c.Dynamic || !c.trustsPeers() || len(h.identity.Nodes) > 1 || !h.agreement.unused {
		return
	}
	c.Logger.Info("listening for members of an existing cluster before founding one", "for", foundingDelay)
	h.admission.listening.Store(h.admission.created)
	defer h.admission.listening.Store(false)
	if h.sleep(foundingDelay) {
		h.resurvey() // the chore may be in its pause
	}
}

// reachable reports whether nodes on other machines may know this node's address.
func (c *Config) reachable() bool {
	name, port, err := net.SplitHostPort(cmp.Or(c.Peers[c.ID], c.Listen))
	return c.Listen != "" && err == nil && port != "0" && name != "localhost" && !net.ParseIP(name).IsLoopback()
}
