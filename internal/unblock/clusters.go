package unblock

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/machine"
)

// This file has the reasons that are about another cluster.

// dialTimeout exceeds a resolver's wait for a name server that is down.
const dialTimeout = 15 * time.Second

func checkRivals(ctx context.Context, c Config) (removal, error) {
	addresses, err := readRivals(c)
	// A corrupt list blocks the node too, and leaves nothing to check.
	if err != nil && !errors.Is(err, metafile.ErrCorrupt) {
		return removal{}, err
	}
	for _, id := range slices.Sorted(maps.Keys(addresses)) {
		if c.Dial != nil && responds(ctx, c, addresses[id]) {
			return removal{}, fmt.Errorf("%w: the address %s of its node %d accepts connections: stop that cluster first",
				ErrResponds, addresses[id], id)
		}
	}
	// A canceled dial has shown nothing.
	if err := ctx.Err(); err != nil {
		return removal{}, err
	}
	return removal{
		what:   "the subdirectory " + datadir.RivalsFolder,
		risk:   "If the other cluster is only down or unreachable, both will accept writes, which cannot be merged.",
		remove: func() error { return datadir.ForgetRivals(c.Folder) },
	}, nil
}

func responds(ctx context.Context, c Config, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := c.Dial(ctx, address)
	if err != nil {
		return false
	}
	_ = conn.Close() // nothing was sent
	return true
}

// readRivals returns the addresses of the cluster for which a node has stopped.
func readRivals(c Config) (addresses map[machine.NodeID]string, _ error) {
	sub, err := existingSub(c.Folder, datadir.RivalsFolder)
	if err != nil {
		return nil, err
	}
	var files []string
	if sub != nil {
		if files, err = sub.Names(); err != nil {
			return nil, err
		}
	}
	if len(files) == 0 {
		return nil, errors.New("the node was not stopped for another cluster")
	}
	err = metafile.ReadJSON(sub, datadir.RivalsFile, &addresses)
	return addresses, err
}

func checkOvertaken(_ context.Context, c Config) (removal, error) {
	holds, err := roster.ReadHolds(c.Folder)
	if err != nil {
		return removal{}, err
	}
	if !holds.Overtaken {
		return removal{}, errors.New("no member has shown that this is an old copy of a former only voter")
	}
	return rosterRemoval(c, "The writes since the copy was made are lost. All other nodes must start empty."), nil
}

func rosterRemoval(c Config, risk string) removal {
	return removal{what: rosterRecord, risk: risk, remove: func() error { return roster.Forget(c.Folder) }}
}

// rosterRecord describes the files that roster.Forget removes.
const rosterRecord = "the files in the subdirectory roster"
