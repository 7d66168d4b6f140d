package lookup

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// failover is how long a resolver waits for a silent name server.
const failover = 5 * time.Second

// world is a resolver and a network, in virtual time. Addresses that end in 1 are dead,
// those that end in 2 refuse, and all others accept.
type world struct {
	mu      sync.Mutex
	delay   time.Duration
	records string
	// lookups counts those that have begun, and active those that have not ended.
	lookups, active int
}

// dialed is a connection to an address.
type dialed struct {
	net.Conn
	address string
}

func run(t *testing.T, delay time.Duration, records string, story func(*testing.T, *world)) {
	realResolve, realDial := resolve, dialIP
	defer func() {
		resolve, dialIP = realResolve, realDial
		clear(kept)
	}()
	synctest.Test(t, func(t *testing.T) {
		w := &world{delay: delay, records: records}
		resolve, dialIP = w.resolve, w.dial
		story(t, w)
		synctest.Wait()
		require.Zero(t, w.active, "a lookup has outlived its holders")
		require.Empty(t, running)
	})
}

func (w *world) resolve(ctx context.Context, name string) (ips []net.IPAddr, _ error) {
	w.mu.Lock()
	w.lookups++
	w.active++
	w.mu.Unlock()
	select {
	case <-time.After(w.delay):
	case <-ctx.Done():
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.active--
	if ctx.Err() != nil {
		return nil, &net.DNSError{Name: name, Err: "i/o timeout", IsTimeout: true}
	}
	if w.records == "" {
		return nil, &net.DNSError{Name: name, Err: "no such host", IsNotFound: true}
	}
	for record := range strings.FieldsSeq(w.records) {
		ips = append(ips, net.IPAddr{IP: net.ParseIP(record)})
	}
	return ips, nil
}

func (*world) dial(ctx context.Context, address string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(address)
	if strings.HasSuffix(host, "1") {
		<-ctx.Done()
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if strings.HasSuffix(host, "2") {
		return nil, syscall.ECONNREFUSED
	}
	return dialed{address: address}, nil
}

func within(t *testing.T, timeout time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	t.Cleanup(cancel)
	return ctx
}

func dialNode(ctx context.Context) error {
	_, err := Dial(ctx, "node:1")
	return err
}

func TestALookupDoesNotCountAgainstAnAttempt(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		delay, deadline, takes time.Duration
		records, want          string
	}{
		"a silent name server":     {delay: failover, records: "10.0.0.3", takes: failover},
		"search domains":           {delay: 6 * failover, records: "10.0.0.3", takes: 6 * failover},
		"a dead machine":           {delay: 10 * ms, records: "10.0.0.1", takes: time.Second, want: "deadline"},
		"a dead machine, slow DNS": {delay: failover, records: "10.0.0.1", takes: failover + time.Second, want: "deadline"},
		"a refusal is final":       {delay: 900 * ms, records: "10.0.0.2", takes: 900 * ms, want: "refused"},
		"a slow denial":            {delay: failover, takes: failover, want: "no such host"},
		"no name server":           {delay: time.Hour, takes: Timeout, want: "lookup node: i/o timeout"},
		"the caller's deadline":    {delay: failover, deadline: 3 * time.Second, takes: 3 * time.Second, want: "lookup node: i/o timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, c.delay, c.records, func(t *testing.T, w *world) {
				ctx := t.Context()
				if c.deadline > 0 {
					ctx = within(t, c.deadline)
				}
				began := time.Now()
				// A survey's limit encloses that of the transport.
				err := Within(ctx, nil, time.Second, func(ctx context.Context) error {
					return Within(ctx, nil, 5*time.Second, dialNode)
				})
				if c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
				require.Equal(t, c.takes, time.Since(began))
				synctest.Wait()
				require.Equal(t, 1, w.lookups)
			})
		})
	}
}

func TestANetworkWithItsOwnLookupGetsMoreTime(t *testing.T) {
	run(t, failover, "10.0.0.3", func(t *testing.T, w *world) {
		require.NoError(t, Within(t.Context(), nil, time.Second, func(ctx context.Context) error {
			_, err := w.resolve(ctx, "node")
			return err
		}))
	})
}

func TestAKeptLookupServesALaterAttempt(t *testing.T) {
	run(t, failover, "10.0.0.3", func(t *testing.T, w *world) {
		const attempt = 2 * time.Second
		require.ErrorIs(t, dialNode(Keep(within(t, attempt), t.Context())), context.DeadlineExceeded)
		time.Sleep(failover)
		require.NoError(t, dialNode(within(t, attempt)))
		require.Equal(t, 1, w.lookups)
	})
}

