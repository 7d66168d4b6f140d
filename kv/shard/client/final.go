package client

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/internal/finality"
	"github.com/tenet-go/tenet/internal/private"
)

// RequireFinal is for Tenet's own services. See finality.Checker.
func (s *Store) RequireFinal(ctx context.Context, key private.Key) error {
	if s.node != nil {
		return s.node.first.node.RequireFinal(ctx, key)
	}
	if err := s.ready(ctx); err != nil {
		return err
	}
	var failures []error
	for _, address := range s.reachable() {
		isFinal, err := s.guard.IsFinal(ctx, address)
		switch {
		case err != nil:
			failures = append(failures, err)
		case isFinal:
			return nil
		default:
			return finality.ErrNotFinal
		}
	}
	return errors.Join(errors.New("no node has said whether its upgrade is final"), errors.Join(failures...))
}

// reachable returns the addresses at which a client outside the cluster reaches a node.
func (s *Store) reachable() (addresses []string) {
	if proxies := s.proxies.Load(); proxies != nil {
		return *proxies
	}
	for _, m := range s.members() {
		addresses = append(addresses, m.Address)
	}
	return addresses
}

// RequireFinal implements finality.Checker.
func (s strong) RequireFinal(ctx context.Context, key private.Key) error {
	return s.store.RequireFinal(ctx, key)
}

// RequireFinal implements finality.Checker.
func (t *transaction) RequireFinal(ctx context.Context, key private.Key) error {
	return t.store.RequireFinal(ctx, key)
}
