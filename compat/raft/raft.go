package raft

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/tenet-go/tenet/compat/raft/internal/driver"
	"github.com/tenet-go/tenet/compat/raft/internal/node"
	"github.com/tenet-go/tenet/compat/raft/internal/storage"
	"github.com/tenet-go/tenet/compat/raft/internal/wire"
)

// Raft is one server of a cluster. Its methods are safe for concurrent use.
type Raft struct {
	// node belongs to the loop of pump. The methods of Raft only post events.
	node   *node.Node
	pump   *driver.Pump
	stores storage.Stores
	self   Server
	logger hclog.Logger
	// permits has a token for each call whose future has not finished.
	permits chan struct{}
	// restoring lets one Restore run at a time.
	restoring chan struct{}

	mu     sync.RWMutex
	status node.Status
	config Config
	// reloading keeps the order of reloads the same here and in the node.
	reloading sync.Mutex

	notifier       *notifier
	goroutines     sync.WaitGroup
	closeTransport func()
}

// NewRaft starts a server on the given stores and transport. The stores may be
// empty, or those of a server that ran on hashicorp/raft. Unless
// NoSnapshotRestoreOnStart is set, it restores the FSM before it returns.
func NewRaft(conf *Config, fsm FSM, logs LogStore, stable StableStore, snaps SnapshotStore, trans Transport) (*Raft, error) {
	if conf == nil || fsm == nil || logs == nil || stable == nil || snaps == nil || trans == nil {
		return nil, errors.New("an argument of NewRaft is nil, expected a configuration, an FSM, three stores and a transport")
	}
	if err := ValidateConfig(conf); err != nil {
		return nil, err
	}
	if conf.ProtocolVersion < 3 && string(conf.LocalID) != string(trans.LocalAddr()) {
		return nil, fmt.Errorf("LocalID is %q, expected the address %q, since ProtocolVersion is below 3", conf.LocalID, trans.LocalAddr())
	}
	r := &Raft{
		pump:           driver.NewPump(),
		stores:         storage.Stores{Logs: logs, Stable: stable, Snapshots: snaps, Transport: trans},
		self:           Server{ID: conf.LocalID, Address: trans.LocalAddr()},
		logger:         loggerOf(conf),
		permits:        make(chan struct{}, maxOpenCalls),
		restoring:      make(chan struct{}, 1),
		config:         *conf,
		closeTransport: sync.OnceFunc(func() { closeTransport(trans) }),
	}
	r.notifier = newNotifier(r, conf.NotifyCh)
	var err error
	r.node, err = node.Start(node.Env{
		Config:    *conf,
		FSM:       fsm,
		Stores:    r.stores,
		Transport: trans,
		Logger:    r.logger,
		Now:       time.Now,
		Rand:      rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())),
		Go:        r.pump.Go,
		GoFSM:     r.pump.GoPinned,
		Publish:   r.setStatus,
		Observe:   r.observe,
	})
	if err != nil {
		return nil, err
	}

	// Some transports start a goroutine in each call of Consumer.
	rpcs := trans.Consumer()
	trans.SetHeartbeatHandler(r.receive)
	r.goroutines.Go(func() { r.consume(rpcs) })
	r.goroutines.Go(r.notifier.run)
	r.goroutines.Go(r.measureSaturation)
	r.goroutines.Go(r.measureLogAge)
	r.goroutines.Go(func() {
		r.pump.Run(r.node.Settle, r.node.Stop)
		r.notifier.close()
	})
	return r, nil
}

func loggerOf(conf *Config) hclog.Logger {
	if conf.Logger != nil {
		return conf.Logger
	}
	options := &hclog.LoggerOptions{Name: "raft", Level: hclog.LevelFromString(conf.LogLevel), Output: conf.LogOutput}
	if options.Output == nil {
		options.Output = os.Stderr
	}
	return hclog.New(options)
}

func (r *Raft) consume(rpcs <-chan RPC) {
	for {
		select {
		case <-r.pump.Stopping():
			return
		case rpc, open := <-rpcs:
			if !open {
				return
			}
			r.receive(rpc)
		}
	}
}

func (r *Raft) receive(rpc RPC) {
	if !r.pump.Do(func() { r.node.Receive(rpc) }) {
		wire.Respond(rpc, nil, ErrRaftShutdown)
	}
}

// observe runs on the loop.
func (r *Raft) observe(data any) {
	if _, retired := data.(node.Retired); !retired {
		r.notifier.post(data)
		return
	}
	if r.currentConfig().ShutdownOnRemove {
		r.logger.Info("removed ourself, shutting down")
		r.pump.Stop()
	}
}

// Shutdown stops the server, without a transfer of leadership. The future waits
// for the running calls of the stores, the FSM and the transport, and then closes
// a transport that implements [WithClose].
func (r *Raft) Shutdown() Future {
	r.pump.Stop()
	return shutdownFuture{r}
}

type shutdownFuture struct{ raft *Raft }

func (f shutdownFuture) Error() error {
	f.raft.goroutines.Wait()
	f.raft.closeTransport()
	return nil
}

func closeTransport(trans Transport) {
	if closer, ok := trans.(WithClose); ok {
		_ = closer.Close() // many programs have closed it already
	}
}

func (r *Raft) currentConfig() Config {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.config
}

// ReloadConfig sets all fields of [ReloadableConfig], also those that are zero. If
// the result is invalid, it changes nothing.
func (r *Raft) ReloadConfig(rc ReloadableConfig) error {
	r.reloading.Lock()
	defer r.reloading.Unlock()
	config := r.currentConfig()
	config.TrailingLogs = rc.TrailingLogs
	config.SnapshotInterval = rc.SnapshotInterval
	config.SnapshotThreshold = rc.SnapshotThreshold
	config.HeartbeatTimeout = rc.HeartbeatTimeout
	config.ElectionTimeout = rc.ElectionTimeout
	if err := ValidateConfig(&config); err != nil {
		return err
	}
	r.mu.Lock()
	r.config = config
	r.mu.Unlock()
	r.pump.Do(func() { r.node.Reload(config) })
	return nil
}

// ReloadableConfig returns the settings that ReloadConfig can change.
func (r *Raft) ReloadableConfig() ReloadableConfig {
	config := r.currentConfig()
	return ReloadableConfig{
		TrailingLogs:      config.TrailingLogs,
		SnapshotInterval:  config.SnapshotInterval,
		SnapshotThreshold: config.SnapshotThreshold,
		HeartbeatTimeout:  config.HeartbeatTimeout,
		ElectionTimeout:   config.ElectionTimeout,
	}
}
