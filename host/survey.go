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
}

// welcomeKind returns the kind of connection on which peers send a welcome.
func (c *Config) welcomeKind() string {
	if c.Dynamic {
		return joinKind
	}
	return surveyKind
}

// survey asks peers, and callers that have dialed this node. folder is the ID of
// its data directory, or "" if that is empty.
func (c *Config) survey(ctx context.Context, folder string, peers, callers map[machine.NodeID]string) survey {
	addresses := map[machine.NodeID]string{}
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		if id != c.ID && peers[id] != "" && len(addresses) < maxSurveyed {
			addresses[id] = peers[id]
		}
	}
	maps.Copy(addresses, callers)
	s := survey{slices.Sorted(maps.Keys(addresses)), map[machine.NodeID]witness{}, map[machine.NodeID]error{}}

	rt := c.scheduler()
	ctx, cancel := context.WithCancel(ctx)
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
			if folder == "" || w.Folders[c.ID] != folder || len(callers) > 0 {
				return
			}
			if recognized++; recognized == (len(s.asked)+1)/2 {
				timeout.Reset(min(surveyGrace, rt.Until(deadline)))
			}
		})
	}
	asking.Wait(rt)
	return s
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
