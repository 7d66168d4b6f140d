package client

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// locate gives members the addresses that the host uses. Those in the log are from
// the last membership change, and the nodes may have moved since.
func (n *node) locate(members []replicated.Member) []replicated.Member {
	for i, m := range members {
		members[i].Address = cmp.Or(n.server.Host().AddressOf(m.ID), m.Address)
	}
	return members
}

// contacts returns the IDs and addresses of the nodes that the current table may
// name. On a detour, the log may lack some of them.
func (s *Store) contacts() []replicated.Member {
	members := s.members()
	if s.node == nil {
		return members
	}
	l := s.node.ahead()
	if l == nil {
		return members
	}
	joined := slices.DeleteFunc(slices.Clone(l.members), func(m replicated.Member) bool {
		_, known := replog.Find(members, m.ID)
		return known
	})
	return append(members, s.node.locate(joined)...)
}

// followAddresses passes new addresses to the routes until the store is closed.
func (s *Store) followAddresses() {
	var last []replicated.Member
	s.every(s.life, s.interval, func() {
		now := s.contacts()
		if slices.Equal(now, last) {
			return
		}
		last = now
		s.readdressRoutes()
	})
}

func (s *Store) readdressRoutes() {
	t := s.table.Load()
	for _, sh := range t.Shards() {
		t.routes[sh.Number].readdress()
	}
}

func (r *route) readdress() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.client != nil {
		holders, _ := r.holders() // without any, the client keeps its addresses
		r.client.SetAddresses(private.Key{}, addressesOf(holders))
	}
}

func addressesOf(members []replicated.Member) (addresses []string) {
	for _, m := range members {
		addresses = append(addresses, m.Address)
	}
	return addresses
}
