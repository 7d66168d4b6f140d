//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/internal/loopback"
)

const (
	// asProgram is the variable that makes the test binary run tenet-kv.
	asProgram = "TENET_KV_TEST_AS_PROGRAM"
	// maxFiles is the variable that limits the program's file descriptors.
	maxFiles = "TENET_KV_TEST_MAX_FILES"
	// longestWait bounds each wait. Only a failing test waits that long.
	longestWait = time.Minute
)

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "" {
		os.Exit(m.Run())
	}
	if limit, err := strconv.ParseUint(os.Getenv(maxFiles), 10, 64); err == nil {
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: limit, Max: limit}); err != nil {
			panic(err)
		}
	}
	// Each lookup of a name fails, and none reaches the machine's name server.
	net.DefaultResolver = &net.Resolver{
		PreferGo: true,
		Dial: func(context.Context, string, string) (net.Conn, error) {
			return nil, errors.New("the name server is down")
		},
	}
	if os.Getenv(asLibrary) != "" {
		serveLibrary(os.Args[2:]) // after "serve"
		return
	}
	main()
}

// program is tenet-kv in a process of its own, which a test can kill.
type program struct {
	t   *testing.T
	env []string
	// user, if set, is the user of the process.
	user *syscall.Credential
	// log has the output of all starts. A failed test prints it.
	log     string
	process *os.Process
	exited  chan struct{}
}

func newProgram(t *testing.T, name string) *program {
	p := &program{t: t, log: filepath.Join(t.TempDir(), "log")}
	require.NoError(t, os.WriteFile(p.log, nil, 0o600))
	t.Cleanup(func() {
		p.kill()
		if t.Failed() {
			t.Logf("output of %s:\n%s", name, p.logged())
		}
	})
	return p
}

func (p *program) exec(args ...string) {
	log, err := os.OpenFile(p.log, os.O_APPEND|os.O_WRONLY, 0)
	require.NoError(p.t, err)

	// Another user cannot enter the directory of the test binary.
	command := exec.Command("/proc/self/exe", args...)
	command.Env = append([]string{asProgram + "=1"}, p.env...)
	command.Stdout = log
	command.Stderr = log
	// A test that times out runs no cleanup.
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Credential: p.user}
	require.NoError(p.t, command.Start())
	require.NoError(p.t, log.Close())

	exited := make(chan struct{})
	p.process = command.Process
	p.exited = exited
	go func() {
		_ = command.Wait() // most processes are killed
		close(exited)
	}()
}

func (p *program) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return p.process != nil
	}
}

func (p *program) kill() { p.end(syscall.SIGKILL) }

// end sends a signal, and waits until the process has exited.
func (p *program) end(signal syscall.Signal) {
	if !p.running() {
		return
	}
	_ = p.process.Signal(signal) // it may have just exited
	select {
	case <-p.exited:
	case <-time.After(longestWait):
		require.FailNow(p.t, "the process does not exit", "signal: %v", signal)
	}
}

func (p *program) logged() string {
	text, err := os.ReadFile(p.log)
	require.NoError(p.t, err)
	return string(text)
}

// unusedAddress returns a loopback address that stays free while its server is down.
func unusedAddress(t *testing.T) string {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	return addresses[0]
}

// retryUntil calls f until it succeeds. Each call has a deadline.
func retryUntil(t *testing.T, what string, f func(context.Context) error) {
	t.Helper()
	end := time.Now().Add(longestWait)
	for {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		err := f(ctx)
		cancel()
		if err == nil {
			return
		}
		require.True(t, time.Now().Before(end), "waiting until %s: %v", what, err)
		time.Sleep(10 * time.Millisecond)
	}
}

// oneRequestEach is an HTTP client that uses no proxy, and keeps no connection.
var oneRequestEach = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// fetchPage returns the body of a response, and an error unless its status is 200.
func fetchPage(ctx context.Context, address, path string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, http.NoBody)
	if err != nil {
		return "", err
	}
	response, err := oneRequestEach.Do(request)
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(response.Body)
	err = errors.Join(err, response.Body.Close())
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %s", path, response.Status, body)
	}
	return string(body), err
}

func etcdClient(t *testing.T, config clientv3.Config) *clientv3.Client {
	config.Logger = zap.NewNop()
	client, err := clientv3.New(config)
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// putKey repeats a put, which may fail during an election, and returns its revision.
func putKey(t *testing.T, client *clientv3.Client, key string) (revision int64) {
	t.Helper()
	retryUntil(t, "a put succeeds", func(ctx context.Context) error {
		response, err := client.Put(ctx, key, "value of "+key)
		if err == nil {
			revision = response.Header.Revision
		}
		return err
	})
	return revision
}

// requireKey checks with a linearizable read that a key of putKey exists.
func requireKey(t *testing.T, client *clientv3.Client, key string) {
	t.Helper()
	var response *clientv3.GetResponse
	retryUntil(t, "a get succeeds", func(ctx context.Context) (err error) {
		response, err = client.Get(ctx, key)
		return err
	})
	require.Len(t, response.Kvs, 1, "%v lacks the key %q", client.Endpoints(), key)
	require.Equal(t, "value of "+key, string(response.Kvs[0].Value))
}
