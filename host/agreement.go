package host

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// agreement compares the settings of a host with those of its peers.
//
// The settings of Config.Shared are sent in the handshake. Groups start later
// than connections, so their settings are announced in a message: by Require,
// and on each new connection.
type agreement struct {
	// writing is held while the settings file is changed. Nothing waits for the
	// disk with mu held.
	writing sync.Mutex

	// announcing makes announcements leave in order. The transport calls forget
	// with its lock held, so nothing calls the transport with mu held.
	announcing sync.Mutex

	// starting is held by Retract, Claim and settle, and guards the next fields.
	starting sync.Mutex
	// adopted are the names that an existing data directory has adopted at this
	// start. unused means that it has no records, and no group has started.
	adopted []string
	unused  bool

	mu     sync.Mutex
	stored storedSettings
	tally
	// changed is closed when the tally changes, if a goroutine waits for that.
	changed chan struct{}
}

// tally has the group settings of this node and of its peers.
type tally struct {
	own map[uint64][]Setting
	// announced has the last announcement of each peer. legacy is true for the
	// peers of release 20c9781, which announce nothing and count as agreeing.
	announced map[machine.NodeID]map[uint64]values
	legacy    map[machine.NodeID]bool
}

// difference returns how the settings of a group differ at a peer, or nil.
func (t *tally) difference(group uint64, self, peer machine.NodeID) error {
	own, _ := valuesOf(t.own[group])
	return own.compare(fmt.Sprint("at node ", self), t.announced[peer][group], fmt.Sprint("at node ", peer))
}

// verdict reports whether a majority of nodes has this node's settings of a
// group. The error reports why there cannot be one.
func (t *tally) verdict(group uint64, self machine.NodeID, nodes []machine.NodeID) (confirmed bool, _ error) {
	agree, differences := 0, []error(nil)
	for _, id := range nodes {
		if id == self || t.legacy[id] {
			agree++
		} else if err := t.difference(group, self, id); err != nil {
			differences = append(differences, err)
		} else if t.announced[id][group] != nil {
			agree++
		}
	}
	if 2*len(differences) >= len(nodes) {
		return false, errors.Join(differences...)
	}
	return 2*agree > len(nodes), nil
}

// notify wakes the callers of Confirm. The caller holds mu.
func (a *agreement) notify() {
	if a.changed != nil {
		close(a.changed)
		a.changed = nil
	}
}

// forget drops the settings of a peer, which sends them again if it reconnects.
func (a *agreement) forget(peer machine.NodeID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.announced, peer)
	delete(a.legacy, peer)
}

// compareShared is the transport's Compare.
func (h *Host) compareShared(peer machine.NodeID, shared string) error {
	var theirs values
	if err := json.Unmarshal([]byte(shared), &theirs); err != nil && shared != "" {
		return fmt.Errorf("the settings of node %d cannot be read: %w", peer, err)
	}
	own, _ := h.config.shared()
	if err := own.compare(fmt.Sprint("at node ", h.config.ID), theirs, fmt.Sprint("at node ", peer)); err != nil {
		return err
	}
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	a.legacy[peer] = shared == ""
	a.notify()
	return nil
}

// Upgraded reports whether a peer ran a release after 20c9781 at its last
// handshake. It is false for a peer that has not connected since Open, or
// that has departed.
func (h *Host) Upgraded(peer machine.NodeID) bool {
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	legacy, met := a.legacy[peer]
	return met && !legacy
}

// Require declares the settings that must be equal on all nodes of a group.
// Call it between Host.Recover and Group.Start. It fails with ErrSettings if
// the data directory has stored other values.
//
// Peers with other values are logged and listed by Problems, but their messages
// are still delivered. A group that must not act on unconfirmed values calls
// Confirm first. The values are stored once a majority has confirmed them, or
// immediately if the group has records in the log. Until the values are stored,
// a node can restart with corrected ones.
func (h *Host) Require(group uint64, settings ...Setting) error {
	a := &h.agreement
	_, fixed := valuesOf(settings)
	a.mu.Lock()
	err := compareStored(a.stored.Groups[group], fixed)
	if err == nil {
		a.own[group] = slices.Clone(settings)
	}
	a.mu.Unlock()
	if err != nil {
		return fmt.Errorf("group %d: %w", group, err)
	}
	for _, peer := range h.Addressed() {
		h.announce(peer)
		h.logDifference(group, peer)
	}
	if slices.Contains(h.Recorded(), group) {
		return h.fix(group)
	}
	return h.fixConfirmed()
}

