//go:build unix

package balance

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/balance/grpcbalance"
)

func newBase(t *testing.T) *http.Transport {
	base := &http.Transport{MaxIdleConnsPerHost: 100}
	t.Cleanup(base.CloseIdleConnections)
	return base
}

// httpCaller sends PUT requests, which net/http does not repeat by itself.
func httpCaller(transport http.RoundTripper, host string) caller {
	return func(ctx context.Context) bool {
		req, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+host, http.NoBody)
		if err != nil {
			return false
		}
		resp, err := transport.RoundTrip(req)
		if err != nil {
			return false
		}
		defer resp.Body.Close() //nolint:errcheck // it was only read
		_, err = io.Copy(io.Discard, resp.Body)
		return err == nil && resp.StatusCode == http.StatusOK
	}
}

func tenetHTTP(policy balance.Policy, retry func(*http.Request, *http.Response, error) bool) func(*testing.T, []string) caller {
	return func(t *testing.T, addresses []string) caller {
		pool := balance.New(balance.Backends(addresses...), policy)
		return httpCaller(&balance.Transport{Pool: pool, Base: newBase(t), Retry: retry}, "service.invalid")
	}
}

// haproxyConfig comes close to Tenet's defaults. A refused request goes to another
// server. Five errors in a row mark a server down, until a TCP check 10 s later.
// The server timeout is just below the deadline, so that HAProxy sees a hang.
const haproxyConfig = `global
  nbthread 1
  maxconn 500
defaults
  mode http
  http-reuse always
  retries 3
  option redispatch 1
  timeout connect 1s
  timeout client 1m
  timeout server 990ms
listen service
  bind fd@3
  balance %s
  default-server check inter 10s rise 1 observe layer7 error-limit 5 on-error mark-down
`

func throughHAProxy(algorithm string) func(*testing.T, []string) caller {
	return func(t *testing.T, addresses []string) caller {
		if _, err := exec.LookPath("haproxy"); err != nil {
			t.Skip("haproxy is not on the PATH: apt-get install haproxy")
		}
		config := fmt.Sprintf(haproxyConfig, algorithm)
		for i, address := range addresses {
			config += fmt.Sprintf("  server s%d %s\n", i, address)
		}
		file := filepath.Join(t.TempDir(), "haproxy.cfg")
		require.NoError(t, os.WriteFile(file, []byte(config), 0o600))

		// HAProxy inherits the listener, so early connections wait for its start.
		front, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, front.Close()) })
		socket, err := front.File()
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, socket.Close()) })
		process := exec.CommandContext(t.Context(), "haproxy", "-db", "-q", "-f", file)
		process.ExtraFiles = []*os.File{socket}
		process.Stderr = os.Stderr
		require.NoError(t, process.Start())
		t.Cleanup(func() { _ = process.Wait() }) // it is killed

		call := httpCaller(newBase(t), front.Addr().String())
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		call(ctx) // so that the start of the process costs no measured call
		require.NoError(t, ctx.Err(), "HAProxy has not started")
		return call
	}
}

func tenetGRPC(policy balance.Policy) func(*testing.T, []string) caller {
	return overGRPC(grpcbalance.With(balance.Config{Policy: policy}))
}

func plainGRPC(name string) func(*testing.T, []string) caller {
	return overGRPC(grpc.WithDefaultServiceConfig(fmt.Sprintf(`{"loadBalancingConfig": [{%q: {}}]}`, name)))
}

func overGRPC(balancer grpc.DialOption) func(*testing.T, []string) caller {
	return func(t *testing.T, addresses []string) caller {
		var state resolver.State
		for _, address := range addresses {
			state.Addresses = append(state.Addresses, resolver.Address{Addr: address})
		}
		names := manual.NewBuilderWithScheme("fixed")
		names.InitialState(state)
		conn, err := grpc.NewClient("fixed:///service", balancer, grpc.WithResolvers(names), grpc.WithNoProxy(),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, conn.Close()) })
		return func(ctx context.Context) bool {
			return conn.Invoke(ctx, "/bench/Call", &emptypb.Empty{}, &emptypb.Empty{}) == nil
		}
	}
}
