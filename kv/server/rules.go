package server

import (
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// The metadata table holds the store's rules, so that all members switch at the
// same log index. A rule that is on stays on.
const (
	rulesKey     = "store/rules"
	etcdSizesKey = "store/etcd-sizes"
	// rulesVersion is the application version that introduced them.
	rulesVersion = 2
)

func rulesOf(t *meta.Table) kv.Rules {
	on := t.Get(rulesKey) != ""
	return kv.Rules{PacedExpiry: on, CleanRejections: on, EtcdSizes: t.Get(etcdSizesKey) != ""}
}

// followRules passes the rules of the current table to the store.
func (a withMetadata) followRules() { a.SetRules(rulesOf(a.meta.Table())) }

// enableRules turns the rules on as soon as all members support them.
func (s *Server) enableRules() {
	for s.tryEnableRules() != nil && s.pause(s.config.Node.ElectionTimeout) {
	}
}

func (s *Server) tryEnableRules() error {
	changes := meta.Changes{rulesKey: "on"}
	if s.config.EtcdSizes {
		changes[etcdSizesKey] = "on"
	}
	ctx, cancel := s.limited(s.running)
	defer cancel()
	// This is not updateMetadata, which would make other updates wait for the
	// version of a member that is down.
	for {
		if err := s.catchUp(ctx); err != nil {
			return err
		}
		before := s.meta.Table()
		if after, err := before.With(changes); err != nil || rulesOf(after) == rulesOf(before) {
			return err
		}
		if _, err := s.node.DoVersion(ctx, rulesVersion, before.Swap(changes)); err != nil {
			return err
		}
	}
}
