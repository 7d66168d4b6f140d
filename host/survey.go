package host

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// surveyTimeout bounds a survey, and is the least time between two.
	surveyTimeout = time.Second
	// surveyGrace is how long a survey waits for the other peers once half of
	// them have recognized this node.
	surveyGrace = 100 * time.Millisecond
	// maxSurveyed bounds the members of a survey, and separately its callers.
	maxSurveyed = 8
	// surveyKind takes the place of joinKind on a host that no node can join.
	surveyKind = "host: survey"
)

// survey has the responses of the peers that a node has asked about their cluster.
type survey struct {
	asked     []machine.NodeID
	witnesses map[machine.NodeID]witness
	refusals  map[machine.NodeID]error
	// double is the directory ID of a running node that a witness knows under this
	// node's ID, or "".
	double string
}

// welcomeKind returns the kind of connection on which peers send a welcome.
func (c *Config) welcomeKind() string {
	if c.Dynamic {
		return joinKind
	}
	return surveyKind
}

// survey asks peers, and callers that have dialed this node. folder is the ID of
// its data directory, or "" if that is empty. With awaitAll, surveyGrace does not apply.
func (c *Config) survey(parent context.Context, folder string, peers, callers map[machine.NodeID]string, awaitAll bool) survey {
	addresses := map[machine.NodeID]string{}
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		if id != c.ID && peers[id] != "" && len(addresses) < maxSurveyed {
			addresses[id] = peers[id]
		}
	}
	maps.Copy(addresses, callers)
	s := survey{asked: slices.Sorted(maps.Keys(addresses)), witnesses: map[machine.NodeID]witness{}, refusals: map[machine.NodeID]error{}}

	rt := c.scheduler()
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	deadline := rt.Now().Add(surveyTimeout)
	timeout := rt.AfterFunc(surveyTimeout, cancel)
	defer timeout.Stop()
	var mu sync.Mutex
	var asking sched.WaitGroup
	recognized := 0
	for _, id := range s.asked {
		asking.Go(rt, func() {
			w, err := ask(ctx, c, addresses[id])
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				s.refusals[id] = err
				return
			}
			if w.Node == 0 {
				w.Node = id
			}
			if w.Node != id && folder != "" { // the address is stale
				return
			}
			s.witnesses[id] = witness{w, addresses[id], callers[id] != "", w.foundedAt(rt.Now())}
			if folder == "" || w.Folders[c.ID] != folder || awaitAll {
				return
			}
			if recognized++; recognized == (len(s.asked)+1)/2 {
				timeout.Reset(min(surveyGrace, rt.Until(deadline)))
			}
		})
	}
	asking.Wait(rt)
	if w, ok := s.first(func(w witness) bool { return w.Folders[c.ID] != folder && w.Overridden[c.ID] != "" }); ok && folder != "" {
		s.double = c.folderAt(parent, w.Overridden[c.ID])
	}
	return s
}

// first returns the matching witness with the lowest node ID.
func (s survey) first(match func(witness) bool) (witness, bool) {
	for _, id := range s.asked {
		if w, responded := s.witnesses[id]; responded && match(w) {
			return w, true
		}
	}
	return witness{}, false
}

// folderAt returns the directory ID of the process at an address if that has this
// node's ID, or else "".
func (c *Config) folderAt(ctx context.Context, address string) string {
	ctx, cancel := c.scheduler().WithTimeout(ctx, surveyTimeout)
	defer cancel()
	w, err := ask(ctx, c, address)
	if err != nil || w.Node != c.ID {
		return ""
	}
	return w.Folders[c.ID]
}

// checkClone returns an error if a peer is connected to a running process with
// this directory ID. This node does not listen yet, so that is another process.
func (c *Config) checkClone(ctx context.Context, folder string, found survey) error {
	w, ok := found.first(func(w witness) bool { return w.Folders[c.ID] == folder && slices.Contains(w.Connected, c.ID) })
	if !ok || c.folderAt(ctx, w.Addresses[c.ID]) != folder {
		return nil
	}
	return fmt.Errorf("host: node %d is %w: it already runs at %s, and this data directory is a clone. Stop a node before you move its directory",
		c.ID, ErrRejected, w.Addresses[c.ID])
}

// refusesDirectory reports whether a handshake has failed because of a node's
// data directory. Hosts of release d16ed477 and earlier respond to a survey only
// if they are Dynamic, but all send this text.
func refusesDirectory(err error, id machine.NodeID) bool {
	return errors.Is(err, transport.NotAdmitted) && strings.Contains(err.Error(), fmt.Sprintf(otherDirectory, id))
}

// refusesSettings reports whether a handshake has failed because of the
// configuration. With MembersChange, a node may start before its peers list it.
func (c *Config) refusesSettings(err error) bool {
	return errors.Is(err, transport.OtherCluster) || errors.Is(err, transport.OtherSettings) || errors.Is(err, transport.UnknownNode) && !c.MembersChange
}
