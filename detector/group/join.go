package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

const (
	// seedGrace is how long a starting member waits for further seeds, after one
	// that does not recognize it.
	seedGrace = 200 * time.Millisecond
	// registerPause is the first pause between a greeting and the check of its effect.
	registerPause = 10 * time.Millisecond
)

// applicant is what a member compares with the responses of seeds.
type applicant struct {
	id         machine.NodeID
	folder     string // the ID of its data directory
	first      bool   // that directory has no records
	heartbeats bool
	// met has the directory IDs of the nodes that it has met, and its own.
	met map[machine.NodeID]string
}

func (b *addressBook) applicant(c *Config, first bool) applicant {
	met := b.host.Internal(private.Key{}).DirectoryIDs()
	return applicant{c.ID, met[c.ID], first, c.Detection.Heartbeats != nil, met}
}

// isStranger reports whether a seed runs in another group: it is, or has met, another
// node than this member knows under the same ID.
func (a applicant) isStranger(l *memberList) bool {
	for id, theirs := range l.Folders {
		// A seed of the member's own group objects to a wrong disk by the member's ID alone.
		onlyObjects := id == a.id && l.Node != a.id
		if !onlyObjects && a.met[id] != "" && a.met[id] != theirs {
			return true
		}
	}
	return false
}

// withoutStrangers drops the responses of another group, which may have got the address
// of a seed. If most seeds lead there, it is rather this member's disk that is foreign.
func (a applicant) withoutStrangers(c *Config, lists []*memberList) []*memberList {
	own := slices.DeleteFunc(slices.Clone(lists), a.isStranger)
	asked := len(c.Seeds)
	if slices.Contains(c.Seeds, c.Address) {
		asked--
	}
	if strangers := len(lists) - len(own); a.first || 2*strangers > asked {
		return lists
	}
	return own
}

// objection returns why the member does not belong to a seed's group, or nil.
func (a applicant) objection(l *memberList) error {
	var why error
	replaced := a.replaces(l)
	switch {
	case a.first && (replaced || slices.Contains(l.Used, a.id) && l.Folders[a.id] == ""):
		why = errors.New("the group has already used this node ID; an empty data directory needs a new one")
	case replaced:
		why = errors.New("it had a different data directory before; start it on that one, or on an empty one with a new node ID")
	case l.Heartbeats != a.heartbeats:
		why = fmt.Errorf("%w: the use of Heartbeats is %t at this member, but %t at the seed", host.ErrSettings, a.heartbeats, l.Heartbeats)
	default:
		return nil
	}
	return fmt.Errorf("member %d cannot join: %w (%s): %w", a.id, host.ErrRejected, l.seed, why)
}

// replaces reports whether a seed has met this member's ID with another data directory.
func (a applicant) replaces(l *memberList) bool {
	return l.Folders[a.id] != "" && l.Folders[a.id] != a.folder
}

func (a applicant) recognized(l *memberList) bool {
	return l.Folders[a.id] == a.folder && a.objection(l) == nil
}

// choose returns the response to start with, or nil if there is none. A seed that
// recognizes the member overrules an objection, and one that has never met it does not.
func (a applicant) choose(lists []*memberList) (*memberList, error) {
	// The host already listens. So a node that had never met the lost directory may
	// recognize an empty one, only because it has just dialed this address.
	if at := slices.IndexFunc(lists, a.replaces); at >= 0 && a.first {
		return nil, a.objection(lists[at])
	}
	if at := slices.IndexFunc(lists, a.recognized); at >= 0 {
		return lists[at], nil
	}
	for _, l := range lists {
		if err := a.objection(l); err != nil {
			return nil, err
		}
	}
	return cmp.Or(lists...), nil
}

// bootstrap returns the member list of a seed, or nil if the member starts without.
//
// It also checks that the seeds know this member, within limits:
//
//   - If no seed responds, the member starts, and assumes that its stored
//     members are alive.
//   - A member continues after the highest restart counter that a seed knows.
//     An old copy of a disk that reaches no such node repeats an incarnation,
//     so members that have not noticed its absence miss that restart.
//   - A new member checks only whether the seed knows another node under its
//     own ID.
func (b *addressBook) bootstrap(c *Config, first bool) (*memberList, error) {
	self := b.applicant(c, first)
	lists, errs := b.consult(c, self, c.Seeds)
	lists = self.withoutStrangers(c, lists)
	if len(lists) == 0 && first && len(c.Seeds) > 0 && c.Seeds[0] != c.Address {
		return nil, fmt.Errorf("member %d cannot join: no seed responds: %w", c.ID, errors.Join(errs...))
	}
	// Even the first seed founds no group beside one that it cannot ask.
	if err := errors.Join(errs...); len(lists) == 0 && first && errors.Is(err, transport.NoCommonVersion) {
		return nil, fmt.Errorf("member %d cannot join: %w", c.ID, err)
	}
	if _, err := self.choose(lists); err != nil { // the seed may be the one that is wrong
		var addresses []string
		for _, id := range sample(b.rt, slices.Concat(c.Detection.Members, b.host.Internal(private.Key{}).UnlistedPeers())) {
			addresses = append(addresses, b.host.AddressOf(id))
		}
		others, _ := b.consult(c, self, addresses[:min(len(addresses), MaxSeeds)])
		lists = append(lists, others...)
	}
	return self.choose(lists)
}

// consult asks seeds until one recognizes a member that restarts, or seedGrace has passed.
func (b *addressBook) consult(c *Config, self applicant, seeds []string) ([]*memberList, []error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	timeout := b.rt.AfterFunc(lookup.Timeout+2*seedTimeout, cancel)
	defer timeout.Stop()
	hurry := sync.OnceFunc(func() { timeout.Reset(seedGrace) })
	return askSeeds(ctx, b.rt, c, seeds, func(l *memberList) {
		if hurry(); self.recognized(l) && !self.first { // see choose
			cancel()
		}
	})
}

// initialMembers returns the members with which the machine starts: the Peers, and
// those of a seed or else of the data directory.
func (b *addressBook) initialMembers(c *Config, list *memberList) []machine.NodeID {
	members := c.Detection.Members
	if list == nil {
		return append(members, b.host.Internal(private.Key{}).UnlistedPeers()...)
	}
	b.learn(list.Running)
	for _, r := range list.Running {
		if r.ID != 0 {
			members = append(members, r.ID)
		}
	}
	slices.Sort(members)
	return slices.Compact(members)
}

// register waits until a seed lists this member, unless the seed fails. Of two
// members that join concurrently, the later one thus learns of the other.
func (d *Detector) register(c *Config, list *memberList) {
	ctx, cancel := d.rt.WithTimeout(context.Background(), seedTimeout)
	defer cancel()
	for pause := registerPause; !slices.ContainsFunc(list.Running, func(r record) bool { return r.ID == c.ID }); pause *= 2 {
		d.runner.Post(detector.Greeting(private.Key{}, list.Node))
		d.rt.Sleep(min(pause, seedGrace))
		var err error
		if list, err = askSeed(ctx, d.rt, c, list.seed); err != nil {
			return
		}
		d.discover(list.Running)
	}
}