// Confirm waits until a majority of Identity.Nodes has announced the settings
// that Require declared for a group, so no two nodes are confirmed with
// different settings. Once the settings are stored, Confirm returns
// immediately, even after a restart. It fails with ErrSettings if too many
// nodes have other values.
func (h *Host) Confirm(ctx context.Context, group uint64) error {
	a := &h.agreement
	for {
		a.mu.Lock()
		stored := a.stored.Groups[group] != nil && a.unstored(group) == nil
		confirmed, err := a.verdict(group, h.config.ID, h.identity.Nodes)
		if a.changed == nil {
			a.changed = make(chan struct{})
		}
		changed := a.changed
		a.mu.Unlock()
		switch {
		case stored:
			return nil
		case confirmed:
			return h.fix(group)
		case err != nil:
			return fmt.Errorf("host: group %d: %w", group, err)
		}
		select {
		case <-sched.Case(h.rt, changed):
		case <-sched.Case(h.rt, h.done):
			return ErrClosed
		case <-sched.Wait(h.rt, ctx.Done()):
			return fmt.Errorf("host: no majority of the nodes has confirmed the settings of group %d: %w", group, ctx.Err())
		}
	}
}

// Outvoted returns an error matching ErrSettings if a majority of nodes last
// announced group settings that differ from those passed to Require. Unlike
// Confirm, it never blocks.
func (h *Host) Outvoted(group uint64, nodes []machine.NodeID) error {
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	var differences []error
	for _, id := range nodes {
		if err := a.difference(group, h.config.ID, id); err != nil {
			differences = append(differences, err)
		}
	}
	if 2*len(differences) <= len(nodes) {
		return nil
	}
	return errors.Join(differences...)
}

// unstored returns the settings of a group if some still have to be stored. The
// caller holds mu.
func (a *agreement) unstored(group uint64) values {
	_, fixed := valuesOf(a.own[group])
	if stored := a.stored.Groups[group]; !maps.Equal(stored.with(fixed), stored) {
		return fixed
	}
	return nil
}

// fix stores the settings of a group.
func (h *Host) fix(group uint64) error {
	a := &h.agreement
	a.mu.Lock()
	fixed := a.unstored(group)
	a.mu.Unlock()
	if fixed == nil {
		return nil
	}
	return h.store(func(s *storedSettings) { s.Groups[group] = s.Groups[group].with(fixed) })
}

// fixConfirmed stores the settings of the groups that a majority has confirmed.
func (h *Host) fixConfirmed() (err error) {
	a := &h.agreement
	a.mu.Lock()
	groups := slices.DeleteFunc(slices.Sorted(maps.Keys(a.own)), func(group uint64) bool {
		confirmed, _ := a.verdict(group, h.config.ID, h.identity.Nodes)
		return !confirmed
	})
	a.mu.Unlock()
	for _, group := range groups {
		err = errors.Join(err, h.fix(group))
	}
	return err
}

// announce sends the settings of all groups to a peer.
func (h *Host) announce(peer machine.NodeID) {
	a := &h.agreement
	groups := map[uint64]values{}
	a.announcing.Lock()
	defer a.announcing.Unlock()
	a.mu.Lock()
	for group, settings := range a.own {
		groups[group], _ = valuesOf(settings)
	}
	a.mu.Unlock()
	if len(groups) > 0 {
		h.network.Send(peer, controlChannel, control{Groups: groups})
	}
}

// announced handles the announcement of a peer.
func (h *Host) announced(peer machine.NodeID, groups map[uint64]values) {
	a := &h.agreement
	a.mu.Lock()
	before := a.announced[peer]
	a.announced[peer] = groups
	a.notify()
	a.mu.Unlock()
	for group := range groups {
		if !maps.Equal(before[group], groups[group]) {
			h.logDifference(group, peer)
		}
	}
	if err := h.fixConfirmed(); err != nil {
		h.config.Logger.Warn("confirmed settings could not be stored", "error", err)
	}
}

func (h *Host) logDifference(group uint64, peer machine.NodeID) {
	a := &h.agreement
	a.mu.Lock()
	err := a.difference(group, h.config.ID, peer)
	a.mu.Unlock()
	if err != nil {
		h.config.Logger.Error("a peer is configured differently: restart the node whose value is wrong", "group", group, "error", err)
	}
}

// Problems lists the configuration errors that the running host has detected,
// peers that reject it or belong to another cluster, and a disk that has stalled.
func (h *Host) Problems() (problems []string) {
	if h.Log().Writing > h.config.StallTimeout {
		problems = append(problems, fmt.Sprintf("a write has waited for the disk for more than %v: check the disk, or replace the node", h.config.StallTimeout))
	}
	problems = append(problems, h.admissionProblems()...)
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, group := range slices.Sorted(maps.Keys(a.own)) {
		for _, peer := range slices.Sorted(maps.Keys(a.announced)) {
			if err := a.difference(group, h.config.ID, peer); err != nil {
				problems = append(problems, fmt.Sprintf("group %d: %v", group, err))
			}
		}
	}
	return problems
}
