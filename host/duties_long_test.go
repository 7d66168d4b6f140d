//go:build extended

package host_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
)

// The host passes the check that users run on their own hosts, with its real
// write-ahead log on real files.
func TestTheHostDoesItsDuties(t *testing.T) {
	require.NoError(t, machinetest.CheckHost(t.TempDir(), startCheckedHost))
}

func startCheckedHost(env machinetest.HostEnv) (machinetest.Host, error) {
	folder, err := disk.OS(env.Dir)
	if err != nil {
		return nil, err
	}
	h, err := host.Open(host.Config{
		ID:           env.ID,
		Cluster:      "test",
		Folder:       reportingFolder{folder, env.Synced},
		SegmentBytes: 1 << 10, // the smallest, so that the log spans several files
	})
	if err != nil {
		return nil, err
	}
	g, err := h.Recover(host.GroupConfig{ID: 1, Protocol: env.Protocol, Codec: env.Codec})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	checked := &checkedHost{Runner: host.NewRunner(g, 1024), host: h, env: env}
	if err := g.Start(checked); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return checked, nil
}

// checkedHost is both the group's application and the machinetest.Host.
type checkedHost struct {
	*host.Runner
	host *host.Host
	env  machinetest.HostEnv
}

func (c *checkedHost) Request(ctx context.Context, op machine.Op) (machine.Result, error) {
	return c.Do(ctx, host.Request{Op: op})
}

func (c *checkedHost) Close() error { return c.host.Close() }

func (c *checkedHost) Apply(command machine.Command) { c.env.Apply(command) }

// Outgoing takes each message just before the transport would.
func (c *checkedHost) Outgoing(to machine.NodeID, m machine.Message) machine.Message {
	c.env.Send(to, m)
	return nil
}

// Incoming completes the interface of which Outgoing is a part.
func (*checkedHost) Incoming(_ machine.NodeID, m machine.Message) (received, response machine.Message) {
	return m, nil
}

// reportingFolder calls synced after each sync.
type reportingFolder struct {
	disk.Folder
	synced func()
}

func (f reportingFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	if err != nil {
		return nil, err
	}
	return reportingFile{file, f.synced}, nil
}

func (f reportingFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	if err != nil {
		return nil, err
	}
	return reportingFile{file, f.synced}, nil
}

func (f reportingFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	return reportingFolder{sub, f.synced}, nil
}

func (f reportingFolder) Sync() error {
	if err := f.Folder.Sync(); err != nil {
		return err
	}
	f.synced()
	return nil
}

type reportingFile struct {
	disk.File
	synced func()
}

func (f reportingFile) Sync() error {
	if err := f.File.Sync(); err != nil {
		return err
	}
	f.synced()
	return nil
}
