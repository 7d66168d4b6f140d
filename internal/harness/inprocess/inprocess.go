// Package inprocess runs a service with real goroutines, on simulated disks and a
// simulated network, for Tenet's own tests. It is the driver for the race detector,
// and for services whose libraries start goroutines. Time is virtual
// (testing/synctest), but a seed does not repeat a run exactly.
package inprocess

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
)

// Run runs a scenario of package contract. The seed draws the settings that are not
// fixed. log receives the faults and the nodes' log messages.
func Run(t *testing.T, d *service.Description, scenario string, seed uint64, fixed service.Settings, log io.Writer) *contract.Outcome {
	t.Helper()
	settings, random := service.Settings{}, rand.New(rand.NewPCG(seed, 1))
	for _, s := range service.Merge(d.AllSettings(), contract.Settings) {
		settings[s.Name] = s.Values[random.IntN(len(s.Values))]
	}
	maps.Copy(settings, fixed)
	service.AvoidThrashing(settings, fixed)
	settings["drift"], settings["lag"] = "0", "0s"
	outcome := &contract.Outcome{}
	sched.PollLocks.Store(true)
	synctest.Test(t, func(*testing.T) {
		p := &platform{turns: service.NewTurns(seed), net: transporttest.NewLocal(seed), begun: time.Now(), log: log}
		p.running, p.stop = context.WithCancel(context.Background())
		p.Logf("%s, %s, seed %d: %v", d.Name, scenario, seed, settings)
		p.Main().Go(func() {
			contract.Run(p, d, scenario, settings, outcome)
			p.Stop()
		})
		p.turns.Wait()
		time.Sleep(service.RecoveryBound) // for the timeouts of what killed nodes have left
	})
	return outcome
}

// platform is the contract.Platform.
type platform struct {
	turns    *service.Turns
	net      *transporttest.Net
	firewall firewall.Firewall
	begun    time.Time
	running  context.Context
	stop     context.CancelFunc

	mu  sync.Mutex
	log io.Writer
}

func (p *platform) Main() service.Thread {
	return service.Thread{Turns: p.turns, Ended: p.running.Done()}
}
func (p *platform) Net() *transporttest.Net      { return p.net }
func (p *platform) Firewall() *firewall.Firewall { return &p.firewall }
func (p *platform) Elapsed() time.Duration       { return time.Since(p.begun) }
func (p *platform) Stop()                        { p.stop() }

func (p *platform) Logf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running.Err() == nil {
		fmt.Fprintf(p.log, "%11.6f %s\n", p.Elapsed().Seconds(), line)
	}
}

func (p *platform) Spawn(host string) *contract.Program {
	alive, end := context.WithCancel(p.running)
	n := &network{Network: p.net.Host(host), host: host, firewall: &p.firewall}
	return &contract.Program{
		Thread:  service.Thread{Turns: p.turns, Ended: alive.Done()},
		Network: n, Mount: (*disktest.Disk).Folder,
		Logger: slog.New(slog.NewTextHandler(logWriter{p, host}, nil)),
		Kill: func() {
			end()
			n.close()
		},
	}
}

type logWriter struct {
	p    *platform
	host string
}

func (w logWriter) Write(line []byte) (int, error) {
	w.p.Logf("%s: %s", w.host, line[:len(line)-1])
	return len(line), nil
}
