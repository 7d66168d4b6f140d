package rpc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
)

const address = "server:1"

type pair struct {
	net    *transporttest.Net
	server *Server
	client *Client
	// waiting gets the context of each request that begins with "wait".
	waiting chan context.Context
}

// run runs a test in virtual time, which also fails if a goroutine is left.
func run(t *testing.T, test func(*testing.T, *pair)) {
	synctest.Test(t, func(t *testing.T) {
		p := &pair{net: transporttest.NewLocal(1), waiting: make(chan context.Context, 100)}
		h, err := host.Open(host.Config{ID: 1, Cluster: "tenet", Listen: address, SegmentBytes: 32 << 10, Folder: disktest.New(1).Folder(), Network: p.net.Host("server")})
		require.NoError(t, err)
		defer func() { require.NoError(t, h.Close()) }()
		p.server = Serve(h, "test", func(ctx context.Context, request []byte) ([]byte, error) {
			if bytes.HasPrefix(request, []byte("wait")) {
				p.waiting <- ctx
				<-ctx.Done()
			} else if string(request) == "fail" {
				return nil, errors.New("as requested")
			}
			return request, RequireNode(ctx)
		})
		defer p.server.Close()
		p.client = NewClient(Config{Kind: "test", Network: p.net.Host("client")})
		defer p.client.Close()
		test(t, p)
	})
}

func (p *pair) echo(t *testing.T, request []byte) {
	response, err := p.client.Call(t.Context(), address, request)
	if assert.NoError(t, err) {
		assert.True(t, bytes.Equal(request, response))
	}
}

func TestCalls(t *testing.T) {
	run(t, func(t *testing.T, p *pair) {
		var calls sync.WaitGroup
		for i := range 200 {
			calls.Go(func() { p.echo(t, bytes.Repeat(fmt.Append(nil, i), i*i/4)) })
		}
		calls.Wait()
		p.echo(t, make([]byte, MaxRequest))
		_, err := p.client.Call(t.Context(), address, []byte("fail"))
		require.Equal(t, RemoteError("as requested"), err)

		time.Sleep(maxIdle + 2*keepAlive)
		require.False(t, p.net.Connected("client", "server"))
		p.echo(t, nil)
	})
}

func TestRequestsThatAreNotSent(t *testing.T) {
	run(t, func(t *testing.T, p *pair) {
		notSent := func(address string, size int, want string) {
			_, err := p.client.Call(t.Context(), address, make([]byte, size))
			require.ErrorIs(t, err, ErrNotSent)
			require.ErrorContains(t, err, want)
		}
		notSent(address, MaxRequest+1, "expected at most")
		notSent("server:2", 1, "connecting to")
		p.server.serving.Add(maxServing)
		notSent(address, 1, ErrBusy.Error())
		p.server.serving.Add(-maxServing)
		p.echo(t, nil)
		p.server.Close()
		synctest.Wait()
		notSent(address, 1, `does not serve "test"`)
		p.client.Close()
		notSent(address, 1, ErrClosed.Error())
	})
}

func TestBothEndsOfACallEnd(t *testing.T) {
	for name, end := range map[string]func(*pair, context.CancelFunc){
		"cancel":       func(_ *pair, cancel context.CancelFunc) { cancel() },
		"silence":      func(p *pair, _ context.CancelFunc) { p.net.Isolate("server") },
		"close client": func(p *pair, _ context.CancelFunc) { p.client.Close() },
		"close server": func(p *pair, _ context.CancelFunc) { p.server.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, p *pair) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				failed := make(chan error, 1)
				go func() {
					_, err := p.client.Call(ctx, address, []byte("wait"))
					failed <- err
				}()
				handler := <-p.waiting
				time.Sleep(2 * maxIdle)
				require.NoError(t, handler.Err(), "a slow handler is neither silent nor idle")
				end(p, cancel)
				time.Sleep(silence + keepAlive)
				require.Error(t, handler.Err())
				err := <-failed
				require.Error(t, err)
				require.NotErrorIs(t, err, ErrNotSent)
				require.Equal(t, name == "cancel", errors.Is(err, context.Canceled))
				if p.net.Rejoin("server"); name == "silence" {
					p.echo(t, nil)
				}
				require.Empty(t, p.waiting, "nothing is retried")
			})
		})
	}
}

