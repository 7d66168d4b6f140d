package main

import (
	"context"
	"flag"
	"log/slog"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated"
)

// parseNode parses the command line of a node.
func parseNode() replicated.Config {
	config := replicated.Flags(flag.CommandLine)
	flag.Parse()
	config.Logger = slog.Default()
	config.SegmentBytes = 4 << 20 // the default would take much memory
	return *config
}

// parseClient parses the command line of a remote client, which has the flags of a
// node for the peers and for TLS.
func parseClient() (addresses []string, _ replicated.ClientConfig) {
	config := parseNode()
	return slices.Sorted(maps.Values(config.Peers)), replicated.ClientConfig{TLS: config.TLS}
}

// handleStatus serves the problems of a node of a replicated log.
func handleStatus(node *replicated.Node) {
	handleProblems(func(context.Context) []string {
		status, err := node.Status()
		if err != nil {
			return []string{err.Error()}
		}
		return status.Problems()
	})
}

// handleHealth serves the problems of any other node.
func handleHealth(health func(context.Context) host.Health) {
	handleProblems(func(ctx context.Context) []string { return health(ctx).Problems })
}
