//go:build extended

package kubetest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// TestLifeOfAStatefulSet only starts and stops processes, and deletes a volume.
func TestLifeOfAStatefulSet(t *testing.T) {
	optIn(t)
	for name, api := range programs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStatefulSet(t, name)
			l, c := startLoad(s, api), life{s, api, time.Now()}
			c.found()
			c.scale()
			c.roll()
			c.terminate(3)
			c.settle("down to 3")
			c.loseDisk()
			c.moveAll()
			c.returnAfterRemoval()
			l.check()
		})
	}
}

type life struct {
	*statefulSet
	api   program
	began time.Time
}

func (c life) found() {
	require.Equal(c.t, 3, c.Spec.Replicas)
	c.start(0, 1)
	await(c.t, "a warning about the missing founder", func() error {
		if !strings.Contains(c.pods[0].output(), "a new cluster needs all") {
			return errors.New("the log has none")
		}
		return nil
	})
	require.Zero(c.t, c.pods[0].served.Load()+c.pods[1].served.Load())
	c.start(2)
	await(c.t, "the advice to create the cluster", func() error {
		if !strings.Contains(c.pods[0].output(), "all initial members run, and are empty") {
			return errors.New("the log has none")
		}
		return nil
	})
	require.Zero(c.t, c.pods[0].served.Load())
	c.create()
	c.settle("3 founders, one of them late")
}

// create does what "tenet node init" does with the administrator's certificate.
func (c life) create() {
	admin := filepath.Join(c.secrets, c.Metadata.Name+"-admin")
	tls := &transport.TLS{Cert: filepath.Join(admin, "tls.crt"), Key: filepath.Join(admin, "tls.key"), CA: filepath.Join(admin, "ca.crt")}
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	created, err := replicated.Init(ctx, c.address(c.pods[0], "peer"), replicated.ClientConfig{Cluster: c.Metadata.Name, TLS: tls})
	require.NoError(c.t, err)
	require.False(c.t, created.Existed)
}

func (c life) scale() {
	busy.Lock()
	defer busy.Unlock()
	c.start(3, 4, 5, 6)
	c.settle("7 at once")
	for i := 6; i >= 4; i-- {
		c.terminate(i)
	}
	c.settle("down to 4, one by one")
}

// roll restarts the founders, and a pod that gives up its vote when it stops.
func (c life) roll() {
	ids := c.ids()
	for i := 3; i >= 0; i-- {
		c.terminate(i)
		c.start(i)
		c.awaitVoter(c.pods[i])
	}
	require.Equal(c.t, ids, c.settle("a rolling restart"))
}

func (c life) loseDisk() {
	before := c.status(c.pods[0]).ID
	c.wipe(c.kill(0)[0])
	c.start(0)
	c.awaitVoter(c.pods[0])
	require.NotEqual(c.t, before, c.settle("a wiped disk")[0])
}

func (c life) moveAll() {
	ids := c.ids()
	c.kill(0, 1, 2)
	c.start(0)
	await(c.t, "a start without a quorum", func() error { return c.probe(c.pods[0], c.StartupProbe) })
	require.NoError(c.t, c.probe(c.pods[0], c.LivenessProbe))
	require.Error(c.t, c.probe(c.pods[0], c.ReadinessProbe))
	c.start(1, 2)
	require.Equal(c.t, ids, c.settle("all at new addresses"))

	for i, p := range c.kill(1, 2, 0) {
		c.startAt(i, p.ip)
	}
	require.Equal(c.t, ids, c.settle("all at each other's addresses"))
}

func (c life) returnAfterRemoval() {
	await(c.t, "the removal of the stopped nodes", func() error {
		if s := c.status(c.pods[0]); len(s.Members) != 3 || s.Changing {
			return fmt.Errorf("the members are %v", s.Members)
		}
		return nil
	})
	c.settle("the stopped nodes are removed")
	c.start(3)
	// If no member tells it of its removal before it starts, it exits once, and the
	// kubelet restarts it.
	p := c.pods[3]
	await(c.t, "the readiness or exit of "+p.name, func() error {
		select {
		case <-p.exited:
			c.startAt(3, p.ip)
			return nil
		default:
			return c.probe(p, c.ReadinessProbe)
		}
	})
	c.settle("one returns on its retained volume")
}

// awaitVoter waits for readiness, after which Kubernetes may stop the next pod.
func (c life) awaitVoter(p *pod) {
	c.awaitReady(p)
	s := c.status(p)
	for _, m := range s.Members {
		if m.ID == s.ID && m.Kind == "voter" && !m.Promoting {
			return
		}
	}
	c.t.Fatalf("%s is ready, but node %d is no voter in %v", p.name, s.ID, s.Members)
}

// settle waits until each pod is ready, knows exactly the pods as voters, and has
// served more load. It returns the node IDs.
func (c life) settle(step string) map[int]machine.NodeID {
	var want []string
	goals := map[*pod]int64{}
	for _, p := range c.pods {
		c.awaitReady(p)
		want, goals[p] = append(want, fmt.Sprint(c.status(p).ID, "=", c.address(p, "peer"))), p.served.Load()+5
	}
	for _, p := range c.pods {
		await(c.t, fmt.Sprintf("%s after %q", p.name, step), func() error {
			if p.served.Load() < goals[p] {
				return errors.New("it serves no load")
			}
			return errors.Join(c.checkVoters(p, want), c.api.checkMembers(c.statefulSet, c.address(p, c.servicePort)))
		})
	}
	c.t.Logf("%5.1f s  %s", time.Since(c.began).Seconds(), step)
	return c.ids()
}

func (c life) checkVoters(p *pod, want []string) error {
	s := c.status(p)
	if s.Changing {
		return fmt.Errorf("the change to %v is not complete", s.Members)
	}
	var got []string
	for _, m := range s.Members {
		if m.Kind == "voter" {
			got = append(got, fmt.Sprint(m.ID, "=", m.Address))
		}
	}
	return sameVoters(got, want)
}

func (c life) ids() map[int]machine.NodeID {
	ids := map[int]machine.NodeID{}
	for i, p := range c.pods {
		ids[i] = c.status(p).ID
	}
	return ids
}
