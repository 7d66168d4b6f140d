//go:build extended

package driver_test

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft/internal/driver"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
)

func TestDriverAndPumpDoTheDutiesOfAHost(t *testing.T) {
	require.NoError(t, machinetest.CheckHost(t.TempDir(), func(env machinetest.HostEnv) (machinetest.Host, error) {
		return startHost(env, func(file *logFile) writeFunc { return file.write })
	}))
}

func TestTheCheckNoticesAWriteThatIsNotSynced(t *testing.T) {
	err := machinetest.CheckHost(t.TempDir(), func(env machinetest.HostEnv) (machinetest.Host, error) {
		return startHost(env, func(file *logFile) writeFunc { return file.append })
	})
	require.ErrorContains(t, err, "before its sync")
}

type writeFunc = func([]machine.Record) error

// checkedHost connects a Driver, a Lane and a Pump as package node does.
type checkedHost struct {
	env     machinetest.HostEnv
	file    *logFile
	pump    *driver.Pump
	driver  *driver.Driver
	waiting map[machine.RequestID]chan machine.Result
	err     error
	ended   chan struct{}
}

func startHost(env machinetest.HostEnv, writerOf func(*logFile) writeFunc) (machinetest.Host, error) {
	storage := env.Protocol.Empty(env.ID)
	file, err := openLog(env, storage)
	if err != nil {
		return nil, err
	}
	h := &checkedHost{env: env, file: file, pump: driver.NewPump(), waiting: map[machine.RequestID]chan machine.Result{}, ended: make(chan struct{})}
	h.driver = driver.Recover(env.Protocol, env.ID, storage, driver.Host{
		Timing:  env.Protocol.(machine.Timed),
		Now:     time.Now,
		Rand:    rand.New(rand.NewPCG(1, 2)),
		Go:      driver.NewLane(h.pump.Go).Go,
		Write:   writerOf(file),
		Written: h.written,
		Execute: h.execute,
	})
	go func() {
		defer close(h.ended)
		h.pump.Run(h.settle, func() {})
	}()
	return h, nil
}

func (h *checkedHost) settle() time.Time {
	if h.pump.Stopped() {
		return time.Time{}
	}
	h.driver.FireTimers()
	h.driver.Flush()
	return h.driver.NextTimer()
}

func (h *checkedHost) written(err error) {
	if err != nil {
		h.err = err
		h.pump.Stop()
	}
}

func (h *checkedHost) execute(e machine.Effect) {
	switch e.Kind {
	case machine.SendEffect:
		h.env.Send(e.To, e.Message)
	case machine.ApplyEffect:
		h.env.Apply(e.Command)
	case machine.ReplyEffect:
		if done, ok := h.waiting[e.ID]; ok {
			done <- e.Result
			delete(h.waiting, e.ID)
		}
	}
}

func (h *checkedHost) Request(ctx context.Context, op machine.Op) (machine.Result, error) {
	id := machine.RequestID(rand.Uint64() | 1)
	done := make(chan machine.Result, 1)
	h.pump.Do(func() {
		h.waiting[id] = done
		if !h.driver.Step(machine.Request{ID: id, Op: op}) {
			delete(h.waiting, id)
			close(done)
		}
	})
	select {
	case result, taken := <-done:
		if !taken {
			return nil, errors.New("the machine has refused the request")
		}
		return result, nil
	case <-h.ended:
		return nil, errors.New("the host has stopped")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (h *checkedHost) Close() error {
	h.pump.Stop()
	<-h.ended
	return errors.Join(h.err, h.file.Close())
}

// logFile has each record after its length.
type logFile struct {
	*os.File
	synced func()
}

const lengthBytes = 4

// openLog adds the complete records to storage, and cuts off the rest.
func openLog(env machinetest.HostEnv, storage machine.Durable) (*logFile, error) {
	file, err := os.OpenFile(filepath.Join(env.Dir, "log"), os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	log := &logFile{file, env.Synced}
	if err := log.load(env.Codec, storage); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return log, nil
}

func (f *logFile) load(codec machine.Codec, storage machine.Durable) error {
	content, err := io.ReadAll(f)
	if err != nil {
		return err
	}
	rest := content
	for len(rest) >= lengthBytes {
		end := lengthBytes + int(binary.BigEndian.Uint32(rest))
		if end > len(rest) {
			break
		}
		record, err := codec.DecodeRecord(rest[lengthBytes:end])
		if err != nil {
			return err
		}
		if err := storage.Add(record); err != nil {
			return err
		}
		rest = rest[end:]
	}
	if err := f.Truncate(int64(len(content) - len(rest))); err != nil {
		return err
	}
	return f.write(nil)
}

func (f *logFile) append(records []machine.Record) error {
	var b []byte
	for _, record := range records {
		encoded := record.AppendTo(nil)
		b = binary.BigEndian.AppendUint32(b, uint32(len(encoded)))
		b = append(b, encoded...)
	}
	_, err := f.Write(b)
	return err
}

func (f *logFile) write(records []machine.Record) error {
	if err := errors.Join(f.append(records), f.Sync()); err != nil {
		return err
	}
	f.synced()
	return nil
}
