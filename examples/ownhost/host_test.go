//go:build extended && unix

package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
)

// The loop and the file run the checker's protocol in place of Raft.
func TestTheHostDoesItsDuties(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	t.Cleanup(func() { fsync = (*os.File).Sync })
	require.NoError(t, machinetest.CheckHost(t.TempDir(), startChecked))
}

// checkedHost is the application of a host, and the checker's handle for it.
type checkedHost struct {
	env     machinetest.HostEnv
	host    *host
	waiting map[machine.RequestID]chan machine.Result
	stop    context.CancelFunc
	stopped chan error
}

func startChecked(env machinetest.HostEnv) (machinetest.Host, error) {
	afterSync(func(*os.File) { env.Synced() })
	file := &stateFile{path: filepath.Join(env.Dir, "map"), storage: env.Protocol.Empty(env.ID)}
	if _, err := os.Stat(file.path); errors.Is(err, os.ErrNotExist) {
		if err := file.write(nil); err != nil {
			return nil, err
		}
	}
	if err := file.load(env.Codec); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	c := &checkedHost{env: env, waiting: map[machine.RequestID]chan machine.Result{}, stop: stop, stopped: make(chan error, 1)}
	c.host = recoverHost(env.Protocol, env.ID, file, c.execute)
	go func() { c.stopped <- c.host.run(ctx) }()
	return c, nil
}

func (c *checkedHost) execute(e machine.Effect) error {
	switch e.Kind {
	case machine.SendEffect:
		c.env.Send(e.To, e.Message)
	case machine.ApplyEffect:
		c.env.Apply(e.Command)
	case machine.ReplyEffect:
		if done, ok := c.waiting[e.ID]; ok {
			done <- e.Result
			delete(c.waiting, e.ID)
		}
	}
	return nil
}

func (c *checkedHost) Request(ctx context.Context, op machine.Op) (machine.Result, error) {
	done := make(chan machine.Result, 1)
	event := func() {
		id := newRequestID()
		var out machine.Output
		c.host.core.Step(machine.Request{ID: id, Op: op}, &out)
		if out.Empty() {
			close(done)
			return
		}
		c.waiting[id] = done
		c.host.collect(&out)
	}
	select {
	case c.host.events <- event:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case result, accepted := <-done:
		if !accepted {
			return nil, errors.New("refused")
		}
		return result, nil
	}
}

func (c *checkedHost) Close() error {
	c.stop()
	if err := <-c.stopped; !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}
