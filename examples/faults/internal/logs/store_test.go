package logs_test

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/internal/loopback"
)

// store is one connection to a server. A result of type any is nil if the server
// has no value.
type store interface {
	put(key, value string) error
	get(key string) (any, error)
	remove(key string) (existed bool, err error)

	increment(key string, by int) (sum int, err error)

	push(key, value string) error
	pop(key string) (any, error)

	add(key, member string) (isNew bool, err error)
	members(key string) ([]string, error)

	// lock creates a key unless it exists. remove releases the lock.
	lock(key, owner string) (bool, error)

	// begin starts a transaction. After errConflict from any of its steps, the
	// caller must roll it back.
	begin(level isolation) error
	read(key string) (any, error)
	write(key, value string) error
	commit() error
	rollback() error
}

// errConflict means that the server has aborted a transaction.
var errConflict = errors.New("could not serialize access due to concurrent update")

type isolation int

const (
	serializable isolation = iota
	// readCommitted reads the latest committed values, and detects no conflicts.
	readCommitted
)

// server is a running server.
type server struct {
	connect func(t *testing.T) store
	// freeze returns a connection to a replica that has all writes so far, and
	// gets no later ones. It is nil if the test has no replica of this server.
	freeze func(t *testing.T) store
	// readOnlyReplica is true if the replica refuses writes.
	readOnlyReplica bool
}

var servers = []struct {
	name  string
	start func(t *testing.T) server
}{
	{"redis", startRedis},
	{"postgresql", startPostgres},
	{"etcd", startEtcd},
	{"sqlite", startSQLite},
}

// launch runs a command line in a new directory until the test ends, and waits
// until it listens at the address.
func launch(t *testing.T, address, line string) {
	dir, err := proctree.TempDir("tenet-logs-", false)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, dir.Remove()) })
	log, err := os.Create(filepath.Join(dir.Path, "log"))
	require.NoError(t, err)
	process, err := proctree.Start(proctree.Command{Args: strings.Fields(line), Dir: dir, Stdout: log, Stderr: log})
	require.NoError(t, errors.Join(err, log.Close()), "the check servers/logs installs the servers")
	t.Cleanup(process.Kill)

	await(t, line, func() bool {
		select {
		case <-process.Done:
			text, _ := os.ReadFile(log.Name()) // it only adds detail
			t.Fatalf("%s has exited:\n%s", line, text)
		default:
		}
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
}

func freeAddress(t *testing.T) string {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	return addresses[0]
}

// await polls a condition. Unlike require.Eventually, it stays on the test's
// goroutine, so that the condition may end the test.
func await(t *testing.T, what string, done func() bool) {
	deadline := time.Now().Add(2 * time.Minute)
	for !done() {
		require.True(t, time.Now().Before(deadline), "timed out waiting for %s", what)
		time.Sleep(5 * time.Millisecond)
	}
}

// catchUp waits until a replica has all writes of its primary.
func catchUp(t *testing.T, primary, replica store) {
	marker, err := primary.increment("marker", 1)
	require.NoError(t, err)
	await(t, "the replica", func() bool {
		// A replica that is loading its data returns errors.
		seen, err := replica.get("marker")
		return err == nil && seen == strconv.Itoa(marker)
	})
}