// A directory, a network and a connection that bring a scheduler.
type (
	simulated struct {
		disk.Folder
		scheduled
	}
	simulatedNetwork struct {
		*transporttest.Host
		scheduled
	}
	simulatedConn struct {
		net.Conn
		scheduled
	}
	scheduled struct{ rt *sched.Scheduler }
)

func (s scheduled) Scheduler() *sched.Scheduler { return s.rt }

func (s simulatedNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := s.Host.Dial(ctx, address)
	return simulatedConn{conn, s.scheduled}, err
}

func (s simulated) Sub(name string) (disk.Folder, error) {
	sub, err := s.Folder.Sub(name)
	return simulated{sub, s.scheduled}, err
}

func TestSimulatedCallsRunAtMostOnce(t *testing.T) {
	outcomes := map[string]bool{}
	simulate := func(seed uint64) uint64 {
		sim := sched.New(seed)
		require.NoError(t, sim.Run(func(rt *sched.Scheduler) {
			net := transporttest.NewLocal(seed)
			net.Simulate(rt)
			net.Delay("client", "server", time.Millisecond, 5*time.Millisecond)
			h, err := host.Open(host.Config{
				ID: 1, Cluster: "tenet", Listen: address, SegmentBytes: 32 << 10,
				Folder: simulated{disktest.New(1).Folder(), scheduled{rt}}, Network: simulatedNetwork{net.Host("server"), scheduled{rt}},
			})
			if !assert.NoError(t, err) {
				return
			}
			var executed [40]int
			var errs [len(executed)]error
			server := Serve(h, "test", func(_ context.Context, request []byte) ([]byte, error) {
				executed[request[0]]++
				rt.Sleep(rt.Jitter(10 * time.Millisecond))
				return request, nil
			})
			client := NewClient(Config{Kind: "test", Network: simulatedNetwork{net.Host("client"), scheduled{rt}}})
			var calls sched.WaitGroup
			for i := range errs {
				calls.Go(rt, func() {
					ctx, cancel := rt.WithTimeout(context.Background(), rt.Jitter(50*time.Millisecond))
					defer cancel()
					_, errs[i] = client.Call(ctx, address, []byte{byte(i)})
				})
				if rt.Sleep(2 * time.Millisecond); i%15 == 14 {
					net.Reset("client", "server")
				}
			}
			calls.Wait(rt)
			client.Close()
			server.Close()
			assert.NoError(t, h.Close())
			for i, err := range errs {
				outcomes[fmt.Sprint("failed ", err != nil, ", not sent ", errors.Is(err, ErrNotSent), ", executed ", executed[i])] = true
			}
		}))
		return sim.Trace()
	}
	for seed := range uint64(10) {
		first := simulate(seed)
		require.Equal(t, first, simulate(seed))
	}
	require.Equal(t, map[string]bool{
		"failed false, not sent false, executed 1": true, "failed true, not sent true, executed 0": true,
		"failed true, not sent false, executed 0": true, "failed true, not sent false, executed 1": true,
	}, outcomes)
}

func TestRedialKeepsTheOldConnectionForItsCalls(t *testing.T) {
	run(t, func(t *testing.T, p *pair) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ended := make(chan error, 1)
		go func() {
			_, err := p.client.Call(ctx, address, []byte("wait"))
			ended <- err
		}()
		<-p.waiting
		old := p.client.links[address]

		p.client.Redial(address)
		p.echo(t, []byte("next"))
		require.NotSame(t, old, p.client.links[address])
		time.Sleep(5 * keepAlive)
		require.Empty(t, ended)

		cancel()
		require.ErrorIs(t, <-ended, context.Canceled)
		time.Sleep(2 * keepAlive)
		require.Error(t, old.ctx.Err())
		require.NoError(t, p.client.links[address].ctx.Err())
	})
}