func TestALookupEndsWithItsLastHolder(t *testing.T) {
	run(t, time.Hour, "", func(t *testing.T, w *world) {
		owner, closeOwner := context.WithCancel(t.Context())
		for range 10 {
			require.Error(t, dialNode(Keep(within(t, time.Second), owner)))
		}
		synctest.Wait()
		require.Equal(t, 1, w.active)
		require.Len(t, running["node"].holders, 1, "callers that have left are forgotten")
		closeOwner() // run checks the rest
	})
}

func TestAnImpatientCallerDoesNotFailAnother(t *testing.T) {
	run(t, failover, "10.0.0.3", func(t *testing.T, w *world) {
		Start(within(t, time.Second), "node:1")
		require.NoError(t, dialNode(t.Context()))
		require.Equal(t, 1, w.lookups)
	})
}

func TestAChangedAddressIsPickedUp(t *testing.T) {
	for delay, stale := range map[time.Duration]time.Duration{
		10 * time.Millisecond: 0,
		time.Second:           2 * time.Second,
		4 * failover:          maxAge,
	} {
		run(t, delay, "10.0.0.3", func(t *testing.T, w *world) {
			require.NoError(t, dialNode(t.Context()))
			w.records = "10.0.0.4"
			time.Sleep(stale)
			hosts, err := Host(t.Context(), "node")
			require.NoError(t, err)
			require.Equal(t, []string{"10.0.0.4"}, hosts)
		})
	}
}

func TestAFailureIsNotKept(t *testing.T) {
	run(t, failover, "", func(t *testing.T, w *world) {
		require.ErrorContains(t, dialNode(t.Context()), "no such host")
		w.records = "10.0.0.3"
		require.NoError(t, dialNode(t.Context()))
	})
}

func TestKeptResultsAreBounded(t *testing.T) {
	run(t, time.Second, "10.0.0.3", func(t *testing.T, _ *world) {
		for i := range 2 * maxKept {
			Start(t.Context(), fmt.Sprintf("node%d:1", i))
		}
		time.Sleep(maxAge)
		synctest.Wait()
		require.Len(t, kept, maxKept)
		require.NoError(t, dialNode(t.Context()))
		require.Len(t, kept, 1)
	})
}

func TestANameWithSeveralAddresses(t *testing.T) {
	for records, c := range map[string]struct {
		takes   time.Duration
		reached string
		err     error
	}{
		"10.0.0.3 10.0.0.4":          {reached: "10.0.0.3:1"},
		"10.0.0.2 10.0.0.3":          {reached: "10.0.0.3:1"},
		"10.0.0.1 10.0.0.3":          {reached: "10.0.0.3:1", takes: 2500 * time.Millisecond},
		"10.0.0.1 10.0.1.1 10.0.0.3": {reached: "10.0.0.3:1", takes: 2 * minPerAddress},
		"fd00::3 10.0.0.3":           {reached: "[fd00::3]:1"},
		"fd00::2 10.0.0.3":           {reached: "10.0.0.3:1"},
		"fd00::1 10.0.0.3":           {reached: "10.0.0.3:1", takes: fallbackDelay},
		"10.0.0.1 fd00::3":           {reached: "[fd00::3]:1", takes: fallbackDelay},
		"fd00::2 10.0.0.1":           {err: syscall.ECONNREFUSED, takes: 5 * time.Second},
	} {
		run(t, 0, records, func(t *testing.T, _ *world) {
			began := time.Now()
			conn, err := Dial(within(t, 5*time.Second), "node:1")
			require.ErrorIs(t, err, c.err, records)
			require.Equal(t, c.takes, time.Since(began), records)
			if err == nil {
				require.Equal(t, c.reached, conn.(dialed).address, records)
			}
		})
	}
}

func TestOnlyANodesOwnNameIsSuspect(t *testing.T) {
	loopback := &net.TCPAddr{IP: net.IPv4(127, 0, 1, 1)}
	require.True(t, Listener{"db1:1", "db1:1", loopback}.LoopbackByName())
	for _, l := range []Listener{
		{"db1:1", "db1:1", &net.TCPAddr{IP: net.IPv4(10, 0, 0, 1)}},
		{"db1:1", "db1:1", nil},
		{"127.0.1.1:1", "db1:1", loopback},
		{"127.0.1.1:1", "127.0.1.1:1", loopback},
		{"localhost:1", "localhost:1", loopback},
		{"behind-the-proxy:1", "db1:1", loopback},
	} {
		require.False(t, l.LoopbackByName(), "%+v", l)
	}
}

func TestOnlyAnAddressOfAnotherMachineIsElsewhere(t *testing.T) {
	cases := map[string]bool{"203.0.113.7": true, "127.0.1.1": false, "::1": false, "": false}
	own, err := net.InterfaceAddrs()
	require.NoError(t, err)
	for _, address := range own {
		cases[address.(*net.IPNet).IP.String()] = false
	}
	for records, want := range cases {
		run(t, 0, records, func(t *testing.T, _ *world) {
			require.Equal(t, want, Elsewhere(t.Context(), "node:1"), records)
		})
	}
}
