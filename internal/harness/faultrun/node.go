package faultrun

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
)

// Handler serves the requests of a node, as [processtest.Node.Ask] does.
type Handler func(ctx context.Context, request string) (string, error)

// OnHost opens a host with the settings of a process, and returns it as a node.
// start starts the protocol on the host.
func OnHost(s *processtest.Settings, start func(*host.Host) (Handler, error)) (processtest.Node, error) {
	h, err := host.Open(host.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		SegmentBytes: 64 << 10, // small, so that log compaction happens
	})
	if err != nil {
		return nil, err
	}
	handler, err := start(h)
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return hosted{h, handler}, nil
}

type hosted struct {
	*host.Host
	handler Handler
}

func (n hosted) Ask(ctx context.Context, request string) (string, error) {
	return n.handler(ctx, request)
}

func (n hosted) Close(context.Context) error { return n.Host.Close() }

// NoEffect marks err as the error of a request that had no effect.
func NoEffect(err error) error { return fmt.Errorf("%w: %w", processtest.ErrNoEffect, err) }
